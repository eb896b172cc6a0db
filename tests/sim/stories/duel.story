# SPDX-License-Identifier: GPL-2.0
# A duel: two proposers outbid each other until one of them finishes during the other's back-off.
# Node 3 outbids ballot 1.1 with 2.3. Its ACCEPT is delayed, so node 1 has time to outbid it with
# 3.1. The range of the random back-off doubles each time that a proposer is outbid, up to a limit.
#
# Nodes 1 and 2 promise 3.1 first and report no vote, so node 1 may propose its own value. It may
# ignore the later promise of node 3, which reports a vote at 2.3, because no quorum can vote at
# that ballot any more. Node 3 then proposes its value again at the next instance.
nodes 3
seed 3
tell none
at 10 init 1
at 99 tell rounds
at 100 propose 1
at 101 propose 3
at 101 hold 3 1 ACCEPT 1 8
at 101 hold 3 2 ACCEPT 1 8
at 300 expect 1 decided 2
at 300 expect 2 decided 2
at 300 expect 3 decided 2
end 300
