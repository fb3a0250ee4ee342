"""
confined.py MOUNT EMPTY

Gives callers one directory of the volume at MOUNT as their root, as containers get it, and prints what their ioctls come to: one line for each caller.
Runs as root in a mount namespace of its own. EMPTY is a directory to mount on.
"""
import ctypes
import errno
import fcntl
import os
import struct
import subprocess
import sys
from typing import Callable, Dict, List

MOUNT, ROOT = sys.argv[1:3]
LIBC = ctypes.CDLL(None, use_errno=True)
NOBODY = 65534
CLONE_NEWUSER = 0x10000000
PR_SET_DUMPABLE = 4
CONTAINER_CAPABILITIES = 0xA80425FB
INO_PATH, RELEASE, STAT_MORE, MOVE_BLOCKS, SET_ATTR_X, BULK = 0x4028E802, 0x4018E803, 0x8038E805, 0x4030E80D, 0x4068E813, 0x4028E881
WRITE, READ, READ_FILES = 0, 3, 5
BLOCK = 4096


def keep_capabilities(mask: int) -> None:
    assert LIBC.capset(struct.pack("<Ii", 0x20080522, 0), struct.pack("<6I", mask, mask, 0, 0, 0, 0)) == 0


def become_nobody() -> None:
    os.setgroups([])
    os.setgid(NOBODY)
    os.setuid(NOBODY)
    LIBC.prctl(PR_SET_DUMPABLE, 1, 0, 0, 0)


def user() -> None:
    os.chroot(ROOT)
    become_nobody()


def root_with(mask: int) -> None:
    os.chroot(ROOT)
    keep_capabilities(mask)


def root_of_user_namespace() -> None:
    become_nobody()
    assert LIBC.unshare(CLONE_NEWUSER) == 0
    os.chroot(".")


def ioctl(fd: int, number: int, argument: bytes) -> str:
    try:
        fcntl.ioctl(fd, number, bytearray(argument))
        return "done"
    except OSError as e:
        return errno.errorcode[e.errno or 0]


def bulk(directory: str, order: int, batch: bytes) -> str:
    fd = os.open(directory, os.O_RDONLY)
    given, answer = ctypes.create_string_buffer(batch), ctypes.create_string_buffer(1 << 20)
    result = ioctl(fd, BULK, struct.pack("<4Q2I", ctypes.addressof(given), len(batch), ctypes.addressof(answer), len(answer), order, fd))
    outcome = struct.unpack_from("<i", answer.raw)[0]
    if order == WRITE and outcome < 0:
        return errno.errorcode[-outcome]
    return "leaked" if b"secret" in answer.raw else result


def place(name: bytes) -> bytes:
    return struct.pack("<QHH", 0, len(name), 0) + name


def enter(name: bytes) -> bytes:
    return struct.pack("<IBBH96x", 104 + len(name), 0, 0, len(name)) + name


def release(path: str, flags: int) -> str:
    fd = os.open(path, flags)
    version = struct.unpack_from("<Q", fcntl.ioctl(fd, STAT_MORE, bytes(56)), 16)[0]
    return ioctl(fd, RELEASE, struct.pack("<3Q", 0, BLOCK, version))


def move(source: str, target: str) -> str:
    return ioctl(os.open(target, os.O_RDONLY), MOVE_BLOCKS, struct.pack("<6Q", os.open(source, os.O_RDONLY), 0, BLOCK, BLOCK, 0, 0))


def attempts() -> List[str]:
    top = os.open("/", os.O_RDONLY)
    return [
        "walk-up=" + bulk("/", READ, place(b"..")),
        "enter-up=" + bulk("/", WRITE, enter(b"..")),
        "walk=" + bulk("/", READ, place(b"")),
        "walk-hidden=" + bulk("/", READ, place(b"hidden")),
        "enter-ro=" + bulk("/", WRITE, enter(b"ro")),
        "write-ro=" + bulk("/ro", WRITE, enter(b"new")),
        "by-number=" + bulk("/", READ_FILES, b""),
        "path=" + ioctl(top, INO_PATH, bytes(40)),
        "attributes=" + ioctl(top, SET_ATTR_X, bytes(104)),
        "release-ro=" + release("/ro/file", os.O_RDONLY),
        "move-from-ro=" + move("/ro/file", "/a"),
        "move-to-ro=" + move("/a", "/ro/file"),
        "move=" + move("/a", "/b"),
        "release=" + release("/b", os.O_RDWR),
    ]


def put(path: str) -> None:
    if os.path.exists(path):
        os.unlink(path)
    with open(path, "wb") as file:
        file.write(b"x" * BLOCK)


def main() -> None:
    os.umask(0)
    jail = MOUNT + "/jail"
    for name in ("hidden", "ro"):
        os.makedirs(jail + "/" + name)
    for name in ("/secret", "/jail/hidden/secret"):
        put(MOUNT + name)
    for words in (["--bind", jail, ROOT], ["-t", "tmpfs", "tmpfs", ROOT + "/hidden"], ["--bind", "-o", "ro", jail + "/ro", ROOT + "/ro"]):
        subprocess.run(["mount", "-i"] + words, check=True)
    os.chdir(ROOT)
    callers: Dict[str, Callable[[], None]] = {
        "user": user,
        "root without capabilities": lambda: root_with(0),
        "root of a container": lambda: root_with(CONTAINER_CAPABILITIES),
        "root of a user namespace": root_of_user_namespace,
    }
    for name, become in callers.items():
        for file in ("/a", "/b", "/ro/file"):
            put(jail + file)
        if os.fork() == 0:
            become()
            print(name + ": " + " ".join(attempts()), flush=True)
            os._exit(0)
        assert os.wait()[1] == 0


main()
