/* SPDX-License-Identifier: GPL-2.0 */
/*
 * The service's reports to "group health" and the metrics: its errors, the groups that it leaves
 * stopped, and its last check of each group. The files are in PAXOS_RUN_DIR, which is on no disk.
 */
#ifndef PAXOSCTL_REPORT_H
#define PAXOSCTL_REPORT_H

#include "paxosctl.h"
#include "policy/rebuild.h"
#include "snapshot/summary.h"

/* The work that an error has hit. */
enum trouble {
	TROUBLE_START, TROUBLE_SAVE, TROUBLE_CANDIDATE, TROUBLE_ACCESS, TROUBLE_HELPER,
	TROUBLE_TRIM, TROUBLE_FETCH, TROUBLE_LISTEN, TROUBLE_NOTIFY,
	/* The node does its share without the work below. */
	TROUBLE_LOCKS, TROUBLE_SESSIONS, TROUBLE_SEND, TROUBLE_HEALTH, TROUBLE_METRICS,
	TROUBLE_EVENTS, TROUBLE_SEGMENTS,
	TROUBLES
};

/**
 * struct trouble_report - the last error of a kind; times are those of now_ms()
 * @began: when the first of a row of such errors came
 * @last: when the last one came, to the second
 * @ended: when the work succeeded again, 0 = not yet
 * @text: the last error
 */
struct trouble_report {
	uint64_t began;
	uint64_t last;
	uint64_t ended;
	char text[ERROR_MAX];
};

#define VERDICT_MAX	64	/* kinds that are found at once; other releases read the file too */
#define VERDICT_ID_MAX	32

/**
 * struct verdict - the result of the service's last check of a group
 * @time: when it ended, see now_ms()
 * @drops: datagrams that were dropped or not sent because of a fault
 * @dropped: when that number last rose, 0 = never
 * @count: number of findings
 * @finding: the kind of each, once, and whether it is a fault
 */
struct verdict {
	uint64_t time;
	uint64_t drops;
	uint64_t dropped;
	uint32_t count;
	struct {
		char id[VERDICT_ID_MAX];
		bool fault;
	} finding[VERDICT_MAX];
};

/* Only the service calls these two. Without them, the functions that write do nothing. */
void report_open(void);
void report_close(void);

const char *report_dir(void);
bool report_exists(void);

/* @group is empty for the service as a whole. Report an error again while it lasts. */
void report_trouble(const char *group, enum trouble kind, const char *text);
void report_mended(const char *group, enum trouble kind);
unsigned int report_find_troubles(const char *group);
bool report_read_trouble(const char *group, enum trouble kind, struct trouble_report *r);

void report_stopped(const char *group, bool stopped);
bool report_is_stopped(const char *group);

/* The group's candidate was denied real-time priority. */
void report_no_real_time(const char *group, bool denied);
bool report_has_no_real_time(const char *group);

/**
 * struct opening - the start of a group is reading a disk
 * @since: since when, see now_ms()
 * @path: the journal, or the directory of the snapshots
 */
struct opening {
	uint64_t since;
	char path[PATH_MAX];
};

/* A @path of NULL ends the report. */
void report_opening(const char *group, const char *path);
bool report_read_opening(const char *group, struct opening *o);

/* The probe of the journal's disk. All is zero while the disk works. */
struct disk_report {
	uint64_t began;		/* start of a probe that has not ended, see now_ms(); 0 = none */
	int error;		/* errno of the last probe that has ended, if it has failed */
	int not_known;		/* likewise, if it could not reach the journal */
};

#define DISK_HANGS_MS		5000

/* The service's check hangs with its probe, so the readers of its reports add this finding. */
#define DISK_HANGS_ID		"disk-hangs"
#define DISK_HANGS_TEXT		"a probe of the journal's disk has not ended for seconds"
#define DISK_HANGS_REMEDY	"see \"dmesg\"; the node goes on when the disk does"

/* An @r of NULL ends the report. */
void report_disk(const char *group, const struct disk_report *r);
struct disk_report report_read_disk(const char *group);
bool disk_report_hangs(const struct disk_report *r);

/* The device of the journal that the node has opened with this incarnation and at this boot. */
struct journal_device {
	uint8_t incarnation[16];
	uint64_t number;
	uint64_t sysfs_inode;	/* of its directory there, 0 = it has none */
	uint32_t boot;
	uint32_t raw;		/* the journal is the device itself, and not a file on it */
};

void report_device(const char *group, const struct journal_device *d);
bool report_read_device(const char *group, struct journal_device *d);

/* The decided prefix at two checks of the service, the earlier one first; see now_ms(). */
struct growth {
	uint8_t identity[16];
	struct {
		uint64_t time;
		uint64_t prefix;
	} at[2];
};

void report_growth(const char *group, const struct growth *g);
bool report_read_growth(const char *group, struct growth *g);

#define ELECTIONS	4

/**
 * struct history - what the service's checks have seen; times are those of now_ms(), 0 = never
 * @ballot: the ballot of the last leader
 * @membership: the group's membership at that check
 * @elected: when the last new ballots were seen, the earliest first
 * @unsent: datagrams that this host could not send
 * @unsent_at: when that number last rose
 */
struct history {
	uint64_t ballot;
	uint64_t membership;
	uint64_t elected[ELECTIONS];
	uint64_t unsent;
	uint64_t unsent_at;
};

void report_history(const char *group, const struct history *h);
bool report_read_history(const char *group, struct history *h);

/* The scrubs of the snapshot files and the damage in the journal, for the metrics. */
struct scrub_report {
	uint64_t completed;	/* end of the last complete scrub, see wall_ms(); 0 = never */
	uint64_t damaged;	/* files that were set aside, and are not deleted */
	uint64_t journal_damaged;	/* see check_journal() */
};

void report_scrub(const char *group, const struct scrub_report *r);
bool report_read_scrub(const char *group, struct scrub_report *r);

/* The helper's summary at the last check, for the metrics, which can read only the reports. */
void report_kept(const char *group, const struct kept_summary *s);
bool report_read_kept(const char *group, struct kept_summary *s);

/* The option for the service's helper. NULL ends the report, and reading then changes nothing. */
void report_kept_size(const char *group, const uint64_t *size);
void report_read_kept_size(const char *group, uint64_t *size);

void report_rebuilt(const char *group, const struct rebuilt *r);
bool report_read_rebuilt(const char *group, struct rebuilt *r);

void report_phase(const char *group, const struct rebuild_status *s);
bool report_read_phase(const char *group, struct rebuild_status *s);

void report_verdict(const char *group, const struct verdict *v);
bool report_read_verdict(const char *group, struct verdict *v);
void report_each_verdict(void (*visit)(const char *group, const struct verdict *v, void *data),
			 void *data);

/* The same check with its texts, see status_store(). Reading returns the length, 0 = none. */
void report_status(const char *group, const void *bytes, size_t length);
size_t report_read_status(const char *group, void *bytes, size_t room);

/* A module was installed for the running kernel. This outlasts the service, until the next boot. */
void report_module(void);
bool report_had_module(void);

/* The last result of versions_update_files(), which all checks share. All zero = there is none. */
void report_module_files(const struct versions *v);
void report_read_module_files(struct versions *v);

void report_forget(const char *group);

#endif /* PAXOSCTL_REPORT_H */
