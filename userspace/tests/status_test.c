// SPDX-License-Identifier: GPL-2.0
/* The answers to "cluster status", from the socket to the output. */
#include <endian.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cluster/overview.h"
#include "health/health.h"
#include "tap.h"

static const struct status_finding silent = { 1, 3, "voter-silent", "no message from", "look" };
static const struct status_finding slow = { 0, 0, "slow-disk", "slow" };
static struct status sent, got;
static char output[65536];

static size_t make_message(const struct status_finding *f)
{
	sent = (struct status){ 2, 7, 0, 0, 1, "0.5", { *f } };
	return status_encode(&sent);
}

/* Node 2 announces @length bytes, and sends @bytes. */
static int deliver(uint64_t length, size_t bytes)
{
	struct transfer from = { .source = true }, to = { 0 };
	int fd[2], rc;

	check(!socketpair(AF_UNIX, SOCK_STREAM, 0, fd));
	from.fd = fd[0];
	to.fd = fd[1];
	length = htobe64(length);
	check(!transfer_put(&from, &length, sizeof(length)) && !transfer_put(&from, &sent, bytes));
	close(from.fd);
	rc = status_receive(&to, 2, &got);
	close(to.fd);
	return rc;
}

/* Nodes 1 and 2 have both told @got. */
static int show(bool json)
{
	struct status first = got, third = { 3, .release = "0.5" };
	struct overview o = { "g", 0, 7, { 3, 2, 2 } };
	struct ctl ctl = { .nl = NULL };
	int i, rc;

	for (i = 0; i < 3; i++)
		o.row[i] = (struct row){ { AF_INET }, "voter", NOT_KNOWN, NOT_KNOWN };
	o.row[0].status = &first;
	o.row[1].status = &got;
	o.row[2].status = &third;
	print_init(&ctl.print, fmemopen(output, sizeof(output), "w"), json, false);
	rc = overview_print(&ctl, &o);
	fclose(ctl.print.file);
	return rc;
}

static void message_has_the_specified_form(void)
{
	check(make_message(&silent) == 48 + 1064);
	check(!memcmp(&sent, "\0\0\0\2\0\0\0\7\0\0\0\0\0\0\0\0\0\0\0\0010.5", 24));
	check(!deliver(1112, 1112));
	check(got.write_time == 7 && got.count == 1 && status_same_finding(got.finding, &silent));
}

static void wrong_lengths_are_refused(void)
{
	const size_t right = make_message(&silent);
	size_t length;

	for (length = 0; length < 2 * right; length++)
		check(deliver(length, length) == (length == right ? 0 : -EPROTO));
	check(deliver(sizeof(sent) + 1, sizeof(sent)) == -EPROTO);
	check(deliver(UINT64_MAX, right) == -EPROTO);
	check(deliver(right, right - 1) == -ECONNRESET);
}

static void wrong_numbers_are_refused(void)
{
	const size_t length = make_message(&silent);

	sent.node = htobe32(3);
	check(deliver(length, length) == -ENXIO);
	sent.count = UINT32_MAX;
	check(deliver(length, length) == -EPROTO);
	make_message(&(struct status_finding){ 1, PAXOS_NODE_MAX + 1, "a" });
	check(deliver(length, length) == -EPROTO);
	make_message(&(struct status_finding){ 2, 0, "a" });
	check(deliver(length, length) == -EPROTO);
}

static void any_bytes_stay_text(void)
{
	const size_t length = make_message(&silent);
	int byte, lines;
	json_t *json;
	char *c;

	for (byte = 1; byte < 256; byte++) {
		memset(sent.release, byte, sizeof(sent.release));
		memset(sent.finding->id, byte, sizeof(silent.id));
		memset(sent.finding->text, byte, sizeof(silent.text));
		memset(sent.finding->remedy, byte, sizeof(silent.remedy));
		check(!deliver(length, length) && strlen(got.finding->text) == 511);
		check(show(false) == EXIT_REFUSED);
		for (lines = 0, c = output; *c; lines += *c++ == '\n')
			check(*c == '\n' || (*c >= ' ' && *c <= '~'));
		check(lines == 8);
		show(true);
		json = json_loads(output, 0, NULL);
		check(!json_unpack(json, "{s:[{s:s}!]}", "faults", "fault", &c));
		check(!strcmp(c, got.finding->text));
		json_decref(json);
	}
}

static void common_fault_shows_once_and_in_the_members_row(void)
{
	got = (struct status){ 2, .count = 1, .finding = { silent } };
	check(show(false) == EXIT_REFUSED);
	check(strstr(output, "works\n2 ") && strstr(output, "works\n3 "));
	check(strstr(output, " voter-silent\non nodes 1, 2: no message from 3\n"));
	check(strstr(output, "#voter-silent\ng: 0 of 3 voters may still fail\n"));
}

static void fault_displaces_a_warning(void)
{
	int i;

	got = (struct status){ 2 };
	for (i = 0; i <= STATUS_FINDINGS; i++)
		status_add(&got, &slow);
	check(show(true) == EXIT_DONE);
	status_add(&got, &silent);
	check(show(true) == EXIT_REFUSED && strstr(output, "2 further findings"));
}

static void old_check_keeps_only_lasting_faults(void)
{
	got = (struct status){ 2, .count = 3, .finding = { silent, { 1, 0, "no-room" }, slow } };
	check(!health_drop_passing(&got) && got.count == 2 && !strcmp(got.finding->id, "no-room"));
	status_add(&got, &(struct status_finding){ 1, 0, "no-leader" });
	check(health_drop_passing(&got) && got.count == 2);
}

int main(void)
{
	run(message_has_the_specified_form);
	run(wrong_lengths_are_refused);
	run(wrong_numbers_are_refused);
	run(any_bytes_stay_text);
	run(common_fault_shows_once_and_in_the_members_row);
	run(fault_displaces_a_warning);
	run(old_check_keeps_only_lasting_faults);
	return finish();
}
