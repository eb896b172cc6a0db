# SPDX-License-Identifier: GPL-2.0
#
# make -C tests/bench O=DIR builds the programs that take the measurements in the virtual machine.
# The kernel modules are built by tests/bench/run.

top := ../..
O := $(top)/build/bench
CORE := $(top)/kmod/core
UAPI := $(top)/uapi
LIB := $(top)/build/userspace/libpaxosnl.a
CC := gcc

shared := load/clock.o load/report.o
floor := floor/run.o $(shared)
app := app/main.o $(shared)
level := level/main.o load/grant.o $(shared)
idle := idle/idle.o load/clock.o load/grant.o
catchup := catchup/main.o load/clock.o load/node.o
pause := pause/main.o load/clock.o load/etcd.o load/twin.o
jetstream := jetstream/main.o $(shared)
load := $(patsubst %.c,%.o,$(wildcard load/*.c))
twin := $(patsubst %.c,%.o,$(wildcard twin/*.c)) port.o \
	$(patsubst $(CORE)/%.c,core/%.o,$(wildcard $(CORE)/*.c $(CORE)/*/*.c))

CPPFLAGS := -I$(CORE) -I$(UAPI) -I$(top)/userspace/lib -Iload -D_GNU_SOURCE
CFLAGS := -std=gnu2x -g -O2 -Wall -Wextra -Werror

programs := floor-run load twin idle catchup app level raft-server tcp-sink busy pause jetstream

all: $(programs:%=$(O)/bin/%) $(O)/profile.so

$(O)/bin/floor-run: $(floor:%=$(O)/obj/%)
$(O)/bin/load: $(load:%=$(O)/obj/%) $(LIB)
$(O)/bin/app: $(app:%=$(O)/obj/%) $(LIB)
$(O)/bin/idle: $(idle:%=$(O)/obj/%) $(LIB)
$(O)/bin/catchup: $(catchup:%=$(O)/obj/%) $(LIB)
$(O)/bin/level: $(level:%=$(O)/obj/%) $(LIB)
$(O)/bin/twin: $(twin:%=$(O)/obj/%)
$(O)/bin/twin: LDLIBS := -lsodium -lb2
$(O)/bin/raft-server: $(O)/obj/raft/server.o
$(O)/bin/raft-server: LDLIBS := -lraft -luv
$(O)/bin/pause: $(pause:%=$(O)/obj/%) $(LIB)
$(O)/bin/jetstream: $(jetstream:%=$(O)/obj/%)
$(O)/bin/jetstream: LDLIBS := -lnats
$(O)/bin/busy: $(O)/obj/busy/busy.o
$(O)/bin/tcp-sink: $(O)/obj/tcp/sink.o

$(programs:%=$(O)/bin/%):
	@mkdir -p $(@D)
	$(CC) $(CFLAGS) -o $@ $^ $(LDLIBS) -lm $(if $(filter $(LIB),$^),-lmnl -lsodium)

$(O)/profile.so: profile/profile.c profile/qemu.h load/mark.h Makefile
	$(CC) $(CPPFLAGS) $(CFLAGS) -fPIC -shared -fvisibility=hidden -o $@ $<

$(O)/obj/core/%.o: $(CORE)/%.c Makefile
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

$(O)/obj/port.o: $(top)/userspace/port/port.c Makefile
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

$(O)/obj/%.o: %.c Makefile
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

-include $(wildcard $(O)/obj/*.d $(O)/obj/*/*.d $(O)/obj/*/*/*.d)

.PHONY: all
