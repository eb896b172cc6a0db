# SPDX-License-Identifier: GPL-2.0
"""Maps of store.mdb and of a snapshot, and ways to damage these files.

The maps follow spec/kv.rst, spec/storage.rst and the layout of LMDB 0.9 with 64 bits. They use no
code of the server, so they can judge what its checks have let pass.
"""

import collections
import contextlib
import ctypes
import hashlib
import itertools
import mmap
import os
import struct

PAGE = mmap.PAGESIZE
HEAD = 16                       # bytes at the start of a page, before the offsets of its nodes
BRANCH, LEAF, OVERFLOW, META, DIRTY = 1, 2, 4, 8, 16
META_END = 152
NO_PAGE = 2**64 - 1
SUM = 8
FILE_MAX = 256 << 20            # a damaged free list can make a sparse file of any size
TOTAL = slice(20, 28)           # in the record "@"
sodium = ctypes.CDLL("libsodium.so.23")

# "at" is the offset of the content in the file, and "page" is the leaf that has the label.
Record = collections.namedtuple("Record", "label content sum at page")


class Damaged(Exception):
    pass


def require(condition, what):
    if not condition:
        raise Damaged(what)


def checksum(label, content):
    out = ctypes.create_string_buffer(SUM)
    sodium.crypto_shorthash_siphash24(out, content, ctypes.c_uint64(len(content)),
                                      label.ljust(16, b"\0"))
    return int.from_bytes(out.raw, "big")


class Store:
    """The last commit in the bytes of a store.mdb. Raises Damaged unless that commit is intact."""

    def __init__(self, data):
        self.data, self.used = data, [0, 1]
        self.branches, self.leaves = [], []
        try:
            self.meta = max((0, PAGE), key=lambda at: self.number("Q", at + 144))
            for at in 0, PAGE:
                flags, *format = struct.unpack_from("=10xH4xII", self.data, at)
                require(flags & META and format == [0xbeefc0de, 1], "a meta page has a wrong head")
            self.lists = list(self.walk(self.number("Q", self.meta + 80)))
            self.branches, self.leaves = [], []
            self.records = [
                Record(label, value[:-SUM], int.from_bytes(value[-SUM:], "big"), at, page)
                for label, value, at, page in self.walk(self.number("Q", self.meta + 128))]
            self.check_pages()
        except (struct.error, OverflowError, RecursionError) as error:
            raise Damaged(f"a page or a node is out of bounds: {error}") from None
        self.check_records()

    def number(self, form, at):
        return struct.unpack_from("=" + form, self.data, at)[0]

    def nodes(self, page):
        lower, upper = struct.unpack_from("=HH", self.data, page * PAGE + 12)
        require(HEAD < lower <= upper <= PAGE, f"page {page} has wrong bounds")
        offsets = struct.unpack_from(f"={(lower - HEAD) // 2}H", self.data, page * PAGE + HEAD)
        require(min(offsets, default=0) >= upper, f"page {page} has a node in its free space")
        return [page * PAGE + offset for offset in offsets]

    def enter(self, page, *kinds):
        kind = self.number("H", page * PAGE + 10) & (BRANCH | LEAF | OVERFLOW | DIRTY)
        require(self.number("Q", page * PAGE) == page and kind in kinds,
                f"page {page} has a wrong head")
        require(page not in self.used, f"page {page} has two parents")
        self.used.append(page)
        return kind

    def walk(self, page):
        """Yield the key, the value, the value's offset and the leaf of each node below the page."""
        if page == NO_PAGE:
            return
        is_leaf = self.enter(page, BRANCH, LEAF) == LEAF
        (self.leaves if is_leaf else self.branches).append(page)
        last = None
        for node in self.nodes(page):
            number, flags, length = struct.unpack_from("=IHH", self.data, node)
            key, at = self.data[node + 8:node + 8 + length], node + 8 + length
            if is_leaf:
                at = self.enter_overflow(self.number("Q", at)) if flags & 1 else at
                yield key, self.data[at:at + number], at, page
                continue
            below = list(self.walk(number | flags << 32))
            # The keys of the free list are numbers in the host's byte order.
            require(last is None or len(last) == 8 or last < key <= below[0][0],
                    f"branch {page} has a wrong key")
            last = below[-1][0]
            yield from below

    def enter_overflow(self, page):
        self.enter(page, OVERFLOW)
        pages = range(page, page + self.number("I", page * PAGE + 12))
        require(0 < len(pages) <= len(self.data) // PAGE, f"page {page} has a wrong length")
        self.used += pages[1:]
        return page * PAGE + HEAD

    def check_pages(self):
        free = [page for _, _, at, _ in self.lists for page in
                struct.unpack_from(f"={self.number('Q', at)}Q", self.data, at + 8)]
        pages = sorted(self.used + free)
        require(pages == list(range(len(pages))) and pages[-1] == self.number("Q", self.meta + 136),
                "the pages do not add up")
        counts = struct.unpack_from("=48x3Q24x3Q", self.data, self.meta)
        require(sum(counts) + 2 == len(self.used), "the meta page has a wrong count of pages")

    def check_records(self):
        for record in self.records:
            require(record.sum == checksum(record.label, record.content),
                    f"a record in page {record.page} has a wrong checksum")
        labels = [record.label for record in self.records]
        require(labels == sorted(set(labels)) and labels[:1] == [b"@"], "labels are out of order")
        require(self.total() == sum(r.sum for r in self.records if len(r.label) > 1) % 2**64,
                "the checksums do not add up")

    def total(self):
        return int.from_bytes(self.records[0].content[TOTAL], "big")

    def of(self, letter):
        return [record for record in self.records if record.label[:1] == letter]

    def find(self, letter, text=b""):
        """Return the middle one of the matching records. Commits seldom copy its page."""
        found = [record for record in self.of(letter) if text in record.content]
        return found[len(found) // 2] if found else None


class Snapshot:
    """The bytes of a snapshot of paxos-kv. Raises Damaged unless its checksums are right."""

    BLOCK, SUM, MAGIC = 256 << 10, 32, b"paxos-kv\0\0\0\1"
    SIZES = slice(-80, -56)     # of the state, the sessions and the claims, in the trailer

    def __init__(self, data):
        require(data[-40:-self.SUM] == b"paxossn1", "the snapshot has no trailer")
        state, sessions, claims = struct.unpack(">3Q", data[self.SIZES])
        body = state + 32 * sessions + 560 * claims
        self.state, self.rest = data[:state], data[state:body]
        self.trailer = data[body + self.SUM * -(-body // self.BLOCK):]
        require(self.trailer and self.build(self.state) == data, "a checksum is wrong")

    def build(self, state):
        def digest(data):
            return hashlib.blake2b(data, digest_size=self.SUM).digest()

        body, trailer = state + self.rest, bytearray(self.trailer)
        struct.pack_into(">Q", trailer, self.SIZES.start, len(state))
        index = b"".join(digest(body[at:at + self.BLOCK]) for at in range(0, len(body), self.BLOCK))
        index += trailer[:-self.SUM]
        return body + index + digest(index)

    def records(self):
        """Map each label to its content."""
        found, at = {}, len(self.MAGIC)
        while self.state[at]:
            label, length = struct.unpack_from(">13sI", self.state, at)
            at += 17 + length
            found[label] = self.state[at - length:at]
        return found

    def with_records(self, records):
        """Return the bytes of a snapshot that has these records, and valid checksums."""
        parts = (label + struct.pack(">I", len(content)) + content
                 for label, content in sorted(records.items()))
        return self.build(b"".join([self.MAGIC, *parts, b"\0"]))


def damage_of(kind, data):
    """Say what is wrong with the bytes of a Store or a Snapshot, or return None."""
    try:
        kind(data)
    except Damaged as error:
        return str(error)
    return None


def read_pages(path, past_cache=False):
    """Return the bytes of the file. Those of an unreadable page have all bits set."""
    fd = os.open(path, os.O_RDONLY | (os.O_DIRECT if past_cache else 0))
    try:
        size = min(os.fstat(fd).st_size, FILE_MAX)
        data = memoryview(mmap.mmap(-1, size + PAGE - size % PAGE))
        with contextlib.suppress(OSError):
            if os.preadv(fd, [data], 0) >= size:
                return bytes(data[:size])
        for at in range(0, size, PAGE):
            try:
                os.preadv(fd, [data[at:at + PAGE]], at)
            except OSError:
                data[at:at + PAGE] = b"\xff" * PAGE
        return bytes(data[:size])
    finally:
        os.close(fd)


# Each kind of damage is a list of patches, and a patch is an offset with the new bytes.

def patch(file, patches):
    """Write to an open file. The page cache and the disk both get the patches."""
    for at, data in patches:
        os.pwrite(file.fileno(), data, at)
    os.fsync(file.fileno())


def undoing(data, patches):
    return [(at, data[at:at + len(new)]) for at, new in patches]


def flipped(data, at, bit=0):
    return [(at, bytes([data[at] ^ 1 << bit]))]


def rotten(store, record):
    return flipped(store.data, record.at + len(record.content) - 1)


def shortened(store, record):
    """The record's page loses its last node, as if a bit of its count had flipped."""
    at = record.page * PAGE + 12
    return [(at, struct.pack("=H", store.number("H", at) - 2))]


def signed(record, content):
    return [(record.at, content + checksum(record.label, content).to_bytes(SUM, "big"))]


def altered(content, bit):
    return content[:-1] + bytes([content[-1] ^ 1 << bit])


def stale(store, record):
    """The record has other content with a valid checksum, as after a lost write."""
    return signed(record, altered(record.content, 0))


def diverged(store, record, bit=0):
    """Likewise, but the sum of the checksums fits too, as after a bug in "apply"."""
    content, head = altered(record.content, bit), bytearray(store.records[0].content)
    total = store.total() + checksum(record.label, content) - record.sum
    head[TOTAL] = (total % 2**64).to_bytes(SUM, "big")
    return signed(record, content) + signed(store.records[0], bytes(head))


def spans(store, part):
    """Return ranges of the offsets that belong to a part of the file."""
    def filled(page):
        head = range(page * PAGE, page * PAGE + store.number("H", page * PAGE + 12))
        return head, range(page * PAGE + store.number("H", page * PAGE + 14), (page + 1) * PAGE)

    pages = store.leaves + store.branches
    return {
        "value": [range(r.at, r.at + len(r.content) + SUM) for r in store.records],
        "node": [range(node, node + 8 + store.number("H", node + 6))
                 for page in store.leaves for node in store.nodes(page)],
        "header": [range(page * PAGE, page * PAGE + HEAD) for page in pages] +
                  [filled(page)[0] for page in pages],
        "branch": list(itertools.chain.from_iterable(map(filled, store.branches))),
        "free list": [range(at - 16, at + len(value)) for _, value, at, _ in store.lists],
        "meta": [range(at, at + META_END) for at in (store.meta, store.meta, PAGE - store.meta)],
    }[part]
