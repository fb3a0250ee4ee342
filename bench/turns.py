#!/usr/bin/env python3
"""Compares directories call by call, in turns of a few milliseconds: what else the machine does then hits all alike.

Prints a Markdown table of rates over those of the first directory, with 95 % intervals. Two mounts of one build show what is noise.
"""

import argparse
import os
import random
import tempfile
import time

from ratios import ROWS, change

FILES = 100
BLOCK = b"t" * 4096


def write(name, flags):
    fd = os.open(name, os.O_WRONLY | flags)
    os.write(fd, BLOCK)
    os.close(fd)


def read(name):
    fd = os.open(name, os.O_RDONLY)
    os.read(fd, len(BLOCK))
    os.close(fd)


# In this order, each for all files. What has no row is not timed.
STEPS = [
    ("create", lambda name: os.close(os.open(name, os.O_WRONLY | os.O_CREAT))),
    ("rename", lambda name: os.rename(name, name + "~")),
    ("unlink", lambda name: os.unlink(name + "~")),
    ("write-4k", lambda name: write(name, os.O_CREAT)),
    ("overwrite-4k", lambda name: write(name, 0)),
    (None, read),
    ("read-4k", read),
    (None, os.stat),
    ("stat", os.stat),
    ("unlink-4k", os.unlink),
]


def measure(places, seconds):
    """Rates by row and place, one of each round."""
    rates = {row: {place: [] for place in places} for row, _ in STEPS}
    names = {place: ["%s/%d" % (place, number) for number in range(FILES)] for place in places}
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for row, call in STEPS:
            for place in random.sample(places, len(places)):
                begin = time.perf_counter()
                for name in names[place]:
                    call(name)
                rates[row][place].append(FILES / (time.perf_counter() - begin))
    return rates


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--warm-up", type=float, default=30, metavar="SECONDS", help="not counted")
    parser.add_argument("--seconds", type=float, default=30)
    parser.add_argument("directories", nargs="+", metavar="DIRECTORY")
    options = parser.parse_args()
    temporary = [tempfile.TemporaryDirectory(prefix="turns", dir=directory) for directory in options.directories]
    base, *others = places = [place.name for place in temporary]
    measure(places, options.warm_up)
    rates = measure(places, options.seconds)
    print("| Over %s | %s |" % (options.directories[0], " | ".join(options.directories[1:])))
    print("|---|" + "---:|" * len(others))
    for row in filter(None, rates):
        print("| %s | %s |" % (ROWS[row][0], " | ".join(change(rates[row][place], rates[row][base]) for place in others)))
    for place in temporary:
        place.cleanup()


if __name__ == "__main__":
    main()
