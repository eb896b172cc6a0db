# SPDX-License-Identifier: GPL-2.0
#
# Objects and flags of the module. This file also works inside a kernel tree, where
# CONFIG_PAXOS selects the module. The targets for developers are in Makefile.
#
# For every .c file in kmod/, one of the two lists below must name the object file. Each list is
# sorted and has one object on each line. scripts/tidy checks this.

paxos-top := $(dir $(lastword $(MAKEFILE_LIST)))

paxos-core := \
	kmod/core/admin.o \
	kmod/core/dispatch.o \
	kmod/core/fast/coordinator.o \
	kmod/core/fast/fast.o \
	kmod/core/fast/guess.o \
	kmod/core/fetch.o \
	kmod/core/journal/journal.o \
	kmod/core/journal/restore.o \
	kmod/core/journal/ring.o \
	kmod/core/journal/scrub.o \
	kmod/core/leader/announce.o \
	kmod/core/leader/clients.o \
	kmod/core/leader/confirm.o \
	kmod/core/leader/follow.o \
	kmod/core/leader/heartbeat.o \
	kmod/core/leader/leader.o \
	kmod/core/leader/notice.o \
	kmod/core/leader/quiesce.o \
	kmod/core/leader/stall.o \
	kmod/core/leader/stream.o \
	kmod/core/leader/survey.o \
	kmod/core/member/base.o \
	kmod/core/member/bootstrap.o \
	kmod/core/member/change.o \
	kmod/core/member/encryption.o \
	kmod/core/member/features.o \
	kmod/core/member/health.o \
	kmod/core/member/hello.o \
	kmod/core/member/hold.o \
	kmod/core/member/recover.o \
	kmod/core/member/voters.o \
	kmod/core/order.o \
	kmod/core/probe.o \
	kmod/core/replica/acceptor.o \
	kmod/core/replica/catchup.o \
	kmod/core/replica/catchup_serve.o \
	kmod/core/replica/fragment.o \
	kmod/core/replica/learner.o \
	kmod/core/replica/plausible.o \
	kmod/core/replica/pull.o \
	kmod/core/replica/rekey.o \
	kmod/core/replica/supply.o \
	kmod/core/request/arrival.o \
	kmod/core/request/barrier.o \
	kmod/core/request/forward.o \
	kmod/core/request/intake.o \
	kmod/core/request/proposal.o \
	kmod/core/request/question.o \
	kmod/core/request/tally.o \
	kmod/core/request/transmit.o \
	kmod/core/state/admission.o \
	kmod/core/state/divergence.o \
	kmod/core/state/index.o \
	kmod/core/state/log.o \
	kmod/core/state/membership.o \
	kmod/core/state/outbox.o \
	kmod/core/state/reap.o \
	kmod/core/state/state.o \
	kmod/core/state/submission.o \
	kmod/core/step.o \
	kmod/core/transport/congestion.o \
	kmod/core/transport/flow.o \
	kmod/core/transport/host_queue.o \
	kmod/core/transport/loss.o \
	kmod/core/transport/offload.o \
	kmod/core/transport/path.o \
	kmod/core/transport/retry.o \
	kmod/core/transport/rtt.o \
	kmod/core/types/ballot.o \
	kmod/core/types/digest.o \
	kmod/core/types/lanes.o \
	kmod/core/types/pool.o \
	kmod/core/types/quorum.o \
	kmod/core/types/reason.o \
	kmod/core/types/value.o \
	kmod/core/wire/bundle.o \
	kmod/core/wire/cipher.o \
	kmod/core/wire/decode.o \
	kmod/core/wire/encode.o \
	kmod/core/wire/liveness.o \
	kmod/core/wire/replay.o \
	kmod/core/wire/subject.o \
	kmod/core/wire/tag.o

paxos-kernel := \
	kmod/control/channel.o \
	kmod/control/config.o \
	kmod/control/follow.o \
	kmod/control/lend.o \
	kmod/control/machine.o \
	kmod/control/owner.o \
	kmod/control/peer.o \
	kmod/control/submit.o \
	kmod/control/turn.o \
	kmod/crypto/aead.o \
	kmod/crypto/cipher.o \
	kmod/crypto/universal.o \
	kmod/crypto/wipe.o \
	kmod/free.o \
	kmod/group/addr.o \
	kmod/group/group.o \
	kmod/group/pernet.o \
	kmod/group/quota.o \
	kmod/group/stats.o \
	kmod/group/thread.o \
	kmod/group/timer.o \
	kmod/group/trace.o \
	kmod/input/journal_work.o \
	kmod/input/receive.o \
	kmod/input/scrub_work.o \
	kmod/input/tick.o \
	kmod/main.o \
	kmod/memory/memory.o \
	kmod/memory/scratch.o \
	kmod/memory/slab.o \
	kmod/net/backlog.o \
	kmod/net/demux.o \
	kmod/net/socket.o \
	kmod/net/train.o \
	kmod/netlink/ballot.o \
	kmod/netlink/counter.o \
	kmod/netlink/family.o \
	kmod/netlink/group.o \
	kmod/netlink/leader.o \
	kmod/netlink/log.o \
	kmod/netlink/member.o \
	kmod/netlink/netlink_gen.o \
	kmod/netlink/snapshot.o \
	kmod/netlink/submit.o \
	kmod/output/coalesce.o \
	kmod/output/complete.o \
	kmod/output/decided.o \
	kmod/output/disk.o \
	kmod/output/nlmsg.o \
	kmod/output/nlpages.o \
	kmod/output/notify.o \
	kmod/output/remote.o \
	kmod/output/send.o \
	kmod/output/xmit.o \
	kmod/run.o

paxos-objs-all := $(paxos-core) $(paxos-kernel)

paxos-suites := $(patsubst $(src)/%.c,%.o,$(sort $(wildcard $(src)/tests/kunit/*_kunit.c)))

# The KUnit suites call functions that paxos.ko does not export. So with PAXOS_KUNIT, the
# module's objects and the suites are linked into one module, paxos_kunit.ko.
# "scripts/module --kunit" builds that module in a separate directory. paxos.ko and
# paxos_kunit.ko cannot be loaded at the same time.
ifdef PAXOS_KUNIT
obj-m += paxos_kunit.o
  ifdef CONFIG_KUNIT
paxos_kunit-y := $(paxos-objs-all) $(paxos-suites)
  else
include $(paxos-top)tests/kunit/stock/Kbuild
  endif
else
obj-$(if $(KBUILD_EXTMOD),m,$(CONFIG_PAXOS)) += paxos.o
paxos-y := $(paxos-objs-all)
paxos-$(CONFIG_PAXOS_KUNIT_TEST) += $(paxos-suites)
endif

ccflags-y += -I$(src)/kmod -I$(src)/kmod/core -I$(src)/uapi
# The kernel has folders net and crypto, too. A name in quotes must find the module's header.
ccflags-y += -iquote$(src)/kmod
ccflags-y += -D'pr_fmt(fmt)=KBUILD_MODNAME ": " fmt'

# A kernel with CONFIG_WERROR, such as RHEL's, must not lose the module to a new compiler's warning.
ifneq ($(and $(KBUILD_EXTMOD),$(CONFIG_WERROR)),)
ccflags-y += $(if $(findstring e,$(W)),,-Wno-error)
endif

# Put kmod/compat first in the include path. A header there replaces the kernel's header of the
# same name. The replacement includes the original with #include_next. If code depends on the
# kernel's version, it must be in kmod/compat.
LINUXINCLUDE := -I$(src)/kmod/compat $(LINUXINCLUDE)
include $(paxos-top)kmod/compat/Kbuild

paxos-version := $(or $(file <$(src)/VERSION),$(error $(src)/VERSION is missing or empty))
CFLAGS_kmod/main.o := -DPAXOS_VERSION='"$(paxos-version)"'
CFLAGS_kmod/control/config.o := $(CFLAGS_kmod/main.o)

# define_trace.h includes trace.h again, by its path.
CFLAGS_kmod/group/trace.o := -I$(src)/kmod/group
