// SPDX-License-Identifier: GPL-2.0
/* The errors that clients get. They recognise those that begin with "etcdserver" by the text. */
#include "error.h"

static const struct {
	enum code code;
	const char *text;
} errors[] = {
	[ERR_NONE] = { CODE_OK, "" },
	[ERR_NO_KEY] = { CODE_INVALID, "etcdserver: key is not provided" },
	[ERR_KEY_NOT_FOUND] = { CODE_INVALID, "etcdserver: key not found" },
	[ERR_VALUE_GIVEN] = { CODE_INVALID, "etcdserver: value is provided" },
	[ERR_LEASE_GIVEN] = { CODE_INVALID, "etcdserver: lease is provided" },
	[ERR_TOO_MANY_OPS] = { CODE_INVALID, "etcdserver: too many operations in txn request" },
	[ERR_DUPLICATE_KEY] = { CODE_INVALID, "etcdserver: duplicate key given in txn request" },
	[ERR_SORT] = { CODE_INVALID, "etcdserver: invalid sort option" },
	[ERR_COMPACTED] = { CODE_OUT_OF_RANGE,
		"etcdserver: mvcc: required revision has been compacted"
	},
	[ERR_FUTURE] = { CODE_OUT_OF_RANGE,
		"etcdserver: mvcc: required revision is a future revision"
	},
	[ERR_NO_SPACE] = { CODE_EXHAUSTED, "etcdserver: mvcc: database space exceeded" },
	[ERR_CORRUPT] = { CODE_DATA_LOSS, "etcdserver: corrupt cluster" },
	[ERR_NO_LEASE] = { CODE_NOT_FOUND, "etcdserver: requested lease not found" },
	[ERR_LEASE_EXISTS] = { CODE_PRECONDITION, "etcdserver: lease already exists" },
	[ERR_LONG_TTL] = { CODE_OUT_OF_RANGE, "etcdserver: too large lease TTL" },
	[ERR_TOO_LARGE] = { CODE_INVALID, "etcdserver: request is too large" },
	[ERR_BUSY] = { CODE_EXHAUSTED, "etcdserver: too many requests" },
	[ERR_NO_LEADER] = { CODE_UNAVAILABLE, "etcdserver: no leader" },
	[ERR_TIMEOUT] = { CODE_UNAVAILABLE, "etcdserver: request timed out" },
	[ERR_STOPPED] = { CODE_UNAVAILABLE, "etcdserver: server stopped" },
	[ERR_TRANSFEREE] = { CODE_PRECONDITION, "etcdserver: bad leader transferee" },
	[ERR_SESSION] = { CODE_UNKNOWN, "mutex: session is expired" },
	[ERR_NOT_LEADER] = { CODE_UNKNOWN, "election: not leader" },
	[ERR_NO_CANDIDATE] = { CODE_UNKNOWN, "election: no leader" },
	[ERR_NO_LEADER_KEY] = { CODE_UNKNOWN, "\"leader\" field must be provided" },
	[ERR_LOGINS_OFF] = { CODE_PRECONDITION, "etcdserver: authentication is not enabled" },
	[ERR_LOGIN] = { CODE_INVALID,
		"etcdserver: authentication failed, invalid user ID or password"
	},
	[ERR_NO_PASSWORD] = { CODE_UNKNOWN,
		"auth: authentication failed, password was given for no password user"
	},
	[ERR_TOKEN] = { CODE_UNAUTHENTICATED, "etcdserver: invalid auth token" },
	[ERR_DENIED] = { CODE_DENIED, "etcdserver: permission denied" },
	[ERR_USER_EMPTY] = { CODE_INVALID, "etcdserver: user name is empty" },
	[ERR_USER_EXISTS] = { CODE_PRECONDITION, "etcdserver: user name already exists" },
	[ERR_NO_USER] = { CODE_PRECONDITION, "etcdserver: user name not found" },
	[ERR_ROLE_EMPTY] = { CODE_INVALID, "etcdserver: role name is empty" },
	[ERR_ROLE_EXISTS] = { CODE_PRECONDITION, "etcdserver: role name already exists" },
	[ERR_NO_ROLE] = { CODE_PRECONDITION, "etcdserver: role name not found" },
	[ERR_ROLE_NOT_GRANTED] = { CODE_PRECONDITION,
		"etcdserver: role is not granted to the user"
	},
	[ERR_NO_RIGHT_GIVEN] = { CODE_INVALID, "etcdserver: permission not given" },
	[ERR_RIGHT_NOT_GRANTED] = { CODE_PRECONDITION,
		"etcdserver: permission is not granted to the role"
	},
	[ERR_NO_ROOT] = { CODE_PRECONDITION, "etcdserver: root user does not exist" },
	[ERR_NO_ROOT_ROLE] = { CODE_PRECONDITION, "etcdserver: root user does not have root role" },
	[ERR_MANAGEMENT] = { CODE_INVALID, "etcdserver: invalid auth management" },
	[ERR_GUARDED] = { CODE_PRECONDITION,
		"paxos-kv: this address answers only probes while logins are off: switch them on over loopback"
	},
	[ERR_LOCAL_USER] = { CODE_PRECONDITION,
		"paxos-kv: this Unix user is not allowed while authentication is disabled: run \"usermod -aG paxos-kv-clients USER\" as root, or enable authentication"
	},
	[ERR_WEB_PAGE] = { CODE_PRECONDITION,
		"paxos-kv: a request with the header Origin comes from a web page, and needs a token: enable authentication"
	},
	[ERR_NAME] = { CODE_INVALID, "paxos-kv: a user or role has a name of more than 255 bytes" },
	[ERR_ZERO_BYTE] = { CODE_INVALID, "paxos-kv: a name or a password has a zero byte" },
	[ERR_LONG_PASSWORD] = { CODE_INVALID, "paxos-kv: the password has more than 72 bytes" },
	[ERR_HASH] = { CODE_INVALID,
		"paxos-kv: invalid hash of a password: expected bcrypt with a cost of 4 to 14"
	},
	[ERR_MANY_ACCOUNTS] = { CODE_EXHAUSTED,
		"paxos-kv: too many users, roles or rights: one may have 4096 and 1 MiB, all 16 MiB"
	},
	[ERR_DEADLINE] = { CODE_DEADLINE, "context deadline exceeded" },
	[ERR_MALFORMED] = { CODE_INTERNAL, "grpc: error unmarshalling request" },
	[ERR_LONG_ANSWER] = { CODE_EXHAUSTED,
		"paxos-kv: the request was carried out, but its answer is too large: ask for fewer keys"
	},
	[ERR_OVERTAKEN] = { CODE_EXHAUSTED,
		"paxos-kv: the request was carried out, but a compaction has overtaken its answer"
	},
	[ERR_SLOW_CLIENT] = { CODE_UNAVAILABLE,
		"paxos-kv: the client is too slow, or the buffers of the server are full"
	},
	[ERR_REPLACED] = { CODE_UNAVAILABLE, "paxos-kv: the store is being replaced" },
	[ERR_DAMAGED] = { CODE_UNAVAILABLE,
		"paxos-kv: the answer needs a record that is damaged on this server's disk; a write takes effect all the same"
	},
	[ERR_OUTVOTED] = { CODE_UNAVAILABLE,
		"paxos-kv: this server's store differs from that of the majority"
	},
	[ERR_HELD] = { CODE_UNAVAILABLE,
		"paxos-kv: this server's store is a copy of one that may be wrong"
	},
	[ERR_FORMAT] = { CODE_UNAVAILABLE, "paxos-kv: the store has changed its format" },
	[ERR_ALARM] = { CODE_INVALID, "paxos-kv: unknown action or type of alarm" },
	[ERR_SETTING] = { CODE_INVALID,
		"paxos-kv: invalid setting: expected a quota of 1M to 8G, or a history of 0 or more"
	},
	[ERR_LOW_QUOTA] = { CODE_PRECONDITION,
		"paxos-kv: the store uses more than that quota: delete keys and compact first"
	},
	[ERR_IMPORTING] = { CODE_UNAVAILABLE,
		"paxos-kv: an import is not complete: wait, repeat it, or run \"paxos-kv --drop-import\""
	},
	[ERR_NOT_EMPTY] = { CODE_PRECONDITION,
		"paxos-kv: the store has keys, leases or a higher revision: import into a new group"
	},
	[ERR_OTHER_IMPORT] = { CODE_PRECONDITION, "paxos-kv: this import is not in progress" },
	[ERR_BAD_IMPORT] = { CODE_INVALID, "paxos-kv: the import has invalid or missing keys" },
};

enum code error_code(enum error error)
{
	return errors[error].code;
}

const char *error_text(enum error error)
{
	return errors[error].text;
}
