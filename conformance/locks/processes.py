"""Processes that make system calls on request, and the calls for file locks."""
import ctypes
import errno
import fcntl
import multiprocessing
import os
import signal
import struct
import time
import traceback
from pathlib import Path
from typing import Any, Callable

TIMEOUT_SECONDS = float(os.environ.get("LOCKS_TIMEOUT", 120))
KINDS = ("flock", "posix", "ofd")
SHARED, EXCLUSIVE, UNLOCK = fcntl.F_RDLCK, fcntl.F_WRLCK, fcntl.F_UNLCK
FLOCK = struct.Struct("hhqqi4x")

# Python would repeat a call that a signal has ended.
libc = ctypes.CDLL(None, use_errno=True)


class Finding(Exception):
    pass


def expect(found: object, expected: object, what: str) -> None:
    if found != expected:
        raise Finding(f"{what}: expected {expected!r}, found {found!r}")


def until(condition: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise Finding("timeout while waiting for " + what)
        time.sleep(0.005)


def outcome(result: int) -> str:
    number = ctypes.get_errno()
    if result == 0:
        return "ok"
    return "EDEADLK" if number == errno.EDEADLK else errno.errorcode.get(number, str(number))


def lock(fd: int, kind: str, mode: int = EXCLUSIVE, wait: bool = False, start: int = 0, length: int = 0) -> str:
    """Returns "ok" or the name of the error."""
    if kind == "flock":
        operation = {SHARED: fcntl.LOCK_SH, EXCLUSIVE: fcntl.LOCK_EX, UNLOCK: fcntl.LOCK_UN}[mode]
        return outcome(libc.flock(fd, operation | (0 if wait else fcntl.LOCK_NB)))
    command = (fcntl.F_SETLK, fcntl.F_SETLKW) if kind == "posix" else (fcntl.F_OFD_SETLK, fcntl.F_OFD_SETLKW)
    return outcome(libc.fcntl(fd, command[wait], FLOCK.pack(mode, os.SEEK_SET, start, length, 0)))


def wait_for(fd: int, kind: str, start: int = 0, length: int = 0) -> str:
    return lock(fd, kind, EXCLUSIVE, True, start, length)


def obstacle(fd: int, kind: str, mode: int = EXCLUSIVE, start: int = 0, length: int = 0) -> tuple[int, ...]:
    """Mode, start, length and pid of a lock that is in the way; empty if there is none."""
    command = fcntl.F_GETLK if kind == "posix" else fcntl.F_OFD_GETLK
    found, _, *rest = FLOCK.unpack(fcntl.fcntl(fd, command, FLOCK.pack(mode, os.SEEK_SET, start, length, 0)))
    return () if found == UNLOCK else (found, *rest)


def open_file(path: Path) -> int:
    return os.open(path, os.O_RDWR | os.O_CREAT)


def sleeps_in_request(tid: int) -> bool:
    return Path(f"/proc/{tid}/wchan").read_text() == "request_wait_answer"


class Process:
    """Calls the functions that it is sent, one after the other."""

    running: list["Process"] = []

    def __init__(self) -> None:
        self.pipe, theirs = multiprocessing.Pipe()
        self.pid = os.fork()
        if self.pid == 0:
            try:
                self.pipe.close()
                self.serve(theirs)
            finally:
                os._exit(0)
        theirs.close()
        self.running.append(self)

    @staticmethod
    def serve(pipe: Any) -> None:
        while True:
            function, arguments = pipe.recv()
            try:
                pipe.send(function(*arguments))
            except Exception:
                pipe.send(Finding(traceback.format_exc(-2)))

    def __call__(self, function: Callable[..., object], *arguments: object) -> Any:
        self.start(function, *arguments)
        return self.result()

    def start(self, function: Callable[..., object], *arguments: object) -> None:
        self.name = function.__name__
        self.pipe.send((function, arguments))

    def start_waiting(self, function: Callable[..., object], *arguments: object) -> None:
        self.start(function, *arguments)
        until(lambda: self.is_done() or sleeps_in_request(self.pid), "the start of " + self.name)
        self.expect_waiting()

    def expect_waiting(self) -> None:
        if self.is_done():
            raise Finding(f"{self.name} did not wait, and returned {self.result()!r}")

    def is_done(self) -> bool:
        return self.pipe.poll()

    def result(self) -> Any:
        if not self.pipe.poll(TIMEOUT_SECONDS):
            raise Finding(f"{self.name} of process {self.pid} does not return")
        try:
            result = self.pipe.recv()
        except EOFError:
            self.running.remove(self)
            raise Finding(f"{self.name} has ended its process: {os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])}") from None
        if isinstance(result, Finding):
            raise result
        return result

    def kill(self) -> None:
        self.running.remove(self)
        self.pipe.close()
        os.kill(self.pid, signal.SIGKILL)
        until(lambda: os.waitpid(self.pid, os.WNOHANG)[0], f"the end of the killed process {self.pid}")

    @classmethod
    def kill_all(cls) -> None:
        for process in cls.running:
            os.kill(process.pid, signal.SIGKILL)
        while cls.running:
            cls.running[0].kill()


def opener(path: Path) -> tuple[Process, int]:
    process = Process()
    return process, process(open_file, path)


def holder(path: Path, kind: str) -> tuple[Process, int]:
    process, fd = opener(path)
    expect(process(wait_for, fd, kind), "ok", f"the first {kind} lock")
    return process, fd
