# SPDX-License-Identifier: GPL-2.0
"""Clients of paxos-kv that log in. The user "app" has the keys below app/.

    kv_users.py write FILE STOP    put new keys at each host until the file STOP exists, and add
                                   the acknowledged ones to FILE; log in when the server asks for it
    kv_users.py enable HOST        make root and app, and switch logins on
    kv_users.py late HOST          make the user "late", and print a token of app
    kv_users.py verify FILE        check these keys and the rights at each host
    kv_users.py restored TOKEN     check that each host refuses the token and the user "late"
"""

import concurrent.futures
import itertools
import os
import sys
import time

from gateway import Refused
from kv_client import ALL, FAULTS, HOSTS, enter

OWN = {"key": b"app/", "range_end": b"app0"}


def log_in(client, name):
    client.token = None
    client.token = client.call("Authenticate", name=name, password=f"{name}'s word")["token"]
    return client


def refuses(text, function, *arguments, **fields):
    try:
        function(*arguments, **fields)
    except Refused as error:
        assert text in error.text, error
    else:
        assert False, (arguments, fields)


def write_at(host, file, stop):
    client, asked = enter(host, 20), False
    for number in itertools.takewhile(lambda _: not os.path.exists(stop), itertools.count()):
        key = f"app/{host}.{number}"
        try:
            if asked:
                log_in(client, "app")
                asked = False
            client.call("Put", key=key.encode(), value=key.encode())
            file.write(key + "\n")
        except Refused as error:
            asked |= error.text == "etcdserver: user name is empty"
            assert asked or error.code == 14, error
        except FAULTS:
            pass
        time.sleep(0.3)


def write(path, stop):
    with open(path, "a", buffering=1) as file, concurrent.futures.ThreadPoolExecutor(3) as pool:
        list(pool.map(lambda host: write_at(host, file, stop), HOSTS))


def add_user(client, name):
    client.call("UserAdd", name=name, password=f"{name}'s word")


def enable(host):
    client = enter(host, 60)
    for name in ("root", "app"):
        add_user(client, name)
        client.call("RoleAdd", name=name)
        client.call("UserGrantRole", user=name, role=name)
    client.call("RoleGrantPermission", name="app", perm={"permType": "READWRITE", **OWN})
    client.call("AuthEnable")


def late(host):
    client = log_in(enter(host, 60), "root")
    add_user(client, "late")
    print(log_in(client, "app").token)


def verify(path):
    with open(path, "rb") as file:
        acknowledged = set(file.read().split())
    stores = []
    for host in HOSTS:
        client = enter(host, 60)
        refuses("user name is empty", client.call, "Range", **OWN)
        refuses("permission denied", log_in(client, "app").call, "Range", key=b"0")
        found = {kv["key"] for kv in client.call("Range", **OWN)["kvs"] if kv["value"] == kv["key"]}
        assert acknowledged <= found, acknowledged - found
        stores.append(log_in(client, "root").call("Range", **ALL)["kvs"])
    assert stores[0] == stores[1] == stores[2]
    assert [len(kv["value"]) for kv in stores[0][:10]] == [30000] * 10
    print(len(acknowledged), "acknowledged keys are kept")


def restored(token):
    for host in HOSTS:
        client = enter(host, 60)
        refuses("authentication failed", log_in, client, "late")
        client.token = token
        refuses("invalid auth token", client.call, "Range", **OWN)


{"write": write, "enable": enable, "late": late, "verify": verify,
 "restored": restored}[sys.argv[1]](*sys.argv[2:])
