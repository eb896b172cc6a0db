// SPDX-License-Identifier: GPL-2.0
/* A client of gRPC that makes one call at a time, and waits for it. */
#include <errno.h>
#include <netinet/tcp.h>
#include <nghttp2/nghttp2.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "client.h"

#define PATIENCE	30	/* seconds without a byte */
#define FRAME_HEAD	5
#define QUOTED_MAX	300
#define WINDOW		INT32_MAX

struct client {
	const struct endpoint *endpoint;
	const struct url *url;
	const char *user;
	char *password, *token;
	int fd;
	struct tls *tls;
	nghttp2_session *h2;
	struct buffer plain, wire;
	struct buffer request, response;
	ProtobufCMessage *decoded;
	size_t answer_max;	/* bytes; 0 = any */
	bool too_long;
	bool ended;
	int code;		/* -1 = the server has sent none */
	char message[512];
};

static const char *last_advice = "";

void client_advise(const char *advice)
{
	last_advice = advice;
}

static __noreturn void fail(const struct client *c, int status, const char *why)
{
	die(status, "%s: %s%s%s", c->url->text, why, *last_advice ? "\npaxos-kv: " : "",
	    last_advice);
}

static __noreturn void fail_io(const struct client *c)
{
	if (c->tls && errno == EPROTO)
		fail(c, EXIT_FAILED, tls_error(c->tls));
	fail(c, EXIT_NOT_KNOWN, strerror(errno));
}

static int on_header(nghttp2_session *h2, const nghttp2_frame *frame, const uint8_t *name,
		     size_t name_length, const uint8_t *value, size_t value_length, uint8_t flags,
		     void *client)
{
	const struct bytes key = { name, name_length };
	struct client *c = client;

	(void)h2;
	(void)frame;
	(void)flags;
	if (bytes_are(key, "grpc-status"))
		c->code = atoi((const char *)value);
	if (bytes_are(key, "grpc-message"))
		snprintf(c->message, sizeof(c->message), "%.*s", (int)value_length, value);
	return 0;
}

static int on_data(nghttp2_session *h2, uint8_t flags, int32_t stream, const uint8_t *data,
		   size_t length, void *client)
{
	struct client *c = client;

	(void)h2;
	(void)flags;
	(void)stream;
	c->too_long |= c->answer_max && c->response.length + length > c->answer_max;
	if (!c->too_long)
		buffer_add(&c->response, data, length);
	return 0;
}

static int on_close(nghttp2_session *h2, int32_t stream, uint32_t error, void *client)
{
	struct client *c = client;

	(void)h2;
	(void)stream;
	/* paxos-kv ends a read within its answer with these codes. A shorter answer may pass. */
	c->too_long |= c->answer_max &&
		       (error == NGHTTP2_ENHANCE_YOUR_CALM || error == NGHTTP2_REFUSED_STREAM);
	c->ended = true;
	return 0;
}

static ssize_t read_request(nghttp2_session *h2, int32_t stream, uint8_t *to, size_t room,
			    uint32_t *flags, nghttp2_data_source *source, void *client)
{
	struct buffer *request = source->ptr;
	const size_t length = MIN(room, request->length);

	(void)h2;
	(void)stream;
	(void)client;
	memcpy(to, request->data, length);
	buffer_consume(request, length);
	if (!request->length)
		*flags |= NGHTTP2_DATA_FLAG_EOF;
	return (ssize_t)length;
}

static void client_connect(struct client *c)
{
	const struct timeval patience = { PATIENCE };
	struct addrinfo *list = url_resolve(c->url, 0), *a;
	int error = 0;

	for (a = list; a; a = a->ai_next) {
		c->fd = socket(a->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
		setsockopt(c->fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
		setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
		if (!connect(c->fd, a->ai_addr, a->ai_addrlen))
			return freeaddrinfo(list);
		error = errno == EINPROGRESS ? ETIMEDOUT : errno;
		close(c->fd);
	}
	fail(c, EXIT_NOT_KNOWN, strerror(error));
}

static void log_in(struct client *c)
{
	Kv__Login login = KV__LOGIN__INIT;
	const Kv__LoginResponse *r;

	free(c->token);
	c->token = NULL;
	login.name = (char *)c->user;
	login.password = c->password;
	r = client_try(c, "/etcdserverpb.Auth/Authenticate", &login,
		       &kv__login_response__descriptor);
	if (r)
		c->token = text_of("%s", r->token);
	else if (!client_got(c, ERR_LOGINS_OFF) && c->code != CODE_UNIMPLEMENTED)
		client_fail(c, NULL);
}

void client_log_in_like(struct client *c, const struct client *like)
{
	char *password = text_of("%s", like->password);

	free(c->password);
	c->password = password;
	c->user = like->user;
	log_in(c);
}

static char *ask_password(const struct endpoint *e)
{
	char *prompt = text_of("Password of %s at %s: ", e->user, e->url.text);
	char *password = password_read(e->password_file, prompt);

	free(prompt);
	return password;
}

struct client *client_open(const struct endpoint *e)
{
	const nghttp2_settings_entry window = { NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, WINDOW };
	struct client *c = allocate(sizeof(*c));
	nghttp2_session_callbacks *callbacks;

	c->endpoint = e;
	c->url = &e->url;
	c->user = e->user;
	c->password = e->user ? ask_password(e) : NULL;
	if (e->url.tls && !tls_load(&e->files))
		exit(EXIT_FAILED);
	client_connect(c);
	c->tls = e->url.tls ? tls_connect(c->fd, &c->wire, e->url.host) : NULL;
	if (nghttp2_session_callbacks_new(&callbacks))
		die(EXIT_FAILED, "no memory for HTTP/2");
	nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
	nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
	if (nghttp2_session_client_new(&c->h2, callbacks, c) ||
	    nghttp2_submit_settings(c->h2, 0, &window, 1) ||
	    nghttp2_session_set_local_window_size(c->h2, 0, 0, WINDOW))
		die(EXIT_FAILED, "no memory for HTTP/2");
	nghttp2_session_callbacks_del(callbacks);
	if (e->user)
		log_in(c);
	return c;
}

void client_close(struct client *c)
{
	protobuf_c_message_free_unpacked(c->decoded, NULL);
	nghttp2_session_del(c->h2);
	tls_close(c->tls);
	close(c->fd);
	buffer_free(&c->plain);
	buffer_free(&c->wire);
	buffer_free(&c->request);
	buffer_free(&c->response);
	free(c->password);
	free(c->token);
	free(c);
}

static void send_all(struct client *c)
{
	const uint8_t *data;
	ssize_t n;

	while ((n = nghttp2_session_mem_send(c->h2, &data)) > 0)
		buffer_add(c->tls ? &c->plain : &c->wire, data, (size_t)n);
	if (c->tls && tls_write(c->tls, &c->plain) && errno != EAGAIN)
		fail_io(c);
	while (c->wire.length) {
		n = send(c->fd, c->wire.data, c->wire.length, MSG_NOSIGNAL);
		if (n < 0)
			fail_io(c);
		buffer_consume(&c->wire, (size_t)n);
	}
}

static void receive(struct client *c)
{
	struct pollfd readable = { c->fd, POLLIN };
	uint8_t in[64 * KIB];
	ssize_t n;

	if (!poll(&readable, 1, PATIENCE * 1000))
		fail(c, EXIT_NOT_KNOWN, "no answer");
	n = c->tls ? tls_read(c->tls, in, sizeof(in)) : recv(c->fd, in, sizeof(in), MSG_DONTWAIT);
	if (n < 0 && errno != EAGAIN)
		fail_io(c);
	if (!n)
		fail(c, EXIT_NOT_KNOWN, "the server has closed the connection; does it expect TLS?");
	if (n > 0 && nghttp2_session_mem_recv(c->h2, in, (size_t)n) < 0)
		fail(c, EXIT_FAILED, "the server does not speak HTTP/2");
}

static nghttp2_nv line(const char *name, const char *value)
{
	return (nghttp2_nv){ (uint8_t *)name, (uint8_t *)value, strlen(name), strlen(value) };
}

static void exchange(struct client *c, const char *path, const void *request)
{
	const nghttp2_data_provider body = { { .ptr = &c->request }, read_request };
	const nghttp2_nv lines[] = {
		line(":method", "POST"), line(":scheme", c->tls ? "https" : "http"),
		line(":path", path), line(":authority", strstr(c->url->text, "//") + 2),
		line("content-type", "application/grpc"), line("te", "trailers"),
		line("token", c->token ? : ""),
	};

	buffer_clear(&c->request);
	buffer_extend(&c->request, FRAME_HEAD);
	wire_pack(&c->request, request);
	number_put(c->request.data, c->request.length - FRAME_HEAD, FRAME_HEAD);
	buffer_clear(&c->response);
	c->too_long = false;
	c->ended = false;
	c->code = -1;
	c->message[0] = '\0';
	if (nghttp2_submit_request(c->h2, NULL, lines, ARRAY_SIZE(lines) - !c->token, &body,
				   NULL) < 0)
		fail(c, EXIT_NOT_KNOWN, "the server takes no more calls");
	for (send_all(c); !c->ended; send_all(c))
		receive(c);
	if (c->too_long) {
		c->code = CODE_EXHAUSTED;
		snprintf(c->message, sizeof(c->message), "%s", error_text(ERR_LONG_ANSWER));
	}
	if (c->code < 0)
		fail(c, EXIT_NOT_KNOWN, "the answer is not one of gRPC");
}

void client_limit_answers(struct client *c, size_t bytes)
{
	c->answer_max = bytes;
}

enum code client_code(const struct client *c)
{
	return (enum code)c->code;
}

const char *client_message(const struct client *c)
{
	return c->message;
}

bool client_got(const struct client *c, enum error error)
{
	return !strcmp(c->message, error_text(error));
}

void client_fail(const struct client *c, const char *why)
{
	if (!why && client_got(c, ERR_NO_SPACE))
		why = "the quota is too low: raise it with \"paxos-kv --set quota=SIZE\"";
	if (!why && client_got(c, ERR_USER_EMPTY))
		why = text_of("the server requires a login: add \"%s root\"",
			      c->endpoint->user_option);
	fail(c, c->code == CODE_UNAVAILABLE ? EXIT_NOT_KNOWN : EXIT_REFUSED, why ? : c->message);
}

const char *client_password(const struct client *c, const char *user)
{
	return c->token ? client_given_password(c, user) : NULL;
}

const char *client_given_password(const struct client *c, const char *user)
{
	return c->user && !strcmp(user, c->user) ? c->password : NULL;
}

const char *client_user(const struct client *c)
{
	return c->user;
}

void *client_keep(struct client *c)
{
	void *response = c->decoded;

	c->decoded = NULL;
	return response;
}

void response_free(void *response)
{
	protobuf_c_message_free_unpacked(response, NULL);
}

char *quoted(struct bytes b)
{
	struct buffer text = { NULL };
	size_t i;

	buffer_add_text(&text, "\"");
	for (i = 0; i < MIN(b.length, QUOTED_MAX); i++)
		if (b.data[i] < ' ' || b.data[i] > '~' || strchr("\"\\", b.data[i]))
			buffer_print(&text, "\\x%02x", b.data[i]);
		else
			buffer_add(&text, &b.data[i], 1);
	buffer_print(&text, "\"%s%c", i < b.length ? "..." : "", 0);
	return (char *)text.data;
}

/* A long import outlasts its token. etcd also ends some tokens at each change of a role. */
static bool needs_new_token(const struct client *c)
{
	return c->token && (client_got(c, ERR_TOKEN) ||
			    !strcmp(c->message, "etcdserver: revision of auth store is old"));
}

void *client_try(struct client *c, const char *path, const void *request,
		 const ProtobufCMessageDescriptor *gives)
{
	/* The request may point into the last response. */
	ProtobufCMessage *last = c->decoded;

	c->decoded = NULL;
	exchange(c, path, request);
	if (needs_new_token(c)) {
		log_in(c);
		exchange(c, path, request);
	}
	protobuf_c_message_free_unpacked(last, NULL);
	if (c->code)
		return NULL;
	protobuf_c_message_free_unpacked(c->decoded, NULL);
	c->decoded = c->response.length < FRAME_HEAD ? NULL :
		     protobuf_c_message_unpack(gives, NULL, c->response.length - FRAME_HEAD,
					       c->response.data + FRAME_HEAD);
	/* Each response begins with its header. */
	if (!c->decoded || !((Kv__HeaderResponse *)c->decoded)->header)
		fail(c, EXIT_FAILED, "the answer is malformed");
	return c->decoded;
}

void *client_call(struct client *c, const char *path, const void *request,
		  const ProtobufCMessageDescriptor *gives)
{
	void *response = client_try(c, path, request, gives);

	if (!response)
		client_fail(c, NULL);
	return response;
}
