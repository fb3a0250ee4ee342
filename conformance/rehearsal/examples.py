#!/usr/bin/env python3
"""Runs the console examples of the manual's pages on archiving and restoring, on one host. Each line that a page shows has to come."""
import argparse
import os
import re
import subprocess
import sys
import time
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[2] / "packaging/acceptance"))

from commands import SCOUTFS, Finding, findings, run, say, until
from private import rehearse_privately
from servers import DOCS

PAGES = ("archive", "stores", "users", "backup", "replace-a-store")
TIME = r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d"
# These parts of a line differ from site to site.
VARYING = {r"\x1b\[[0-9;?]*\w": "", r"\b[0-9a-f]{16}\b": "ID", "host1, host2": "host1", r"the catalog in /mnt/\w+": "the catalog", r"\d+(\.\d+)?": "0",
           r"0 ([KMGT]i)?B\b": "SIZE", r"(0 (object|state))s": r"\1", r"\s+": " "}
# These commands change nothing, so they are repeated until the agent has caught up.
LOOKS = re.compile(r"scoutfs (status|archive (state|log|ls))\b")
LOOK_SECONDS = 180


def plain(line: str) -> str:
    for pattern, word in VARYING.items():
        line = re.sub(pattern, word, line)
    return line.strip()


def shell(script: str) -> str:
    return run("bash", "-ec", script).decode()


class Manual:
    def __init__(self) -> None:
        self.blocks = {page: re.findall(r"^```console\n(.*?)^```$", (DOCS / f"{page}.md").read_text(), re.DOTALL | re.MULTILINE) for page in PAGES}

    def take(self, page: str, words: str) -> str:
        block = next(block for block in self.blocks[page] if words in block)
        self.blocks[page].remove(block)
        return str(block)

    def follow(self, page: str, *examples: str, at: str = "") -> None:
        """Runs the first remaining block with each of these texts. A time in a command is replaced by 'at'."""
        for words in examples:
            for example in re.split(r"^[#$] ", self.take(page, words), flags=re.MULTILINE)[1:]:
                command, *lines = example.splitlines()
                say(f"{page}.md: {command}")
                self.expect(page, re.sub(TIME, at, command), lines)

    def expect(self, page: str, command: str, lines: list[str]) -> None:
        deadline = time.monotonic() + (LOOK_SECONDS if LOOKS.match(command) else 0)
        while True:
            # The pages show what a terminal gets. A page may leave out the end of a line.
            done = subprocess.run(["script", "-qec", f"stty cols 300; {command}", "/dev/null"], cwd="/mnt/archive/home" if page == "users" else "/",
                                  stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=LOOK_SECONDS, check=False)
            found = [plain(line) for line in done.stdout.splitlines()]
            missing = [line for line in lines if not any(other.startswith(plain(line)) for other in found)]
            if not missing and (not done.returncode or command.startswith("scoutfs status")):
                return
            if time.monotonic() > deadline:
                findings.append(f"{page}.md: '{command}' has ended with {done.returncode}, and lacks {missing}:\n{done.stdout}")
                return
            time.sleep(2)


def prepare_host() -> None:
    """The examples name /mnt and /dev/vg, which only this test sees as they are made here. Each store gets its own file system."""
    shell("""mkdir bin dev; mount -t tmpfs tmpfs /mnt; mkdir /mnt/{archive,cold,far,new,next}
        touch /mnt/.scoutfs-demo; for store in cold far new next; do mount -t tmpfs tmpfs /mnt/$store; done
        mount -t tmpfs tmpfs dev; cp -a /dev/{null,zero,random,urandom,fuse,tty,ptmx,fd} dev; mkdir dev/{vg,pts}; mount --bind /dev/pts dev/pts
        mount --rbind dev /dev; truncate -s 64G meta.img data.img /dev/vg/{meta,data}; echo host1 > /proc/sys/kernel/hostname""")
    Path("bin/scoutfs").symlink_to(SCOUTFS)
    os.environ["PATH"] = f"{Path('bin').absolute()}:{os.environ['PATH']}"


def archived_at(path: str) -> str:
    """Waits for a state that has the file with its contents, and returns its time."""

    def times() -> list[str]:
        return re.findall(rf"^({TIME}) .*\d +archived", shell(f"scoutfs archive log /mnt/archive{path} || :"), re.MULTILINE)

    until(times, f"a state with {path}", pause_seconds=1)
    return times()[-1]


def rehearse(_: argparse.Namespace) -> None:
    manual = Manual()
    prepare_host()
    shell("""scoutfs mkfs -Q 0,127.0.0.1,42000 meta.img data.img; scoutfs mount -o metadev_path=meta.img,quorum_slot_nr=0 data.img /mnt/archive
        cd /mnt/archive; umask 022; mkdir -p scans projects home/results
        for file in scans/page1.tif projects/report home/results/{a,b}.dat; do seq 100000 > $file; done; sync .""")
    manual.follow("stores", "store add", "store set")
    shell("scoutfs archive settings -p /mnt/archive --keep-past 90d")
    with open("agent.log", "wb") as log:
        agent = subprocess.Popen([SCOUTFS, "archive", "run", "-p", "/mnt/archive", "--catalog-interval=2s"], stdout=log, stderr=log)
    at = archived_at("/projects/report")
    manual.follow("stores", "--copies")
    manual.follow("archive", "scoutfs status")

    shell("scoutfs archive release /mnt/archive/home/results/b.dat")
    manual.follow("users", "state results", "stage results")
    archived_at("/home/results/b.dat")
    shell("cd /mnt/archive; rm home/results/b.dat projects/report; sync .")
    manual.follow("users", "deleted results")
    manual.follow("backup", "archive log", at=at)
    shell("cd /mnt/archive; cmp home/results/{a,b}.dat; cmp scans/page1.tif found/report")

    shell("mount -t tmpfs tmpfs /mnt/cold")
    manual.follow("replace-a-store", "scoutfs status", "store lose", "new /mnt/new", "scoutfs status", "verify", "store retire", "store accept")
    manual.follow("archive", "--repair")
    agent.terminate()
    agent.wait(LOOK_SECONDS)
    shell("scoutfs archive run --once -p /mnt/archive; scoutfs umount /mnt/archive; umount /mnt/cold")
    manual.follow("backup", "restore --store")
    shell("scoutfs mount -o metadev_path=/dev/vg/meta,quorum_slot_nr=0 /dev/vg/data /mnt/archive")
    manual.follow("replace-a-store", "store accept")
    shell("scoutfs archive stage -p /mnt/archive --all; seq 100000 | cmp - /mnt/archive/found/report; scoutfs umount /mnt/archive")
    if any(manual.blocks.values()):
        raise Finding(f"these examples were not run, so add them to this script: {manual.blocks}")


rehearse_privately(argparse.ArgumentParser(description=__doc__), lambda _: ["script"], rehearse)
