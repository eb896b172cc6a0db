# SPDX-License-Identifier: GPL-2.0
#
# The programs of the cluster tests. tests/selftests/run calls this Makefile after it has built the
# library. The programs are built in O, and then copied to BIN.

top := ../..
library := $(top)/build/userspace/libpaxosnl.a

vpath %.c programs $(top)/examples
programs := $(patsubst %.c,$(O)/%,$(notdir $(wildcard programs/*.c $(top)/examples/*.c)))
programs := $(filter-out %/enter %/reach %/slow-source,$(programs))

CPPFLAGS := -D_GNU_SOURCE -I$(top)/uapi -I$(top)/userspace/lib
CFLAGS := -std=gnu2x -O2 -Wall -Wextra -Werror

.PHONY: all
all: $(programs) $(O)/enter $(O)/flushing-shared $(O)/reach.so $(O)/slow-source.so
	cp $^ $(BIN)/

$(programs): %: %.o $(library)
	gcc -o $@ $^ -lmnl -lsodium -pthread

$(O)/enter: $(O)/enter.o
	gcc -static -o $@ $^

# LD_LIBRARY_PATH gives this one the library of the last release.
$(O)/flushing-shared: $(O)/flushing.o
	gcc -o $@ $^ $(top)/build/userspace/libpaxosnl.so.0

$(O)/%.so: %.c Makefile
	@mkdir -p $(@D)
	gcc $(CPPFLAGS) $(CFLAGS) -shared -fPIC -o $@ $<

$(O)/%.o: %.c Makefile
	@mkdir -p $(@D)
	gcc $(CPPFLAGS) $(CFLAGS) -MMD -MP -c -o $@ $<

-include $(programs:=.d)
