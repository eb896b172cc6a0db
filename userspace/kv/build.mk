# SPDX-License-Identifier: GPL-2.0
#
# The server paxos-kv, as a part of ../Makefile. Without its libraries, all else is still built.

PROTOC_C ?= protoc-c

include $(here)kv/llhttp.mk

kv_packages := libnghttp2 libprotobuf-c lmdb gnutls nettle libtasn1 jansson libsodium libxcrypt \
	zlib $(llhttp_package)
kv_possible := $(shell $(PKG_CONFIG) --exists $(kv_packages) && command -v $(PROTOC_C) || \
	echo no) $(llhttp_missing)
# The previews of LMDB 1.0 have the numbers from 0.9.90. See also scripts/needs.
lmdb_too_new := $(shell $(PKG_CONFIG) --exists 'lmdb >= 0.9.90' && $(PKG_CONFIG) --modversion lmdb)

ifeq ($(filter no,$(kv_possible))$(lmdb_too_new),)

kv_generated := $(build)/obj/kv/proto
kv_cflags := $(shell $(PKG_CONFIG) --cflags $(kv_packages))
kv_flags := $(flags) $(kv_cflags) -I$(here)kv \
	$(llhttp_flags) -I$(kv_generated) -DPAXOS_VERSION='"$(VERSION)"'
kv_libs := $(shell $(PKG_CONFIG) --libs $(kv_packages)) $(lib_libs)
kv_objects := $(patsubst $(here)%.c,$(build)/obj/%.o,$(wildcard $(here)kv/*.c $(here)kv/*/*.c)) \
	$(kv_generated)/api.pb-c.o $(kv_generated)/log.pb-c.o $(llhttp_objects:%=$(build)/obj/%)
kv_tests := $(patsubst $(here)%.c,$(build)/obj/%.o,$(wildcard $(here)tests/kv/*.c))

all: $(build)/paxos-kv
tests: $(build)/kv_test $(build)/kv_audit_test $(build)/kv_damage_test
install: install-kv

$(kv_generated)/made: $(here)kv/api.proto $(here)kv/log.proto $(here)Makefile
	@mkdir -p $(@D)
	$(call say,GEN)$(PROTOC_C) --proto_path=$(here)kv --c_out=$(@D) $(filter %.proto,$^)
	@touch $@

$(kv_generated)/api.pb-c.o $(kv_generated)/log.pb-c.o: $(kv_generated)/made
	$(call say,CC)$(CC) $(foreign_flags) $(kv_cflags) -c -o $@ $(@:.o=.c)

$(build)/obj/llhttp/%.o: $(llhttp_dir)/%.c
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(foreign_flags) $(llhttp_flags) -c -o $@ $<

$(build)/obj/kv/%.o: $(here)kv/%.c $(kv_generated)/made $(top)/VERSION
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(kv_flags) -c -o $@ $<

$(build)/obj/tests/kv/%.o: $(here)tests/kv/%.c $(kv_generated)/made
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(kv_flags) -I$(here)tests -c -o $@ $<

# The static library has only the public functions.
kv_medium := $(build)/obj/lib/snapshot/medium.o

$(build)/paxos-kv: $(kv_objects) $(kv_medium) $(static)
	$(call say,CC)$(link) -o $@ $^ $(kv_libs)

kv_store := $(filter $(addprefix $(build)/obj/kv/,store/% util/% proto/% net/json.o), \
	$(kv_objects)) $(kv_medium)

$(build)/kv_test: override LDFLAGS += -Wl,--wrap=account_find,--wrap=madvise
$(build)/kv_test: $(filter-out %/audit.o %/damage.o,$(kv_tests)) $(kv_store)
	$(call say,CC)$(link) -o $@ $^ $(kv_libs)

$(build)/kv_damage_test: override LDFLAGS += -Wl,--wrap=open64,--wrap=pread64,--wrap=ioctl
$(build)/kv_damage_test: $(filter %/damage.o %/replica.o,$(kv_tests)) $(kv_store)
	$(call say,CC)$(link) -o $@ $^ $(kv_libs)

$(build)/kv_audit_test: $(filter %/audit.o %/difference.o,$(kv_tests) $(kv_store))
	$(call say,CC)$(link) -o $@ $^

.PHONY: install-kv
install-kv: $(build)/paxos-kv
	$(INSTALL) -D -m 755 -t $(DESTDIR)$(BINDIR) $<

-include $(kv_objects:.o=.d) $(kv_tests:.o=.d)

else

all: no-kv

.PHONY: no-kv
no-kv:
ifneq ($(lmdb_too_new),)
	@echo 'paxos-kv is not built. It needs LMDB 0.9, because LMDB $(lmdb_too_new) has another' \
		'file format. PKG_CONFIG_PATH=DIR names the lmdb.pc of another LMDB.' >&2
else
	@echo 'paxos-kv is not built, because a library or protoc-c is missing.' \
		'"scripts/needs kv" names the packages to install.' >&2
endif

endif
