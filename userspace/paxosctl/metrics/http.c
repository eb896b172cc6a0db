// SPDX-License-Identifier: GPL-2.0
/* Serves the metrics over HTTP, in one thread that never waits for a client. */
#include <dlfcn.h>
#include <errno.h>
#include <microhttpd.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "metrics.h"
#include "util/confine.h"

#define CLIENTS		16	/* a further client replaces the oldest one */
#define IDLE_S		10	/* a client that is silent for this long is dropped */
#define TEXT_FORMAT	"text/plain; version=0.0.4; charset=utf-8"

/*
 * libmicrohttpd brings GnuTLS and eight further libraries. If the tool were linked with it, every
 * command would load them, and every candidate would lock them into memory.
 */
#define LIBRARY		"libmicrohttpd.so.12"

static struct {
	typeof(MHD_start_daemon) *start_daemon;
	typeof(MHD_get_daemon_info) *get_daemon_info;
	typeof(MHD_get_timeout) *get_timeout;
	typeof(MHD_run) *run;
	typeof(MHD_stop_daemon) *stop_daemon;
	typeof(MHD_get_connection_info) *get_connection_info;
	typeof(MHD_create_response_from_buffer) *create_response_from_buffer;
	typeof(MHD_add_response_header) *add_response_header;
	typeof(MHD_queue_response) *queue_response;
	typeof(MHD_destroy_response) *destroy_response;
} mhd;

#define LOAD(library, name)	(mhd.name = dlsym(library, "MHD_" #name))

/* The sockets of the clients, the oldest first. */
struct clients {
	int fd[CLIENTS];
	size_t count;
};

int metrics_parse(const char *text, struct paxosnl_address *address)
{
	if (!address_parse(text, address))
		return fail("invalid ADDR:PORT \"%s\": expected IP:PORT, such as 10.0.0.1:9577",
			    text);
	if (address->port == PAXOS_DEFAULT_PORT)
		return fail("the metrics need a port other than %u, as in 10.0.0.1:9577",
			    PAXOS_DEFAULT_PORT);
	return EXIT_DONE;
}

/* The service's main process must not call this, because its jobs would inherit the libraries. */
static int http_load(void)
{
	void *library = dlopen(LIBRARY, RTLD_NOW);

	if (library && LOAD(library, start_daemon) && LOAD(library, get_daemon_info) &&
	    LOAD(library, get_timeout) && LOAD(library, run) &&
	    LOAD(library, stop_daemon) && LOAD(library, get_connection_info) &&
	    LOAD(library, create_response_from_buffer) && LOAD(library, add_response_header) &&
	    LOAD(library, queue_response) && LOAD(library, destroy_response))
		return EXIT_DONE;
	return fail("cannot serve metrics, install the package with " LIBRARY ": %s", dlerror());
}

static void clients_remove(struct clients *c, size_t i)
{
	memmove(&c->fd[i], &c->fd[i + 1], (--c->count - i) * sizeof(*c->fd));
}

/* With a mere limit, a few clients that send or read slowly would lock out all others. */
static void http_track(void *data, struct MHD_Connection *connection, void **context,
		       enum MHD_ConnectionNotificationCode code)
{
	const int fd =
		mhd.get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
	struct clients *c = data;
	size_t i;

	(void)context;
	if (code == MHD_CONNECTION_NOTIFY_CLOSED) {
		for (i = 0; i < c->count; i++)
			if (c->fd[i] == fd)
				clients_remove(c, i);
		return;
	}
	if (c->count == CLIENTS) {
		shutdown(c->fd[0], SHUT_RDWR);
		clients_remove(c, 0);
	}
	c->fd[c->count++] = fd;
}

/* Each request opens a handle of its own, because the module may have been reloaded. */
static unsigned int http_print_metrics(FILE *body)
{
	struct paxosnl *nl;
	int rc = module_is_loaded() ? paxosnl_open(&nl) : -ENOENT;

	if (rc) {
		fprintf(body, "%s\n", rc == -ENOENT ? "the kernel module is not loaded" :
			strerror(-rc));
		return MHD_HTTP_SERVICE_UNAVAILABLE;
	}
	rc = metrics_print(nl, NULL, body);
	if (rc)
		fprintf(body, "cannot read the metrics: %s\n", strerror(-rc));
	paxosnl_close(nl);
	return rc ? MHD_HTTP_SERVICE_UNAVAILABLE : MHD_HTTP_OK;
}

static unsigned int http_print(FILE *body, const char *method, const char *path)
{
	const bool reads = !strcmp(method, "GET") || !strcmp(method, "HEAD");

	if (reads && !strcmp(path, "/metrics"))
		return http_print_metrics(body);
	fputs("try GET /metrics\n", body);
	return reads ? MHD_HTTP_NOT_FOUND : MHD_HTTP_METHOD_NOT_ALLOWED;
}

static enum MHD_Result http_answer(void *data, struct MHD_Connection *connection, const char *path,
				   const char *method, const char *version, const char *upload,
				   size_t *upload_size, void **context)
{
	struct MHD_Response *response = NULL;
	enum MHD_Result result = MHD_NO;
	unsigned int status;
	char *text = NULL;
	size_t length;
	FILE *body = open_memstream(&text, &length);
	bool complete;

	(void)data, (void)version, (void)upload, (void)upload_size, (void)context;
	if (!body)
		return MHD_NO;
	status = http_print(body, method, path);
	complete = !ferror(body);
	if (!fclose(body) && complete)
		response = mhd.create_response_from_buffer(length, text, MHD_RESPMEM_MUST_COPY);
	free(text);
	if (!response)
		return MHD_NO;
	/* A connection that stayed open between two scrapes would become the oldest. */
	if (mhd.add_response_header(response, "Connection", "close") &&
	    mhd.add_response_header(response, "Allow", "GET, HEAD") &&
	    mhd.add_response_header(response, "Content-Type", TEXT_FORMAT))
		result = mhd.queue_response(connection, status, response);
	mhd.destroy_response(response);
	return result;
}

/* Returns the listening socket, or a negative errno. */
static int http_listen(const struct paxosnl_address *address)
{
	const struct sockaddr_in v4 = { AF_INET, htons(address->port), address->v4 };
	const struct sockaddr_in6 v6 = { AF_INET6, htons(address->port), 0, address->v6 };
	const int fd = socket(address->family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	int error;

	if (fd < 0)
		return -errno;
	if (!setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int)) &&
	    !(address->family == AF_INET ? bind(fd, &v4, sizeof(v4)) : bind(fd, &v6, sizeof(v6))) &&
	    !listen(fd, SOMAXCONN))
		return fd;
	error = errno;
	close(fd);
	return -error;
}

/* Waits for up to a second. The libmicrohttpd of RHEL 9 lacks MHD_run_wait(). */
static bool http_run(struct MHD_Daemon *daemon)
{
	const union MHD_DaemonInfo *info = mhd.get_daemon_info(daemon, MHD_DAEMON_INFO_EPOLL_FD);
	struct pollfd ready = { info->epoll_fd, POLLIN };
	unsigned long long ms;

	if (!mhd.get_timeout(daemon, &ms) || ms > 1000)
		ms = 1000;
	return (poll(&ready, 1, (int)ms) >= 0 || errno == EINTR) && mhd.run(daemon);
}

int metrics_serve(struct ctl *ctl, const char *given)
{
	struct clients clients = { .count = 0 };
	struct paxosnl_address address;
	int fd, rc = metrics_parse(given, &address) ? : http_load();
	struct MHD_Daemon *daemon;
	char text[ADDRESS_MAX];

	if (rc)
		return rc;
	address_format(&address, text);
	fd = http_listen(&address);
	if (fd < 0)
		return fail("cannot serve metrics at %s: %s", text, strerror(-fd));
	rc = confine_to_reports();
	if (rc)
		return rc;
	/* A replaced client counts towards the library's limit until the library has closed it. */
	daemon = mhd.start_daemon(MHD_USE_EPOLL, 0, NULL, NULL, http_answer, NULL,
				  MHD_OPTION_LISTEN_SOCKET, fd,
				  MHD_OPTION_CONNECTION_LIMIT, 2 * CLIENTS,
				  MHD_OPTION_CONNECTION_TIMEOUT, IDLE_S,
				  MHD_OPTION_NOTIFY_CONNECTION, http_track, &clients,
				  MHD_OPTION_END);
	if (!daemon)
		return fail("cannot serve metrics at %s: %s", text, strerror(errno));
	stop_on_signals();
	note(ctl, "serving metrics at http://%s/metrics", text);
	while (!stop_asked() && !rc)
		if (!http_run(daemon))
			rc = fail("cannot serve metrics at %s: %s", text, strerror(errno));
	mhd.stop_daemon(daemon);
	return rc;
}
