# SPDX-License-Identifier: GPL-2.0
# Two candidates try to lead at once, because the PREPARE of node 3 is delayed. Node 2 begins with a
# lower ballot, which nodes 1 and 3 refuse. It gives up and follows node 3.
nodes 3
seed 4
set candidates=1
tell none
at 10 init 1
at 11 tell rounds
at 11 hold 3 1 PREPARE 1 6
at 11 hold 3 2 PREPARE 1 6
at 55 tell none
end 60
