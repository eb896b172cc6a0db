/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Declarations that the files of paxosctl share. Each object of the command line, such as "group"
 * or "member", has its own source file. Functions that run a command return an exit code.
 */
#ifndef PAXOSCTL_H
#define PAXOSCTL_H

#include <jansson.h>
#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <paxosnl.h>

#include "driver/fate.h"
#include "netlink/watch.h"

#define EXIT_DONE	0
#define EXIT_USAGE	1	/* the command line is wrong, or this host lacks something */
#define EXIT_REFUSED	2	/* the kernel or the group refused */
#define EXIT_UNKNOWN	3	/* outcome unknown: the request may still take effect */

/*
 * A member sends a HELLO each second. The tool shows a member as silent if no HELLO has arrived for
 * this time, in ms. The kernel treats the member as down after the same time.
 */
#define SILENT_MS	3500

#define NEEDS_SNAPSHOT	"this node needs a snapshot: see the output of \"paxosctl snapshot run\""

#define ARRAY_SIZE(array)	(sizeof(array) / sizeof((array)[0]))

/* print.c */

/**
 * struct print - output of results, as text or as JSON
 * @file: the output file
 * @json: print JSON
 * @pretty: put line breaks into JSON objects
 * @stack: open JSON objects and arrays, the outermost first
 * @depth: number of entries in @stack
 * @list: the JSON document is a list
 * @items: number of items in the list so far
 * @fresh: the current line of text is empty
 * @oneline: print each item on one line of text
 */
struct print {
	FILE *file;
	bool json;
	bool pretty;
	json_t *stack[4];
	unsigned int depth;
	bool list;
	size_t items;
	bool fresh;
	bool oneline;
};

struct ctl;

void event_begin(struct ctl *ctl, const char *event);
void print_init(struct print *p, FILE *file, bool json, bool pretty);
void print_list_begin(struct print *p);
void print_list_end(struct print *p);
void print_begin(struct print *p);
void print_end(struct print *p);
void print_object_begin(struct print *p, const char *key);
void print_object_end(struct print *p);
void print_array_begin(struct print *p, const char *key);
void print_array_end(struct print *p);
void print_line(struct print *p);
void print_break(struct print *p);
void print_text(struct print *p, const char *text);
void print_string(struct print *p, const char *key, const char *label,
		  const char *value);
void print_number(struct print *p, const char *key, const char *label,
		  uint64_t value);
void print_ago(struct print *p, const char *key, const char *label, uint64_t ms);
void print_hex64(struct print *p, const char *key, const char *label,
		 uint64_t value);
void print_hex(struct print *p, const char *key, const char *label,
	       const uint8_t *bytes, size_t length);
void print_bool(struct print *p, const char *key, const char *label,
		bool value);
void print_value(struct print *p, const char *key, const char *label,
		 const void *bytes, size_t length);
void print_address(struct print *p, const char *key, const char *label,
		   const struct paxosnl_address *address);
void print_nodes(struct print *p, const char *key, const char *label, uint64_t nodes);
void print_ballot(struct print *p, const char *key, const char *label,
		  uint64_t ballot);

/* escape.c */

char *escape(const void *bytes, size_t length);
char *base64(const void *bytes, size_t length);

/* address.c */

#define ADDRESS_MAX	64	/* bytes for brackets, address, colon, port and the final 0 */

bool address_parse(const char *text, struct paxosnl_address *address);
bool address_equal(const struct paxosnl_address *a, const struct paxosnl_address *b);
const char *address_format(const struct paxosnl_address *address,
			   char text[ADDRESS_MAX]);

/* The context of a run */

/**
 * struct ctl - the options and the state of one run of the tool
 * @print: output of results
 * @statistics: option -s: print more
 * @timestamp: option -t: print the time of events
 * @added: names of the groups that the current batch file has added, as the keys of a JSON object.
 *	"group init" removes the name of its group. NULL = neither a batch file nor "group sync" is
 *	running.
 * @stdin_taken: commands come from standard input
 * @all: option -a: show the groups of all network namespaces
 * @netns: name of the network namespace that @nl belongs to; empty unless -n or -a is given
 * @nl: the netlink handle, NULL until a command needs it
 */
struct ctl {
	struct print print;
	bool statistics;
	bool timestamp;
	json_t *added;
	bool stdin_taken;
	bool all;
	char netns[NAME_MAX + 16];
	struct paxosnl *nl;
};

/**
 * struct command - a command of an object
 * @name: the word on the command line
 * @run: runs the command with the words that follow; returns an exit code
 * @usage: its grammar, beginning with @name
 */
struct command {
	const char *name;
	int (*run)(struct ctl *ctl, int argc, char **argv);
	const char *usage;
};

struct arg;

/* objects.c */

void ctl_usage(FILE *file);
int ctl_run(struct ctl *ctl, int argc, char **argv);
int batch_run(struct ctl *ctl, const char *path);

/* query.c */

uint32_t leader_of(struct ctl *ctl, const char *group);
bool member_is_silent(const struct paxosnl_member *member);
bool group_filling(const struct paxosnl_group *group);
bool group_is_removed(const struct paxosnl_group *group);
bool group_is_gone(int error);
int group_names(struct paxosnl *nl, json_t *names);

/* command.c */

void ctl_set_object(const char *name);
const char *ctl_synonym(const char *typed);
const char *ctl_help(void);
const char *ctl_running(void);
int ctl_command(struct ctl *ctl, const char *object,
		const struct command *commands, size_t count, int argc,
		char **argv);
int ctl_begin(struct ctl *ctl, int argc, char **argv, const char **group,
	      struct arg *args, size_t count);
int ctl_begin_use(struct ctl *ctl, int argc, char **argv, const char **group, struct arg *args,
		  size_t count);
int ctl_begin_any(struct ctl *ctl, int argc, char **argv, const char **group);

/* error.c */

int fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
void note(const struct ctl *ctl, const char *format, ...)
	__attribute__((format(printf, 2, 3)));
int fail_open(int error);
int fail_kernel(const struct paxosnl *nl, const char *format, ...)
	__attribute__((format(printf, 2, 3)));
int fail_unwatched(const struct paxosnl *nl, const char *group);
void warn_interrupted(const struct paxosnl *nl);
int ctl_open(struct ctl *ctl);
int ctl_open_group(struct ctl *ctl, const char *name);
bool ctl_uses_service(const struct ctl *ctl);
void ctl_unwatch(struct ctl *ctl);
const char *ctl_unwritten(struct ctl *ctl);
int ctl_flush(struct ctl *ctl, int rc);

/* args.c */

enum arg_type {
	ARG_FLAG,	/* bool *: the keyword has no value */
	ARG_U32,	/* uint32_t * */
	ARG_U64,	/* uint64_t * */
	ARG_BITS,	/* uint32_t *: a decimal number, or a hexadecimal one after 0x */
	ARG_BYTES,	/* uint64_t *: a size, as in 4096 or 64M */
	ARG_MS,		/* uint32_t *: a time in ms, as in 500, 500ms or 5s */
	ARG_HEX64,	/* uint64_t *: hexadecimal digits, not 0 */
	ARG_RANGE,	/* uint32_t [2]: two times in ms, the lower one first */
	ARG_ADDRESS,	/* struct paxosnl_address * */
	ARG_WORD,	/* uint32_t *: position of the word in @words, counted from 1 */
	ARG_KEY,	/* struct key *: path of a file that holds a key */
	ARG_TEXT,	/* const char **: @min and @max limit its length */
	ARG_PATH,	/* char [PATH_MAX]: set to the absolute path */
	ARG_TRIM,	/* struct paxosnl_group *: a trim policy, and the number after "keep" */
};

/**
 * struct arg - a keyword that a command takes
 * @name: the keyword; it may consist of two words, as in "quorum 1"
 * @type: type of its value
 * @to: where the value is stored
 * @required: the command fails without it
 * @min: lowest number allowed
 * @max: highest number allowed
 * @words: for ARG_WORD, the words allowed; the last entry is NULL
 * @or: another keyword that the user may give instead of this required keyword, NULL = none
 * @seen: set when the keyword was given
 */
struct arg {
	const char *name;
	enum arg_type type;
	void *to;
	bool required;
	uint64_t min;
	uint64_t max;
	const char * const *words;
	const char *or;
	bool seen;
};

bool number_parse(const char *text, uint64_t min, uint64_t max,
		  uint64_t *number);
bool name_valid(const char *name);
int args_group(int *argc, char ***argv, const char **name);
int args_parse(int argc, char **argv, struct arg *args, size_t count);
int args_path(int argc, char **argv, struct arg *args, size_t count);
int args_none(int argc, char **argv);

/* key.c */

/**
 * struct key - a key from a file
 * @bytes: the key
 * @path: absolute path of the file, empty for a pipe
 */
struct key {
	uint8_t bytes[PAXOS_KEY_LEN];
	char path[PATH_MAX];
};

int key_read(const char *path, struct key *key);
int do_genkey(struct ctl *ctl, int argc, char **argv);

/* netns.c */

int netns_switch(const char *name);
int netns_each(struct ctl *ctl, int (*run)(struct ctl *ctl));

/* batch.c */

int batch_each(const char *path, int (*run)(void *data, int argc, char **argv), void *data,
	       const char *effect);
int batch_split(char *line, char ***argv, int *argc);

/* clock.c */

uint64_t now_ms(void);
uint64_t now_us(void);

/* program.c */

#define SAID_MAX	(2 * PATH_MAX)

bool program_run(const char * const *argv, int stream, char said[SAID_MAX]);

/* version.c */

#define VERSION_MAX	64

/**
 * struct versions - the kernel module on this host
 * @loaded: version of the loaded module, empty = none is loaded
 * @installed: version of @file, empty = there is no such file, or it cannot be read
 * @file: the file that modprobe would load, empty = none
 * @missing: the running kernel has a list of modules, which lacks this one; a container has no list
 */
struct versions {
	char loaded[VERSION_MAX];
	char installed[VERSION_MAX];
	char file[PATH_MAX];
	bool missing;
};

void versions_read(struct versions *v, const char *root);
bool versions_outdated(const struct versions *v);
void versions_print(struct print *p, const struct versions *v);

/* stop.c */

void stop_on_signals(void);
void stop_after_writes(void);
bool stop_asked(void);
bool stop_unread(const struct ctl *ctl);

/* group.c */

/**
 * struct group_missing - voters that do not vote now, bit N - 1 for node N
 * @silent: no HELLO has come from them for SILENT_MS
 * @lost: they are up but cannot vote, for example because they have lost their state
 */
struct group_missing {
	uint64_t silent;
	uint64_t lost;
};

/**
 * struct group_spec - the arguments of "group add"
 * @group: the group; its pointers point to the other fields of this structure
 * @path: its device and marks
 * @name: its name
 * @key: its key
 * @journal: absolute path of its journal
 */
struct group_spec {
	struct paxosnl_group group;
	struct paxosnl_path path;
	char name[PAXOS_NAME_MAX + 1];
	struct key key;
	char journal[PATH_MAX];
};

int group_parse(int argc, char **argv, struct group_spec *spec);
int group_parse_shared(int argc, char **argv, struct group_spec *spec);
int group_create(struct ctl *ctl, struct group_spec *spec);
int group_wait(struct ctl *ctl, const char *name, uint32_t state, struct paxosnl_group *group);
int group_request(struct ctl *ctl, const struct paxosnl_group *group,
		  const struct paxosnl_path *path);
int group_change(struct ctl *ctl, const struct paxosnl_group *group,
		 const struct paxosnl_path *path);
int group_remove(struct ctl *ctl, const char *name, const char *journal);
int do_group(struct ctl *ctl, int argc, char **argv);

/* show.c */

int group_show(struct ctl *ctl, int argc, char **argv);
void group_batch_add(FILE *file, const struct paxosnl_group *group,
		     const struct paxosnl_path *path);
int group_batch_member(const struct paxosnl_member *member, void *file);
void group_omit_default_quorums(struct paxosnl_group *group);
bool group_would_lose_votes(const struct paxosnl_group *group);
uint64_t group_silent_voters(struct ctl *ctl, const char *name);
void group_print(struct ctl *ctl, const struct paxosnl *nl, const struct paxosnl_group *group,
		 const struct group_missing *missing);

/* init.c */

int group_init(struct ctl *ctl, int argc, char **argv);

/* compare.c */

#define DIFFERS_MAX	24

uint64_t group_log_size(const struct paxosnl_group *group);
int group_compare(struct paxosnl *nl, const struct group_spec *spec,
		  const struct paxosnl_member *members, char differs[DIFFERS_MAX]);

/* sync.c */

struct stored;

int group_sync(struct ctl *ctl, int argc, char **argv);
int group_resume(struct ctl *ctl, struct stored *s);
int group_sync_compare(struct paxosnl *nl, const char *name, const char *path,
		       char differs[DIFFERS_MAX]);

/* journal.c */

int do_journal(struct ctl *ctl, int argc, char **argv);
int journal_for_group(struct paxosnl_group *group);
int journal_provide(const char *path, uint64_t log_size, bool *made);
int journal_wait_closed(const char *path);

/* health.c */

int group_health(struct ctl *ctl, int argc, char **argv);

/* voters.c */

bool voters_include(struct ctl *ctl, const char *name, uint32_t node);
int voters_introduce(struct ctl *ctl, const char *group, uint32_t node, uint32_t timeout);
int voters_set_fast(struct ctl *ctl, const char *group, bool fast, uint32_t timeout);
int voters_change(struct ctl *ctl, const char *group, uint32_t node, uint32_t role,
		  uint32_t timeout);

/* member.c */

#define CHANGE_TIMEOUT	30000u	/* milliseconds for a change of the voters */

int member_parse(int argc, char **argv, struct paxosnl_member *member, uint32_t *timeout);
int member_put(struct ctl *ctl, struct paxosnl_member *member, uint32_t timeout);
int member_remove(struct ctl *ctl, const char *group, uint32_t node, uint32_t timeout);
int do_member(struct ctl *ctl, int argc, char **argv);
void member_print(struct ctl *ctl, const struct paxosnl *nl, const struct paxosnl_member *member);

/* leader.c */

int do_leader(struct ctl *ctl, int argc, char **argv);

/* candidate.c */

int candidate_elect(struct ctl *ctl, const char *group, uint32_t priority, bool expires);
int candidate_expire(struct ctl *ctl, const char *group);
int leader_run(struct ctl *ctl, int argc, char **argv);

/* propose.c */

int do_propose(struct ctl *ctl, int argc, char **argv);

/* bench.c */

int do_bench(struct ctl *ctl, int argc, char **argv);

/* latency.c */

#define LATENCY_STEPS	128	/* buckets for each power of two */

/**
 * struct latencies - a histogram of times
 * @count: number of times
 * @max: the longest
 * @bucket: number of times in each range, see latency.c
 */
struct latencies {
	uint64_t count;
	uint64_t max;
	uint64_t bucket[58 * LATENCY_STEPS];
};

void latencies_add(struct latencies *l, uint64_t time);
uint64_t latencies_percentile(const struct latencies *l, unsigned int percent);

/* position.c */

struct position_field {
	const char *name;
	uint64_t *number;
};

/**
 * struct position - a state file
 * @path: its path
 * @fd: its descriptor, -1 = it is not open
 * @fields: name and address of each number that the file stores
 * @count: number of @fields
 */
struct position {
	char path[PATH_MAX];
	int fd;
	const struct position_field *fields;
	size_t count;
};

int position_open(struct position *p);
int position_write(const struct position *p, bool durable);
void position_close(struct position *p);

/* append.c */

/*
 * Not an exit code: "log append" cannot continue the earlier run that its state file describes.
 * Either the input does not begin with the lines of that run, or the group or the topic differs.
 */
#define BULK_DIFFERS	(-1)

struct bulk;

bool bulk_continues(const struct bulk *b);
bool bulk_is_applied(const struct bulk *b, uint64_t line);
bool bulk_is_verified(const struct bulk *b);
int bulk_line(struct bulk *b, const char *bytes, size_t length);
void bulk_result(struct bulk *b, const struct paxosnl_receipt *receipt);
int bulk_save(struct bulk *b, const struct paxosnl_session *session);
int log_append(struct ctl *ctl, int argc, char **argv);

/* guard.c */

/* Not an exit code: the guard has ended the command, because the lock was not renewed. */
#define GUARD_LOST	(-1)

/**
 * struct guard - the process that watches a command
 * @pid: its id
 * @fd: becomes readable when the command has ended
 * @until: the lock's expiry time, as it was last sent to the guard
 * @terminate: guard_tell() has told the guard to end the command
 */
struct guard {
	pid_t pid;
	int fd;
	uint64_t until;
	bool terminate;
};

int guard_check(void);
int guard_start(struct guard *g, char **argv, uint64_t until, uint32_t ttl);
void guard_tell(struct guard *g, uint64_t until, bool terminate);
int guard_finish(struct guard *g);

/* lock.c */

void claim_print(struct print *p, const struct paxosnl_claim *claim);
int do_lock(struct ctl *ctl, int argc, char **argv);
int do_election(struct ctl *ctl, int argc, char **argv);

/* submit.c */

/**
 * struct submit_order - the values that submit_values() submits
 * @group: name of the group
 * @timeout: longest wait for each value in ms
 * @value: the first value, NULL for none
 * @length: length of @value in bytes
 * @lines: further values are lines of standard input
 * @line: number of the input line that @value comes from, 0 for none
 * @session: state of the session before the first value; client 0 = begin a new session
 * @sent: the first value was proposed before, so it may be in the log or may get there later
 * @deadline: time to stop waiting for the first value, see now_ms(); 0 = after @timeout
 * @topic: topic of the values, NULL = none
 * @bulk: state of "log append", NULL for "propose". If @bulk is set, the results are counted there
 *	and are not printed.
 */
struct submit_order {
	const char *group;
	uint32_t timeout;
	const char *value;
	size_t length;
	bool lines;
	uint64_t line;
	struct paxosnl_session session;
	bool sent;
	uint64_t deadline;
	const char *topic;
	struct bulk *bulk;
};

int fail_unwritten(const struct ctl *ctl, const char *why, const char *group, uint64_t client,
		   uint64_t first, uint64_t last);
int submit_values(struct ctl *ctl, const struct submit_order *order);

/* snapshot.c */

int do_snapshot(struct ctl *ctl, int argc, char **argv);
bool snapshot_is_missing(struct ctl *ctl, const char *name);
int snapshot_cover(struct ctl *ctl, const char *name, uint64_t to);

/* helper.c */

int helper_run(struct ctl *ctl, int argc, char **argv);
bool helper_is_missing(struct ctl *ctl, const char *name);

/* follow.c */

int log_follow(struct ctl *ctl, int argc, char **argv);

/* log.c */

#define NO_LEADER \
	"there is no leader (start one with \"paxosctl leader run %s\"), or it reaches no quorum (see \"paxosctl group show\")"

void log_print(struct ctl *ctl, const struct paxosnl_entry *entry);
int do_log(struct ctl *ctl, int argc, char **argv);

/* outcome.c */

int outcome_find(struct ctl *ctl, const char *group, struct fate *fate, bool close,
		 uint32_t timeout);
void print_applied(struct print *p, uint64_t instance);
int fail_unknown(const struct ctl *ctl, const char *where, const char *why, const char *group,
		 uint64_t client, uint64_t first, uint64_t last);
int log_outcome(struct ctl *ctl, int argc, char **argv);

/* stats.c */

int do_stats(struct ctl *ctl, int argc, char **argv);

/* module.c */

int do_module(struct ctl *ctl, int argc, char **argv);

/* monitor.c */

int do_monitor(struct ctl *ctl, int argc, char **argv);

#endif /* PAXOSCTL_H */
