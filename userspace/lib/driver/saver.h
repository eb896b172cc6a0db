/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A saver writes one snapshot or position of a service in a thread, while the reader goes on. */
#ifndef PAXOSNL_SAVER_H
#define PAXOSNL_SAVER_H

#include "reader.h"

/* The owner of a saver looks at this interval, in microseconds, whether it has finished. */
#define SAVER_LOOK	20000

int saver_begin(struct saver **sp, const struct reader *r);
struct saver *saver_begin_report(const struct reader *r);
bool saver_cancel(struct saver *s);
bool saver_is_heeded(const struct saver *s, const struct store *st);
bool saver_has_finished(struct saver *s, const struct store *st);
[[nodiscard]] int saver_end(struct saver *s, struct paxosnl *nl, uint64_t *instance);

#endif /* PAXOSNL_SAVER_H */
