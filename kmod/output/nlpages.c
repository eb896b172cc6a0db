// SPDX-License-Identifier: GPL-2.0
/*
 * A linear netlink message with the longest value needs 64 KiB in one piece, which a host may lack
 * although much memory is free. So a long value follows its message in single pages.
 */

#include <linux/skbuff.h>
#include <net/netlink.h>
#include <net/sock.h>

#include "core/types/value.h"
#include "nlpages.h"

#define PAGES_MAX	DIV_ROUND_UP(PAXOS_VALUE_MAX, PAGE_SIZE)

static_assert(PAGES_MAX <= MAX_SKB_FRAGS, "one skb holds the longest value");

/* Get the linear room that a new message should have for a value of @length bytes. */
u32 paxos_nlpages_linear(u32 length)
{
	return length <= PAGE_SIZE / 2 ? length : 0;
}

static void append_page(struct sk_buff *skb, struct page *page, struct paxos_value *value)
{
	const u32 length = min_t(u32, value->length - skb->data_len, PAGE_SIZE);
	u8 *bytes = page_address(page);

	paxos_value_read(value, skb->data_len, bytes, length);
	memset(bytes + length, 0, nla_padlen(length));
	skb_add_rx_frag(skb, skb_shinfo(skb)->nr_frags, page, 0, NLA_ALIGN(length), PAGE_SIZE);
	/* A dump has already charged the skb to its socket, which gets the final size back. */
	if (skb->sk)
		atomic_add(PAGE_SIZE, &skb->sk->sk_rmem_alloc);
}

/**
 * paxos_nlpages_put - add the bytes of a value as the last attribute of an skb
 * @skb: a linear skb with one message, which paxos_nl_message_end() must end
 * @type: type of the attribute
 * @value: the value
 *
 * Context: process.
 * Return: 0, -EMSGSIZE or -ENOMEM. After an error, @skb is still linear.
 */
int paxos_nlpages_put(struct sk_buff *skb, int type, struct paxos_value *value)
{
	const unsigned int count = DIV_ROUND_UP(value->length, PAGE_SIZE);
	struct nlattr *attr = nla_reserve(skb, type, 0);
	struct page *page[PAGES_MAX];
	unsigned int i;

	if (!attr)
		return -EMSGSIZE;
	for (i = 0; i < count; i++) {
		page[i] = alloc_page(GFP_KERNEL);
		if (!page[i])
			goto free_pages;
	}
	attr->nla_len = nla_attr_size(value->length);
	for (i = 0; i < count; i++)
		append_page(skb, page[i], value);
	return 0;

free_pages:
	while (i--)
		__free_page(page[i]);
	return -ENOMEM;
}
