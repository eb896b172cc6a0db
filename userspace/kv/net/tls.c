// SPDX-License-Identifier: GPL-2.0
/* TLS, with GnuTLS. */
#include <errno.h>
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <arpa/inet.h>
#include <stdlib.h>
#include <time.h>

#include "tls.h"

/* The last word does for this side's certificate what ignore_key_usage() does for the peer's. */
#define PRIORITIES	"-VERS-TLS1.0:-VERS-TLS1.1:%DEBUG_ALLOW_KEY_USAGE_VIOLATIONS"

/* Sessions keep the credentials with which they began. */
struct credentials {
	gnutls_certificate_credentials_t gnutls;
	time_t begins, ends;
	bool has_authority;
	unsigned int users;
};

struct tls {
	gnutls_session_t session;
	struct credentials *credentials;
	struct buffer *out;
	char *peer_name;
	int fd;
	int error;	/* of GnuTLS */
	bool established;
	bool serves;
};

static struct credentials *latest;
static struct credentials *upcoming;	/* replace these once they are valid */

static void credentials_put(struct credentials *c)
{
	if (!c || --c->users)
		return;
	gnutls_certificate_free_credentials(c->gnutls);
	free(c);
}

/* The caller frees @pem. */
static bool read_file(const char *what, const char *path, gnutls_datum_t *pem)
{
	if (!gnutls_load_file(path, pem))
		return true;
	say("cannot read the %s %s: %m", what, path);
	return false;
}

static bool read_dates(struct credentials *c, const char *path, const gnutls_datum_t *pem)
{
	gnutls_x509_crt_t *chain;
	unsigned int length;
	const int rc = gnutls_x509_crt_list_import2(&chain, &length, pem, GNUTLS_X509_FMT_PEM, 0);

	if (rc < 0) {
		say("cannot use the certificate %s, which must be in PEM: %s", path,
		    gnutls_strerror(rc));
		return false;
	}
	c->begins = gnutls_x509_crt_get_activation_time(chain[0]);
	c->ends = gnutls_x509_crt_get_expiration_time(chain[0]);
	while (length--)
		gnutls_x509_crt_deinit(chain[length]);
	gnutls_free(chain);
	return true;
}

static bool read_identity(struct credentials *c, const struct tls_files *files)
{
	gnutls_datum_t cert = { NULL }, key = { NULL };
	int rc = -1;

	if (read_file("certificate", files->cert, &cert) && read_dates(c, files->cert, &cert) &&
	    read_file("key", files->key, &key)) {
		rc = gnutls_certificate_set_x509_key_mem(c->gnutls, &cert, &key,
							 GNUTLS_X509_FMT_PEM);
		if (rc == GNUTLS_E_CERTIFICATE_KEY_MISMATCH)
			say("the key %s does not belong to the first certificate in %s", files->key,
			    files->cert);
		else if (rc < 0)
			say("cannot use the key %s, which must be in PEM without a password: %s",
			    files->key, gnutls_strerror(rc));
		explicit_bzero(key.data, key.size);
	}
	gnutls_free(cert.data);
	gnutls_free(key.data);
	if (rc < 0)
		return false;
	if (c->begins > time(NULL))
		say("the certificate %s is valid only in %.0f s", files->cert,
		    difftime(c->begins, time(NULL)));
	if (c->ends >= time(NULL))
		return true;
	say("the certificate %s has expired", files->cert);
	/* At the start there is no better one, and other listeners may not need it. */
	return !latest;
}

static bool read_authority(struct credentials *c, const char *path)
{
	gnutls_datum_t pem;
	int rc;

	if (!read_file("authority", path, &pem))
		return false;
	c->has_authority = true;
	rc = gnutls_certificate_set_x509_trust_mem(c->gnutls, &pem, GNUTLS_X509_FMT_PEM);
	gnutls_free(pem.data);
	if (rc <= 0)
		say("cannot use the authority %s: %s", path,
		    rc ? gnutls_strerror(rc) : "it has no certificate in PEM");
	return rc > 0;
}

static void take_upcoming(void)
{
	credentials_put(latest);
	latest = upcoming;
	upcoming = NULL;
}

bool tls_load(const struct tls_files *files)
{
	struct credentials *c = allocate(sizeof(*c));

	c->users = 1;
	if (gnutls_certificate_allocate_credentials(&c->gnutls))
		die(EXIT_FAILED, "no memory for certificates");
	if ((files->cert && !read_identity(c, files)) ||
	    (files->ca && !read_authority(c, files->ca))) {
		credentials_put(c);
		return false;
	}
	credentials_put(upcoming);
	upcoming = c;
	if (!latest || c->begins <= time(NULL))
		take_upcoming();
	return true;
}

/*
 * Go ignores the keyUsage of a peer's own certificate, so many that were made for etcd lack
 * digitalSignature. This mode would also turn extensions off, but the hello has settled those.
 */
static int ignore_key_usage(gnutls_session_t session, unsigned int type, unsigned int when,
			    unsigned int incoming, const gnutls_datum_t *message)
{
	(void)type;
	(void)when;
	(void)message;
	if (incoming)
		gnutls_session_enable_compatibility_mode(session);
	return 0;
}

static ssize_t push(gnutls_transport_ptr_t tls, const void *data, size_t length)
{
	buffer_add(((struct tls *)tls)->out, data, length);
	return (ssize_t)length;
}

static ssize_t pull(gnutls_transport_ptr_t tls, void *to, size_t room)
{
	return recv(((struct tls *)tls)->fd, to, room, MSG_DONTWAIT);
}

static struct tls *tls_open(int fd, struct buffer *out, unsigned int role)
{
	static const gnutls_datum_t protocols[] = {
		{ (unsigned char *)"h2", 2 }, { (unsigned char *)"http/1.1", 8 },
	};
	struct tls *t = allocate(sizeof(*t));
	int rc;

	*t = (struct tls){ .credentials = latest, .out = out, .fd = fd };
	t->serves = role == GNUTLS_SERVER;
	latest->users++;
	rc = gnutls_init(&t->session, role | GNUTLS_NONBLOCK | GNUTLS_NO_TICKETS) ? :
	     gnutls_set_default_priority_append(t->session, PRIORITIES, NULL, 0) ? :
	     gnutls_credentials_set(t->session, GNUTLS_CRD_CERTIFICATE, latest->gnutls) ? :
	     gnutls_alpn_set_protocols(t->session, protocols, role == GNUTLS_SERVER ? 2 : 1, 0);
	if (rc)
		die(EXIT_FAILED, "cannot set up TLS: %s", gnutls_strerror(rc));
	gnutls_handshake_set_hook_function(t->session, GNUTLS_HANDSHAKE_CERTIFICATE_PKT,
					   GNUTLS_HOOK_PRE, ignore_key_usage);
	gnutls_handshake_set_timeout(t->session, 0);
	gnutls_transport_set_ptr(t->session, t);
	gnutls_transport_set_push_function(t->session, push);
	gnutls_transport_set_pull_function(t->session, pull);
	return t;
}

struct tls *tls_accept(int fd, struct buffer *out)
{
	static gnutls_typed_vdata_st purpose = {
		GNUTLS_DT_KEY_PURPOSE_OID, (unsigned char *)GNUTLS_KP_TLS_WWW_CLIENT,
	};
	struct tls *t;

	if (upcoming && upcoming->begins <= time(NULL))
		take_upcoming();
	t = tls_open(fd, out, GNUTLS_SERVER);
	if (latest->has_authority) {
		gnutls_certificate_server_set_request(t->session, GNUTLS_CERT_REQUIRE);
		gnutls_session_set_verify_cert2(t->session, &purpose, 1, 0);
	}
	return t;
}

/* @host must outlast the session. */
struct tls *tls_connect(int fd, struct buffer *out, const char *host)
{
	struct in6_addr address;
	struct tls *t;

	/* The older credentials of a client are those for another server. */
	if (upcoming)
		take_upcoming();
	if (!latest->has_authority)
		gnutls_certificate_set_x509_system_trust(latest->gnutls);
	t = tls_open(fd, out, GNUTLS_CLIENT);
	if (!inet_pton(AF_INET, host, &address) && !inet_pton(AF_INET6, host, &address))
		gnutls_server_name_set(t->session, GNUTLS_NAME_DNS, host, strlen(host));
	gnutls_session_set_verify_cert(t->session, host, 0);
	return t;
}

void tls_close(struct tls *t)
{
	if (!t)
		return;
	gnutls_deinit(t->session);
	credentials_put(t->credentials);
	free(t->peer_name);
	free(t);
}

/* A request for a second handshake is an error, as HTTP/2 demands. */
static int failed(struct tls *t, int error)
{
	const bool fatal = gnutls_error_is_fatal(error) || error == GNUTLS_E_REHANDSHAKE;

	if (fatal && !t->error) {
		t->error = error;
		gnutls_alert_send_appropriate(t->session, error);
	}
	errno = fatal ? EPROTO : EAGAIN;
	return -1;
}

/* As in Go, the last common name counts. One with a zero byte is none. */
static char *common_name(gnutls_x509_crt_t cert)
{
	char name[1024], *last = NULL;
	unsigned int i;
	size_t size;
	int rc;

	for (i = 0;; i++) {
		size = sizeof(name);
		rc = gnutls_x509_crt_get_dn_by_oid(cert, GNUTLS_OID_X520_COMMON_NAME, i, 0, name,
						   &size);
		if (rc == GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE)
			return last;
		free(last);
		if (rc < 0)
			return NULL;
		last = size && !memchr(name, 0, size) ? text_of("%.*s", (int)size, name) : NULL;
	}
}

static void read_peer_name(struct tls *t)
{
	unsigned int length = 0;
	const gnutls_datum_t *chain = gnutls_certificate_get_peers(t->session, &length);
	gnutls_x509_crt_t cert;

	if (!length || gnutls_x509_crt_init(&cert))
		return;
	if (!gnutls_x509_crt_import(cert, chain, GNUTLS_X509_FMT_DER))
		t->peer_name = common_name(cert);
	gnutls_x509_crt_deinit(cert);
}

const char *tls_peer_name(const struct tls *t)
{
	return t ? t->peer_name : NULL;
}

static int establish(struct tls *t)
{
	const int rc = t->error ? : t->established ? 0 : gnutls_handshake(t->session);

	if (!rc && !t->established && t->serves && t->credentials->has_authority)
		read_peer_name(t);
	t->established = !rc;
	return rc ? failed(t, rc) : 0;
}

/* With room for a whole record, GnuTLS keeps no bytes that epoll would not report. */
ssize_t tls_read(struct tls *t, void *to, size_t room)
{
	ssize_t n;

	if (establish(t))
		return -1;
	n = gnutls_record_recv(t->session, to, room);
	return n < 0 ? failed(t, (int)n) : n;
}

int tls_write(struct tls *t, struct buffer *plain)
{
	ssize_t n;

	while (plain->length) {
		if (establish(t))
			return -1;
		n = gnutls_record_send(t->session, plain->data, plain->length);
		if (n < 0)
			return failed(t, (int)n);
		buffer_consume(plain, (size_t)n);
	}
	return 0;
}

void tls_goodbye(struct tls *t)
{
	if (t->established && !t->error)
		gnutls_bye(t->session, GNUTLS_SHUT_WR);
	t->error = t->error ? : GNUTLS_E_INVALID_SESSION;
}

bool tls_has_refused(const struct tls *t)
{
	return t->error && t->error != GNUTLS_E_INVALID_SESSION &&
	       t->error != GNUTLS_E_PREMATURE_TERMINATION && t->error != GNUTLS_E_PULL_ERROR;
}

char *tls_error(const struct tls *t)
{
	const unsigned int status = gnutls_session_get_verify_cert_status(t->session);
	gnutls_datum_t text;

	if (t->error == GNUTLS_E_FATAL_ALERT_RECEIVED)
		return text_of("the %s refuses TLS with \"%s\": check the %s's certificate",
			       t->serves ? "client" : "server",
			       gnutls_alert_get_name(gnutls_alert_get(t->session)) ? : "an alert",
			       t->serves ? "server" : "client");
	if (t->error == GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR &&
	    !gnutls_certificate_verification_status_print(status, GNUTLS_CRT_X509, &text, 0))
		return (char *)text.data;
	return text_of("%s", gnutls_strerror(t->error));
}
