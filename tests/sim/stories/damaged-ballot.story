# SPDX-License-Identifier: GPL-2.0
# Node 1 receives a damaged HELLO with a ballot whose counter is near its maximum. Node 1 must
# ignore this ballot. If it did not, the next elections would need still higher ballots, and would
# soon run out of them.
nodes 3
seed 4
set candidates=1
tell none
at 10 init 1
at 100 propose 1
at 200 poison 1
at 2000 cut 3 1
at 2000 cut 3 2
at 2000 cut 1 3
at 2000 cut 2 3
at 5000 propose 1
at 6000 expect 1 past 2
at 5500 join 3 1
at 5500 join 3 2
at 5500 join 1 3
at 5500 join 2 3
end 6003
