"""Makes the trees of 'bench/run archive' from the files of this machine."""

import itertools
import os
import sys
from collections.abc import Iterator
from pathlib import Path

USER = 1000
SMALL_BYTES = 16 << 10
MIXED_FILES, MIXED_BYTES = 8100, 410 << 20
LARGE_BYTES = 768 << 20


def sizes_below(top: Path) -> Iterator[tuple[Path, int]]:
    """Yields the files that have contents and a plain name, in the order of their names. The peers do not agree on other names."""
    for directory, directories, files in os.walk(top):
        directories.sort()
        for path in (Path(directory, name) for name in sorted(files)):
            if str(path).isascii() and str(path).isprintable() and not path.is_symlink() and path.is_file() and (size := path.stat().st_size):
                yield path.relative_to(top), size


def write(path: Path, contents: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(contents)
    os.chown(path, USER, USER)


def small(source: Path, top: Path, count: int) -> None:
    """Takes the first small files, if need be several times. Each ends with its number, so that no peer can store two of them as one."""
    found = list(itertools.islice((path for path, size in sizes_below(source) if size <= SMALL_BYTES), count))
    if not found:
        sys.exit(f"{source} has no small files")
    for number, path in zip(range(count), itertools.cycle(found)):
        write(top / str(number // len(found)) / path, (source / path).read_bytes() + b"%d" % number)


def mixed(source: Path, top: Path) -> None:
    """Takes the first small files, and larger ones from all over the source, in which nearly all bytes are."""
    found = list(sizes_below(source))
    larger = [(path, size) for path, size in found if SMALL_BYTES < size <= MIXED_BYTES // 8]
    step = max(1, sum(size for _, size in larger) // MIXED_BYTES, len(larger) * 4 // MIXED_FILES)
    taken: list[Path] = []
    room = MIXED_BYTES
    for path, size in larger[::step] + sorted(set(larger) - set(larger[::step]), key=lambda file: (-file[1], file[0])):
        if size <= room - MIXED_FILES * 3000 and len(taken) < MIXED_FILES // 3:
            taken.append(path)
            room -= size
    taken += [path for path, size in found if size <= SMALL_BYTES][: MIXED_FILES - len(taken)]
    for path in taken:
        write(top / path, (source / path).read_bytes())


def large(top: Path) -> None:
    write(top / "large", os.urandom(LARGE_BYTES))


def describe(top: Path) -> str:
    sizes = [size for _, size in sizes_below(top)]
    return f"{len(sizes):,} {'file' if len(sizes) == 1 else 'files'}, {sum(sizes) >> 20:,} MiB"
