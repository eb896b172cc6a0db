// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl service allow: set who may use the sockets of a group. The file NAME.access keeps that
 * for the sockets that the service makes later.
 */
#include <errno.h>
#include <grp.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "allow.h"
#include "stored.h"

#define SIZE_DEFAULT	(1024 * 1024 * 1024)
#define ID_MAX		(UINT32_MAX - 1)	/* chown() ignores the next number */

static const struct permission only_root = { .mode = 0600 };

/**
 * struct change - the words of one "allow"
 * @kind: the socket
 * @has_permission: @permission is given
 * @permission: for that socket
 * @size: see &struct allowed, 0 = not given
 * @min_size: raise the size to this, 0 = not given
 * @keeps: set @permission only if the socket is still for root alone
 * @transfer: whether writers may transfer leadership
 */
struct change {
	enum socket_kind kind;
	bool has_permission;
	struct permission permission;
	uint64_t size;
	uint64_t min_size;
	bool keeps;
	enum { TRANSFER_STAYS, TRANSFER_ON, TRANSFER_OFF } transfer;
};

int socket_address(const char *name, const char *file, struct sockaddr_un *address)
{
	const int error = access_address(name, file, address);

	if (error == -EINVAL)
		return fail("a group with the name \"%s\" can have no sockets", name);
	return error ? fail("PAXOS_RUN_DIR is too long for the path of a socket") : EXIT_DONE;
}

/* Returns 0 or a negative errno. After chown(), chmod() would need CAP_FOWNER. */
int permission_apply(const char *path, const struct permission *p)
{
	if (chmod(path, p->mode))
		return -errno;
	/* All sockets of a sandbox belong to its user. */
	return !sandbox_root() && lchown(path, p->user, p->group) ? -errno : 0;
}

static int parse_id(const char *text, bool is_user, uint32_t *id)
{
	const struct passwd *user;
	const struct group *group;
	uint64_t number = 0;

	if (!text || number_parse(text, 0, ID_MAX, &number)) {
		*id = (uint32_t)number;
		return EXIT_DONE;
	}
	user = is_user ? getpwnam(text) : NULL;
	group = is_user ? NULL : getgrnam(text);
	if (!user && !group)
		return fail("invalid %s \"%s\": expected a number, or a name that this host knows",
			    is_user ? "user" : "group", text);
	*id = user ? user->pw_uid : group->gr_gid;
	return EXIT_DONE;
}

static int parse_mode(const char *text, uint32_t *mode)
{
	const unsigned long number = strtoul(text, NULL, 8);

	if (text[strspn(text, "01234567")] || number > 0777)
		return fail("invalid mode \"%s\": expected an octal number up to 0777, as in 0660",
			    text);
	*mode = (uint32_t)number;
	return EXIT_DONE;
}

static bool changes_sockets(const struct change *c)
{
	return c->has_permission || c->size || c->min_size;
}

static int change_parse(struct change *c, int argc, char **argv)
{
	const char *user = NULL, *group = NULL, *mode = NULL;
	bool reads = false, on = false, off = false;
	struct arg args[] = {
		{ "read", ARG_FLAG, &reads },
		{ "user", ARG_TEXT, &user, false, 1, NAME_MAX },
		{ "group", ARG_TEXT, &group, false, 1, NAME_MAX },
		{ "mode", ARG_TEXT, &mode, false, 1, NAME_MAX },
		{ "size", ARG_BYTES, &c->size, false, 1, INT64_MAX },
		{ "min-size", ARG_BYTES, &c->min_size, false, 1, INT64_MAX },
		{ "keep", ARG_FLAG, &c->keeps },
		{ "transfer", ARG_FLAG, &on },
		{ "no-transfer", ARG_FLAG, &off },
	};

	*c = (struct change){ .size = 0 };
	if (args_parse(argc, argv, args, ARRAY_SIZE(args)))
		return EXIT_USAGE;
	c->kind = reads ? SOCKET_READ : SOCKET_WRITE;
	c->has_permission = user || group || mode;
	c->permission.mode = group ? 0660 : 0600;
	c->transfer = on ? TRANSFER_ON : off ? TRANSFER_OFF : TRANSFER_STAYS;
	if (!changes_sockets(c) && !c->transfer)
		return fail("\"user\", \"group\", \"mode\", \"size\" or \"transfer\" is missing");
	if (on && off)
		return fail("give either \"transfer\" or \"no-transfer\"");
	if (reads && c->transfer)
		return fail("\"read\" takes no \"transfer\", because that is only for writers");
	if (reads && (c->size || c->min_size))
		return fail("\"read\" takes no \"size\", because a reader saves no state");
	return parse_id(user, true, &c->permission.user) ? :
	       parse_id(group, false, &c->permission.group) ? :
	       mode ? parse_mode(mode, &c->permission.mode) : EXIT_DONE;
}

static void allowed_change(struct allowed *a, const struct change *c)
{
	if (c->has_permission)
		a->socket[c->kind] = c->permission;
	a->size = MAX(c->size ? : a->size, c->min_size);
}

static int allowed_line(void *a, int argc, char **argv)
{
	struct change c;

	if (strcmp(*argv, "allow"))
		return fail("unexpected command \"%s\": expected \"allow\"", *argv);
	if (change_parse(&c, argc - 1, argv + 1))
		return EXIT_USAGE;
	if (c.transfer)
		return fail("only \"paxosctl service allow\" takes \"transfer\" and \"no-transfer\"");
	allowed_change(a, &c);
	return EXIT_DONE;
}

/* Without a file, only root may use the sockets. */
int allowed_read(const char *name, struct allowed *a)
{
	char path[PATH_MAX];

	*a = (struct allowed){ .socket = { only_root, only_root }, .size = SIZE_DEFAULT };
	if (!stored_has(name, STORED_ACCESS))
		return EXIT_DONE;
	return batch_each_stored(stored_path(name, STORED_ACCESS, path), allowed_line, a,
				 "correct the file or delete it");
}

/* This permission is stored as a file of its own. */
bool allowed_transfer(const char *name)
{
	char path[PATH_MAX];

	return !access(stored_path(name, STORED_TRANSFER, path), F_OK);
}

static int allowed_write(const char *name, const struct allowed *a)
{
	const struct permission *w = &a->socket[SOCKET_WRITE], *r = &a->socket[SOCKET_READ];
	char text[256];

	snprintf(text, sizeof(text),
		 BATCH_BEGIN "\n"
		 "allow user %u group %u mode %04o size %" PRIu64 "\n"
		 "allow read user %u group %u mode %04o\n"
		 BATCH_END "\n",
		 w->user, w->group, w->mode, a->size, r->user, r->group, r->mode);
	return stored_write_file(name, STORED_ACCESS, text, strlen(text));
}

/* Add one line for each socket to the open item, with the words of the file. */
void allowed_print(struct print *p, const struct allowed *a)
{
	const struct permission *socket;
	enum socket_kind kind;
	char mode[16];

	for (kind = SOCKET_WRITE; kind < SOCKETS; kind++) {
		socket = &a->socket[kind];
		snprintf(mode, sizeof(mode), "%04o", socket->mode);
		print_break(p);
		print_text(p, kind == SOCKET_READ ? "allow read" : "allow");
		print_object_begin(p, socket_name(kind));
		print_number(p, "user", "user", socket->user);
		print_number(p, "group", "group", socket->group);
		print_string(p, "mode", "mode", mode);
		if (kind == SOCKET_WRITE)
			print_number(p, "size", "size", a->size);
		print_object_end(p);
	}
}

static bool is_for_root(const struct permission *p)
{
	return !p->user && !(p->mode & 0002) && !(p->group && p->mode & 0020);
}

/* Write the file first. sockets_open() reads it again after it has replaced the sockets. */
static int allow_locked(const char *name, struct change *c, const char *path)
{
	struct allowed a;
	int error;

	if (allowed_read(name, &a))
		return EXIT_USAGE;
	if (c->keeps && !is_for_root(&a.socket[c->kind]))
		c->has_permission = false;
	if (!c->has_permission && !c->size && c->min_size <= a.size)
		return EXIT_DONE;
	allowed_change(&a, c);
	if (allowed_write(name, &a))
		return EXIT_USAGE;
	error = c->has_permission ? permission_apply(path, &c->permission) : 0;
	if (error && error != -ENOENT)
		return fail("cannot change \"%s\": %s", path, strerror(-error));
	return EXIT_DONE;
}

/* Revoke first and grant last, so that a command that fails allows no transfer. */
static int allow_change(const char *name, struct change *c, const char *path)
{
	int rc = c->transfer == TRANSFER_OFF ? stored_unlink(name, STORED_TRANSFER) : EXIT_DONE;

	rc = rc ? : allow_locked(name, c, path);
	if (!rc && c->transfer == TRANSFER_ON)
		rc = stored_write_file(name, STORED_TRANSFER, "", 0);
	return rc;
}

/* The connections end by themselves when the socket changes, so they hand out no new channel. */
static void allow_end_channels(struct ctl *ctl, const char *name, const struct change *c,
			       const char *path)
{
	const int error = holders_revoke(ctl, name, c->kind, &c->permission);

	if (error == -ENOENT && !access(path, F_OK))
		note(ctl, "\"%s\" does not run in this network namespace; if it runs in another, repeat this there to end the channels of other users",
		     name);
	else if (error && error != -ENOENT)
		note(ctl, "other users keep their channels until you restart \"%s\": %s", name,
		     strerror(-error));
}

static int forget_socket(struct ctl *ctl, const char *name, enum socket_kind kind)
{
	struct sockaddr_un address;
	int error;

	/* A name that makes no valid path has never had sockets. */
	if (access_address(name, socket_name(kind), &address))
		return EXIT_DONE;
	error = permission_apply(address.sun_path, &only_root);
	if (error && error != -ENOENT)
		return fail("cannot change \"%s\": %s", address.sun_path, strerror(-error));
	error = holders_revoke(ctl, name, kind, &only_root);
	if (error && error != -ENOENT)
		return fail("cannot close the channels of \"%s\": %s", name, strerror(-error));
	return EXIT_DONE;
}

/*
 * Revoke all permissions of a group that is deleted, so that a later group of that name does not
 * inherit them. The files go first, as in allow_locked(). Returns an exit code.
 */
int allowed_forget(struct ctl *ctl, const char *name)
{
	enum socket_kind kind;
	int lock, rc;

	if (!stored_has(name, STORED_ACCESS) && !stored_has(name, STORED_TRANSFER))
		return EXIT_DONE;
	lock = stored_lock(name);
	if (lock < 0)
		return EXIT_USAGE;
	rc = stored_unlink(name, STORED_TRANSFER) ? : stored_unlink(name, STORED_ACCESS);
	for (kind = SOCKET_WRITE; !rc && kind < SOCKETS; kind++)
		rc = forget_socket(ctl, name, kind);
	stored_unlock(lock);
	if (!rc)
		note(ctl, "the permissions from \"paxosctl service allow %s\" are revoked", name);
	return rc;
}

int service_allow(struct ctl *ctl, int argc, char **argv)
{
	struct sockaddr_un address;
	const char *name;
	struct change c;
	int lock, rc = args_group(&argc, &argv, &name) ? : change_parse(&c, argc, argv) ? :
		       socket_address(name, socket_name(c.kind), &address);

	if (rc)
		return rc;
	if (sandbox_root() && changes_sockets(&c))
		return fail("in a sandbox, only \"transfer\" and \"no-transfer\" can be set");
	lock = stored_lock(name);
	rc = lock < 0 ? EXIT_USAGE : allow_change(name, &c, address.sun_path);
	if (!rc && c.has_permission)
		allow_end_channels(ctl, name, &c, address.sun_path);
	stored_unlock(lock);
	if (rc || !access(address.sun_path, F_OK))
		return rc;
	if (stored_exists(name))
		note(ctl, "%s will appear when the service runs the group", address.sun_path);
	else
		note(ctl, "this host stores no group \"%s\": the setting applies once one runs",
		     name);
	return EXIT_DONE;
}
