# SPDX-License-Identifier: GPL-2.0
# The link from node 3 to the leader loses long datagrams, but delivers short ones. So node 3 must
# submit its long values through node 2.
nodes 3
seed 6
set candidates=1
set depose=0
set kill=0
tell none
at 10 init 1
at 1000 expect 2 ballot 1.1
at 1000 short 3 1 600
at 1001 propose 3 1000
at 3000 expect 3 value 3/1
at 3000 propose 3 30000
at 3100 expect 3 value 3/2
at 3100 expect 3 ballot 1.1
end 3100
