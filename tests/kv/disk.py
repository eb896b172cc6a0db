# SPDX-License-Identifier: GPL-2.0
"""ext4 on a disk that fails below the page cache. It needs root, FUSE and a loop device.

The disk is a loop device on a single file of FUSE, which this program serves from an image. A
table has one byte for each block: the number of writes after which it is readable again.
"""

import contextlib
import errno
import fcntl
import mmap
import os
import pathlib
import stat
import struct
import subprocess
import sys
import tempfile

from stores import PAGE

SIZE = 2 << 30
FIBMAP = 1
FORGET, GETATTR, OPEN, READ, WRITE, INIT, INTERRUPT, BATCH_FORGET = 2, 3, 14, 15, 16, 26, 36, 42
BIG_WRITES, DIRECT_IO, WRITE_MAX = 1 << 5, 1, 128 << 10


class Unavailable(Exception):
    pass


def map_table(home):
    with open(f"{home}/table", "r+b") as file:
        return mmap.mmap(file.fileno(), 0)


def answer(image, table, opcode, body):
    """Return the bytes of the answer, or an errno. linux/fuse.h has the structures."""
    if opcode == INIT:
        return struct.pack("=4I2HI40x", 7, 31, 0, BIG_WRITES, 0, 0, WRITE_MAX)
    if opcode == GETATTR:
        return struct.pack("=Q8xQQ44xII20x", 86400, 1, SIZE, stat.S_IFREG | 0o600, 1)
    if opcode == OPEN:
        return struct.pack("=QI4x", 0, DIRECT_IO)
    if opcode not in (READ, WRITE):
        return errno.ENOSYS
    at, length = struct.unpack_from("=8xQI", body)
    blocks = slice(at // PAGE, -(-(at + length) // PAGE))
    if opcode == READ:
        return errno.EIO if any(table[blocks]) else os.pread(image, length, at)
    if any(table[blocks]):
        table[blocks] = bytes(max(count - 1, 0) for count in table[blocks])
    return struct.pack("=I4x", os.pwrite(image, body[40:40 + length], at))


def serve(home, fuse):
    image, table = os.open(f"{home}/image", os.O_RDWR), map_table(home)
    while True:
        request = os.read(fuse, WRITE_MAX + PAGE)
        opcode, unique = struct.unpack_from("=4xIQ", request)
        if opcode in (FORGET, INTERRUPT, BATCH_FORGET):
            continue
        result = answer(image, table, opcode, request[40:])
        error, data = (result, b"") if isinstance(result, int) else (0, result)
        with contextlib.suppress(FileNotFoundError):
            os.write(fuse, struct.pack("=IiQ", 16 + len(data), -error, unique) + data)


def mount(*words, **how):
    done = subprocess.run(["mount", *words], capture_output=True, text=True, **how)
    if done.returncode:
        raise Unavailable(done.stderr.splitlines()[0])


class Disk:
    """The file system is at "path". Raises Unavailable if this host cannot make one."""

    def __enter__(self):
        with contextlib.ExitStack() as undo:
            home = pathlib.Path(undo.enter_context(tempfile.TemporaryDirectory()))
            self.path, device = home / "mount", home / "device"
            (home / "table").write_bytes(bytes(SIZE // PAGE))
            self.table = map_table(home)
            self.image = undo.enter_context(open(home / "image", "w+b", 0))
            self.image.truncate(SIZE)
            subprocess.run(["/sbin/mkfs.ext4", "-Fq", "-b", str(PAGE), "-N", "4096", "-O",
                            "^has_journal", home / "image"], check=True)
            self.export(home, device, undo)
            mount("-m", "-o", "loop,noatime,noinit_itable", device, self.path)
            undo.callback(subprocess.run, ["umount", "--lazy", self.path], check=True)
            self.undo = undo.pop_all()
        return self

    @staticmethod
    def export(home, device, undo):
        try:
            fuse = open("/dev/fuse", "r+b", 0)
        except OSError as error:
            raise Unavailable(str(error)) from None
        with fuse:
            fd = fuse.fileno()
            device.touch()
            mount("-i", "-t", "fuse", "-o", f"fd={fd},rootmode=100000,user_id=0,group_id=0", "disk",
                  device, pass_fds=[fd])
            # The last process of a mount namespace flushes ext4 as it exits. If that were the
            # server, it would wait for itself.
            server = subprocess.Popen(["unshare", "--mount", sys.executable, "-B", __file__, home,
                                       str(fd)], pass_fds=[fd])
        undo.callback(subprocess.run, ["umount", "--lazy", device], check=True)
        undo.callback(server.wait)
        undo.callback(server.kill)

    def __exit__(self, *_):
        self.undo.close()

    @staticmethod
    def block(file, at):
        os.fsync(file.fileno())
        [block] = struct.unpack("i", fcntl.ioctl(file, FIBMAP, struct.pack("i", at // PAGE)))
        assert block, f"{file.name} has a hole at {at}"
        return block

    def patch(self, file, patches):
        """Change the disk, but not the page cache. A patch must lie within one page."""
        for at, data in patches:
            os.pwrite(self.image.fileno(), data, self.block(file, at) * PAGE + at % PAGE)

    def spoil(self, file, at, evict):
        """Make a block unreadable until it is written. With "evict", no cache has it either."""
        block = self.block(file, at)
        self.table[block] = 1 + evict
        if not evict:
            return
        # A direct write drops the page even if a process has mapped it.
        page, flags = mmap.mmap(-1, PAGE), fcntl.fcntl(file, fcntl.F_GETFL)
        os.preadv(self.image.fileno(), [page], block * PAGE)
        fcntl.fcntl(file, fcntl.F_SETFL, flags | os.O_DIRECT)
        os.pwrite(file.fileno(), page, at - at % PAGE)
        fcntl.fcntl(file, fcntl.F_SETFL, flags)

    def mend(self):
        """Make all blocks readable."""
        self.table[:] = bytes(len(self.table))


if __name__ == "__main__":
    serve(sys.argv[1], int(sys.argv[2]))
