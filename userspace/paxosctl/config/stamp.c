// SPDX-License-Identifier: GPL-2.0
/*
 * The file of a stamp has one line: the incarnation, the boot counter, the trial, and the journal's
 * path. Release 0.7 may switch to another journal and leave the file, so it counts only for that
 * path.
 */
#include <inttypes.h>
#include <sodium.h>
#include <string.h>
#include <sys/stat.h>

#include "stamp.h"

#define HEX_LENGTH	(2 * sizeof(((struct device_stamp *)NULL)->incarnation))
#define LINE_LENGTH	(PATH_MAX + 80)

static size_t stamp_format(const struct stored *s, const struct device_stamp *stamp, char *line)
{
	char hex[HEX_LENGTH + 1];

	sodium_bin2hex(hex, sizeof(hex), stamp->incarnation, sizeof(stamp->incarnation));
	return (size_t)snprintf(line, LINE_LENGTH, "%s %" PRIu32 " %" PRIu64 " %s\n", hex,
				stamp->boot, stamp->trial, s->spec.journal);
}

struct device_stamp stamp_read(const struct stored *s)
{
	char path[PATH_MAX], line[LINE_LENGTH] = "", expected[LINE_LENGTH];
	FILE *file = fopen(stored_path(s->spec.name, STORED_STAMP, path), "re");
	struct device_stamp stamp = { .known = false };

	if (!file)
		return stamp;
	if (fgets(line, sizeof(line), file) &&
	    !sodium_hex2bin(stamp.incarnation, sizeof(stamp.incarnation), line, HEX_LENGTH, NULL,
			    NULL, NULL) &&
	    sscanf(line + HEX_LENGTH, "%" SCNu32 " %" SCNu64, &stamp.boot, &stamp.trial) == 2) {
		stamp_format(s, &stamp, expected);
		stamp.known = !strcmp(line, expected);
	}
	fclose(file);
	return stamp.known ? stamp : (struct device_stamp){ .known = false };
}

int stamp_write(const struct stored *s, const struct device_stamp *stamp)
{
	char line[LINE_LENGTH];

	return stored_write_file(s->spec.name, STORED_STAMP, line, stamp_format(s, stamp, line));
}

/* The node runs without a stamp too, so an error is only printed. */
void stamp_renew(struct ctl *ctl, const struct stored *s)
{
	struct paxosnl_group group;
	struct device_stamp stamp;
	struct stat status;
	bool is_same;

	if (strncmp(s->spec.journal, "/dev/", strlen("/dev/")) ||
	    stat(s->spec.journal, &status) || !S_ISBLK(status.st_mode))
		return;
	if (paxosnl_group_get(ctl->nl, s->spec.name, &group) || !group.has_incarnation ||
	    !group.boot || strcmp(group.journal_file ? : "", s->spec.journal))
		return;
	stamp = stamp_read(s);
	is_same = !memcmp(stamp.incarnation, group.incarnation, sizeof(stamp.incarnation));
	if (is_same && (stamp.trial ? group.state != PAXOS_STATE_VOTING : stamp.boot == group.boot))
		return;
	stamp = (struct device_stamp){ .known = true, .boot = group.boot };
	memcpy(stamp.incarnation, group.incarnation, sizeof(stamp.incarnation));
	if (stamp_write(s, &stamp))
		fail("warning: a join may not recognize \"%s\" under a new name", s->spec.journal);
}
