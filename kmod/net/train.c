// SPDX-License-Identifier: GPL-2.0
/*
 * UDP cuts up each train for a socket that has encap_rcv. So while trains arrive, the connected
 * socket of demux.c has none, and this file takes the packets from its receive queue, still in
 * softirq. The queue makes a lone datagram dearer, so it is used only while that pays.
 *
 * The other socket never uses its queue. It receives from many hosts on many CPUs, which would take
 * each other's packets and so reorder them.
 */

#include <linux/sizes.h>
#include <net/paxos_udp.h>

#include "group/pernet.h"
#include "group/stats.h"
#include "group/timer.h"
#include "socket.h"
#include "train.h"

/*
 * The queue may drop each packet, for lack of memory or by a cgroup's filter. So a timer, and not a
 * packet, must end its use, and well within an election timeout.
 */
#define PERIOD_MS	5
#define PAUSE_DROPS	(2UL * HZ)
#define FAILURES_MOST	8	/* that pause doubles at most this often */

/* Without trains, the queue is in use for one period in this time. */
#define PAUSE_MOST	(HZ / 16UL)

/* Cutting one datagram off a train costs as much as queueing this many packets. */
#define SEGMENT_GAIN	2

/* The timer's cost in the same unit. The credit bridges a gap between bursts, such as a flush. */
#define PERIOD_COST	4
#define CREDIT_MOST	(8 * PERIOD_COST)

/* UDP reports each packet, so a call finds further ones only if other CPUs receive, too. */
#define DRAIN_MOST	64

/* Do what UDP does before it calls encap_rcv. */
static void deliver_packet(struct paxos_socket *socket, struct sock *sk, struct sk_buff *skb)
{
	const u32 segment = skb_shinfo(skb)->gso_size;
	const int further = segment && skb->len ? (skb->len - 1) / segment : 0;
	const bool v4 __maybe_unused = sk->sk_family == AF_INET;

	/* The queue has used this field for other data. */
	skb->dev = NULL;
	if (udp_lib_checksum_complete(skb)) {
		__UDPX_INC_STATS(sk, UDP_MIB_CSUMERRORS);
		__UDPX_INC_STATS(sk, UDP_MIB_INERRORS);
		kfree_skb_reason(skb, SKB_DROP_REASON_UDP_CSUM);
		return;
	}
	__SNMP_ADD_STATS(__UDPX_MIB(sk, v4), UDP_MIB_INDATAGRAMS, 1 + further);
	atomic_add(SEGMENT_GAIN * further - 1, &socket->trains.gain);
	__skb_push(skb, sizeof(struct udphdr));
	socket->receive(sk, skb);
}

/*
 * UDP calls this in the context in which it calls encap_rcv. A socket without users leaves its
 * packets in the queue, and closing it frees them.
 */
static void drain_queue(struct sock *sk)
{
	struct paxos_socket *socket = rcu_dereference_sk_user_data(sk);
	int n, err;

	for (n = 0; socket && n < DRAIN_MOST; n++) {
		struct sk_buff *skb = paxos_udp_dequeue(sk, &err);

		if (skb)
			deliver_packet(socket, sk, skb);
		else if (err == -EAGAIN)
			break;
	}
}

/* Another CPU may see only a part of this change. Both ways take datagrams as well as trains. */
static void use_queue(struct paxos_socket *socket, bool on)
{
	struct sock *sk = socket->demux.sock->sk;

	WRITE_ONCE(udp_sk(sk)->encap_rcv, on ? NULL : socket->receive);
	paxos_udp_set_gro(sk, on);
}

static void note_drops(struct paxos_socket *socket, u32 drops)
{
	struct paxos_trains *t = &socket->trains;

	t->pause = PAUSE_DROPS << t->failures;
	t->failures = min(t->failures + 1, FAILURES_MOST);
	/* A socket without users may outlast its namespace's counters. */
	rcu_read_lock();
	if (rcu_dereference_sk_user_data(socket->demux.sock->sk)) {
		paxos_stats_add(socket->home->stats, PAXOS_COUNTER_QUEUE_DROPS, drops);
		atomic64_set(&socket->home->queue_dropped_at, paxos_timer_now());
	}
	rcu_read_unlock();
}

static enum hrtimer_restart end_period(struct hrtimer *timer)
{
	struct paxos_socket *socket = container_of(timer, struct paxos_socket, trains.timer);
	struct paxos_trains *t = &socket->trains;
	const u32 dropped = sk_drops_read(socket->demux.sock->sk) - t->drops;

	t->credit += atomic_xchg(&t->gain, 0) - PERIOD_COST;
	if (t->credit > 0 && !dropped) {
		t->credit = min(t->credit, CREDIT_MOST);
		t->pause = 0;
		t->failures = 0;
		hrtimer_forward_now(timer, ms_to_ktime(PERIOD_MS));
		return HRTIMER_RESTART;
	}
	use_queue(socket, false);
	t->ended_at = jiffies;
	if (dropped)
		note_drops(socket, dropped);
	else
		t->pause = min(2 * t->pause + 1, PAUSE_MOST);
	atomic_set_release(&t->whole, 0);
	return HRTIMER_NORESTART;
}

/**
 * paxos_trains_expect - receive trains whole, unless that has lately been futile
 * @socket: it has received a long datagram with a valid tag from &paxos_demux.peer
 *
 * Context: bottom halves off, in the RCU read side that has found @socket.
 */
void paxos_trains_expect(struct paxos_socket *socket)
{
	struct paxos_trains *t = &socket->trains;

	if (READ_ONCE(socket->demux.sock->sk->sk_state) != TCP_ESTABLISHED ||
	    atomic_xchg(&t->whole, 1))
		return;
	if (jiffies - t->ended_at < t->pause) {
		atomic_set_release(&t->whole, 0);
		return;
	}
	/* A new burst may begin slowly, and must not inherit the long pause of an old one. */
	if (jiffies - t->ended_at >= PAUSE_DROPS)
		t->pause = 0;
	t->credit = 0;
	t->drops = sk_drops_read(socket->demux.sock->sk);
	use_queue(socket, true);
	hrtimer_start(&t->timer, ms_to_ktime(PERIOD_MS), HRTIMER_MODE_REL_SOFT);
}

/* Call this before the sockets get their user data. */
void paxos_trains_open(struct paxos_socket *socket)
{
	struct sock *sk;

	if (!socket->demux.sock)
		return;
	sk = socket->demux.sock->sk;
	hrtimer_setup(&socket->trains.timer, end_period, CLOCK_MONOTONIC, HRTIMER_MODE_REL_SOFT);
	/* The host's default may be too small for one train. */
	WRITE_ONCE(sk->sk_rcvbuf, SZ_4M);
#ifdef CONFIG_NET_RX_BUSY_POLL
	/* With net.core.busy_read, reading the empty queue would poll the device in softirq. */
	WRITE_ONCE(sk->sk_ll_usec, 0);
#endif
	WRITE_ONCE(sk->sk_data_ready, drain_queue);
}

/* No CPU may still be in paxos_trains_expect(). */
void paxos_trains_close(struct paxos_socket *socket)
{
	if (socket->demux.sock)
		hrtimer_cancel(&socket->trains.timer);
}
