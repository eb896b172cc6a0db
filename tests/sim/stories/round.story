# SPDX-License-Identifier: GPL-2.0
# One round without faults. In each phase, node 1 needs only one answer: its own voter promises and
# votes before it sends anything, and two of three nodes are a majority. Node 1 then sends DECIDED,
# which contains the ballot but not the value. Nodes 2 and 3 voted at this ballot, so they know the
# value (P18a).
nodes 3
tell none
at 10 init 1
at 99 tell rounds
at 100 propose 1
at 150 expect 1 value 1/1 1
at 150 expect 2 value 1/1 1
at 150 expect 3 value 1/1 1
end 150
