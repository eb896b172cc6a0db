# SPDX-License-Identifier: GPL-2.0
# The proposer at node 1 proposes a value, and nodes 1 and 2 vote for it. Node 1 is cut off before
# it learns that node 2 has voted. The next proposer must propose the same value. The promise of
# node 2 reports its vote to node 3 (P13). A promise does not contain the bytes of a value, so
# node 3 first fetches them. Afterwards it proposes its own value at the next instance.
nodes 3
tell none
at 10 init 1
at 99 tell rounds
at 100 lose 1 3 ACCEPT
at 100 lose 2 1 ACCEPTED
at 100 propose 1
at 104 cut 1 2
at 104 cut 1 3
at 110 propose 3
at 200 expect 3 value 1/1 1
at 200 expect 3 value 3/1 2
at 200 join 1 2
at 200 join 1 3
at 1200 expect 1 decided 2
end 1200
