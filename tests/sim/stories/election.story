# SPDX-License-Identifier: GPL-2.0
# An election. A candidate whose node has no leader asks the members whether they have a leader. The
# candidate waits for a random time, and then makes its node the leader. After that, each value
# needs only one round trip.
nodes 3
seed 4
set candidates=1
tell none
at 10 init 1
at 11 tell rounds
at 75 tell none
end 90
