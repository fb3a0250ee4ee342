"""A client of NFS 4.0 (RFC 7530) that reads and writes files without opening them, so it needs no kernel and keeps no state."""
import itertools
import socket
import struct
import time
from pathlib import PurePath
from typing import Optional

from commands import HANG_SECONDS, Finding

GETFH, LOOKUP, PUTFH, PUTROOTFH, READ, WRITE = 10, 15, 22, 24, 25, 38
OK, IO_ERROR, NO_SPACE, STALE, DELAY = 0, 5, 28, 70, 10008
ANONYMOUS = bytes(16)
FILE_SYNC = 2
PART_BYTES = 1 << 20
# Linux begins with this pause, and doubles it.
FIRST_PAUSE_SECONDS, LONGEST_PAUSE_SECONDS = 0.1, 2


def words(*numbers: int) -> bytes:
    return struct.pack(f">{len(numbers)}I", *numbers)


def opaque(data: bytes) -> bytes:
    return words(len(data)) + data + bytes(-len(data) % 4)


def unpacked(reply: bytes) -> bytes:
    return reply[4:4 + int.from_bytes(reply[:4], "big")]


class NfsError(Finding):
    def __init__(self, status: int) -> None:
        super().__init__(f"the NFS server has answered with the error {status}")
        self.status = status


class NfsClient:
    """One thread uses it. It acts as root."""

    def __init__(self, port: int) -> None:
        self.connection = socket.create_connection(("127.0.0.1", port), HANG_SECONDS)
        self.replies = self.connection.makefile("rb")
        self.numbers = itertools.count(1)
        self.delays = 0

    def attempt(self, operations: list[bytes]) -> Optional[bytes]:
        """Returns the result of the last operation, or None if the server says to try again. The others must have no results."""
        credentials = words(1) + opaque(words(0) + opaque(b"client") + words(0, 0, 0))
        call = words(next(self.numbers), 0, 2, 100003, 4, 1) + credentials + words(0, 0) + words(0, 0, len(operations)) + b"".join(operations)
        self.connection.sendall(words(1 << 31 | len(call)) + call)
        reply, last = b"", False
        while not last:
            mark, = struct.unpack(">I", self.replies.read(4))
            reply, last = reply + self.replies.read(mark & ~(1 << 31)), bool(mark >> 31)
        status = int.from_bytes(reply[24:28], "big")
        if status == DELAY:
            self.delays += 1
            return None
        if status != OK:
            raise NfsError(status)
        return reply[36 + 8 * len(operations):]

    def call(self, operations: list[bytes]) -> bytes:
        deadline, pause = time.monotonic() + HANG_SECONDS, FIRST_PAUSE_SECONDS
        while (result := self.attempt(operations)) is None:
            if time.monotonic() > deadline:
                raise Finding(f"the NFS server has said to try again for {HANG_SECONDS:.0f} s")
            time.sleep(pause)
            pause = min(2 * pause, LONGEST_PAUSE_SECONDS)
        return result

    def find(self, path: PurePath) -> bytes:
        """Returns the handle of an absolute path."""
        return unpacked(self.call([words(PUTROOTFH), *(words(LOOKUP) + opaque(name.encode()) for name in path.parts[1:]), words(GETFH)]))

    def read_part(self, handle: bytes, offset: int, count: int) -> bytes:
        return unpacked(self.call([words(PUTFH) + opaque(handle), words(READ) + ANONYMOUS + struct.pack(">QI", offset, count)])[4:])

    def read(self, handle: bytes) -> bytes:
        data = b""
        while part := self.read_part(handle, len(data), PART_BYTES):
            data += part
        return data

    def write(self, handle: bytes, offset: int, data: bytes) -> None:
        while data:
            request = words(WRITE) + ANONYMOUS + struct.pack(">QI", offset, FILE_SYNC) + opaque(data[:PART_BYTES])
            taken = int.from_bytes(self.call([words(PUTFH) + opaque(handle), request])[:4], "big")
            offset, data = offset + taken, data[taken:]
