"""Runs programs and threads, keeps the journal, and collects the findings. The rehearsal uses this module too."""
import contextlib
import os
import re
import shlex
import signal
import subprocess
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Callable, Iterable, Iterator, NamedTuple, Optional, TypeVar

SCOUTFS = os.environ.get("SCOUTFS", str(Path(__file__).resolve().parents[2] / "scoutfs"))
HANG_SECONDS = float(os.environ.get("REHEARSAL_TIMEOUT", 240))
BEGAN = time.monotonic()
T = TypeVar("T")

findings: list[str] = []
failed = threading.Event()
# These are the running programs that a fault may kill.
victims: set[subprocess.Popen[bytes]] = set()
killed: set[subprocess.Popen[bytes]] = set()


class Finding(Exception):
    pass


class Outage:
    """Knows when a part of the site was out of order."""

    def __init__(self) -> None:
        self.end = 0.0

    @contextlib.contextmanager
    def lasting(self) -> Iterator[None]:
        self.end = float("inf")
        yield
        self.end = time.monotonic()


class Excuse(NamedTuple):
    """The manual promises this message from a command that has met this outage."""

    outage: Outage
    message: str


def note(text: str) -> None:
    """Adds a line to the journal, which lies in the working directory."""
    with open("journal.log", "a") as journal:
        journal.write(f"{time.strftime('%T')} {time.monotonic() - BEGAN:7.1f} {threading.current_thread().name}: {text}\n")


def say(text: str) -> None:
    note(text)
    print(f"{time.monotonic() - BEGAN:5.0f} s  {text}\n", end="", flush=True)


def run(*words: object, stdin: bytes = b"", killable: bool = False, excuse: Optional[Excuse] = None, seconds: float = HANG_SECONDS,
        shown: str = "") -> bytes:
    """Returns the output of a program that has to succeed. The program is run again after a fault has killed it, or after an excused failure."""
    command = [str(word) for word in words]
    shown = (shown or shlex.join(command).replace(SCOUTFS, "scoutfs"))[:300]
    while True:
        start = time.monotonic()
        note("runs " + shown)
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        if killable:
            victims.add(process)
        try:
            output, errors = process.communicate(stdin, seconds)
        except subprocess.TimeoutExpired:
            raise Finding(f"{shown} (process {process.pid}) has not ended in {seconds:.0f} s") from None
        finally:
            victims.discard(process)
        said = (output[-1500:] * shown.startswith("scoutfs ") + errors[-1500:]).decode(errors="replace").strip()
        note(f"exit code {process.returncode} after {time.monotonic() - start:.1f} s {said}")
        if process.returncode == 0:
            return output
        if excuse and process.returncode == 1 and excuse.outage.end > start and re.search(excuse.message, said):
            say(f"{shown} has failed during an outage, as the manual says, and is repeated")
            until(lambda: excuse is not None and excuse.outage.end < time.monotonic(), "the end of an outage")
        elif not (process in killed and process.returncode == -signal.SIGKILL):
            raise Finding(f"{shown} has ended with {process.returncode} after {time.monotonic() - start:.0f} s: {said}")


def kill(process: subprocess.Popen[bytes]) -> None:
    """Kills one of the victims. It has to end, also if it waits for space or for contents."""
    killed.add(process)
    process.kill()
    until(lambda: process not in victims, f"the end of the killed process {process.pid}")


def until(condition: Callable[[], object], what: str, seconds: float = HANG_SECONDS, pause_seconds: float = 0.05) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise Finding(f"{what} has not come in {seconds:.0f} s")
        time.sleep(pause_seconds)


def together(work: Callable[[T], object], items: Iterable[T]) -> None:
    with ThreadPoolExecutor(thread_name_prefix=threading.current_thread().name) as threads:
        list(threads.map(work, items))


def spawn(name: str, work: Callable[[], object]) -> threading.Thread:
    """Starts a thread whose failure is a finding."""

    def guarded() -> None:
        try:
            work()
        except Exception as e:
            findings.append(f"{name}: {e if isinstance(e, Finding) else traceback.format_exc()}")
            note("FINDING " + findings[-1])
            failed.set()

    thread = threading.Thread(target=guarded, name=name, daemon=True)
    thread.start()
    return thread
