"""Users work on the volume with ordinary programs, and compare all that they read with the model."""
import collections
import json
import random
import shutil
import threading
import time
from pathlib import Path
from typing import Optional

from commands import HANG_SECONDS, SCOUTFS, Excuse, Finding, run
from filesteps import MIB, FileSteps, Step, expect_names
from hosts import Host
from model import File, Folder, Model, compare, contents, size_of

# A stage request waits at the high watermark. While no program needs room, that lasts until other files were unused for so long.
KEEP_SECONDS = 600
# For the pace, a step counts as if it had moved at least so much: commands and small files cost time, too.
STEP_BYTES = 4 * MIB


class User(FileSteps):
    """Adds the steps that need a home directory or the archive."""

    host: Host

    def __init__(self, name: str, host: Host, model: Model, chance: random.Random, device_bytes: int) -> None:
        super().__init__(host, model, chance)
        self.name = name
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
