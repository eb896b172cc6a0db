/* SPDX-License-Identifier: GPL-2.0 */
/* The first bytes of a file of LMDB tell its format, which LMDB itself only calls invalid. */
#ifndef KV_HEAD_H
#define KV_HEAD_H

#include <stdbool.h>
#include <stdint.h>

#define LMDB_HEAD_SIZE	32

bool head_is_lmdb(const uint8_t head[LMDB_HEAD_SIZE]);
/* It also has the version, the byte order and the word size of this build. */
bool head_is_own(const uint8_t head[LMDB_HEAD_SIZE]);
/* Returns true, and says so, if the file is of LMDB but in a format that this build cannot read. */
bool head_report_other_format(const char *path);

#endif /* KV_HEAD_H */
