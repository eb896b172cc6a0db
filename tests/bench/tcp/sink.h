/* SPDX-License-Identifier: GPL-2.0 */
/* A sink answers with the number of whole values that it has received, as a uint64_t. */
#ifndef _PAXOS_BENCH_SINK_H
#define _PAXOS_BENCH_SINK_H

#define SINK_PORT	7000

#endif
