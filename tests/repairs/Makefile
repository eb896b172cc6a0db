# SPDX-License-Identifier: GPL-2.0
#
# Builds the model into build/repairs. The target "planted" builds it with the bugs of plant.py.

top := ../..
lib := $(top)/userspace/lib
ctl := $(top)/userspace/paxosctl
out := $(top)/build/planted
CFLAGS := -Wall -Wextra -Wno-missing-field-initializers -Werror
flags := -std=gnu2x -g -O2 -flto -flto-partition=one -I$(lib) -I$(ctl) -I$(top)/uapi

model := $(filter-out main.c planted.c,$(wildcard *.c))
judges := $(lib)/maintenance/application.c \
	$(patsubst %,$(ctl)/policy/%.c,health heirs margin tally) $(lib)/maintenance/trim.c
others := $(patsubst %,$(lib)/maintenance/%.c,node quarantine room) \
	$(patsubst %,$(ctl)/policy/%.c,need pause rebuild remedy view)
inputs := $(model) $(judges) $(others) $(wildcard *.h $(lib)/maintenance/*.h $(ctl)/policy/*.h)

$(top)/build/repairs: main.c $(inputs)
	mkdir -p $(@D)
	$(CC) $(flags) $(CFLAGS) -o $@ $(filter %.c,$^)

.PHONY: planted
planted: $(out)/planted

$(out)/planted: planted.c plant.py $(inputs)
	rm -rf $(out)
	mkdir -p $(out)
	./plant.py $(out) $(judges)
	$(CC) $(flags) -I. -I$(lib)/maintenance -I$(ctl)/policy -o $@ planted.c $(model) \
		$(others) $(out)/*.c
