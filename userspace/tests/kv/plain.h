/* SPDX-License-Identifier: GPL-2.0 */
#ifndef KV_PLAIN_H
#define KV_PLAIN_H

#include "util/wire.h"

/* Does wire_unpack_plain() take many random messages, and read each as protobuf-c does? */
bool plain_agrees(const struct ProtobufCMessageDescriptor *type);

#endif /* KV_PLAIN_H */
