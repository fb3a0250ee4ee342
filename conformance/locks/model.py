"""Random calls of processes on all mounts have the results of the same calls on a local file system."""
import os
import random
from pathlib import Path
from typing import Any, Callable

from cluster import Cluster
from processes import EXCLUSIVE, KINDS, SHARED, UNLOCK, Finding, Process, lock, obstacle, open_file

PLACES = (0, 0, 1, 2, 2)
FILES = 2
MOST_DESCRIPTORS = 4


def covered(fd: int, kind: str, mode: int, start: int, length: int) -> tuple[bool, bool]:
    """Which of several locks F_GETLK reports is free, so: is there one, and does it exclude the one that was asked for?"""
    found = obstacle(fd, kind, mode, start, length)
    if not found:
        return False, False
    other, first, count, _ = found
    return True, EXCLUSIVE in (mode, other) and (count == 0 or start < first + count) and (length == 0 or first < start + length)


class Twins:
    """One process on a mount, and one on the local file system."""

    def __init__(self, files: list[tuple[Path, Path]]) -> None:
        self.files = files
        self.processes = (Process(), Process())
        self.descriptors: list[tuple[int, ...]] = []

    def both(self, function: Callable[..., object], firsts: tuple[object, ...], *rest: object) -> tuple[Any, ...]:
        return tuple(process(function, first, *rest) for process, first in zip(self.processes, firsts))

    def step(self, dice: random.Random) -> tuple[str, tuple[Any, ...]]:
        """Returns what was done, and its two results."""
        roll = dice.random()
        if not self.descriptors or (roll < 0.08 and len(self.descriptors) < MOST_DESCRIPTORS):
            file = dice.randrange(FILES)
            self.descriptors.append(self.both(open_file, self.files[file]))
            return f"open file {file} as {self.descriptors[-1][0]}", ()
        fds = dice.choice(self.descriptors)
        if roll < 0.11 and len(self.descriptors) < MOST_DESCRIPTORS:
            self.descriptors.append(self.both(os.dup, fds))
            return f"dup {fds[0]} as {self.descriptors[-1][0]}", ()
        if roll < 0.19:
            self.descriptors.remove(fds)
            return f"close {fds[0]}", self.both(os.close, fds)
        if roll < 0.2:
            for process in self.processes:
                process.kill()
            self.processes, self.descriptors = (Process(), Process()), []
            return "exit", ()
        start, length = dice.randrange(24), dice.choice((0, 1, 1, 2, 3, 5, 9))
        if roll < 0.4:
            test = (dice.choice(KINDS[1:]), dice.choice((SHARED, EXCLUSIVE)), start, length)
            return f"test {fds[0]} {test}", self.both(covered, fds, *test)
        call = (dice.choice(KINDS), dice.choice((SHARED, EXCLUSIVE, UNLOCK)), False, start, length)
        return f"lock {fds[0]} {call}", self.both(lock, fds, *call)


def model(cluster: Cluster) -> None:
    dice = random.Random(cluster.options.seed)
    files = [cluster.paths("model") for _ in range(FILES)]
    twins = [Twins([(paths[place], cluster.top / paths[place].name) for paths in files]) for place in PLACES]
    history = []
    for _ in range(cluster.options.turns * 100):
        number = dice.randrange(len(twins))
        what, results = twins[number].step(dice)
        history.append(f"process {number}: {what}: {results}")
        if len(set(results)) > 1:
            raise Finding("the mount and the local file system differ in the last of these calls:\n" + "\n".join(history[-60:]))
