#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
"""A table of keys and values in a replicated SQLite, with an HTTP front.

Run it on each node. Documentation/api/sqlite.rst explains the requests.
"""
from __future__ import annotations

import argparse
import errno
import fcntl
import json
import signal
import sqlite3
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import unquote

import local_client
import paxos

Answer = tuple[int, dict[str, Any]]
BODY_MAX = 32768
# A crash may lose the transactions since flush(). Their position goes too, so they are repeated.
SCHEMA = '''
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = NORMAL;
    CREATE TABLE IF NOT EXISTS item (key TEXT PRIMARY KEY, value TEXT NOT NULL);
    CREATE TABLE IF NOT EXISTS position (one INTEGER PRIMARY KEY, instance TEXT, hash TEXT);
'''


def unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """A repeated field could hide a value that is too deep for the Python of only some nodes."""
    if len(dict(pairs)) != len(pairs):
        raise ValueError('expected each field once')
    return dict(pairs)


def parse(text: bytes, fields: set[str]) -> dict[str, Any]:
    """Return a JSON object of these fields, and perhaps "if", or raise ValueError."""
    try:
        command = json.loads(text, object_pairs_hook=unique)
    except RecursionError:
        command = None
    if not isinstance(command, dict) or command.keys() - {'if'} != fields:
        raise ValueError('expected an object with "value", and perhaps "if"')
    for name, value in command.items():
        if isinstance(value, str):
            value.encode()  # SQLite cannot store half of a surrogate pair
        elif value is not None or name == 'key':
            raise ValueError(f'invalid "{name}": expected a string or null')
    return command


class Table(paxos.StateMachine):
    name = topic = 'sqlite'

    def __init__(self, path: str) -> None:
        self.path = path
        self.lock = open(path + '.lock', 'w')
        try:
            fcntl.flock(self.lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise OSError(f'another process serves {path}') from None
        self.db = sqlite3.connect(path, check_same_thread=False)
        self.db.executescript(SCHEMA)

    def resume(self) -> paxos.Position:
        row = self.db.execute('SELECT instance, hash FROM position').fetchone()
        return paxos.Position(*map(int, row or ()))

    def move_to(self, position: paxos.Position) -> None:
        self.db.execute('REPLACE INTO position VALUES (1, ?, ?)', tuple(map(str, position)))

    def get(self, key: str) -> str | None:
        row = self.db.execute('SELECT value FROM item WHERE key = ?', (key,)).fetchone()
        return str(row[0]) if row else None

    def apply(self, entry: paxos.Entry) -> Answer:
        # Any program of the group can append. A bad entry must not stop all replicas.
        try:
            command = parse(entry.value, {'key', 'value'})
        except ValueError as error:
            return 400, {'error': str(error)}
        key, value = command['key'], command['value']
        with self.db:
            self.move_to(entry.position)
            previous = self.get(key)
            if command.get('if', previous) != previous:
                return 412, {'value': previous}
            if value is None:
                self.db.execute('DELETE FROM item WHERE key = ?', (key,))
            else:
                self.db.execute('REPLACE INTO item VALUES (?, ?)', (key, value))
        return 200, {'previous': previous, 'instance': entry.position.instance}

    def flush(self, position: paxos.Position) -> None:
        """The log is trimmed up to here afterwards, so this commit must reach the disk."""
        self.db.execute('PRAGMA synchronous = FULL')
        with self.db:
            self.db.execute('DELETE FROM position')  # SQLite does not flush an unchanged file
            self.move_to(position)
        self.db.execute('PRAGMA synchronous = NORMAL')

    def freeze(self) -> None:
        """Begin a read transaction, which sees no later write."""
        self.frozen = sqlite3.connect(self.path, check_same_thread=False)
        self.frozen.execute('BEGIN')
        self.frozen.execute('SELECT * FROM position').fetchall()

    def save(self, file: paxos.File) -> None:
        try:
            for row in self.frozen.execute('SELECT key, value FROM item'):
                file.write(json.dumps(row).encode() + b'\n')
        finally:
            self.frozen.close()

    def load(self, file: paxos.File, position: paxos.Position) -> None:
        with self.db:
            self.db.execute('DELETE FROM item')
            self.db.executemany('INSERT INTO item VALUES (?, ?)', map(json.loads, file))
            self.move_to(position)
        print(f'loaded the snapshot of instance {position.instance}', file=sys.stderr)


class Server(ThreadingHTTPServer):
    request_queue_size = 128
    log: paxos.Log
    table: Table


class Request(BaseHTTPRequestHandler):
    server: Server
    timeout = 30

    def get(self, key: str) -> Answer:
        value = self.server.log.read(lambda: self.server.table.get(key))
        return 404 if value is None else 200, {'value': value}

    def put(self, key: str) -> Answer:
        length = int(self.headers.get('Content-Length', 0))
        if not 0 <= length <= BODY_MAX:
            return 413, {'error': f'expected at most {BODY_MAX} bytes'}
        command = parse(self.rfile.read(length), {'value'}) | {'key': key}
        answer: Answer = self.server.log.execute(json.dumps(command, ensure_ascii=False).encode())
        return answer

    def serve(self) -> None:
        try:
            key = unquote(self.path.encode('latin-1')[1:], errors='strict')
            if refusal := local_client.refusal(self):
                status, body = 403, {'error': refusal}
            else:
                status, body = self.get(key) if self.command == 'GET' else self.put(key)
        except ValueError as error:
            status, body = 400, {'error': str(error)}
        except paxos.NoResult as error:
            status, body = 202, {'error': error.strerror}
        except paxos.NotKnown as error:
            status, body = 504, {'error': error.strerror}
        except paxos.Error as error:
            status, body = 413 if error.errno == errno.EMSGSIZE else 503, {'error': error.strerror}
        text = json.dumps(body).encode() + b'\n'
        self.send_response_only(status)
        self.send_header('Content-Type', 'application/json')
        self.send_header('Content-Length', str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    do_GET = do_PUT = serve


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('group')
    parser.add_argument('file', help="this node's database")
    parser.add_argument('--address', default='127.0.0.1', help='IPv4 address to listen on')
    parser.add_argument('--port', type=int, default=8080, help='0 = any free port')
    parser.add_argument('--timeout', type=float, default=10, help='seconds to wait for the group')
    args = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with Server((args.address, args.port), Request) as server:
        server.table = Table(args.file)
        with paxos.Log(args.group, server.table, timeout=args.timeout,
                       flush=server.table.flush) as server.log:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            print(f'listening on port {server.server_port}', flush=True)
            server.log.wait()


if __name__ == '__main__':
    try:
        main()
    except (OSError, OverflowError, ValueError, sqlite3.Error) as failure:
        sys.exit(f'{sys.argv[0]}: {failure}')
    except KeyboardInterrupt:
        pass
