"""Runs the parts of 'bench/run archive'."""

import argparse
import os
from pathlib import Path

import archive_far
import archive_interfaces
import archive_local
from archive_steps import Options

PARTS = {"far": archive_far.measure, "local": archive_local.measure, "interfaces": archive_interfaces.measure}


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/run archive")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--tree", type=Path, default=Path("/usr"), help="the files are taken from this directory; default: /usr")
    parser.add_argument("--files", default="10000,100000", help="the numbers of files of the part 'local'")
    parser.add_argument("--steps", default="", help="time only the steps whose names begin so")
    parser.add_argument("--stores", type=int, default=1)
    parser.add_argument("--encrypted", action="store_true", help="needs age-keygen")
    parser.add_argument("parts", nargs="*", metavar="PART")
    given = parser.parse_args()
    if min(given.rounds, given.stores) < 1 or not set(given.parts) <= set(PARTS):
        parser.error("give at least one round and one store, and some of the parts " + ", ".join(PARTS))
    sizes = [int(files) for files in given.files.split(",")]
    options = Options(given.rounds, given.tree.resolve(), sizes, tuple(given.steps.split(",")), given.stores, given.encrypted)
    os.chdir(os.environ["BENCH_WORK"])
    for part in given.parts or PARTS:
        PARTS[part](options)


if __name__ == "__main__":
    main()
