#!/usr/bin/env python3
"""The cases of sharing.sh, which starts the file systems. Prints Markdown tables of the medians and their spread."""

import argparse
import itertools
import multiprocessing
import os
import subprocess
import time
from collections import defaultdict
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

from ratios import change, spread, table
from sharing_hosts import Host, Mount, NfsClient

SECONDS = 1.5
POLL_SECONDS = 0.001
LOOPS = (100, 1_000, 10_000)
numbers = itertools.count()

# One step of a program. It gets the number of steps that have counted, and returns False if this one does not count.
Step = Callable[[int], object]


class Work(NamedTuple):
    rate: float
    longest_seconds: float


def repeat(step: Step) -> Work:
    count, longest = 0, 0.0
    began = now = time.monotonic()
    while now - began < SECONDS:
        count += step(count) is not False
        before, now = now, time.monotonic()
        longest = max(longest, now - before)
    return Work(count / (now - began), longest)


def together(first: Step, second: Step) -> tuple[Work, Work]:
    receiver, sender = multiprocessing.Pipe(duplex=False)
    process = multiprocessing.get_context("fork").Process(target=lambda: sender.send(repeat(first)))
    process.start()
    sender.close()
    own = repeat(second)
    other = receiver.recv()
    process.join()
    return other, own


def directory(host: Host) -> str:
    name = f"d{next(numbers)}"
    host.mkdir(name)
    return name


def durable(a: Host, _b: Host) -> Work:
    top = directory(a)
    return repeat(lambda n: a.write(f"{top}/{n}", durably=True))


def hand_over(a: Host, b: Host) -> Work:
    top = directory(a)

    def step(n: int) -> None:
        a.write(f"{top}/{n}")
        if not b.is_written(f"{top}/{n}"):
            raise SystemExit(f"the second host does not see {top}/{n}")

    return repeat(step)


def consume(a: Host, b: Host, removes: bool) -> Work:
    top = directory(a)

    def take(n: int) -> bool:
        found = b.is_written(f"{top}/{n}")
        if not found:
            time.sleep(POLL_SECONDS)
        elif removes:
            b.unlink(f"{top}/{n}")
        return found

    made, taken = together(lambda n: a.write(f"{top}/{n}"), take)
    return Work(taken.rate, max(made.longest_seconds, taken.longest_seconds))


def creators(a: Host, b: Host, one: str, two: str) -> Work:
    first, second = together(lambda n: a.create(f"{one}/a{n}"), lambda n: b.create(f"{two}/b{n}"))
    return Work(first.rate + second.rate, max(first.longest_seconds, second.longest_seconds))


def one_directory(a: Host, b: Host) -> Work:
    top = directory(a)
    return creators(a, b, top, top)


DURABLE, HAND_OVER = "a new file with `fsync`, on one host", "A writes a file, then B calls `stat`"
TOGETHER, ONE_HOST = "A and B create in one directory", "the same two programs on one host"
CASES: dict[str, Callable[[Host, Host], Work]] = {
    DURABLE: durable,
    HAND_OVER: hand_over,
    "A writes files, and B polls for each": lambda a, b: consume(a, b, removes=False),
    "the same, and B removes them": lambda a, b: consume(a, b, removes=True),
    "A and B create in their own directories": lambda a, b: creators(a, b, directory(a), directory(a)),
    TOGETHER: one_directory,
    ONE_HOST: lambda a, _b: one_directory(a, a),
}


def counted(pattern: str) -> int:
    """The sum of such counters of all mounts."""
    time.sleep(1.1)  # A daemon renews its files each second.
    return sum(int(file.read_text()) for file in Path("/run/scoutfs").glob(f"*/counters/{pattern}"))


def lock_moves(a: Host, b: Host) -> int:
    one, two = directory(a), directory(a)
    before = 0
    for n in range(51):
        if n == 1:
            before = counted("lock_invalidate_request")
        a.write(f"{one}/{n}")
        b.write(f"{two}/{n}")
    return counted("lock_invalidate_request") - before


def listing_requests(a: Mount) -> float:
    """The tree has a directory for each ten files."""
    top = directory(a)
    for n in range(2_000):
        if n % 10 == 0:
            a.mkdir(f"{top}/{n // 10}")
        a.write(f"{top}/{n // 10}/{n}")
    before = counted("fuse_op_*")
    subprocess.run(["ls", "-lR", f"{a.top}/{top}"], stdout=subprocess.DEVNULL, check=True)
    return (counted("fuse_op_*") - before) / 2_200


def stat_loop(host: Mount, count: int) -> float:
    top = directory(host)
    for n in range(count):
        host.write(f"{top}/{n}")
    paths = [f"{host.top}/{top}/{n}" for n in range(count)]

    def step(_: int) -> None:
        for path in paths:
            os.stat(path)

    time.sleep(2.1)  # The leases of the new names end, and the daemon forgets an earlier loop.
    rate = repeat(step).rate + repeat(step).rate
    time.sleep(2.1 if count == LOOPS[-1] else 0)
    return rate


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, required=True)
    parser.add_argument("--scoutfs", nargs=3, required=True, help="two mounts of one volume, and the only mount of another")
    parser.add_argument("--moosefs", nargs=2)
    parser.add_argument("--nfs", help="an export on 127.0.0.1")
    options = parser.parse_args()
    a, b, alone = map(Mount, options.scoutfs)
    systems: dict[str, tuple[Host, Host]] = {"scoutfs": (a, b)}
    if options.nfs:
        systems["NFS"] = NfsClient(options.nfs), NfsClient(options.nfs)
    if options.moosefs:
        systems["MooseFS"] = Mount(options.moosefs[0]), Mount(options.moosefs[1])

    rates: dict[tuple[str, str], list[float]] = defaultdict(list)
    longest: dict[tuple[str, str], list[float]] = defaultdict(list)
    ours: dict[str, list[float]] = defaultdict(list)
    # The hand-over comes first, since the other cases leave log trees to merge.
    for titles, warm_up in ((list(CASES)[:2], 12), (list(CASES)[2:], 3)):
        for _, title in itertools.product(range(warm_up), titles):
            CASES[title](a, b)
        for number in range(options.rounds):
            print(f"round {number + 1}", flush=True)
            for title, (name, hosts) in itertools.product(titles, systems.items()):
                work = CASES[title](*hosts)
                print(f"  {name:8} {work.rate:7.0f} a second, longest {work.longest_seconds:.3f} s: {title}", flush=True)
                rates[title, name].append(work.rate)
                longest[title, name].append(work.longest_seconds)
    stat_loop(alone, LOOPS[-1])
    for _ in range(options.rounds):
        ours["lock moves for 100 files in two top directories"].append(lock_moves(a, b))
        ours["requests for each name of `ls -lR`"].append(listing_requests(a))
        for count in LOOPS:
            ours[f"`stat` of {count:,} names in a loop, over a volume with one mount"].append(stat_loop(a, count) / stat_loop(alone, count))

    table(["Files a second", *systems, "Longest step on scoutfs, s"],
          ([title, *(spread(rates[title, name]) for name in systems), spread(longest[title, "scoutfs"])] for title in CASES))
    shares = [("the hand-over, over a new file with `fsync`", HAND_OVER, DURABLE), ("one directory: two hosts over one", TOGETHER, ONE_HOST)]
    table(["", "scoutfs"], [*([title, change(rates[part, "scoutfs"], rates[whole, "scoutfs"])] for title, part, whole in shares),
                            *([title, spread(values)] for title, values in ours.items())])


if __name__ == "__main__":
    main()
