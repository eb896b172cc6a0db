// SPDX-License-Identifier: GPL-2.0
/* The expiry of the certificate that the server shows. */
#include <stdio.h>
#include <time.h>

#include "server.h"

#define NOTICE_MAX	(30 * 24 * 3600)	/* seconds */
#define NOTICE_SHARE	4	/* of the lifetime; jobs usually renew when a third is left */

static enum validity validity;
static char notice[80];

static enum validity validity_at(time_t now, time_t begins, time_t ends)
{
	if (now < begins || now >= ends)
		return CERTIFICATE_INVALID;
	if (ends - now <= MIN((ends - begins) / NOTICE_SHARE, NOTICE_MAX))
		return CERTIFICATE_EXPIRING;
	return CERTIFICATE_GOOD;
}

void certificate_tick(void)
{
	const enum validity before = validity;
	const char *verb;
	static unsigned int ticks;
	time_t now, begins, ends;
	char date[32] = "";
	struct tm parts;

	if (!(ticks++ % (SECOND / TICK)))
		tls_renew();
	if (!tls_served_dates(&begins, &ends))
		return;
	now = time(NULL);
	validity = validity_at(now, begins, ends);
	if (validity == CERTIFICATE_GOOD)
		return;
	verb = now < begins ? "becomes valid only" : now < ends ? "expires" : "expired";
	if (gmtime_r(now < begins ? &begins : &ends, &parts))
		strftime(date, sizeof(date), "%F %T UTC", &parts);
	snprintf(notice, sizeof(notice), "a certificate that %s at %s", verb, date);
	if (validity != before)
		say("the server has %s: " RENEW_CERTIFICATE, notice);
}

enum validity certificate_validity(void)
{
	return validity;
}

const char *certificate_notice(void)
{
	return validity == CERTIFICATE_GOOD ? NULL : notice;
}
