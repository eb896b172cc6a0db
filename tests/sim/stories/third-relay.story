# SPDX-License-Identifier: GPL-2.0
# Node 1 is the leader. Nodes 1 and 7 do not reach each other, so node 7 needs a relay. Nodes 2 and
# 3 receive nothing from node 7, so node 7 must find a relay among the other nodes.
nodes 7
seed 6
set candidates=1
set depose=0
set kill=0
tell none
at 10 init 1
at 1000 expect 7 leader 1
at 1000 cut 1 7
at 1000 cut 7 1
at 1000 cut 7 2
at 1000 cut 7 3
at 3000 expect 7 leader 0
at 3000 propose 7 30000
at 12000 expect 7 value 7/1
at 12000 join 1 7
at 12000 join 7 1
end 14000
