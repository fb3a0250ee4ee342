#!/usr/bin/env python3
"""Compares how many commits a second two mounts make, in turns of ten: what else the machine does then hits both alike.

Each commit is a chmod and an fsync, the least that needs one. Prints the median of the turns' ratios with its 95 % interval.
"""

import argparse
import os
import random
import statistics
import tempfile
import time

from ratios import change

COMMITS = 10


def rate(file: int) -> float:
    begin = time.perf_counter()
    for number in range(COMMITS):
        os.fchmod(file, 0o600 + number % 2)
        os.fsync(file)
    return COMMITS / (time.perf_counter() - begin)


def measure(files: list[int], seconds: float) -> list[list[float]]:
    """For each file its rate in each turn."""
    rates: dict[int, list[float]] = {file: [] for file in files}
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for file in random.sample(files, len(files)):
            rates[file].append(rate(file))
    return [rates[file] for file in files]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--warm-up", type=float, default=60, metavar="SECONDS", help="not counted")
    parser.add_argument("--seconds", type=float, default=60)
    parser.add_argument("base", metavar="DIRECTORY")
    parser.add_argument("other", metavar="DIRECTORY")
    options = parser.parse_args()
    with tempfile.NamedTemporaryFile(dir=options.base) as base, tempfile.NamedTemporaryFile(dir=options.other) as other:
        files = [base.fileno(), other.fileno()]
        measure(files, options.warm_up)
        bases, others = measure(files, options.seconds)
    for directory, rates in (options.base, bases), (options.other, others):
        print("%s: %.0f commits/s" % (os.path.basename(directory), statistics.median(rates)))
    print("ratio: " + change(others, bases))


if __name__ == "__main__":
    main()
