# SPDX-License-Identifier: GPL-2.0
#
# Objects and flags of the module. This file also works inside a kernel tree, where
# CONFIG_PAXOS selects the module. The targets for developers are in Makefile.
#
# For every .c file in kmod/, one of the two lists below must name the object file. Each list is
# sorted and has one object on each line. scripts/tidy checks this.

paxos-core := \
	kmod/core/acceptor.o \
	kmod/core/announce.o \
	kmod/core/ballot.o \
	kmod/core/barrier.o \
	kmod/core/base.o \
	kmod/core/bootstrap.o \
	kmod/core/bundle.o \
	kmod/core/catchup.o \
	kmod/core/change.o \
	kmod/core/claim.o \
	kmod/core/client.o \
	kmod/core/coordinator.o \
	kmod/core/digest.o \
	kmod/core/fast.o \
	kmod/core/fetch.o \
	kmod/core/flow.o \
	kmod/core/follow.o \
	kmod/core/fragment.o \
	kmod/core/guess.o \
	kmod/core/heartbeat.o \
	kmod/core/hold.o \
	kmod/core/intake.o \
	kmod/core/journal.o \
	kmod/core/leader.o \
	kmod/core/learner.o \
	kmod/core/liveness.o \
	kmod/core/log.o \
	kmod/core/membership.o \
	kmod/core/outbox.o \
	kmod/core/pool.o \
	kmod/core/probe.o \
	kmod/core/proposal.o \
	kmod/core/quiesce.o \
	kmod/core/quorum.o \
	kmod/core/reason.o \
	kmod/core/recover.o \
	kmod/core/rekey.o \
	kmod/core/replay.o \
	kmod/core/restore.o \
	kmod/core/ring.o \
	kmod/core/stall.o \
	kmod/core/state.o \
	kmod/core/step.o \
	kmod/core/stream.o \
	kmod/core/submission.o \
	kmod/core/tag.o \
	kmod/core/tally.o \
	kmod/core/transfer.o \
	kmod/core/value.o \
	kmod/core/voters.o \
	kmod/core/wire.o

paxos-kernel := \
	kmod/addr.o \
	kmod/backlog.o \
	kmod/channel.o \
	kmod/coalesce.o \
	kmod/complete.o \
	kmod/config.o \
	kmod/disk.o \
	kmod/group.o \
	kmod/machine.o \
	kmod/main.o \
	kmod/memory.o \
	kmod/net.o \
	kmod/netlink.o \
	kmod/netlink_ballot.o \
	kmod/netlink_counter.o \
	kmod/netlink_gen.o \
	kmod/netlink_group.o \
	kmod/netlink_leader.o \
	kmod/netlink_log.o \
	kmod/netlink_member.o \
	kmod/netlink_snapshot.o \
	kmod/netlink_submit.o \
	kmod/nlmsg.o \
	kmod/notify.o \
	kmod/owner.o \
	kmod/peer.o \
	kmod/quota.o \
	kmod/receive.o \
	kmod/remote.o \
	kmod/run.o \
	kmod/scratch.o \
	kmod/send.o \
	kmod/slab.o \
	kmod/socket.o \
	kmod/stats.o \
	kmod/store.o \
	kmod/submit.o \
	kmod/tick.o \
	kmod/timer.o \
	kmod/trace.o \
	kmod/xmit.o

# Skip files that do not exist.
paxos-here = $(patsubst $(src)/%.c,%.o,$(wildcard $(addprefix $(src)/,$(1:.o=.c))))
paxos-objs-all := $(call paxos-here,$(paxos-core) $(paxos-kernel))

# The KUnit suites call functions that paxos.ko does not export. So with PAXOS_KUNIT, the
# module's objects and the suites are linked into one module, paxos_kunit.ko.
# "scripts/module --kunit" builds that module in a separate directory. paxos.ko and
# paxos_kunit.ko cannot be loaded at the same time.
ifdef PAXOS_KUNIT
  ifndef CONFIG_KUNIT
    $(error PAXOS_KUNIT needs a kernel with CONFIG_KUNIT)
  endif
obj-m += paxos_kunit.o
paxos_kunit-y := $(paxos-objs-all) \
	$(patsubst $(src)/%.c,%.o,$(sort $(wildcard $(src)/tests/kunit/*_kunit.c)))
else
obj-$(if $(KBUILD_EXTMOD),m,$(CONFIG_PAXOS)) += paxos.o
paxos-y := $(paxos-objs-all)
endif

ccflags-y += -I$(src)/kmod -I$(src)/uapi
ccflags-y += -D'pr_fmt(fmt)=KBUILD_MODNAME ": " fmt'

# Put kmod/compat first in the include path. A header there replaces the kernel's header of the
# same name. The replacement includes the original with #include_next. If code depends on the
# kernel's version, it must be in kmod/compat.
LINUXINCLUDE := -I$(src)/kmod/compat $(LINUXINCLUDE)
include $(dir $(lastword $(MAKEFILE_LIST)))kmod/compat/Kbuild

# define_trace.h includes trace.h again, by its path.
CFLAGS_kmod/trace.o := -I$(src)/kmod
