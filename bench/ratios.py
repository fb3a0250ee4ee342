"""Rates of several file systems, round by round, and the Markdown tables of their ratios. For peers.py and turns.py."""

import math
import re
import statistics
from collections.abc import Iterable

# what is measured: title, unit
ROWS = {
    "create": ("create an empty file", "op/s"),
    "stat": ("`stat`, cached", "op/s"),
    "write-4k": ("create a file of 4 KiB", "op/s"),
    "overwrite-4k": ("overwrite 4 KiB", "op/s"),
    "read-4k": ("read 4 KiB, cached", "op/s"),
    "rename": ("rename", "op/s"),
    "unlink": ("unlink an empty file", "op/s"),
    "unlink-4k": ("unlink a file of 4 KiB", "op/s"),
    "cp-r": ("`cp -r` of a tree", "files/s"),
    "find": ("`find -size`", "files/s"),
    "tar": ("`tar`, reading", "files/s"),
    "git-status": ("`git status`", "files/s"),
    "rm-r": ("`rm -r`", "files/s"),
    "write": ("write a stream, `fsync`", "MiB/s"),
    "read": ("read a stream, not cached", "MiB/s"),
    "fdatasync": ("overwrite 4 KiB, `fdatasync`", "op/s"),
    "fsync": ("new file of 4 KiB, `fsync`", "op/s"),
}
# NAME_again is a second mount of the build of NAME, and NAME_before one of another build.
AGAIN = "_again"
BEFORE = "_before"
# Two mounts of one build may differ by this factor.
AGREEMENT = 1.15


def figure(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.3f}" if value < 0.1 else f"{value:.2f}"


def spread(values: list[float]) -> str:
    """The median, and the two values between which the true median lies with 95 %; of less than nine, the least and the greatest."""
    ordered = sorted(values)
    outside = max(0, math.floor((len(ordered) - 1.96 * math.sqrt(len(ordered)) - 1) / 2))
    return f"{figure(statistics.median(ordered))} ({figure(ordered[outside])} to {figure(ordered[-1 - outside])})"


def change(rates: list[float], bases: list[float]) -> str:
    return spread([rate / base for rate, base in zip(rates, bases)])


def table(head: list[str], rows: Iterable[list[str]]) -> None:
    print("\n| " + " | ".join(head) + " |")
    print("|---|" + "---:|" * (len(head) - 1))
    for cells in rows:
        print("| " + " | ".join(cells) + " |")


class Results:
    """The first name is what the others are compared with. A contender may miss rounds."""

    def __init__(self, names: list[str]) -> None:
        self.names = names
        self.round = 0
        self.rates: dict[tuple[str, str], dict[int, float]] = {}

    def next_round(self) -> None:
        self.round += 1

    def add(self, row: str, name: str, rate: float) -> None:
        self.rates.setdefault((row, name), {})[self.round] = rate

    def read(self, lines: Iterable[str]) -> None:
        """Takes the counted rounds of what runs of the workload have printed."""
        counted = False
        for line in lines:
            if line.startswith(("round ", "warm-up")):
                counted = line.startswith("round ")
                self.next_round()
            words = re.fullmatch(r"  (\S+) +(\S+) +([\d,.]+)\n", line)
            if counted and words:
                self.add(words[1], words[2], float(words[3].replace(",", "")))

    def ratios(self, row: str, name: str, base: str) -> list[float]:
        rates, bases = self.rates[row, name], self.rates[row, base]
        return [rates[number] / bases[number] for number in rates if number in bases]

    def report(self) -> None:
        base, *others = (name for name in self.names if not name.endswith((AGAIN, BEFORE)))
        rows = [row for row in ROWS if (row, base) in self.rates]

        def cells(row: str, pairs: list[tuple[str, str]]) -> list[str]:
            return [spread(self.ratios(row, *pair)) for pair in pairs]

        def rate(row: str) -> str:
            return f"{statistics.median(self.rates[row, base].values()):,.0f} {ROWS[row][1]}"

        over_base = [(name, base) for name in others]
        table([f"Ratio to {base}", base, *others], ([ROWS[row][0], rate(row), *cells(row, over_base)] for row in rows))
        twins = [(name + AGAIN, name) for name in others if name + AGAIN in self.names]
        pairs = twins + [(name, name + BEFORE) for name in others if name + BEFORE in self.names]
        if pairs:
            table(["", *(" / ".join(pair) for pair in pairs)], ([ROWS[row][0], *cells(row, pairs)] for row in rows))
        for pair in twins:
            factors = {row: math.exp(abs(math.log(statistics.median(self.ratios(row, *pair))))) for row in rows}
            apart = [ROWS[row][0] for row in rows if factors[row] > AGREEMENT]
            print(f"\nTwo mounts of one build differ by {100 * (max(factors.values()) - 1):.0f} % at most.")
            if apart:
                print("These rows need more rounds, or an idle machine: " + "; ".join(apart) + ".")
