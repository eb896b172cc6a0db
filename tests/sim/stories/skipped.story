# SPDX-License-Identifier: GPL-2.0
# Node 2 is cut off for a while, and then returns. Node 1 has trimmed the instances that node 2
# lacks, but the leader still has them. So node 2 must learn these instances from the leader, and
# must not skip them.
nodes 3
seed 4
set candidates=1
set bytes=64
tell none
at 10 init 1
at 1000 cut 2 1
at 1000 cut 2 3
at 1000 cut 1 2
at 1000 cut 3 2
at 1100 burst 3 100
at 1500 trim 1
at 2000 join 1 2
at 2000 join 2 1
at 2600 join 2 3
at 2600 join 3 2
at 5000 expect 2 value 902/50
end 5000
