#!/usr/bin/env python3
"""What whole programs, streams and durable writes achieve in several directories, in turns; the last step of peers.sh.

The first directory is what the others are compared with. Prints the tables of ratios.py.
"""

import argparse
import os
import random
import shutil
import subprocess
import tempfile
import time

import durable
from ratios import Results

DURABLE = {"fdatasync": "overwrite 4 KiB, fdatasync", "fsync": "new file, 4 KiB, fsync"}
MIB = 1 << 20
SEED = 1
SLOW_ROUNDS = 3


def make_tree(place, files):
    """A git repository of text files of up to 8 KiB, twenty in a directory."""
    source = random.Random(SEED)
    for number in range(files):
        directory = os.path.join(place, "d%d" % (number // 400), "d%d" % (number // 20))
        os.makedirs(directory, exist_ok=True)
        with open(os.path.join(directory, "file%d.txt" % number), "w", encoding="ascii") as file:
            file.write("%x\n" % source.getrandbits(4 * source.randrange(1, 8192)))
    for command in ["init -q", "add -A", "-c user.name=bench -c user.email=bench@localhost commit -q -m tree", "gc -q"]:
        subprocess.run(["git"] + command.split(), cwd=place, check=True)


def timed(work, amount):
    """Rate of work, with nothing left to be written that others have changed."""
    os.sync()
    begin = time.monotonic()
    work()
    return amount / (time.monotonic() - begin)


def run(*command, **options):
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, **options)


def pack(tree):
    """A reader behind a pipe: tar does not read contents if it writes to /dev/null."""
    with subprocess.Popen(["tar", "-cf", "-", "."], cwd=tree, stdout=subprocess.PIPE) as tar:
        while tar.stdout.read(MIB):
            pass
    if tar.returncode:
        raise subprocess.CalledProcessError(tar.returncode, "tar")


def write_stream(path, mib):
    block = b"s" * MIB
    with open(path, "wb", buffering=0) as file:
        for _ in range(mib):
            file.write(block)
        os.fsync(file.fileno())


def read_stream(path):
    block = bytearray(MIB)
    with open(path, "rb", buffering=0) as file:
        while file.readinto(block):
            pass


def measure(directory, source, files, options):
    """One round in one directory: pairs of a row and its rate."""
    with tempfile.TemporaryDirectory(prefix="peers", dir=directory) as place:
        tree = os.path.join(place, "tree")
        yield "cp-r", timed(lambda: run("cp", "-r", source, tree), files)
        yield "find", timed(lambda: run("find", tree, "-size", "+100M"), files)
        yield "tar", timed(lambda: pack(tree), files)
        run("git", "status", "--short", cwd=tree)  # reads all contents once, because times differ
        yield "git-status", timed(lambda: run("git", "status", "--short", cwd=tree), files)
        yield "rm-r", timed(lambda: run("rm", "-r", tree), files)
        stream = os.path.join(place, "stream")
        yield "write", timed(lambda: write_stream(stream, options.mib), options.mib)
        with open("/proc/sys/vm/drop_caches", "w", encoding="ascii") as drop:
            drop.write("3")
        yield "read", timed(lambda: read_stream(stream), options.mib)
        for row, case in DURABLE.items():
            os.sync()
            yield row, durable.rate(durable.CASES[case], place, 1, options.seconds)


def one_round(number: int, contenders: list[list[str]], source: str, files: int, options: argparse.Namespace, results: Results) -> None:
    """Row by row, so that those who are compared run within seconds of each other."""
    # What ran just before decides how fast memory is given out, so each turn has another order.
    order = random.Random(number)
    running = {name: measure(directory, source, files, options) for name, directory in contenders}
    results.next_round()
    while running:
        for name in order.sample(sorted(running), len(running)):
            step = next(running[name], None)
            if step is None:
                del running[name]
            else:
                print("  %-14s %-12s %12s" % (step[0], name, "{:,.1f}".format(step[1])), flush=True)
                results.add(step[0], name, step[1])


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rates", metavar="FILE", help="what the workload printed, for the same table")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--files", type=int, default=5000, help="of the tree")
    parser.add_argument("--mib", type=int, default=256, help="of the stream")
    parser.add_argument("--seconds", type=float, default=2, help="of each measurement of durable writes")
    parser.add_argument("--budget", type=float, metavar="SECONDS", help="begin no round that would not end within")
    parser.add_argument("--slow", action="append", default=[], metavar="NAME", help="takes part in the first three rounds only")
    parser.add_argument("contenders", nargs="+", metavar="NAME=DIRECTORY")
    options = parser.parse_args()
    contenders = [contender.split("=", 1) for contender in options.contenders]
    results = Results([name for name, _ in contenders])
    if options.rates:
        with open(options.rates, encoding="utf-8") as lines:
            results.read(lines)
    source = tempfile.mkdtemp(prefix="peers-tree")
    try:
        make_tree(source, options.files)
        files = sum(len(names) for _, _, names in os.walk(source))
        begin = time.monotonic()
        fast = [contender for contender in contenders if contender[0] not in options.slow]
        print("warm-up, not counted")
        one_round(0, fast, source, files, options, Results([]))
        longest = 0
        for number in range(options.rounds):
            spent = time.monotonic() - begin
            if number and options.budget and spent + longest > options.budget:
                print("no time for more than %d rounds of %d" % (number, options.rounds))
                break
            print("round %d of %d" % (number + 1, options.rounds))
            one_round(number, contenders if number < SLOW_ROUNDS else fast, source, files, options, results)
            longest = max(longest, time.monotonic() - begin - spent)
    finally:
        shutil.rmtree(source)
    results.report()


if __name__ == "__main__":
    main()
