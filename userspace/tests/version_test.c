// SPDX-License-Identifier: GPL-2.0
/* These tests cover how the tool finds and compares the versions of the module. */
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "util/paxosctl.h"
#include "tap.h"

#define MODULES	"lib/modules/$(uname -r)"

static bool outdated(const char *loaded, const char *installed)
{
	struct versions v;

	snprintf(v.loaded, sizeof(v.loaded), "%s", loaded);
	snprintf(v.installed, sizeof(v.installed), "%s", installed);
	return versions_outdated(&v);
}

static void versions_compare_as_numbers(void)
{
	check(outdated("0.1", "0.2") && !outdated("0.2", "0.1") && !outdated("0.2", "0.2"));
	check(outdated("0.9", "0.10") && !outdated("0.10", "0.9"));
	check(outdated("0.2", "0.2.1") && outdated("0.2.9", "0.3") && outdated("0.99", "1.0"));
}

static void missing_module_is_not_outdated(void)
{
	check(!outdated("", "0.2") && !outdated("0.1", "") && !outdated("", ""));
}

static void loaded_module_without_version_is_0_1(void)
{
	struct versions v;

	versions_read(&v, ".");
	check(!*v.loaded && !*v.installed && !*v.file);
	check(!system("mkdir -p sys/module/paxos"));
	versions_read(&v, ".");
	check(!strcmp(v.loaded, "0.1"));
	check(!system("echo 1.12 >sys/module/paxos/version"));
	versions_read(&v, ".");
	check(!strcmp(v.loaded, "1.12"));
}

static void only_the_module_paxos_is_found(void)
{
	struct versions v;

	check(!system("mkdir -p " MODULES));
	check(!system("printf '%s\\n' a/xpaxos.ko: 'a/b.ko: a/paxos.ko' >" MODULES "/modules.dep"));
	versions_read(&v, ".");
	check(!*v.file);
	check(!system("seq -f 'a/%g.ko:' 9000 >" MODULES "/modules.dep"));
	check(!system("echo updates/dkms/paxos.ko.xz: a/udp.ko >>" MODULES "/modules.dep"));
	versions_read(&v, ".");
	check(!strcmp(strstr(v.file, "/updates") ? : "", "/updates/dkms/paxos.ko.xz"));
	/* The file does not exist, and must not pass for a module without a version. */
	check(!*v.installed);
}

static bool next_boot_lacks(const char *kernel)
{
	struct versions v;

	versions_read(&v, ".");
	return !strcmp(v.lacks, kernel);
}

static void newest_kernel_needs_the_module(void)
{
	struct utsname running;

	uname(&running);
	check(!system("mkdir -p boot lib/modules/1.0 lib/modules/99.9 lib/modules/99.10"));
	check(!system("for d in lib/modules/*; do : >$d/modules.dep; done"));
	check(next_boot_lacks(running.release));
	check(!system("echo paxos.ko: >" MODULES "/modules.dep && touch boot/vmlinuz-1.0"));
	check(next_boot_lacks(""));
	check(!system("touch boot/vmlinuz-99.9 boot/vmlinuz-99.10"));
	check(next_boot_lacks("99.10"));
	check(!system("mv " MODULES "/modules.dep lib/modules/99.10"));
	check(!system(": >" MODULES "/modules.dep"));
	check(next_boot_lacks(""));
}

static void program_gets_its_words_unchanged(void)
{
	static const char * const echo[] = { "echo", "a  b", "$HOME;", NULL };
	static const char * const fails[] = { "sh", "-c", "echo out; echo err >&2; exit 1", NULL };
	static const char * const missing[] = { "no-such-program", NULL };
	static const char * const verbose[] = { "seq", "100000", NULL };
	char said[SAID_MAX];

	check(program_run(echo, STDOUT_FILENO, said) && !strcmp(said, "a  b $HOME;"));
	check(!program_run(fails, STDERR_FILENO, said) && !strcmp(said, "err"));
	check(!program_run(missing, STDOUT_FILENO, said) && strstr(said, "cannot run no-such"));
	check(program_run(verbose, STDOUT_FILENO, said) && !strncmp(said, "1\n2\n", 4));
}

static void lists_are_read_again_only_after_a_change(void)
{
	struct versions v = { 0 };

	check(!system("rm -f boot/* && : >" MODULES "/modules.dep"));
	check(versions_update_files(&v, ".") && *v.lacks);
	check(!versions_update_files(&v, ".") && *v.lacks);
	check(!system("echo paxos.ko: >" MODULES "/modules.dep"));
	check(versions_update_files(&v, ".") && *v.file && !*v.lacks);
	check(!system("touch boot/vmlinuz-99.9"));
	check(versions_update_files(&v, ".") && !strcmp(v.lacks, "99.9"));
	check(!versions_update_files(&v, ".") && *v.file);
	check(!system("echo paxos.ko: >lib/modules/99.9/modules.dep"));
	check(versions_update_files(&v, ".") && !*v.lacks);
}

static void unreadable_list_proves_nothing_and_is_tried_again(void)
{
	struct versions v = { 0 };

	check(!system("rm -f boot/* " MODULES "/modules.dep && mkdir " MODULES "/modules.dep"));
	check(versions_update_files(&v, ".") && !*v.lacks);
	check(versions_update_files(&v, "."));
}

int main(void)
{
	char root[] = "/tmp/version.XXXXXX";

	if (!mkdtemp(root) || chdir(root))
		return 2;
	run(versions_compare_as_numbers);
	run(missing_module_is_not_outdated);
	run(loaded_module_without_version_is_0_1);
	run(only_the_module_paxos_is_found);
	run(newest_kernel_needs_the_module);
	run(lists_are_read_again_only_after_a_change);
	run(unreadable_list_proves_nothing_and_is_tried_again);
	run(program_gets_its_words_unchanged);
	return system("rm -rf boot lib sys") || rmdir(root) ? 2 : finish();
}
