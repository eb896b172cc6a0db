# SPDX-License-Identifier: GPL-2.0
"""Random requests, valid and invalid, for compare.py."""

import base64
import bisect

# LMDB's keys have at most 511 bytes, so some keys differ only after that length.
KEYS = sorted([b"\0", b"\0\0", b"a", b"a\0", b"a/", b"a/1", b"a/10", b"a/2", b"a0", b"b", b"b/x",
               b"b/y", b"b\xff", b"c", b"c\n\"\\", b"d", b"e", "é".encode(), b"\xff", b"\xff\xff"] +
              [b"l" * length for length in (400, 495, 511, 512)] +
              [b"l" * 600 + end for end in (b"", b"a", b"b", b"b" * 3000)])
VALUES = [b"", b"1", b"2", b"10", b"\0", b"\xff\xfe", b"value"]
LEASES = [1, 2, 3, 4, -5, 2**63 - 1]
TTL = 86400         # no lease expires during a run
STABLE = 12         # etcd's sort keeps the order of equal items only in a list up to this length
USERS, ROLES = ["root", "ann", "böb"], ["root", "a", "b", "c"]
# A hash of "secret" with the lowest cost.
QUICK = base64.b64encode(b"$2b$04$2cs/5B5uYxfS6nkhFJ6uwu6o2OEjznRUr2GfdaafWvUpYaU4pJoaW").decode()


def within(txn, kind):
    for operation in txn["success"] + txn["failure"]:
        if kind in operation:
            yield operation[kind]
        elif "request_txn" in operation:
            yield from within(operation["request_txn"], kind)


class Draw:
    """The caller keeps "revision", "compacted" and "leases" as etcd reports them."""

    def __init__(self, random):
        self.random = random
        self.revision, self.compacted, self.leases = 1, 0, set()
        self.ends = {}

    def chance(self, percent):
        return self.random.random() * 100 < percent

    def pick(self, *items):
        return self.random.choice(items)

    def some(self, percent, **fields):
        return {name: value for name, value in fields.items() if self.chance(percent)}

    def key(self):
        return b"" if self.chance(1) else self.pick(*KEYS)

    def span(self, percent):
        key = self.key()
        if not self.chance(percent):
            return {"key": key}
        near = KEYS[min(bisect.bisect(KEYS, key) + self.random.randrange(8), len(KEYS) - 1)]
        return {"key": key, "range_end": self.pick(near, near, near, near + b"\0", b"\0", key,
                                                   key + b"\xff", self.pick(*KEYS))}

    def value(self):
        if self.chance(0.3):
            return self.random.randbytes(self.pick(2000, 32700, 32768, 70000))
        return self.pick(*VALUES) if self.chance(70) else self.random.randbytes(self.pick(3, 64))

    def lease(self):
        known = self.leases and self.chance(80)
        return self.pick(*(sorted(self.leases) if known else LEASES))

    def recent(self):
        return self.revision - self.random.randrange(self.pick(3, 30, 100))

    def any_revision(self):
        return self.pick(self.recent(), self.recent(), self.recent(), self.revision,
                         self.revision + 1, self.compacted + self.pick(-1, 0, 1),
                         self.pick(-1, 1, 2**63 - 1))

    def Range(self):
        fields = self.span(70)
        fields |= self.some(25, limit=self.pick(1, 2, 3, 10, -1), revision=self.any_revision(),
                            sort_order=self.pick(1, 2), sort_target=self.pick(1, 2, 3, 4))
        fields |= self.some(10, serializable=True, keys_only=True, count_only=True,
                            min_mod_revision=self.recent(), max_mod_revision=self.recent(),
                            min_create_revision=self.recent(), max_create_revision=self.recent())
        end = fields.get("range_end", b"")
        if sum(fields["key"] <= key and (key < end or end == b"\0") for key in KEYS) > STABLE:
            fields.pop("sort_target", None)
        return fields

    def Put(self):
        fields = {"key": self.key()} | self.some(25, prev_kv=True, lease=self.lease())
        fields |= self.some(6, ignore_value=True, ignore_lease=True)
        return fields | self.some(10 if "ignore_value" in fields else 100, value=self.value())

    def DeleteRange(self):
        return self.span(20) | self.some(40, prev_kv=True)

    def compare(self):
        target = self.random.randrange(5)
        name, value = (("version", self.pick(0, 1, 2, 5)),
                       ("create_revision", self.pick(0, self.recent())),
                       ("mod_revision", self.pick(0, self.recent())),
                       ("value", self.pick(*VALUES)),
                       ("lease", self.pick(0, self.lease())))[target]
        fields = {"result": self.random.randrange(4)} | self.span(20)
        # Without its target or its operand, a comparison is still valid.
        return fields | self.some(95, target=target, **{name: value})

    def operation(self, depth):
        if self.chance(0.5):
            return {}
        if depth < 3 and self.chance(12):
            return {"request_txn": self.Txn(depth + 1)}
        name, draw = self.pick(("request_range", self.Range), ("request_put", self.Put),
                               ("request_put", self.Put),
                               ("request_delete_range", self.DeleteRange))
        return {name: draw()}

    def Txn(self, depth=0):
        fields = {"compare": [self.compare() for _ in range(self.pick(0, 1, 1, 1, 2, 3))]}
        for branch in ("success", "failure"):
            fields[branch] = [self.operation(depth) for _ in range(self.pick(0, 1, 1, 2, 3, 4))]
        if self.chance(1.5):
            name, item = self.pick(("compare", {"key": b"a"}),
                                   ("success", {"request_range": {"key": b"a"}}),
                                   ("failure", {"request_range": {"key": b"a"}}))
            fields[name] += [item] * (self.pick(125, 128, 129) - len(fields[name]))
        # etcd does not see that such a deletion overlaps a Put. It panics if the Put needs the key.
        if any(item.get("range_end") == b"\0" for item in within(fields, "request_delete_range")):
            for put in within(fields, "request_put"):
                put.pop("ignore_value", None)
                put.pop("ignore_lease", None)
        return fields

    def Compact(self):
        return {"revision": self.any_revision()} | self.some(30, physical=True)

    def LeaseGrant(self):
        return {"ID": self.pick(*LEASES),
                "TTL": self.pick(TTL, TTL, TTL, TTL + 1, 9_000_000_000, 9_000_000_001)}

    def LeaseRevoke(self):
        return {"ID": self.lease() if self.chance(70) else self.pick(0, *LEASES)}

    LeaseKeepAlive = LeaseRevoke

    def LeaseTimeToLive(self):
        return self.LeaseRevoke() | self.some(60, keys=True)

    def LeaseLeases(self):
        return {}

    def Watch(self):
        fields = self.span(70)
        fields |= self.some(35, prev_kv=True, start_revision=self.pick(
            max(self.recent(), 0), self.revision, self.revision + 1, self.revision + 3,
            max(self.compacted - 1, 0), self.compacted + 1))
        # etcd can lose a deletion at the compacted revision. E7 forbids that, and has its own test.
        if self.compacted and fields.get("start_revision") == self.compacted:
            fields["start_revision"] += 1
        return fields | self.some(20, filters=self.pick([0], [1], [0, 1]), fragment=True,
                                  progress_notify=True, watch_id=self.pick(1, 2, 7, 2**40))

    def user(self):
        return self.pick(*USERS, *USERS[1:]) if self.chance(95) else self.pick("", "eve")

    def role(self):
        return self.pick(*ROLES[1:]) if self.chance(88) else self.pick("root", "root", "", "none")

    def right(self):
        """etcd adds a right twice if another one with the same key comes before it."""
        span = self.span(85) | self.some(25, range_end=b"\0")
        return self.ends.setdefault(span["key"], span)

    AuthEnable = AuthDisable = AuthStatus = UserList = RoleList = LeaseLeases

    def Authenticate(self):
        return {"name": self.user(), "password": self.pick("secret", "secret", "wrong")}

    def UserAdd(self):
        fields = {"name": self.user(), "password": "secret"} | self.some(20, hashedPassword=QUICK)
        return fields | self.some(40, options={
            "no_password": fields["name"] != "root" and self.chance(40)})

    def UserChangePassword(self):
        return {"name": self.user()} | self.pick({"password": "secret"},
                                                 *[{"hashedPassword": QUICK}] * 4)

    def UserGet(self):
        """etcd takes a client without a login for the user with the empty name."""
        return {"name": self.user() or "eve"}

    UserDelete = UserGet

    def UserGrantRole(self):
        return {"user": self.user(), "role": self.role()}

    def UserRevokeRole(self):
        return {"name": self.user(), "role": "root" if self.chance(30) else self.role()}

    def RoleAdd(self):
        return {"name": self.role()}

    def RoleGet(self):
        return {"role": self.role()}

    RoleDelete = RoleGet

    def RoleGrantPermission(self):
        return self.RoleAdd() | self.some(97, perm=self.right() | {
            "permType": self.pick(0, 1, 2, 2)})

    def RoleRevokePermission(self):
        return self.RoleGet() | self.pick(self.span(50), *self.ends.values())
