"""Tries to get zeros that a file never had, SIGBUS or a lost store, while the size of the file changes.

Usage: sizes.py ROUNDS SECONDS HERE THERE [CASE ...], with two mounts of one volume. Each round of a case has a file in a lock group that no mount
has used, and a race in it lasts SECONDS. Prints a line for each case, and ends with 1 if one has gone wrong."""

import ctypes
import mmap
import os
import platform
import signal
import struct
import sys
import time
import traceback
from typing import Callable, Iterator

PAGE = mmap.PAGESIZE
HEADER = b"h" * 100
RECORD = b"x" * 99 + b"\n"
GROUP_INODES = 1024
LIBC = ctypes.CDLL(None, use_errno=True)
LIBC.mmap.restype = ctypes.c_void_p
LIBC.mmap.argtypes = [ctypes.c_void_p, ctypes.c_size_t, ctypes.c_int, ctypes.c_int, ctypes.c_int, ctypes.c_long]
ROUNDS, SECONDS = int(sys.argv[1]), float(sys.argv[2])

Role = Callable[[str], None]


def start(role: Role, path: str) -> int:
    child = os.fork()
    if child == 0:
        try:
            role(path)
            os._exit(0)
        except BaseException:
            traceback.print_exc()
            os._exit(1)
    return child


def end(child: int) -> int:
    """Returns the exit code, or the negated signal."""
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])


def together(*roles: tuple[Role, str]) -> None:
    codes = [end(child) for child in [start(role, path) for role, path in roles]]
    assert not any(codes), [(role.__name__, code) for (role, _), code in zip(roles, codes) if code]


def turns(pause: float) -> Iterator[int]:
    until, turn = time.monotonic() + SECONDS, 0
    while time.monotonic() < until:
        yield turn
        turn += 1
        time.sleep(pause)


def mapped(fd: int, length: int, protection: int = mmap.PROT_READ) -> int:
    """Returns the address. The module mmap would call fstat, which tells the kernel the size."""
    address: int = LIBC.mmap(None, length, protection, mmap.MAP_SHARED, fd, 0)
    assert address != ctypes.c_void_p(-1).value, os.strerror(ctypes.get_errno())
    return address


def no_zeros(data: bytes, what: str) -> None:
    assert 0 not in data, f"{what} has {data.count(0)} zeros in {len(data)} bytes, from byte {data.index(0)}"


def stored(path: str) -> bytes:
    """Returns what the file has, without asking the page cache."""
    fd = os.open(path, os.O_RDONLY | os.O_DIRECT)
    with mmap.mmap(-1, 1 << 22) as buffer:
        data = buffer[: os.readv(fd, [buffer])]
    os.close(fd)
    return data


def append(path: str) -> None:
    fd = os.open(path, os.O_WRONLY | os.O_APPEND)
    for _ in turns(0.005):
        os.write(fd, RECORD)
    os.fsync(fd)


def follow(path: str) -> None:
    fd = os.open(path, os.O_RDONLY)
    for _ in turns(0.001):
        no_zeros(os.read(fd, 65536), "a read")


def follow_mapping(path: str) -> None:
    fd = os.open(path, os.O_RDONLY)
    address = mapped(fd, 1 << 22)
    for _ in turns(0.001):
        no_zeros(ctypes.string_at(address, os.fstat(fd).st_size), "the mapping")


def count_in_header(path: str) -> None:
    with mmap.mmap(os.open(path, os.O_RDWR), len(HEADER)) as header:
        for turn in turns(0.001):
            header[:8] = b"%08d" % turn
            if turn % 8 == 0:
                header.flush()


def look(path: str) -> None:
    for _ in turns(0.0005):
        os.stat(path)


def rewrite(path: str) -> None:
    fd = os.open(path, os.O_WRONLY)
    for _ in turns(0.0005):
        os.ftruncate(fd, len(HEADER))
        os.pwrite(fd, b"x" * 20000, len(HEADER))


def replace(path: str) -> None:
    for _ in turns(0.0005):
        with open(path, "wb") as file:
            file.write(b"x" * 20000)


def reread(path: str) -> None:
    fd = os.open(path, os.O_RDONLY)
    for _ in turns(0.0002):
        no_zeros(os.pread(fd, 65536, 0), "a read")


def rotate(path: str) -> None:
    fd = os.open(path, os.O_WRONLY | os.O_APPEND)
    for _ in turns(0.002):
        os.ftruncate(fd, len(HEADER))
        for _ in range(3):
            time.sleep(0.002)
            os.write(fd, RECORD)
        time.sleep(0.01)
        no_zeros(stored(path), "the file")


def followed_log(here: str, there: str) -> None:
    together(*((role, path) for role in (append, follow, follow) for path in (here, there)))


def mapped_log(here: str, there: str) -> None:
    together(*((role, path) for role in (append, follow_mapping, look) for path in (here, there)))


def mapped_header(here: str, there: str) -> None:
    together((count_in_header, here), *((role, path) for role in (append, follow, look) for path in (here, there)))
    no_zeros(stored(there), "the file")


def mapped_header_on_one_host(here: str, there: str) -> None:
    together(*((role, here) for role in (count_in_header, append, append, follow_mapping, look)))
    no_zeros(stored(there), "the file")


def rewritten_here(here: str, there: str) -> None:
    together((rewrite, here), (reread, here), (reread, here))


def replaced_here(here: str, there: str) -> None:
    together((replace, here), (reread, here), (reread, here))


def rewritten_elsewhere(here: str, there: str) -> None:
    together((rewrite, there), (reread, here), (reread, here), (look, here))


def rotated_here(here: str, there: str) -> None:
    together((rotate, here), (count_in_header, here), (look, here), (look, here))


def rotated_elsewhere(here: str, there: str) -> None:
    together((rotate, there), (count_in_header, here), (look, here), (look, here))


def extended_elsewhere(here: str, there: str) -> None:
    """Each way to make a file longer, seen through a descriptor from before."""
    fds = [os.open(here, os.O_RDONLY), os.open(here, os.O_RDWR)]
    writer, appender = os.open(there, os.O_WRONLY), os.open(there, os.O_WRONLY | os.O_APPEND)
    ways: list[tuple[Callable[[], object], bytes]] = [
        (lambda: os.pwrite(writer, b"w" * PAGE, PAGE), b"w"),
        (lambda: os.write(appender, b"a" * PAGE), b"a"),
        (lambda: os.ftruncate(writer, 4 * PAGE), b"\0"),
        (lambda: os.posix_fallocate(writer, 0, 5 * PAGE), b"\0"),
    ]
    for page, (extend, expected) in enumerate(ways, 1):
        extend()
        for fd in fds:
            assert ctypes.string_at(mapped(fd, 5 * PAGE) + page * PAGE, 1) == expected, f"page {page}"


def stored_in_new_part(here: str, there: str) -> None:
    fd = os.open(here, os.O_RDWR)
    address = mapped(fd, PAGE, mmap.PROT_READ | mmap.PROT_WRITE)
    ctypes.memmove(address, b"H", 1)
    os.write(os.open(there, os.O_WRONLY | os.O_APPEND), RECORD)
    ctypes.memmove(address + len(HEADER), b"S", 1)
    os.fsync(fd)
    assert stored(there) == b"H" + HEADER[1:] + b"S" + RECORD[1:], stored(there)


def shortened_elsewhere(here: str, there: str) -> None:
    writer = os.open(there, os.O_WRONLY)
    os.pwrite(writer, b"x" * 8 * PAGE, 0)
    fd = os.open(here, os.O_RDONLY)
    address = mapped(fd, 8 * PAGE)

    def load(_: str) -> None:
        ctypes.string_at(address + 3 * PAGE, 1)

    os.ftruncate(writer, 100)
    assert end(start(load, here)) == -signal.SIGBUS, "a page behind the end can be loaded"
    assert os.pread(fd, PAGE, 5 * PAGE) == b""
    assert os.pread(fd, PAGE, 0) == b"x" * 100


def read_asynchronously(here: str, there: str) -> None:
    """The kernel ends such a read by its own size, without asking."""
    setup, events, submit = (206, 208, 209) if platform.machine() == "x86_64" else (0, 4, 2)
    fd = os.open(here, os.O_RDONLY)
    os.write(os.open(there, os.O_WRONLY | os.O_APPEND), RECORD)
    context, buffer, event = ctypes.c_ulong(), ctypes.create_string_buffer(PAGE), ctypes.create_string_buffer(32)
    request = ctypes.create_string_buffer(struct.pack("QQHhIQQq16x", 0, 0, 0, 0, fd, ctypes.addressof(buffer), PAGE, len(HEADER)))
    assert LIBC.syscall(setup, 1, ctypes.byref(context)) == 0, os.strerror(ctypes.get_errno())
    assert LIBC.syscall(submit, context, ctypes.c_long(1), ctypes.byref(ctypes.c_void_p(ctypes.addressof(request)))) == 1
    assert LIBC.syscall(events, context, ctypes.c_long(1), ctypes.c_long(1), event, None) == 1
    assert buffer.value == RECORD, buffer.value


RACES = [followed_log, mapped_log, mapped_header, mapped_header_on_one_host, rewritten_here, replaced_here, rewritten_elsewhere, rotated_here, rotated_elsewhere]
STEPS = [extended_elsewhere, stored_in_new_part, shortened_elsewhere, read_asynchronously]


def fresh_file(directory: str) -> str:
    """Returns the name of a new file in the next lock group. The files of a directory get their numbers in a row."""
    first = None
    while True:
        name = str(time.monotonic_ns())
        fd = os.open(f"{directory}/{name}", os.O_WRONLY | os.O_CREAT)
        group = os.fstat(fd).st_ino // GROUP_INODES
        os.write(fd, HEADER)
        os.close(fd)
        if first not in (None, group):
            return name
        first = group


def main() -> int:
    here, there = (f"{place}/sizes-{os.getpid()}" for place in sys.argv[3:5])
    os.mkdir(here)
    wrong = 0
    for case in [case for case in RACES + STEPS if case.__name__ in sys.argv[5:] or not sys.argv[5:]]:
        failed = 0
        for _ in range(ROUNDS):
            name = fresh_file(here)
            failed += end(start(lambda path: case(path, f"{there}/{name}"), f"{here}/{name}")) != 0
        print(f"{case.__name__}: {failed} of {ROUNDS} rounds went wrong", flush=True)
        wrong += failed
    return int(wrong > 0)


sys.exit(main())
