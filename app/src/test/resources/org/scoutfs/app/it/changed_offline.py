"""changed_offline.py PHASE FILES COPIES

Each change has a file in FILES, which is released, and an ordinary one in COPIES. Both get the same calls.
"""

import filecmp
import mmap
import os
import random
import sys
import threading
from typing import Callable

MIB = 1 << 20
SIZE = 24 * MIB + 100
Change = Callable[[int], object]


def store(fd: int) -> None:
    with mmap.mmap(fd, 0) as m:
        m[0] ^= 1
        m.flush()


def store_without_sync(fd: int) -> None:
    with mmap.mmap(fd, 0) as m:
        m[SIZE - 1] ^= 1


def store_in_each_part(fd: int) -> None:
    with mmap.mmap(fd, 0) as m:
        for at in range(SIZE - 1, 0, -3 * MIB):
            m[at] ^= 1
            m.flush()


def keep_storing(fd: int, sync: bool) -> None:
    """Stores into the first page until another thread has read the whole file."""

    def read() -> None:
        for at in range(0, SIZE, MIB):
            os.pread(fd, MIB, at)

    reader = threading.Thread(target=read)
    with mmap.mmap(fd, 0) as m:
        m[0] = 0
        reader.start()
        while reader.is_alive():
            m[0] ^= 1
            if sync:
                m.flush(0, mmap.PAGESIZE)
        m[0] = 7


def grow(fd: int) -> None:
    os.posix_fallocate(fd, 0, os.fstat(fd).st_size + MIB)


def touch(fd: int) -> None:
    os.utime(fd, (1, 2))


def copy_range(fd: int) -> None:
    os.copy_file_range(fd, fd, 5000, 0, 20 * MIB)


WITH_AGENT: dict[str, list[Change]] = {
    "store": [store],
    "store-without-sync": [store_without_sync],
    "store-in-each-part": [store_in_each_part],
    "keep-storing": [lambda fd: keep_storing(fd, False)],
    "keep-syncing": [lambda fd: keep_storing(fd, True)],
    "grow-store-touch-grow": [grow, store, touch, grow],
    "store-write": [store, lambda fd: os.pwrite(fd, b"new", 9 * MIB)],
    "grow-append": [grow, lambda fd: os.pwrite(fd, b"new", SIZE + MIB)],
    "store-shrink": [store, lambda fd: os.ftruncate(fd, 13 * MIB + 1)],
    "touch-grow-extend": [touch, grow, lambda fd: os.ftruncate(fd, 2 * SIZE)],
    "store-copy-range": [store, copy_range],
}
WITHOUT_AGENT: dict[str, list[Change]] = {
    "grow": [grow],
    "touch-grow": [touch, grow],
    "grow-touch": [grow, touch],
    "grow-empty-write": [grow, lambda fd: os.ftruncate(fd, 0), lambda fd: os.pwrite(fd, b"new", 0)],
}


def main(phase: str, *places: str) -> None:
    names = [*WITH_AGENT, *WITHOUT_AGENT]
    if phase == "create":
        contents = random.Random(1).randbytes(SIZE)
        for place in places:
            os.makedirs(place, exist_ok=True)
            for name in names:
                with open(f"{place}/{name}", "wb") as file:
                    file.write(contents)
    elif phase == "compare":
        _, wrong, failed = filecmp.cmpfiles(places[0], places[1], names, shallow=False)
        if wrong or failed:
            sys.exit(f"wrong bytes: {wrong}, unreadable: {failed}")
    else:
        for name, changes in (WITH_AGENT if phase == "change" else WITHOUT_AGENT).items():
            print(name, flush=True)
            for place in places:
                with open(f"{place}/{name}", "r+b") as changed:
                    for change in changes:
                        change(changed.fileno())


main(*sys.argv[1:])
