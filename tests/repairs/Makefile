# SPDX-License-Identifier: GPL-2.0
#
# Builds the model into build/repairs. The target "planted" builds it with the bugs of plant.py.

top := ../..
lib := $(top)/userspace/lib
out := $(top)/build/planted
CFLAGS := -Wall -Wextra -Wno-missing-field-initializers -Werror
flags := -std=gnu11 -g -O2 -flto -flto-partition=one -I$(lib) -I$(top)/uapi

model := $(filter-out main.c planted.c,$(wildcard *.c))
judges := $(patsubst %,$(lib)/maintenance/%.c,application health heirs margin tally trim)
others := $(patsubst %,$(lib)/maintenance/%.c,need node pause quarantine rebuild remedy room)
inputs := $(model) $(judges) $(others) $(wildcard *.h $(lib)/maintenance/*.h)

$(top)/build/repairs: main.c $(inputs)
	mkdir -p $(@D)
	$(CC) $(flags) $(CFLAGS) -o $@ $(filter %.c,$^)

.PHONY: planted
planted: $(out)/planted

$(out)/planted: planted.c plant.py $(inputs)
	rm -rf $(out)
	mkdir -p $(out)
	./plant.py $(out) $(judges)
	$(CC) $(flags) -I. -I$(lib)/maintenance -o $@ planted.c $(model) $(others) $(out)/*.c
