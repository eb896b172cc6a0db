# SPDX-License-Identifier: GPL-2.0
# The leader's log is full, and the other nodes have trimmed their logs. Another node must lead.
nodes 3
seed 4
set candidates=1
set log_size=262144
tell none
at 10 init 1
at 100 propose 1 30000
at 300 propose 1 30000
at 500 propose 1 30000
at 700 propose 1 30000
at 900 propose 1 30000
at 1100 propose 1 30000
at 1300 propose 1 30000
at 4000 trim 1
at 4000 trim 2
at 5000 propose 1 1000
at 8000 expect 1 value 1/7
end 8000
