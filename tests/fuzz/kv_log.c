// SPDX-License-Identifier: GPL-2.0
/* See kv_log.h. Each value is decided the next time that the handle runs. */
#include <errno.h>
#include <sys/mman.h>
#include <unistd.h>

#include "fuzz.h"
#include "kv_log.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

#define CLIENT	77

/* A value, or a barrier. */
struct item {
	STAILQ_ENTRY(item) link;
	paxosnl_done_cb done;
	void *data;
	void *request;
	bool is_barrier;
	struct log_value value;
	uint8_t bytes[];
};

STAILQ_HEAD(items, item);

static struct paxosnl_log {
	struct paxosnl_service service;
	paxosnl_state_cb save, load;
	struct items waiting, decided;
	enum paxosnl_status failure;
	uint64_t instance, recovery, passed;
	void *request;
	bool due;
} the;

static void items_free(struct items *list)
{
	struct item *i, *next;

	for (i = STAILQ_FIRST(list); i; i = next) {
		next = STAILQ_NEXT(i, link);
		free(i);
	}
	STAILQ_INIT(list);
}

void log_reset(void)
{
	items_free(&the.waiting);
	items_free(&the.decided);
	the.failure = PAXOSNL_OK;
	the.instance = 0;
	the.recovery = 0;
	the.passed = 0;
}

static struct item *item_add(const void *value, size_t length, paxosnl_done_cb done, void *data)
{
	struct item *i = allocate(sizeof(*i) + length);

	fuzz_check(length + sizeof(TOPIC) <= PAXOS_VALUE_MAX);
	i->done = done;
	i->data = data;
	i->value.client = CLIENT;
	i->value.bytes = (struct bytes){ memcpy(i->bytes, value, length), length };
	STAILQ_INSERT_TAIL(&the.waiting, i, link);
	the.due = true;
	return i;
}

void log_append(struct bytes value)
{
	item_add(value.data, value.length, NULL, NULL);
}

void log_fail_next(enum paxosnl_status status)
{
	the.failure = status;
}

void log_recover(void)
{
	the.recovery = the.instance + 1000;
	the.due = true;
}

void log_reload(void)
{
	FILE *file = fdopen(memfd_create("snapshot", 0), "w+");

	fuzz_check(!the.service.freeze(-1, NULL) && !the.save(file, NULL));
	fuzz_check(!fseek(file, 0, SEEK_SET) && !the.load(file, NULL) && !fclose(file));
}

void log_replay(struct store *s)
{
	const struct item *i;

	for (i = STAILQ_FIRST(&the.decided); i; i = STAILQ_NEXT(i, link))
		store_apply(s, &i->value, NULL);
}

static void decide(struct item *i)
{
	struct paxosnl_entry entry = {
		.client = CLIENT, .value = i->bytes, .length = i->value.bytes.length,
	};

	the.instance = MAX(the.instance + 1, the.recovery);
	the.passed = the.recovery;
	the.request = i->request;
	i->value.instance = the.instance;
	i->value.recovery = the.recovery;
	entry.instance = the.instance;
	STAILQ_INSERT_TAIL(&the.decided, i, link);
	fuzz_check(!the.service.apply(&entry, NULL));
}

enum paxosnl_status paxosnl_log_run(struct paxosnl_log *log, unsigned int timeout)
{
	const struct paxosnl_receipt receipt = { .status = log->failure, .why = "failed" };
	struct item *i;

	log->due = false;
	while ((i = STAILQ_FIRST(&log->waiting))) {
		const bool decided = !i->is_barrier && !receipt.status;

		STAILQ_REMOVE_HEAD(&log->waiting, link);
		if (decided)
			decide(i);
		if (i->done)
			i->done(&receipt, i->data);
		if (!decided)
			free(i);
	}
	log->failure = PAXOSNL_OK;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_submit(struct paxosnl_log *log, const char *topic,
				       const void *value, size_t length, paxosnl_done_cb done,
				       void *data)
{
	item_add(value, length, done, data);
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_execute_begin(struct paxosnl_log *log, const char *topic,
					      const void *value, size_t length,
					      paxosnl_done_cb done, void *request)
{
	item_add(value, length, done, request)->request = request;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_barrier(struct paxosnl_log *log, paxosnl_done_cb done, void *data)
{
	item_add("", 0, done, data)->is_barrier = true;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_open(struct paxosnl_log **log, const char *group)
{
	*log = &the;
	return PAXOSNL_OK;
}

void paxosnl_log_close(struct paxosnl_log *log)
{
	items_free(&log->waiting);
}

enum paxosnl_status paxosnl_log_serve_streams(struct paxosnl_log *log,
					      const struct paxosnl_service *service,
					      paxosnl_state_cb save, paxosnl_state_cb load,
					      void *data)
{
	log->save = save;
	log->load = load;
	log->service = *service;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_info(struct paxosnl_log *log, struct paxosnl_info *info)
{
	*info = (struct paxosnl_info){
		.node = 1, .leader = 1, .ballot = 1, .members = 1, .recovery = log->recovery,
	};
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_recovery(struct paxosnl_log *log, uint64_t *instance)
{
	*instance = log->passed;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_durable(struct paxosnl_log *log, uint64_t instance)
{
	fuzz_check(instance == files_position().instance);
	return PAXOSNL_OK;
}

bool paxosnl_log_durable_due(const struct paxosnl_log *log)
{
	return false;
}

enum paxosnl_status paxosnl_log_journaled(struct paxosnl_log *log, uint64_t *instance)
{
	*instance = log->instance;
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_pause(struct paxosnl_log *log, bool paused)
{
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_withdraw(struct paxosnl_log *log)
{
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_transfer_begin(struct paxosnl_log *log, uint32_t node,
					       paxosnl_done_cb done, void *data)
{
	return PAXOSNL_FAILED;
}

enum paxosnl_status paxosnl_log_quarantine(struct paxosnl_log *log, enum paxosnl_quarantine what)
{
	return PAXOSNL_OK;
}

/* The interval stays 0, because the thread of a scrub would make a run unrepeatable. */
enum paxosnl_status paxosnl_log_scrub(struct paxosnl_log *log, struct paxosnl_scrub *scrub)
{
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_save(struct paxosnl_log *log)
{
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_report(struct paxosnl_log *log, enum paxosnl_health health,
				       const char *text, const char *remedy)
{
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_alive(struct paxosnl_log *log)
{
	return PAXOSNL_OK;
}

enum paxosnl_status paxosnl_log_set_size(struct paxosnl_log *log, uint64_t bytes, int fd)
{
	return PAXOSNL_OK;
}

uint64_t paxosnl_log_rebuild_lacks(const struct paxosnl_log *log, uint64_t bytes)
{
	return 0;
}

uint64_t paxosnl_log_lineage(const struct paxosnl_log *log)
{
	return 1;
}

enum paxosnl_status paxosnl_log_set_lineage(struct paxosnl_log *log, uint64_t lineage)
{
	return PAXOSNL_OK;
}

void *paxosnl_log_request(const struct paxosnl_log *log)
{
	return log->request;
}

uint64_t paxosnl_log_instance(const struct paxosnl_log *log)
{
	return log->instance;
}

uint64_t paxosnl_log_hash(const struct paxosnl_log *log)
{
	return log->instance;
}

enum paxosnl_status paxosnl_log_set_epoll(struct paxosnl_log *log, int epoll, void *data)
{
	return PAXOSNL_OK;
}

int paxosnl_log_wait_time(const struct paxosnl_log *log)
{
	return log->due ? 0 : 1000;
}

const char *paxosnl_log_stalled(const struct paxosnl_log *log)
{
	return NULL;
}

const char *paxosnl_log_error(const struct paxosnl_log *log)
{
	return "";
}

void paxosnl_log_set_timeout(struct paxosnl_log *log, unsigned int timeout)
{
}

/* No member tells its release, so a Compact raises no format. */
int paxosnl_open(struct paxosnl **nlp)
{
	*nlp = NULL;
	return -ENOENT;
}

void paxosnl_close(struct paxosnl *nl)
{
}

int paxosnl_member_get(struct paxosnl *nl, const char *group, uint32_t node,
		       struct paxosnl_member *member)
{
	return -ENOENT;
}

const char *paxosnl_member_version(const struct paxosnl *nl)
{
	return NULL;
}
