# SPDX-License-Identifier: GPL-2.0
#
# make -C tests/lin O=DIR builds the linearizability checker and the checker's tests.

top := ../..
O := $(top)/build/lin
CC := gcc

lib := history.c text.c search.c memo.c model.c \
	register.c counter.c lock.c log.c once.c
test := lin_test.c random.c brute.c
hdr := $(wildcard *.h)
flags := -std=gnu2x -g -Wall -Wextra -Werror
checked := -O1 -fsanitize=address,undefined -fno-sanitize-recover=all

all: $(O)/lin $(O)/lin-test $(O)/lin-test-checked

$(O)/lin: main.c $(lib) $(hdr)
	$(CC) $(flags) -O2 -o $@ main.c $(lib)

$(O)/lin-test: $(test) $(lib) $(hdr)
	$(CC) $(flags) -O2 -o $@ $(test) $(lib)

$(O)/lin-test-checked: $(test) $(lib) $(hdr)
	$(CC) $(flags) $(checked) -o $@ $(test) $(lib)

.PHONY: all
