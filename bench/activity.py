"""Measures how long the processes of this namespace work, and their processor time."""

import collections
import contextlib
import os
import time
from dataclasses import dataclass
from pathlib import Path

TICKS = os.sysconf("SC_CLK_TCK")
SAMPLE_SECONDS = 0.2
# An idle agent and its daemon stay below these.
BUSY_PROCESSORS = 0.25
BUSY_BYTES_PER_SECOND = 100_000
# A shorter gap in the work may be a wait for a device or a server, and counts.
PAUSE_SECONDS = 1.0


@dataclass
class Work:
    seconds: float
    processor_seconds: dict[str, float]


def processor_seconds(names: dict[int, str]) -> collections.Counter[str]:
    """Returns the time of the named processes. All others count as "command", also those that have ended."""
    ticks: collections.Counter[str] = collections.Counter()
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            pid, times = int(stat.parent.name), stat.read_text().rpartition(") ")[2].split()[11:15]
            ticks[names.get(pid, "command")] += sum(map(int, times[2:] if pid == os.getpid() else times))
    return ticks


def network_bytes() -> int:
    return int(Path("/proc/net/dev").read_text().partition("lo:")[2].split()[0])


class Watch:
    """Begins to measure when it is created."""

    def __init__(self, names: dict[int, str]) -> None:
        self.names = names
        self.first = self.last = processor_seconds(names)
        self.began = time.monotonic()

    def work(self, seconds: float) -> Work:
        return Work(seconds, {name: ticks / TICKS for name, ticks in (self.last - self.first).items()})

    def until_now(self) -> Work:
        seconds = time.monotonic() - self.began
        self.last = processor_seconds(self.names)
        return self.work(seconds)

    def until_idle(self, idle_seconds: float) -> Work:
        """Waits until nothing has happened for some time. The time so far counts in full, but later pauses do not: they are waits for the agent's timers."""
        seconds = self.until_now().seconds
        sampled = busy_at = time.monotonic()
        ticks, moved = self.last, network_bytes()
        while sampled - busy_at < idle_seconds:
            time.sleep(SAMPLE_SECONDS)
            now, new_ticks, new_moved = time.monotonic(), processor_seconds(self.names), network_bytes()
            # The server also scans its disk on its own. Its work for us shows as traffic.
            own_ticks = new_ticks.total() - ticks.total() - (new_ticks["server"] - ticks["server"])
            if own_ticks / TICKS > BUSY_PROCESSORS * (now - sampled) or new_moved - moved > BUSY_BYTES_PER_SECOND * (now - sampled):
                seconds += now - (busy_at if sampled - busy_at < PAUSE_SECONDS else sampled)
                busy_at, self.last = now, new_ticks
            sampled, ticks, moved = now, new_ticks, new_moved
        return self.work(seconds)
