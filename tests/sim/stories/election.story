# SPDX-License-Identifier: GPL-2.0
# An election. A candidate whose node has no leader asks the members whether they have a leader.
# When a quorum has none, the candidate waits for a random time. Node 3 has the shortest wait,
# prepares a ballot for all instances, and leads. After that, each value needs only one round trip.
nodes 3
seed 4
set candidates=1
tell none
at 10 init 1
at 11 tell rounds
at 75 tell none
end 90
