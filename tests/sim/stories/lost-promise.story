# SPDX-License-Identifier: GPL-2.0
# Both promises are lost, so there is no quorum. After a timeout, node 1 repeats PREPARE with the
# same nonce, and nodes 2 and 3 send the same promises again (P1).
nodes 3
tell none
at 10 init 1
at 99 tell rounds
at 100 lose 2 1 PROMISE
at 100 lose 3 1 PROMISE
at 100 propose 1
at 180 expect 3 value 1/1 1
end 180
