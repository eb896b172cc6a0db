/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_TLS_H
#define KV_TLS_H

#include <sys/types.h>

#include "util/base.h"

/* PEM files; each may be NULL. */
struct tls_files {
	const char *cert, *key;
	const char *ca;		/* a server then demands a certificate of this authority */
	const char *crl;	/* of a server, may be DER; the file @ca may have further lists */
};

struct tls;

/* Later sessions use these files. Returns false, with a message, and changes nothing then. */
[[nodiscard]] bool tls_load(const struct tls_files *files);
/* The first load of a server. @files must last. */
[[nodiscard]] bool tls_serve(const struct tls_files *files);
/* Takes the server's certificate and key if they have changed and are good, and its @crl. */
void tls_renew(void);
/* Of the certificate that new connections get. Returns false if there is none. */
bool tls_served_dates(time_t *begins, time_t *ends);

/* The session reads from @fd, and appends all that it sends to @out, so sending never waits. */
struct tls *tls_accept(int fd, struct buffer *out);
struct tls *tls_connect(int fd, struct buffer *out, const char *host);
void tls_close(struct tls *t);

bool tls_is_established(const struct tls *t);
/* Like recv(). Both do the handshake first, and fail with EAGAIN while it is not complete. */
ssize_t tls_read(struct tls *t, void *to, size_t room);
[[nodiscard]] int tls_write(struct tls *t, struct buffer *plain);
void tls_goodbye(struct tls *t);
/* The common name in the verified certificate of a client, or NULL. @t may be NULL. */
const char *tls_peer_name(const struct tls *t);
/* Returns true, and fails the session, if a list has revoked its peer since the handshake. */
bool tls_fail_if_revoked(struct tls *t);
/* The session has failed, and not only because the connection has ended. */
bool tls_has_refused(const struct tls *t);
/* Returns a text from malloc(). */
char *tls_error(const struct tls *t);

#endif /* KV_TLS_H */
