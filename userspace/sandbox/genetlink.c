// SPDX-License-Identifier: GPL-2.0
/* Builds netlink messages, and checks requests against the module's policies. */
#include <stdarg.h>

#include "output/nlmsg.h"
#include "sandbox.h"

void paxos_extack_text(struct netlink_ext_ack *extack, const char *text)
{
	if (extack)
		extack->_msg = text;
}

void paxos_extack_format(struct netlink_ext_ack *extack, const char *text, const char *format, ...)
{
	va_list args;

	if (!extack)
		return;
	va_start(args, format);
	vsnprintf(extack->text, sizeof(extack->text), format, args);
	va_end(args);
	extack->_msg = extack->text;
}

/* The kernel rounds the size up, and the module may use the rest. */
struct sk_buff *skb_new(size_t size)
{
	struct sk_buff *skb = malloc(sizeof(*skb) + ALIGN(size, 512));

	if (skb)
		*skb = (struct sk_buff){ .passed = -1, .size = ALIGN(size, 512) };
	return skb;
}

static void *skb_extend(struct sk_buff *skb, size_t length)
{
	length = NLMSG_ALIGN(length);
	if (length > skb->size - skb->len)
		return NULL;
	skb->len += length;
	return memset(skb->data + skb->len - length, 0, length);
}

/* Begin a message. Returns its first @length bytes after the header, or NULL if @skb is full. */
void *skb_begin(struct sk_buff *skb, u16 type, u16 flags, u32 sequence, size_t length)
{
	struct nlmsghdr *nlh = skb_extend(skb, NLMSG_LENGTH(length));

	if (!nlh)
		return NULL;
	*nlh = (struct nlmsghdr){ NLMSG_LENGTH(length), type, flags, sequence };
	return nlh + 1;
}

void *genlmsg_put(struct sk_buff *skb, u32 port, u32 sequence, const struct genl_family *family,
		  int flags, u8 cmd)
{
	struct genlmsghdr *head = skb_begin(skb, SANDBOX_FAMILY, flags, sequence, GENL_HDRLEN);

	if (head)
		*head = (struct genlmsghdr){ cmd, family->version };
	return head;
}

struct nlattr *nla_reserve(struct sk_buff *skb, int type, int length)
{
	struct nlattr *attr = skb_extend(skb, NLA_HDRLEN + length);

	if (attr)
		*attr = (struct nlattr){ NLA_HDRLEN + length, type };
	return attr;
}

int nla_put(struct sk_buff *skb, int type, int length, const void *bytes)
{
	struct nlattr *attr = nla_reserve(skb, type, length);

	if (!attr)
		return -EMSGSIZE;
	memcpy(nla_data(attr), bytes, length);
	return 0;
}

const struct genl_ops *genl_find(u8 cmd)
{
	u32 i;

	for (i = 0; i < paxos_netlink_family.n_ops; i++)
		if (paxos_netlink_family.ops[i].cmd == cmd)
			return &paxos_netlink_family.ops[i];
	return NULL;
}

static int nla_check(const struct nlattr *attr, const struct nla_policy *p)
{
	static const u8 sizes[] = { [NLA_U16] = 2, [NLA_U32] = 4, [NLA_U64] = 8, [NLA_FLAG] = 0 };
	u32 n = nla_len(attr);

	if (p->type == NLA_UNSPEC)
		return -EINVAL;
	if (p->type == NLA_NUL_STRING)
		return n <= p->len + 1 && memchr(nla_data(attr), 0, n) ? 0 : -EINVAL;
	if (p->type != NLA_BINARY && n != sizes[p->type])
		return -ERANGE;
	if (p->type == NLA_U32)
		n = nla_get_u32(attr);
	return p->max && (n < p->min || n > p->max) ? -ERANGE : 0;
}

/* Fill @info->attrs from the request. Returns 0 or a negative errno. */
int genl_parse(struct genl_info *info, const struct nla_policy *policy, u32 maxattr)
{
	struct nlattr *attr;
	int left, error;

	nla_for_each_attr(attr, genlmsg_data(info->genlhdr), genlmsg_len(info->genlhdr), left) {
		error = nla_type(attr) > min(maxattr, GENL_ATTRS_MAX - 1) ? -EINVAL :
			nla_check(attr, &policy[nla_type(attr)]);
		if (error) {
			paxos_extack_format(info->extack, NULL, "invalid attribute %d",
					    nla_type(attr));
			return error;
		}
		info->attrs[nla_type(attr)] = attr;
	}
	return left > 0 ? -EINVAL : 0;
}
