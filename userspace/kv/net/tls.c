// SPDX-License-Identifier: GPL-2.0
/* TLS, with GnuTLS. */
#include <errno.h>
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <arpa/inet.h>
#include <iconv.h>
#include <libtasn1.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "revocation.h"
#include "tls.h"

/* The last word does for this side's certificate what ignore_key_usage() does for the peer's. */
#define PRIORITIES	"-VERS-TLS1.0:-VERS-TLS1.1:%DEBUG_ALLOW_KEY_USAGE_VIOLATIONS"

#define ISSUERS_MAX	16	/* above a peer's certificate; a cycle of authorities ends there */
#define NAME_SIZE	1024	/* bytes of a common name; the name of a user is shorter */

/* Sessions keep the credentials with which they began. */
struct credentials {
	gnutls_certificate_credentials_t gnutls;
	/* Each trusts only one of the authorities that share their name with another. */
	gnutls_certificate_credentials_t *namesakes;
	unsigned int n_namesakes;
	time_t begins, ends;
	time_t issuer_ends;	/* 0 = the file has no intermediate issuer */
	bool has_authority;
	struct buffer authority;	/* in PEM, for the credentials of a renewal */
	unsigned int users;
};

struct tls {
	gnutls_session_t session;
	struct credentials *credentials;
	struct buffer *out;
	char *peer_name;
	gnutls_typed_vdata_st expected;	/* the purpose or the host of the peer's certificate */
	unsigned int faults;		/* of that certificate */
	struct buffer chain;		/* a certificate_id for it, and for each of its issuers */
	int fd;
	int error;	/* of GnuTLS */
	bool established;
	bool serves;
};

static struct credentials *latest;
static struct credentials *upcoming;	/* replace these once they are valid */
static const struct tls_files *served;	/* NULL = this is no server with TLS */
static struct revocations revoked_by_ca, revoked_by_crl;	/* in those two files */

static void credentials_put(struct credentials *c)
{
	if (!c || --c->users)
		return;
	gnutls_certificate_free_credentials(c->gnutls);
	while (c->n_namesakes--)
		gnutls_certificate_free_credentials(c->namesakes[c->n_namesakes]);
	free(c->namesakes);
	buffer_free(&c->authority);
	free(c);
}

static void free_list(gnutls_x509_crt_t *list, unsigned int length)
{
	while (length--)
		gnutls_x509_crt_deinit(list[length]);
	gnutls_free(list);
}

/* The caller frees @pem. */
static bool read_file(const char *what, const char *path, gnutls_datum_t *pem)
{
	if (!gnutls_load_file(path, pem))
		return true;
	say("cannot read the %s %s: %m", what, path);
	return false;
}

/* Clients have their own copy of a root, and often a way around the higher links of a chain. */
static time_t end_of_issuer(const gnutls_x509_crt_t *chain, unsigned int length)
{
	time_t end = 0;
	unsigned int i;

	for (i = 1; i < length; i++)
		if (gnutls_x509_crt_check_issuer(chain[0], chain[i]) &&
		    !gnutls_x509_crt_check_issuer(chain[i], chain[i]))
			end = MAX(end, gnutls_x509_crt_get_expiration_time(chain[i]));
	return end;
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
	c->issuer_ends = end_of_issuer(chain, length);
	free_list(chain, length);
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
	/* Go and OpenSSL refuse a certificate in its last second already. */
	if (c->ends > time(NULL))
		return true;
	say("the certificate %s has expired", files->cert);
	/* At the start there is no better one, and other listeners may not need it. */
	return !latest;
}

static bool have_same_name(gnutls_x509_crt_t a, gnutls_x509_crt_t b)
{
	gnutls_datum_t x = { NULL }, y = { NULL };
	const bool same = !gnutls_x509_crt_get_raw_dn(a, &x) &&
			  !gnutls_x509_crt_get_raw_dn(b, &y) &&
			  x.size == y.size && !memcmp(x.data, y.data, x.size);

	gnutls_free(x.data);
	gnutls_free(y.data);
	return same;
}

static bool has_namesake(const gnutls_x509_crt_t *list, unsigned int length, unsigned int at)
{
	while (length--)
		if (length != at && have_same_name(list[length], list[at]))
			return true;
	return false;
}

/* Returns the number of authorities, or an error of GnuTLS. */
static int find_namesakes(struct credentials *c, const gnutls_datum_t *pem)
{
	gnutls_certificate_credentials_t alone;
	gnutls_x509_crt_t *list;
	unsigned int length, i;
	const int rc = gnutls_x509_crt_list_import2(&list, &length, pem, GNUTLS_X509_FMT_PEM, 0);

	if (rc < 0)
		return rc;
	c->namesakes = allocate(length * sizeof(*c->namesakes));
	for (i = 0; i < length; i++) {
		if (!has_namesake(list, length, i))
			continue;
		if (gnutls_certificate_allocate_credentials(&alone) ||
		    gnutls_certificate_set_x509_trust(alone, &list[i], 1) < 0)
			die(EXIT_FAILED, "no memory for certificates");
		c->namesakes[c->n_namesakes++] = alone;
	}
	free_list(list, length);
	return (int)length;
}

static bool trust_authority(struct credentials *c, const char *path, struct bytes text)
{
	const gnutls_datum_t pem = { (unsigned char *)text.data, (unsigned int)text.length };
	int rc;

	buffer_set(&c->authority, text);
	c->has_authority = true;
	rc = gnutls_certificate_set_x509_trust_mem(c->gnutls, &pem, GNUTLS_X509_FMT_PEM);
	if (rc > 0)
		rc = find_namesakes(c, &pem);
	if (rc <= 0)
		say("cannot use the authority %s: %s", path,
		    rc ? gnutls_strerror(rc) : "it has no certificate in PEM");
	return rc > 0;
}

static bool take_revocations(struct revocations *r, const char *path, struct bytes text)
{
	const int rc = revocations_parse(r, text);

	if (rc)
		say("cannot use the revocation list %s, which must be in PEM or DER: %s", path,
		    gnutls_strerror(rc));
	return !rc;
}

static bool read_crl(const char *path)
{
	gnutls_datum_t file;
	bool taken;

	if (!read_file("revocation list", path, &file))
		return false;
	taken = take_revocations(&revoked_by_crl, path, (struct bytes){ file.data, file.size });
	gnutls_free(file.data);
	return taken;
}

static bool take_ca_revocations(const char *path, struct bytes text)
{
	if (has_crl_in_pem(text))
		return take_revocations(&revoked_by_ca, path, text);
	revocations_free(&revoked_by_ca);
	return true;
}

/* Takes the authority of @earlier, unless that is NULL. */
static bool read_authority(struct credentials *c, const char *path,
			   const struct credentials *earlier)
{
	gnutls_datum_t pem;
	bool trusted;

	if (earlier)
		return trust_authority(c, path, buffer_bytes(&earlier->authority));
	if (!read_file("authority", path, &pem))
		return false;
	trusted = trust_authority(c, path, (struct bytes){ pem.data, pem.size });
	gnutls_free(pem.data);
	return trusted;
}

static void take_upcoming(void)
{
	credentials_put(latest);
	latest = upcoming;
	upcoming = NULL;
}

static bool load(const struct tls_files *files, const struct credentials *earlier)
{
	struct credentials *c = allocate(sizeof(*c));

	c->users = 1;
	if (gnutls_certificate_allocate_credentials(&c->gnutls))
		die(EXIT_FAILED, "no memory for certificates");
	if ((files->cert && !read_identity(c, files)) ||
	    (files->ca && !read_authority(c, files->ca, earlier)) ||
	    !take_ca_revocations(files->ca, buffer_bytes(&c->authority))) {
		credentials_put(c);
		return false;
	}
	credentials_put(upcoming);
	upcoming = c;
	if (!latest || c->begins <= time(NULL))
		take_upcoming();
	return true;
}

bool tls_load(const struct tls_files *files)
{
	return load(files, NULL);
}

/* A pipe gives its bytes only once, and may block. */
static bool is_special(const char *path)
{
	struct stat file;

	return !stat(path, &file) && !S_ISREG(file.st_mode);
}

static void hash_file(crypto_generichash_state *state, const char *path)
{
	gnutls_datum_t pem;

	if (gnutls_load_file(path, &pem))
		return;
	crypto_generichash_update(state, pem.data, pem.size);
	explicit_bzero(pem.data, pem.size);
	gnutls_free(pem.data);
}

/* Compares with @hash, and updates it. The times of a file are too coarse to tell writes apart. */
static bool have_changed(const char *const *paths, size_t count, uint8_t *hash)
{
	uint8_t before[crypto_generichash_BYTES];
	crypto_generichash_state state;
	size_t i;

	crypto_generichash_init(&state, NULL, 0, sizeof(before));
	for (i = 0; i < count; i++) {
		if (is_special(paths[i]))
			return false;
		hash_file(&state, paths[i]);
	}
	memcpy(before, hash, sizeof(before));
	crypto_generichash_final(&state, hash, sizeof(before));
	return memcmp(before, hash, sizeof(before));
}

/* Both tell of the time since their last call. */
static bool identity_has_changed(void)
{
	static uint8_t hash[crypto_generichash_BYTES];
	const char *const paths[] = { served->cert, served->key };

	return have_changed(paths, ARRAY_SIZE(paths), hash);
}

static bool crl_has_changed(void)
{
	static uint8_t hash[crypto_generichash_BYTES];

	return served->crl && have_changed(&served->crl, 1, hash);
}

bool tls_serve(const struct tls_files *files)
{
	served = files;
	identity_has_changed();
	crl_has_changed();
	return tls_load(files) && (!files->crl || read_crl(files->crl));
}

static void renew_crl(void)
{
	if (read_crl(served->crl))
		say("the revocation list %s has changed: it names %zu certificates", served->crl,
		    revoked_by_crl.count);
	else
		say("the old revocation list stays in use until its file changes again");
}

void tls_renew(void)
{
	if (upcoming && upcoming->begins <= time(NULL))
		take_upcoming();
	if (served && crl_has_changed())
		renew_crl();
	if (!served || !identity_has_changed())
		return;
	if (load(served, upcoming ? : latest))
		say("new connections get the renewed certificate %s%s", served->cert,
		    upcoming ? ", once it is valid" : "");
	else
		say("the old certificate stays in use until its files change again");
}

bool tls_served_dates(time_t *begins, time_t *ends)
{
	if (!served)
		return false;
	*begins = latest->begins;
	*ends = latest->issuer_ends ? MIN(latest->ends, latest->issuer_ends) : latest->ends;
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

static unsigned int faults_under(struct tls *t, gnutls_certificate_credentials_t trusted)
{
	unsigned int faults;

	if (gnutls_credentials_set(t->session, GNUTLS_CRD_CERTIFICATE, trusted) ||
	    gnutls_certificate_verify_peers(t->session, &t->expected, 1, &faults))
		return GNUTLS_CERT_INVALID;
	return faults;
}

static int note_certificate(struct tls *t, gnutls_x509_crt_t cert)
{
	return certificate_identify(cert, buffer_extend(&t->chain, sizeof(struct certificate_id)));
}

/* A peer need not send the intermediate authorities that this side has in its file. */
static int note_with_issuers(struct tls *t, gnutls_x509_crt_t cert)
{
	int rc = note_certificate(t, cert);
	gnutls_x509_crt_t issuer;
	unsigned int i;

	for (i = 0; !rc && i < ISSUERS_MAX && !gnutls_x509_crt_check_issuer(cert, cert); i++) {
		if (gnutls_certificate_get_issuer(t->credentials->gnutls, cert, &issuer, 0))
			break;
		cert = issuer;
		rc = note_certificate(t, cert);
	}
	return rc;
}

static int note_chain(struct tls *t)
{
	unsigned int length = 0, i;
	const gnutls_datum_t *chain = gnutls_certificate_get_peers(t->session, &length);
	gnutls_x509_crt_t cert;
	int rc = 0;

	for (i = 0; !rc && i < length; i++) {
		rc = gnutls_x509_crt_init(&cert);
		if (rc)
			break;
		rc = gnutls_x509_crt_import(cert, &chain[i], GNUTLS_X509_FMT_DER) ? :
		     note_with_issuers(t, cert);
		gnutls_x509_crt_deinit(cert);
	}
	return rc;
}

static bool is_revoked(const struct tls *t)
{
	const struct certificate_id *ids = (const struct certificate_id *)t->chain.data;
	size_t i;

	for (i = 0; i < t->chain.length / sizeof(*ids); i++)
		if (revocations_have(&revoked_by_ca, &ids[i]) ||
		    revocations_have(&revoked_by_crl, &ids[i]))
			return true;
	return false;
}

bool tls_fail_if_revoked(struct tls *t)
{
	if (t->error || !is_revoked(t))
		return false;
	t->faults = GNUTLS_CERT_INVALID | GNUTLS_CERT_REVOKED;
	t->error = GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR;
	return true;
}

/* Unless key ids tell them apart, GnuTLS tries one authority of a name, and Go tries each. */
static int verify_peer(gnutls_session_t session)
{
	struct tls *t = gnutls_transport_get_ptr(session);
	const struct credentials *c = t->credentials;
	unsigned int i, faults;

	t->faults = faults_under(t, c->gnutls);
	for (i = 0; t->faults && i < c->n_namesakes; i++) {
		faults = faults_under(t, c->namesakes[i]);
		if (!(faults & (GNUTLS_CERT_SIGNER_NOT_FOUND | GNUTLS_CERT_SIGNATURE_FAILURE)))
			t->faults = faults;
	}
	if (!t->faults && note_chain(t))
		t->faults = GNUTLS_CERT_INVALID;
	if (!t->faults && is_revoked(t))
		t->faults = GNUTLS_CERT_INVALID | GNUTLS_CERT_REVOKED;
	return gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, c->gnutls) ? :
	       t->faults ? GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR : 0;
}

static void expect_peer(struct tls *t, gnutls_vdata_types_t type, const char *text)
{
	t->expected = (gnutls_typed_vdata_st){ type, (unsigned char *)text };
	gnutls_session_set_verify_function(t->session, verify_peer);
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
	struct tls *t;

	tls_renew();
	t = tls_open(fd, out, GNUTLS_SERVER);
	if (latest->has_authority) {
		gnutls_certificate_server_set_request(t->session, GNUTLS_CERT_REQUIRE);
		expect_peer(t, GNUTLS_DT_KEY_PURPOSE_OID, GNUTLS_KP_TLS_WWW_CLIENT);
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
	expect_peer(t, GNUTLS_DT_DNS_HOSTNAME, host);
	return t;
}

void tls_close(struct tls *t)
{
	if (!t)
		return;
	gnutls_deinit(t->session);
	credentials_put(t->credentials);
	buffer_free(&t->chain);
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

/* Returns NULL if the text is not valid in @charset, is empty, or has a zero. */
static char *name_in_utf8(const char *charset, const unsigned char *text, size_t size)
{
	char name[NAME_SIZE] = "", *from = (char *)text, *end = name;
	iconv_t converter = iconv_open("UTF-8", charset);
	size_t room = sizeof(name) - 1;
	bool is_valid;

	if (converter == (iconv_t)-1)
		return NULL;
	is_valid = !iconv(converter, &from, &size, &end, &room);
	iconv_close(converter);
	return is_valid && *name && name + strlen(name) == end ? text_of("%s", name) : NULL;
}

/* These are the types of strings that Go, and so etcd, takes in a name. */
static char *name_of_der(const unsigned char *der, unsigned int size)
{
	static const struct {
		unsigned int type;
		const char *charset;
	} strings[] = {
		{ ASN1_ETYPE_UTF8_STRING, "UTF-8" },
		{ ASN1_ETYPE_PRINTABLE_STRING, "ASCII" },
		{ ASN1_ETYPE_NUMERIC_STRING, "ASCII" },
		{ ASN1_ETYPE_IA5_STRING, "ASCII" },
		{ ASN1_ETYPE_TELETEX_STRING, "ISO-8859-1" },
		{ ASN1_ETYPE_BMP_STRING, "UTF-16BE" },
	};
	const unsigned char *text;
	unsigned int length;
	size_t i;

	for (i = 0; i < ARRAY_SIZE(strings); i++) {
		if (asn1_decode_simple_der(strings[i].type, der, size, &text, &length))
			continue;
		/* Go allows a terminator in this type. */
		if (strings[i].type == ASN1_ETYPE_BMP_STRING && length >= 2 &&
		    !number_get(text + length - 2, 2))
			length -= 2;
		return name_in_utf8(strings[i].charset, text, length);
	}
	return NULL;
}

/* As in Go, the last common name counts. It is read as DER, because GnuTLS escapes its text. */
static char *common_name(gnutls_x509_crt_t cert)
{
	unsigned char der[NAME_SIZE];
	char *last = NULL;
	unsigned int i;
	size_t size;
	int rc;

	for (i = 0;; i++) {
		size = sizeof(der);
		rc = gnutls_x509_crt_get_dn_by_oid(cert, GNUTLS_OID_X520_COMMON_NAME, i, true, der,
						   &size);
		if (rc == GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE)
			return last;
		free(last);
		if (rc < 0)
			return NULL;
		last = name_of_der(der, (unsigned int)size);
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

bool tls_is_established(const struct tls *t)
{
	return t->established;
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
	gnutls_datum_t text;

	if (t->error == GNUTLS_E_FATAL_ALERT_RECEIVED)
		return text_of("the %s refuses TLS with \"%s\": check the %s's certificate",
			       t->serves ? "client" : "server",
			       gnutls_alert_get_name(gnutls_alert_get(t->session)) ? : "an alert",
			       t->serves ? "server" : "client");
	if (t->error == GNUTLS_E_CERTIFICATE_VERIFICATION_ERROR &&
	    !gnutls_certificate_verification_status_print(t->faults, GNUTLS_CRT_X509, &text, 0))
		return (char *)text.data;
	return text_of("%s", gnutls_strerror(t->error));
}
