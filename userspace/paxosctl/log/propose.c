// SPDX-License-Identifier: GPL-2.0
/*
 * paxosctl propose: put values into the log. If the group has a leader, submit.c sends the values
 * to the leader. If the group has no leader, this file proposes the values by Basic Paxos, one
 * after another.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "log.h"
#include "logic/session.h"

#define PROPOSE_TIMEOUT	10000u	/* milliseconds */

/* Time in ms to wait for the bytes of a chosen value to reach this node. */
#define CHOSEN_TIMEOUT	1000u
#define CHOSEN_RETRY	20u

/* An error message quotes at most this many bytes of a value. */
#define QUOTE_MAX	200u

/*
 * Not an exit code: a leader has appeared. The field @order of struct propose describes the
 * remaining values. The caller must pass this field to submit_values().
 */
#define PROPOSE_LED	(-1)

/**
 * struct propose - a run of "propose"
 * @ctl: the context
 * @proposer: proposer for Basic Paxos
 * @group: name of the group
 * @instance: propose for this instance only, 0 = for any instance
 * @timeout: longest wait for each value in ms
 * @client: client of a value that was proposed before, 0 = the value is new
 * @sequence: sequence of that value
 * @fate: what the log says about that value
 * @lines: values are lines of standard input
 * @line: number of the current line, 0 without @lines
 * @value: bytes of the current value
 * @length: length of @value
 * @yields: stop Basic Paxos as soon as there is a leader
 * @last: outcome of the previous line
 * @order: values that go through the leader
 * @gate: refuses the other values at the limit of the kept values
 */
struct propose {
	struct ctl *ctl;
	struct paxosnl_proposer *proposer;
	const char *group;
	uint64_t instance;
	uint32_t timeout;
	uint64_t client;
	uint64_t sequence;
	struct fate fate;
	bool lines;
	uint64_t line;
	char *value;
	size_t length;
	bool yields;
	struct paxosnl_outcome last;
	struct submit_order order;
	struct gate gate;
};

static int fail_length(const char *what)
{
	return fail("%s: the value is too long, the limit is %d bytes", what,
		    PAXOS_VALUE_MAX);
}

/* Returns "line 7: " for a value from standard input, and an empty text otherwise. */
static const char *propose_where(const struct propose *propose, char where[32])
{
	where[0] = '\0';
	if (propose->line)
		snprintf(where, 32, "line %" PRIu64 ": ", propose->line);
	return where;
}

/* Writes "client HEX sequence N" into @name. "log outcome" takes these words as arguments. */
static const char *propose_name(const struct paxosnl_outcome *o, char name[64])
{
	snprintf(name, 64, "client %016" PRIx64 " sequence %" PRIu64,
		 o->client, o->sequence);
	return name;
}

static void propose_print_begin(struct propose *propose, const char *outcome,
				const struct paxosnl_outcome *o)
{
	struct print *p = &propose->ctl->print;

	print_begin(p);
	if (p->json) {
		print_string(p, "outcome", NULL, outcome);
		if (propose->line)
			print_number(p, "line", NULL, propose->line);
	}
	if (o->instance || o->result == PAXOSNL_CHOSEN)
		print_applied(p, o->instance);
	if (p->json) {
		print_hex64(p, "client", NULL, o->client);
		print_number(p, "sequence", NULL, o->sequence);
	}
}

/* Gets the bytes of the chosen value. Retries, because the bytes may arrive after the decision. */
static bool propose_fetch(struct propose *propose,
			  const struct paxosnl_vote *chosen,
			  struct paxosnl_entry *entry)
{
	const struct timespec pause = { 0, CHOSEN_RETRY * 1000000l };
	unsigned int waited;

	if (ctl_open(propose->ctl))
		return false;
	for (waited = 0; waited < CHOSEN_TIMEOUT; waited += CHOSEN_RETRY) {
		if (!paxosnl_entry_get(propose->ctl->nl, propose->group,
				       chosen->instance, entry))
			return entry->instance == chosen->instance;
		nanosleep(&pause, NULL);
	}
	return false;
}

static void propose_print_chosen(struct print *p,
				 const struct paxosnl_vote *chosen,
				 const struct paxosnl_entry *entry)
{
	print_object_begin(p, "chosen");
	print_hex64(p, "client", NULL, chosen->client);
	print_number(p, "sequence", NULL, chosen->sequence);
	print_hex64(p, "digest", NULL, chosen->digest);
	print_string(p, "kind", NULL, paxosnl_kind_name(chosen->kind));
	if (entry && chosen->kind == PAXOS_KIND_VALUE)
		print_value(p, "value", NULL, entry->value, entry->length);
	print_object_end(p);
}

/* Called if the instance holds a value other than the user's. Reports that other value. */
static int propose_other(struct propose *propose,
			 const struct paxosnl_outcome *o)
{
	struct print *p = &propose->ctl->print;
	const struct paxosnl_vote *chosen = &o->chosen;
	struct paxosnl_entry entry;
	char *quote = NULL;
	bool fetched;

	fetched = propose_fetch(propose, chosen, &entry);
	if (p->json) {
		propose_print_begin(propose, "other", o);
		propose_print_chosen(p, chosen, fetched ? &entry : NULL);
		print_end(p);
	}
	fprintf(stderr, "paxosctl: not proposed: instance %" PRIu64 " holds another value:",
		o->instance);
	fprintf(stderr, " client %016" PRIx64 " sequence %" PRIu64,
		chosen->client, chosen->sequence);
	if (chosen->kind != PAXOS_KIND_VALUE)
		fprintf(stderr, " %s", paxosnl_kind_name(chosen->kind));
	else if (fetched)
		quote = escape(entry.value, entry.length < QUOTE_MAX ?
			       entry.length : QUOTE_MAX);
	if (quote)
		fprintf(stderr, " \"%s\"%s", quote,
			entry.length > QUOTE_MAX ? "..." : "");
	putc('\n', stderr);
	free(quote);
	return EXIT_REFUSED;
}

static int propose_result(struct propose *propose,
			  const struct paxosnl_outcome *o)
{
	struct print *p = &propose->ctl->print;
	char where[32];

	switch (o->result) {
	case PAXOSNL_CHOSEN:
		propose_print_begin(propose, "chosen", o);
		print_end(p);
		return EXIT_DONE;
	case PAXOSNL_OTHER:
		return propose_other(propose, o);
	case PAXOSNL_NOT_PROPOSED:
		if (p->json) {
			propose_print_begin(propose, "not-proposed", o);
			print_string(p, "why", NULL, o->why);
			print_end(p);
		}
		fail("%snot proposed to \"%s\": %s",
		     propose_where(propose, where), propose->group,
		     o->why);
		return EXIT_REFUSED;
	case PAXOSNL_UNKNOWN:
	default:
		if (p->json) {
			propose_print_begin(propose, "unknown", o);
			print_string(p, "why", NULL, o->why);
			print_end(p);
		}
		return fail_unknown(propose->ctl, propose_where(propose, where), o->why,
				    propose->group, o->client, o->sequence, o->sequence);
	}
}

/**
 * fail_unwritten - report that values are chosen, but printing their instances has failed
 * @ctl: the context
 * @why: why the output could not be written
 * @group: name of the group
 * @client: client of the values
 * @first: sequence of the first value
 * @last: sequence of the last value
 *
 * Return: EXIT_UNKNOWN, because a caller that reads the output does not know the outcome.
 */
int fail_unwritten(const struct ctl *ctl, const char *why, const char *group, uint64_t client,
		   uint64_t first, uint64_t last)
{
	char each[64] = "";

	if (last > first)
		snprintf(each, sizeof(each), " for each sequence up to %" PRIu64, last);
	fail("cannot write the result: %s; the value%s chosen, do not propose %s again: \"paxosctl%s%s log outcome %s client %016"
	     PRIx64 " sequence %" PRIu64 "\"%s prints the instance",
	     why, last > first ? "s are" : " is", last > first ? "them" : "it",
	     *ctl->netns ? " -n " : "", ctl->netns, group, client, first, each);
	return EXIT_UNKNOWN;
}

static int propose_tell(struct propose *propose, const struct paxosnl_outcome *o)
{
	int rc = propose_result(propose, o);
	const char *why;

	if (rc)
		return ctl_flush(propose->ctl, rc);
	why = ctl_unwritten(propose->ctl);
	return why ? fail_unwritten(propose->ctl, why, propose->group, o->client, o->sequence,
				    o->sequence) : EXIT_DONE;
}

/*
 * Describes the current value and all later lines for submit_values(). By default these values
 * begin a new session. To continue a session instead, the caller sets @session in the returned
 * structure.
 */
static struct submit_order *propose_order(struct propose *propose)
{
	propose->order = (struct submit_order){
		.group = propose->group,
		.timeout = propose->timeout,
		.value = propose->value,
		.length = propose->length,
		.lines = propose->lines,
		.line = propose->line,
	};
	return &propose->order;
}

/*
 * Called if a leader has appeared before the current value was proposed. All previous lines are
 * applied, so send the remaining values to the leader in the same session.
 */
static int propose_lead_on(struct propose *propose)
{
	struct submit_order *order = propose_order(propose);

	order->session = propose->last.session;
	return PROPOSE_LED;
}

/*
 * Called if Basic Paxos has stopped because a leader appeared. The stopped attempt may still get
 * the value chosen. So send the value to the leader with the same client and sequence. Even if both
 * copies are chosen, the value is then applied only once.
 */
static int propose_hand_over(struct propose *propose,
			     const struct paxosnl_outcome *o, uint64_t deadline)
{
	struct submit_order *order = propose_order(propose);

	order->session = o->session;
	order->sent = o->result == PAXOSNL_UNKNOWN;
	order->deadline = deadline;
	return PROPOSE_LED;
}

static int propose_error(struct propose *propose)
{
	char where[32];

	fail("%snot proposed to \"%s\": %s", propose_where(propose, where),
	     propose->group, paxosnl_proposer_error(propose->proposer));
	return paxosnl_proposer_refused(propose->proposer) ? EXIT_REFUSED :
							      EXIT_USAGE;
}

static int propose_one(struct propose *propose)
{
	uint64_t deadline = now_ms() + propose->timeout;
	struct paxosnl_outcome outcome;

	if (propose->yields && leader_of(propose->ctl, propose->group))
		return propose_lead_on(propose);
	if (gate_check(&propose->gate, propose->ctl->nl, propose->group, PAXOS_KIND_VALUE, NULL))
		return fail_at_limit(&propose->gate, propose->group, propose->line);
	if (paxosnl_propose_basic(propose->proposer, propose->value,
				  propose->length, propose->instance,
				  propose->timeout, &outcome))
		return propose_error(propose);
	if (outcome.led)
		return propose_hand_over(propose, &outcome, deadline);
	propose->last = outcome;
	return propose_tell(propose, &outcome);
}

/*
 * Called if this attempt has no result, and the value was proposed before. Reports the outcome as
 * unknown, because the earlier attempt may still succeed.
 */
static int propose_in_doubt(struct propose *propose, const char *why)
{
	const struct paxosnl_outcome o = {
		.result = PAXOSNL_UNKNOWN,
		.client = propose->client,
		.sequence = propose->sequence,
	};
	struct print *p = &propose->ctl->print;

	if (p->json) {
		propose_print_begin(propose, "unknown", &o);
		print_string(p, "why", NULL, why);
		print_end(p);
	}
	return fail_unknown(propose->ctl, "", why, propose->group, o.client, o.sequence,
			    o.sequence);
}

/* Reports what the log shows: the value is applied, or its session is closed. */
static int propose_settled(struct propose *propose)
{
	struct paxosnl_outcome o = {
		.result = propose->fate.applied ? PAXOSNL_CHOSEN : PAXOSNL_NOT_PROPOSED,
		.instance = propose->fate.instance,
		.client = propose->client,
		.sequence = propose->sequence,
	};
	struct print *p = &propose->ctl->print;
	char name[64];

	if (propose->fate.applied)
		return propose_result(propose, &o);
	if (p->json) {
		propose_print_begin(propose, "closed", &o);
		print_number(p, "closed", NULL, propose->fate.session.closed);
		print_end(p);
	}
	fail("%s is not applied and never will be, because instance %" PRIu64 " closed its session; propose the value without client and sequence",
	     propose_name(&o, name), propose->fate.session.closed);
	return EXIT_REFUSED;
}

/*
 * Called if the value is chosen at @instance. Waits until the log shows whether the value is
 * applied.
 */
static int propose_await(struct propose *propose, uint64_t instance)
{
	const int rc = outcome_find(propose->ctl, propose->group, &propose->fate, false,
				    CHOSEN_TIMEOUT);
	char why[80];

	if (rc || fate_is_known(&propose->fate))
		return rc ? : propose_settled(propose);
	snprintf(why, sizeof(why), "instance %" PRIu64 " has not reached this node",
		 instance);
	return propose_in_doubt(propose, why);
}

/* Proposes a value again by Basic Paxos, with its old client and sequence. */
static int propose_doubtful(struct propose *propose)
{
	uint64_t deadline = now_ms() + propose->timeout;
	struct paxosnl_outcome outcome;

	if (paxosnl_propose_again(propose->proposer, propose->client,
				  propose->sequence, propose->value,
				  propose->length, propose->timeout, &outcome))
		return propose_in_doubt(propose, paxosnl_proposer_error(propose->proposer));
	if (outcome.led) {
		propose_hand_over(propose, &outcome, deadline);
		propose->order.sent = true;
		propose->order.session = propose->fate.session;
		return PROPOSE_LED;
	}
	if (outcome.result == PAXOSNL_CHOSEN)
		return propose_await(propose, outcome.instance);
	return propose_in_doubt(propose, outcome.why);
}

/* Reads a line. Returns 1 on success, 0 at the end of the input, and -1 if the line is too long. */
static int propose_line(struct propose *propose, FILE *file)
{
	int c;

	propose->length = 0;
	while ((c = getc_unlocked(file)) != EOF && c != '\n') {
		if (propose->length == PAXOS_VALUE_MAX)
			return -1;
		propose->value[propose->length++] = (char)c;
	}
	/* After a read error or a signal, the line may be incomplete. */
	return c != EOF || (propose->length && !ferror(file));
}

/* Proposes each line as a value, and stops at the first value that is not chosen. */
static int propose_lines(struct propose *propose)
{
	char where[32];
	int rc, more;

	/* Read no further than the current line, because submit.c may have to read the rest. */
	setvbuf(stdin, NULL, _IONBF, 0);
	for (;;) {
		propose->line++;
		more = propose_line(propose, stdin);
		if (more <= 0)
			break;
		rc = propose_one(propose);
		if (rc)
			return rc;
	}
	if (more < 0) {
		snprintf(where, sizeof(where), "line %" PRIu64, propose->line);
		return fail_length(where);
	}
	if (stop_asked()) {
		fail("line %" PRIu64 ": not proposed to \"%s\": interrupted", propose->line,
		     propose->group);
		return EXIT_REFUSED;
	}
	if (ferror(stdin))
		return fail("cannot read standard input: %s", strerror(errno));
	return EXIT_DONE;
}

/* Reads a file, and uses its content as the value. */
static int propose_file(struct propose *propose, const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t length;
	int rc = EXIT_DONE;

	if (fd < 0)
		return fail("cannot open \"%s\": %s", path, strerror(errno));
	propose->length = 0;
	do {
		length = read(fd, propose->value + propose->length,
			      PAXOS_VALUE_MAX + 1 - propose->length);
		if (length > 0)
			propose->length += (size_t)length;
	} while (length > 0);
	if (length < 0)
		rc = fail("cannot read \"%s\": %s", path, strerror(errno));
	else if (propose->length > PAXOS_VALUE_MAX)
		rc = fail_length(path);
	close(fd);
	return rc;
}

/* Parses the argument that gives the values: VALUE, "file PATH", or "-" for standard input. */
static int propose_what(struct propose *propose, int *argc, char ***argv,
			bool *lines)
{
	const char *word;

	if (!*argc)
		return fail("the value for group \"%s\" is missing: expected VALUE, file PATH, or - for lines of standard input",
			    propose->group);
	word = **argv;
	(*argc)--;
	(*argv)++;
	if (!strcmp(word, "-")) {
		*lines = true;
		if (propose->ctl->stdin_taken)
			return fail("\"-\" cannot read values, because standard input has the commands");
		return EXIT_DONE;
	}
	if (!strcmp(word, "file")) {
		if (!*argc)
			return fail("\"file\" needs a path");
		word = **argv;
		(*argc)--;
		(*argv)++;
		return propose_file(propose, word);
	}
	propose->length = strlen(word);
	if (propose->length > PAXOS_VALUE_MAX)
		return fail_length("VALUE");
	memcpy(propose->value, word, propose->length);
	return EXIT_DONE;
}

/*
 * Called if the user asks for Basic Paxos although the group has a leader. Basic Paxos would use a
 * higher ballot than the leader's, and the leader would stop leading. So refuse, and tell the user
 * to add "force".
 */
static int propose_depose(struct propose *propose, const char *word,
			  uint32_t leader)
{
	fail("\"%s\" proposes by Basic Paxos, which would depose node %u, the leader of \"%s\": leave it out, or add \"force\"",
	     word, leader, propose->group);
	return EXIT_REFUSED;
}

/*
 * Proposes by Basic Paxos. If a leader appears, the remaining values go to the leader, unless the
 * user has given "basic" or "instance".
 */
static int propose_basic(struct propose *propose)
{
	int rc = paxosnl_proposer_open(&propose->proposer, propose->group);

	if (rc)
		return fail_open(rc);
	paxosnl_proposer_yield(propose->proposer, propose->yields);
	stop_on_signals();
	paxosnl_proposer_stop_when(propose->proposer, stop_asked);
	if (propose->client)
		rc = propose_doubtful(propose);
	else
		rc = propose->lines ? propose_lines(propose) :
				      propose_one(propose);
	paxosnl_proposer_close(propose->proposer);
	if (rc == PROPOSE_LED)
		rc = submit_values(propose->ctl, &propose->order);
	return rc;
}

static int propose_submit(struct propose *propose)
{
	struct submit_order *order = propose_order(propose);

	if (propose->lines)
		order->value = NULL;
	return submit_values(propose->ctl, order);
}

/*
 * Proposes a value that was proposed before. First read the log, because proposing is pointless in
 * these cases:
 *
 * - The value is applied already.
 * - Its session is closed.
 * - An earlier value of the same client is not applied. Every node would then skip this value.
 */
static int propose_again(struct propose *propose, bool by_leader)
{
	struct paxosnl_session *session = &propose->fate.session;
	char why[160];
	int rc;

	session->client = propose->client;
	propose->fate.sequence = propose->sequence;
	rc = outcome_find(propose->ctl, propose->group, &propose->fate, false, 0);
	if (rc)
		return rc;
	if (fate_is_known(&propose->fate))
		return ctl_flush(propose->ctl,
				 propose_settled(propose));
	if (!session->applied && propose->sequence <= session->read + 1)
		session->applied = session_floor(propose->sequence - 1);
	if (session->applied + 1 != propose->sequence) {
		snprintf(why, sizeof(why),
			 "its client's last applied sequence is %" PRIu64
			 " (up to instance %" PRIu64 "), so this value would be skipped",
			 session->applied, session->read);
		return propose_in_doubt(propose, why);
	}
	if (!by_leader)
		return propose_basic(propose);
	propose_order(propose);
	propose->order.session = *session;
	propose->order.sent = true;
	return submit_values(propose->ctl, &propose->order);
}

/* Refuses arguments that exclude each other. */
static int propose_check(const struct propose *propose, bool basic, bool force)
{
	if (propose->lines && propose->instance)
		return fail("\"instance\" takes one value, not lines");
	if (force && !basic && !propose->instance)
		return fail("\"force\" works only with \"basic\" and \"instance\"");
	if (!propose->client != !propose->sequence)
		return fail("\"client\" and \"sequence\" need each other");
	if (propose->client && propose->lines)
		return fail("\"client\" takes one value, not lines");
	if (propose->client && propose->instance)
		return fail("\"instance\" and \"client\" exclude each other");
	return EXIT_DONE;
}

/*
 * If the log already has the instance that the user asked for, this function stores the instance's
 * value in @outcome and returns true. Proposing is then pointless, because a decision never
 * changes.
 */
static bool propose_find(struct propose *propose, struct paxosnl_outcome *outcome)
{
	struct paxosnl_entry entry;

	if (paxosnl_entry_get(propose->ctl->nl, propose->group, propose->instance, &entry))
		return false;
	*outcome = (struct paxosnl_outcome){
		.result = PAXOSNL_OTHER,
		.instance = propose->instance,
		.chosen = {
			.instance = propose->instance,
			.client = entry.client,
			.sequence = entry.sequence,
			.digest = entry.digest,
			.kind = entry.kind,
		},
	};
	return true;
}

static int propose_run(struct propose *propose, int argc, char **argv)
{
	bool basic = false, force = false, led;
	struct arg args[] = {
		{ "basic", ARG_FLAG, &basic },
		{ "instance", ARG_U64, &propose->instance, false, 1,
		  UINT64_MAX - 1 },
		{ "timeout", ARG_MS, &propose->timeout, false, 1, UINT32_MAX },
		{ "force", ARG_FLAG, &force },
		{ "client", ARG_HEX64, &propose->client },
		{ "sequence", ARG_U64, &propose->sequence, false, 1,
		  UINT64_MAX },
	};
	struct paxosnl_outcome outcome;
	uint32_t leader;
	int rc;

	rc = args_group(&argc, &argv, &propose->group);
	if (!rc)
		rc = propose_what(propose, &argc, &argv, &propose->lines);
	if (!rc)
		rc = args_parse(argc, argv, args, ARRAY_SIZE(args));
	if (!rc)
		rc = propose_check(propose, basic, force);
	if (rc)
		return rc;
	/* Basic Paxos needs netlink, so a value from the service's socket needs a leader. */
	propose->yields = !basic && !propose->instance;
	rc = propose->yields ? ctl_open_group(propose->ctl, propose->group) :
			       ctl_open(propose->ctl);
	if (rc)
		return rc;
	/*
	 * If the output is a closed pipe, SIGPIPE would end the process without a message. Ignore
	 * the signal, so that the tool can print an error that names the value's client and
	 * sequence.
	 */
	signal(SIGPIPE, SIG_IGN);
	print_list_begin(&propose->ctl->print);
	leader = leader_of(propose->ctl, propose->group);
	led = leader || ctl_uses_service(propose->ctl);
	if (propose->instance && propose_find(propose, &outcome))
		rc = propose_other(propose, &outcome);
	else if (leader && !force && (basic || propose->instance))
		rc = propose_depose(propose, basic ? "basic" : "instance",
				    leader);
	else if (propose->client)
		rc = propose_again(propose, led && !basic);
	else if (basic || propose->instance || !led)
		rc = propose_basic(propose);
	else
		rc = propose_submit(propose);
	print_list_end(&propose->ctl->print);
	return rc;
}

static const char usage[] =
	"Usage: paxosctl propose GROUP { VALUE | file PATH | - } [ basic ]\n"
	"                        [ instance N ] [ force ] [ timeout MS ]\n"
	"                        [ client HEX sequence N ]\n"
	"       With \"-\", each line of standard input is a value.\n";

int do_propose(struct ctl *ctl, int argc, char **argv)
{
	struct propose propose = { .ctl = ctl, .timeout = PROPOSE_TIMEOUT };
	int rc;

	if (argc && !strcmp(*argv, "help")) {
		fputs(usage, stdout);
		return EXIT_DONE;
	}
	/* The extra byte lets propose_file() detect a file that is too long. */
	propose.value = malloc(PAXOS_VALUE_MAX + 1);
	if (!propose.value)
		return fail("out of memory");
	rc = propose_run(&propose, argc, argv);
	free(propose.value);
	return rc;
}
