"""What the volume has to contain. Contents are derived from seeds, so the model needs no disk."""
import contextlib
import itertools
import random
import threading
from typing import Iterator, NamedTuple, Optional

from commands import Finding


class Piece(NamedTuple):
    """A file consists of the piece that was written first, and of those that were appended."""

    seed: int
    size: int


File = tuple[Piece, ...]


def size_of(file: File) -> int:
    return sum(piece.size for piece in file)


def contents(file: File) -> bytes:
    return b"".join(random.Random(piece.seed).randbytes(piece.size) for piece in file)


def compare(what: object, found: bytes, expected: bytes) -> None:
    if found != expected:
        at = next((i for i, (a, b) in enumerate(zip(found, expected)) if a != b), min(len(found), len(expected)))
        raise Finding(f"{what} differs from byte {at} on: expected {len(expected)} bytes with '{expected[at:at + 16].hex()}' there,"
                      f" found {len(found)} with '{found[at:at + 16].hex()}'")


class Folder:
    """A directory in the root of the volume."""

    def __init__(self, name: str, files: dict[str, File]) -> None:
        self.name = name
        self.files = files
        # These files have had other contents under their names, so it is open which of them undelete brings.
        self.changed: set[str] = set()

    def size(self) -> int:
        return sum(map(size_of, list(self.files.values())))


class Model:
    """A folder belongs to one user at a time, and goes from host to host in this way."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.folders: list[Folder] = []
        self.taken: set[Folder] = set()
        self.numbers = itertools.count()

    def new_name(self, kind: str) -> str:
        """No name is given twice."""
        return f"{kind}{next(self.numbers)}"

    def add(self, folder: Folder) -> None:
        with self.lock:
            self.folders.append(folder)

    def remove(self, folder: Folder) -> None:
        with self.lock:
            self.folders.remove(folder)

    def size(self) -> int:
        with self.lock:
            return sum(folder.size() for folder in self.folders)

    @contextlib.contextmanager
    def take(self, chance: random.Random) -> Iterator[Optional[Folder]]:
        with self.lock:
            free = [folder for folder in self.folders if folder not in self.taken]
            chosen = chance.sample(free, min(1, len(free)))
            self.taken.update(chosen)
        yield chosen[0] if chosen else None
        with self.lock:
            self.taken.difference_update(chosen)
