# SPDX-License-Identifier: GPL-2.0
# The link from node 3 to the leader is cut, but the other direction works. Node 3 sends its values
# and its requests for barriers through node 2.
nodes 3
seed 6
set candidates=1
set depose=0
set kill=0
tell none
at 10 init 1
at 1000 expect 2 ballot 1.1
at 1000 cut 3 1
at 1001 read 3
at 1001 propose 3
at 1100 expect 3 reading 0
at 3000 expect 3 value 3/1
at 3000 propose 3 30000
at 3100 expect 3 value 3/2
at 3100 read 3
at 3200 expect 3 reading 0
at 3200 expect 3 ballot 1.1
end 3200
