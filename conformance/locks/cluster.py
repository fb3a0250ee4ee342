"""A new volume with three mounts."""
import argparse
import contextlib
import glob
import itertools
import os
import signal
import subprocess
import tempfile
from pathlib import Path
from typing import Optional

from processes import TIMEOUT_SECONDS, Finding, until

SCOUTFS = os.environ.get("SCOUTFS", str(Path(__file__).resolve().parents[2] / "scoutfs"))
MOUNTS = range(3)


def run(*words: object, cwd: object = "/") -> str:
    done = subprocess.run([str(word) for word in words], cwd=str(cwd), timeout=TIMEOUT_SECONDS, check=False, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode:
        raise Finding(f"{' '.join(done.args)}: {done.stdout}")
    return done.stdout


class Cluster:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.top = Path(tempfile.mkdtemp(prefix="locks.", dir="/var/tmp"))
        self.places = [self.top / f"m{i}" for i in MOUNTS]
        self.meta, self.data = self.top / "meta", self.top / "data"
        self.names = itertools.count()
        run("truncate", "-s", "64G", self.meta, self.data)
        run(SCOUTFS, "mkfs", *(f"-Q{i},127.0.0.1,{options.port + i}" for i in MOUNTS), self.meta, self.data)

    def mount(self, *mounts: int, more: str = "") -> None:
        """The second mount uses /dev/fuse, the others io_uring if the kernel has it."""
        java = os.environ.get("SCOUTFS_DAEMON_JAVA_OPTS", "") + " -Dscoutfs.deaths_seconds=0"
        commands = []
        for i in mounts:
            self.places[i].mkdir(exist_ok=True)
            words = [f"metadev_path={self.meta},quorum_slot_nr={i}", "transport=device" * (i == 1), self.options.o, more]
            commands.append(subprocess.Popen(
                [SCOUTFS, "mount", f"--log={self.places[i]}.log", "-o", ",".join(filter(None, words)), self.data, self.places[i]],
                env=dict(os.environ, SCOUTFS_DAEMON_JAVA_OPTS=java), stdout=subprocess.DEVNULL))
        try:
            if any([command.wait(TIMEOUT_SECONDS) for command in commands]):
                raise Finding("a mount has failed")
        finally:
            for command in commands:
                command.terminate()

    def unmount(self, *mounts: int, force: bool = False) -> None:
        commands = [subprocess.Popen([SCOUTFS, "umount", *["-f"] * force, self.places[i]]) for i in mounts]
        if any([command.wait() for command in commands]) and not force:
            raise Finding("an unmount has failed")

    def paths(self, name: str) -> list[Path]:
        """A new name, as each mount has it."""
        name = f"{next(self.names)}-{name}"
        return [place / name for place in self.places]

    def runtime(self, mount: int) -> Optional[Path]:
        for directory in map(Path, glob.glob("/run/scoutfs/f.*")):
            with contextlib.suppress(OSError):
                if (directory / "mountpoint").read_bytes().strip() == bytes(self.places[mount]) and (directory / "state").read_text().strip() == "ready":
                    return directory
        return None

    def fact(self, mount: int, name: str) -> str:
        directory = self.runtime(mount)
        with contextlib.suppress(OSError):
            return (directory / name).read_text().strip() if directory else ""
        return ""

    def leader(self) -> int:
        leaders: list[int] = []

        def find() -> bool:
            leaders[:] = [i for i in MOUNTS if self.fact(i, "quorum/is_leader") == "1"]
            return len(leaders) == 1

        until(find, "a leader")
        return leaders[0]

    def log(self, mount: int) -> str:
        return Path(f"{self.places[mount]}.log").read_text(errors="replace")

    def sync(self, mount: int) -> None:
        run("sync", self.places[mount])

    def signal(self, mount: int, number: signal.Signals) -> None:
        os.kill(int(self.fact(mount, "pid")), number)

    def restart(self, mount: int) -> None:
        run(SCOUTFS, "restart", self.places[mount])

    def crash(self, mount: int) -> None:
        """Kills a daemon, and waits for its successor."""
        self.sync(mount)
        pid = self.fact(mount, "pid")
        self.signal(mount, signal.SIGKILL)
        until(lambda: self.fact(mount, "pid") not in (pid, ""), "a successor")

    def remove_dead(self, mount: int) -> None:
        run("umount", "-i", "-l", self.places[mount])
