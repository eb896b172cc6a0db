# SPDX-License-Identifier: GPL-2.0
# Node 1 receives a damaged HELLO, which contains a ballot with the highest possible counter. Node 1
# must ignore this ballot. Otherwise the next election would need a still higher counter, and no
# such counter exists.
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
