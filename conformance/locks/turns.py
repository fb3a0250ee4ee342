"""Processes on all mounts take turns with a file. Each has to find what the one before has left, without fstat, msync or fsync."""
import ctypes
import mmap
import os
import random
from pathlib import Path
from typing import Callable

from cluster import Cluster
from processes import KINDS, UNLOCK, Process, expect, libc, lock, open_file, wait_for

MOST_BYTES = 600_000
GROUP_INODES = 1024


def contents(number: int) -> bytes:
    """Its number, and then no zero. The size jumps up and down."""
    size = random.Random(number).choice((100, 5000, 20000, MOST_BYTES - 9000)) + number * 37 % 8192
    return number.to_bytes(8, "little") + bytes([1 + number % 255]) * size


def number_in(data: bytes) -> int:
    return int.from_bytes(data[:8], "little")


def checked(data: bytes) -> int:
    number = number_in(data)
    right = contents(number)
    expect((len(data), data.count(right[-1], 8)), (len(right), len(right) - 8), f"size and right bytes after turn {number}")
    return number


class File:
    """Stays open: any close would end a POSIX lock. Reads of a file that is only open for reading go through the kernel's pages."""

    def __init__(self, path: Path) -> None:
        self.reader = os.open(path, os.O_RDONLY)
        self.fd = os.open(path, os.O_RDWR)
        self.beside = open_file(path.with_suffix(".number"))
        libc.mmap.restype = ctypes.c_void_p
        self.address = libc.mmap(None, ctypes.c_size_t(MOST_BYTES), mmap.PROT_READ | mmap.PROT_WRITE, mmap.MAP_SHARED, self.fd, ctypes.c_long(0))

    def written(self) -> None:
        os.pwrite(self.fd, (number_in(os.pread(self.reader, 8, 0)) + 1).to_bytes(8, "little"), 0)

    def resized(self) -> None:
        data = contents(checked(os.pread(self.reader, MOST_BYTES, 0)) + 1)
        os.pwrite(self.fd, data, 0)
        os.ftruncate(self.fd, len(data))

    def mapped(self) -> None:
        ctypes.c_int64.from_address(self.address).value += 1

    def mapped_resized(self) -> None:
        """The size is known from another file. The first touch is at the end, where a kernel that knows a smaller size sends SIGBUS."""
        size = len(contents(number_in(os.pread(self.beside, 8, 0))))
        ctypes.string_at(self.address + size - 1, 1)
        data = contents(checked(ctypes.string_at(self.address, size)) + 1)
        os.ftruncate(self.fd, len(data))
        ctypes.memmove(self.address, data, len(data))
        os.pwrite(self.beside, data[:8], 0)

    def mapped_appended(self) -> None:
        """The number is known from the mapping alone, and the file grows by a write."""
        number = ctypes.c_int64.from_address(self.address)
        end = len(contents(0)) + number.value * 100
        expect(ctypes.string_at(self.address + end - 1, 1), contents(0)[-1:], f"the last byte after turn {number.value}")
        os.pwrite(self.fd, contents(0)[-1:] * 100, end)
        number.value += 1


STYLES = (File.written, File.resized, File.mapped, File.mapped_resized, File.mapped_appended)
opened: list[File] = []


def open_shared(path: Path) -> None:
    opened.append(File(path))


def take_turns(kind: str, style: Callable[[File], None], turns: int, stop: Path) -> int:
    """At least so many, and until the file `stop` exists. Returns how many."""
    file = opened[0]
    done = 0
    while done < turns or not stop.exists():
        expect(wait_for(file.fd, kind), "ok", "the lock")
        style(file)
        expect(lock(file.fd, kind, UNLOCK), "ok", "the unlock")
        done += 1
    return done


class Counter:
    def __init__(self, cluster: Cluster, mounts: list[int], kind: str, style: Callable[[File], None]) -> None:
        self.kind, self.style = kind, style
        paths = cluster.paths(kind)
        self.paths = [paths[mount] for mount in mounts]
        self.paths[0].write_bytes(contents(0))
        self.processes = [Process() for _ in mounts]
        for process, path in zip(self.processes, self.paths):
            process(open_shared, path)

    def start(self, turns: int, stop: Path) -> None:
        for process in self.processes:
            process.start(take_turns, self.kind, self.style, turns, stop)

    def check(self) -> None:
        total = sum(process.result() for process in self.processes)
        for path in self.paths:
            expect(number_in(path.read_bytes()), total, f"the counter, {self.style.__name__} under {self.kind}")
        for process in self.processes:
            process.kill()


def begin_group(cluster: Cluster) -> None:
    """The next file of the first mount is in a group of inodes that no other mount has asked for: kernels may keep its pages."""
    while True:
        fd = os.open(cluster.places[0], os.O_TMPFILE | os.O_WRONLY)
        ino = os.fstat(fd).st_ino
        os.close(fd)
        if (ino + 1) % GROUP_INODES == 0:
            return


def counters(style: Callable[[File], None], cluster: Cluster) -> None:
    """The last mount has two processes."""
    if style == File.resized:
        begin_group(cluster)
    for counter in [Counter(cluster, [0, 1, 2, 2], kind, style) for kind in KINDS]:
        counter.start(cluster.options.turns, cluster.top)
        counter.check()
