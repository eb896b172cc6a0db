/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_REVOCATION_H
#define KV_REVOCATION_H

#include <gnutls/x509.h>

#include "util/base.h"

/* A hash of a certificate's issuer and serial number. */
struct certificate_id {
	uint8_t hash[16];
};

/* The certificates that the certificate revocation lists (CRLs) of one file name. */
struct revocations {
	struct certificate_id *ids;	/* sorted */
	size_t count;
};

/* Both return 0, or an error of GnuTLS. */
[[nodiscard]] int certificate_identify(gnutls_x509_crt_t cert, struct certificate_id *id);
/* @file has CRLs in PEM among other text, or one in DER. After an error, @r is unchanged. */
[[nodiscard]] int revocations_parse(struct revocations *r, struct bytes file);
bool has_crl_in_pem(struct bytes file);
bool revocations_have(const struct revocations *r, const struct certificate_id *id);
void revocations_free(struct revocations *r);

#endif /* KV_REVOCATION_H */
