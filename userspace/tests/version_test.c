// SPDX-License-Identifier: GPL-2.0
/* These tests cover how the tool finds and compares the versions of the module. */
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "util/paxosctl.h"
#include "tap.h"

#define RUNNING	"$(uname -r)"
#define MODULES	"lib/modules/" RUNNING

/* Make the file @name in the modules of @kernel. Its only content is a version. */
#define MAKE(kernel, name) \
	"echo 'char v[] __attribute__((section(\".modinfo\"))) = \"version=1.7\";' | " \
	"gcc -c -x c -o module - && install -D module lib/modules/" kernel "/" name " && rm module"
#define DEPMOD(kernel) \
	"mkdir -p lib/modules/" kernel " && PATH=$PATH:/sbin depmod -b . " kernel " 2>/dev/null"
#define INSTALL(kernel)	MAKE(kernel, "paxos.ko") " && " DEPMOD(kernel)
#define REMOVE(kernel)	"rm -rf lib/modules/" kernel " && " DEPMOD(kernel)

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

static void loaded_version_comes_from_sysfs(void)
{
	struct versions v;

	versions_read(&v, ".");
	check(!*v.loaded && !*v.installed && !*v.file);
	check(!system("mkdir -p sys/module/paxos"));
	versions_read(&v, ".");
	check(!strcmp(v.loaded, "unknown"));
	check(!system("echo 1.12 >sys/module/paxos/version"));
	versions_read(&v, ".");
	check(!strcmp(v.loaded, "1.12"));
}

static void only_the_module_paxos_is_found(void)
{
	struct versions v;

	check(!system(MAKE(RUNNING, "a/xpaxos.ko") " && " DEPMOD(RUNNING)));
	versions_read(&v, ".");
	check(!*v.file && !*v.installed);
	check(!system(MAKE(RUNNING, "a/paxos.ko") " && " DEPMOD(RUNNING)));
	versions_read(&v, ".");
	check(!strcmp(strstr(v.file, "/a/paxos") ? : "", "/a/paxos.ko"));
	check(!strcmp(v.installed, "1.7"));
}

static void compressed_module_has_a_version_unless_damaged(void)
{
	struct versions v;

	check(!system("xz " MODULES "/a/paxos.ko && " DEPMOD(RUNNING)));
	versions_read(&v, ".");
	check(strstr(v.file, "/a/paxos.ko.xz") && !strcmp(v.installed, "1.7"));
	check(!truncate(v.file, 100));
	versions_read(&v, ".");
	check(*v.file && !*v.installed);
	check(!unlink(v.file));
	versions_read(&v, ".");
	check(*v.file && !*v.installed);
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
	check(!system("mkdir boot && for k in 1.0 99.9 99.10; do " DEPMOD("$k") " || exit; done"));
	check(!system(REMOVE(RUNNING)));
	check(next_boot_lacks(running.release));
	check(!system(INSTALL(RUNNING) " && touch boot/vmlinuz-1.0"));
	check(next_boot_lacks(""));
	check(!system("touch boot/vmlinuz-99.9 boot/vmlinuz-99.10"));
	check(next_boot_lacks("99.10"));
	check(!system(INSTALL("99.10") " && " REMOVE(RUNNING)));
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

	check(!system("rm -f boot/* && " REMOVE(RUNNING)));
	check(versions_update_files(&v, ".") && *v.lacks);
	check(!versions_update_files(&v, ".") && *v.lacks);
	check(!system(INSTALL(RUNNING)));
	check(versions_update_files(&v, ".") && *v.file && !*v.lacks);
	check(!system("touch boot/vmlinuz-99.9"));
	check(versions_update_files(&v, ".") && !strcmp(v.lacks, "99.9"));
	check(!versions_update_files(&v, ".") && *v.file);
	check(!system(INSTALL("99.9")));
	check(versions_update_files(&v, ".") && !*v.lacks);
}

static void unreadable_list_proves_nothing_and_is_tried_again(void)
{
	struct versions v = { 0 };

	check(!system("rm -f boot/* && : >" MODULES "/modules.dep.bin"));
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
	run(loaded_version_comes_from_sysfs);
	run(only_the_module_paxos_is_found);
	run(compressed_module_has_a_version_unless_damaged);
	run(newest_kernel_needs_the_module);
	run(lists_are_read_again_only_after_a_change);
	run(unreadable_list_proves_nothing_and_is_tried_again);
	run(program_gets_its_words_unchanged);
	return system("rm -rf boot lib sys") || rmdir(root) ? 2 : finish();
}
