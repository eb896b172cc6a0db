# SPDX-License-Identifier: GPL-2.0
#
# make -C tests/model O=DIR builds the model checker. Set CORE=DIR or LIB=DIR to build it with
# another copy of the core or of the library, such as a copy with a planted bug.

top := ../..
O := $(top)/build/model
CORE := $(top)/kmod/core
LIB := $(top)/userspace/lib
CC := gcc
OPTIMIZE := -O2
WARNINGS := -Wall -Wextra -Werror

# The source files that the program "explore" shares with the models for spin.
own := $(filter-out explore.c world.c fast_world.c,$(wildcard *.c))
objects := $(patsubst $(CORE)/%.c,$(O)/core/%.o,$(wildcard $(CORE)/*.c $(CORE)/*/*.c)) \
	$(O)/lib/logic/proposer.o $(O)/lib/logic/rule.o $(O)/port.o $(own:%.c=$(O)/%.o)
hdr := Makefile $(wildcard *.h $(top)/uapi/linux/*.h \
	$(foreach dir,$(CORE) $(LIB),$(dir)/*.h $(dir)/*/*.h))
flags := -std=gnu2x -g $(OPTIMIZE) $(WARNINGS) \
	$(addprefix -I,$(abspath $(CORE) $(top)/uapi $(LIB) .)) -DPAXOS_TEST
libs := -lsodium -lb2

# Compile inside the directory of the core, so that ccache sees the same paths for each copy of the
# core.
compile = mkdir -p $(@D) && cd $(CORE) && $(CC) $(flags) -c -o $(abspath $@ $<)

$(O)/explore: $(O)/explore.o $(objects)
	$(CC) -o $@ $^ $(libs)

# These programs search with the model checker spin. In spin-one, a promise covers one instance. In
# spin-all, a promise covers all instances.
$(O)/spin-%: $(O)/%/pan.c world.c $(objects)
	$(CC) $(filter-out -W%,$(flags)) -w -DSAFETY -DNOREDUCE -DMEMLIM=4096 -DSINGLE=$(if $(filter one,$*),1,0) \
		-o $@ $^ $(libs)

# These programs also search with spin, but they use fast ballots, too. spin-fast3 has three
# acceptors, and spin-fast4 has four acceptors.
$(O)/spin-fast%: $(O)/fast%/pan.c fast_world.c $(objects)
	$(CC) $(filter-out -W%,$(flags)) -w -DSAFETY -DNOREDUCE -DMEMLIM=4096 -DACCEPTORS=$* \
		-o $@ $^ $(libs)

$(O)/core/%.o: $(CORE)/%.c $(hdr)
	$(compile)

$(O)/lib/%.o: $(LIB)/%.c $(hdr)
	$(compile)

$(O)/port.o: $(top)/userspace/port/port.c $(hdr)
	$(compile)

$(O)/%.o: %.c $(hdr)
	$(compile)

$(O)/%/pan.c: paxos.pml
	mkdir -p $(@D)
	cp $< $(@D)
	cd $(@D) && spin -a $(<F)

$(O)/fast%/pan.c: fast.pml
	mkdir -p $(@D)
	cp $< $(@D)
	cd $(@D) && spin -a $(<F)

.SECONDARY:
