# SPDX-License-Identifier: GPL-2.0
# Node 3 is the leader. Node 4 reaches only node 2, and node 5 reaches only node 3. Node 3 must
# remain the leader. Nodes 4 and 5 must get their values decided and complete their reads.
nodes 5
seed 4
set candidates=1
set depose=0
set kill=0
tell none
at 10 init 1
at 1000 expect 1 ballot 1.3
at 1000 cut 4 1
at 1000 cut 1 4
at 1000 cut 4 3
at 1000 cut 3 4
at 1000 cut 4 5
at 1000 cut 5 4
at 1000 cut 5 1
at 1000 cut 1 5
at 1000 cut 5 2
at 1000 cut 2 5
at 2000 propose 4
at 2000 propose 5
at 2000 read 4
at 2000 read 5
at 2100 expect 4 value 4/1
at 2100 expect 5 value 5/1
at 2100 expect 4 reading 0
at 2100 expect 5 reading 0
at 20000 expect 3 ballot 1.3
end 20010
