# SPDX-License-Identifier: GPL-2.0
#
# "make help" lists the targets. Build results go to build/, caches to ~/.cache/paxos.

.DEFAULT_GOAL := all
.SUFFIXES:
# The targets share build/, so run them one after the other. Where jobs can run in parallel,
# the scripts arrange that themselves.
.NOTPARALLEL:

# Headers or build directory of one kernel.
KDIR :=
DESTDIR :=
# Options of the tests, which the environment must not set by accident.
CPUS :=
RUNS :=
ALL :=
ALSO :=
MAIN :=
FIGURES :=
JOIN :=
LIST :=
BASE :=
EDITED :=
MINUTES :=
export COMMAND :=

ifneq ($(and $(word 2,[$(CURDIR)]),$(filter-out help clean,$(or $(MAKECMDGOALS),all))),)
$(error the path "$(CURDIR)" has a space, which make cannot handle: use a path without one)
endif

ktap = set -o pipefail; $(1) | scripts/ktap
ticking_ktap = scripts/ticker bash -c 'set -o pipefail; "$$@" | scripts/ktap' - $(1)
SHELL := bash

.PHONY: help
help:
	@sed -n 's/^#: \?//p' $(firstword $(MAKEFILE_LIST))

#: Try it, without a change to your kernel
#: ---------------------------------------

#: make demo      see five nodes in a VM survive failures and a power cut;
#:                OWN_KERNEL=DIR boots your kernel
.PHONY: demo
demo:
	@scripts/ticker scripts/demo

#: make shell     type at three nodes on the real module, in a VM
#:                NODES=5 gives five, and JOIN=1 a group from "cluster join";
#:                COMMAND='...' runs without a terminal
.PHONY: shell
shell: export override COMMAND := $(value COMMAND)
shell:
	@scripts/shell "$$COMMAND"

#: make kunit-qemu
#:                run the KUnit suites in QEMU, on Debian's kernel;
#:                T=PREFIX selects some, and SHORT=1 leaves out the slow ones
.PHONY: kunit-qemu
kunit-qemu:
	@$(call ticking_ktap,tests/kunit/run --qemu $(T))

#: make check     run the main tests; ALSO="style html" adds parts
.PHONY: check
check:
	@scripts/ticker scripts/check $(if $(ALSO),--also $(ALSO)) $(PARTS)

#: make sandbox   run three nodes without the module or a VM, on any distribution;
#:                COMMAND=bash gives a shell
.PHONY: sandbox
sandbox:
	@scripts/sandbox "$$COMMAND"

#:
#: Build and install
#: -----------------

#: make           build the module for the running kernel or for KDIR=DIR, the
#:                library and the programs; WERROR=1 stops at a warning
.PHONY: all
all:
	@scripts/build "$(KDIR)"

#: make deb       build the Debian packages into build/deb
.PHONY: deb
deb:
	@scripts/deb

#: make install   install what make builds; DESTDIR=DIR installs below DIR;
#:                with PREFIX=DIR, an ordinary user installs all but the module
.PHONY: install
install:
	@scripts/install "$(KDIR)" "$(DESTDIR)"

#: make dkms-install
#:                install the programs, and the module's source in /usr/src for "dkms install"
.PHONY: dkms-install
dkms-install:
	@scripts/install --dkms "$(DESTDIR)"

#: make uninstall remove what "make install" has installed, for all kernels; stops no group
.PHONY: uninstall
uninstall:
	@scripts/uninstall "$(DESTDIR)"
	@$(MAKE) -s -C userspace uninstall DESTDIR="$(if $(DESTDIR),$$(realpath -m "$(DESTDIR)"))"

#: make clean     remove build/
.PHONY: clean
clean:
	rm -rf build

#:
#: Before a commit; see CONTRIBUTING.md
#: ------------------------------------

#: make check-changed
#:                run the tests that matter most for your branch's edits, in at most 90 minutes of
#:                CPU time, or 45 if none is in kmod; MINUTES=N sets another limit, and LIST=1 only
#:                prints the plan; BASE=COMMIT replaces the commit where the branch began, and
#:                EDITED="FILE ..." the edits
.PHONY: check-changed
check-changed:
	@scripts/ticker scripts/check --changed

#: make style     run checkpatch, kernel-doc, codespell, shellcheck, flake8, mypy, yamllint,
#:                mandoc, doc-check and scripts/tidy
.PHONY: style
style:
	@$(call ktap,scripts/style)

#: make clang-tidy
#:                look for bugs in the C files of userspace and tests that the last release lacks;
#:                ALL=1 adds the rest of userspace, and T="FILE ..." names files
.PHONY: clang-tidy
clang-tidy:
	@$(call ktap,ALL=$(ALL) scripts/clang-tidy $(T))

#: make html      build the manual into build/html, and check its links
.PHONY: html
html:
	@$(call ktap,scripts/html)

#: make check-all run the tests, and print the totals; it leaves out soak, coverage, repeat, demo,
#:                new inputs of fuzz, kv T="mixes scale", and all of bench but SHORT=1 and MAIN=1;
#:                PARTS="style unit" selects some; unless RECORD=no, it skips what has passed with
#:                the same inputs, and each mutant whose file and test are unchanged
.PHONY: check-all
check-all:
	@scripts/ticker scripts/check --all $(PARTS)

#:
#: Unit tests
#: ----------

#: make unit      run the core's unit tests in userspace, with ASan and UBSan; T=PREFIX selects
#:                some, QUICK=1 builds without sanitizers
.PHONY: unit
unit:
	@$(call ktap,tests/unit/run $(T))

#: make kunit     run unit tests and clusters in a kernel that has sanitizers; T=PREFIX selects
#:                some tests
.PHONY: kunit
kunit:
	@$(call ktap,tests/kunit/run $(T))

#: make kunit-lockdep
#:                compile a kernel with sanitizers and fault injection, and run the suites that
#:                need a kernel in it; T=paxos runs all
.PHONY: kunit-lockdep
kunit-lockdep:
	@$(call ticking_ktap,tests/kunit/run --lockdep $(T))

#: make userspace build the library and the tool, and run their tests that need no module
.PHONY: userspace
userspace:
	@$(MAKE) -s -C userspace WERROR=1 all check

#: make kv        test paxos-kv in the sandbox: compare it with etcd for COUNT=100000 requests of
#:                SEED=1, and run etcd's clients; T="NAME ..." selects tests, CASE=REGEX cases;
#:                SHORT=1 runs only a short comparison; T=rot injects COUNT=100 faults into
#:                stores and snapshots, T=quiet expects no false alarm for COUNT=30 seconds, and
#:                T=differences disturbs hosts whose logs or stores differ, for COUNT=1 seeds
.PHONY: kv
kv:
	@$(call ktap,COUNT=$(COUNT) SEED=$(SEED) SHORT=$(SHORT) tests/kv/run $(T))

#: make dissector test the Wireshark dissector with tshark
.PHONY: dissector
dissector:
	@$(call ktap,tests/dissector/run)

#:
#: Simulators, model checkers and fuzzers
#: --------------------------------------

#: make sim       simulate clusters with random faults, for SEEDS=20000 seeds from FROM=1 on;
#:                SEED=N runs one seed and prints its events; SEED=N SHRINK=1 prints a smaller run
#:                that has the same failure; SET="nodes=3 loss=0" replaces random settings;
#:                SHORT=1 runs 2000 seeds and does not test the simulator itself
.PHONY: sim
sim:
	@FROM=$(FROM) SEEDS=$(SEEDS) SEED=$(SEED) SET="$(SET)" SHRINK=$(SHRINK) SHORT=$(SHORT) \
		tests/sim/run

#: make stories   run the protocol's example runs, and compare their output with the saved output;
#:                WRITE=1 saves the new output instead
.PHONY: stories
stories:
	@$(call ktap,WRITE=$(WRITE) tests/sim/stories/run)

#: make latency   judge the latency of fixed scenes and of SEEDS=1000 random ones from FROM=1 on,
#:                in the simulator; T=REGEX selects fixed scenes, with SEEDS=20 each;
#:                SET="loss=0" replaces settings
.PHONY: latency
latency:
	@$(call ktap,FROM=$(FROM) SEEDS=$(SEEDS) T='$(T)' SET="$(SET)" tests/sim/latency/run)

#: make repairs   simulate trims, rebuilds and an operator who follows "group health", for
#:                SEEDS=10000 seeds from FROM=1 on; SEED=N runs one seed and prints its events
.PHONY: repairs
repairs:
	@$(MAKE) -s -C tests/repairs
	@$(call ktap,build/repairs $(or $(SEED),$(FROM),1) $(if $(SEED),1,$(or $(SEEDS),10000)))

#: make explore   explore every order of events in small clusters; SET="rounds=21 ..." explores
#:                one cluster
.PHONY: explore
explore:
	@$(call ktap,tests/model/explore $(SET))

#: make spin      use the model checker spin to check the core's acceptors, with three ballots
.PHONY: spin
spin:
	@$(call ktap,tests/model/spin)

#: make fuzz      run the fuzzers under sanitizers, for SECONDS=60 in all; T=PREFIX selects some
#:                fuzzers; SEED=1 determines the random inputs, SEED=0 picks a new seed each time
.PHONY: fuzz
fuzz:
	@$(call ktap,FUZZ_SECONDS=$(or $(SECONDS),60) SEED=$(SEED) tests/fuzz/run $(T))

#:
#: Clusters in virtual machines
#: ----------------------------

#: make selftest  test whole clusters in QEMU, on the stock kernels; T=PREFIX selects some,
#:                T='NAME$' one, RUNS=check those of make check, RUNS=rest the others; SEED=1
#:                determines each run on one CPU; CPUS=2 runs them on two CPUs; CASE=REGEX selects
#:                cases, and KERNELS=6.12 kernels; KERNELS=lockdep runs them under KASAN,
#:                and OWN_KERNEL=DIR on your kernel; LIST=1 only prints what each test shows
.PHONY: selftest
selftest:
ifeq ($(LIST),)
	@$(call ktap,tests/selftests/run $(value T))
else
	@tests/selftests/run --index $(value T)
endif

#: make machines  run a group on three virtual machines, and reset one of them COUNT=3 times;
#:                SEED determines which machine is reset
.PHONY: machines
machines:
	@$(call ktap,COUNT=$(COUNT) SEED=$(SEED) tests/machines/attrition)

#: make powercut  run a group with journals on virtual machines under load, and cut the power
#:                of some of them COUNT=3 times; then pause machines while they hold a lock;
#:                T=lossy only cuts the power among five, T=three among three, T=long among three
#:                with long values; T=pause only pauses
.PHONY: powercut
powercut:
	@$(call ktap,COUNT=$(COUNT) SEED=$(SEED) tests/machines/powercut $(T))

#: make upgrade   run a group of the last release on three virtual machines under load; upgrade
#:                one machine after another, take one back, and upgrade it again; T=by-hand
#:                begins with the units paxos@, and migrates the group to the service
.PHONY: upgrade
upgrade:
	@$(call ktap,SEED=$(SEED) tests/machines/upgrade $(T))

#: make arm64     run a joined group in an emulated arm64 machine
.PHONY: arm64
arm64:
	@$(call ktap,tests/machines/arm64)

#: make shell-test
#:                drive make shell as an ordinary user, and run the scenarios of paxos.rst
.PHONY: shell-test
shell-test:
	@scripts/setup shell >&2
	@$(call ktap,tests/shell-test/run)

#:
#: Other kernels, hosts and packages
#: ---------------------------------

#: make module    check that paxos.ko builds for the tested kernels; KDIR=DIR only builds it for one
.PHONY: module
module:
	@$(call ktap,$(if $(KDIR),WERROR=$(or $(WERROR),0)) scripts/module $(KDIR))

#: make oldest    build paxos.ko with the oldest headers that Debian serves of each series;
#:                T="SERIES ..." selects some
.PHONY: oldest
oldest:
	@$(call ktap,scripts/module --oldest $(T))

#: make old-libraries
#:                build the programs with the libraries of Debian 11, which are as old as those of
#:                RHEL 9, and run them
.PHONY: old-libraries
old-libraries:
	@$(call ktap,tests/portability/old-libraries)

#: make own-kernel
#:                test OWN_KERNEL=DIR, with the demo and a cluster test
.PHONY: own-kernel
own-kernel:
	@$(call ktap,tests/vm/own-test)

#: make arch      run the core's unit tests on i386, arm64 and s390x, and build the module for arm64
.PHONY: arch
arch:
	@$(call ktap,tests/portability/arch)

#: make readme    test plain make as an ordinary user and on hosts that lack something, and commit a
#:                value with the README's lines on Debian 12's oldest kernel
.PHONY: readme
readme:
	@$(call ktap,tests/readme/start)

#: make packages  boot a bare Debian 12 and 13, and install, upgrade and remove the packages;
#:                T=bookworm or T=trixie selects one
.PHONY: packages
packages:
	@$(call ktap,tests/packages/run $(T))

#: make hosts     boot four hosts with the packages, and run the manual's commands from the set-up
#:                to a restore
.PHONY: hosts
hosts:
	@$(call ktap,tests/packages/hosts)

#: make lintian   build the Debian packages, and check them without installing them
.PHONY: lintian
lintian:
	@$(call ktap,tests/packages/lint)

#:
#: Tests of the tests
#: ------------------

#: make mutants   put bugs into copies of the core, and check that the tests find each bug;
#:                T="PREFIX ..." selects some bugs, T=FILE.patch tests the bug in that file,
#:                PIECE=NAME runs a piece of "tests/mutants/run --list", and CONTROL=no skips the
#:                tests of the unchanged tree
.PHONY: mutants
mutants:
	@$(call ktap,tests/mutants/run $(T))

#: make planted   put a bug into each condition of the code for trims, fault tolerance and health,
#:                and check that the simulation of "make repairs" finds it;
#:                T=PREFIX selects bugs by their functions, also those that are listed as harmless
.PHONY: planted
planted:
	@$(MAKE) -s -C tests/repairs planted
	@$(call ktap,build/planted/planted tests/repairs/harmless $(or $(SEEDS),50000) $(T))

#: make coverage  measure which branches of kmod/core the tests run; SEEDS=2000 SECONDS=60
.PHONY: coverage
coverage:
	@$(call ktap,SEEDS=$(SEEDS) FUZZ_SECONDS=$(or $(SECONDS),60) tests/coverage/run)

#: make lin       test the linearizability checker on known histories and N=20000 random ones
.PHONY: lin
lin:
	@$(call ktap,N=$(N) SEED=$(SEED) tests/lin/run)

#: make repeat    run cluster tests twice with SEED=1 and once with the next seed, and check that the
#:                seed determines each; T=PREFIX selects some
.PHONY: repeat
repeat:
	@$(call ktap,tests/repeat/run $(value T))

#: make ci        test how .ci/run chooses and counts its tests, what check-all records, the plans
#:                of check-changed, the time limit of a machine, and how the tables of the benchmark
#:                are written
.PHONY: ci
ci:
	@$(call ktap,{ tests/ci/run && tests/ci/record && tests/ci/plans && tests/ci/limit && \
		tests/ci/tables; })

#:
#: Long runs
#: ---------

#: make bench     count the CPU instructions for each decided value, in paxos.ko and other systems;
#:                T="PREFIX ..." selects some, T='NAME$' one; NODES="3 5" BYTES="64 1024"
#:                OUTSTANDING="1 8 64 256" and COUNT=N set the sizes, MTU=9000 the links and
#:                CPU=avx2 the CPU; SHORT=1 takes half a minute; MAIN=1 has the main latencies
#:                and costs; PROFILE=N prints the N functions that run the most instructions;
#:                SCENES=REGEX selects scenes of the rows clients-* and mixed*; FIGURES=1 measures
#:                the rows of the README and the manual, and writes their tables
.PHONY: bench
bench:
	@$(call ktap,NODES="$(NODES)" BYTES="$(BYTES)" OUTSTANDING="$(OUTSTANDING)" COUNT="$(COUNT)" \
		MTU="$(MTU)" CPU="$(CPU)" SHORT="$(SHORT)" PROFILE="$(PROFILE)" tests/bench/run $(value T))

#: make soak      run a test for hours: T=sim (COUNT=1000000 seeds from SEED on), T=fuzz,
#:                T=flood, T=attrition (COUNT=100 resets), T=powercut (COUNT=100 cuts), T=bitrot
#:                (COUNT=1000 bits), T=away (a store of COUNT=100 MiB), T=endless
#:                (COUNT=10000000 values), T=locks (COUNT=100 faults), T=histories (COUNT=10
#:                runs), T=fast (COUNT=16 clusters), T=fast-sweep (COUNT=400 values per rate),
#:                T=mishaps (COUNT=300 steps of an operator), T=mishaps-bugs (it finds known bugs),
#:                T=disks (each fault of each kind of disk), T=broadcast (COUNT=10000000 values),
#:                T=seeds (the cluster tests with COUNT=5 new seeds), T=races (KCSAN),
#:                T=kernels (every cluster test on every kernel), T=in-tree (the kernel's kunit.py),
#:                or T=debian (the first four targets and check-all on a bare Debian 12 and 13)
.PHONY: soak
soak:
	@$(call ktap,SEED=$(SEED) COUNT=$(COUNT) tests/soak/run $(T))
