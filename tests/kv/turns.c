// SPDX-License-Identifier: GPL-2.0
/*
 * For LD_PRELOAD. Measures the turns of the main thread's loop, and can slow its work down. It
 * shares the file $TURNS with meter.py.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <gnutls/gnutls.h>
#include <sodium.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#define HANDSHAKE_NS	2500000
#define STORE_MAP_MIN	(1024 * 1024 * 1024)

struct turn {
	int64_t cpu;		/* ns */
	int64_t bytes;		/* of records that were verified, and of snapshots */
	int64_t faults;		/* that waited for the disk */
	int64_t handshakes;
};

static struct {
	struct turn most;
	int64_t turns;
	int64_t ns_per_byte;	/* unless it is 0, a handshake is slow too */
	int64_t unmap;		/* the next turn lets go of the store's pages, and clears this */
} *shared;

static struct turn turn;
static void *store_map;
static size_t store_length;

static int64_t ns(clockid_t clock)
{
	struct timespec t;

	clock_gettime(clock, &t);
	return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static int is_metered(void)
{
	static __thread pid_t thread, process;

	if (!thread) {
		thread = gettid();
		process = getpid();
	}
	return thread == process && shared;
}

static void spin(int64_t time)
{
	const int64_t end = time ? ns(CLOCK_MONOTONIC) + time : 0;

	while (time && ns(CLOCK_MONOTONIC) < end)
		;
}

static void count_bytes(unsigned long long length)
{
	if (!is_metered())
		return;
	turn.bytes += length;
	spin(length * shared->ns_per_byte);
}

int crypto_shorthash_siphash24(unsigned char *out, const unsigned char *in,
			       unsigned long long length, const unsigned char *key)
{
	static __typeof__(crypto_shorthash_siphash24) *real;

	real = real ? : dlsym(RTLD_NEXT, __func__);
	count_bytes(length);
	return real(out, in, length, key);
}

int crypto_hash_sha256_update(crypto_hash_sha256_state *state, const unsigned char *in,
			      unsigned long long length)
{
	__typeof__(crypto_hash_sha256_update) *real = dlsym(RTLD_NEXT, __func__);

	count_bytes(length);
	return real(state, in, length);
}

int gnutls_handshake(gnutls_session_t session)
{
	__typeof__(gnutls_handshake) *real = dlsym(RTLD_NEXT, __func__);

	turn.handshakes++;
	spin(is_metered() && shared->ns_per_byte ? HANDSHAKE_NS : 0);
	return real(session);
}

void *mmap(void *at, size_t length, int protection, int flags, int fd, off_t offset)
{
	void *map = mmap64(at, length, protection, flags, fd, offset);

	if (fd >= 0 && length >= STORE_MAP_MIN) {
		store_map = map;
		store_length = length;
	}
	return map;
}

static void end_turn(void)
{
	static int64_t cpu, faults;
	const int64_t now = ns(CLOCK_THREAD_CPUTIME_ID);
	struct rusage usage;

	getrusage(RUSAGE_THREAD, &usage);
	shared->most.cpu = MAX(shared->most.cpu, now - cpu);
	shared->most.faults = MAX(shared->most.faults, usage.ru_majflt - faults);
	shared->most.bytes = MAX(shared->most.bytes, turn.bytes);
	shared->most.handshakes = MAX(shared->most.handshakes, turn.handshakes);
	shared->turns++;
	cpu = now;
	faults = usage.ru_majflt;
	turn = (struct turn){ 0 };
	if (shared->unmap)
		shared->unmap = madvise(store_map, store_length, MADV_DONTNEED);
}

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout)
{
	if (!shared && gettid() == getpid())
		shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED,
			      open(getenv("TURNS"), O_RDWR), 0);
	if (is_metered())
		end_turn();
	return epoll_pwait(fd, events, count, timeout, NULL);
}
