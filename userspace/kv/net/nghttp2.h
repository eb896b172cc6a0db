/* SPDX-License-Identifier: GPL-2.0 */
/* The parts of nghttp2 that release 1.43 lacks. */
#ifndef KV_NGHTTP2_H
#define KV_NGHTTP2_H

#include <nghttp2/nghttp2.h>

/* Distributions have added these to older releases, so the version does not tell. */
void nghttp2_option_set_stream_reset_rate_limit(struct nghttp2_option *o, uint64_t burst,
						uint64_t rate);
void nghttp2_option_set_glitch_rate_limit(struct nghttp2_option *o, uint64_t burst,
					  uint64_t rate);
#pragma weak nghttp2_option_set_stream_reset_rate_limit
#pragma weak nghttp2_option_set_glitch_rate_limit

#define HAS_EXTPRI	(NGHTTP2_VERSION_NUM >= 0x013100)

#endif /* KV_NGHTTP2_H */
