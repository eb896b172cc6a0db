# SPDX-License-Identifier: GPL-2.0
"""Damage in the middle of the records that have TEXT. The server of STORE must be paused.

    kv_damage.py shorten STORE TEXT    remove a record from its page
    kv_damage.py locate STORE TEXT     print the offset of a value's last byte on its disk
"""

import sys

import stores
from disk import Disk

verb, path, text = sys.argv[1:]
with open(path, "r+b") as file:
    store = stores.Store(file.read())
    record = store.find(b"v", text.encode())
    if verb == "shorten":
        stores.patch(file, stores.shortened(store, record))
    else:
        [(at, _)] = stores.rotten(store, record)
        print(Disk.block(file, at) * stores.PAGE + at % stores.PAGE)
