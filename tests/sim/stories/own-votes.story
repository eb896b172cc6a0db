# SPDX-License-Identifier: GPL-2.0
# The links form a star with node 2 at its centre, so only node 2 reaches a quorum. Node 2 has so
# many votes that its own promise does not fit into the outbox of one step. It must become the
# leader nevertheless.
nodes 5
seed 14
set candidates=1
set window=512
set bytes=64
tell none
at 100 init 1
at 3004 cut 1 2
at 3004 cut 3 2
at 3004 cut 4 2
at 3004 cut 5 2
at 3004 cut 2 1
at 3004 cut 2 3
at 3004 cut 2 4
at 3004 cut 2 5
at 3005 burst 2 300
at 3006 cut 1 3
at 3006 cut 1 4
at 3006 cut 1 5
at 3006 cut 3 1
at 3006 cut 3 4
at 3006 cut 3 5
at 3006 cut 4 1
at 3006 cut 4 3
at 3006 cut 4 5
at 3006 cut 5 1
at 3006 cut 5 3
at 3006 cut 5 4
at 3200 join 1 2
at 3200 join 2 1
at 3200 join 3 2
at 3200 join 2 3
at 3200 join 4 2
at 3200 join 2 4
at 3200 join 5 2
at 3200 join 2 5
at 5200 expect 1 leader 2
at 5200 expect 5 leader 2
end 5200
