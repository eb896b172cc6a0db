# SPDX-License-Identifier: GPL-2.0
#
# make -C tests/sim O=DIR builds the simulator twice: optimized, and with sanitizers. Set CORE=DIR
# and LIB=DIR to use other copies of the core and of the library, such as copies with a planted bug.

top := ../..
O := $(top)/build/sim
CORE := $(top)/kmod/core
LIB := $(top)/userspace/lib
CC := gcc

own := $(wildcard *.c check/*.c latency/*.c)
judge := $(patsubst %,lin/%.o,history search memo text model register counter lock log once)
objects := $(patsubst $(CORE)/%.c,core/%.o,$(wildcard $(CORE)/*.c $(CORE)/*/*.c)) \
	$(patsubst %,lib/logic/%.o,election placement proposer rule source) \
	lib/netlink/name.o port/port.o port/cipher.o $(own:%.c=sim/%.o) $(judge)

CPPFLAGS := -I$(CORE) -I$(top)/uapi -I$(LIB) -I. -DPAXOS_TEST
CFLAGS := -std=gnu2x -g -Wall -Wextra -Werror
LDLIBS := -lsodium -lb2 -lm
QUICK := -O2
CHECKED := -O1 -fsanitize=address,undefined -fno-sanitize-recover=all

all: $(O)/sim $(O)/sim-checked

$(O)/sim: $(objects:%=$(O)/quick/%)
	$(CC) $(CFLAGS) $(QUICK) -o $@ $^ $(LDLIBS)

$(O)/sim-checked: $(objects:%=$(O)/checked/%)
	$(CC) $(CFLAGS) $(CHECKED) -o $@ $^ $(LDLIBS)

# compile NAME FLAGS: rules for the objects of one of the two builds.
define compile
$(O)/$(1)/core/%.o: $(CORE)/%.c Makefile
	@mkdir -p $$(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) $(2) -MMD -MP -c -o $$@ $$<

$(O)/$(1)/lib/%.o: $(LIB)/%.c Makefile
	@mkdir -p $$(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) $(2) -MMD -MP -c -o $$@ $$<

$(O)/$(1)/sim/%.o: %.c Makefile
	@mkdir -p $$(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) $(2) -MMD -MP -c -o $$@ $$<

$(O)/$(1)/lin/%.o: ../lin/%.c Makefile
	@mkdir -p $$(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) $(2) -MMD -MP -c -o $$@ $$<

$(O)/$(1)/port/%.o: $(top)/userspace/port/%.c Makefile
	@mkdir -p $$(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) $(2) -MMD -MP -c -o $$@ $$<
endef
$(eval $(call compile,quick,$(QUICK)))
$(eval $(call compile,checked,$(CHECKED)))

-include $(objects:%.o=$(O)/quick/%.d) $(objects:%.o=$(O)/checked/%.d)

.PHONY: all
