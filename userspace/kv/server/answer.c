// SPDX-License-Identifier: GPL-2.0
/* Answers that are made in one step, and the header of all answers. */
#include "server.h"

static struct answer answer;

void header_add(struct buffer *out, int64_t revision)
{
	const size_t opened = wire_open(out, F_HEADER);

	wire_uint(out, F_HEADER_CLUSTER, server.store->state.cluster);
	wire_uint(out, F_HEADER_MEMBER, server.info.node);
	wire_int(out, F_HEADER_REVISION, revision);
	wire_uint(out, F_HEADER_TERM, server.term);
	wire_close(out, opened);
}

struct answer *answer_begin(void)
{
	buffer_clear(&answer.bytes);
	answer.visits = 0;
	return &answer;
}

void answer_send(struct call *call, enum error error)
{
	reads_charge(&answer);
	/* One stream renews all leases of a client, so one that is refused only gets no TTL. */
	if (error == ERR_DENIED && call->lane == LANE_RENEWAL && call->is_grpc) {
		refusal_note(REFUSED_RIGHT, call->conn, NULL);
		error = ERR_NONE;
	}
	if (error || answer_is_full(&answer)) {
		call_fail(call, error ? : ERR_LONG_ANSWER);
	} else {
		header_add(&answer.bytes, server.store->state.revision);
		call_send(call, buffer_bytes(&answer.bytes));
	}
	answer_begin();
}

void page_text(struct call *call, unsigned int status, const char *text)
{
	call_page(call, status, PLAIN_TEXT, text_bytes(text));
}
