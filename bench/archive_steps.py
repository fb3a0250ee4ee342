"""Runs and times the steps of 'bench/run archive', and compares their rates."""

import collections
import contextlib
import os
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from ratios import change, table

OURS = "scoutfs"
TICKS = os.sysconf("SC_CLK_TCK")
# The names of the processes whose time is shown apart.
names: dict[int, str] = {}


@dataclass
class Options:
    rounds: int
    tree: Path
    files: list[int]
    steps: tuple[str, ...]
    stores: int
    encrypted: bool

    def wants(self, *steps: str) -> bool:
        return any(step.startswith(self.steps) for step in steps)


def run(*words: object, user: Optional[int] = None, given: bytes = b"") -> bytes:
    done = subprocess.run(list(map(str, words)), input=given, capture_output=True, user=user, group=user)
    if done.returncode:
        sys.exit(f"{done.args} has ended with {done.returncode}:\n{(done.stdout[-2000:] + done.stderr[-2000:]).decode(errors='replace')}")
    return done.stdout


@contextlib.contextmanager
def running(name: str, log: Path, ready: bytes, *words: object, **variables: str) -> Iterator[subprocess.Popen[bytes]]:
    """Runs a program in the background, from the moment when its log has the text 'ready'."""
    with log.open("wb") as output, subprocess.Popen(list(map(str, words)), stdout=output, stderr=output, env=os.environ | variables) as process:
        names[process.pid] = name
        try:
            while ready not in log.read_bytes():
                if process.poll() is not None:
                    sys.exit(f"{name} has ended:\n{log.read_text()}")
                time.sleep(0.1)
            yield process
        except BaseException:
            process.kill()
            raise
        process.terminate()


def processor_ticks() -> collections.Counter[str]:
    """Returns the time of the named processes. All others count as "command", also those that have ended."""
    ticks: collections.Counter[str] = collections.Counter()
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            pid, times = int(stat.parent.name), stat.read_text().rpartition(") ")[2].split()[11:15]
            ticks[names.get(pid, "command")] += sum(map(int, times[2:] if pid == os.getpid() else times))
    return ticks


class Times:
    """The seconds of each step and contender, round by round."""

    def __init__(self, title: str, options: Options) -> None:
        self.title, self.options = title, options
        self.seconds: dict[str, dict[str, list[float]]] = {}

    def measure(self, step: str, who: str, work: Callable[[], object], durable: Optional[Path] = None) -> None:
        """Times a step. With 'durable', it lasts until the file system of that path is synced."""
        os.sync()
        ticks, began = processor_ticks(), time.monotonic()
        work()
        if durable:
            run("sync", "-f", durable)
        seconds = time.monotonic() - began
        shares = ", ".join(f"{name} {count / TICKS:.1f}" for name, count in sorted((processor_ticks() - ticks).items()))
        print(f"{step:26} {who:28} {seconds:6.2f} s; processors: {shares}", flush=True)
        self.seconds.setdefault(step, {}).setdefault(who, []).append(seconds)

    def command(self, step: str, who: str, *words: object, durable: Optional[Path] = None, needed: bool = False) -> None:
        """Times a command if its step is wanted. One that later steps need runs in any case."""
        if self.options.wants(step):
            self.measure(step, who, lambda: run(*words), durable)
        elif needed:
            run(*words)

    def report(self) -> None:
        """Compares each step with the fastest of its peers."""
        rows = []
        for step, times in self.seconds.items():
            ours = times.pop(OURS)
            peer = min(times, key=lambda who: statistics.median(times[who]), default=None)
            beside = [f"{peer}: {statistics.median(times[peer]):.2f} s", change(times[peer], ours)] if peer else ["", ""]
            rows.append([step, f"{statistics.median(ours):.2f} s", *beside])
        table([self.title, OURS, "Peer", "Ratio of the rates"], rows)
        print(flush=True)
