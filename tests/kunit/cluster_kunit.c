// SPDX-License-Identifier: GPL-2.0
/* Helpers for the test suites of kmod/core/, and tests of whole groups. */

#include "cluster.h"

#include "crypto/cipher.h"
#ifdef __KERNEL__
#include "memory/scratch.h"
#endif
#include "core/order.h"

/* After this many datagrams, cluster_settle() assumes that the nodes never stop, and fails. */
#define CLUSTER_STORM	200000

static void incarnation_of(u8 id, u8 run_id, u8 incarnation[PAXOS_ID_BYTES])
{
	memset(incarnation, id, PAXOS_ID_BYTES);
	incarnation[0] = run_id;
}

u32 cluster_random(u32 *seed)
{
	*seed = *seed * 1664525 + 1013904223;
	return *seed >> 8;
}

/* Each chunk is allocated alone, so that a sanitizer detects an access beyond its end. */
void cluster_give(struct kunit *test, struct paxos_pool *pool, enum paxos_chunk_class class,
		  u32 n)
{
	while (n--) {
		void *chunk = kunit_kmalloc(test, paxos_pool_chunk_size(class), GFP_KERNEL);

		KUNIT_ASSERT_NOT_NULL(test, chunk);
		paxos_pool_give(pool, class, chunk);
	}
}

/*
 * Add enough chunks for any step. More chunks would slow down kernels that check memory accesses.
 */
void cluster_refill(struct cluster_node *node)
{
	static const u32 enough[PAXOS_CHUNK_CLASSES] = {
		[PAXOS_CHUNK_SMALL] = 32,
		[PAXOS_CHUNK_MIDDLE] = 8,
		[PAXOS_CHUNK_PAGE] = 16,
	};
	enum paxos_chunk_class class;

	for (class = 0; class < PAXOS_CHUNK_CLASSES && !node->starved; class++)
		while (node->pool.n_free[class] < enough[class] &&
		       paxos_pool_wants(&node->pool, class))
			cluster_give(node->test, &node->pool, class, 1);
}

static void drop_owners(struct cluster_node *node)
{
	while (node->core.proposals) {
		struct paxos_event ev = {
			.type = PAXOS_EVENT_DROP_OWNER,
			.drop.owner = node->core.proposals->owner,
		};

		paxos_outbox_release(node->ob);
		paxos_step(&node->core, &ev, node->ob);
		node->ob->barriers = NULL;
	}
	while (node->core.barriers.first) {
		struct paxos_event ev = {
			.type = PAXOS_EVENT_DROP_OWNER,
			.drop.owner = node->core.barriers.first->owner,
		};

		paxos_outbox_release(node->ob);
		paxos_step(&node->core, &ev, node->ob);
		node->ob->barriers = NULL;
	}
}

/* Release the values of completed submissions, and keep the submissions for the test. */
static void keep_done(struct cluster_node *node)
{
	struct paxos_submission *s;

	for (s = node->ob->done; s; s = s->next) {
		paxos_value_put(s->value);
		KUNIT_ASSERT_LT(node->test, node->n_done, CLUSTER_LOGGED);
		node->done[node->n_done++] = s;
	}
	node->ob->done = NULL;
	node->ob->last_done = NULL;
}

/* Release all memory that the node took from its pool, and check that the pool got it all back. */
static void release_node(struct cluster_node *node)
{
	drop_owners(node);
	paxos_submission_drop_all(&node->core, node->ob);
	keep_done(node);
	paxos_outbox_release(node->ob);
	while (node->n_values)
		paxos_value_put(node->value[--node->n_values]);
	paxos_core_clear(&node->core);
	KUNIT_EXPECT_EQ_MSG(node->test, node->pool.used, 0, "node %u leaks memory",
			    node->core.config.node);
}

/*
 * Release the nodes and check them for leaks. Each suite that makes nodes uses this as its exit
 * function.
 */
void cluster_exit(struct kunit *test)
{
	struct cluster_node *node;

	for (node = test->priv; node; node = node->next)
		release_node(node);
}

static void node_begin(struct cluster_node *node, u8 id, u8 run_id, u64 now)
{
	struct paxos_config config = {
		.group = CLUSTER_GROUP,
		.node = id,
		.role = PAXOS_ROLE_VOTER,
		.window = CLUSTER_WINDOW,
		.window_bytes = CLUSTER_WINDOW_BYTES,
		.boot = 1,
		.heartbeat = 10,
		.timeout_min = 50,
		.timeout_max = 100,
	};

	incarnation_of(id, run_id, config.incarnation);
	node->promised = 0;
	node->sequence = 0;
	paxos_core_init(&node->core, &config, &node->pool, node->dir, node->dir_size, true, now);
}

/**
 * cluster_node - make a node that is configured as a voter and has no members yet
 * @test: the test
 * @id: id of the node
 *
 * Return: the node. cluster_exit() releases it.
 */
struct cluster_node *cluster_node(struct kunit *test, u8 id)
{
	struct cluster_node *node = kunit_kzalloc(test, sizeof(*node), GFP_KERNEL);

	KUNIT_ASSERT_NOT_NULL(test, node);
	node->test = test;
	node->ob = kunit_kzalloc(test, sizeof(*node->ob), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, node->ob);
	node->dir_size = paxos_log_dir_size(CLUSTER_LOG, CLUSTER_WINDOW);
	node->dir = kunit_kcalloc(test, node->dir_size, sizeof(*node->dir), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(test, node->dir);
	paxos_pool_init(&node->pool, CLUSTER_LOG);
	cluster_refill(node);
	node_begin(node, id, 1, 0);
	node->next = test->priv;
	test->priv = node;
	return node;
}

/**
 * cluster_join - make a node a voter of an initialized group
 * @node: the node
 * @voters: number of voters; their ids begin with 1
 */
void cluster_join(struct cluster_node *node, u8 voters)
{
	struct paxos_core *core = &node->core;
	struct paxos_membership *m = &core->membership;
	u8 id;

	memset(m, 0, sizeof(*m));
	m->options.voters = (1ULL << voters) - 1;
	m->options.window = core->config.window;
	m->options.window_bytes = core->config.window_bytes;
	m->options.alpha = core->config.window;
	paxos_quorum_default(&m->options.quorum, voters);
	for (id = 1; id <= voters; id++) {
		struct paxos_peer *peer = paxos_core_peer(core, id);

		m->voter[id - 1].node = id;
		incarnation_of(id, 1, m->voter[id - 1].incarnation);
		if (id == core->config.node)
			continue;
		peer->present = true;
		core->members |= paxos_node_bit(id);
		peer->heard = true;
		peer->role = PAXOS_ROLE_VOTER;
		peer->state = PAXOS_STATE_VOTING;
		peer->boot = core->config.boot;
		incarnation_of(id, 1, peer->incarnation);
	}
	core->first = *m;
	paxos_membership_identity(m, core->config.group, NULL, core->identity);
	memcpy(core->descent.origin, core->identity, PAXOS_ID_BYTES);
	for (id = 1; id <= voters; id++)
		memcpy(paxos_core_peer(core, id)->identity, core->identity, PAXOS_ID_BYTES);
	core->state = PAXOS_STATE_VOTING;
}

struct cluster_node *cluster_voter(struct kunit *test, u8 id, u8 voters)
{
	struct cluster_node *node = cluster_node(test, id);

	cluster_join(node, voters);
	node->unlimited = true;
	return node;
}

static void open_flows(struct paxos_core *core, u64 now)
{
	int i;

	for (i = 0; i < PAXOS_NODE_MAX; i++)
		core->peer[i].flow = (struct paxos_flow){
			.cc.window = PAXOS_FLOW_MAX, .sent_at = max(now, core->now),
		};
}

/* Fill in the header of a message from voter @from. */
void cluster_header(const struct cluster_node *node, u8 from, struct paxos_header *header)
{
	paxos_core_header(&node->core, header);
	header->sender = from;
	incarnation_of(from, 1, header->incarnation);
}

static void check_bytes(struct cluster_node *node)
{
	const struct paxos_log *log = &node->core.log;
	u64 bytes = 0, s;

	for (s = log->prefix + 1; s <= log->top; s++) {
		const struct paxos_slot *slot = paxos_log_find(log, s);

		if (!slot)
			continue;
		if (slot->vval)
			bytes += slot->vval->length;
		if (slot->chosen && slot->chosen != slot->vval)
			bytes += slot->chosen->length;
		if (slot->reassembly.value && slot->reassembly.value != slot->vval &&
		    slot->reassembly.value != slot->chosen)
			bytes += slot->reassembly.value->length;
	}
	KUNIT_EXPECT_EQ(node->test, bytes, log->open_bytes);
}

/**
 * cluster_step - run one event at a node
 * @node: the node
 * @ev: the event
 *
 * The node's outbox keeps the result until the next step.
 *
 * Return: the return value of paxos_step().
 */
u32 cluster_step(struct cluster_node *node, struct paxos_event *ev)
{
	u32 bits;
	u16 i;

	paxos_outbox_release(node->ob);
	cluster_refill(node);
	if (node->unlimited)
		open_flows(&node->core, ev->now);
	ev->queued = node->queued;
	bits = paxos_step(&node->core, ev, node->ob);
	/* The test owns the memory of the barriers. */
	node->ob->barriers = NULL;
	for (i = 0; i < node->ob->n_notes; i++) {
		if (node->ob->note[i].type == PAXOS_NOTE_GRANT)
			node->grant_end = node->ob->note[i].reason;
		if (node->ob->note[i].type != PAXOS_NOTE_ALARM)
			continue;
		node->alarms++;
		node->alarm = node->ob->note[i].reason;
	}
	keep_done(node);
	for (i = 0; i < node->ob->n_out; i++)
		KUNIT_EXPECT_LE(node->test, paxos_wire_size(&node->ob->out[i].msg),
				PAXOS_WIRE_LONG);
	KUNIT_EXPECT_EQ(node->test, node->ob->lost, 0);
	/* P1 */
	KUNIT_EXPECT_GE(node->test, node->core.promise.ballot, node->promised);
	node->promised = node->core.promise.ballot;
	check_bytes(node);
	return bits;
}

/* Deliver a decoded message from voter @from. */
enum paxos_reason cluster_receive(struct cluster_node *node, u8 from, const struct paxos_msg *msg)
{
	struct paxos_msg hello __uninitialized;
	struct paxos_header header;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { .header = &header, .msg = msg },
	};

	/*
	 * A node accepts the first HELLO of a member only if this HELLO echoes a nonce of the node.
	 * So add such an echo.
	 */
	if (msg->type == PAXOS_WIRE_HELLO && !msg->hello.echo) {
		memcpy(&hello, msg, offsetof(struct paxos_msg, hello) + sizeof(msg->hello));
		hello.hello.echo = ++node->core.nonce;
		ev.message.msg = &hello;
	}
	cluster_header(node, from, &header);
	header.type = msg->type;
	cluster_step(node, &ev);
	return ev.reason;
}

/**
 * cluster_value - make a value with bytes and a digest
 * @node: the node whose pool provides the memory for the value
 * @seed: id of the client; the bytes also depend on it
 * @length: length in bytes
 *
 * Return: the value. The node keeps a reference until the test ends.
 */
struct paxos_value *cluster_value(struct cluster_node *node, u8 seed, u32 length)
{
	struct paxos_value *value;
	u32 i;

	KUNIT_ASSERT_LT(node->test, node->n_values, CLUSTER_KEPT);
	cluster_refill(node);
	value = paxos_value_alloc(&node->pool, length, PAXOS_KIND_VALUE, NULL);
	KUNIT_ASSERT_NOT_NULL(node->test, value);
	node->value[node->n_values++] = value;
	for (i = 0; i < length; i++) {
		u8 byte = (u8)(seed * 31 + i * 7 + (i >> 8));

		paxos_value_write(value, i, &byte, 1);
	}
	value->id.client = seed;
	value->id.sequence = 1;
	value->id.digest = paxos_value_digest(value, node->core.descent.origin);
	return value;
}

/**
 * cluster_entry - fill in an entry for a value
 * @entry: the entry
 * @instance: its instance
 * @value: the value
 * @bytes: buffer for the bytes that the entry carries, NULL = it carries none
 */
void cluster_entry(struct paxos_entry *entry, u64 instance, struct paxos_value *value,
		   u8 *bytes)
{
	memset(entry, 0, sizeof(*entry));
	entry->instance = instance;
	entry->id = value->id;
	entry->length = value->length;
	entry->kind = value->kind;
	if (!bytes)
		return;
	paxos_value_read(value, 0, bytes, value->length);
	entry->carried = true;
	entry->bytes = bytes;
}

/*
 * Return the nth message of @type in the outbox of the last step, or NULL if there is no such
 * message. @nth counts from 0.
 */
struct paxos_out *cluster_out(const struct cluster_node *node, u8 type, unsigned int nth)
{
	u16 i;

	for (i = 0; i < node->ob->n_out; i++)
		if (node->ob->out[i].to && node->ob->out[i].msg.type == type && !nth--)
			return &node->ob->out[i];
	return NULL;
}

unsigned int cluster_outs(const struct cluster_node *node, u8 type)
{
	unsigned int n = 0;

	while (cluster_out(node, type, n))
		n++;
	return n;
}

struct paxos_note *cluster_note(const struct cluster_node *node, u8 type, unsigned int nth)
{
	u16 i;

	for (i = 0; i < node->ob->n_notes; i++)
		if (node->ob->note[i].type == type && !nth--)
			return &node->ob->note[i];
	return NULL;
}

/**
 * cluster_hand_out - ask for a ballot
 * @node: the node
 * @owner: netlink port of the program
 * @above: the new ballot must be higher than this one, 0 = no limit
 *
 * Return: the ballot, 0 if the node refuses.
 */
u64 cluster_hand_out(struct cluster_node *node, u64 owner, u64 above)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_HAND_OUT,
		.hand_out = {
			.proposal = kunit_kzalloc(node->test, sizeof(struct paxos_proposal),
						  GFP_KERNEL),
			.owner = owner,
			.above = above,
		},
	};

	KUNIT_ASSERT_NOT_NULL(node->test, ev.hand_out.proposal);
	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(node->test, !ev.error, ev.ballot != 0);
	KUNIT_EXPECT_EQ(node->test, !ev.error, !ev.why);
	return ev.ballot;
}

int cluster_prepare(struct cluster_node *node, u64 owner, u64 ballot, u64 instance, bool single)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_PREPARE,
		.prepare = { owner, ballot, CLUSTER_NONCE, instance, single },
	};

	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(node->test, !ev.error, !ev.why);
	return ev.error;
}

int cluster_accept(struct cluster_node *node, u64 owner, u64 ballot, u64 instance,
		   struct paxos_value *value)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_ACCEPT,
		.accept = {
			.owner = owner,
			.ballot = ballot,
			.instance = instance,
			.value = value,
		},
	};

	cluster_step(node, &ev);
	KUNIT_EXPECT_EQ(node->test, !ev.error, !ev.why);
	return ev.error;
}

/* Propose a value that a promise reported. The node gets only the id, and must find the bytes. */
int cluster_adopt(struct cluster_node *node, u64 owner, u64 ballot, u64 instance,
		  const struct paxos_vid *id)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_ACCEPT,
		.accept = {
			.owner = owner,
			.ballot = ballot,
			.instance = instance,
			.id = *id,
		},
	};

	cluster_step(node, &ev);
	return ev.error;
}

void cluster_tick(struct cluster_node *node, u64 now)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_TICK, .now = now };

	cluster_step(node, &ev);
}

/*
 * Tell the node that its journal has stored all records up to @record, and the chosen values up to
 * instance @saved.
 */
void cluster_durable(struct cluster_node *node, u64 record, u64 saved)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_DURABLE,
		.durable = { .record = record, .prefix = saved },
	};

	cluster_step(node, &ev);
}

/* Deliver a complete promise that reports no votes. */
enum paxos_reason cluster_promise(struct cluster_node *node, u8 from, u64 ballot, u64 instance,
				  bool single)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_PROMISE,
		.promise = {
			.ballot = ballot,
			.nonce = CLUSTER_NONCE,
			.from = instance,
			.page = instance,
			.upto = single ? instance : U64_MAX,
			.single = single,
		},
	};

	return cluster_receive(node, from, &msg);
}

enum paxos_reason cluster_vote(struct cluster_node *node, u8 from, u64 ballot, u64 instance,
			       const struct paxos_value *value)
{
	struct paxos_entry entry = { .instance = instance, .id = value->id };
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPTED,
		.n_entries = 1,
		.entry = &entry,
		.accepted.ballot = ballot,
	};

	return cluster_receive(node, from, &msg);
}

enum paxos_reason cluster_refuse(struct cluster_node *node, u8 from, u64 ballot, u8 reason,
				 u64 highest)
{
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_REFUSED,
		.refused = {
			.ballot = ballot,
			.highest = highest,
			.instance = 1,
			.reason = reason,
		},
	};

	return cluster_receive(node, from, &msg);
}

/**
 * cluster_new - make configured nodes that do not know each other
 * @test: the test
 * @n: number of nodes
 *
 * Return: the cluster.
 */
struct cluster *cluster_new(struct kunit *test, unsigned int n)
{
	struct cluster *c = kunit_kzalloc(test, sizeof(*c), GFP_KERNEL);
	unsigned int i;

	KUNIT_ASSERT_NOT_NULL(test, c);
	KUNIT_ASSERT_LE(test, n, CLUSTER_NODES);
	c->test = test;
	c->n = n;
	c->seed = 1;
	c->tail = &c->head;
	for (i = 0; i < n; i++)
		c->node[i] = cluster_node(test, (u8)(i + 1));
	return c;
}

/**
 * cluster_add_members - tell a node that all other nodes are its members
 * @c: the cluster
 * @id: the node
 * @learners: number of learners; the nodes with the highest ids are the learners
 */
void cluster_add_members(struct cluster *c, u8 id, u8 learners)
{
	u8 other;

	for (other = 1; other <= c->n; other++) {
		struct paxos_event ev = {
			.type = PAXOS_EVENT_MEMBER,
			.member.node = other,
			.member.role = other + learners > c->n ? PAXOS_ROLE_LEARNER :
				PAXOS_ROLE_VOTER,
		};

		if (other == id) {
			c->node[id - 1]->core.config.role = ev.member.role;
			continue;
		}
		cluster_do(c, id, &ev);
		KUNIT_ASSERT_EQ(c->test, ev.error, 0);
	}
}

static struct cluster_datagram *datagram(struct cluster *c)
{
	struct cluster_datagram *d = c->spare;

	if (d) {
		c->spare = d->next;
		return d;
	}
	d = kunit_kmalloc(c->test, sizeof(*d), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(c->test, d);
	return d;
}

/* Insert a copy of the datagram at a random place among the recorded ones. */
static void record_datagram(struct cluster *c, const struct cluster_datagram *sent)
{
	struct cluster_datagram **at = &c->recorded, *d = datagram(c);
	u32 skip = cluster_random(&c->seed) % (++c->n_recorded);

	while (skip--)
		at = &(*at)->next;
	memcpy(d, sent, sizeof(*d));
	d->next = *at;
	*at = d;
}

static void queue_datagram(struct cluster *c, const struct cluster_datagram *sent)
{
	struct cluster_datagram *d = datagram(c);

	memcpy(d, sent, sizeof(*d));
	d->next = NULL;
	*c->tail = d;
	c->tail = &d->next;
}

static bool is_lost(struct cluster *c, u8 from, u8 to, u8 type)
{
	c->sent++;
	return c->cut[from - 1] & paxos_node_bit(to) || c->losing & BIT_ULL(type) ||
	       (c->drop_every && cluster_random(&c->seed) % c->drop_every == 0);
}

#ifdef __KERNEL__
/* The module's cipher belongs to a CPU, which a test may leave at any time. */
static void encrypt_here(u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
			 const u8 key[PAXOS_KEY_LEN])
{
	local_bh_disable();
	paxos_scratch_lock();
	paxos_cipher_get()->encrypt(buf, len, nonce, key);
	paxos_scratch_unlock();
	local_bh_enable();
}

static const u8 *decrypt_here(const u8 *buf, size_t len, const u8 nonce[PAXOS_CIPHER_NONCE],
			      const u8 key[PAXOS_KEY_LEN])
{
	static u8 copy[PAXOS_WIRE_LONG];
	const u8 *clear;

	local_bh_disable();
	paxos_scratch_lock();
	clear = paxos_cipher_get()->decrypt(buf, len, nonce, key);
	if (clear)
		memcpy(copy, clear, len);
	paxos_scratch_unlock();
	local_bh_enable();
	return clear ? copy : NULL;
}

const struct paxos_cipher *cluster_cipher(struct kunit *test)
{
	static const struct paxos_cipher cipher = { encrypt_here, decrypt_here };

	if (paxos_cipher_load())
		kunit_skip(test, "the kernel lacks ChaCha20-Poly1305");
	return &cipher;
}
#else
const struct paxos_cipher *cluster_cipher(struct kunit *test)
{
	(void)test;
	return paxos_cipher_get();
}
#endif

static void seal_datagram(struct cluster *c, const struct cluster_node *node, u8 type,
			  struct cluster_datagram *d)
{
	const struct paxos_key *key = paxos_keyring_sends(&node->core.keys);

	if (node->ob->overhead && paxos_cipher_covers(type)) {
		d->length = (u16)paxos_cipher_seal(c->cipher, key, cluster_random(&c->seed),
						   d->bytes, d->length);
	} else {
		paxos_tag_seal(key, &c->subkeys, d->bytes, d->length);
		c->in_clear |= paxos_cipher_covers(type) ? paxos_node_bit(d->from) : 0;
	}
	if (!(c->losing & BIT_ULL(type)))
		c->longest = max(c->longest, d->length);
}

void cluster_send_outbox(struct cluster *c, struct cluster_node *node)
{
	struct cluster_datagram *sent = datagram(c);
	u8 from = node->core.config.node, to;
	struct paxos_header header;
	u16 i;

	paxos_core_header(&node->core, &header);
	sent->from = from;
	for (i = 0; i < node->ob->n_out; i++) {
		struct paxos_out *out = &node->ob->out[i];

		if (!out->to)
			continue;
		if (out->msg.type == PAXOS_WIRE_PATH && c->route)
			out->msg.path.length = min(out->msg.path.length, c->route);
		header.sequence = ++node->sequence;
		sent->length = (u16)paxos_outbox_encode(out, sent->bytes, sizeof(sent->bytes),
							&header);
		KUNIT_EXPECT_GT(c->test, sent->length, 0);
		seal_datagram(c, node, out->msg.type, sent);
		for (to = 1; to <= c->n; to++) {
			sent->to = to;
			if (!(out->to & paxos_node_bit(to)))
				continue;
			if (c->recording)
				record_datagram(c, sent);
			if (is_lost(c, from, to, out->msg.type) ||
			    (c->loses && c->loses(c, to, out)))
				continue;
			queue_datagram(c, sent);
			if (c->duplicate_every &&
			    cluster_random(&c->seed) % c->duplicate_every == 0)
				queue_datagram(c, sent);
		}
	}
	sent->next = c->spare;
	c->spare = sent;
}

static void check_agreement(struct cluster *c, const struct cluster_node *node)
{
	const struct paxos_log *log = &node->core.log;
	u64 s;

	if (c->diverged)
		return;
	for (s = log->trim + 1; s <= log->top && s < CLUSTER_LOGGED; s++) {
		const struct paxos_slot *slot = paxos_log_find(log, s);

		if (!slot || !slot->chosen)
			continue;
		/* P17 */
		if (!c->chosen[s].digest)
			c->chosen[s] = slot->chosen->id;
		KUNIT_EXPECT_TRUE_MSG(c->test, paxos_vid_equal(&c->chosen[s], &slot->chosen->id),
				      "instance %llu at node %u", (unsigned long long)s,
				      node->core.config.node);
		/* P21 */
		if (s > log->prefix)
			continue;
		if (!c->hash[s])
			c->hash[s] = slot->hash;
		KUNIT_EXPECT_EQ(c->test, c->hash[s], slot->hash);
	}
}

static void note_promise(struct cluster_proposer *p, const struct paxos_note *note)
{
	u16 i;

	for (i = 0; i < note->n_entries; i++) {
		const struct paxos_entry *entry = &note->entry[i];
		u64 ballot = entry->chosen ? U64_MAX : entry->ballot;

		if (entry->instance != p->instance || ballot <= p->reported)
			continue;
		p->reported = ballot;
		p->id = entry->id;
	}
}

/* Process the notes of a step. Return true if a quorum has promised and phase 2 can begin. P13 */
static bool take_notes(struct cluster_node *node)
{
	struct cluster_proposer *p = &node->proposer;
	bool quorum = false;
	u16 i;

	for (i = 0; i < node->ob->n_notes; i++) {
		const struct paxos_note *note = &node->ob->note[i];

		if (note->ballot != p->ballot || !p->ballot)
			continue;
		if (note->type == PAXOS_NOTE_PROMISE && !p->accepting) {
			note_promise(p, note);
			quorum |= note->quorum;
		} else if (note->type == PAXOS_NOTE_REFUSED && note->highest >= p->ballot) {
			p->lost = true;
		} else if (note->type == PAXOS_NOTE_CHOSEN) {
			p->chosen = true;
			p->chosen_id = note->id;
		}
	}
	return quorum && !p->accepting && !p->lost && !p->chosen;
}

static void begin_phase_2(struct cluster *c, u8 id)
{
	struct cluster_proposer *p = &c->node[id - 1]->proposer;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_ACCEPT,
		.accept = {
			.owner = CLUSTER_OWNER,
			.ballot = p->ballot,
			.instance = p->instance,
			.value = p->reported ? NULL : p->value,
			.id = p->id,
		},
	};

	p->accepting = true;
	cluster_do(c, id, &ev);
	if (ev.error)
		p->lost = true;
}

/**
 * cluster_send_liveness - let the nodes send LIVENESS messages from now on
 * @c: the cluster
 */
void cluster_send_liveness(struct cluster *c)
{
	unsigned int i;

	c->liveness_on = true;
	for (i = 0; i < c->n; i++)
		c->epoch_id[i] = (struct paxos_epoch){ .run_id = 1000 * (i + 1), .epoch = 1 };
}

static void send_liveness(struct cluster *c, unsigned int from, unsigned int to, bool answer)
{
	u8 bytes[PAXOS_LIVENESS_SIZE];
	struct paxos_liveness_msg msg;

	paxos_liveness_write(&c->liveness[from][to], &c->epoch_id[from], ++c->number[from], c->now,
			     answer, bytes);
	c->liveness_sent++;
	if ((c->cut[from] | (c->no_liveness & BIT_ULL(from) ? ~0ULL : 0)) & BIT_ULL(to) ||
	    c->node[to]->down)
		return;
	KUNIT_EXPECT_TRUE(c->test, paxos_liveness_is_message(bytes, sizeof(bytes)));
	KUNIT_EXPECT_EQ(c->test, paxos_liveness_read(bytes, &msg), PAXOS_REASON_OK);
	if (paxos_liveness_receive(&c->liveness[to][from], &c->epoch_id[to], &msg, c->now) ==
	    PAXOS_REASON_OK && paxos_liveness_needs_answer(&c->liveness[to][from], &msg, c->now))
		send_liveness(c, to, from, true);
}

static u64 next_liveness(struct cluster *c, unsigned int from)
{
	u64 due = U64_MAX;
	unsigned int to;

	for (to = 0; to < c->n; to++)
		due = min_t(u64, due, paxos_liveness_due(&c->liveness[from][to], c->now));
	return due;
}

static void send_due_liveness(struct cluster *c, unsigned int from)
{
	unsigned int to;

	for (to = 0; to < c->n; to++)
		if (paxos_liveness_due(&c->liveness[from][to], c->now) <= c->now)
			send_liveness(c, from, to, false);
}

static void update_liveness(struct cluster *c, unsigned int from, u32 bits)
{
	const struct paxos_core *core = &c->node[from]->core;
	unsigned int to;

	if (bits & PAXOS_STEP_EPOCH_OVER)
		c->epoch_id[from].epoch++;
	for (to = 0; bits & PAXOS_STEP_LIVENESS && to < c->n; to++)
		if (to != from)
			paxos_liveness_want(&c->liveness[from][to], core->config.heartbeat, c->now,
					    paxos_quiesce_until(core));
}

/* When the liveness epoch of a node has ended, a quiesced leader at this node must run at once. */
static u64 deadline(struct cluster *c, unsigned int i)
{
	const struct paxos_core *core = &c->node[i]->core;

	if (core->grant.quiesce.active &&
	    core->grant.quiesce.epoch_id != paxos_epoch_id(&c->epoch_id[i]))
		return c->now;
	return paxos_core_deadline(core);
}

static void release_held(struct cluster *c, u8 id)
{
	struct paxos_event ev;

	c->releasing = true;
	while (paxos_order_take(cluster_core(c, id), &ev, c->held, &c->header, &c->msg, c->entry))
		cluster_do(c, id, &ev);
	c->releasing = false;
}

/**
 * cluster_do - run an event at a node and send the resulting datagrams
 * @c: the cluster
 * @id: the node
 * @ev: the event
 *
 * If the event completes phase 1 of the node's proposer, this function also begins phase 2.
 */
void cluster_do(struct cluster *c, u8 id, struct paxos_event *ev)
{
	struct cluster_node *node = c->node[id - 1];
	unsigned int i;
	bool ready;
	u32 bits;

	ev->now = c->now;
	if (c->liveness_on) {
		for (i = 0; i < c->n; i++)
			c->heard[i] = c->liveness[id - 1][i].heard;
		ev->epoch_id = paxos_epoch_id(&c->epoch_id[id - 1]);
		ev->heard = ev->type == PAXOS_EVENT_TICK ? c->heard : NULL;
	}
	bits = cluster_step(node, ev);
	update_liveness(c, id - 1, bits);
	check_agreement(c, node);
	ready = take_notes(node);
	cluster_send_outbox(c, node);
	if (ready)
		begin_phase_2(c, id);
	if (bits & PAXOS_STEP_HELD && !c->releasing)
		release_held(c, id);
}

static struct cluster_datagram *next_datagram(struct cluster *c)
{
	struct cluster_datagram **at = &c->head, *d;
	u32 skip = c->shuffle ? cluster_random(&c->seed) % 16 : 0;

	while (skip-- && (*at)->next)
		at = &(*at)->next;
	d = *at;
	*at = d->next;
	if (!*at)
		c->tail = at;
	return d;
}

static void deliver(struct cluster *c, const struct cluster_datagram *d)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_MESSAGE,
		.message = { .header = &c->header, .msg = &c->msg },
	};
	const struct paxos_keyring *ring = &cluster_core(c, d->to)->keys;
	const u8 *bytes = d->bytes;
	enum paxos_reason reason;

	if (c->node[d->to - 1]->down)
		return;
	if (paxos_cipher_is_used(bytes))
		reason = paxos_cipher_open(c->cipher, ring, &bytes, d->length);
	else
		reason = paxos_keyring_check(ring, &c->subkeys, bytes, d->length);
	if (c->foreign && reason == PAXOS_REASON_AUTH)
		return;
	if (reason == PAXOS_REASON_OK)
		reason = paxos_wire_decode(bytes, d->length, &c->header, &c->msg, c->entry);
	KUNIT_EXPECT_EQ_MSG(c->test, reason, PAXOS_REASON_OK, "a %s of node %u",
			    paxos_wire_type_name(c->msg.type), d->from);
	if (reason != PAXOS_REASON_OK)
		return;
	c->delivered[c->msg.type]++;
	ev.message.bytes = c->holds ? bytes : NULL;
	ev.message.length = d->length;
	cluster_do(c, d->to, &ev);
}

/* Deliver datagrams until none is in flight. The time does not change. */
void cluster_settle(struct cluster *c)
{
	u32 n = 0;

	while (c->head) {
		struct cluster_datagram *d = next_datagram(c);

		deliver(c, d);
		d->next = c->spare;
		c->spare = d;
		KUNIT_ASSERT_LT(c->test, n++, CLUSTER_STORM);
	}
}

/* Deliver all recorded datagrams again, in random order, as an attacker would. */
void cluster_replay(struct cluster *c)
{
	const struct cluster_datagram *d;

	c->recording = false;
	/* Deliver all recorded datagrams before any answer to them. */
	for (d = c->recorded; d; d = d->next)
		deliver(c, d);
	cluster_settle(c);
}

/*
 * Give a node a new key. Each of the key's 32 bytes is @seed. This takes two events, as it does in
 * the module. The first event makes room for the key, and the second event sets the key.
 */
int cluster_rekey(struct cluster *c, u8 id, u8 seed, bool force)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_KEY, .key.force = force };
	u8 secret[PAXOS_KEY_LEN];
	struct paxos_key key;

	cluster_do(c, id, &ev);
	if (ev.error)
		return ev.error;
	memset(secret, seed, sizeof(secret));
	paxos_key_make(&key, secret);
	ev.key.key = &key;
	cluster_do(c, id, &ev);
	return ev.error;
}

/* Advance the time, and run each node at its deadlines. */
void cluster_pass(struct cluster *c, u32 ms)
{
	const u64 until = c->now + ms;
	unsigned int i;
	u32 n = 0;

	for (;;) {
		u64 next = U64_MAX;

		cluster_settle(c);
		for (i = 0; i < c->n; i++)
			if (!c->node[i]->down)
				next = min_t(u64, next, min(deadline(c, i), next_liveness(c, i)));
		if (next > until)
			break;
		c->now = max_t(u64, c->now, next);
		for (i = 0; i < c->n; i++) {
			struct paxos_event ev = { .type = PAXOS_EVENT_TICK };

			if (!c->node[i]->down)
				send_due_liveness(c, i);
			if (!c->node[i]->down && deadline(c, i) <= c->now)
				cluster_do(c, (u8)(i + 1), &ev);
		}
		KUNIT_ASSERT_LT_MSG(c->test, n++, 20 * ms + 1000, "the ticks do not end");
	}
	c->now = until;
}

/*
 * Advance the time on a network where each datagram takes a millisecond. Call @load after each
 * datagram, so that programs can submit the next value as soon as the previous value is decided.
 */
void cluster_run(struct cluster *c, u32 ms, void (*load)(struct cluster *c))
{
	struct cluster_datagram *d, *next;
	unsigned int i;

	for (; ms; ms--) {
		c->now++;
		d = c->head;
		c->head = NULL;
		c->tail = &c->head;
		for (; d; d = next) {
			next = d->next;
			deliver(c, d);
			d->next = c->spare;
			c->spare = d;
			load(c);
		}
		for (i = 0; i < c->n; i++) {
			struct paxos_event ev = { .type = PAXOS_EVENT_TICK };

			if (!c->node[i]->down && deadline(c, i) <= c->now)
				cluster_do(c, (u8)(i + 1), &ev);
		}
	}
}

int cluster_init(struct cluster *c, u8 id)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_INIT };

	cluster_do(c, id, &ev);
	return ev.error;
}

/* Make a cluster with an initialized group, where all nodes are voters. */
struct cluster *cluster_new_group(struct kunit *test, unsigned int n)
{
	struct cluster *c = cluster_new(test, n);
	u8 id;

	for (id = 1; id <= n; id++)
		cluster_add_members(c, id, 0);
	cluster_pass(c, 10);
	KUNIT_ASSERT_EQ(test, cluster_init(c, 1), 0);
	cluster_pass(c, 10);
	for (id = 1; id <= n; id++)
		KUNIT_ASSERT_EQ(test, cluster_core(c, id)->state, PAXOS_STATE_VOTING);
	return c;
}

/* Restart a node without its state. It gets a new incarnation. */
void cluster_forget(struct cluster_node *node, u64 now)
{
	u8 run_id = node->core.config.incarnation[0];
	u8 role = node->core.config.role;

	release_node(node);
	memset(node->dir, 0, node->dir_size * sizeof(*node->dir));
	memset(&node->proposer, 0, sizeof(node->proposer));
	node_begin(node, node->core.config.node, (u8)(run_id + 1), now);
	node->core.config.role = role;
}

void cluster_restart(struct cluster *c, u8 id)
{
	cluster_forget(c->node[id - 1], c->now);
}

void cluster_give_up(struct cluster *c, u8 id)
{
	struct cluster_proposer *p = &c->node[id - 1]->proposer;
	struct paxos_event ev = {
		.type = PAXOS_EVENT_DROP,
		.drop = { .owner = CLUSTER_OWNER, .ballot = p->ballot },
	};

	if (!p->ballot)
		return;
	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, ev.error, 0);
	KUNIT_EXPECT_PTR_EQ(c->test, ev.dropped, p->proposal);
	memset(p, 0, sizeof(*p));
}

/**
 * cluster_values - make values of equal length
 * @c: the cluster
 * @id: the node that keeps the values
 * @value: array that receives the new values
 * @n: number of values
 * @length: length of each in bytes
 */
void cluster_values(struct cluster *c, u8 id, struct paxos_value **value, u32 n, u32 length)
{
	u32 i;

	for (i = 0; i < n; i++)
		value[i] = cluster_value(c->node[id - 1], (u8)(i + 1), length);
}

/**
 * cluster_submit - submit values at a node
 * @c: the cluster
 * @id: the node
 * @owner: netlink port of the program that submits
 * @value: the values
 * @n: number of values
 *
 * Return: 0, or the negative errno with which the node refused.
 */
int cluster_submit(struct cluster *c, u8 id, u64 owner, struct paxos_value **value, u32 n)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_SUBMIT, .submit.count = n };
	struct paxos_submission **link = &ev.submit.first;
	u32 i;

	for (i = 0; i < n; i++) {
		*link = kunit_kzalloc(c->test, sizeof(**link), GFP_KERNEL);
		KUNIT_ASSERT_NOT_NULL(c->test, *link);
		(*link)->owner = owner;
		(*link)->value = paxos_value_get(value[i]);
		link = &(*link)->younger;
	}
	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, !ev.error, !ev.why);
	for (i = 0; ev.error && i < n; i++)
		paxos_value_put(value[i]);
	return ev.error;
}

/**
 * cluster_change - ask a node to change the voters
 * @c: the cluster
 * @at: id of the node that is asked
 * @node: id of the node whose role changes
 * @role: its new role, 0 = it leaves the group
 *
 * Return: 0, or the negative errno with which the node refused.
 */
int cluster_change(struct cluster *c, u8 at, u8 node, u8 role)
{
	struct paxos_event ev = {
		.type = PAXOS_EVENT_CHANGE,
		.change = {
			.submission = kunit_kzalloc(c->test, sizeof(struct paxos_submission),
						    GFP_KERNEL),
			.node = node,
			.role = role,
		},
	};

	KUNIT_ASSERT_NOT_NULL(c->test, ev.change.submission);
	ev.change.submission->owner = CLUSTER_OWNER;
	cluster_do(c, at, &ev);
	KUNIT_EXPECT_EQ(c->test, !ev.error, !ev.why);
	return ev.error;
}

/**
 * cluster_lead - make a node the leader
 * @c: the cluster
 * @id: the node; CLUSTER_OWNER owns its ballot
 */
void cluster_lead(struct cluster *c, u8 id)
{
	struct cluster_node *node = c->node[id - 1];
	u64 ballot = cluster_hand_out(node, CLUSTER_OWNER, 0);
	u64 first = node->core.log.prefix + 1;
	struct paxos_event prepare = {
		.type = PAXOS_EVENT_PREPARE,
		.prepare = { CLUSTER_OWNER, ballot, CLUSTER_NONCE + ballot, first, false },
	};
	struct paxos_event grant = {
		.type = PAXOS_EVENT_GRANT,
		.grant = { .owner = CLUSTER_OWNER, .ballot = ballot, .first = first },
	};

	cluster_do(c, id, &prepare);
	cluster_settle(c);
	cluster_do(c, id, &grant);
	KUNIT_ASSERT_EQ(c->test, grant.error, 0);
	cluster_settle(c);
}

/**
 * cluster_propose - begin an attempt to have a value chosen
 * @c: the cluster
 * @id: the node that proposes
 * @instance: the instance
 * @value: the value
 *
 * After the next cluster_settle(), the result is in the node's field @proposer.
 */
void cluster_propose(struct cluster *c, u8 id, u64 instance, struct paxos_value *value)
{
	struct cluster_proposer *p = &c->node[id - 1]->proposer;
	struct paxos_event ev = { .type = PAXOS_EVENT_HAND_OUT };

	cluster_give_up(c, id);
	p->proposal = kunit_kzalloc(c->test, sizeof(*p->proposal), GFP_KERNEL);
	KUNIT_ASSERT_NOT_NULL(c->test, p->proposal);
	ev.hand_out.proposal = p->proposal;
	ev.hand_out.owner = CLUSTER_OWNER;
	cluster_do(c, id, &ev);
	KUNIT_ASSERT_EQ(c->test, ev.error, 0);
	p->ballot = ev.ballot;
	p->instance = instance;
	p->value = value;
	ev = (struct paxos_event){
		.type = PAXOS_EVENT_PREPARE,
		.prepare = {
			.owner = CLUSTER_OWNER,
			.ballot = p->ballot,
			.nonce = CLUSTER_NONCE + p->ballot,
			.instance = instance,
			.single = true,
		},
	};
	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, ev.error, 0);
}

/* Repeat attempts until a value is chosen for the instance. */
void cluster_decide(struct cluster *c, u8 id, u64 instance, struct paxos_value *value)
{
	struct cluster_proposer *p = &c->node[id - 1]->proposer;
	int i;

	for (i = 0; i < 20; i++) {
		cluster_propose(c, id, instance, value);
		cluster_pass(c, 2000);
		if (p->chosen)
			return;
	}
	KUNIT_FAIL(c->test, "instance %llu is not decided", (unsigned long long)instance);
}

void cluster_trim(struct cluster *c, u8 id, u64 to, int error)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_TRIM, .trim.to = to };

	cluster_do(c, id, &ev);
	KUNIT_EXPECT_EQ(c->test, ev.error, error);
}

bool cluster_has_chosen(struct cluster *c, u8 id, u64 instance, const struct paxos_value *value)
{
	const struct paxos_slot *slot = paxos_log_find(&cluster_core(c, id)->log, instance);

	return slot && slot->chosen && (!value || paxos_vid_equal(&slot->chosen->id, &value->id));
}

bool cluster_all_have(struct cluster *c, u64 instance, const struct paxos_value *value)
{
	u8 id;

	for (id = 1; id <= c->n; id++)
		if (!cluster_has_chosen(c, id, instance, value))
			return false;
	return true;
}

void cluster_no_alarm(struct cluster *c)
{
	unsigned int i;

	for (i = 0; i < c->n; i++)
		KUNIT_EXPECT_EQ_MSG(c->test, c->node[i]->alarms, 0, "node %u: alarm %u", i + 1,
				    c->node[i]->alarm);
}

struct size_of_cluster {
	const char *desc;
	unsigned int nodes;
};

static const struct size_of_cluster sizes[] = {
	{ "one node", 1 },
	{ "three nodes", 3 },
	{ "five nodes", 5 },
};

KUNIT_ARRAY_PARAM_DESC(sizes, sizes, desc);

static void proposed_value_is_decided(struct kunit *test)
{
	const struct size_of_cluster *param = test->param_value;
	struct cluster *c = cluster_new_group(test, param->nodes);
	struct paxos_value *value = cluster_value(c->node[0], 1, 100);
	u8 id;

	cluster_propose(c, 1, 1, value);
	cluster_settle(c);
	KUNIT_EXPECT_TRUE(test, c->node[0]->proposer.chosen);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 1, value)); /* P17, P19 */
	for (id = 1; id <= c->n; id++)
		KUNIT_EXPECT_EQ(test, cluster_core(c, id)->log.prefix, 1);
	cluster_no_alarm(c);
}

static void values_are_decided_in_order(struct kunit *test)
{
	const struct size_of_cluster *param = test->param_value;
	struct cluster *c = cluster_new_group(test, param->nodes);
	u64 s;

	for (s = 1; s <= 40; s++) {
		u8 id = (u8)(s % c->n + 1);

		cluster_decide(c, id, s, cluster_value(c->node[id - 1], (u8)s, (u32)s * 40));
		KUNIT_ASSERT_TRUE(test, cluster_all_have(c, s, NULL));
	}
	for (s = 1; s <= c->n; s++)
		KUNIT_EXPECT_EQ(test, cluster_core(c, (u8)s)->log.prefix, 40); /* P20 */
	cluster_no_alarm(c);
}

static void value_is_decided_with_a_minority_down(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_value *value = cluster_value(c->node[0], 1, 100);

	c->node[3]->down = true;
	c->node[4]->down = true;
	cluster_decide(c, 1, 1, value);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 3, 1, value));
	KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, 4, 1, NULL));
	c->node[3]->down = false;
	c->node[4]->down = false;
	cluster_pass(c, 3000);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 1, value));
	cluster_no_alarm(c);
}

static void no_value_is_decided_with_a_majority_down(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);

	c->node[2]->down = true;
	c->node[3]->down = true;
	c->node[4]->down = true;
	cluster_propose(c, 1, 1, cluster_value(c->node[0], 1, 100));
	cluster_pass(c, 5000);
	KUNIT_EXPECT_FALSE(test, c->node[0]->proposer.chosen);
	KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, 1, 1, NULL)); /* P12, P18 */
	KUNIT_EXPECT_FALSE(test, cluster_has_chosen(c, 2, 1, NULL));
}

/*
 * Five proposers compete for one instance, first all at the same time and then one after another.
 */
static void duelling_proposers_agree(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	u8 id;

	c->shuffle = true;
	c->duplicate_every = 3;
	for (id = 1; id <= 5; id++)
		cluster_propose(c, id, 1, cluster_value(c->node[id - 1], id, 2000));
	cluster_pass(c, 500);
	c->shuffle = false;
	for (id = 1; id <= 5; id++)
		cluster_decide(c, id, 1, cluster_value(c->node[id - 1], id, 2000));
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 1, NULL));
	for (id = 2; id <= 5; id++)
		KUNIT_EXPECT_TRUE(test, paxos_vid_equal(&c->node[id - 1]->proposer.chosen_id,
							&c->node[0]->proposer.chosen_id));
	cluster_no_alarm(c);
}

struct network {
	const char *desc;
	u32 drop_every;
	u32 duplicate_every;
	bool shuffle;
};

static const struct network networks[] = {
	{ "calm", 0, 0, false },
	{ "reordered", 0, 0, true },
	{ "duplicated", 0, 2, false },
	{ "one in two lost", 2, 0, false },
	{ "one in three lost, reordered", 3, 0, true },
	{ "one in five lost, one in seven duplicated, reordered", 5, 7, true },
	{ "one in seventeen lost", 17, 0, false },
};

KUNIT_ARRAY_PARAM_DESC(networks, networks, desc);

static void set_network(struct cluster *c, const struct network *network)
{
	c->drop_every = network->drop_every;
	c->duplicate_every = network->duplicate_every;
	c->shuffle = network->shuffle;
}

static void long_values_arrive_despite_losses(struct kunit *test)
{
	const struct network *network = test->param_value;
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value = cluster_value(c->node[0], 1, PAXOS_VALUE_MAX);
	u8 id;

	set_network(c, network);
	cluster_decide(c, 1, 1, value);
	cluster_pass(c, 20000);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 1, value));
	for (id = 1; id <= 3; id++) {
		struct paxos_slot *slot = paxos_log_find(&cluster_core(c, id)->log, 1);

		if (slot && slot->chosen)
			KUNIT_EXPECT_EQ(test, paxos_value_digest(slot->chosen,
								 cluster_core(c, id)->identity),
					value->id.digest);
	}
	cluster_no_alarm(c);
}

static void rival_proposers_agree_despite_losses(struct kunit *test)
{
	const struct network *network = test->param_value;
	struct cluster *c = cluster_new_group(test, 5);
	u64 s;
	u8 id;

	set_network(c, network);
	for (s = 1; s <= 6; s++)
		for (id = 1; id <= 5; id++) {
			cluster_propose(c, id, s, cluster_value(c->node[id - 1],
								(u8)(10 * s + id), 3000));
			cluster_pass(c, cluster_random(&c->seed) % 60);
		}
	for (s = 1; s <= 6; s++)
		cluster_decide(c, (u8)(s % 5 + 1), s,
			       cluster_value(c->node[s % 5], (u8)(100 + s), 10));
	cluster_pass(c, 30000);
	for (s = 1; s <= 6; s++)
		KUNIT_EXPECT_TRUE(test, cluster_all_have(c, s, NULL));
	cluster_no_alarm(c);
}

/* If all messages of one type are lost for a while, the value is still decided later. */
static void value_is_decided_after_loss_of_any_message_type(struct kunit *test)
{
	u8 type;

	for (type = PAXOS_WIRE_PREPARE; type < __PAXOS_WIRE_MAX; type++) {
		struct cluster *c = cluster_new_group(test, 3);
		struct paxos_value *value = cluster_value(c->node[0], 1, 5000);

		c->losing = BIT_ULL(type);
		cluster_propose(c, 1, 1, value);
		cluster_pass(c, 3000);
		c->losing = 0;
		cluster_pass(c, 3000);
		if (!c->node[0]->proposer.chosen)
			cluster_decide(c, 1, 1, value);
		cluster_pass(c, 2000);
		KUNIT_EXPECT_TRUE_MSG(test, cluster_all_have(c, 1, value), "%s",
				      paxos_wire_type_name(type));
		cluster_no_alarm(c);
	}
}

/*
 * Node 1 proposes a value. Nodes 1 and 2 vote for it, but node 1 fails before it gets the vote of
 * node 2. Node 3 proposes next, and must propose the same value. P13
 */
static void vote_of_a_failed_proposer_is_adopted(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value = cluster_value(c->node[0], 1, 4000);

	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPTED);
	cluster_propose(c, 1, 1, value);
	c->cut[0] = paxos_node_bit(3);
	cluster_settle(c);
	c->losing = 0;
	c->node[0]->down = true;
	KUNIT_ASSERT_FALSE(test, cluster_has_chosen(c, 2, 1, NULL));
	cluster_decide(c, 3, 1, cluster_value(c->node[2], 3, 10));
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 3, 1, value));
	c->cut[0] = 0;
	c->node[0]->down = false;
	cluster_pass(c, 3000);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 1, value));
	cluster_no_alarm(c);
}

static void late_node_catches_up(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 s;

	c->node[2]->down = true;
	for (s = 1; s <= 50; s++)
		cluster_decide(c, 1, s, cluster_value(c->node[0], (u8)s, s % 3 ? 300 : 3000));
	c->node[2]->down = false;
	cluster_pass(c, 5000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 50);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.hash, cluster_core(c, 1)->log.hash);
	cluster_no_alarm(c);
}

/* Ask node @id for the base of instance @number, and check that the result is @error. */
struct paxos_base *cluster_base(struct cluster *c, u8 id, u64 number, int error)
{
	struct paxos_base *base = kunit_kmalloc(c->test, sizeof(*base), GFP_KERNEL);
	struct paxos_event ev = { .type = PAXOS_EVENT_GET_BASE, .base = { base, number } };

	KUNIT_ASSERT_NOT_NULL(c->test, base);
	cluster_do(c, id, &ev);
	KUNIT_ASSERT_EQ(c->test, ev.error, error);
	return base;
}

int cluster_install(struct cluster *c, u8 id, struct paxos_base *base, u64 number)
{
	struct paxos_event ev = { .type = PAXOS_EVENT_SET_BASE, .base = { base, number } };

	cluster_do(c, id, &ev);
	return ev.error;
}

/*
 * Check that node @to needs a snapshot. Install a snapshot from the trim point of node @from, and
 * let node @to catch up.
 */
void cluster_snapshot(struct cluster *c, u8 from, u8 to)
{
	const struct paxos_core *core = cluster_core(c, from);
	const u64 number = paxos_descent_number(&core->descent, core->log.trim);
	struct paxos_base *base = cluster_base(c, from, number, 0);

	KUNIT_EXPECT_TRUE(c->test, paxos_catchup_needs_snapshot(cluster_core(c, to)));
	KUNIT_EXPECT_EQ(c->test, cluster_install(c, to, base, number), 0);
	cluster_pass(c, 100);
}

/* Node 3 is down while 40 instances are decided. */
static struct cluster *new_group_with_a_late_node(struct kunit *test, unsigned int n)
{
	struct cluster *c = cluster_new_group(test, n);
	u64 s;

	c->node[2]->down = true;
	for (s = 1; s <= 40; s++)
		cluster_decide(c, 1, s, cluster_value(c->node[0], (u8)s, 100));
	cluster_pass(c, 2000);
	return c;
}

/* All other members have trimmed the log, so the node waits for a snapshot. P20, P22 */
static void late_node_waits_for_a_snapshot(struct kunit *test)
{
	struct cluster *c = new_group_with_a_late_node(test, 3);

	cluster_trim(c, 1, 35, 0);
	cluster_trim(c, 2, 35, 0);
	c->node[2]->down = false;
	cluster_pass(c, 5000);
	cluster_pass(c, 12 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 0);
	KUNIT_EXPECT_EQ(test, c->node[2]->alarms, 1);
	cluster_snapshot(c, 1, 3);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 40);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.trim, 35);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.hash, cluster_core(c, 1)->log.hash);
	KUNIT_EXPECT_EQ(test, c->node[2]->alarm, PAXOS_ALARM_TRIMMED_AWAY);
	cluster_decide(c, 3, 41, cluster_value(c->node[2], 99, 100));
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 41, NULL));
}

/*
 * Node 2 has the instances. Node 3 hears node 2, but datagrams from node 3 to node 2 are lost. P20
 */
static void late_node_waits_for_a_member_that_has_the_instances(struct kunit *test)
{
	struct cluster *c = new_group_with_a_late_node(test, 3);

	cluster_trim(c, 1, 35, 0);
	c->cut[2] = paxos_node_bit(2);
	c->node[2]->down = false;
	cluster_pass(c, 5 * PAXOS_SILENT_MS);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.trim, 0);
	KUNIT_EXPECT_TRUE(test, paxos_catchup_needs_snapshot(cluster_core(c, 3)));
	c->cut[2] = 0;
	cluster_pass(c, 5000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 40);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.trim, 0);
}

/* A node that lost its state learns values, but does not vote. P8 */
static void voter_that_lost_its_state_does_not_vote(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	struct paxos_value *value = cluster_value(c->node[0], 1, 100);

	cluster_decide(c, 1, 1, value);
	cluster_restart(c, 2);
	cluster_add_members(c, 2, 0);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->state, PAXOS_STATE_NON_VOTING);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 2, 1, value));
	/* Two voters are left, and both are needed for a quorum. */
	cluster_decide(c, 1, 2, value);
	KUNIT_EXPECT_TRUE(test, cluster_all_have(c, 2, value));
	c->node[2]->down = true;
	cluster_propose(c, 1, 3, value);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_FALSE(test, c->node[0]->proposer.chosen);
	cluster_no_alarm(c);
}

/*
 * Node 2 has learnt the instances again, but with its new incarnation it is not a voter. Only the
 * copies at voters count for a trim, so the copy at node 2 does not allow another node to trim the
 * instances. P8, P22
 */
static void voter_that_lost_its_state_does_not_permit_a_trim(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 3);
	u64 s;

	c->node[2]->down = true;
	for (s = 1; s <= 10; s++)
		cluster_decide(c, 1, s, cluster_value(c->node[0], (u8)s, 100));
	cluster_restart(c, 2);
	cluster_add_members(c, 2, 0);
	cluster_pass(c, 3000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 2)->log.prefix, 10);
	cluster_trim(c, 1, 5, -EBUSY);
}

/* The node has learnt the chosen value. Then an old ACCEPT for another value arrives. P17 */
static void late_accept_of_a_losing_value_raises_no_alarm(struct kunit *test)
{
	struct cluster *c = cluster_new_group(test, 5);
	struct paxos_value *old = cluster_value(c->node[0], 1, 100);
	struct paxos_value *new = cluster_value(c->node[1], 2, 100);
	u8 bytes[100];
	struct paxos_entry entry;
	struct paxos_msg msg = {
		.type = PAXOS_WIRE_ACCEPT,
		.n_entries = 1,
		.entry = &entry,
	};

	/* Nodes 2 and 3 promise to node 1, which votes for its own value. Its ACCEPT is lost. */
	c->losing = BIT_ULL(PAXOS_WIRE_ACCEPT);
	c->cut[0] = paxos_node_bit(4) | paxos_node_bit(5);
	cluster_propose(c, 1, 1, old);
	cluster_settle(c);
	msg.accept.ballot = c->node[0]->proposer.ballot;
	KUNIT_ASSERT_TRUE(test, c->node[0]->proposer.accepting);
	c->node[0]->down = true;
	/* Nodes 3 and 4 promise to node 2. Node 5 only learns the chosen value. */
	c->losing = 0;
	c->cut[1] = paxos_node_bit(5);
	cluster_decide(c, 2, 1, new);
	cluster_pass(c, 2000);
	KUNIT_ASSERT_TRUE(test, cluster_has_chosen(c, 5, 1, new));

	cluster_entry(&entry, 1, old, bytes);
	cluster_receive(c->node[4], 1, &msg);
	KUNIT_EXPECT_TRUE(test, cluster_has_chosen(c, 5, 1, new));
	KUNIT_EXPECT_EQ(test, cluster_outs(c->node[4], PAXOS_WIRE_ACCEPTED), 0);
	cluster_no_alarm(c);
}

/* Only node 2 still has the trimmed instances, but requests from node 3 to node 2 are lost. P39 */
static void silent_member_does_not_stop_catching_up(struct kunit *test)
{
	struct cluster *c = new_group_with_a_late_node(test, 5);

	cluster_trim(c, 1, 35, 0);
	cluster_trim(c, 4, 35, 0);
	cluster_trim(c, 5, 35, 0);
	c->cut[2] = paxos_node_bit(2);
	c->node[2]->down = false;
	cluster_pass(c, PAXOS_SILENT_MS);
	cluster_snapshot(c, 1, 3);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 40);
}

/*
 * One member has trimmed the instances, but another member still has them. So node 3 must not skip
 * any instance, nor raise an alarm because it hears the first member a moment earlier. P20
 */
static void trimmed_instances_are_learnt_from_another_member(struct kunit *test)
{
	struct cluster *c = new_group_with_a_late_node(test, 3);

	cluster_trim(c, 1, 35, 0);
	c->node[2]->down = false;
	cluster_pass(c, 5000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 40);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.trim, 0);
	cluster_no_alarm(c);
}

/* The alarm waits for a member that is not heard, but not for long. P20 */
static void trimmed_instances_raise_an_alarm_while_a_member_is_down(struct kunit *test)
{
	struct cluster *c = new_group_with_a_late_node(test, 3);

	cluster_trim(c, 1, 35, 0);
	c->node[1]->down = true;
	c->node[2]->down = false;
	cluster_pass(c, PAXOS_HELLO_MS + 2 * PAXOS_RETRY_MS);
	KUNIT_EXPECT_EQ(test, c->node[2]->alarms, 1);
	KUNIT_EXPECT_EQ(test, c->node[2]->alarm, PAXOS_ALARM_TRIMMED_AWAY);
}

/*
 * Only node 2 still has the instances. Node 2 is down at first, so node 3 cannot get the instances.
 * When node 2 is back, node 3 must learn them without a snapshot. P20
 */
static void trimmed_instances_are_learnt_after_an_outage(struct kunit *test)
{
	struct cluster *c = new_group_with_a_late_node(test, 3);

	cluster_trim(c, 1, 35, 0);
	c->node[1]->down = true;
	c->node[2]->down = false;
	cluster_pass(c, 2000);
	KUNIT_ASSERT_EQ(test, cluster_core(c, 3)->log.prefix, 0);
	c->node[2]->down = true;
	cluster_pass(c, 60000);
	c->node[2]->down = false;
	cluster_pass(c, 500);
	c->node[1]->down = false;
	cluster_pass(c, 8000);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.prefix, 40);
	KUNIT_EXPECT_EQ(test, cluster_core(c, 3)->log.trim, 0);
}

static struct kunit_case cluster_cases[] = {
	KUNIT_CASE_PARAM(proposed_value_is_decided, sizes_gen_params),
	KUNIT_CASE_PARAM(values_are_decided_in_order, sizes_gen_params),
	KUNIT_CASE(value_is_decided_with_a_minority_down),
	KUNIT_CASE(no_value_is_decided_with_a_majority_down),
	KUNIT_CASE(duelling_proposers_agree),
	KUNIT_CASE_PARAM(long_values_arrive_despite_losses, networks_gen_params),
	KUNIT_CASE_PARAM(rival_proposers_agree_despite_losses, networks_gen_params),
	KUNIT_CASE(value_is_decided_after_loss_of_any_message_type),
	KUNIT_CASE(vote_of_a_failed_proposer_is_adopted),
	KUNIT_CASE(late_node_catches_up),
	KUNIT_CASE(late_node_waits_for_a_snapshot),
	KUNIT_CASE(late_node_waits_for_a_member_that_has_the_instances),
	KUNIT_CASE(silent_member_does_not_stop_catching_up),
	KUNIT_CASE(trimmed_instances_are_learnt_from_another_member),
	KUNIT_CASE(trimmed_instances_raise_an_alarm_while_a_member_is_down),
	KUNIT_CASE(trimmed_instances_are_learnt_after_an_outage),
	KUNIT_CASE(voter_that_lost_its_state_does_not_vote),
	KUNIT_CASE(voter_that_lost_its_state_does_not_permit_a_trim),
	KUNIT_CASE(late_accept_of_a_losing_value_raises_no_alarm),
	{}
};

static struct kunit_suite cluster_suite = {
	.name = "paxos_cluster",
	.exit = cluster_exit,
	.test_cases = cluster_cases,
};

kunit_test_suite(cluster_suite);
