# SPDX-License-Identifier: GPL-2.0
# Three nodes initialize a group. Node 1 sends the group's identity in an INIT. Each voter adopts
# the identity and tells the others. A voter begins to vote when it knows that all voters have
# adopted it.
#
# An INIT with the flag "all have the identity" also lets a voter begin, in case it has missed the
# message of another voter. Here no message is lost, so these INITs change nothing.
nodes 3
tell all
at 10 init 1
at 50 expect 1 state voting
at 50 expect 2 state voting
at 50 expect 3 state voting
end 50
