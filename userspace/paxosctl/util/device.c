// SPDX-License-Identifier: GPL-2.0
/*
 * The network devices and routes of this host. They come from rtnetlink, because /sys may show
 * another network namespace.
 */
#include <errno.h>
#include <ifaddrs.h>
#include <libmnl/libmnl.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <unistd.h>

#include "device.h"

union message {
	struct nlmsghdr head;
	char bytes[8192];
};

static void *message_begin(union message *m, uint16_t type, size_t header)
{
	memset(m, 0, sizeof(*m));
	mnl_nlmsg_put_header(m);
	m->head.nlmsg_type = type;
	m->head.nlmsg_flags = NLM_F_REQUEST;
	return mnl_nlmsg_put_extra_header(&m->head, header);
}

/* The answer replaces the request. Returns 0, the kernel's negative errno, or -EIO. */
static int message_ask(union message *m)
{
	const int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
	const struct nlmsgerr *refusal = mnl_nlmsg_get_payload(&m->head);
	ssize_t length;

	if (fd < 0)
		return -EIO;
	length = send(fd, m, m->head.nlmsg_len, 0) < 0 ? -1 : recv(fd, m, sizeof(*m), 0);
	close(fd);
	if (length < 0 || !mnl_nlmsg_ok(&m->head, (int)length))
		return -EIO;
	return m->head.nlmsg_type == NLMSG_ERROR ? refusal->error : 0;
}

/* @table has room for the types up to IFLA_CARRIER, the highest that this file reads. */
static int attribute_cb(const struct nlattr *attribute, void *table)
{
	const uint16_t type = mnl_attr_get_type(attribute);

	if (type <= IFLA_CARRIER)
		((const struct nlattr **)table)[type] = attribute;
	return MNL_CB_OK;
}

static bool is_vrf(const struct nlattr *kind)
{
	return kind && !strcmp(mnl_attr_get_str(kind), "vrf");
}

bool device_get(unsigned int index, struct device *d)
{
	const struct nlattr *tb[IFLA_CARRIER + 1] = { NULL }, *info[IFLA_CARRIER + 1] = { NULL };
	union message m;
	struct ifinfomsg *link = message_begin(&m, RTM_GETLINK, sizeof(*link));

	link->ifi_index = (int)index;
	if (!index || message_ask(&m))
		return false;
	mnl_attr_parse(&m.head, sizeof(*link), attribute_cb, tb);
	if (!tb[IFLA_IFNAME] || !tb[IFLA_CARRIER])
		return false;
	if (tb[IFLA_LINKINFO])
		mnl_attr_parse_nested(tb[IFLA_LINKINFO], attribute_cb, info);
	snprintf(d->name, sizeof(d->name), "%s", mnl_attr_get_str(tb[IFLA_IFNAME]));
	d->up = link->ifi_flags & IFF_UP;
	d->carrier = mnl_attr_get_u8(tb[IFLA_CARRIER]);
	d->vrf = is_vrf(info[IFLA_INFO_KIND]) ? index : 0;
	if (is_vrf(info[IFLA_INFO_SLAVE_KIND]) && tb[IFLA_MASTER])
		d->vrf = mnl_attr_get_u32(tb[IFLA_MASTER]);
	return true;
}

/* Get the devices that are known to have @address. Returns their number. */
size_t device_find_holders(const struct paxosnl_address *address, struct device d[HOLDERS_MAX])
{
	struct paxosnl_address one;
	struct ifaddrs *list, *at;
	size_t count = 0;

	if (getifaddrs(&list))
		return 0;
	for (at = list; at && count < HOLDERS_MAX; at = at->ifa_next)
		if (address_from_socket(at->ifa_addr, address->port, &one) &&
		    address_equal(&one, address))
			count += device_get(if_nametoindex(at->ifa_name), &d[count]);
	freeifaddrs(list);
	return count;
}

/*
 * Get the device through which the module sends to @to. Returns 0, -ENETUNREACH if there is no
 * route, or another negative errno if that is not known.
 */
int device_route(const struct paxosnl_address *from, const struct paxosnl_address *to,
		 const struct paxosnl_path *path, struct device *d)
{
	const size_t length = to->family == AF_INET ? sizeof(to->v4) : sizeof(to->v6);
	const unsigned int bound = *path->dev ? if_nametoindex(path->dev) : 0;
	const struct nlattr *tb[IFLA_CARRIER + 1] = { NULL };
	union message m;
	struct rtmsg *route = message_begin(&m, RTM_GETROUTE, sizeof(*route));
	int error;

	if (*path->dev && !bound)
		return errno == ENODEV ? -ENETUNREACH : -EIO;
	route->rtm_family = (uint8_t)to->family;
	route->rtm_dst_len = (uint8_t)(8 * length);
	route->rtm_src_len = route->rtm_dst_len;
	route->rtm_tos = (uint8_t)(path->dscp << 2);
	mnl_attr_put(&m.head, RTA_SRC, length, &from->v6);
	mnl_attr_put(&m.head, RTA_DST, length, &to->v6);
	mnl_attr_put_u8(&m.head, RTA_IP_PROTO, IPPROTO_UDP);
	mnl_attr_put_u16(&m.head, RTA_SPORT, htons(from->port));
	mnl_attr_put_u16(&m.head, RTA_DPORT, htons(to->port));
	mnl_attr_put_u32(&m.head, RTA_OIF, bound);
	mnl_attr_put_u32(&m.head, RTA_MARK, path->fwmark);
	mnl_attr_put_u32(&m.head, RTA_UID, 0);
	error = message_ask(&m);
	/* These come from routes of the types unreachable, prohibit and blackhole. */
	if (error == -EHOSTUNREACH || error == -EACCES || error == -EINVAL)
		return -ENETUNREACH;
	if (error)
		return error;
	mnl_attr_parse(&m.head, sizeof(*route), attribute_cb, tb);
	return tb[RTA_OIF] && device_get(mnl_attr_get_u32(tb[RTA_OIF]), d) ? 0 : -EIO;
}

/*
 * Give @path the VRF that has @local, or no device if the address is outside all VRFs. A device
 * with which a socket can bind to @local stays. Returns an exit code.
 */
int device_choose_vrf(const struct paxosnl_address *local, struct paxosnl_path *path)
{
	struct device holder[HOLDERS_MAX], present = { .vrf = 0 }, vrf = { .name = "" };
	const size_t count = device_find_holders(local, holder);
	char text[ADDRESS_MAX];
	bool several = false;
	size_t i;

	if (!count)
		return EXIT_DONE;
	if (*path->dev)
		device_get(if_nametoindex(path->dev), &present);
	for (i = 0; i < count; i++) {
		if (holder[i].vrf == present.vrf)
			return EXIT_DONE;
		several |= holder[i].vrf != holder->vrf;
	}
	if (several)
		return fail("this host has the address %s in several VRFs: use an address that only one has",
			    address_format(local, text));
	if (holder->vrf && !device_get(holder->vrf, &vrf))
		return fail("cannot read the VRF of the device %s", holder->name);
	memcpy(path->dev, vrf.name, sizeof(path->dev));
	path->has_dev = true;
	return EXIT_DONE;
}
