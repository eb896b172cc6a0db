# SPDX-License-Identifier: GPL-2.0
# A failover: the leader, node 3, is cut off while values are in flight. The election timeout of
# node 2 expires first, but no election begins until a quorum has lost the leader. Both candidates
# then wait for a random time. The wait of node 1 ends first, so it becomes the leader.
#
# When the links work again, node 3 follows node 1 and learns the values that it missed. It submits
# its own undecided values to node 1.
nodes 3
seed 4
set candidates=1
tell none
at 10 init 1
at 60 cut 3 1
at 60 cut 3 2
at 60 cut 1 3
at 60 cut 2 3
at 100 tell rounds
at 200 tell none
at 290 tell rounds
at 300 join 3 1
at 300 join 3 2
at 300 join 1 3
at 300 join 2 3
at 325 tell none
end 400
