"""The volume of 'bench/run archive', with its stores and its agent."""

import contextlib
import os
import subprocess
from pathlib import Path

from archive_steps import Options, names, run, running

SCOUTFS = os.environ["SCOUTFS"]
# The daily verification would begin after ten minutes, and read all earlier rounds amid a step.
NO_UPKEEP = "-Dscoutfs.upkeep_ms=86400000"


def devices(top: Path, name: str) -> list[Path]:
    pair = [top / f"{name}.meta", top / f"{name}.data"]
    run("truncate", "-s", "64G", *pair)
    return pair


class Volume:
    """It is mounted when it is created."""

    def __init__(self, top: Path) -> None:
        self.top, self.mount = top.resolve(), top.resolve() / "mnt"
        self.mount.mkdir(parents=True)
        self.meta, self.data = devices(self.top, "volume")
        self.stores: list[str] = []
        run(SCOUTFS, "mkfs", "-Q", "0,127.0.0.1,42000", self.meta, self.data)
        before = set(Path("/proc").glob("[0-9]*"))
        run(SCOUTFS, "mount", "-o", f"metadev_path={self.meta},quorum_slot_nr=0", "--log", "daemon.log", self.data, self.mount)
        names.update({int(process.name): "daemon" for process in set(Path("/proc").glob("[0-9]*")) - before})

    def archive(self, *words: object) -> list[object]:
        return [SCOUTFS, "archive", *words, "-p", self.mount]

    def add_stores(self, options: Options, place: str, *words: object) -> None:
        key = self.top / "key"
        if options.encrypted:
            run("age-keygen", "-o", key)
            os.environ["SCOUTFS_KEYS"] = str(key)
        run(*self.archive("settings", "--min-copies=1", "--settle=0"))
        for number in range(options.stores):
            self.stores.append(f"{place}/{number}")
            run(*self.archive("store", "add", f"s{number}", self.stores[-1], *words, *["--key", key] * options.encrypted))
            if options.encrypted:
                run(*self.archive("store", "set", f"s{number}", "--key-copy", "-"), given=key.read_bytes())

    def agent(self) -> contextlib.AbstractContextManager[subprocess.Popen[bytes]]:
        options = " ".join([NO_UPKEEP, os.environ.get("SCOUTFS_JAVA_OPTS", ""), os.environ.get("BENCH_AGENT_OPTS", "")])
        return running("agent", self.top / "agent.log", b"this agent archives", *self.archive("run"), SCOUTFS_JAVA_OPTS=options)

    def unmount(self) -> None:
        run(SCOUTFS, "umount", self.mount)
