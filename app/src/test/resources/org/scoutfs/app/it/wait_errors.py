"""wait_errors.py FILE SCRATCH HELPER...

Ends the waits for the released FILE with each error of Linux, as an agent may, while programs read or copy it in the
ways of their libraries. Prints each way that takes an error for success. A HELPER is the command line of a program that
lists its ways in its first line, and then answers each line "WAY SOURCE TARGET" with "done" or "failed".
"""
import errno
import fcntl
import hashlib
import os
import pathlib
import shlex
import shutil
import struct
import subprocess
import sys
import tarfile
import threading
import zipfile
from collections.abc import Callable

DATA_WAIT_ERR = 0x4030E80B
ALL_OPERATIONS = 7
# Programs rightly ask again for ever.
REPEATED = {errno.EINTR}

Way = Callable[[str, str], object]


def readlines(source: str, _: str) -> None:
    with open(source) as file:
        file.readlines()


def digest(source: str, _: str) -> None:
    with open(source, "rb") as file:
        hashed = hashlib.sha256()
        while part := file.read(4096):
            hashed.update(part)


def make_zip(source: str, target: str) -> None:
    with zipfile.ZipFile(target, "w") as archive:
        archive.write(source)


def make_tar(source: str, target: str) -> None:
    with tarfile.open(target, "w") as archive:
        archive.add(source)


def append(source: str, _: str) -> None:
    with open(source, "a") as file:
        file.write("more")


def overwrite(source: str, _: str) -> None:
    with open(source, "r+") as file:
        file.write("other")


def shell(script: str) -> Way:
    return lambda source, target: subprocess.run(
        ["sh", "-c", script, "-", source, target], check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    )


def helper_ways(command: str) -> dict[str, Way]:
    helper = subprocess.Popen(shlex.split(command), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    assert helper.stdin and helper.stdout
    questions, answers = helper.stdin, helper.stdout

    def way(name: str) -> Way:
        def ask(source: str, target: str) -> None:
            print(name, source, target, file=questions, flush=True)
            answer = answers.readline()
            if answer == "failed\n":
                raise OSError()
            assert answer == "done\n", f"{name} says {answer!r}"

        return ask

    return {name: way(name) for name in answers.readline().split()}


class Agent(threading.Thread):
    """Ends each wait for a file with `error`."""

    def __init__(self, file: str) -> None:
        super().__init__(daemon=True)
        self.ino = os.stat(file).st_ino
        self.directory = os.open(os.path.dirname(file), os.O_RDONLY)
        self.held = os.open(file, os.O_RDONLY)
        self.error = errno.EIO

    def run(self) -> None:
        while True:
            request = struct.pack("=5Qq", self.ino, 0, 0, 1 << 62, ALL_OPERATIONS, -self.error)
            fcntl.ioctl(self.directory, DATA_WAIT_ERR, bytearray(request))


def succeeds(way: Way, source: str, target: str) -> bool:
    try:
        way(source, target)
        return True
    except (OSError, subprocess.CalledProcessError):
        return False
    finally:
        pathlib.Path(target).unlink(missing_ok=True)


def main(file: str, scratch: str, *helpers: str) -> None:
    ways: dict[str, Way] = {
        "readlines": readlines,
        "read_bytes": lambda source, _: pathlib.Path(source).read_bytes(),
        "digest": digest,
        "shutil.copyfile": shutil.copyfile,
        "shutil.move": shutil.move,
        "zipfile": make_zip,
        "tarfile": make_tar,
        "append": append,
        "overwrite": overwrite,
        "cat": shell('cat "$1" > "$2"'),
        "cp": shell('cp --sparse=always "$1" "$2"'),
        "mv": shell('mv "$1" "$2"'),
        "tar": shell('tar -Scf "$2" "$1"'),
    }
    for command in helpers:
        ways.update(helper_ways(command))
    # Each way must be able to succeed, and gets a name of its own to move.
    source, target = file + ".link", os.path.join(scratch, "target")
    for name, way in ways.items():
        pathlib.Path(source).write_text("online\n")
        assert succeeds(way, source, target), f"{name} fails for a file that is online"
    pathlib.Path(source).unlink(missing_ok=True)
    agent = Agent(file)
    agent.start()
    for error in sorted(set(errno.errorcode) - REPEATED):
        agent.error = error
        for name, way in ways.items():
            if not os.path.exists(source):
                os.link(file, source)
            if succeeds(way, source, target):
                print(f"{name} takes {errno.errorcode[error]} for success", flush=True)
    print(f"{len(ways)} ways tried")


if __name__ == "__main__":
    main(*sys.argv[1:])
