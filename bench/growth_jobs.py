"""The jobs of 'bench/run growth'. The figures of a job include the agent, if one runs, and its processor time includes the mount's daemon."""

import contextlib
import os
import subprocess
import sys
import time
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Iterator

from aged_site import ENDPOINT, PORT, Site
from bucket import Bucket

ROUND_TRIP_SECONDS = float(os.environ.get("BENCH_ROUND_TRIP_MS", 30)) / 1000
LOGS = os.environ.get("BENCH_LOGS")
IDLE_SECONDS = 10
FILES_PER_MINUTE = 500
FEW_MINUTES = 20


@dataclass
class Cost:
    requests: float
    mb: float
    seconds: float
    processor_seconds: float
    peak_mib: float


costs: dict[str, list[Cost]] = {}


def processor_seconds() -> float:
    """Returns the time of all other processes of this namespace, with the children of this one that have ended."""
    ticks = 0
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            times = stat.read_text().rpartition(") ")[2].split()[11:15]
            ticks += sum(map(int, times[2:] if stat.parent.name == str(os.getpid()) else times))
    return ticks / os.sysconf("SC_CLK_TCK")


@contextlib.contextmanager
def job(site: Site, name: str) -> Iterator[None]:
    bucket, agent = site.bucket, site.agent
    if agent:
        Path(f"/proc/{agent.pid}/clear_refs").write_text("5")
    bucket.round_trip, bucket.log, site.peak_kib = ROUND_TRIP_SECONDS, [], 0
    requests, moved, began, busy, said = bucket.requests, bucket.bytes, time.monotonic(), processor_seconds(), site.output.stat().st_size
    yield
    if site.agent:
        site.note_peak(site.agent)
    cost = Cost(bucket.requests - requests, (bucket.bytes - moved) / 1e6, time.monotonic() - began, processor_seconds() - busy, site.peak_kib / 1024)
    bucket.round_trip = 0
    costs.setdefault(name, []).append(cost)
    print(f"{name:44} {cost.requests:8.0f} {cost.mb:8.1f} {cost.seconds:8.1f} {cost.processor_seconds:10.1f} {cost.peak_mib:8.0f}", flush=True)
    if LOGS:
        Path(LOGS, f"{site.files} {name}").write_text("\n".join(bucket.log) + "\n" + site.output.read_bytes()[said:].decode(errors="replace"))


def prune(site: Site) -> None:
    site.archive("prune", "--now", "--min-age=0", "--store", "a")


def age(site: Site) -> None:
    minutes = site.files // FILES_PER_MINUTE
    site.set_clock(-72)
    site.make()
    with job(site, "first storing"):
        site.archive("run", "--once")
    (site.mount / "busy/deleted").unlink()
    site.pass_minutes(minutes // 4)
    prune(site)
    site.pass_minutes(minutes // 4)
    # The states of these minutes are a day old only for the last prune.
    site.set_clock(-20)
    site.pass_minutes(FEW_MINUTES)
    site.set_clock(0)
    with job(site, "states with merges"):
        site.bucket.round_trip = 0
        site.pass_minutes(minutes // 2)
    print(f"(a store has {site.count('a', 'catalog/histories/')} states, {site.count('a', 'packs/')} packs, and {site.count('a', 'objects/')} other objects)")


def daily_jobs(site: Site) -> None:
    quiet = site.path_of(site.files // 2 + 1)
    with job(site, "restart and one changed file"):
        (site.mount / quiet).write_text("changed")
        site.sync()
        site.archive("run", "--once")
    with site.running_agent(catalog_ms=2000):
        site.add_file("wide")
        site.add_file("wide")
        with job(site, "one state"):
            site.add_file("busy")
        with job(site, "one new name among a tenth of all"):
            site.add_file("wide")
    with site.running_agent():
        time.sleep(IDLE_SECONDS)
        with job(site, "idle agent"):
            time.sleep(IDLE_SECONDS)
        with job(site, "status"):
            site.wait(site.start("status", "--long", site.mount), 1, 2)
        with job(site, "undelete in a busy directory"):
            site.run("archive", "undelete", site.mount / "busy/deleted")
        with job(site, "log of a quiet file"):
            site.run("archive", "log", site.mount / quiet)
        with job(site, "log in a busy directory"):
            site.run("archive", "log", site.mount / "busy/deleted")
        with job(site, "deleted at the top, first answer"):
            deleted = site.start("archive", "ls", "--deleted", site.mount, stdout=subprocess.PIPE)
            assert deleted.stdout
            next(line for line in deleted.stdout if b"busy/" in line)
        with job(site, "deleted at the top, the rest"), deleted.stdout:
            deleted.stdout.read()
            site.wait(deleted)
        with job(site, "deleted where nothing is"):
            site.run("archive", "ls", "--deleted", site.mount / "all")
    with job(site, "ls of one file"):
        site.run("archive", "ls", "--store", "a", site.mount / quiet)
    with job(site, "undelete of one file"):
        site.run("archive", "undelete", "--store", "a", "--only", site.mount / quiet, "--into", site.top)
    for name in ("daily verify, with the weekly search", "daily verify"):
        with job(site, name):
            site.archive("verify", "--budget=4K", "--store", "a")
    with job(site, "prune"):
        prune(site)
    with job(site, "prune, nothing to remove"):
        prune(site)
    # This one also thins states, merges packs and deletes, but no more of them at a larger site.
    site.pass_minutes(FEW_MINUTES)
    site.set_clock(10)
    with job(site, f"prune after {FEW_MINUTES} minutes"):
        prune(site)
    site.set_clock(0)


def disasters(site: Site) -> None:
    # A file that no store has makes the restore search for its name.
    (site.top / "rules").write_text((site.top / "rules").read_text() + '[[rule]]\nname = "none"\npath = "/busy/unarchived"\narchive = false\n')
    site.archive("rules", "--set", site.top / "rules")
    (site.mount / "busy/unarchived").write_text("contents")
    site.sync()
    site.archive("run", "--once")
    site.run("umount", site.mount)
    meta, data = site.devices("second")
    with job(site, "restore"):
        site.wait(site.start("archive", "restore", "--store", site.place("a"), *ENDPOINT, meta, data), 3)
    site.mount_on(meta, data)
    with contextlib.ExitStack() as agent:
        with job(site, "first agent after a restore, to a new file"):
            agent.enter_context(site.running_agent())
            site.add_file("busy", folder="tables/")
        with job(site, "first agent after a restore, the rest"):
            # While it ends, the agent of a small site finishes its catalog.
            agent.close()
            site.archive("run", "--once")
    site.archive("settings", "--release-after=0s")
    with job(site, "new rules and one release"):
        site.set_rule("a")
        site.archive("run", "--once")
    site.archive("settings", "--unset=release-after")
    with job(site, "store add"):
        site.archive("store", "add", "c", site.place("c"), *ENDPOINT)
        site.archive("run", "--once")
    with job(site, "store retire"):
        site.archive("store", "retire", "a", "--to=c")
    with job(site, "store lose"):
        site.archive("store", "lose", "--force", "b")
    site.run("umount", site.mount)


def main() -> None:
    sizes = [int(word) for word in sys.argv[1:]] or [100_000, 1_000_000]
    bucket = Bucket(PORT)
    for files in sizes:
        print(f"\n{f'{files:,} files':44} requests       MB  seconds processors peak MiB", flush=True)
        site = Site(bucket, files)
        try:
            age(site)
            daily_jobs(site)
            disasters(site)
        except TimeoutError as error:
            sys.exit("\n".join([*bucket.log[-20:], site.output.read_text(errors="replace")[-2000:], str(error)]))
    if len(sizes) > 1:
        print(f"\n{f'{sizes[-1]:,} files over {sizes[0]:,}':44} requests       MB  seconds processors peak MiB")
        for name, (first, *_, last) in costs.items():
            ratios = (f"{getattr(last, field.name) / getattr(first, field.name):8.1f}" if getattr(first, field.name) else "       -" for field in fields(Cost))
            print("{:44} {} {} {}   {} {}".format(name, *ratios))


if __name__ == "__main__":
    main()
