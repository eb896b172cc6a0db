# SPDX-License-Identifier: GPL-2.0
#
# This Makefile builds one program, with ASan and UBSan. The program contains the core, a runner,
# and the suites that need no kernel. tests/unit/run calls this Makefile with CC=COMPILER and
# O=DIRECTORY.

top := ../..
O ?= $(top)/build/unit/$(CC)
libs := libsodium libb2

core := $(wildcard $(top)/kmod/core/*.c $(top)/kmod/core/*/*.c)
# A suite can run here only if it includes no kernel headers except kunit/test.h and linux/paxos*.
suites := $(sort $(shell grep -LP '^\#include <(?!kunit/test\.h|linux/paxos)' \
	$(wildcard $(top)/tests/kunit/*_kunit.c) /dev/null | grep -v /dev/null))
own := runner.c port.c

objects := $(patsubst $(top)/%.c,$(O)/%.o,$(core) $(suites) $(top)/userspace/port/cipher.c) \
	$(patsubst %.c,$(O)/tests/unit/%.o,$(own))

CPPFLAGS := -I. -I$(top)/kmod -I$(top)/kmod/core -I$(top)/uapi -D_GNU_SOURCE -DPAXOS_TEST \
	$(shell pkg-config --cflags $(libs))
CFLAGS := -std=gnu2x -g -O1 -Wall -Wextra -Wconversion -Werror \
	-fsanitize=address,undefined -fno-sanitize-recover=all \
	-fno-omit-frame-pointer -fmacro-prefix-map=$(top)/=
LDLIBS := $(shell pkg-config --libs $(libs))

$(O)/unit: $(objects)
	$(CC) $(CFLAGS) -o $@ $^ $(LDLIBS)

# Suites compare integers of different types, as kernel code may.
$(O)/tests/kunit/%.o: CFLAGS += -Wno-conversion -Wno-sign-conversion \
	-Wno-sign-compare -Wno-missing-field-initializers

$(O)/%.o: $(top)/%.c Makefile
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

-include $(objects:.o=.d)
