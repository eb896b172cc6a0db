# SPDX-License-Identifier: GPL-2.0
# A value of 3,000 bytes needs three fragments, and one of them is lost. Node 3 misses fragment 1,
# and asks for it when fragment 2 arrives. It checks the whole value against the digest in the
# ACCEPT. By then, the votes of nodes 1 and 2 have decided the value, so node 3 need not vote.
nodes 3
tell none
at 10 init 1
at 99 tell rounds
at 100 lose 1 3 FRAGMENT 2
at 100 propose 1 3000
at 200 expect 3 value 1/1 1
end 200
