// SPDX-License-Identifier: GPL-2.0
/*
 * Error reports. For each error, the tool prints one line on standard error and returns an exit
 * code.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "netlink/access.h"
#include "netlink/nl.h"
#include "paxosctl.h"
#include "progress.h"

#define SUSE_RULE	"/modprobe.d/10-unsupported-modules.conf"

static char first[ERROR_MAX], last[ERROR_MAX];
static bool quiet;

/* Keep errors from being printed, or end that. Either call forgets the errors so far. */
void fail_quietly(bool quietly)
{
	quiet = quietly;
	*first = '\0';
	*last = '\0';
}

/* The first error names the cause, and later ones often only its effect. Empty = there was none. */
const char *fail_first(void)
{
	return first;
}

const char *fail_last(void)
{
	return last;
}

/* A message may quote a user's word or file, which must not send commands to a terminal. */
static void __attribute__((format(printf, 1, 0)))
message_print(const char *format, va_list args, const char *why)
{
	char *text;

	progress_end();
	if (vasprintf(&text, format, args) < 0) {
		fputs("paxosctl: out of memory\n", stderr);
		return;
	}
	fprintf(stderr, "paxosctl: %s%s%s\n", printable(text), why ? ": " : "", why ? : "");
	free(text);
}

static void __attribute__((format(printf, 1, 0)))
fail_print(const char *format, va_list args, const char *why)
{
	va_list again;
	size_t used;

	va_copy(again, args);
	vsnprintf(last, sizeof(last), format, again);
	va_end(again);
	used = strlen(last);
	if (why)
		snprintf(last + used, sizeof(last) - used, ": %s", why);
	printable(last);
	if (!*first)
		memcpy(first, last, sizeof(first));
	if (!quiet)
		message_print(format, args, why);
}

/**
 * fail - report a wrong command line, or a problem of this host
 * @format: the text, without a newline
 *
 * Return: EXIT_USAGE.
 */
int fail(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	fail_print(format, args, NULL);
	va_end(args);
	return EXIT_USAGE;
}

/**
 * note - print a hint for a person, unless the output is JSON
 * @ctl: the context
 * @format: the text, without a newline
 */
void note(const struct ctl *ctl, const char *format, ...)
{
	va_list args;

	if (ctl->print.json)
		return;
	va_start(args, format);
	message_print(format, args, NULL);
	va_end(args);
}

/* The modprobe of SLES refuses modules that SUSE does not support, unless /etc allows them. */
static const char *modprobe_hint(void)
{
	if (access("/lib" SUSE_RULE, F_OK) && access("/etc" SUSE_RULE, F_OK))
		return "";
	return ", which needs \"allow_unsupported_modules 1\" in /etc" SUSE_RULE;
}

/**
 * fail_open - print why a netlink handle could not be opened
 * @error: the negative error number
 *
 * Return: EXIT_USAGE.
 */
int fail_open(int error)
{
	if (error == -ENOENT)
		return fail("the kernel module is not loaded, try \"modprobe paxos\"%s",
			    modprobe_hint());
	if (sandbox_root())
		return fail("cannot reach node %s of the sandbox: %s", sandbox_node(),
			    nl_why_not_open(error) ? : strerror(-error));
	return fail("cannot open a netlink socket: %s", strerror(-error));
}

/**
 * fail_kernel - print why the last request on a handle failed
 * @nl: the handle
 * @format: text that says what the tool tried to do; the reason for the failure is appended
 *
 * Return: EXIT_REFUSED if the kernel refused the request, EXIT_USAGE otherwise.
 */
int fail_kernel(const struct paxosnl *nl, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	fail_print(format, args, paxosnl_error(nl));
	va_end(args);
	return paxosnl_refused(nl) ? EXIT_REFUSED : EXIT_USAGE;
}

/**
 * fail_unwatched - report that the tool can no longer read a group after starting a change
 * @nl: the handle whose last request has failed
 * @group: name of the group
 *
 * Return: EXIT_UNKNOWN, because the other nodes may still complete the change.
 */
int fail_unwatched(const struct paxosnl *nl, const char *group)
{
	fail_kernel(nl, "outcome unknown: the change may still take effect on other nodes, but cannot read group \"%s\" here",
		    group);
	return EXIT_UNKNOWN;
}

/**
 * warn_interrupted - warn if the output of the last dump may be inconsistent
 * @nl: the handle
 *
 * The kernel sends a dump in parts, and reports whether the state changed between two parts.
 */
void warn_interrupted(const struct paxosnl *nl)
{
	if (paxosnl_interrupted(nl))
		fputs("paxosctl: warning: the state changed while it was read, run the command again\n",
		      stderr);
}

/**
 * ctl_open - open the netlink handle of this run, if it is not open yet
 * @ctl: the context
 *
 * Return: EXIT_DONE or EXIT_USAGE.
 */
int ctl_open(struct ctl *ctl)
{
	int rc = ctl_check_sandbox();

	if (rc || ctl->nl)
		return rc;
	rc = paxosnl_open(&ctl->nl);
	return rc ? fail_open(rc) : EXIT_DONE;
}

/*
 * Like ctl_open(), for a command that also works through the service's socket. A socket does not
 * show its network namespace, so option -n excludes it.
 */
int ctl_open_group(struct ctl *ctl, const char *name)
{
	int rc = ctl->nl ? 0 : paxosnl_open(&ctl->nl);

	if (!*ctl->netns)
		rc = access_choose(&ctl->nl, rc, name);
	return rc ? fail_open(rc) : EXIT_DONE;
}

bool ctl_uses_service(const struct ctl *ctl)
{
	return nl_mode(ctl->nl)->served;
}

/* The next command of a batch file may name another group, or unload the module. */
void ctl_unwatch(struct ctl *ctl)
{
	if (!ctl->nl)
		return;
	watch_close(ctl->nl);
	ctl->nl->watch_at = 0;
	if (!ctl_uses_service(ctl))
		return;
	paxosnl_close(ctl->nl);
	ctl->nl = NULL;
}

/**
 * ctl_unwritten - flush the output, and check whether all results were written
 * @ctl: the context
 *
 * Return: NULL if all results were written, otherwise a text with the reason for the failure.
 */
const char *ctl_unwritten(struct ctl *ctl)
{
	if (!fflush(ctl->print.file) && !ferror(ctl->print.file))
		return NULL;
	clearerr(ctl->print.file);
	return strerror(errno);
}

/**
 * ctl_flush - flush the output at the end of a command
 * @ctl: the context
 * @rc: the exit code of the command
 *
 * Return: @rc, or EXIT_USAGE if the command succeeded and its result could not be written.
 */
int ctl_flush(struct ctl *ctl, int rc)
{
	const char *why;

	progress_end();
	why = ctl_unwritten(ctl);
	if (!why)
		return rc;
	fail("cannot write the result: %s", why);
	return rc ? rc : EXIT_USAGE;
}
