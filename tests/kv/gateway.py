# SPDX-License-Identifier: GPL-2.0
"""A client of etcd's JSON gateway. It needs only Python's own modules, so guests can run it."""

import base64
import http.client
import json
import queue
import socket
import threading
import urllib.parse

PATIENCE = 60   # seconds that a test waits for something that must happen

PATHS = {
    "Range": "kv/range", "Put": "kv/put", "DeleteRange": "kv/deleterange", "Txn": "kv/txn",
    "Compact": "kv/compaction", "Watch": "watch", "LeaseGrant": "lease/grant",
    "LeaseRevoke": "lease/revoke", "LeaseKeepAlive": "lease/keepalive",
    "LeaseTimeToLive": "lease/timetolive", "LeaseLeases": "lease/leases",
    "Status": "maintenance/status", "Alarm": "maintenance/alarm",
    "MemberList": "cluster/member/list", "Lock": "lock/lock", "Unlock": "lock/unlock",
    "Campaign": "election/campaign", "Proclaim": "election/proclaim", "Resign": "election/resign",
    "Leader": "election/leader", "Observe": "election/observe",
    "Defragment": "maintenance/defragment", "Hash": "maintenance/hash",
    "HashKV": "maintenance/hashkv", "Snapshot": "maintenance/snapshot",
    "MoveLeader": "maintenance/transfer-leadership",
}
AUTH_PATHS = {"Authenticate": "auth/authenticate"} | {
    name + verb: f"auth/{folder}{path}" for name, folder, verbs in (
        ("Auth", "", {"Enable": "enable", "Disable": "disable", "Status": "status"}),
        ("User", "user/", {"Add": "add", "Get": "get", "List": "list", "Delete": "delete",
                           "ChangePassword": "changepw", "GrantRole": "grant",
                           "RevokeRole": "revoke"}),
        ("Role", "role/", {"Add": "add", "Get": "get", "List": "list", "Delete": "delete",
                           "GrantPermission": "grant", "RevokePermission": "revoke"}))
    for verb, path in verbs.items()}
PATHS |= AUTH_PATHS


class Refused(Exception):
    """A request has ended with a code of gRPC other than OK."""

    def __init__(self, code, text):
        super().__init__(code, text)
        self.code, self.text = code, text


def encode(fields):
    return json.dumps(fields, default=lambda data: base64.b64encode(data).decode()).encode()


def decode(item, name=None):
    """Turn the strings of an answer into bytes and numbers."""
    if isinstance(item, dict):
        return {field: decode(value, field) for field, value in item.items()}
    if isinstance(item, list):
        return [decode(value, name) for value in item]
    if name in ("key", "value", "keys"):
        return base64.b64decode(item)
    if isinstance(item, str) and name != "name" and item.lstrip("-").isdigit():
        return int(item)
    return item


def result(answer):
    error = answer.get("error")
    if isinstance(error, dict):
        raise Refused(error["grpc_code"], error["message"])
    if "code" in answer:
        raise Refused(answer["code"], answer["message"])
    return decode(answer.get("result", answer))


class Stream:
    """The answers of a streaming call, which a thread collects. None marks the end."""

    def __init__(self, answers):
        self.queue = queue.SimpleQueue()
        threading.Thread(target=self.collect, args=(answers,), daemon=True).start()

    def collect(self, answers):
        try:
            for answer in answers:
                self.queue.put(answer)
        except Refused as error:
            self.queue.put(error)
        self.queue.put(None)

    def next(self, timeout=PATIENCE):
        """Raises queue.Empty after the timeout."""
        answer = self.queue.get(timeout=timeout)
        if isinstance(answer, Refused):
            raise answer
        return answer


class Gateway:
    def __init__(self, url, tls=None, timeout=PATIENCE, token=None):
        self.token = token
        self.url, self.tls, self.timeout = urllib.parse.urlsplit(url), tls, timeout
        self.connection = self.connect()

    def connect(self):
        if self.tls:
            return http.client.HTTPSConnection(self.url.netloc, timeout=self.timeout,
                                               context=self.tls)
        return http.client.HTTPConnection(self.url.netloc, timeout=self.timeout)

    def close(self):
        self.connection.close()

    def headers(self):
        return {"Authorization": self.token} if self.token else {}

    def request(self, path, body=None, verb=None):
        """Return the status and the body."""
        try:
            self.connection.request(verb or ("GET" if body is None else "POST"), path, body,
                                    self.headers())
            answer = self.connection.getresponse()
            return answer.status, answer.read()
        except (OSError, http.client.HTTPException):
            self.connection.close()
            raise

    def call(self, method, **fields):
        return result(json.loads(self.request("/v3/" + PATHS[method], encode(fields))[1]))

    def watch(self, convert=result, headers=None, **fields):
        return self.listen("Watch", convert, headers, create_request=fields)

    def listen(self, method, convert=result, headers=None, **fields):
        connection = self.connect()
        connection.request("POST", "/v3/" + PATHS[method], encode(fields),
                           headers or self.headers())
        sock = connection.sock
        lines = connection.getresponse()
        sock.settimeout(None)

        def answers():
            try:
                yield from (convert(json.loads(line)) for line in lines)
            except (OSError, http.client.HTTPException):
                pass
            finally:
                connection.close()

        def close():
            if sock.fileno() >= 0:
                sock.shutdown(socket.SHUT_RDWR)

        stream = Stream(answers())
        stream.close = close
        return stream
