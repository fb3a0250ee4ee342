"""What a user does to files with ordinary programs, on any host. All that is read is compared with the model."""
import random
from pathlib import Path
from typing import Callable, Iterable, Protocol

from commands import Finding, run
from model import File, Folder, Model, Piece, compare, contents, size_of

MIB = 1 << 20

Step = Callable[[Folder], int]


class Workplace(Protocol):
    """A host, with the directory that has the folders of the model."""

    path: Path

    def run(self, *words: object, stdin: bytes = b"", killable: bool = False) -> bytes:
        ...


def expect_names(directory: Path, names: Iterable[str], runner: Callable[..., bytes] = run) -> None:
    found, expected = set(runner("ls", "-A", directory).decode().split()), set(names)
    if found != expected:
        raise Finding(f"{directory} lacks {sorted(expected - found)}, and has {sorted(found - expected)} beyond the model")


def read_with_cat(host: Workplace, folder: Folder) -> None:
    path = host.path / folder.name
    expect_names(path, folder.files, host.run)
    found = host.run("env", "-C", path, "cat", *folder.files, killable=True)
    at = 0
    for name, file in folder.files.items():
        compare(path / name, found[at:at + size_of(file)], contents(file))
        at += size_of(file)
    compare(f"what follows the files of {path}", found[at:], b"")


class FileSteps:
    """Each step returns how many bytes it has moved."""

    def __init__(self, host: Workplace, model: Model, chance: random.Random) -> None:
        self.host = host
        self.model = model
        self.chance = chance

    def path(self, folder: Folder, name: str = "") -> Path:
        return self.host.path / folder.name / name

    def new_file(self, most_bytes: int) -> File:
        return (Piece(self.chance.getrandbits(64), self.chance.randint(1, most_bytes)),)

    def copy(self, folder: Folder) -> int:
        copy = Folder(self.model.new_name("d"), dict(folder.files))
        self.host.run("cp", "-rT", self.path(folder), self.path(copy), killable=True)
        self.model.add(copy)
        return 2 * copy.size()

    def append(self, folder: Folder) -> int:
        name, more = self.chance.choice(list(folder.files)), self.new_file(256 << 10)
        self.host.run("sh", "-c", 'cat >> "$0"', self.path(folder, name), stdin=contents(more))
        folder.files[name] += more
        folder.changed.add(name)
        return size_of(more)

    def overwrite(self, folder: Folder) -> int:
        name, file = self.chance.choice(list(folder.files)), self.new_file(2 * MIB)
        self.host.run("sh", "-c", 'exec cat > "$0"', self.path(folder, name), stdin=contents(file), killable=True)
        folder.files[name] = file
        folder.changed.add(name)
        return size_of(file)

    def move(self, folder: Folder) -> int:
        """Renames the folder, and moves one of its files into another one."""
        before = self.path(folder)
        folder.name = self.model.new_name("d")
        self.host.run("mv", before, self.path(folder))
        with self.model.take(self.chance) as other:
            if other and len(folder.files) > 1:
                name, new_name = self.chance.choice(list(folder.files)), self.model.new_name("f")
                self.host.run("mv", self.path(folder, name), self.path(other, new_name))
                other.files[new_name] = folder.files.pop(name)
        return 0

    def remove(self, folder: Folder) -> int:
        self.host.run("rm", "-r", self.path(folder))
        self.model.remove(folder)
        return 0

    def cat(self, folder: Folder) -> int:
        read_with_cat(self.host, folder)
        return folder.size()

    def cmp(self, folder: Folder) -> int:
        for name, file in folder.files.items():
            self.host.run("sh", "-c", 'exec cmp - "$0" >&2', self.path(folder, name), stdin=contents(file), killable=True)
        return folder.size()
