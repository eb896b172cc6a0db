# SPDX-License-Identifier: GPL-2.0
# The window is one instance. The leader is cut off at a moment when no other node knows that the
# last instance is decided. Another node must become the leader.
nodes 3
seed 4
set candidates=1
set window=1
tell none
at 10 init 1
at 96 lose 3 1 DECIDED
at 96 lose 3 2 DECIDED
at 96 lose 1 3 LEARN
at 96 lose 2 3 LEARN
at 100 propose 3
at 112 cut 3 1
at 112 cut 3 2
at 112 cut 1 3
at 112 cut 2 3
at 113 kill 1
at 113 kill 2
at 5000 expect 1 past 1
at 5000 expect 2 past 1
at 5000 join 3 1
at 5000 join 3 2
at 5000 join 1 3
at 5000 join 2 3
end 7000
