# SPDX-License-Identifier: GPL-2.0
# A round trip takes 110 ms, which is longer than the election timeout. The first leader must keep
# the lead nevertheless.
nodes 3
seed 6
set candidates=1
set depose=0
set kill=0
set delay=55000
tell none
at 5000 init 1
at 6000 expect 2 ballot 1.3
at 6000 propose 2
at 6100 read 1
at 6500 expect 2 value 2/1
at 6500 expect 1 reading 0
at 60000 expect 2 ballot 1.3
end 60000
