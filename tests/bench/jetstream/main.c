// SPDX-License-Identifier: GPL-2.0
/*
 * A client of the NATS server in its network namespace, with the C library of NATS.
 *
 *   jetstream create                          make a stream of three replicas, and print its leader
 *   jetstream append NAME COUNT OUTSTANDING   add COUNT values, and await each acknowledgement
 *   jetstream replay NAME COUNT 1             read the first COUNT values with an ordered consumer
 *
 * The last two print a row for the system NAME. $VALUE_BYTES and $PAUSE_US are as in ../app/main.c.
 * $SERVER is the name of that server.
 */
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <nats/nats.h>

#include "clock.h"
#include "report.h"

#define STREAM	"events"
#define WARM	20	/* values before the measurement */
#define TRIES	60

static struct report report = { .nodes = 3 };
static natsConnection *connection;
static jsCtx *js;
static char value[32768];
static uint64_t *begun;
static uint64_t done;
static sem_t acknowledged;

static void require(bool condition, const char *why)
{
	if (condition)
		return;
	fprintf(stderr, "jetstream: %s\n", why);
	exit(1);
}

static void check(natsStatus status)
{
	if (status != NATS_OK)
		require(false, nats_GetLastError(NULL) ? : natsStatus_GetText(status));
}

/* A value begins with its number. This runs in a thread of the library. */
static void published(jsCtx *, natsMsg *message, jsPubAck *ack, jsPubAckErr *error, void *)
{
	uint64_t number;

	require(ack, error ? error->ErrText : "no acknowledgement");
	memcpy(&number, natsMsg_GetData(message), sizeof(number));
	report.latency[done++] = clock_now() - begun[number];
	natsMsg_Destroy(message);
	sem_post(&acknowledged);
}

/* By default the library waits a millisecond for further values, which helps only a bulk writer. */
static void open_connection(void)
{
	natsOptions *options;
	jsOptions context;

	check(natsOptions_Create(&options));
	check(natsOptions_SetURL(options, "nats://127.0.0.1:4222"));
	check(natsOptions_SetSendAsap(options, report.outstanding <= 1));
	for (int i = 0; i < TRIES && natsConnection_Connect(&connection, options) != NATS_OK; i++)
		sleep(1);
	require(connection, "the server does not listen");
	natsOptions_Destroy(options);
	jsOptions_Init(&context);
	context.PublishAsync.AckHandler = published;
	check(natsConnection_JetStream(&js, connection, &context));
}

/* The servers refuse the stream until they have elected a leader. */
static void create(void)
{
	jsStreamConfig config = { .Name = STREAM, .Storage = js_FileStorage, .Replicas = 3 };
	jsStreamInfo *info = NULL;

	for (int i = 0; js_AddStream(&info, js, &config, NULL, NULL) != NATS_OK ||
	     !info->Cluster || !info->Cluster->Leader; i++) {
		require(i < TRIES, "the stream has no leader");
		sleep(1);
	}
	require(info->Cluster->ReplicasLen == 2, "the stream lacks a replica");
	puts(info->Cluster->Leader);
	jsStreamInfo_Destroy(info);
}

static void publish(uint64_t count)
{
	uint64_t awaited = 0;

	done = 0;
	for (uint64_t sent = 0; sent < count; sent++) {
		for (; sent - awaited >= report.outstanding; awaited++)
			sem_wait(&acknowledged);
		clock_pause();
		begun[sent] = clock_now();
		memcpy(value, &sent, sizeof(sent));
		check(js_PublishAsync(js, STREAM, value, (int)report.bytes, NULL));
	}
	for (; awaited < count; awaited++)
		sem_wait(&acknowledged);
}

static void measure_appends(void)
{
	struct span span;

	publish(WARM);
	span_begin(&span);
	publish(report.commits);
	report.instructions = span_end(&span, &report.elapsed);
	report.n_latency = report.commits;
}

static bool is_local(natsSubscription *subscription)
{
	jsConsumerInfo *info;
	bool local;

	check(natsSubscription_GetConsumerInfo(&info, subscription, NULL, NULL));
	local = !strcmp(info->Cluster->Leader, getenv("SERVER") ? : "");
	jsConsumerInfo_Destroy(info);
	return local;
}

/* Returns false if another server has got the consumer, so that the values have crossed a link. */
static bool replay(void)
{
	natsSubscription *subscription;
	jsSubOptions options;
	struct span span;
	natsMsg *message;
	bool local;

	jsSubOptions_Init(&options);
	options.Stream = STREAM;
	options.Ordered = true;
	span_begin(&span);
	check(js_SubscribeSync(&subscription, js, STREAM, NULL, &options, NULL));
	for (uint64_t i = 0; i < report.commits; i++) {
		check(natsSubscription_NextMsg(&message, subscription, 10000));
		require(natsMsg_GetDataLength(message) == (int)report.bytes, "a value is damaged");
		natsMsg_Destroy(message);
	}
	report.instructions = span_end(&span, &report.elapsed);
	report.latency[0] = report.elapsed;
	report.n_latency = 1;
	local = is_local(subscription);
	check(natsSubscription_Unsubscribe(subscription));
	natsSubscription_Destroy(subscription);
	return local;
}

/* The servers give a consumer to a random replica. A reader of paxos.ko always reads its own. */
static void measure_replay(void)
{
	for (int i = 0; !replay(); i++) {
		require(i < TRIES, "the server $SERVER never gets the consumer");
		sleep(1);
	}
}

int main(int argc, char **argv)
{
	const char *verb = argc > 1 ? argv[1] : "";

	require(argc == (strcmp(verb, "create") ? 5 : 2), "usage: see " __FILE__);
	if (argc == 2) {
		open_connection();
		create();
		return 0;
	}
	report.system = argv[2];
	report.commits = strtoul(argv[3], NULL, 10);
	report.outstanding = (unsigned int)strtoul(argv[4], NULL, 10);
	report.bytes = (unsigned int)strtoul(getenv("VALUE_BYTES") ? : "64", NULL, 10);
	require(report.bytes >= sizeof(uint64_t) && report.bytes <= sizeof(value),
		"VALUE_BYTES is out of range");
	report.latency = calloc(WARM + report.commits, sizeof(*report.latency));
	begun = calloc(WARM + report.commits, sizeof(*begun));
	require(report.latency && begun && !sem_init(&acknowledged, 0, 0), "out of memory");
	clock_check();
	require(!mlockall(MCL_CURRENT), "cannot lock the memory");
	open_connection();
	if (!strcmp(verb, "replay")) {
		measure_replay();
	} else {
		require(!strcmp(verb, "append"), "unknown verb");
		measure_appends();
	}
	report_print(&report);
	return 0;
}
