// SPDX-License-Identifier: GPL-2.0
/*
 * The versions of the loaded and of the installed module. This file opens no netlink handle,
 * because that would make the kernel load the module.
 */
#include <dirent.h>
#include <libkmod.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <time.h>
#include <unistd.h>

#include "library.h"
#include "paxosctl.h"

#define IMAGE		"vmlinuz-"
#define KMOD(name)	LIBRARY_FUNCTION(libkmod, kmod_##name)

static void *libkmod;

void versions_read_loaded(struct versions *v, const char *root)
{
	char path[PATH_MAX];
	FILE *file;

	snprintf(path, sizeof(path), "%s/sys/module/paxos", root);
	if (access(path, F_OK))
		return;
	snprintf(path, sizeof(path), "%s/sys/module/paxos/version", root);
	file = fopen(path, "re");
	if (!file || !fgets(v->loaded, sizeof(v->loaded), file))
		snprintf(v->loaded, sizeof(v->loaded), "unknown");
	*strchrnul(v->loaded, '\n') = '\0';
	if (file)
		fclose(file);
}

static const char *list_path(const char *root, const char *kernel, char path[PATH_MAX])
{
	snprintf(path, PATH_MAX, "%s/lib/modules/%s/modules.dep.bin", root, kernel);
	return path;
}

static struct list_stamp stamp_list(const char *root, const char *kernel)
{
	char path[PATH_MAX];
	struct stat list;

	if (stat(list_path(root, kernel, path), &list))
		return (struct list_stamp){ 0 };
	return (struct list_stamp){
		list.st_dev, list.st_ino, list.st_size, list.st_ctim.tv_sec, list.st_ctim.tv_nsec
	};
}

/* @dir has the modules of a kernel, NULL = of the running one. Returns NULL after an error. */
static struct kmod_ctx *modules_open(const char *dir)
{
	static const char * const no_configuration[] = { NULL };
	struct kmod_ctx *modules;

	if (!libkmod)
		libkmod = library_load("libkmod.so.2");
	modules = libkmod ? KMOD(new)(dir, no_configuration) : NULL;
	if (modules)
		KMOD(set_log_priority)(modules, 0);
	return modules;
}

static void modules_close(struct kmod_ctx **modules)
{
	if (*modules)
		KMOD(unref)(*modules);
}

/* libkmod gives the same answer for a list that it cannot read as for one without the module. */
static bool list_is_readable(const char *root, const char *kernel)
{
	char path[PATH_MAX];
	FILE *list = fopen(list_path(root, kernel, path), "re");
	const bool is_readable = list && getc(list) != EOF;

	if (list)
		fclose(list);
	return is_readable;
}

/* Returns false if @kernel has no list of modules, or it cannot be read. */
static bool find_module(const char *root, const char *kernel, char found[PATH_MAX])
{
	struct kmod_ctx *modules __attribute__((cleanup(modules_close))) = NULL;
	struct kmod_module *module;
	char dir[PATH_MAX];

	if (!list_is_readable(root, kernel))
		return false;
	snprintf(dir, sizeof(dir), "%s/lib/modules/%s", root, kernel);
	modules = modules_open(dir);
	if (!modules || KMOD(module_new_from_name)(modules, "paxos", &module))
		return false;
	snprintf(found, PATH_MAX, "%s", KMOD(module_get_path)(module) ? : "");
	KMOD(module_unref)(module);
	return true;
}

/*
 * Replace the running @kernel by that of the next boot. A boot loader prefers the newest, but one
 * that was there at the last boot has been passed over.
 */
static void find_next_kernel(const char *root, char kernel[NAME_MAX + 1])
{
	const struct dirent *entry;
	struct timespec uptime;
	char path[PATH_MAX];
	struct stat image;
	DIR *dir;

	clock_gettime(CLOCK_BOOTTIME, &uptime);
	snprintf(path, sizeof(path), "%s/boot", root);
	dir = opendir(path);
	while (dir && (entry = readdir(dir)))
		if (!strncmp(entry->d_name, IMAGE, strlen(IMAGE)) &&
		    strverscmp(entry->d_name + strlen(IMAGE), kernel) > 0 &&
		    !fstatat(dirfd(dir), entry->d_name, &image, 0) &&
		    image.st_ctime >= time(NULL) - uptime.tv_sec)
			snprintf(kernel, NAME_MAX + 1, "%s", entry->d_name + strlen(IMAGE));
	if (dir)
		closedir(dir);
}

/* Returns true if the list of @kernel lacks the module. One that cannot be read loses its stamp. */
static bool list_lacks(const char *root, const char *kernel, struct list_stamp *stamp,
		       char found[PATH_MAX])
{
	if (find_module(root, kernel, found))
		return !*found;
	*stamp = (struct list_stamp){ 0 };
	return false;
}

/*
 * Bring the result of an earlier versions_find_files() up to date. Returns false, without reading
 * the lists of modules, if they are still the same.
 */
bool versions_update_files(struct versions *v, const char *root)
{
	struct versions now = { 0 };
	struct utsname running;
	char file[PATH_MAX];
	bool lacks;

	if (sandbox_root())
		return false;
	uname(&running);
	snprintf(now.next, sizeof(now.next), "%s", running.release);
	find_next_kernel(root, now.next);
	now.lists[0] = stamp_list(root, running.release);
	now.lists[1] = stamp_list(root, now.next);
	if (!strcmp(now.next, v->next) && !memcmp(now.lists, v->lists, sizeof(now.lists)))
		return false;
	lacks = list_lacks(root, running.release, &now.lists[0], now.file);
	if (strcmp(now.next, running.release))
		lacks = list_lacks(root, now.next, &now.lists[1], file);
	if (lacks)
		memcpy(now.lacks, now.next, sizeof(now.lacks));
	*v = now;
	return true;
}

/* Like versions_read(), without the versions themselves. */
void versions_find_files(struct versions *v, const char *root)
{
	memset(v, 0, sizeof(*v));
	versions_update_files(v, root);
}

static void read_installed(struct versions *v)
{
	struct kmod_ctx *modules __attribute__((cleanup(modules_close))) = modules_open(NULL);
	struct kmod_list *fields = NULL, *field;
	struct kmod_module *module;

	if (!modules || KMOD(module_new_from_path)(modules, v->file, &module))
		return;
	KMOD(module_get_info)(module, &fields);
	for (field = fields; field; field = KMOD(list_next)(fields, field))
		if (!strcmp(KMOD(module_info_get_key)(field), "version"))
			snprintf(v->installed, sizeof(v->installed), "%s",
				 KMOD(module_info_get_value)(field));
	KMOD(module_info_free_list)(fields);
	KMOD(module_unref)(module);
}

/* @root is "" except in tests. */
void versions_read(struct versions *v, const char *root)
{
	versions_find_files(v, root);
	if (!sandbox_root())
		versions_read_loaded(v, root);
	if (*v->file)
		read_installed(v);
}

bool versions_outdated(const struct versions *v)
{
	return *v->loaded && *v->installed && strverscmp(v->loaded, v->installed) < 0;
}

/* Prints all fields in JSON. In text, prints only a line about an outdated module. */
void versions_print(struct print *p, const struct versions *v)
{
	if (p->json) {
		print_string(p, "loaded", NULL, *v->loaded ? v->loaded : NULL);
		print_string(p, "installed", NULL, *v->installed ? v->installed : NULL);
		print_string(p, "file", NULL, *v->file ? v->file : NULL);
		print_bool(p, "outdated", NULL, versions_outdated(v));
	} else if (versions_outdated(v)) {
		print_break(p);
		print_string(p, NULL, "the loaded module", v->loaded);
		print_string(p, NULL, "is older than the installed module", v->installed);
		print_text(p, ", try \"paxosctl module reload\"");
	}
}

/* Ask this before opening a handle, which would load a module that the operator has unloaded. */
bool module_is_loaded(void)
{
	return sandbox_root() || !access("/sys/module/paxos", F_OK) || access("/sys/module", F_OK);
}
