#!/usr/bin/env python3
"""Rehearses the life of a site: users on three hosts work on a volume that holds more than its data device, while things go wrong.

In the end the volume is restored from its stores and extracted with recover.py, and every file is compared. Exits with 0 if there is no finding, else with 1.
Needs root, loop devices, minio, mkfs.ext4 and rsync. Everything runs in namespaces of its own, below TMPDIR or /var/tmp.
REHEARSAL_TIMEOUT has the seconds after which a program counts as hung, default 240.
"""
import argparse
import collections
import functools
import random
import re
import shutil
import sys
import threading
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[2] / "packaging/acceptance"))

from commands import SCOUTFS, findings, run, say, spawn, together
from faults import KINDS, Faults
from filesteps import MIB, expect_names, read_with_cat
from hosts import Host, Volume
from levels import Levels
from model import Model, compare, contents
from private import rehearse_privately
from remote import NfsUser, SambaUser
from stores import Stores, add_tape
from upkeep import Upkeep
from users import User

# Shorter runs still warm up in their second half.
LEVEL_SECONDS = 1800
ALARMING = re.compile(r"defect|fence request|OutOfMemoryError|AssertionError|^Exception in thread")


def parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="conformance/rehearsal/run.py", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seconds", type=float, default=300, help="how long the users work, or until each fault has come once; default 300")
    parser.add_argument("--pace", type=float, default=12, metavar="MIB", help="all users together move at most so much in a second; default 12")
    parser.add_argument("--pause", type=float, default=45, metavar="SECONDS", help="the mean time between two prunes, and two thirds of that between two verifications; default 45")
    parser.add_argument("--users", type=int, default=2, choices=(1, 2), help="on each host; default 2")
    parser.add_argument("--device", type=int, default=128, metavar="MIB", help="size of the data device; the files take three times as much; default 128")
    parser.add_argument("--faults", nargs="*", choices=KINDS, default=list(KINDS), metavar="KIND", help="default: all of " + ", ".join(KINDS))
    parser.add_argument("--tape", action="store_true", help="add a third store in a simulated library of the first host, which then archives alone")
    parser.add_argument("--remote", action="store_true", help="add a user behind NFS-Ganesha on the first host, and one behind Samba on the second")
    parser.add_argument("-o", default="", help="more mount options")
    return parser


def work(options: argparse.Namespace, hosts: list[Host], stores: Stores, model: Model) -> None:
    def chance(name: str) -> random.Random:
        return random.Random(f"{options.seed} {name}")

    stop = threading.Event()
    users = [User(name, host, model, chance(name), options.device * MIB) for host in hosts for name in (f"{host.name}-user{i}" for i in range(options.users))]
    remote: list[NfsUser | SambaUser] = []
    if options.remote:
        remote = [NfsUser(hosts[0], model, chance("nfs"), options.device * MIB), SambaUser(hosts[1], model, chance("samba"), options.device * MIB)]
    users += remote
    upkeep, levels = Upkeep(hosts, stores, users), Levels(hosts, users)
    pause_seconds = min(options.pause, options.seconds / 3)
    judges_levels = options.seconds >= LEVEL_SECONDS
    threads = [spawn(user.name, functools.partial(user.live, stop, options.pace * MIB / len(users))) for user in users]
    threads += [spawn("prune", lambda: upkeep.repeat(upkeep.prune, upkeep.pruning, chance("prune"), pause_seconds, stop)),
                spawn("verify", lambda: upkeep.repeat(upkeep.verify, upkeep.verifying, chance("verify"), 1.5 * pause_seconds, stop)),
                spawn("levels", lambda: levels.watch(stop))]
    faults = Faults(hosts, stores, upkeep, chance("faults"), options.seconds)
    faults.cause(options.faults, spares=judges_levels)
    stop.set()
    # The last stage requests would wait for minutes, since no writers make the setting yield any more.
    hosts[0].archive("settings", "--keep=0")
    for thread in threads:
        thread.join()
    for user in remote:
        user.server.stop()
    steps: collections.Counter[str] = sum((user.steps for user in users), collections.Counter())
    waits = sum(levels.space_waits.values())
    say(f"the users have moved {sum(moved for user in users for _, moved, _ in user.work) // MIB} MiB, and writes have waited for space {waits} times")
    print("steps:", ", ".join(f"{name} {count}" for name, count in sorted(steps.items())))
    say(f"{faults.killed_movers} agents were killed amid their batches")
    if judges_levels and "kill_mover" in options.faults and not options.tape and not faults.killed_movers:
        findings.append("no agent has had a batch of another host")
    uneven = levels.report()
    findings.extend(uneven if judges_levels else [])
    if not waits:
        findings.append("no write has waited for space: run for longer, or with a smaller --device")


def compare_all(hosts: list[Host], model: Model) -> None:
    def read(host: Host) -> None:
        expect_names(host.path, (folder.name for folder in model.folders))
        for folder in model.folders[host.slot::len(hosts)]:
            read_with_cat(host, folder)

    together(read, hosts)
    say(f"all {sum(len(folder.files) for folder in model.folders)} files are equal, with {model.size() // MIB} MiB")


def recover_without_java(store: Path, model: Model) -> None:
    tree = Path("recovered")
    run(sys.executable, store / "recover.py", store, "extract", tree)
    expect_names(tree, (folder.name for folder in model.folders))
    for folder in model.folders:
        expect_names(tree / folder.name, folder.files)
        for name, file in folder.files.items():
            compare(tree / folder.name / name, (tree / folder.name / name).read_bytes(), contents(file))
    shutil.rmtree(tree)
    say("recover.py gives the same files")


def rehearse(options: argparse.Namespace) -> None:
    chance, model = random.Random(options.seed), Model()
    stores = Stores(packed=chance.random() < 0.5)
    volume = Volume("host", options.device * MIB, options.o)
    volume.make()
    volume.mount()
    first = volume.hosts[0]
    first.archive("settings", "--high-water=85", "--low-water=75", "--settle=1s")
    stores.directory.add(first)
    stores.bucket.add(first)
    places = []
    if options.tape:
        places.append(add_tape(first))
        Host.own_names = True
    together(Host.start_agent, volume.hosts)
    say("the users begin")
    work(options, volume.hosts, stores, model)

    together(Host.stop_agent, volume.hosts)
    together(Host.sync, volume.hosts)
    first.archive("settings", "--unset=keep")
    first.archive("run", "--once")
    first.archive("verify", "--all")
    if options.tape:
        first.archive("verify", "--cartridges")
    volume.unmount_and_check()

    place = chance.choice((stores.directory.place, stores.bucket.place, *places))
    say(f"the volume is restored from {place}")
    restored = Volume("restored", options.device * MIB, options.o)
    run(SCOUTFS, "archive", "restore", "-A", "--store", place, *restored.devices)
    restored.mount()
    together(Host.start_agent, restored.hosts)
    compare_all(restored.hosts, model)
    together(Host.stop_agent, restored.hosts)
    restored.unmount_and_check()
    recover_without_java(stores.directory.place, model)
    for log in [*Path().glob("*-daemon.log"), *Path().glob("*-agent.log")]:
        findings.extend(f"{log}: {line}" for line in log.read_text(errors="replace").splitlines() if ALARMING.search(line))


def programs(options: argparse.Namespace) -> list[str]:
    return ["minio", "mkfs.ext4", "rsync", *["ganesha.nfsd", "smbd", "smbclient"] * options.remote]


rehearse_privately(parser(), programs, rehearse)
