"""Samples what the daemons and agents use, and compares the last quarter of a run with the third."""
import collections
import contextlib
import os
import statistics
import threading
import time
from pathlib import Path
from typing import NamedTuple

from commands import Finding
from filesteps import MIB
from hosts import Host
from users import User

# A value is level if its median grows by no more than a fifth and this much.
SLACK = {"MiB": 16, "threads": 4, "descriptors": 8}
LEAST_RATE = 0.75


class Sample(NamedTuple):
    time: float
    pid: int
    processor_seconds: float
    values: dict[str, int]


def sample(pid: int) -> Sample:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    values = {"MiB": int(fields[21]) * os.sysconf("SC_PAGE_SIZE") // MIB, "threads": int(fields[17]), "descriptors": len(os.listdir(f"/proc/{pid}/fd"))}
    return Sample(time.monotonic(), pid, (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK"), values)


class Levels:
    def __init__(self, hosts: list[Host], users: list[User]) -> None:
        self.hosts = hosts
        self.users = users
        self.samples: dict[str, list[Sample]] = collections.defaultdict(list)
        # Each daemon counts from 0, so this goes by their process ids.
        self.space_waits: dict[str, int] = {}
        self.began = self.ended = time.monotonic()

    def watch(self, stop: threading.Event) -> None:
        while not stop.wait(1):
            for host in self.hosts:
                agent = host.agent
                if agent and agent.poll() is not None and host.agent is agent:
                    raise Finding(f"the agent of {host.name} has ended by itself, with {agent.returncode}")
                # A fault may have ended the process just now.
                with contextlib.suppress(OSError, ValueError):
                    if agent:
                        self.samples[f"agent of {host.name}"].append(sample(agent.pid))
                    pid = host.fact("pid")
                    self.samples[f"daemon of {host.name}"].append(sample(int(pid)))
                    self.space_waits[pid] = max(self.space_waits.get(pid, 0), int(host.fact("counters/space_wait")))
        self.ended = time.monotonic()

    def in_quarter(self, quarter: int, moment: float) -> bool:
        return quarter - 1 <= 4 * (moment - self.began) / (self.ended - self.began) < quarter

    def report(self) -> list[str]:
        """Prints the medians of both quarters, and returns what is not level. A process that was replaced in the second half is not judged."""
        uneven = []
        print(f"{'third -> last quarter':22}" + "".join(f"{name:>16}" for name in (*SLACK, "% of a core")))
        for name, samples in sorted(self.samples.items()):
            quarters = [[one for one in samples if self.in_quarter(quarter, one.time)] for quarter in (3, 4)]
            if not all(quarters):
                continue
            lasted = quarters[0][0].pid == quarters[1][-1].pid
            line = f"{name:22}"
            for unit, slack in SLACK.items():
                third, last = (statistics.median_low(one.values[unit] for one in quarter) for quarter in quarters)
                line += f"{f'{third} -> {last}':>16}"
                if lasted and last > 1.2 * third + slack:
                    uneven.append(f"the {name} has grown from {third} to {last} {unit}")
            print(line + f"{' -> '.join(f'{load(quarter):.0f}' for quarter in quarters):>16}" + ("" if lasted else "  (replaced)"))
        rates = [self.rate(quarter) for quarter in (3, 4)]
        print(f"MiB that a user moves in a second of work: {rates[0]:.2f} -> {rates[1]:.2f}")
        if rates[1] < LEAST_RATE * rates[0]:
            uneven.append(f"the rate of work has fallen from {rates[0]:.2f} to {rates[1]:.2f} MiB/s")
        return uneven

    def rate(self, quarter: int) -> float:
        """Pauses do not count, so the pace hides no slowdown."""
        steps = [(moved, seconds) for user in self.users for end, moved, seconds in user.work if self.in_quarter(quarter, end)]
        return sum(moved for moved, _ in steps) / MIB / max(1, sum(seconds for _, seconds in steps))


def load(samples: list[Sample]) -> float:
    used = sum(b.processor_seconds - a.processor_seconds for a, b in zip(samples, samples[1:]) if a.pid == b.pid)
    return 100 * used / max(1, samples[-1].time - samples[0].time)
