#!/usr/bin/env python3
"""Runs fio in several directories, in turns, and prints Markdown tables; the last step of streams.sh.

The first directory is what the others are compared with. Of contenders named COLUMN/VARIANT each row shows the fastest.
"""

import argparse
import contextlib
import json
import math
import mmap
import os
import statistics
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

MIB = 1 << 20
PF_KTHREAD = 0x00200000
# More than a daemon keeps in memory by default.
EVICTING_MIB = 160


@dataclass(frozen=True)
class Row:
    title: str
    options: tuple[str, ...]
    jobs: int = 1

    @property
    def writes(self) -> bool:
        return "--rw=write" in self.options


WRITE = ("--rw=write", "--end_fsync=1")
# By default fio allocates a file before it writes; cp and tar let it grow.
APPEND = (*WRITE, "--fallocate=none", "--create_on_open=1")
ROWS = {
    "write": Row("write, through the page cache, with fsync", WRITE),
    "write-direct": Row("write, O_DIRECT, with fsync", (*WRITE, "--direct=1")),
    "append": Row("write a growing file, through the page cache, with fsync", APPEND),
    "append-direct": Row("write a growing file, O_DIRECT, with fsync", (*APPEND, "--direct=1")),
    "read": Row("read, through the page cache, cold", ("--rw=read",)),
    "read-4": Row("the same, four readers", ("--rw=read",), jobs=4),
    "read-direct": Row("read, O_DIRECT", ("--rw=read", "--direct=1")),
}


@dataclass(frozen=True)
class Contender:
    name: str
    # The file, and then the same file in file systems below.
    files: tuple[Path, ...]

    @staticmethod
    def parse(text: str) -> "Contender":
        name, _, directories = text.partition("=")
        return Contender(name, tuple(Path(directory, "stream") for directory in directories.split(":")))

    @property
    def column(self) -> str:
        return self.name.partition("/")[0]

    @property
    def is_daemon(self) -> bool:
        return self.name in ("scoutfs", "before")


@dataclass(frozen=True)
class Result:
    mib_per_second: float
    cpu_seconds_per_gib: float


def server_seconds(machine: Path) -> dict[Path, float]:
    """Processor time of each thread of the kernel, and of each thread of the other processes of this namespace."""
    threads = [path for path in Path("/proc").glob("[0-9]*/task/*") if path.parts[2] != str(os.getpid())]
    seconds = {}
    for path in threads + list(machine.glob("[0-9]*")):
        try:
            if path.parent != machine or int((path / "stat").read_text().rpartition(")")[2].split()[6]) & PF_KTHREAD:
                seconds[path] = int((path / "schedstat").read_text().split()[0]) / 1e9
        except (FileNotFoundError, ProcessLookupError):
            pass  # it has ended
    return seconds


def fio(file: Path, row: Row, mib: int, machine: Path) -> Result:
    share = f"{mib // row.jobs}m"
    command = ["fio", "--name=stream", f"--filename={file}", "--bs=1m", "--ioengine=psync", f"--size={share}", f"--offset_increment={share}"]
    command += [f"--numjobs={row.jobs}", "--thread", "--group_reporting", "--iomem_align=4k", "--output-format=json", *row.options]
    before = server_seconds(machine)
    output = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout
    servers = sum(seconds - before.get(thread, 0) for thread, seconds in server_seconds(machine).items())
    job = json.loads(output[output.index("{") :])["jobs"][0]
    done = job["write" if row.writes else "read"]
    if done["io_bytes"] != mib * MIB:
        sys.exit(f"{file}: fio has moved {done['io_bytes']} bytes instead of {mib * MIB}")
    own = (job["usr_cpu"] + job["sys_cpu"]) / 100 * job["job_runtime"] / 1000
    return Result(done["bw_bytes"] / MIB, (own + servers) * 1024 / mib)


def fill(file: Path, mib: int) -> None:
    block = os.urandom(MIB)
    with open(file, "wb", buffering=0) as out:
        for _ in range(mib):
            out.write(block)
        os.fsync(out.fileno())


def drop_pages(contender: Contender) -> None:
    for file in contender.files:
        with open(file, "rb") as opened:
            os.posix_fadvise(opened.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def remove(file: Path) -> None:
    """Its blocks can be used again on return."""
    file.unlink(missing_ok=True)
    fill(file.with_name("commit"), 1)


def touch_memory(mib: int) -> None:
    """The host of a virtual machine takes free memory back, and the next touch costs several times as much as a copy."""
    with mmap.mmap(-1, mib * MIB, flags=mmap.MAP_PRIVATE) as memory:
        with contextlib.suppress(OSError):
            memory.madvise(mmap.MADV_HUGEPAGE)
        for offset in range(0, len(memory), mmap.PAGESIZE):
            memory[offset] = 1


def run(contender: Contender, row: Row, mib: int, machine: Path) -> Result:
    if contender.column == "passthrough" and row.writes and "--direct=1" in row.options:
        # It hands O_DIRECT on with a buffer that is not aligned, and gets EINVAL.
        return Result(math.nan, math.nan)
    if row.writes:
        remove(contender.files[0])
    if "--direct=1" not in row.options:
        touch_memory(mib + mib // 8)
    result = fio(contender.files[0], row, mib, machine)
    drop_pages(contender)
    return result


def measure(contenders: list[Contender], row: Row, mib: int, rounds: int, machine: Path) -> dict[str, list[Result]]:
    """Results by contender, one of each round."""
    for contender in contenders:
        if contender.is_daemon:
            # Its JVM compiles what has run some thousand times.
            run(contender, replace(row, options=(*row.options, "--bs=64k")), mib, machine)
            run(contender, row, mib, machine)
    results: dict[str, list[Result]] = {contender.name: [] for contender in contenders}
    for turn in range(rounds):
        first = turn % len(contenders)
        for contender in contenders[first:] + contenders[:first]:
            results[contender.name].append(run(contender, row, mib, machine))
    rates = (f"{name} {statistics.median(one.mib_per_second for one in runs):.0f}" for name, runs in results.items())
    print(f"{row.title}, MiB/s: {', '.join(rates)}", file=sys.stderr)
    return results


def prepare_reads(contender: Contender, mib: int) -> None:
    """A file of which nothing is in the memory of the kernel or of a daemon."""
    file = contender.files[0]
    remove(file)
    fill(file, mib)
    drop_pages(contender)
    if contender.is_daemon:
        fill(file.with_name("other"), EVICTING_MIB)


def spread(values: list[float], digits: int) -> str:
    return f"{statistics.median(values):,.{digits}f} ({min(values):,.{digits}f} to {max(values):,.{digits}f})"


def table(corner: str, columns: list[str], rows: list[str], cell: Callable[[str, str], str]) -> None:
    print(f"\n| {corner} | " + " | ".join(columns) + " |")
    print("|---|" + "---:|" * len(columns))
    for row in rows:
        cells = (cell(row, column) for column in columns)
        print(f"| {ROWS[row].title} | " + " | ".join("fails" if "nan" in text else text for text in cells) + " |")


def report(contenders: list[Contender], rows: list[str], results: dict[str, dict[str, list[Result]]]) -> None:
    columns = list(dict.fromkeys(contender.column for contender in contenders))

    def fastest(row: str, column: str) -> list[Result]:
        variants = [results[row][contender.name] for contender in contenders if contender.column == column]
        return max(variants, key=lambda runs: statistics.median(one.mib_per_second for one in runs))

    def ratio(row: str, column: str) -> str:
        rates = [one.mib_per_second for one in fastest(row, column)]
        if column == columns[0]:
            return spread(rates, 0) + " MiB/s"
        return spread([rate / base.mib_per_second for rate, base in zip(rates, fastest(row, columns[0]))], 2)

    def processor(row: str, column: str) -> str:
        return f"{statistics.median(one.cpu_seconds_per_gib for one in fastest(row, column)):.2f}"

    table(f"Ratio to {columns[0]}: median (least to greatest)", columns, rows, ratio)
    table("Seconds of processor time for each GiB", columns, rows, processor)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--mib", type=int, required=True)
    parser.add_argument("--rounds", type=int, required=True)
    parser.add_argument("--rows", required=True)
    parser.add_argument("--machine", type=Path, required=True, help="a /proc that shows the threads of the kernel")
    parser.add_argument("contenders", nargs="+", type=Contender.parse, metavar="NAME=DIRECTORY[:DIRECTORY_BELOW]")
    arguments = parser.parse_args()
    rows = [row for row in ROWS if row in arguments.rows.split(",")]
    first_read = next((row for row in rows if not ROWS[row].writes), None)
    results = {}
    for row in rows:
        if row == first_read:
            for contender in arguments.contenders:
                prepare_reads(contender, arguments.mib)
        results[row] = measure(arguments.contenders, ROWS[row], arguments.mib, arguments.rounds, arguments.machine)
    report(arguments.contenders, rows, results)


if __name__ == "__main__":
    main()
