/* SPDX-License-Identifier: GPL-2.0 */
/*
 * Declarations of util/, which all files of paxosctl share. Each higher folder has its own header.
 * Functions that run a command return an exit code.
 */
#ifndef PAXOSCTL_H
#define PAXOSCTL_H

#include <getopt.h>
#include <jansson.h>
#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <paxosnl.h>

#include "driver/fate.h"
#include "netlink/sandbox.h"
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

#define NEEDS_SNAPSHOT \
	"this node needs a snapshot: see \"journalctl -u paxosd\", or the output of its own helper"

#define ARRAY_SIZE(array)	(sizeof(array) / sizeof((array)[0]))

/* print.c */

/**
 * struct print - output of results, as text or as JSON
 * @file: the output file
 * @terminal: @file is a terminal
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
	bool terminal;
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
void print_name(struct print *p, const char *key, const char *label, const char *name);
void print_bytes(struct print *p, const void *bytes, size_t length);
void print_address(struct print *p, const char *key, const char *label,
		   const struct paxosnl_address *address);
void print_nodes(struct print *p, const char *key, const char *label, uint64_t nodes);
void print_ballot(struct print *p, const char *key, const char *label,
		  uint64_t ballot);

/* escape.c */

char *escape(const void *bytes, size_t length);
char *base64(const void *bytes, size_t length);
const char *printable(char *text);

/* address.c */

#define ADDRESS_MAX	64	/* bytes for brackets, address, colon, port and the final 0 */

bool address_parse(const char *text, struct paxosnl_address *address);
struct sockaddr;

bool address_from_socket(const struct sockaddr *from, uint16_t port,
			 struct paxosnl_address *address);
int address_is_own(const struct paxosnl_address *address, bool *own);
bool address_is_gone(const struct paxosnl_address *address, const char *dev);
int address_route(const struct paxosnl_address *to, const struct paxosnl_path *path,
		  struct paxosnl_address *from);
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
 *	"group init" removes the name of its group. NULL = no batch file is running.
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

/* query.c */

uint32_t leader_of(struct ctl *ctl, const char *group);
bool member_is_silent(const struct paxosnl_member *member);
bool group_filling(const struct paxosnl_group *group);
uint32_t group_cause(const struct paxosnl *nl, const struct paxosnl_group *group);
bool group_is_removed(const struct paxosnl *nl, const struct paxosnl_group *group);
uint64_t group_last_before_voters(const struct paxosnl_group *group);
bool group_is_gone(int error);
int group_names(struct paxosnl *nl, json_t *names);

/* command.c */

int ctl_object(struct ctl *ctl, const char *name, int (*run)(struct ctl *, int, char **), int argc,
	       char **argv);
bool ctl_asks_help(const char *word);
const char *ctl_synonym(const char *word);
const char *ctl_help(void);
const char *ctl_running(void);
[[nodiscard]] int ctl_check_sandbox(void);
int ctl_command(struct ctl *ctl, const char *object,
		const struct command *commands, size_t count, int argc,
		char **argv);
int ctl_begin(struct ctl *ctl, int argc, char **argv, const char **group,
	      struct arg *args, size_t count);
int ctl_begin_use(struct ctl *ctl, int argc, char **argv, const char **group, struct arg *args,
		  size_t count);
int ctl_begin_any(struct ctl *ctl, int argc, char **argv, const char **group);

/* error.c */

#define ERROR_MAX	512	/* bytes of an error that is kept */

void fail_quietly(bool quietly);
const char *fail_first(void);
const char *fail_last(void);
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
[[nodiscard]] const char *ctl_unwritten(struct ctl *ctl);
[[nodiscard]] int ctl_flush(struct ctl *ctl, int rc);

/* args.c */

enum arg_type {
	ARG_FLAG,	/* bool *: the keyword has no value */
	ARG_CONST,	/* uint32_t *: the keyword has no value, and stands for @min */
	ARG_U32,	/* uint32_t * */
	ARG_U64,	/* uint64_t * */
	ARG_BITS,	/* uint32_t *: a decimal number, or a hexadecimal one after 0x */
	ARG_BYTES,	/* uint64_t *: a size, as in 4096 or 64M */
	ARG_BYTES32,	/* uint32_t *: likewise */
	ARG_MS,		/* uint32_t *: a time in ms, as in 500, 500ms or 5s */
	ARG_SCRUB,	/* uint32_t *: likewise, or "off" for PAXOSNL_PATH_NO_SCRUB */
	ARG_HEX64,	/* uint64_t *: hexadecimal digits, not 0 */
	ARG_RANGE,	/* uint32_t [2]: two times in ms, the lower one first */
	ARG_ADDRESS,	/* struct paxosnl_address * */
	ARG_WORD,	/* uint32_t *: position of the word in @words, counted from 1 */
	ARG_KEY,	/* struct key *: path of a file that holds a key */
	ARG_TEXT,	/* const char **: @min and @max limit its length */
	ARG_CHARS,	/* char [@max + 1]: likewise, but a copy */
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

/* The options, which stand before the object. */
extern const struct option args_options[];

bool number_parse(const char *text, uint64_t min, uint64_t max,
		  uint64_t *number);
bool name_valid(const char *name);
int args_group(int *argc, char ***argv, const char **name);
struct arg *args_find(struct arg *args, size_t count, const char *name);
int args_match(const struct arg *args, size_t count, int argc, char **argv, size_t *index);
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

[[nodiscard]] int key_read(const char *path, struct key *key);
int do_genkey(struct ctl *ctl, int argc, char **argv);

/* netns.c */

int netns_switch(const char *name);
int netns_each(struct ctl *ctl, int (*run)(struct ctl *ctl));

/* batch.c */

/* A file that has the first of these lines is refused unless it also has the second. */
#define BATCH_BEGIN	"# This file is complete only with its line \"# end\"."
#define BATCH_END	"# end"
/* The word "plaintext" in a form that release 0.8 skips as a comment. */
#define BATCH_PLAINTEXT	"#:plaintext"

[[nodiscard]] int batch_each(const char *path, int (*run)(void *data, int argc, char **argv),
			     void *data, const char *effect);
[[nodiscard]] int batch_each_stored(const char *path, int (*run)(void *data, int argc, char **argv),
				    void *data, const char *effect);
int batch_split(char *line, char ***argv, int *argc);

/* path.c */

bool path_may_exist(const char *path);

/* clock.c */

uint64_t now_ms(void);
uint64_t wall_ms(void);

/* program.c */

#define SAID_MAX	(2 * PATH_MAX)

bool program_run(const char * const *argv, int stream, char said[SAID_MAX]);
bool program_run_hiding(const char *hidden, const char * const *argv, int stream,
			char said[SAID_MAX]);

/* version.c */

#define VERSION_MAX	64

/* This changes whenever a kernel's list of modules does. All zero = there is no list. */
struct list_stamp {
	uint64_t device, inode;
	int64_t size, seconds, nanoseconds;
};

/**
 * struct versions - the kernel module on this host
 * @loaded: version of the loaded module, empty = none is loaded
 * @installed: version of @file, empty = there is no such file, or it cannot be read
 * @file: the file that modprobe would load, empty = none
 * @lacks: the kernel of the next boot, if its list of modules lacks this one; otherwise empty. A
 *	container has no list.
 * @next: the kernel of the next boot
 * @lists: the lists of the running kernel and of @next, from which @file and @lacks come
 */
struct versions {
	char loaded[VERSION_MAX];
	char installed[VERSION_MAX];
	char file[PATH_MAX];
	char lacks[NAME_MAX + 1];
	char next[NAME_MAX + 1];
	struct list_stamp lists[2];
};

void versions_find_files(struct versions *v, const char *root);
bool versions_update_files(struct versions *v, const char *root);
void versions_read_loaded(struct versions *v, const char *root);
void versions_read(struct versions *v, const char *root);
bool versions_outdated(const struct versions *v);
void versions_print(struct print *p, const struct versions *v);
bool module_is_loaded(void);

/* stop.c */

void stop_on_signals(void);
void stop_after_writes(void);
bool stop_asked(void);
void stop_wait(int fd, int ms);
bool stop_unread(const struct ctl *ctl);

#endif /* PAXOSCTL_H */
