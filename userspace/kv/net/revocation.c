// SPDX-License-Identifier: GPL-2.0
/*
 * Certificate revocation lists. GnuTLS would search them linearly, and only during a handshake, but
 * the server also checks its open connections. The operator vouches for the files, so a list counts
 * without a check of its signature or its dates.
 */
#include <sodium.h>
#include <stdlib.h>

#include "revocation.h"

#define PEM_HEAD	"-----BEGIN X509 CRL-----"
#define SERIAL_MAX	256	/* bytes; RFC 5280 allows 20 */

/* A name in DER begins with its length, so no two pairs have the same bytes. */
static struct certificate_id id_of(const gnutls_datum_t *issuer, const uint8_t *serial, size_t size)
{
	crypto_generichash_state state;
	struct certificate_id id;

	crypto_generichash_init(&state, NULL, 0, sizeof(id.hash));
	crypto_generichash_update(&state, issuer->data, issuer->size);
	crypto_generichash_update(&state, serial, size);
	crypto_generichash_final(&state, id.hash, sizeof(id.hash));
	return id;
}

static void free_datum(gnutls_datum_t *datum)
{
	gnutls_free(datum->data);
}

int certificate_identify(gnutls_x509_crt_t cert, struct certificate_id *id)
{
	gnutls_datum_t issuer __attribute__((cleanup(free_datum))) = { NULL };
	uint8_t serial[SERIAL_MAX];
	size_t size = sizeof(serial);
	const int rc = gnutls_x509_crt_get_raw_issuer_dn(cert, &issuer) ? :
		       gnutls_x509_crt_get_serial(cert, serial, &size);

	if (!rc)
		*id = id_of(&issuer, serial, size);
	return rc;
}

static int add_list(struct buffer *ids, gnutls_x509_crl_t list)
{
	gnutls_datum_t issuer __attribute__((cleanup(free_datum))) = { NULL };
	int rc = gnutls_x509_crl_get_raw_issuer_dn(list, &issuer);
	gnutls_x509_crl_iter_t iterator = NULL;

	while (!rc) {
		uint8_t serial[SERIAL_MAX];
		size_t size = sizeof(serial);
		struct certificate_id id;

		rc = gnutls_x509_crl_iter_crt_serial(list, &iterator, serial, &size, NULL);
		if (!rc) {
			id = id_of(&issuer, serial, size);
			buffer_add(ids, &id, sizeof(id));
		}
	}
	gnutls_x509_crl_iter_deinit(iterator);
	return rc == GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE ? 0 : rc;
}

static int add_encoded(struct buffer *ids, struct bytes text, gnutls_x509_crt_fmt_t format)
{
	const gnutls_datum_t datum = { (unsigned char *)text.data, (unsigned int)text.length };
	gnutls_x509_crl_t list;
	int rc = gnutls_x509_crl_init(&list);

	if (rc)
		return rc;
	rc = gnutls_x509_crl_import(list, &datum, format) ? : add_list(ids, list);
	gnutls_x509_crl_deinit(list);
	return rc;
}

/* Drops the text before the next list. Returns false if there is none. */
static bool skip_to_list(struct bytes *text)
{
	const uint8_t *head = NULL;

	if (text->length)
		head = memmem(text->data, text->length, PEM_HEAD, strlen(PEM_HEAD));
	if (head)
		*text = (struct bytes){ head, text->length - (size_t)(head - text->data) };
	return head;
}

bool has_crl_in_pem(struct bytes file)
{
	return skip_to_list(&file);
}

static int compare_ids(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct certificate_id));
}

int revocations_parse(struct revocations *r, struct bytes file)
{
	struct buffer ids __attribute__((cleanup(buffer_free))) = { NULL };
	int rc = has_crl_in_pem(file) ? 0 : add_encoded(&ids, file, GNUTLS_X509_FMT_DER);

	while (!rc && skip_to_list(&file)) {
		rc = add_encoded(&ids, file, GNUTLS_X509_FMT_PEM);
		file = (struct bytes){ file.data + 1, file.length - 1 };
	}
	if (rc)
		return rc;
	r->ids = reallocate(r->ids, ids.length);
	r->count = ids.length / sizeof(*r->ids);
	if (r->count)
		memcpy(r->ids, ids.data, ids.length);
	qsort(r->ids, r->count, sizeof(*r->ids), compare_ids);
	return 0;
}

bool revocations_have(const struct revocations *r, const struct certificate_id *id)
{
	return r->count && bsearch(id, r->ids, r->count, sizeof(*id), compare_ids);
}

void revocations_free(struct revocations *r)
{
	free(r->ids);
	*r = (struct revocations){ .ids = NULL };
}
