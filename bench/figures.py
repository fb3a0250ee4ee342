#!/usr/bin/env python3
"""Measures the figures of docs/dev/benchmarks.md, and prints them as Markdown with commit, machine and spread. Progress goes to stderr.

Needs root, an idle machine, up to three hours, 60 GiB of disk, and the programs that the scripts of the parts name in their first lines.
BENCH_ROUNDS has the rounds of the part movers, default 3.
"""

import argparse
import os
import platform
import re
import shlex
import shutil
import statistics
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

from ratios import Results, change, table

ROOT = Path(__file__).resolve().parent.parent
ARCHIVE_ROUNDS = int(os.environ.get("BENCH_ROUNDS", 3))
# The versions of the peers, as the scripts have printed them.
versions: set[str] = set()


def run(*command: str, **environment: str) -> list[str]:
    """The lines that it has printed."""
    words = shlex.join([*(f"{name}={value}" for name, value in environment.items()), *command])
    print(f"+ {words}", file=sys.stderr, flush=True)
    lines = []
    with subprocess.Popen(command, cwd=ROOT, env=os.environ | environment, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout or []:
            print(line, end="", file=sys.stderr, flush=True)
            lines.append(line)
            if line.startswith("version: "):
                versions.add(line.removeprefix("version: ").strip())
    if process.returncode:
        sys.exit(f"'{words}' has failed with exit code {process.returncode}")
    return lines


def tables(*command: str) -> None:
    """Runs it, and prints the tables that follow its last round."""
    lines = run(*command)
    lines = lines[max((number for number, line in enumerate(lines) if line.startswith("round ")), default=0) :]
    first = next((number for number, line in enumerate(lines) if line.startswith("|")), 0)
    print("\n" + "".join(lines[first:]), end="")


def compare(title: str, steps: dict[str, tuple[str, str]], *command: str) -> list[list[str]]:
    """Runs a script several times, and returns a row for each of our steps beside that of the peer."""
    seconds: dict[str, list[float]] = {}
    for _ in range(ARCHIVE_ROUNDS):
        for line in run(*command):
            if found := re.match(r"(.*?) +(\d+) ms ", line):
                seconds.setdefault(found[1], []).append(int(found[2]) / 1000)
    return [
        [f"{step} {title}", *(f"{statistics.median(seconds[name]):.1f} s" for name in (ours, peer)), change(seconds[peer], seconds[ours])]
        for step, (ours, peer) in steps.items()
    ]


def movers() -> None:
    steps = {step: (f"{step}, all hosts", f"{step}, one host") for step in ("archive", "release", "stage")}
    table(["", "Three hosts", "One host", "Ratio of the rates"], compare("512 MiB", steps, "bench/movers.sh"))


def embedded() -> None:
    results = Results(["ext4", "embedded"])
    phases = "create,stat,rename,unlink,write-4k,read-4k,unlink-4k"
    results.read(run("bench/calls.sh", "--nio", "--files", "4000", "--rounds", "15", "--phases", phases, EMBEDDED="1"))
    results.report()


def parts(before: list[str]) -> dict[str, Callable[[], None]]:
    return {
        "peers": lambda: tables("bench/peers.sh", *before),
        "sharing": lambda: tables("bench/sharing.sh"),
        "streams": lambda: tables("bench/streams.sh", *before),
        "latency": lambda: tables("bench/streams.sh", "--latency-us", "1000", "--mib", "512", "--columns", "relay,scoutfs"),
        "archive": lambda: print("\n" + "".join(line for line in run("bench/archive.sh") if line.startswith(("|", "\n", "The agent's"))), end=""),
        "movers": movers,
        "embedded": embedded,
        "locks": lambda: tables("bench/locks.sh", "12"),
        "secure": lambda: tables("bench/secure.sh", "--warm-up", "20", "--seconds", "20"),
    }


def machine() -> str:
    commit = subprocess.check_output(["git", "describe", "--always", "--abbrev=8", "--dirty"], cwd=ROOT, text=True).strip()
    model = re.search(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    gib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    return (
        f"Commit {commit}; {os.cpu_count()} processors ({model[1] if model else platform.machine()}), {gib:.0f} GiB,"
        f" Linux {platform.release()}; load average {os.getloadavg()[0]:.1f} at the start."
    )


def main() -> None:
    names = list(parts([]))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--before", metavar="SCOUTFS", type=Path, help="the command of another build, to compare with")
    parser.add_argument("parts", nargs="*", metavar="PART", help="some of: " + ", ".join(names) + "; default all")
    options = parser.parse_args()
    chosen = options.parts or names
    for name in chosen:
        if name not in names:
            parser.error(f"'{name}' is none of: " + ", ".join(names))
    if os.geteuid() != 0:
        parser.error("this needs root: it mounts file systems")
    if "movers" in chosen and not shutil.which("tc"):
        parser.error("the part movers needs tc, which is not installed")
    print(machine())
    for name in chosen:
        print(f"\n## {name}")
        parts(["--before", str(options.before.absolute())] if options.before else [])[name]()
        if versions:
            print("\nPeers: " + "; ".join(sorted(versions)) + ".")
            versions.clear()
        sys.stdout.flush()


if __name__ == "__main__":
    main()
