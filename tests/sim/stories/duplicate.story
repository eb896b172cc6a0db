# SPDX-License-Identifier: GPL-2.0
# Node 1 has its own vote, and the vote of node 2 arrives twice. The votes of the other three nodes
# are lost. So node 1 has only two of five votes, and two are not a quorum. Node 1 must not count
# the duplicate as a third vote (P18). It asks nodes 3, 4 and 5 again.
nodes 5
tell none
at 10 init 1
at 99 tell rounds
at 100 repeat 2 1 ACCEPTED
at 100 lose 3 1 ACCEPTED
at 100 lose 4 1 ACCEPTED
at 100 lose 5 1 ACCEPTED
at 100 propose 1
at 108 expect 1 decided 0
at 200 expect 1 decided 1
at 200 expect 5 decided 1
end 200
