"""The part 'local' of 'bench/run archive': fresh commands and a directory store, beside restic and the tools of the local disk."""

import os
import shutil
import subprocess
from pathlib import Path

import archive_trees
from archive_steps import OURS, Options, Times, run
from archive_volume import SCOUTFS, Volume, devices

RESTIC = "restic --quiet --compression off --pack-size 64".split()
BACKUP = "backup --no-scan --read-concurrency 4".split()
WARM_UP_SECONDS = 20


def remove_half(top: Path) -> None:
    for path, _ in list(archive_trees.sizes_below(top))[::2]:
        (top / path).unlink()


def our_round(times: Times, plain: Path) -> None:
    volume = Volume(Path("ours"))
    tree = volume.mount / plain.name
    (volume.top / "stores").mkdir()
    volume.add_stores(times.options, str(volume.top / "stores"), "--packed")
    stores = [f"--store={store}" for store in volume.stores]

    def archive(step: str, *words: object, needed: bool = False) -> None:
        times.command(step, OURS, *volume.archive(*words), needed=needed)

    times.command("copy", OURS, SCOUTFS, "copy", plain, volume.mount, needed=True)
    archive("archive", "run", "--once", needed=True)
    archive("archive nothing", "run", "--once")
    archive("verify", "verify", "--all")
    times.command("state", OURS, SCOUTFS, "archive", "state", tree)
    times.command("usage", OURS, SCOUTFS, "usage", tree)
    archive("report", "report", "--fresh")
    archive("log", "log", tree)
    archive("journal", "journal")
    archive("dry rollback", "rollback", tree, "--to", "now", "--dry-run")
    for step, *words in (["restore the tree"], ["restore with contents", "--stage"]):
        times.command(step, OURS, SCOUTFS, "archive", "restore", "--drill", *stores, *words, *devices(volume.top, step), "-Q", "0,127.0.0.1,42001")
    archive("release", "release", *stores, tree, needed=times.options.wants("stage"))
    archive("stage", "stage", *stores, tree, needed=times.options.wants("release"))
    if times.options.wants("remove", "undelete"):
        times.command("remove", OURS, SCOUTFS, "remove", tree, needed=True)
        run(*volume.archive("run", "--once"))
        archive("undelete", "undelete", tree, needed=True)
        run("diff", "-r", plain, tree)
    if times.options.wants("prune"):
        remove_half(tree)
        run(*volume.archive("run", "--once"))
        archive("prune", "prune", "--now", "--min-age=0", "--discard-past", "--force")
    if times.options.wants("purge"):
        run(SCOUTFS, "remove", tree)
        archive("purge", "purge", "--force", tree)
    if times.options.wants("create"):
        measure_creating(times, volume, plain)
    volume.unmount()
    times.command("check", OURS, SCOUTFS, "check", volume.meta, volume.data)
    shutil.rmtree(volume.top)


def measure_creating(times: Times, volume: Volume, plain: Path) -> None:
    """The first copy warms the daemon up. The agent begins when it has nothing to do."""
    subprocess.run(["timeout", str(WARM_UP_SECONDS), "cp", "-a", plain, volume.mount / "first"])
    times.command("create", "without an agent", "cp", "-a", plain, volume.mount / "alone", durable=volume.mount)
    run(SCOUTFS, "remove", volume.mount / "first", volume.mount / "alone")
    run(*volume.archive("run", "--once"))
    with volume.agent():
        times.command("create", OURS, "cp", "-a", plain, volume.mount / "beside", durable=volume.mount)


def peers_round(times: Times, plain: Path) -> None:
    top = Path("peer").resolve()
    tree, restored = top / plain.name, top / "restored"
    top.mkdir()
    os.environ.update(RESTIC_REPOSITORY=str(top / "repository"), RESTIC_PASSWORD="bench", RESTIC_CACHE_DIR=str(top / "cache"))
    run(*RESTIC, "init")

    def restic(step: str, *words: object, needed: bool = False) -> None:
        times.command(step, f"restic {words[0]}", *RESTIC, *words, needed=needed, durable=top)

    times.command("copy", "cp -a", "cp", "-a", plain, top, durable=top, needed=True)
    restic("archive", *BACKUP, tree, needed=True)
    restic("archive nothing", *BACKUP, "--skip-if-unchanged", tree)
    restic("verify", "check", "--read-data")
    times.command("state", "ls -lR", "ls", "-lR", tree)
    times.command("usage", "du", "du", "-d", "1", tree)
    restic("report", "stats")
    restic("dry rollback", "restore", f"latest:{tree}", "--target", tree, "--dry-run")
    steps = [step for step in ("restore the tree", "restore with contents", "stage", "undelete") if times.options.wants(step)]
    if steps:
        restic(steps[0], "restore", "latest", "--target", restored)
        for step in steps[1:]:
            times.seconds[step]["restic restore"] = times.seconds[steps[0]]["restic restore"]
        times.command("remove", "rm -r", "rm", "-r", restored, durable=top)
    if times.options.wants("prune"):
        remove_half(tree)
        run(*RESTIC, *BACKUP, tree)
        restic("prune", "forget", "--keep-last", "1", "--prune")
    shutil.rmtree(top)


def measure(options: Options) -> None:
    plain = Path("plain").resolve()
    for files in options.files:
        archive_trees.small(options.tree, plain, files)
        times = Times(archive_trees.describe(plain), options)
        for number in range(options.rounds):
            print(f"{times.title}: round {number + 1}")
            our_round(times, plain)
            peers_round(times, plain)
        shutil.rmtree(plain)
        times.report()
