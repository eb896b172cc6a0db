# SPDX-License-Identifier: GPL-2.0
# Long datagrams from the leader are lost, but the short heartbeats still arrive. This leader
# cannot get a long value decided, so another node must become the leader.
nodes 3
seed 4
set candidates=1
tell none
at 10 init 1
at 200 short 3 1 600
at 200 short 3 2 600
at 300 propose 1 1000
at 5000 expect 1 value 1/1
end 5003
