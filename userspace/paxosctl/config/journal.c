// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl journal: make, show and check a journal while no group uses it. The tool and the module
 * share the code that reads and writes the format, see kmod/core/journal/ring.h.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <libgen.h>
#include <linux/btrfs.h>
#include <linux/btrfs_tree.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <stdalign.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <time.h>
#include <unistd.h>

#include "config.h"
#include "mounts.h"
#include "util/progress.h"
#include "util/secret.h"
#include "journal/ring.h"

#define BLOCK		PAXOS_JOURNAL_BLOCK
#define LOG_SIZE_MIN	(1024 * 1024)
#define OPEN_MS		1000	/* time to wait for a deleted group to close its journal */
#define CLOSE_MS	60000	/* the same wait, if this process has just deleted the group */

/**
 * struct journal - an open journal
 * @disk: lets the module's code read blocks; must be the first field, see journal_read()
 * @reader: state for reading @ring
 * @ring: the ring of batches in the journal
 * @path: path of the journal
 * @fd: descriptor of the journal
 * @device: the journal is a block device
 */
struct journal {
	struct paxos_disk disk;
	struct paxos_ring_reader reader;
	struct paxos_ring ring;
	const char *path;
	int fd;
	bool device;
};

/* O_DIRECT needs aligned memory. */
static alignas(BLOCK) uint8_t buffer[PAXOS_BATCH_BYTES];

static int journal_read(struct paxos_disk *disk, uint64_t block, uint32_t n, const uint8_t **bytes)
{
	const ssize_t done = pread(((struct journal *)disk)->fd, buffer, n * BLOCK,
				   (off_t)(block * BLOCK));

	*bytes = buffer;
	return done < 0 ? -errno : done == n * BLOCK ? 0 : -EIO;
}

[[nodiscard]] static int journal_write(const struct journal *j, uint64_t block, uint64_t n)
{
	const ssize_t done = pwrite(j->fd, buffer, n * BLOCK, (off_t)(block * BLOCK));

	return done < 0 ? -errno : (uint64_t)done == n * BLOCK ? 0 : -ENOSPC;
}

/*
 * Open and lock the journal. Returns 0 or a negative errno. The lock belongs to the open file, not
 * to this process. So if the descriptor is passed to the module, the lock lasts until the module
 * closes the journal.
 */
static int journal_try(struct journal *j, int flags)
{
	struct flock lock = { .l_type = flags & O_RDWR ? F_WRLCK : F_RDLCK };
	struct stat status;
	int error;

	if (!stat(j->path, &status)) {
		j->device = S_ISBLK(status.st_mode);
		if (!j->device && !S_ISREG(status.st_mode))
			return -ENOTBLK;
	}
	/*
	 * With O_EXCL, open() fails if the device is mounted. O_EXCL also prevents a mount while
	 * the device is open.
	 */
	j->fd = open(j->path, (j->device ? (flags & ~O_CREAT) | O_EXCL : flags) | O_DIRECT |
		     O_CLOEXEC, 0600);
	if (j->fd < 0)
		return -errno;
	if (!fcntl(j->fd, F_OFD_SETLK, &lock))
		return 0;
	error = errno == EAGAIN ? EBUSY : errno;
	close(j->fd);
	return -error;
}

static int journal_wait(struct journal *j, int flags, uint64_t ms)
{
	const struct timespec pause = { 0, 10000000 };
	const uint64_t end = now_ms() + ms;
	int error;

	while ((error = journal_try(j, flags)) == -EBUSY && now_ms() < end)
		nanosleep(&pause, NULL);
	return error;
}

static int journal_open(struct journal *j, const char *path, int flags)
{
	int error;

	*j = (struct journal){ .disk.read = journal_read, .reader.disk = &j->disk, .path = path };
	error = journal_wait(j, flags, OPEN_MS);
	if (error == -EBUSY)
		return fail("\"%s\" is in use, see \"paxosctl -a group show\"%s", path,
			    j->device ? " and \"findmnt\"" : "");
	if (error == -ENOTBLK || error == -EINVAL)
		return fail("journal \"%s\" must be a block device, or a file on a local disk",
			    path);
	if (error)
		return fail("cannot open journal \"%s\": %s", path, strerror(-error));
	j->disk.blocks = (uint64_t)lseek(j->fd, 0, SEEK_END) / BLOCK;
	return EXIT_DONE;
}

/* Open a journal and read its superblocks. */
static int journal_begin(struct journal *j, const char *path, int flags)
{
	const int rc = journal_open(j, path, flags);

	if (rc || !paxos_ring_open(&j->ring, &j->reader))
		return rc;
	close(j->fd);
	if (j->reader.version)
		fail("\"%s\" has the format of version %u, and this release reads version %u: install a later release",
		     path, j->reader.version, PAXOS_JOURNAL_VERSION);
	else if (j->device && flags & O_RDWR && j->reader.why != paxos_ring_damaged)
		fail("\"%s\": %s; " OTHER_DEVICE, path, j->reader.why);
	else
		fail("\"%s\": %s", path, j->reader.why);
	return EXIT_REFUSED;
}

/**
 * journal_for_group - open the journal of a group that is to be added
 * @group: the group; this function sets its @journal_fd, and the caller closes that descriptor
 *
 * Return: an exit code.
 */
int journal_for_group(struct paxosnl_group *group)
{
	struct journal j;
	const int rc = journal_begin(&j, group->journal_file, O_RDWR | O_DSYNC);

	if (rc)
		return rc;
	group->journal_fd = j.fd;
	if (!j.ring.node || (j.ring.node == group->node && j.ring.group == group->id))
		return EXIT_DONE;
	close(j.fd);
	fail("journal \"%s\" belongs to node %u of the group with id %u%s", j.path, j.ring.node,
	     j.ring.group, j.device ? "; " OTHER_DEVICE : "");
	return EXIT_REFUSED;
}

/* Get the group id and the node of a journal. Returns false, silently, if there is none. */
bool journal_owner(const char *path, uint32_t *id, uint32_t *node)
{
	struct journal j = { .disk.read = journal_read, .reader.disk = &j.disk, .path = path };
	bool found;

	if (journal_wait(&j, O_RDONLY, OPEN_MS))
		return false;
	j.disk.blocks = (uint64_t)lseek(j.fd, 0, SEEK_END) / BLOCK;
	found = !paxos_ring_open(&j.ring, &j.reader);
	close(j.fd);
	*id = j.ring.group;
	*node = j.ring.node;
	return found;
}

/* Is @fd the journal of this node? The node may be using it. */
bool journal_belongs(int fd, uint32_t id, uint32_t node)
{
	struct journal j = { .disk.read = journal_read, .reader.disk = &j.disk, .fd = fd };

	j.disk.blocks = (uint64_t)lseek(fd, 0, SEEK_END) / BLOCK;
	return !paxos_ring_open(&j.ring, &j.reader) && j.ring.group == id && j.ring.node == node;
}

/* The service may start the group again at once. It gets the journal only after it was closed. */
static bool journal_is_reopened(struct paxosnl *nl, const char *name, const char *path)
{
	struct paxosnl_group group;

	return !paxosnl_group_get(nl, name, &group) && !strcmp(group.journal_file ? : "", path);
}

/**
 * journal_wait_closed - wait until the kernel has closed the journal of a deleted group
 * @nl: a handle
 * @name: the group
 * @path: the journal
 *
 * Return: an exit code.
 */
int journal_wait_closed(struct paxosnl *nl, const char *name, const char *path)
{
	const uint64_t end = now_ms() + CLOSE_MS;
	struct journal j = { .path = path };
	int error;

	while ((error = journal_wait(&j, O_RDONLY, OPEN_MS / 10)) == -EBUSY && now_ms() < end)
		if (journal_is_reopened(nl, name, path))
			return EXIT_DONE;
	if (!error)
		close(j.fd);
	if (error != -EBUSY)
		return EXIT_DONE;
	fail("the group is deleted, but journal \"%s\" is still open: its disk may hang", path);
	return EXIT_UNKNOWN;
}

/* Flush the directory, so that the new file still exists after a power cut. */
int journal_sync_directory(const char *path)
{
	char real[PATH_MAX];
	int fd, error;

	if (!realpath(path, real))
		return -errno;
	fd = open(dirname(real), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	error = fsync(fd) ? -errno : 0;
	close(fd);
	return error;
}

/* Is the file on a btrfs that stores data twice, or with parity? */
static bool is_on_redundant_btrfs(int fd)
{
	const size_t slots = 64;
	struct btrfs_ioctl_space_args *args =
		calloc(1, sizeof(*args) + slots * sizeof(*args->spaces));
	bool redundant = false;
	size_t i;

	if (!args)
		return false;
	args->space_slots = slots;
	if (!ioctl(fd, BTRFS_IOC_SPACE_INFO, args))
		for (i = 0; i < args->total_spaces; i++)
			redundant |= args->spaces[i].flags & BTRFS_BLOCK_GROUP_DATA &&
				     args->spaces[i].flags & BTRFS_BLOCK_GROUP_PROFILE_MASK &
				     ~BTRFS_BLOCK_GROUP_RAID0;
	free(args);
	return redundant;
}

/*
 * With copy-on-write, btrfs needs free space for each write. Without it, btrfs keeps no checksums.
 * The journal's own checksums find damage, but btrfs needs its checksums to pick the good one of
 * two copies, and to keep the copies equal through a power cut. So turn copy-on-write off only if
 * there is one copy. The file must be empty. Other file systems refuse the flag, so ignore errors.
 */
static void choose_copy_on_write(int fd)
{
	int flags;

	if (ioctl(fd, FS_IOC_GETFLAGS, &flags))
		return;
	flags = is_on_redundant_btrfs(fd) ? flags & ~FS_NOCOW_FL : flags | FS_NOCOW_FL;
	ioctl(fd, FS_IOC_SETFLAGS, &flags);
}

/*
 * The first write to a block of a file also changes the file system's metadata. So write all blocks
 * now, and spare the module that cost. Write the superblocks last, so that an incomplete journal
 * has no superblock and cannot be used.
 */
static int journal_format(struct journal *j, uint64_t blocks)
{
	uint64_t block;
	uint8_t id[16];
	int error = 0;

	if (getentropy(id, sizeof(id)) || (!j->device && ftruncate(j->fd, 0)))
		return -errno;
	if (!j->device)
		choose_copy_on_write(j->fd);
	if (!j->device && fallocate(j->fd, 0, 0, (off_t)(blocks * BLOCK)) && errno != EOPNOTSUPP)
		return -errno;
	memset(buffer, 0, sizeof(buffer));
	for (block = 0; block < blocks && !error; block += PAXOS_JOURNAL_BATCH) {
		progress_show("making the journal", block * BLOCK, blocks * BLOCK, PROGRESS_BYTES);
		error = journal_write(j, block, min(blocks - block, PAXOS_JOURNAL_BATCH));
	}
	if (!error && fsync(j->fd))
		return -errno;
	paxos_ring_make(&j->ring, id, blocks);
	for (block = 0; block < PAXOS_JOURNAL_SUPERS && !error; block++)
		error = journal_write(j, paxos_ring_write_super(&j->ring, buffer), 1);
	if (!error && fsync(j->fd))
		return -errno;
	return error || j->device ? error : journal_sync_directory(j->path);
}

/* Partition tables and file systems have their signatures in the first blocks of a device. */
static bool journal_is_blank(struct journal *j)
{
	const uint8_t *bytes;

	if (!j->device)
		return !lseek(j->fd, 0, SEEK_END);
	return !journal_read(&j->disk, 0, PAXOS_JOURNAL_BATCH, &bytes) && !bytes[0] &&
	       !memcmp(bytes, bytes + 1, sizeof(buffer) - 1);
}

static int journal_make(struct journal *j, uint64_t size, bool force)
{
	int error;

	if (j->device && size / BLOCK > j->disk.blocks)
		return fail("\"%s\" has only %" PRIu64 " bytes", j->path, j->disk.blocks * BLOCK);
	if (!force && !journal_is_blank(j)) {
		fail("\"%s\" is not empty: use %s", j->path, j->device ? "a blank device" :
		     "another path, or add \"force\" to destroy its content");
		return EXIT_REFUSED;
	}
	if (mount_check_flushes(j->fd, j->path) || secret_protect(j->fd, j->path))
		return EXIT_USAGE;
	error = journal_format(j, size / BLOCK);
	progress_end();
	if (!error)
		return EXIT_DONE;
	/* Do not leave the file system full. */
	if (!j->device && ftruncate(j->fd, 0))
		fail("cannot empty \"%s\": %s", j->path, strerror(errno));
	return fail("cannot write journal \"%s\": %s", j->path, strerror(-error));
}

/*
 * Would opening the path create a new file on tmpfs? That happens if the user mistypes the name of
 * a device, and the journal would then fill /dev.
 */
static bool is_new_in_memory(const char *path)
{
	char copy[PATH_MAX];
	struct statfs fs;

	snprintf(copy, sizeof(copy), "%s", path);
	return access(path, F_OK) && !statfs(dirname(copy), &fs) && fs.f_type == TMPFS_MAGIC;
}

static int journal_create(struct ctl *ctl, int argc, char **argv)
{
	bool force = false;
	struct journal j;
	uint64_t size;
	struct arg args[] = {
		{ "size", ARG_BYTES, &size, true, paxos_ring_least(LOG_SIZE_MIN), INT64_MAX },
		{ "force", ARG_FLAG, &force },
	};
	int rc;

	(void)ctl;
	rc = args_path(argc, argv, args, ARRAY_SIZE(args));
	if (!rc && is_new_in_memory(*argv))
		rc = fail("\"%s\" is no device, and its directory is not on a local disk", *argv);
	if (!rc)
		rc = journal_open(&j, *argv, O_RDWR | O_CREAT);
	if (rc)
		return rc;
	rc = journal_make(&j, size, force);
	close(j.fd);
	return rc;
}

static uint64_t size_for(uint64_t log_size)
{
	return (paxos_ring_least(log_size) + BLOCK - 1) / BLOCK * BLOCK;
}

/*
 * Make a journal for a log of @log_size bytes, unless @path is a file, or a device that is not
 * blank. A new file gets its name when it is complete, so an interrupted call can be repeated.
 * @made is set if this call has made a file.
 */
int journal_provide(const char *path, uint64_t log_size, bool *made)
{
	char part[PATH_MAX + 8];
	struct stat status;
	struct journal j;
	bool is_new;
	int rc;

	is_new = stat(path, &status);
	if (!is_new && !S_ISBLK(status.st_mode))
		return EXIT_DONE;
	if (is_new_in_memory(path))
		return fail("\"%s\" is no device, and its directory is not on a local disk: mount one there, or give \"cluster join\" another place with \"journal PATH\"",
			    path);
	snprintf(part, sizeof(part), "%s%s", path, is_new ? ".part" : "");
	rc = journal_open(&j, part, O_RDWR | O_CREAT);
	if (rc)
		return rc;
	if (is_new || journal_is_blank(&j))
		rc = journal_make(&j, size_for(log_size), true);
	close(j.fd);
	if (!is_new)
		return rc;
	if (!rc && (renameat2(AT_FDCWD, part, AT_FDCWD, path, RENAME_NOREPLACE) ||
		    journal_sync_directory(path)))
		rc = fail("cannot make journal \"%s\": %s", path, strerror(errno));
	unlink(part);
	*made = !rc;
	return rc;
}

/* Overwrite @device with an empty journal. An interrupted call leaves the device blank. */
int journal_renew(const char *device, uint64_t log_size)
{
	struct journal j;
	int rc = journal_open(&j, device, O_RDWR);

	if (rc)
		return rc;
	rc = journal_make(&j, size_for(log_size), true);
	close(j.fd);
	return rc;
}

static enum journal_content read_content(struct journal *j)
{
	const int error = paxos_ring_open(&j->ring, &j->reader);

	if (!error)
		return CONTENT_JOURNAL;
	if (error != -EBADMSG)
		return CONTENT_UNREAD;
	if (j->reader.version)
		return CONTENT_LATER;
	if (j->reader.why == paxos_ring_damaged || j->reader.supers)
		return CONTENT_DAMAGED;
	return journal_is_blank(j) ? CONTENT_BLANK : CONTENT_OTHER;
}

static void read_last_batch(struct journal *j, struct journal_facts *f)
{
	union {
		struct paxos_journal_node node;
		uint8_t bytes[PAXOS_BATCH_NODE_MAX];
	} last = { .node.boot = 0 };

	f->broken = paxos_ring_check(&j->ring, &j->reader, last.bytes) < 0;
	f->boot = be32toh(last.node.boot);
	memcpy(f->incarnation, last.node.incarnation, sizeof(f->incarnation));
	f->batches = j->ring.head.number;
	f->old = last.node.flags & PAXOS_JOURNAL_OLD;
	f->diverged = last.node.flags & PAXOS_JOURNAL_DIVERGED;
}

/* Find out what @path holds, even if it is in use. With @whole, also read the batches. */
void journal_examine(const char *path, bool whole, struct journal_facts *f)
{
	struct journal j = { .disk.read = journal_read, .reader.disk = &j.disk, .path = path };
	struct stat status;

	*f = (struct journal_facts){ path_may_exist(path) ? CONTENT_UNREAD : CONTENT_MISSING };
	if (stat(path, &status))
		return;
	j.device = S_ISBLK(status.st_mode);
	f->device = j.device;
	f->rdev = status.st_rdev;
	if (!j.device && !S_ISREG(status.st_mode))
		return;
	j.fd = open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	if (j.fd < 0)
		return;
	j.disk.blocks = (uint64_t)lseek(j.fd, 0, SEEK_END) / BLOCK;
	f->content = read_content(&j);
	if (j.reader.supers) {
		f->id = j.ring.group;
		f->node = j.ring.node;
	}
	if (f->content == CONTENT_JOURNAL && f->node && whole)
		read_last_batch(&j, f);
	close(j.fd);
}

/* Refuse @path unless it is free, a blank device, or a journal that no node has used. */
int journal_check_unused(const char *path, uint64_t log_size)
{
	struct journal j;
	bool blank, valid;
	int rc;

	if (access(path, F_OK) && errno == ENOENT)
		return EXIT_DONE;
	rc = journal_open(&j, path, O_RDONLY);
	if (rc)
		return rc;
	blank = j.device && journal_is_blank(&j);
	valid = !blank && !paxos_ring_open(&j.ring, &j.reader);
	close(j.fd);
	if (blank)
		return EXIT_DONE;
	if (!valid)
		fail("\"%s\" is not empty, or cannot be read: use a blank device or a new file",
		     path);
	else if (j.ring.node)
		fail("\"%s\" has a journal of node %u of the group with id %u, which may be an old copy: if it is this node's device under a new name, leave out \"replace\"; a new journal needs a blank device or a new file",
		     path, j.ring.node, j.ring.group);
	else if (paxos_ring_bytes(&j.ring) < paxos_ring_least(log_size))
		fail("journal \"%s\" is too short: this log-size needs %" PRIu64 " bytes", path,
		     (uint64_t)paxos_ring_least(log_size));
	else
		return EXIT_DONE;
	return EXIT_REFUSED;
}

static void journal_print(struct print *p, const struct journal *j,
			  const struct paxos_journal_node *node)
{
	const struct paxos_ring *ring = &j->ring;

	print_number(p, "size", "size", paxos_ring_bytes(ring));
	print_number(p, "log-size", ", for a log-size up to",
		     paxos_ring_log_size(paxos_ring_bytes(ring)));
	print_number(p, "used", ", used", (ring->head.place - ring->tail.place) * BLOCK);
	if (!node)
		return;
	print_break(p);
	print_number(p, "id", "group id", ring->group);
	print_number(p, "node", "node", ring->node);
	print_hex(p, "incarnation", "incarnation", node->incarnation, sizeof(node->incarnation));
	print_number(p, "boot", "boot", be32toh(node->boot));
	print_break(p);
	print_number(p, "first-batch", "batches", ring->tail.number);
	print_number(p, "last-batch", "to", ring->head.number - 1);
	print_ballot(p, "promised", ", promised", be64toh(node->promised));
	print_break(p);
	print_number(p, "prefix", "decided instances", be64toh(node->prefix));
	print_number(p, "trim", ", trimmed", be64toh(node->trim));
	print_hex64(p, "hash", ", hash", be64toh(node->hash));
}

/* Would a start skip the gaps that paxos_ring_check() has found? */
static bool journal_can_skip(struct journal *j, const struct paxos_journal_node *last)
{
	const uint64_t count = be64toh(last->prefix) - be64toh(last->trim);
	struct paxos_wire_vid *ids;
	int error;

	/* The ring has no room for the slots of more instances. */
	if (count > paxos_ring_bytes(&j->ring) / sizeof(struct paxos_journal_slot))
		return !paxos_ring_refuse(&j->reader);
	ids = calloc(count + 1, sizeof(*ids));
	j->reader.why = "there is no memory to check the decided values";
	error = ids ? paxos_ring_check_decided(&j->ring, &j->reader, last, ids) : -ENOMEM;
	free(ids);
	return !error;
}

static void journal_tell_damage(const struct journal *j)
{
	const struct paxos_ring_gaps *gaps = &j->reader.gaps;
	const struct paxos_ring_mark *at = gaps->lost ? &gaps->first : &j->ring.head;

	fail("batch %" PRIu64 " at byte %" PRIu64 ": %s", at->number,
	     paxos_ring_block(&j->ring, at->place) * BLOCK, j->reader.why);
}

static void journal_tell_harmless(struct ctl *ctl, const struct journal *j, bool unreadable)
{
	if (j->reader.gaps.lost)
		note(ctl, "%" PRIu64 " batches are damaged, but the node needs none of them; the next start repairs the journal",
		     j->reader.gaps.lost);
	if (unreadable)
		note(ctl, "the disk cannot read some blocks that the node does not need: check or replace the disk");
	if (j->reader.supers < PAXOS_JOURNAL_SUPERS)
		note(ctl, "one of the two superblocks is damaged; the next start repairs it");
}

/*
 * Reads the whole journal. If @show is set, also prints the state in the last batch that could be
 * read.
 */
static int journal_inspect(struct ctl *ctl, int argc, char **argv, bool show)
{
	union {
		struct paxos_journal_node node;
		uint8_t bytes[PAXOS_BATCH_NODE_MAX];
	} last = { .node.boot = 0 };
	struct print *p = &ctl->print;
	struct journal j;
	bool usable, unreadable, old;
	int rc;

	rc = args_path(argc, argv, NULL, 0);
	if (!rc)
		rc = journal_begin(&j, *argv, O_RDONLY);
	if (rc)
		return rc;
	usable = paxos_ring_check(&j.ring, &j.reader, last.bytes) >= 0;
	unreadable = j.reader.unreadable;
	if (usable && j.reader.gaps.lost)
		usable = journal_can_skip(&j, &last.node);
	old = last.node.flags & PAXOS_JOURNAL_OLD;
	close(j.fd);
	print_list_begin(p);
	print_begin(p);
	print_string(p, "path", NULL, j.path);
	print_string(p, "state", NULL, !usable ? "damaged" : old ? "old" :
		     j.reader.gaps.lost || unreadable ? "repairable" : "intact");
	if (show)
		journal_print(p, &j, last.node.boot ? &last.node : NULL);
	print_end(p);
	print_list_end(p);
	if (!usable)
		journal_tell_damage(&j);
	else if (old)
		fail("a member has seen writes that this journal lacks: replace it by a new one");
	else
		journal_tell_harmless(ctl, &j, unreadable);
	return usable && !old ? EXIT_DONE : EXIT_REFUSED;
}

static int journal_show(struct ctl *ctl, int argc, char **argv)
{
	return journal_inspect(ctl, argc, argv, true);
}

static int journal_check(struct ctl *ctl, int argc, char **argv)
{
	return journal_inspect(ctl, argc, argv, false);
}

static const struct command commands[] = {
	{ "show", journal_show, "show PATH" },
	{ "create", journal_create,
	  "create PATH size BYTES [ force ]\n"
	  "       PATH is a new file on a local disk, or a block device. BYTES may end with K, M or G.\n"
	  "       A group needs at least 4 x log-size + 4M.\n"
	  "       With the default log-size, that is 68M." },
	{ "check", journal_check,
	  "check PATH\n"
	  "       Stop the group first. The exit status is 0 if the node can start with the journal, and\n"
	  "       the journal is not marked as an old copy." },
};

int do_journal(struct ctl *ctl, int argc, char **argv)
{
	return ctl_command(ctl, "journal", commands, ARRAY_SIZE(commands), argc, argv);
}
