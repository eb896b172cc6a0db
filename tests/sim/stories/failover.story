# SPDX-License-Identifier: GPL-2.0
# A failover: the leader, node 3, is cut off. The election timeouts of the other nodes expire, and
# their candidates find that a quorum has lost the leader. Node 1 has the next id after node 3, so
# it prepares at once, and node 2 waits.
#
# When the links work again, node 3 follows node 1 and learns the values that it missed. It submits
# its own undecided values to node 1.
nodes 3
seed 4
set candidates=1
tell none
at 10 init 1
at 130 cut 3 1
at 130 cut 3 2
at 130 cut 1 3
at 130 cut 2 3
at 135 burst 3 2
at 175 tell rounds
at 200 tell none
at 290 tell rounds
at 300 join 3 1
at 300 join 3 2
at 300 join 1 3
at 300 join 2 3
at 325 tell none
end 400
