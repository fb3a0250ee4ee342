"""Users work on the volume with ordinary programs, and compare all that they read with the model."""
import collections
import json
import random
import shutil
import threading
import time
from pathlib import Path
from typing import Callable, Iterable, Optional

from commands import HANG_SECONDS, SCOUTFS, Excuse, Finding, run
from hosts import Host
from model import File, Folder, Model, Piece, compare, contents, size_of

MIB = 1 << 20
# A stage request waits at the high watermark. While no program needs room, that lasts until other files were unused for so long.
KEEP_SECONDS = 600
# For the pace, a step counts as if it had moved at least so much: commands and small files cost time, too.
STEP_BYTES = 4 * MIB

Step = Callable[[Folder], int]


def expect_names(directory: Path, names: Iterable[str]) -> None:
    found, expected = set(run("ls", "-A", directory).decode().split()), set(names)
    if found != expected:
        raise Finding(f"{directory} lacks {sorted(expected - found)}, and has {sorted(found - expected)} beyond the model")


def read_with_cat(host: Host, folder: Folder) -> None:
    path = host.path / folder.name
    expect_names(path, folder.files)
    found = run("env", "-C", path, "cat", *folder.files, killable=True)
    at = 0
    for name, file in folder.files.items():
        compare(path / name, found[at:at + size_of(file)], contents(file))
        at += size_of(file)
    compare(f"what follows the files of {path}", found[at:], b"")


class User:
    """Each step returns how many bytes it has moved."""

    def __init__(self, name: str, host: Host, model: Model, chance: random.Random, device_bytes: int) -> None:
        self.name = name
        self.host = host
        self.model = model
        self.chance = chance
        self.device_bytes = device_bytes
        self.home = Path(name).absolute()
        self.steps: collections.Counter[str] = collections.Counter()
        # For each step, this has its end, its bytes and its seconds.
        self.work: list[tuple[float, int, float]] = []
        # Prune has to keep the past from this moment on.
        self.needs_past_since: Optional[float] = None

    def live(self, stop: threading.Event, bytes_per_second: float) -> None:
        """The steps come in shuffled rounds, so that no kind stays away for long."""
        steps: list[Step] = []
        while not stop.is_set():
            steps = steps or self.chance.sample(self.round(), len(self.round()))
            with self.host.working(), self.model.take(self.chance) as folder:
                start, size = time.monotonic(), self.model.size()
                filling = size < self.device_bytes
                if not folder or filling:
                    name, moved = "write", self.write()
                else:
                    step = self.remove if size > 3 * self.device_bytes else steps.pop()
                    name, moved = step.__name__, step(folder)
            seconds = time.monotonic() - start
            self.steps[name] += 1
            self.work.append((start + seconds, moved, seconds))
            stop.wait(0 if filling else max(moved, STEP_BYTES) / bytes_per_second - seconds)

    def round(self) -> list[Step]:
        """The commands of the archive come less often, since each of them starts a JVM."""
        ordinary: list[Step] = [
            self.write, self.write, self.write, self.copy, self.append, self.overwrite, self.move, self.remove, self.cat, self.cmp, self.fetch]
        return [*ordinary, *ordinary, self.stage, self.release, self.undelete]

    def path(self, folder: Folder, name: str = "") -> Path:
        return self.host.path / folder.name / name

    def new_file(self, most_bytes: int) -> File:
        return (Piece(self.chance.getrandbits(64), self.chance.randint(1, most_bytes)),)

    def at_home(self, files: dict[str, File]) -> Path:
        """Returns the user's directory outside of the volume, which then has just these files."""
        shutil.rmtree(self.home, ignore_errors=True)
        self.home.mkdir()
        for name, file in files.items():
            (self.home / name).write_bytes(contents(file))
        return self.home

    def write(self, _: Optional[Folder] = None) -> int:
        """The largest files of all users fit the device together, since a file is not released while it is written."""
        count, most_bytes = self.chance.choice(((40, 64 << 10), (8, 2 * MIB), (2, self.device_bytes // 12)))
        folder = Folder(self.model.new_name("d"), {self.model.new_name("f"): self.new_file(most_bytes) for _ in range(count)})
        source, target = self.at_home(folder.files), self.path(folder)
        program = self.chance.choice(("cp", "rsync", "tar"))
        if program == "cp":
            run("cp", "-rT", source, target, killable=True)
        elif program == "rsync":
            run("rsync", "-a", f"{source}/", target)
        else:
            run("mkdir", target)
            run("tar", "-xC", target, stdin=run("tar", "-cC", source, "."), killable=True)
        self.model.add(folder)
        return folder.size()

    def copy(self, folder: Folder) -> int:
        copy = Folder(self.model.new_name("d"), dict(folder.files))
        run("cp", "-rT", self.path(folder), self.path(copy), killable=True)
        self.model.add(copy)
        return 2 * copy.size()

    def append(self, folder: Folder) -> int:
        name, more = self.chance.choice(list(folder.files)), self.new_file(256 << 10)
        run("sh", "-c", 'cat >> "$0"', self.path(folder, name), stdin=contents(more))
        folder.files[name] += more
        folder.changed.add(name)
        return size_of(more)

    def overwrite(self, folder: Folder) -> int:
        name, file = self.chance.choice(list(folder.files)), self.new_file(2 * MIB)
        run("cp", self.at_home({name: file}) / name, self.path(folder, name), killable=True)
        folder.files[name] = file
        folder.changed.add(name)
        return size_of(file)

    def move(self, folder: Folder) -> int:
        """Renames the folder, and moves one of its files into another one."""
        before = self.path(folder)
        folder.name = self.model.new_name("d")
        run("mv", before, self.path(folder))
        with self.model.take(self.chance) as other:
            if other and len(folder.files) > 1:
                name, new_name = self.chance.choice(list(folder.files)), self.model.new_name("f")
                run("mv", self.path(folder, name), self.path(other, new_name))
                other.files[new_name] = folder.files.pop(name)
        return 0

    def remove(self, folder: Folder) -> int:
        run("rm", "-r", self.path(folder))
        self.model.remove(folder)
        return 0

    def cat(self, folder: Folder) -> int:
        read_with_cat(self.host, folder)
        return folder.size()

    def cmp(self, folder: Folder) -> int:
        for name, file in folder.files.items():
            run("sh", "-c", 'exec cmp - "$0" >&2', self.path(folder, name), stdin=contents(file), killable=True)
        return folder.size()

    def fetch(self, folder: Folder) -> int:
        run("rsync", "-a", f"{self.path(folder)}/", self.at_home({}))
        expect_names(self.home, folder.files)
        for name, file in folder.files.items():
            compare(self.path(folder, name), (self.home / name).read_bytes(), contents(file))
        return folder.size()

    def stage(self, folder: Folder) -> int:
        return self.request("stage", folder)

    def release(self, folder: Folder) -> int:
        return self.request("release", folder)

    def request(self, kind: str, folder: Folder) -> int:
        run(SCOUTFS, "archive", kind, *["--no-wait"] * self.chance.randint(0, 1), self.path(folder), killable=True, seconds=HANG_SECONDS + KEEP_SECONDS)
        return 0

    def undelete(self, folder: Folder) -> int:
        """Removes a file that the catalog has with its contents, reads the other files, and gets the first one back."""
        name = self.chance.choice(list(folder.files))
        path = self.path(folder, name)
        no_agent = Excuse(self.host.agent_outage, "no archive agent runs on this host")
        if name in folder.changed or not self.is_in_catalog(path, no_agent):
            return 0
        self.needs_past_since = time.monotonic()
        run("rm", path)
        file = folder.files.pop(name)
        moved = self.cmp(folder)
        run(SCOUTFS, "archive", "undelete", path, excuse=no_agent)
        self.needs_past_since = None
        folder.files[name] = file
        compare(path, run("cat", path), contents(file))
        self.steps["undeleted files"] += 1
        return moved + size_of(file)

    def is_in_catalog(self, path: Path, no_agent: Excuse) -> bool:
        """'archive log' fails for a path that no state has yet."""
        try:
            last = json.loads(run(SCOUTFS, "archive", "log", "--json", path, excuse=no_agent).splitlines()[-1])
        except Finding as e:
            if "the archive has no file of yours" in str(e):
                return False
            raise
        return bool(last.get("archived")) and last["ino"] == int(run("stat", "-c", "%i", path))
