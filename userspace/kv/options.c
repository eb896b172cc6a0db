// SPDX-License-Identifier: GPL-2.0
/* The command line. */
#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "options.h"

#define DEFAULT_URL	"http://127.0.0.1:2379"
#define TOKEN_IDLE	3600
#define ETCD_VERSION	"3.5.24"	/* the least that kubeadm 1.34 takes */
#define CLIENT		(SET | SHOW | IMPORT | DROP_IMPORT | EXPORT)

static const char usage[] =
	"usage: paxos-kv [OPTION...] GROUP\n"
	"       paxos-kv --show [CLIENT]\n"
	"       paxos-kv --set { quota=SIZE | history=REVISIONS | revisions=short|long } [CLIENT]\n"
	"       paxos-kv --import URL [SOURCE] [CLIENT]\n"
	"       paxos-kv --import FILE [--skip-hash-check] [CLIENT]\n"
	"       paxos-kv --drop-import [CLIENT]\n"
	"       paxos-kv --export URL [--lower-revision] [TARGET] [CLIENT]\n"
	"       paxos-kv --check FILE [--skip-hash-check]\n"
	"       paxos-kv --reset-root GROUP [--password-file FILE]\n"
	"       paxos-kv --winner GROUP\n"
	"       paxos-kv --keep-ports GROUP\n"
	"\n"
	"Serve etcd's v3 API from a group, or send a command to a running server.\n"
	"\n"
	"  --listen URL                 up to 8 times; default " DEFAULT_URL "\n"
	"  --listen-failover URL        like --listen, but without a quorum the server sends even\n"
	"                               loopback clients of gRPC to their other endpoints\n"
	"  --advertise URL              for MemberList; default: the last --listen\n"
	"  --name NAME                  for MemberList; default: the host's name\n"
	"  --data DIR                   default /var/lib/paxos-kv/GROUP\n"
	"  --cert FILE --key FILE       for https; renewed files are taken at once\n"
	"  --ca FILE                    clients of https need a certificate of this authority\n"
	"  --crl FILE                   refuse the certificates that this list revokes\n"
	"  --insecure                   let in all users and hosts while logins are off, and\n"
	"                               other hosts without https\n"
	"  --max-connections N          default 8192\n"
	"  --progress-interval SECONDS  for watches with progress_notify; default 600\n"
	"  --token-idle SECONDS         for which a login lasts after its last use; default 3600\n"
	"  --token-ttl SECONDS          for which a login lasts, whether it is used or not\n"
	"  --etcd-version X.Y.Z         the version that clients see; default " ETCD_VERSION "\n"
	"\n"
	"CLIENT is [--endpoint URL] [--ca FILE] [--cert FILE --key FILE]\n"
	"          [--user NAME [--password-file FILE]].\n"
	"SOURCE is [--from-ca FILE] [--from-cert FILE --from-key FILE]\n"
	"          [--from-user NAME [--from-password-file FILE]].\n"
	"TARGET is [--to-ca FILE] [--to-cert FILE --to-key FILE]\n"
	"          [--to-user NAME [--to-password-file FILE]].\n"
	"Without its file, a password is asked for. The file - is the standard input.\n";

enum id {
	O_LISTEN, O_ADVERTISE, O_NAME, O_DATA, O_INSECURE, O_CONNECTIONS, O_PROGRESS, O_ETCD,
	O_TOKEN_TTL, O_TOKEN_IDLE, O_FAILOVER, O_CRL,
	O_CERT, O_KEY, O_CA, O_ENDPOINT, O_FROM_CERT, O_FROM_KEY, O_FROM_CA,
	O_USER, O_PASSWORD, O_FROM_USER, O_FROM_PASSWORD,
	O_TO_CERT, O_TO_KEY, O_TO_CA, O_TO_USER, O_TO_PASSWORD, O_SKIP_HASH,
	O_LOWER_REVISION,
	O_SET, O_SHOW, O_IMPORT, O_DROP_IMPORT, O_EXPORT, O_RESET_ROOT, O_CHECK, O_KEEP_PORTS,
	O_WINNER, O_HELP, O_VERSION, OPTIONS,
};

static const struct {
	const char *name;
	bool has_value;
	unsigned int tasks;
} known[OPTIONS] = {
	[O_LISTEN] = { "listen", true, SERVE },
	[O_FAILOVER] = { "listen-failover", true, SERVE },
	[O_ADVERTISE] = { "advertise", true, SERVE },
	[O_NAME] = { "name", true, SERVE },
	[O_DATA] = { "data", true, SERVE },
	[O_INSECURE] = { "insecure", false, SERVE },
	[O_CONNECTIONS] = { "max-connections", true, SERVE },
	[O_PROGRESS] = { "progress-interval", true, SERVE },
	[O_ETCD] = { "etcd-version", true, SERVE },
	[O_TOKEN_TTL] = { "token-ttl", true, SERVE },
	[O_TOKEN_IDLE] = { "token-idle", true, SERVE },
	[O_CERT] = { "cert", true, SERVE | CLIENT },
	[O_KEY] = { "key", true, SERVE | CLIENT },
	[O_CA] = { "ca", true, SERVE | CLIENT },
	[O_CRL] = { "crl", true, SERVE },
	[O_ENDPOINT] = { "endpoint", true, CLIENT },
	[O_FROM_CERT] = { "from-cert", true, IMPORT },
	[O_FROM_KEY] = { "from-key", true, IMPORT },
	[O_FROM_CA] = { "from-ca", true, IMPORT },
	[O_USER] = { "user", true, CLIENT },
	[O_PASSWORD] = { "password-file", true, CLIENT | RESET_ROOT },
	[O_FROM_USER] = { "from-user", true, IMPORT },
	[O_FROM_PASSWORD] = { "from-password-file", true, IMPORT },
	[O_TO_CERT] = { "to-cert", true, EXPORT },
	[O_TO_KEY] = { "to-key", true, EXPORT },
	[O_TO_CA] = { "to-ca", true, EXPORT },
	[O_TO_USER] = { "to-user", true, EXPORT },
	[O_TO_PASSWORD] = { "to-password-file", true, EXPORT },
	[O_SKIP_HASH] = { "skip-hash-check", false, IMPORT | CHECK },
	[O_LOWER_REVISION] = { "lower-revision", false, EXPORT },
	[O_SET] = { "set", true, SET },
	[O_SHOW] = { "show", false, SHOW },
	[O_IMPORT] = { "import", true, IMPORT },
	[O_DROP_IMPORT] = { "drop-import", false, DROP_IMPORT },
	[O_EXPORT] = { "export", true, EXPORT },
	[O_RESET_ROOT] = { "reset-root", true, RESET_ROOT },
	[O_CHECK] = { "check", true, CHECK },
	[O_KEEP_PORTS] = { "keep-ports", true, KEEP_PORTS },
	[O_WINNER] = { "winner", true, WINNER },
	[O_HELP] = { "help" },
	[O_VERSION] = { "version" },
};

static int64_t number_of(const char *name, const char *text, int64_t min, int64_t max, bool size)
{
	static const char units[] = "KMG";
	const char *unit;
	int64_t number;
	char *end;

	errno = 0;
	number = strtoll(text, &end, 10);
	unit = size && *end ? strchr(units, *end) : NULL;
	if (unit && number >= 0 && number <= INT32_MAX) {
		number <<= 10 * (unit - units + 1);
		end++;
	}
	if (isdigit((unsigned char)*text) && !errno && !*end && number >= min && number <= max)
		return number;
	die(EXIT_FAILED, "invalid %s \"%s\": expected %" PRId64 "%s to %" PRId64 "%s", name, text,
	    size ? min >> 20 : min, size ? "M" : "", size ? max >> 20 : max,
	    size ? "M, with the unit K, M or G" : "");
}

static void parse_setting(Kv__Settings *s, const char *text)
{
	const char *value = strchr(text, '=');
	const struct bytes name = { (const uint8_t *)text, value ? (size_t)(value - text) : 0 };

	kv__settings__init(s);
	if (bytes_are(name, "quota")) {
		s->is_case = KV__SETTINGS__IS_QUOTA;
		s->quota = number_of("quota", value + 1, QUOTA_MIN, QUOTA_MAX, true);
	} else if (bytes_are(name, "history")) {
		s->is_case = KV__SETTINGS__IS_HISTORY;
		s->history = number_of("history", value + 1, 0, INT32_MAX, false);
	} else if (!strcmp(text, "revisions=short") || !strcmp(text, "revisions=long")) {
		s->is_case = KV__SETTINGS__IS_SHORT_REVISIONS;
		s->short_revisions = !strcmp(text, "revisions=short");
	} else {
		die(EXIT_FAILED,
		    "invalid --set \"%s\": expected quota=SIZE, history=REVISIONS, revisions=short or revisions=long",
		    text);
	}
}

static void add_listener(struct options *o, const char *url, bool fails_over)
{
	o->fails_over[o->listeners] = fails_over;
	url_parse(&o->listen[o->listeners++], fails_over ? "--listen-failover" : "--listen", url);
}

/* Sets @given to the value of each option, or to "" if it has none. */
static void read_options(struct options *o, const char **given, int argc, char **argv)
{
	struct option list[OPTIONS + 1] = { { NULL } };
	int id;

	for (id = 0; id < OPTIONS; id++)
		list[id] = (struct option){ known[id].name, known[id].has_value, NULL, id };
	opterr = 0;
	while ((id = getopt_long(argc, argv, ":", list, NULL)) >= 0) {
		const bool listens = id == O_LISTEN || id == O_FAILOVER;

		if (id >= OPTIONS)
			die(EXIT_FAILED, "%s \"%.*s\": see paxos-kv --help",
			    id == ':' ? "no value after" : "invalid option",
			    (int)strcspn(argv[optind - 1], "="), argv[optind - 1]);
		if (id == O_HELP || id == O_VERSION) {
			fputs(id == O_HELP ? usage : "paxos-kv " PAXOS_VERSION "\n", stdout);
			exit(EXIT_DONE);
		}
		if (listens ? o->listeners == LISTENERS_MAX : !!given[id])
			die(EXIT_FAILED, "--%s is given too often", known[id].name);
		if (known[id].has_value && !*optarg)
			die(EXIT_FAILED, "the value of --%s is empty", known[id].name);
		given[id] = optarg ? : "";
		if (listens)
			add_listener(o, optarg, id == O_FAILOVER);
		if (id >= O_SET)
			o->task = known[id].tasks;
	}
}

static struct tls_files files_of(const char *const *given, enum id cert, bool tls)
{
	const struct tls_files files = { given[cert], given[cert + 1], given[cert + 2] };

	if (!files.cert != !files.key)
		die(EXIT_FAILED, "--%s and --%s need each other", known[cert].name,
		    known[cert + 1].name);
	if (!tls && (files.cert || files.ca))
		die(EXIT_FAILED, "--%s needs a URL with https",
		    known[files.cert ? cert : cert + 2].name);
	return files;
}

static void parse_login(struct endpoint *e, const char *const *given, enum id user)
{
	e->user = given[user];
	e->password_file = given[user + 1];
	e->user_option = user == O_USER ? "--user" : user == O_TO_USER ? "--to-user" :
			 "--from-user";
	if (e->password_file && !e->user)
		die(EXIT_FAILED, "--%s needs %s", known[user + 1].name, e->user_option);
	if (e->user && strchr(e->user, ':'))
		die(EXIT_FAILED, "%s takes no password, since all users could see it: use --%s",
		    e->user_option, known[user + 1].name);
}

static void check_name(const char *name)
{
	const char *c = name;

	while (*c >= ' ' && *c <= '~')
		c++;
	if (*c || strlen(name) > SERVER_TEXT_MAX)
		die(EXIT_FAILED, "invalid --name \"%s\": expected at most %d characters of ASCII",
		    name, SERVER_TEXT_MAX);
}

static const char *version_of(const char *text)
{
	int end = 0;

	if (sscanf(text, "%*4[0-9].%*4[0-9].%*4[0-9]%n", &end) < 0 || text[end])
		die(EXIT_FAILED, "invalid --etcd-version \"%s\": expected X.Y.Z", text);
	return text;
}

static uint64_t interval_of(const char *text)
{
	char *end;
	const double seconds = strtod(text, &end);

	if (*end || text[strspn(text, "0123456789.")] || seconds < 0.1 || seconds > 86400)
		die(EXIT_FAILED, "invalid --progress-interval \"%s\": expected 0.1 to 86400", text);
	return (uint64_t)(seconds * SECOND);
}

static uint64_t seconds_of(const char *name, const char *text)
{
	return text ? (uint64_t)number_of(name, text, 1, INT32_MAX, false) : 0;
}

static void parse_server(struct options *o, const char *const *given)
{
	struct url advertised;
	bool tls = false;
	size_t i;

	if (!o->listeners)
		add_listener(o, DEFAULT_URL, false);
	for (i = 0; i < o->listeners; i++)
		tls |= o->listen[i].tls;
	o->to.files = files_of(given, O_CERT, tls);
	if (tls && !given[O_CERT])
		die(EXIT_FAILED, "a URL with https needs --cert and --key");
	if (given[O_CRL] && !given[O_CA])
		die(EXIT_FAILED, "--crl needs --ca");
	o->to.files.crl = given[O_CRL];
	if (given[O_ADVERTISE])
		url_parse(&advertised, "--advertise", given[O_ADVERTISE]);
	if (given[O_NAME])
		check_name(given[O_NAME]);
	o->server.url = given[O_ADVERTISE];
	o->server.name = given[O_NAME];
	o->server.data = given[O_DATA];
	o->server.version = version_of(given[O_ETCD] ? : ETCD_VERSION);
	o->server.token_ttl = seconds_of("--token-ttl", given[O_TOKEN_TTL]);
	o->server.token_idle = seconds_of("--token-idle", given[O_TOKEN_IDLE]);
	if (!given[O_TOKEN_TTL] && !given[O_TOKEN_IDLE])
		o->server.token_idle = TOKEN_IDLE;
	o->insecure = given[O_INSECURE];
	o->connections = SEATS_DEFAULT;
	if (given[O_CONNECTIONS])
		o->connections = (unsigned int)number_of("--max-connections", given[O_CONNECTIONS],
							 1, SEATS_MAX, false);
	o->server.progress_interval = interval_of(given[O_PROGRESS] ? : "600");
}

void options_parse(struct options *o, int argc, char **argv)
{
	const char *given[OPTIONS] = { NULL };
	int id;

	*o = (struct options){ .task = SERVE };
	read_options(o, given, argc, argv);
	for (id = 0; id < OPTIONS; id++)
		if (given[id] && !(known[id].tasks & o->task))
			die(EXIT_FAILED, "--%s does not go with this command: see paxos-kv --help",
			    known[id].name);
	if (o->task == SERVE && optind == argc)
		die(EXIT_FAILED, "GROUP is missing: see paxos-kv --help");
	if (argc - optind > (o->task == SERVE ? 1 : 0))
		die(EXIT_FAILED, "unexpected argument \"%s\": see paxos-kv --help", argv[argc - 1]);
	if (o->task == SERVE) {
		o->server.group = argv[optind];
		return parse_server(o, given);
	}
	if (o->task == KEEP_PORTS || o->task == WINNER) {
		o->server.group = given[O_KEEP_PORTS] ? : given[O_WINNER];
		return;
	}
	o->file.skips_hash = given[O_SKIP_HASH];
	if (o->task == CHECK) {
		o->file.path = given[O_CHECK];
		return;
	}
	if (o->task == RESET_ROOT) {
		o->server.group = given[O_RESET_ROOT];
		o->to.password_file = given[O_PASSWORD];
		return;
	}
	parse_login(&o->to, given, O_USER);
	url_parse(&o->to.url, "--endpoint", given[O_ENDPOINT] ? : DEFAULT_URL);
	o->to.files = files_of(given, O_CERT, o->to.url.tls);
	if (o->task == SET)
		parse_setting(&o->settings, given[O_SET]);
	if (o->task == EXPORT) {
		url_parse(&o->target.url, "--export", given[O_EXPORT]);
		o->target.files = files_of(given, O_TO_CERT, o->target.url.tls);
		parse_login(&o->target, given, O_TO_USER);
		o->lowers_revision = given[O_LOWER_REVISION];
	}
	if (o->task == IMPORT) {
		if (strstr(given[O_IMPORT], "://"))
			url_parse(&o->from.url, "--import", given[O_IMPORT]);
		else
			o->file.path = given[O_IMPORT];
		o->from.files = files_of(given, O_FROM_CERT, o->from.url.tls);
		parse_login(&o->from, given, O_FROM_USER);
		if (!o->file.path && o->file.skips_hash)
			die(EXIT_FAILED, "--skip-hash-check needs a file to import from");
		if (o->file.path && o->from.user)
			die(EXIT_FAILED, "--from-user needs a URL to import from");
	}
}
