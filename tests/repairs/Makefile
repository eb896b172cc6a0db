# SPDX-License-Identifier: GPL-2.0
#
# Builds the model of the helpers into build/repairs.

top := ../..
lib := $(top)/userspace/lib
CFLAGS := -Wall -Wextra -Wno-missing-field-initializers -Werror

$(top)/build/repairs: $(wildcard *.[ch] $(lib)/logic/*.h) \
		$(patsubst %,$(lib)/logic/%.c,need pause rebuild remedy room tally trim)
	mkdir -p $(@D)
	$(CC) -std=gnu11 -g -O2 -flto=1 $(CFLAGS) -I$(lib) -I$(top)/uapi -o $@ $(filter %.c,$^)
