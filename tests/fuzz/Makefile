# SPDX-License-Identifier: GPL-2.0
#
# make -C tests/fuzz O=DIR builds the fuzzers with libFuzzer, ASan and UBSan. CORE=DIR, LIB=DIR and
# CTL=DIR select other copies of the core, the library and the tool, such as copies with a planted
# bug. With COVERAGE=1, the fuzzers record which code runs.

top := ../..
O := $(top)/build/fuzz
CORE := $(top)/kmod/core
LIB := $(top)/userspace/lib
CTL := $(top)/userspace/paxosctl
CC := clang
COVERAGE :=

fuzzers := decode cluster journal proposer netlink args config backup socket kv etcd protobuf

libs := libsodium libb2
CPPFLAGS := -I$(CORE) -I$(LIB) -I$(CTL) -I$(top)/uapi -I. -D_GNU_SOURCE -DPAXOS_TEST \
	-DPAXOS_VERSION='"fuzzed"'
CFLAGS := -std=gnu2x -g -O2 -Wall -Wextra -Werror -Wno-missing-field-initializers \
	-fsanitize=fuzzer,address,undefined -fno-sanitize-recover=all -fno-omit-frame-pointer \
	$(if $(COVERAGE),-fprofile-instr-generate -fcoverage-mapping) \
	$(shell pkg-config --cflags $(libs) libmnl jansson)
LDLIBS := $(shell pkg-config --libs $(libs) libmnl jansson libseccomp)

port := $(top)/userspace/port/port.c
core := $(wildcard $(CORE)/*.c $(CORE)/*/*.c)
headers := $(wildcard *.h $(top)/uapi/linux/*.h \
	$(foreach dir,$(CORE) $(LIB) $(CTL),$(dir)/*.h $(dir)/*/*.h))

decode := decode.c $(core) $(port) $(top)/userspace/port/cipher.c
cluster := cluster.c host.c hostile.c lead.c program.c watch.c $(core) $(port)
journal := journal.c program.c $(core) $(port)
proposer := proposer.c program.c $(LIB)/logic/proposer.c $(LIB)/logic/rule.c
netlink := netlink.c kernel.c $(wildcard $(LIB)/*.c $(LIB)/*/*.c)
args := args.c kernel.c $(wildcard $(LIB)/*.c $(LIB)/*/*.c) \
	$(filter-out %/stop.c %/guard.c %/lock/job.c %/program.c %/http.c %/service/service.c \
		$(CTL)/cluster/% $(CTL)/backup/% $(CTL)/sandbox/%, \
		$(wildcard $(CTL)/*.c $(CTL)/*/*.c)) \
	$(CORE)/types/digest.c $(CORE)/types/quorum.c $(CORE)/journal/ring.c
config := config.c scratch.c $(O)/tool.a
backup := backup.c scratch.c $(O)/tool.a
socket := socket.c scratch.c $(O)/tool.a

# These three share the unchanged library and the lower parts of the tool.
tool := $(wildcard $(LIB)/*/*.c $(CTL)/util/*.c $(CTL)/config/*.c) $(CTL)/backup/file.c \
	$(CTL)/backup/kept.c \
	$(wildcard $(CTL)/trim/*.c $(CTL)/peer/*.c $(CTL)/policy/*.c) \
	$(addprefix $(CTL)/,service/answer.c service/transfer.c group/lead_move.c) \
	$(addprefix $(CORE)/,types/digest.c types/quorum.c journal/ring.c)

KV := $(top)/userspace/kv
include $(KV)/llhttp.mk
kv_library := $(O)/kv.a $(LIB)/snapshot/medium.c
kv := kv.c kv_log.c scratch.c $(kv_library)
etcd := etcd.c $(kv_library)
protobuf := protobuf.c $(kv_library)
kv_sources := $(wildcard $(addprefix $(KV)/,util/*.c store/*.c net/*.c server/*.c)) \
	$(KV)/admin/bolt.c $(KV)/admin/etcd_file.c

all: $(fuzzers:%=$(O)/%)

# Rename the functions below, so that the library and the tool call the stand-ins in kernel.c.
asked := connect sendto recvfrom recvmsg poll clock_gettime nanosleep getrandom setsockopt \
	open close mkdir ioctl fopen setns mnl_socket_open2 mnl_socket_bind mnl_socket_setsockopt \
	mnl_socket_get_fd mnl_socket_close
$(O)/netlink $(O)/args: CPPFLAGS += $(foreach f,$(asked),-D$(f)=fuzz_$(f)) -Dmain=paxosctl_main
$(O)/args: LDLIBS += -Wl,--wrap=access_choose

wrap = $(foreach f,$(1),-Wl,--wrap=$(f))
$(O)/config: LDLIBS += $(call wrap,key_read getpwnam getgrnam)
$(O)/socket: LDLIBS += $(call wrap,module_is_loaded paxosnl_open paxosnl_group_get \
	paxosnl_entry_dump base_get base_put access_send watch_journal)

$(O)/kv $(O)/etcd $(O)/protobuf $(O)/kv.a: CPPFLAGS += -I$(KV) -I$(O)/kv.o $(llhttp_flags)
$(O)/kv: LDLIBS += $(call wrap,clock_now random_id password_hash)
$(O)/kv $(O)/etcd $(O)/protobuf: LDLIBS += \
	$(shell pkg-config --libs libnghttp2 libprotobuf-c lmdb gnutls nettle libtasn1 libxcrypt \
		zlib $(llhttp_package))

$(O)/kv.o/made: $(KV)/api.proto $(KV)/log.proto Makefile
	@mkdir -p $(@D)
	protoc-c --proto_path=$(KV) --c_out=$(@D) $(filter %.proto,$^)
	sed -nE 's/^extern const ProtobufCMessageDescriptor (.*);/\&\1,/p' $(@D)/*.pb-c.h \
		>$(@D)/descriptors.h
	@touch $@

$(O)/kv.o/%.pb-c.o: $(O)/kv.o/made
	$(CC) $(CPPFLAGS) $(CFLAGS) -O1 -c -o $@ $(@:.o=.c)

$(O)/kv.o/llhttp/%.o: $(llhttp_dir)/%.c
	@mkdir -p $(@D)
	$(CC) $(llhttp_flags) -O1 -c -o $@ $<

$(O)/kv.o/%.o: $(KV)/%.c $(wildcard $(KV)/*/*.h) $(LIB)/paxosnl.h $(O)/kv.o/made Makefile
	@mkdir -p $(@D)
	$(CC) $(filter-out -I$(CORE) -I$(CTL),$(CPPFLAGS)) $(CFLAGS) -O1 -c -o $@ $<

$(O)/kv.a: $(kv_sources:$(KV)/%.c=$(O)/kv.o/%.o) $(O)/kv.o/api.pb-c.o $(O)/kv.o/log.pb-c.o \
		$(llhttp_objects:%=$(O)/kv.o/%)
	rm -f $@
	$(AR) rcs $@ $^

$(O)/tool/%.o: /%.c $(headers) Makefile
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) -O1 -c -o $@ $<

$(O)/tool.a: $(patsubst /%.c,$(O)/tool/%.o,$(abspath $(tool)))
	rm -f $@
	$(AR) rcs $@ $^

.SECONDEXPANSION:
$(fuzzers:%=$(O)/%): $(O)/%: $$($$*) $(headers) Makefile
	@mkdir -p $(@D)
	$(CC) $(CPPFLAGS) $(CFLAGS) -o $@ $(filter %.c %.a,$^) $(LDLIBS)

# The simulator links this file, see record.c.
$(O)/record.o: record.c $(headers) Makefile
	@mkdir -p $(@D)
	gcc $(CPPFLAGS) -std=gnu2x -O1 -Wall -Wextra -Werror -c -o $@ $<

.PHONY: all
