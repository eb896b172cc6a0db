# SPDX-License-Identifier: GPL-2.0
"""sqlite_client.py PORT NAME STOP: two clients of examples/sqlite_http.py on this host.

They read, write and swap two keys until the file STOP exists, and print a history for
"lin register". PORT is a file whose last word is the server's port, which a restart may change.
"""
import http.client
import itertools
import json
import os
import random
import sys
import threading
import time


def request(port, method, path, body=None):
    connection = http.client.HTTPConnection('127.0.0.1', port, timeout=120)
    try:
        connection.request(method, path, body)
        response = connection.getresponse()
        return response.status, json.load(response)
    finally:
        connection.close()


def operate(port, key, new, seen):
    """Return the operation with its outcome, or None if it has had no effect."""
    old = seen.get(key)
    command = random.choice([None, {'value': new}, {'value': new, 'if': old}])
    try:
        status, body = request(port, 'PUT' if command else 'GET', '/' + key,
                               command and json.dumps(command).encode())
    except ConnectionRefusedError:
        return None
    except (OSError, http.client.HTTPException, json.JSONDecodeError):
        status = 504
    if not command and status in (200, 404):
        seen[key] = body['value']
        return f'read = ok {body["value"] or "none"}'
    if status == 200:
        # As a swap, the operation also has its result checked.
        assert command.get('if', body['previous']) == body['previous'], (command, body)
        seen[key] = new
        return f'cas {body["previous"] or "none"} {new} = ok yes'
    if status == 412:
        seen[key] = body['value']
        return f'read = ok {body["value"] or "none"}' if body['value'] != old else 'invalid'
    assert status in (202, 503, 504), (status, body)
    if not command:
        return None
    verb = f'cas {old or "none"} {new}' if 'if' in command else f'write {new}'
    return f'{verb} = {"failed" if status == 503 else "maybe"}'


def client(name):
    seen = {}
    for number in itertools.count():
        if os.path.exists(sys.argv[3]):
            return
        with open(sys.argv[1]) as file:
            words = file.read().split()
        key, invoked = random.choice('xy'), time.monotonic_ns()
        outcome = words and operate(int(words[-1]), key, f'{name}.{number}', seen)
        if outcome:
            os.write(1, f'{invoked} {time.monotonic_ns()} {name} {key} {outcome}\n'.encode())
        time.sleep(0.02 if outcome and ' = ok' in outcome else 0.2)


def give_up(args):
    threading.__excepthook__(args)
    os._exit(1)


if __name__ == '__main__':
    threading.excepthook = give_up
    for letter in 'ab':
        threading.Thread(target=client, args=(sys.argv[2] + letter,)).start()
