# SPDX-License-Identifier: GPL-2.0
#
# The library libpaxosnl, the tool paxosctl, the server paxos-kv, and their tests.
#
#	make				build
#	make check			build with sanitizers, and test
#	make levels			build at each level of optimization
#	make install			install under DESTDIR and PREFIX
#	make uninstall			remove these files again
#	make SANITIZE=1			build with ASan and UBSan
#	make WERROR=1			stop at a warning, as the checks and SANITIZE=1 do
#	make V=1			show the commands
#
# All output is in build/userspace at the top of the tree.

ABI := 0

PREFIX ?= /usr/local
# Not every shell expands the tilde in PREFIX=~/DIR.
override PREFIX := $(patsubst ~/%,$(HOME)/%,$(PREFIX))
DESTDIR ?=
BINDIR ?= $(PREFIX)/bin
SBINDIR ?= $(PREFIX)/sbin
LIBDIR ?= $(PREFIX)/lib
INCLUDEDIR ?= $(PREFIX)/include
MANDIR ?= $(PREFIX)/share/man
COMPLETIONDIR ?= $(PREFIX)/share/bash-completion/completions
DATADIR ?= $(PREFIX)/share/paxos
SPECDIR ?= $(PREFIX)/share/ynl/specs
SYSUSERSDIR ?= $(PREFIX)/lib/sysusers.d
UNITDIR ?= $(PREFIX)/lib/systemd/system
# The Debian package has another name for this file, so that "make uninstall" does not delete it.
NEEDRESTART ?= /etc/needrestart/conf.d/paxos-local.conf
LDSOCONF ?= /etc/ld.so.conf.d/paxos-local.conf
WIRESHARKDIR ?= $(LIBDIR)/wireshark/plugins
# An ordinary user installs only below PREFIX, and nothing that sets up the host.
personal := $(if $(DESTDIR),,$(filter-out 0,$(shell id -u)))

# make splits a path at each space, and would then read, write or delete other files.
refuse_space = $(if $(word 2,[$(2)]),$(error $(1) "$(2)" has a space, which make cannot handle: \
	use a path without one))
$(call refuse_space,the path,$(if $(filter /%,$(MAKEFILE_LIST)),,$(CURDIR)/)$(strip $(MAKEFILE_LIST)))
$(foreach name,build LLHTTP,$(call refuse_space,$(name),$($(name))))
ifneq ($(filter install% uninstall,$(MAKECMDGOALS)),)
$(foreach name,DESTDIR PREFIX BINDIR SBINDIR LIBDIR INCLUDEDIR MANDIR COMPLETIONDIR DATADIR \
	SPECDIR SYSUSERSDIR UNITDIR NEEDRESTART LDSOCONF WIRESHARKDIR, \
	$(call refuse_space,$(name),$($(name))))
$(if $(DESTDIR)$(filter /%,$(PREFIX)/),,$(error invalid PREFIX "$(PREFIX)": expected an absolute path))
endif

SANITIZE ?=
V ?=
say = $(if $(V),,@echo '  $(1)  $(patsubst $(top)/%,%,$@)';)
here := $(dir $(abspath $(lastword $(MAKEFILE_LIST))))
top := $(abspath $(here)..)
VERSION := $(or $(file <$(top)/VERSION),$(error $(top)/VERSION is missing or empty))
build ?= $(top)/build/userspace$(if $(SANITIZE),-sanitize)

INSTALL ?= install
OBJCOPY ?= objcopy
PKG_CONFIG ?= pkg-config
CFLAGS ?= -O2 -g

werror := $(if $(filter 1,$(WERROR))$(SANITIZE),-Werror)
warnings := -Wall -Wextra -Wconversion -Wmissing-prototypes \
	    -Wstrict-prototypes -Wno-missing-field-initializers $(werror)
sanitizers := -fsanitize=address,undefined -fno-sanitize-recover=all \
	      -fno-omit-frame-pointer
# Those of the flags that the compiler takes without a warning, beside the user's own.
supported = $(foreach flag,$(1),$(shell $(CC) -Werror $(flag) $(CPPFLAGS) $(CFLAGS) -fsyntax-only \
	-include string.h -x c /dev/null 2>/dev/null && echo $(flag)))
# Since GCC 15, { 0 } clears only the first member of a union. protobuf-c's generated code expects
# that it clears all of them, and would free an uninitialized pointer.
zero_unions := $(call supported,-fzero-init-padding-bits=unions)
# -fhardened came with GCC 14. It yields to -fPIC and to the user's flags, which needs no warning.
hardening := $(if $(call supported,-Wno-error=hardened),-fhardened -Wno-hardened, \
	-fPIE $(call supported,-fstack-protector-strong -fstack-clash-protection \
		-fcf-protection -ftrivial-auto-var-init=zero) \
	$(firstword $(call supported,-D_FORTIFY_SOURCE=3 -D_FORTIFY_SOURCE=2)))
# gnu2x is C23, under the name that GCC before 14 knows too. Hardening would hide bugs from the
# sanitizers. It binds all symbols at the start, so calls need not pass the PLT.
flags_with = -std=gnu2x $(zero_unions) $(if $(SANITIZE),,$(hardening) -fno-plt) -D_GNU_SOURCE $(1) \
	 $(CPPFLAGS) $(CFLAGS) \
	 $(if $(SANITIZE),$(sanitizers)) -MMD -MP \
	 -I$(here)lib -I$(top)/uapi
flags := $(call flags_with,$(warnings))
# -fhardened would leave out all of its linker flags beside -shared or a packager's "-z relro".
link = $(CC) $(filter-out -fhardened -Wno-hardened -M%,$(flags)) \
	$(if $(SANITIZE),,-fPIE -pie -z relro -z now) $(LDFLAGS)
# For the code of others. A filter would also drop a -Wall of CFLAGS, which its other flags need.
foreign_flags := $(call flags_with,)
lib_cflags := $(shell $(PKG_CONFIG) --cflags libmnl libsodium libxxhash)
lib_libs := $(shell $(PKG_CONFIG) --libs libmnl libsodium) -pthread
# The tool loads libkmod, libmicrohttpd and libmount only when it needs them.
ctl_cflags := $(shell $(PKG_CONFIG) --cflags jansson libkmod libseccomp)
ctl_libs := $(shell $(PKG_CONFIG) --libs jansson libseccomp)

lib_sources := $(wildcard $(here)lib/*.c $(here)lib/*/*.c)
ctl_sources := $(wildcard $(here)paxosctl/*.c $(here)paxosctl/*/*.c)
tests := $(basename $(notdir $(wildcard $(here)tests/*_test.c)))
headers := paxosnl.h paxosnl_requests.h paxos_access.h
units := paxosd paxos-kv@ paxos-kv-ports@
# An installation of release 0.8 has left these; see "paxosctl service migrate".
old_units := paxos@ paxos-leader@ paxos-snapshot@
wg_dropins := $(UNITDIR)/wg-quick@.service.d

lib_objects := $(lib_sources:$(here)%.c=$(build)/obj/%.o)
ctl_objects := $(ctl_sources:$(here)%.c=$(build)/obj/%.o) \
	       $(addprefix $(build)/obj/core/,types/digest.o types/quorum.o journal/ring.o) \
	       $(build)/obj/nodes.o
# The test programs link all objects of the tool except main.o.
ctl_parts := $(filter-out %/main.o,$(ctl_objects))

shared := $(build)/libpaxosnl.so.$(ABI)
static := $(build)/libpaxosnl.a
# The tool and the tests also call the internal functions, which $(static) hides.
internal := $(build)/obj/internal.a

.PHONY: all
all: $(shared) $(build)/libpaxosnl.so $(static) $(build)/paxosctl

# Without semantic interposition, the compiler may inline a function that other files call too.
$(build)/obj/lib/%.o: $(here)lib/%.c $(top)/VERSION $(lastword $(MAKEFILE_LIST))
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(flags) $(lib_cflags) -DPAXOS_VERSION='"$(VERSION)"' -fPIC \
		-fno-semantic-interposition -fno-lto -c -o $@ $<

# XXH3 needs a third fewer instructions with its loops unrolled.
$(build)/obj/lib/snapshot/snapshot.o: lib_cflags += -funroll-loops

$(build)/obj/paxosctl/%.o: $(here)paxosctl/%.c $(lastword $(MAKEFILE_LIST))
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(flags) $(lib_cflags) $(ctl_cflags) -I$(here)paxosctl \
		-I$(top)/kmod/core -c -o $@ $<

# The tool uses the code of the module to read journals and to check quorums.
$(build)/obj/core/%.o: $(top)/kmod/core/%.c $(lastword $(MAKEFILE_LIST))
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(flags) -I$(top)/kmod/core -c -o $@ $<

# The sandbox runs these files of the module, on the interfaces in sandbox/kernel.h.
module_sources := $(wildcard $(addprefix $(top)/kmod/,core/*.c core/*/*.c netlink/*.c)) \
	$(patsubst %,$(top)/kmod/%.c,free run \
		$(addprefix control/,channel config follow lend owner submit turn) \
		$(addprefix output/,complete decided nlmsg notify) \
		memory/memory group/group group/stats)
node_objects := $(patsubst $(top)/%.c,$(build)/obj/nodes/%.o, \
	$(module_sources) $(wildcard $(here)sandbox/*.c) $(here)port/cipher.c)
# As in the kernel, they are always optimized.
node_flags := $(filter-out $(warnings) -I$(here)lib -Werror=format% -O%,$(flags)) -O2 $(werror) \
	-fno-strict-aliasing -fno-lto \
	-D__flatten__=__unused__ -DPAXOS_VERSION='"$(VERSION)"' $(lib_cflags) \
	-I$(top)/kmod -I$(top)/kmod/core

# An empty file stands for each header that only the kernel has.
$(build)/obj/nodes/empty/made: \
		$(wildcard $(addprefix $(top)/kmod/,*.[ch] [!c]*/*.[ch] control/* crypto/*))
	@sed -n 's,^#include <\(.*\)>,$(@D)/\1,p' $^ | sort -u | \
		grep -v 'linux/\(paxos.*\|types\|netlink\|errno\)\.h' | \
		while read -r name; do mkdir -p "$${name%/*}" && : >>"$$name" || exit; done
	@touch $@

$(build)/obj/nodes/kmod/core/%.o: $(top)/kmod/core/%.c
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(node_flags) -c -o $@ $<

$(build)/obj/nodes/%.o: $(top)/%.c $(top)/VERSION | $(build)/obj/nodes/empty/made
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(node_flags) -Wall -Wno-unused -Wno-format -Wno-uninitialized -Wno-pointer-sign \
		-Wno-maybe-uninitialized -I$(build)/obj/nodes/empty \
		-include $(here)sandbox/kernel.h -c -o $@ $<

# The tool has some of the module's names, too.
$(build)/obj/nodes.o: $(node_objects)
	$(call say,LD)$(CC) $(CFLAGS) -r -nostdlib -Wl,--force-group-allocation -o $@ $^
	@$(OBJCOPY) --wildcard --keep-global-symbol='nodes_*' $@

$(shared): $(lib_objects) $(here)lib/libpaxosnl.map
	$(call say,CC)$(link) -shared -Wl,-soname,$(@F) $(if $(SANITIZE),,-Wl,-z,defs) \
		-Wl,--version-script,$(here)lib/libpaxosnl.map \
		-o $@ $(lib_objects) $(lib_libs)

$(build)/libpaxosnl.so: $(shared)
	@ln -sf $(notdir $(shared)) $@

$(internal): $(lib_objects)
	@rm -f $@
	$(call say,AR)$(AR) rcs $@ $^

# Link the objects into one, so that the internal names can be local and clash with no program's.
$(static): $(lib_objects)
	@rm -f $@
	@$(CC) $(CFLAGS) -r -nostdlib -Wl,--force-group-allocation -o $(build)/obj/paxosnl.o $^
	@$(OBJCOPY) --wildcard --keep-global-symbol='paxosnl_*' $(build)/obj/paxosnl.o
	$(call say,AR)$(AR) rcs $@ $(build)/obj/paxosnl.o

# Link the library into the tool, so that the tool also runs on a host without libpaxosnl.
$(build)/paxosctl: $(ctl_objects) $(internal)
	@mkdir -p $(@D)
	$(call say,CC)$(link) -o $@ $^ $(ctl_libs) $(lib_libs)

$(build)/demo/paxosctl: $(filter-out %/obj/nodes.o,$(ctl_objects)) $(build)/obj/tests/no_sandbox.o \
		$(internal)
	@mkdir -p $(@D)
	$(call say,CC)$(link) -o $@ $^ $(ctl_libs) $(lib_libs)

$(build)/obj/tests/%.o: $(here)tests/%.c $(lastword $(MAKEFILE_LIST))
	@mkdir -p $(@D)
	$(call say,CC)$(CC) $(flags) $(lib_cflags) $(ctl_cflags) -I$(here)paxosctl \
		-I$(top)/kmod/core -c -o $@ $<

# Keep the objects of the tests.
.SECONDARY:

# The tests below have their own versions of the functions that talk to the kernel. The linker
# redirects the calls to these versions. In log_test, it also redirects the calls that read a clock.
replaced := paxosnl_group_get paxosnl_entry_dump base_get base_put fsync
wrap = $(patsubst %,-Wl$(comma)--wrap=%,$(replaced) $(1))
comma := ,
$(build)/access_test: override LDFLAGS += \
	$(addprefix -Wl$(comma)--wrap=,paxosnl_open nl_talk ioctl module_is_loaded \
		remote_read_block)
$(build)/path_test: override LDFLAGS += -Wl,--wrap=nl_talk
$(build)/source_test: override LDFLAGS += -Wl,--wrap=base_get,--wrap=watch_skim
$(build)/rebuild_test: override LDFLAGS += -Wl,--wrap=now_ms
$(build)/progress_test: override LDFLAGS += \
	$(addprefix -Wl$(comma)--wrap=,now_ms paxosnl_group_get paxosnl_member_dump)
$(build)/snapshot_test: override LDFLAGS += $(call wrap,base_derive_key recv fdatasync \
	sync_file_range tcp_connect_begin paxosnl_member_dump watch_journal)
$(build)/segment_test: override LDFLAGS += $(call wrap,watch_journal)
$(build)/helper_test: override LDFLAGS += $(call wrap,paxosnl_group_trim paxosnl_member_dump \
	paxosnl_channel_open_rights paxosnl_event_read leader_of tcp_listen waitpid poll \
	leader_abstain)
kernel := group_explain nl_subscribe_group $(addprefix paxosnl_, \
	open close fd event_read barrier_begin leader_get submit_close \
	channel_open channel_open_rights channel_call \
	channel_close channel_fd channel_error channel_enter)
$(build)/log_test: override LDFLAGS += $(call wrap,nl_now nl_uptime poll $(kernel))

$(build)/tasks_test: $(build)/obj/tests/tasks_test.o $(here)kv/util/tasks.c \
		$(here)kv/util/fair_queue.c
	$(call say,CC)$(link) -o $@ $^

$(build)/admission_test: $(build)/obj/tests/admission_test.o $(here)kv/util/budget.c \
		$(here)kv/util/fair_queue.c
	$(call say,CC)$(link) -o $@ $^

$(build)/%_test: $(build)/obj/tests/%_test.o $(ctl_parts) $(internal)
	$(call say,CC)$(link) -o $@ $^ $(ctl_libs) $(lib_libs)

.PHONY: tests
tests: all $(tests:%=$(build)/%)

# The tests that need no kernel module.
.PHONY: check
check: all
	@$(MAKE) --no-print-directory -f $(here)Makefile SANITIZE=1 tests
	@$(here)tests/run $(build)-sanitize

# Those of these tests that run the programs of the last release, without sanitizers.
.PHONY: promises
promises: all
	@CASE=release $(here)tests/run $(build) abi sandbox

.PHONY: levels
levels:
	@$(top)/tests/portability/levels | $(top)/scripts/ktap

# The dynamic loader does not search a user's own directory.
rpath := -Wl,-rpath,$${libdir}

.PHONY: install
install: all
	@[ -n "$(filter install-kv,$^)" ] || [ ! -e $(DESTDIR)$(BINDIR)/paxos-kv ] || ! echo >&2 \
		'$(BINDIR)/paxos-kv would stay old: install the libraries that it needs, or delete it'
	$(INSTALL) -d $(DESTDIR)$(SBINDIR) $(DESTDIR)$(LIBDIR)/pkgconfig \
		$(DESTDIR)$(INCLUDEDIR)/linux $(DESTDIR)$(MANDIR)/man3 $(DESTDIR)$(MANDIR)/man8 \
		$(DESTDIR)$(COMPLETIONDIR) $(DESTDIR)$(BINDIR)
	$(INSTALL) -m 755 $(build)/paxosctl $(DESTDIR)$(SBINDIR)/
# Where sbin is a link to bin, the link below would replace the program.
	[ $(DESTDIR)$(BINDIR) -ef $(DESTDIR)$(SBINDIR) ] || \
		ln -sfrT $(DESTDIR)$(SBINDIR)/paxosctl $(DESTDIR)$(BINDIR)/paxosctl
	$(INSTALL) -m 755 $(shared) $(DESTDIR)$(LIBDIR)/
	ln -sf $(notdir $(shared)) $(DESTDIR)$(LIBDIR)/libpaxosnl.so
	$(INSTALL) -m 644 $(static) $(DESTDIR)$(LIBDIR)/
	sed -e 's|@PREFIX@|$(PREFIX)|' -e 's|@LIBDIR@|$(LIBDIR)|' \
		-e 's|@INCLUDEDIR@|$(INCLUDEDIR)|' -e 's|@VERSION@|$(VERSION)|' \
		-e 's|@RPATH@|$(if $(personal), $(rpath))|' \
		$(here)lib/libpaxosnl.pc.in >$(DESTDIR)$(LIBDIR)/pkgconfig/libpaxosnl.pc
	chmod 644 $(DESTDIR)$(LIBDIR)/pkgconfig/libpaxosnl.pc
	$(INSTALL) -m 644 $(addprefix $(here)lib/,$(headers)) $(DESTDIR)$(INCLUDEDIR)/
	$(INSTALL) -m 644 $(top)/uapi/linux/paxos.h $(top)/uapi/linux/paxos_channel.h \
		$(DESTDIR)$(INCLUDEDIR)/linux/
	for page in man8/paxosctl.8 man8/paxos-kv.8 man3/libpaxosnl.3; do \
		sed '/^.TH/s/"paxos"/"paxos $(VERSION)"/' $(here)man/$${page#*/} \
			>$(DESTDIR)$(MANDIR)/$$page && \
		chmod 644 $(DESTDIR)$(MANDIR)/$$page || exit; \
	done
	for name in $$(grep -o 'paxosnl_[a-z_]* "\?()' $(here)man/libpaxosnl.3 | cut -d ' ' -f 1); do \
		ln -sf libpaxosnl.3 $(DESTDIR)$(MANDIR)/man3/$$name.3 || exit; \
	done
	$(INSTALL) -m 644 $(here)completion/paxosctl \
		$(DESTDIR)$(COMPLETIONDIR)/
	$(INSTALL) -D -m 644 -t $(DESTDIR)$(DATADIR) $(here)prometheus/alerts.yml
	$(INSTALL) -D -m 644 -t $(DESTDIR)$(SPECDIR) $(top)/uapi/specs/paxos.yaml
	$(INSTALL) -D -m 644 -t $(DESTDIR)$(WIRESHARKDIR) $(here)wireshark/paxos.lua
ifneq ($(personal),)
	@printf '%s\n' 'Installed below $(PREFIX), without the module and the units. To use it:' \
		'  export PATH=$(BINDIR):$$PATH' \
		'  export PKG_CONFIG_PATH=$(LIBDIR)/pkgconfig  # for C' \
		'  export LD_LIBRARY_PATH=$(LIBDIR)  # for Python'
else
	$(INSTALL) -d $(addprefix $(DESTDIR),$(UNITDIR) /etc/paxos /var/lib/paxos)
	for unit in $(units); do \
		sed 's|@SBINDIR@|$(SBINDIR)|; s|@BINDIR@|$(BINDIR)|' \
			$(here)systemd/$$unit.service.in >$(DESTDIR)$(UNITDIR)/$$unit.service && \
		chmod 644 $(DESTDIR)$(UNITDIR)/$$unit.service || exit; \
	done
	rm -f $(old_units:%=$(DESTDIR)$(UNITDIR)/%.service)
	$(INSTALL) -m 644 $(here)systemd/paxos-tunnels.target $(DESTDIR)$(UNITDIR)/
	$(INSTALL) -D -m 644 $(here)systemd/wg-quick.conf $(DESTDIR)$(wg_dropins)/paxos.conf
	$(INSTALL) -D -m 644 $(here)systemd/needrestart.conf $(DESTDIR)$(NEEDRESTART)
	$(INSTALL) -D -m 644 $(here)systemd/paxos-kv.sysusers $(DESTDIR)$(SYSUSERSDIR)/paxos-kv.conf
	$(if $(DESTDIR),,[ ! -d /run/systemd/system ] || systemd-sysusers $(SYSUSERSDIR)/paxos-kv.conf)
# The dynamic loader finds a new library only after ldconfig has updated its cache. With DESTDIR the
# files go into a package, whose own scripts update the cache.
	$(if $(DESTDIR),,ldconfig)
# The loader of RHEL and Fedora does not search /usr/local/lib.
	$(if $(DESTDIR),,ldconfig -p | grep -qF $(notdir $(shared)) || \
		{ echo $(LIBDIR) >$(LDSOCONF) && ldconfig; })
	$(if $(DESTDIR),,[ ! -d /run/systemd/system ] || systemctl daemon-reload)
# The command prints why it cannot migrate a group, and "group health" reports that group.
	$(if $(DESTDIR),,$(SBINDIR)/paxosctl service migrate || :)
endif

# After the reload, running units use the packaged files, if there are any.
.PHONY: uninstall
uninstall:
	rm -f $(DESTDIR)$(SBINDIR)/paxosctl $(DESTDIR)$(COMPLETIONDIR)/paxosctl \
		$(DESTDIR)$(BINDIR)/paxosctl $(DESTDIR)$(SPECDIR)/paxos.yaml \
		$(DESTDIR)$(BINDIR)/paxos-kv \
		$(DESTDIR)$(DATADIR)/alerts.yml \
		$(DESTDIR)$(WIRESHARKDIR)/paxos.lua \
		$(addprefix $(DESTDIR)$(LIBDIR)/,$(notdir $(shared) $(static)) libpaxosnl.so \
			pkgconfig/libpaxosnl.pc) \
		$(addprefix $(DESTDIR)$(INCLUDEDIR)/,$(headers) linux/paxos.h \
			linux/paxos_channel.h) \
		$(addprefix $(DESTDIR)$(MANDIR)/,man8/paxosctl.8 man3/libpaxosnl.3 man3/paxosnl_*.3) \
		$(addprefix $(DESTDIR),$(MANDIR)/man8/paxos-kv.8 $(SYSUSERSDIR)/paxos-kv.conf) \
		$(patsubst %,$(DESTDIR)$(UNITDIR)/%.service,$(units) $(old_units)) \
		$(addprefix $(DESTDIR),$(UNITDIR)/paxos-tunnels.target $(wg_dropins)/paxos.conf)
	for dir in $(addprefix $(DESTDIR),$(DATADIR) $(wg_dropins)); do \
		[ ! -d $$dir ] || rmdir --ignore-fail-on-non-empty $$dir || exit; \
	done
ifeq ($(personal),)
	rm -f $(addprefix $(DESTDIR),$(NEEDRESTART) $(LDSOCONF))
	$(if $(DESTDIR),,ldconfig)
	$(if $(DESTDIR),,[ ! -d /run/systemd/system ] || systemctl daemon-reload)
endif

# The copy of a test part lacks paxos-kv unless that is an input; see tests/parts.
-include $(here)kv/build.mk

.PHONY: clean
clean:
	rm -rf $(build) $(build)-sanitize

-include $(lib_objects:.o=.d) $(ctl_objects:.o=.d) $(node_objects:.o=.d) \
	 $(tests:%=$(build)/obj/tests/%.d)
