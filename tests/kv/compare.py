# SPDX-License-Identifier: GPL-2.0
"""Send the same random requests to etcd and to paxos-kv, and compare answers and watch events.

    compare.py REQUESTS SEED [etcd]

With "etcd", a second etcd takes the place of paxos-kv, which tests this program. Only ids, the
term, sizes, remaining TTLs and the grouping of events may differ.

An eighth as many requests follow with users and rights. STRICTER lists where these differ.
"""

import collections
import contextlib
import functools
import json
import queue
import random
import sys
import time

from google.protobuf import json_format

import ktap
from draw import QUICK, ROLES, TTL, USERS, Draw, within
from gateway import AUTH_PATHS, PATHS, PATIENCE, Gateway, Refused, encode
from rpc import Rpc, methods
from servers import Etcd, Group

WEIGHTS = {"Range": 250, "Put": 250, "DeleteRange": 50, "Txn": 270, "Compact": 10,
           "LeaseGrant": 35, "LeaseRevoke": 15, "LeaseKeepAlive": 20, "LeaseTimeToLive": 25,
           "LeaseLeases": 10, "Watch": 30, "cancel": 8, "other": 10}
COMPARED = WEIGHTS.keys() - {"cancel", "other"} | {"Status", "Alarm", "MemberList"}
ROUND = 400         # requests for which a set of watches lives
SHOWN = 25          # kinds of differences after which a run ends
MIB = 1 << 20

ERRORS = ["etcdserver: " + text for text in (
    "key is not provided", "key not found", "value is provided", "lease is provided",
    "too many operations in txn request", "duplicate key given in txn request",
    "mvcc: required revision has been compacted", "mvcc: required revision is a future revision",
    "mvcc: database space exceeded", "requested lease not found", "lease already exists",
    "too large lease TTL", "request is too large")]
LOGIN_WEIGHTS = {"Range": 60, "Put": 60, "DeleteRange": 25, "Txn": 110, "Compact": 6, "Watch": 20,
                 "LeaseGrant": 12, "LeaseRevoke": 10, "LeaseKeepAlive": 15, "LeaseTimeToLive": 15,
                 "LeaseLeases": 2, "AuthEnable": 12, "AuthDisable": 1, "AuthStatus": 5,
                 "Authenticate": 4, "UserAdd": 4, "UserChangePassword": 4, "UserGet": 6,
                 "UserList": 2, "UserDelete": 1, "UserGrantRole": 12, "UserRevokeRole": 6,
                 "RoleAdd": 5, "RoleGet": 8, "RoleList": 2, "RoleDelete": 1,
                 "RoleGrantPermission": 25, "RoleRevokePermission": 15}
LOGIN_ERRORS = ["etcdserver: " + text for text in (
    "authentication is not enabled", "authentication failed, invalid user ID or password",
    "invalid auth token", "permission denied", "user name is empty", "user name already exists",
    "user name not found", "role name is empty", "role name already exists", "role name not found",
    "role is not granted to the user", "permission not given", "invalid auth management",
    "permission is not granted to the role", "root user does not exist",
    "root user does not have root role")]
# etcd 3.5.16 checks no right for these, and U3 or U4 does. Nor does it for a change of the alarms.
# It also takes an empty password, and ignores the hash in a UserAdd that has no password.
# logins.py compares the rights with a later etcd.
STRICTER = NESTED, PREVIOUS, LEASE, RENEWAL, OPEN_WATCH, COMPACT, NO_LOGIN, LIST = (
    "a nested Txn", "prev_kv in a Txn", "a lease in a Txn", "the keys of a renewal",
    "the open range of a watch", "Compact", "a lease without a login", "the list of leases")
WATCH_ENDS = ["mvcc: watcher range is empty",
              "mvcc: duplicate watch ID provided on the WatchStream", "compacted", "cancelled"]
# The gateway also has these paths.
ALIASES = {"LeaseRevoke": "kv/lease/revoke", "LeaseTimeToLive": "kv/lease/timetolive",
           "LeaseLeases": "kv/lease/leases"}
MALFORMED = [b"{", b"[1]", b'{"key": 1}', b'{"key": "*"}', b'{"key": "YQ==", "limit": "x"}',
             b'{"key": "YQ==", "limit": 1.5}',
             b'{"key": "YQ==", "limit": "9223372036854775808"}', b'{"key": "YQ==", "keys_only": 3}',
             b'{"key": "YQ="}', b'{"key": "Y"}', b'{"key": "YQ==", "key": "Yg=="}',
             b'{"key": "Y Q=="}', b'{"key": "YQ==YWJj"}', b'{"key": "YQ\\u0000=="}',
             b'{"key": "+_8="}', b'{"key": "YWJj="}', b'{"key": "YW\\u00e4"}']
UNUSUAL = [b"", b"{}", b'{"key": "YQ==", "unknown": [1]}', b'{"key": "YQ==", "limit": null}',
           b' {\n"key" : "\\u0059Q=="}\n', b'{"key": "YQ"}', b'{"key": "__8"}',
           b'{"key": "AA", "range_end": "AA", "limit": 2.0}', b'{"key": "YQ==", "x": "\\u0000"}',
           b'{"key": "YQ==", "limit": "1\\u0000"}', b'{"key": "YW\\r\\nJj\\nYQ==\\n"}',
           b'{"key": "-_8="}', b'{"key": "+/8"}']


class Diverged(Exception):
    """The stores differ, so further requests would show nothing new."""


def scrub(item):
    """Replace what may differ. It must still be present, and of the same type."""
    if isinstance(item, list):
        return [scrub(value) for value in item]
    if not isinstance(item, dict):
        return item
    item = {name: value if name in ("kvs", "prev_kvs", "events") else scrub(value)
            for name, value in item.items()}
    for name in item.keys() & {"cluster_id", "member_id", "raft_term", "memberID", "token"}:
        item[name] = type(item[name])
    if "grantedTTL" in item and 0 <= int(item["grantedTTL"]) - int(item.get("TTL", 0)) < TTL / 2:
        item["TTL"] = type(item["TTL"])
    # etcd takes these from hash tables.
    for name in item.keys() & {"keys", "leases"}:
        item[name].sort(key=str)
    return item


def options(descriptor, seen=()):
    """Yield each field and each value of an enum that a request can have."""
    for field in descriptor.fields:
        yield field.full_name
        if field.enum_type:
            yield from (f"{field.full_name}={value.name}" for value in field.enum_type.values
                        if value.number or field.label == field.LABEL_REPEATED)
        if field.message_type and field.message_type not in seen:
            yield from options(field.message_type, (*seen, field.message_type))


def used_options(message):
    for field, value in message.ListFields():
        yield field.full_name
        for item in value if field.label == field.LABEL_REPEATED else [value]:
            if field.message_type:
                yield from used_options(item)
            elif field.enum_type:
                yield f"{field.full_name}={field.enum_type.values_by_number[item].name}"


def short(item):
    if isinstance(item, dict):
        return "{" + ", ".join(f"{name}: {short(value)}" for name, value in item.items()) + "}"
    if isinstance(item, (list, tuple)):
        return "[" + ", ".join(map(short, item[:12])) + ", ..." * (len(item) > 12) + "]"
    if isinstance(item, (bytes, str)) and len(item) > (24 if isinstance(item, bytes) else 150):
        return f"{item[:4]!r}..{item[-4:]!r}({len(item)})"
    return repr(item)


def first_difference(a, b):
    if isinstance(a, dict) and isinstance(b, dict):
        name = min(name for name in a.keys() | b.keys() if a.get(name) != b.get(name))
        return f".{name}{first_difference(a.get(name), b.get(name))}"
    if isinstance(a, list) and isinstance(b, list) and len(a) == len(b):
        return next(first_difference(x, y) for x, y in zip(a, b) if x != y)
    return f" {a} / {b}" if isinstance(a, str) and " " in a else ""


def span_of(fields):
    return {name: fields[name] for name in fields.keys() & {"key", "range_end"}}


def forwards(item):
    """Whether etcd allows a range that ends before its key depends on the shape of a tree."""
    if not isinstance(item, dict):
        return [forwards(value) for value in item] if isinstance(item, list) else item
    return {name: forwards(value) for name, value in item.items()
            if name != "range_end" or not b"\0" < value < item["key"]}


def compares(txn):
    yield from txn["compare"]
    for operation in txn["success"] + txn["failure"]:
        if "request_txn" in operation:
            yield from compares(operation["request_txn"])


class Side:
    """One server. "told" has all that each watch of the stream has got, event by event."""

    def __init__(self, url):
        self.rpc, self.gateway = Rpc(url), Gateway(url)
        self.renewals = self.rpc.stream("LeaseKeepAlive")
        self.member = self.rpc.call("Status")["header"]["member_id"]
        self.stream = self.told = None

    def begin_round(self):
        if self.stream:
            self.stream.close()
        self.stream, self.told = self.rpc.stream("Watch"), collections.defaultdict(list)

    def read_until(self, wanted, timeout=PATIENCE):
        while not wanted(answer := self.record(self.stream.next(timeout))):
            pass
        return answer

    def record(self, answer):
        told = self.told[answer.get("watch_id", 0)]
        if "events" in answer:
            assert answer["header"]["revision"] >= answer["events"][-1]["kv"]["mod_revision"]
            told += answer["events"]
        elif answer.keys() & {"created", "canceled"}:
            told.append(scrub(answer))
        return answer

    def progress(self, revision):
        """Wait until all watches are current. etcd ignores the request while one is behind."""
        end = time.monotonic() + PATIENCE
        while time.monotonic() < end:
            self.stream.send(progress_request={})
            with contextlib.suppress(queue.Empty):
                return scrub(self.read_until(
                    lambda answer: answer.get("watch_id") == -1 and
                    answer["header"]["revision"] >= revision, 0.05))
        raise queue.Empty("no progress")


class Comparison:
    def __init__(self, urls, seed):
        self.sides = [Side(url) for url in urls]
        self.draw = Draw(random.Random(seed))
        self.differences, self.count = {}, collections.Counter()
        self.seen = {"gRPC": set(), "JSON": set()}
        self.live, self.mirrors, self.latest_start = set(), [], 0

    def same(self, what, request, a, b):
        if a != b:
            self.differences.setdefault(
                what + first_difference(a, b),
                f"request {self.count['requests']}: {short(request)}\n"
                f"  etcd:  {short(a)}\n  other: {short(b)}")
            if len(self.differences) >= SHOWN:
                raise Diverged

    def over_rpc(self, side, method, message):
        try:
            if method != "LeaseKeepAlive":
                return side.rpc.send(method, message.SerializeToString())
            side.renewals.send(ID=message.ID)
            return side.renewals.next()
        except Refused as error:
            return {"code": error.code, "message": error.text}

    def over_json(self, side, path, body):
        status, text = side.gateway.request(path, body)
        answer = json.loads(text) | {"status": status}
        # Debian's build of etcd lacks this copy of the message, which Patroni reads.
        assert answer.pop("error", answer.get("message")) == answer.get("message")
        return answer

    def spell(self, message, fields):
        """Clients write names, enums and numbers in different ways."""
        if self.draw.chance(70):
            return encode(fields)
        return encode(json_format.MessageToDict(
            message, preserving_proto_field_name=self.draw.chance(50),
            including_default_value_fields=self.draw.chance(30)))

    def ask(self, method, fields, way=None, adapt=lambda side, fields: fields):
        """Return the answers of both sides."""
        way = way or ("JSON" if self.draw.chance(35) else "gRPC")
        path = self.draw.pick("/v3/", "/v3beta/") + self.draw.pick(
            PATHS[method], ALIASES.get(method, PATHS[method]))
        answers, body, last = [], None, None
        for side in self.sides:
            own = adapt(side, fields)
            if own is not last:
                message = methods()[method][1](**own)
                body, last = way == "JSON" and self.spell(message, own), own
            answers.append(self.over_json(side, path, body) if body else
                           self.over_rpc(side, method, message))
        self.count["requests"] += 1
        if "message" in answers[0]:
            self.seen[way].add(answers[0]["message"])
        else:
            self.count["successes"] += 1
            self.seen[way].add(method)
            # This walk is slow, and the first requests are enough.
            if self.count["requests"] < 10 * ROUND:
                self.seen[way].update(used_options(message))
        return way, answers

    def request(self, method, fields, way=None, **more):
        way, answers = self.ask(method, fields, way, **more)
        self.same(f"{way} {method}", fields, *map(scrub, answers))
        worked = ["message" not in answer for answer in answers]
        revisions = [int(answer.get("header", {}).get("revision", 0)) for answer in answers]
        if method not in ("Range", "LeaseTimeToLive") and revisions[0] != revisions[1]:
            a, b = (side.rpc.call("Range", key=b"a")["header"]["revision"] for side in self.sides)
            if a != b:
                raise Diverged
        self.draw.revision = revisions[0] or self.draw.revision
        if worked[0] and method == "Compact":
            self.draw.compacted = fields["revision"]
        elif worked[0] and method == "LeaseGrant":
            self.draw.leases.add(fields["ID"])
        elif worked[0] and method == "LeaseRevoke":
            self.draw.leases.remove(fields["ID"])
        return answers

    def create_watch(self, fields, mirror=False):
        answers, streams = [], []
        if mirror:
            # etcd brings all late watches up to date every 100 ms. The mirror must be older than
            # its twin, or it could still be behind after settle(), and a compaction would end it.
            streams = [side.gateway.watch(lambda line: line, **fields) for side in self.sides]
            self.same("JSON Watch", fields, *(scrub(stream.next()) for stream in streams))
        for side in self.sides:
            side.stream.send(create_request=fields)
            answers.append(side.read_until(lambda answer: "created" in answer))
        self.count["requests"] += 1
        self.same("gRPC Watch", fields, *map(scrub, answers))
        number, start = answers[0].get("watch_id", 0), fields.get("start_revision", 0)
        used = set(used_options(methods()["Watch"][1](create_request=fields)))
        if "canceled" in answers[0]:
            self.seen["gRPC"].add(answers[0]["cancel_reason"])
            for stream in streams:
                stream.close()
            return
        self.count["successes"] += 1
        self.seen["gRPC"] |= used
        if 0 < start < self.draw.compacted:
            for side in self.sides:
                side.read_until(lambda answer: "compact_revision" in answer)
                # Until then, etcd sends no progress on this stream.
                side.stream.send(cancel_request={"watch_id": number})
                side.read_until(lambda answer: "canceled" in answer)
            self.seen["gRPC"].add("compacted")
        else:
            self.live.add(number)
            self.latest_start = max(self.latest_start, start)
        if mirror:
            # The stream of the gateway takes no later request, so its twin tells how much is due.
            self.seen["JSON"] |= used
            told = self.sides[0].told[number]
            begin = max(i for i, item in enumerate(told) if "created" in item)
            self.mirrors.append((fields, number, begin + 1, streams, ([], [])))

    def cancel_watch(self):
        number = self.draw.pick(-7, *sorted(self.live - {0} - {m[1] for m in self.mirrors}))
        self.settle()
        for side in self.sides:
            side.stream.send(cancel_request={"watch_id": number})
            if number in self.live:
                side.read_until(lambda answer: "canceled" in answer)
                self.seen["gRPC"].add("cancelled")
        self.live.discard(number)

    def settle(self):
        """Without this, timing would decide whether a watch gets its events before it ends."""
        while self.draw.revision < self.latest_start:
            self.request("Put", {"key": b"a"})
        self.same("progress", {}, *(side.progress(self.draw.revision) for side in self.sides))
        self.read_mirrors()

    def read_mirrors(self):
        for fields, number, begin, streams, told in self.mirrors:
            due = self.sides[0].told[number][begin:]
            # A later watch may have taken the id of a compacted one.
            due = due[:1] if due and "canceled" in due[0] else due
            for name, stream, items in zip(("etcd", "the other"), streams, told):
                while len(items) < len(due):
                    try:
                        line = scrub(stream.next())
                    except queue.Empty:
                        ktap.note(f"{name} sent {len(items)} of {len(due)} events over JSON for "
                                  f"{short(fields)}\n  sent: {short(items[-3:])}\n"
                                  f"  due:  {short(due[-3:])}")
                        raise
                    items += line.get("result", {}).get("events", [line])

    def end_round(self):
        self.settle()
        a, b = (side.told for side in self.sides)
        for number in sorted((a.keys() | b.keys()) - {-1}):
            self.count["events over gRPC"] += len(a[number])
            for x, y in zip(a[number] + [None], b[number] + [None]):
                self.same("gRPC events", {"watch_id": number}, x, y)
                if x != y:
                    break
        for fields, _, _, streams, told in self.mirrors:
            self.same("JSON events", fields, *told)
            self.count["events over JSON"] += len(told[0])
            for stream in streams:
                stream.close()
        self.request("Range", {"key": b"\0", "range_end": b"\0"})
        self.live, self.mirrors = set(), []

    def shape(self, method, fields, way):
        """These answers describe the server, so only their fields and types must be equal."""
        def types(item):
            if isinstance(item, dict):
                return {name: types(value) for name, value in item.items()}
            return [types(value) for value in item[:1]] if isinstance(item, list) else type(item)

        way, answers = self.ask(method, fields, way)
        for answer in answers:
            answer.pop("dbSizeQuota", None)     # etcd has it from 3.6
        self.same(f"{way} {method}", {}, *map(types, answers))

    def chosen_lease(self):
        """The server picks the id, and raises a TTL that is too short."""
        fields = {"TTL": self.draw.pick(-1, 0, 1, 2, 60)}
        way, answers = self.ask("LeaseGrant", fields)
        for side, answer in zip(self.sides, answers):
            number = int(answer.pop("ID"))
            assert number > 0 and number not in self.draw.leases
            self.over_rpc(side, "LeaseRevoke", methods()["LeaseRevoke"][1](ID=number))
        self.same(f"{way} LeaseGrant", fields, *map(scrub, answers))

    def alarm(self, way):
        def own(side, fields):
            return fields | {"memberID": side.member}

        self.request("Alarm", {"action": 1, "alarm": 1}, way, adapt=own)
        self.request("Alarm", {}, way)
        self.request("Put", {"key": b"a"}, way)
        for method in ("Txn", "Txn", "Txn", "LeaseGrant", "DeleteRange", "Range", "LeaseRevoke"):
            self.request(method, getattr(self.draw, method)())
        for _ in range(2):
            self.request("Alarm", {"action": 2, "alarm": 1}, way, adapt=own)
        self.request("Alarm", {"alarm": 1}, way)

    def large(self, way):
        self.request("Put", {"key": b"a", "value": bytes(3 * MIB // 2 + 1)}, way)
        self.request("Put", {"key": b"a", "value": bytes(2 * MIB)}, "gRPC")
        if self.draw.chance(25):
            self.request("Put", {"key": b"d", "value": bytes(3 * MIB // 2 - 100)}, way)
            self.request("Put", {"key": b"d", "prev_kv": True}, way)

    def malformed(self):
        """The texts of these errors are those of Go's parsers, so only the codes must be equal."""
        body = self.draw.pick(*MALFORMED, *UNUSUAL)
        answers = [self.over_json(side, "/v3/kv/range", body) for side in self.sides]
        if body in MALFORMED:
            answers = [answer | {"message": "message" in answer} for answer in answers]
        self.same(f"JSON {body!r}", {}, *map(scrub, answers))
        self.count["requests"] += 1

    def step(self, kind):
        if kind == "Watch":
            self.create_watch(self.draw.Watch(), self.draw.chance(40))
        elif kind == "cancel":
            self.cancel_watch()
        elif kind == "other":
            self.draw.pick(self.chosen_lease, self.malformed)()
        else:
            if kind == "Compact":
                self.settle()
            self.request(kind, getattr(self.draw, kind)())

    def run(self, requests):
        rounds = 0
        while self.count["requests"] < requests:
            for side in self.sides:
                side.begin_round()
            self.create_watch({"key": b"\0", "range_end": b"\0", "prev_kv": True}, True)
            for kind in self.draw.random.choices(list(WEIGHTS), list(WEIGHTS.values()), k=ROUND):
                self.step(kind)
            if rounds % 25 < 2:
                way = ("gRPC", "JSON")[rounds % 25]
                self.alarm(way)
                self.large(way)
                self.shape("Status", {}, way)
                self.shape("MemberList", {}, way)
                self.shape("MemberList", {"linearizable": True}, way)
            self.end_round()
            rounds += 1
            if rounds % 25 == 0:
                ktap.note(f"{self.count['requests']} requests, {len(self.differences)} differences")

    def missing(self, way):
        wanted = {*ERRORS, *LOGIN_ERRORS, *AUTH_PATHS} | (COMPARED - {"Watch"})
        for method in COMPARED:
            wanted |= set(options(methods()[method][1].DESCRIPTOR))
        # Each settle() asks for progress. No client can raise the alarm CORRUPT and go on.
        wanted -= {"etcdserverpb." + name for name in (
            "WatchRequest.progress_request", "WatchRequest.cancel_request",
            "WatchCancelRequest.watch_id", "AlarmRequest.alarm=CORRUPT")}
        return sorted((wanted | set(WATCH_ENDS if way == "gRPC" else ())) - self.seen[way])


class Logins:
    """Goes on with a comparison. A login is a token for each side, or None."""

    def __init__(self, comparison, is_strict):
        self.both, self.draw, self.is_strict = comparison, comparison.draw, is_strict
        self.etcd, self.other = comparison.sides
        self.inspector = Rpc(self.etcd.gateway.url.geturl())
        self.enabled, self.logins, self.ended = False, {}, [("bad.1", "bad.1")]
        self.issued, self.stricter = collections.Counter(), collections.Counter()

    def use(self, login):
        for side, token in zip(self.both.sides, login or (None, None)):
            side.rpc.token = side.gateway.token = token

    def login(self, name):
        if self.enabled and name not in self.logins:
            self.use(None)
            self.request("Authenticate", {"name": name, "password": "secret"})
        return self.logins.get(name)

    def request(self, method, fields, way=None):
        answers = self.both.request(method, fields, way)
        name = fields.get("name")
        if any("message" in answer for answer in answers):
            return
        if method == "Authenticate":
            self.logins[name] = [answer["token"] for answer in answers]
            self.issued[name] += 1
        elif method in ("UserDelete", "UserChangePassword") and self.issued[name]:
            # etcd ends only one of a user's tokens.
            self.issued[name] -= 1
            login = self.logins.pop(name, None)
            self.ended += [login] if login and not self.issued[name] else []
        elif method == "AuthDisable":
            self.ended += self.logins.values()
            self.enabled, self.logins, self.issued = False, {}, collections.Counter()
        self.enabled |= method == "AuthEnable"

    def lease_puts(self, number):
        answer = self.inspector.call("LeaseTimeToLive", ID=number, keys=True)
        return [{"request_put": {"key": key}} for key in answer.get("keys", [])]

    def unchecked(self, method, fields):
        """Yield what etcd does not check, as operations for which it checks the same rights."""
        if method == "Txn":
            for operation in fields["success"] + fields["failure"]:
                inner = operation.get("request_txn")
                for kind in ("range", "put", "delete_range") if inner else ():
                    yield from ((NESTED, {f"request_{kind}": item})
                                for item in within(inner, f"request_{kind}"))
                for compare in compares(inner) if inner else ():
                    yield NESTED, {"request_range": span_of(compare)}
            for put in within(fields, "request_put"):
                if put.get("prev_kv"):
                    yield PREVIOUS, {"request_range": span_of(put)}
                yield from ((LEASE, item) for item in self.lease_puts(put.get("lease", 0)))
        elif method == "LeaseKeepAlive":
            yield from ((RENEWAL, item) for item in self.lease_puts(fields["ID"]))
        elif method == "Watch" and fields.get("range_end") == b"\0":
            yield OPEN_WATCH, {"request_range": {"key": fields["key"] or b"\0", "range_end": b"\0"}}
        elif method == "LeaseLeases":
            for lease in self.inspector.call("LeaseLeases").get("leases", []):
                yield from ((LIST, {"request_range": item["request_put"]})
                            for item in self.lease_puts(lease["ID"]))

    def denial(self, method, **fields):
        try:
            self.etcd.rpc.call(method, **fields)
        except Refused as error:
            if error.text in LOGIN_ERRORS:
                return error.text
        return None

    def refusal(self, method, fields):
        """Ask etcd for these rights, with requests that change nothing."""
        if not self.is_strict:
            return None, None
        if method == "Compact" and (text := self.denial("UserList")):
            return COMPACT, text
        if method.startswith("Lease"):
            text = self.denial("Range", key=b"a")
            if text and "permission denied" not in text:
                return NO_LOGIN, text
        for kind, operation in self.unchecked(method, fields):
            if text := self.denial("Txn", failure=[operation]):
                return kind, text
        return None, None

    def answer_of(self, side, method, fields):
        if method == "LeaseKeepAlive":
            answer = json.loads(side.gateway.request("/v3/" + PATHS[method], encode(fields))[1])
            return answer.get("error", answer)
        stream = side.rpc.listen(method, **{"create_request": fields} if method == "Watch" else
                                 fields)
        try:
            return scrub(stream.next())
        except Refused as error:
            return {"message": error.text}
        finally:
            stream.close()

    def step(self, method):
        draw, fields = self.draw, getattr(self.draw, method)()
        fields = fields if method in AUTH_PATHS else forwards(fields)
        root = self.login("root")
        self.inspector.token = root and root[0]
        manages = method in AUTH_PATHS and draw.chance(70)
        self.use(root if manages or draw.chance(8) else None if draw.chance(6) else
                 draw.pick(*self.ended[-3:]) if draw.chance(6) else
                 self.login(draw.pick(*USERS[1:])))
        kind, text = self.refusal(method, fields)
        if kind:
            answer = self.answer_of(self.other, method, fields)
            if text in answer.get("message", answer.get("cancel_reason", "")):
                self.stricter[kind] += 1
            else:
                # An invalid request is refused before its rights count.
                self.both.same(kind, fields, {"message": self.answer_of(
                    self.etcd, method, fields).get("message", text)}, answer)
        elif method == "Watch":
            self.both.same("Watch with a login", fields, *(
                self.answer_of(side, method, fields) for side in self.both.sides))
        else:
            self.request(method, fields, "JSON" if method == "LeaseKeepAlive" else None)

    def each_method(self, way):
        """Each request comes twice, and most fail the second time. Logins are on in the end."""
        root, ann, span = {"name": "root"}, {"name": "ann"}, {"key": b"a", "range_end": b"c"}
        password = {"password": "secret"}
        for method, fields in (
                ("AuthDisable", {}), ("UserDelete", root), ("UserDelete", ann), ("AuthEnable", {}),
                ("Authenticate", root), ("UserAdd", root | password), ("AuthEnable", {}),
                ("UserChangePassword", root | {"hashedPassword": QUICK}), ("RoleAdd", {}),
                ("UserGrantRole", {"user": "root", "role": "root"}), ("AuthEnable", {}),
                ("UserDelete", root), ("UserAdd", {}), ("RoleAdd", ann),
                ("UserAdd", ann | {"options": {"no_password": True}}), ("Authenticate", ann),
                ("Authenticate", {}), ("RoleGrantPermission", ann),
                ("RoleGrantPermission", ann | {"perm": span}), ("RoleGet", {"role": "ann"}),
                ("UserGrantRole", {"user": "ann", "role": "ann"}), ("UserGet", ann),
                ("RoleRevokePermission", span | {"role": "ann"}), ("UserList", {}),
                ("UserRevokeRole", ann | {"role": "ann"}), ("RoleList", {}), ("AuthStatus", {}),
                ("RoleDelete", {"role": "ann"}), ("UserDelete", ann), ("UserAdd", ann | password),
                ("UserChangePassword", ann | {"hashedPassword": QUICK}),
                ("Authenticate", ann | password)):
            for _ in range(2):
                self.use(self.login("root"))
                self.request(method, fields, way)
        for login in self.login("ann"), self.ended[0]:
            self.use(login)
            self.request("UserList", {}, way)

    def run(self, requests):
        for side in self.both.sides:
            side.stream.close()
        for way in self.both.seen:
            self.each_method(way)
        self.use(self.login("root"))
        self.request("UserAdd", {"name": USERS[2], "password": "secret"})
        for role, user in zip(ROLES[1:], USERS[1:] * 2):
            self.request("RoleAdd", {"name": role})
            self.request("UserGrantRole", {"user": user, "role": role})
        for method in self.draw.random.choices(list(LOGIN_WEIGHTS), list(LOGIN_WEIGHTS.values()),
                                               k=requests):
            self.step(method)
        self.use(self.login("root"))
        self.request("Range", {"key": b"\0", "range_end": b"\0"})


def main(requests, seed, other="paxos-kv"):
    # Between two of its commits, etcd 3.5.16 may read an earlier record of a user from a buffer.
    start = functools.partial(Etcd, None, "--bcrypt-cost=4", "--auth-token-ttl=86400",
                              "--backend-batch-limit=1")
    with start() as etcd, start() if other == "etcd" else Group(1, log_size=None) as kv:
        comparison = Comparison([etcd.url, (kv if other == "etcd" else kv[1]).url], int(seed))
        logins = Logins(comparison, other != "etcd")
        with ktap.case(f"{requests} requests of seed {seed} get the answers of etcd from {other}"):
            try:
                comparison.run(int(requests))
                logins.run(int(requests) // 8)
            except Diverged:
                pass
            finally:
                for what, text in comparison.differences.items():
                    ktap.note(f"{what}: {text}")
            assert not comparison.differences
    count = comparison.count
    ktap.note(", ".join(f"{number} {name}" for name, number in sorted(count.items())))
    ktap.note(f"refused only here: {dict(logins.stricter)}")
    with ktap.case("at least half of them succeed, and watches get events"):
        assert 2 * count["successes"] >= count["requests"] >= int(requests)
        assert min(count["events over gRPC"], count["events over JSON"]) >= int(requests) / 10
    for way in comparison.seen:
        with ktap.case(f"each method, option and error text occurs over {way}"):
            assert not comparison.missing(way), comparison.missing(way)
    ktap.end()


if __name__ == "__main__":
    main(*sys.argv[1:])
