#!/usr/bin/env python3
"""Lists, checks or extracts the files in a ScoutFS archive store, without ScoutFS. The store is only read.

It goes on after damage, and names each file that it cannot give back exactly.
The exit code is then 1. It is 2 if the work could not be begun or finished.
README describes the formats. License: Apache 2.0.
"""

import argparse
import base64
import contextlib
import datetime
import errno
import functools
import hashlib
import hmac
import importlib
import io
import itertools
import os
import re
import shutil
import signal
import sqlite3
import stat
import struct
import subprocess
import sys
import tempfile
import time
import urllib.parse
import zlib
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import IO, NamedTuple, Optional, Union

# Python 3.6 must be able to parse the whole file, or it would not get here.
if sys.hexversion < 0x03090000:
    print("recover.py needs Python 3.9 or later: install it, and run 'python3.9 recover.py', for example", file=sys.stderr)
    sys.exit(2)

PART = 4 << 20
BLOCK = 4096
INODE, ENTRIES = 1, 2
MAX_READ = 1 << 30
MAX_MOVES = 1000
KEPT_XATTRS = (b"user.", b"trusted.", b"system.posix_acl_", b"security.capability")


class Damage(Exception):
    """One object or file cannot be read."""


class Fatal(Exception):
    """Nothing can be read."""


# Malformed bytes raise these.
UNREADABLE = (Damage, struct.error, zlib.error, ValueError, LookupError, OverflowError)


def require(holds: object, otherwise: str) -> None:
    if not holds:
        raise Damage(otherwise)


def shown(text: Union[str, bytes]) -> str:
    return "".join(c if c.isprintable() and c != "\\" else "".join(f"\\x{b:02x}" for b in os.fsencode(c)) for c in os.fsdecode(text))


class Report:
    def __init__(self) -> None:
        self.problems = self.files = 0
        self.shown_at = time.monotonic()

    def problem(self, name: Union[str, bytes], why: object) -> None:
        self.problems += 1
        print(f"{shown(name)}: {shown(str(why))}", file=sys.stderr)

    def progress(self, text: str) -> None:
        if time.monotonic() - self.shown_at > 30:
            self.shown_at = time.monotonic()
            print(f"... {text}", file=sys.stderr)


CRC_TABLE = [functools.reduce(lambda crc, _: crc >> 1 ^ 0x82F63B78 * (crc & 1), range(8), byte) for byte in range(256)]


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc = CRC_TABLE[(crc ^ byte) & 0xFF] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def words(line: str) -> dict[str, str]:
    return {word.partition("=")[0]: word.partition("=")[2] for word in line.split()}


def saved_text(path: Path) -> str:
    """Reads a short text that an editor may have saved."""
    with path.open("rb") as file:
        data = file.read(1 << 16)
    return data.decode("utf-16" if data[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig", "replace")


def secret_key(file: Path, public: str) -> bytes:
    if not shutil.which("age") or not shutil.which("age-keygen"):
        raise Fatal("an encrypted store needs the programs age and age-keygen: install age")
    text = saved_text(file).upper()
    if text.startswith("AGE-ENCRYPTION.ORG/") or "BEGIN AGE ENCRYPTED FILE" in text:
        raise Fatal(f"{file} is itself encrypted with age: decrypt it with 'age -d', and give the result")
    for secret in re.findall(r"AGE-SECRET-KEY-1\w+", text):
        if subprocess.run(["age-keygen", "-y"], input=secret, capture_output=True, text=True, check=False).stdout.strip() == public:
            return str(secret).encode()
    raise Fatal(f"{file} does not have the key of this store, whose public key is {public}")


class Store:
    """Reads objects: sections 1 and 7 of README."""

    def __init__(self, top: Path, contents: Optional[Path], key: Optional[Path]) -> None:
        self.top = top.resolve()
        line = saved_text(top / "store").strip() if (top / "store").is_file() else ""
        header = re.match(r"scoutfs-archive (\d+) id=([0-9a-f]{16})", line.lower())
        if not header:
            raise Fatal(f"{top} has no file 'store' with a header: name the directory of a store, or of a copy of its bucket")
        if header[1] == "5" or words(line).get("layout") == "tape":
            raise Fatal("read the cartridges of this store with tar")
        self.version, self.id = int(header[1]), header[2]
        if self.version > 9:
            raise Fatal(f"store version {self.version} needs a later recover.py")
        elsewhere = urllib.parse.unquote_plus(words(line).get("contents", ""))
        self.contents = (contents or (Path(elsewhere) if elsewhere and not self.has_contents(top) else top)).resolve()
        if elsewhere and not self.has_contents(self.contents):
            raise Fatal(f"this store has its contents in {elsewhere}: name a directory that has them with --contents")
        public = words(line).get("key", "")
        if bool(public) != bool(key):
            raise Fatal(f"this store is encrypted: give the key {public} with --key" if public else "this store is not encrypted, so it may be forged")
        self.secret = secret_key(key, public) if key else b""
        self.opened = ""
        self.file: IO[bytes] = io.BytesIO()

    def has_contents(self, folder: Path) -> bool:
        return (folder / f"objects/store-{self.id}").exists()

    def path(self, name: str) -> Path:
        require(re.fullmatch(r"\w[\w.=-]*(/\w[\w.=-]*)*", name), f"'{name}' is no name of an object")
        return (self.contents if name.startswith(("objects/", "packs/")) else self.top) / name

    def size(self, name: str) -> int:
        """Opens an object, unless it was the last one."""
        if name != self.opened:
            self.file.close()
            self.opened = ""
            try:
                require(self.path(name).is_file(), f"{name} is missing")
                self.file = self.path(name).open("rb")
                start = self.file.read(256) if self.secret else b""
            except OSError as error:
                raise Damage(f"{name} cannot be read: {error.strerror}") from error
            if self.secret:
                self.decrypt(name, start)
            self.opened = name
        return self.file.seek(0, os.SEEK_END)

    def decrypt(self, name: str, start: bytes) -> None:
        """Replaces the open object with a temporary file. If the object is damaged, that file ends at the damage."""
        lines = start.splitlines(keepends=True)
        proof = hmac.digest(hmac.digest(self.secret, b"scoutfs origin", "sha256"), f"{self.id} {name}\n".encode() + b"".join(lines[1:3]), "sha256")
        proved = lines[3:5] == [b"-> scoutfs 1\n", base64.b64encode(proof).rstrip(b"=") + b"\n"] and b"".join(lines[5:6]).startswith(b"--- ")
        require(proved, f"{name} has a damaged header, or was not written by this store")
        if shutil.disk_usage(tempfile.gettempdir()).free < self.file.seek(0, os.SEEK_END):
            raise Fatal(f"{tempfile.gettempdir()} has no room to decrypt {name}: set TMPDIR")
        self.file.close()
        self.file = tempfile.TemporaryFile()
        subprocess.run(["age", "-d", "-i", "-", str(self.path(name))], input=self.secret + b"\n", stdout=self.file, check=False)

    def read(self, name: str, offset: int, length: int) -> bytes:
        require(0 <= offset <= offset + length <= self.size(name) and length <= MAX_READ, f"{name} is damaged or cut short")
        try:
            self.file.seek(offset)
            return self.file.read(length)
        except OSError as error:
            raise Damage(f"{name} cannot be read: {error.strerror}") from error

    def checked_lines(self, name: str) -> list[str]:
        data = self.read(name, 0, self.size(name))
        require(data[-16:] == b"crc32c %08x\n" % crc32c(data[:-16]), f"{name} is damaged")
        return data[:-16].decode().splitlines()

    def names(self, pattern: str) -> list[str]:
        top = self.contents if pattern.startswith(("objects/", "packs/")) else self.top
        return sorted(str(path.relative_to(top)) for path in top.glob(pattern))

    def states(self) -> list[tuple[int, str]]:
        """Returns the time and name of each whole state, the latest at the end. Until a migration has ended, only the former ones are complete."""
        found = []
        for name in self.names("catalog/histories/*/*") if self.version >= 9 else self.names("retired/*/catalog/states/*") + self.names("catalog/states/*"):
            state = re.fullmatch(r"(.*)/(0\d{11})-([0-9a-f]{8})(-[0-9a-f]+){2,3}", name)
            if state:
                # The volume's histories come last, and before them those that this store has written for itself.
                rank = state[1].endswith("-" + "0" * 16), state[1].endswith(self.id) or state[1] == "catalog/states"
                found.append((rank, state[1], state[3], int(state[2]), name))
        return [(seconds, name) for *_, seconds, name in sorted(found)]


class Record(NamedTuple):
    ino: int
    kind: int
    part: int
    value: bytes


def parse_records(body: bytes) -> list[Record]:
    data = io.BytesIO(body)

    def number() -> int:
        value = 0
        for shift in range(0, 64, 7):
            byte = data.read(1)[0]
            value |= (byte & 0x7F) << shift
            if byte < 0x80:
                return value
        raise Damage("a number is too long")

    count, width = number(), number()
    heads = [(number(), number(), number(), number()) for _ in range(count)]
    rows = sum(head[0] == INODE for head in heads)
    columns = data.read(width * rows)
    records, ino, row = [], 0, 0
    for kind, step, part, length in heads:
        start = columns[row::rows] if kind == INODE else b""
        ino, row = ino + step, row + (kind == INODE)
        records.append(Record(ino, kind, part, start + data.read(length - len(start))))
        require(len(records[-1].value) == length, "a record is cut short")
    return records


class Inode:
    """Section 4 of README."""

    def __init__(self, ino: int, value: bytes) -> None:
        self.ino = ino
        self.xattrs: dict[bytes, bytes] = {}
        fields, at = {}, 0
        while at < len(value):
            kind, length = struct.unpack_from("<BI", value, at)
            field = fields[kind] = value[at + 5:at + 5 + length]
            at += 5 + length
            if kind == 2:
                self.xattrs[field[1:1 + field[0]]] = field[1 + field[0]:]
        self.size, self.version, self.uid, self.gid, self.mode, self.device, *times = struct.unpack_from("<Q16xQ44x4I4xqI20xqI", fields[1])
        self.atime, self.mtime = times[0] * 10**9 + times[1], times[2] * 10**9 + times[3]
        self.target = fields.get(3, b"")
        self.runs = list(struct.iter_unpack("<QQ", fields.get(4, b"")))


class Catalog:
    """One state, in a temporary database so that its size takes no memory: sections 2 to 4 of README."""

    def __init__(self, store: Store, state: str, report: Report) -> None:
        self.store, self.report = store, report
        self.db = sqlite3.connect("")
        self.db.executescript("PRAGMA journal_mode=OFF; CREATE TABLE records (key PRIMARY KEY, value, doubtful); CREATE TABLE directories (ino UNIQUE, path)")
        # The ranges of inodes in damaged blocks. What older segments say about them may be outdated.
        self.gaps: list[tuple[int, int]] = []
        folder = state.rpartition("catalog/")[0]
        lines = store.checked_lines(state)
        require(lines[:2] == ["scoutfs-catalog-state 1", state[len(folder):]], f"{state} is damaged, or of a later format")
        for line in lines[2:]:
            segment, size = line.split()[:2]
            gaps = list(self.gaps)
            for record in self.segment(f"{folder}catalog/segments/{segment}", int(size)):
                doubtful = any(first <= record.ino <= last for first, last in gaps)
                self.db.execute("INSERT OR IGNORE INTO records VALUES (?, ?, ?)", (struct.pack(">QBQ", *record[:3]), record.value, doubtful))

    def segment(self, name: str, size: int) -> Iterator[Record]:
        try:
            end = self.store.read(name, size - 36, 36)
            _, place, level, crc, magic = struct.unpack("<Q12sII8s", end)
            require(magic == b"scoutfs\1" and crc == crc32c(end[:24]) and level < 16, "its end is damaged")
            yield from self.block(name, place, level, 0, 1 << 64)
        except UNREADABLE as error:
            self.report.problem(name, error)
            self.gaps.append((0, 1 << 64))

    def block(self, name: str, place: bytes, level: int, first: int, last: int) -> Iterator[Record]:
        try:
            offset, length = struct.unpack("<QI", place)
            self.report.progress(f"read {offset:,} bytes of {name}")
            block = self.store.read(name, offset, length)
            crc, packed, unpacked = struct.unpack_from("<III", block)
            require(crc == crc32c(struct.pack(">QQ", int(name[-16:], 16), offset) + block[4:]), f"its block at {offset} is damaged")
            records = parse_records(block[13:] if packed == unpacked else zlib.decompressobj().decompress(block[13:], MAX_READ))
        except UNREADABLE as error:
            self.report.problem(name, error)
            self.gaps.append((first, last))
            return
        if level == 0:
            yield from records
            return
        for index, record in enumerate(records, 1):
            yield from self.block(name, record.value, level - 1, record.ino, records[index].ino if index < len(records) else last)

    def value(self, ino: int, kind: int, part: int, path: bytes = b"") -> bytes:
        row = self.db.execute("SELECT value, doubtful FROM records WHERE key = ?", (struct.pack(">QBQ", ino, kind, part),)).fetchone()
        require(row, "the catalog lacks it, or some of its names")
        if row[1] and path:
            self.report.problem(path, "may be outdated, because a later segment is damaged")
        return bytes(row[0])

    def inode(self, ino: int, path: bytes = b"") -> Inode:
        return Inode(ino, self.value(ino, INODE, 0, path))

    def entries(self, ino: int, path: bytes) -> Iterator[tuple[bytes, int]]:
        for first, count in self.inode(ino).runs:
            keys = struct.pack(">QBQ", ino, ENTRIES, first), struct.pack(">QBQ", ino, ENTRIES, first + count)
            sound = 0
            for value, doubtful in self.db.execute("SELECT value, doubtful FROM records WHERE key >= ? AND key < ?", keys):
                at, sound = 0, sound + (not doubtful)
                while at < len(value):
                    child, length = struct.unpack_from("<8xQxB", value, at)
                    at += 18 + length
                    yield value[at - length:at], child
            if sound < count:
                self.report.problem(path, "some of its names are missing or outdated")

    def walk(self, wanted: bytes, target: Optional["Target"]) -> Iterator[tuple[bytes, Inode]]:
        """Yields the names on the way to a path and below it. It makes the directories, and enters none that it could not make."""
        self.db.execute("INSERT INTO directories VALUES ('1', ?)", (b"",))
        for number in itertools.count(1):
            row = self.db.execute("SELECT ino, path FROM directories WHERE rowid = ?", (number,)).fetchone()
            if not row:
                return
            self.report.progress(f"read {number:,} directories")
            with going_on(self.report, row[1] or b"/"):
                for name, ino in self.entries(int(row[0]), row[1] or b"/"):
                    path = row[1] + b"/" + name
                    if (path + b"/").startswith(wanted) or wanted.startswith(path + b"/"):
                        yield from self.visit(path, name, ino, target)

    def visit(self, path: bytes, name: bytes, ino: int, target: Optional["Target"]) -> Iterator[tuple[bytes, Inode]]:
        with going_on(self.report, path):
            require(name not in (b"", b".", b"..") and b"/" not in name and b"\0" not in name, "no file can have this name")
            inode = self.inode(ino, path)
            if stat.S_ISDIR(inode.mode):
                if target:
                    os.mkdir(target.enter(path), 0o700)
                require(self.db.execute("INSERT OR IGNORE INTO directories VALUES (?, ?)", (str(ino), path)).rowcount, "this directory has two names")
            yield path, inode


@contextlib.contextmanager
def going_on(report: Report, path: bytes) -> Iterator[None]:
    try:
        yield
    except UNREADABLE as error:
        report.problem(path, error)
    except OSError as error:
        if error.errno in (errno.ENOSPC, errno.EDQUOT, errno.EROFS):
            raise Fatal(f"cannot write {os.fsdecode(path)}: {error.strerror}") from error
        report.problem(path, error.strerror)


class Copy(NamedTuple):
    """A record. Copies sort by how near they are to the file, the nearest first."""

    versions_behind: int
    inexact: bool
    of_other_store: bool
    text: str


def copies(store: Store, inode: Inode) -> list[Copy]:
    found = []
    for name, value in inode.xattrs.items() if stat.S_ISREG(inode.mode) and inode.size else []:
        record = re.match(r"v=1 store=(\w+) object=(\d+)\.(\d+)\.\w+ size=(\d+).*", value.decode("latin-1"))
        if re.fullmatch(rb"scoutfs\.hide\.archive(\..*)?", name) and record and int(record[2]) == inode.ino and int(record[3]) <= inode.version:
            exact = (int(record[3]), int(record[4])) == (inode.version, inode.size) and not name.endswith(b".interim")
            found.append(Copy(inode.version - int(record[3]), not exact, record[1] != store.id, record[0]))
    return sorted(found)


def folder_of(name: str) -> str:
    ino = int(name.partition(".")[0])
    return f"objects/{ino >> 22 & 0xFFF:03x}/{ino >> 10 & 0xFFF:03x}/"


class Finder:
    """Finds the places of copies: sections 5 and 8 of README. The table and the indexes of the packs are read when they are first needed."""

    def __init__(self, catalog: Catalog) -> None:
        self.catalog, self.store, self.report = catalog, catalog.store, catalog.report
        self.loaded: set[str] = set()
        self.former_list = functools.lru_cache(maxsize=8)(self.read_former_list)
        self.objects = functools.lru_cache(maxsize=8)(self.store.names)

    def places(self, record: dict[str, str]) -> Iterator[tuple[str, str]]:
        """Yields the name that a copy has in this store, and its place. Only the first place may be in an object that is gone."""
        seen: set[tuple[str, str]] = set()
        for name, given in self.candidates(record):
            place = given or folder_of(name) + name
            if (name, place) not in seen and (self.store.path(place.partition("@")[0]).exists() or not seen and record["store"] == self.store.id):
                seen.add((name, place))
                yield name, place

    def candidates(self, record: dict[str, str]) -> Iterator[tuple[str, str]]:
        name, own = record["object"], record
        if record["store"] != self.store.id:
            own = words(self.former_list(f"retired/{record['store']}/places/{int(name.partition('.')[0]) >> 10:016x}").get(name, ""))
        place = own.get("in", "")
        for _ in range(MAX_MOVES if own else 0):
            yield own["object"], place
            pack, _at, where = place.partition("@")
            place = self.former_list(f"moved/{pack}").get(where.partition("+")[0], "") if where else ""
            if not place:
                break
        yield from self.look_up("listed", self.table_rows, name)
        yield from ((name, other) for other in self.objects(folder_of(name) + "*") if other.startswith(folder_of(name) + name[:-64]))
        yield from self.look_up("packed", self.index_rows, name)

    def look_up(self, kind: str, rows: Callable[[], Iterator[list[str]]], name: str) -> list[tuple[str, str]]:
        db = self.catalog.db
        if kind not in self.loaded:
            self.loaded.add(kind)
            db.execute(f"CREATE TABLE {kind} (name, own_name, place)")
            db.executemany(f"INSERT INTO {kind} VALUES (?, ?, ?)", rows())
            db.execute(f"CREATE INDEX {kind}_names ON {kind} (name)")
        return db.execute(f"SELECT own_name, place FROM {kind} WHERE name = ? ORDER BY rowid DESC", (name,)).fetchall()

    def table_rows(self) -> Iterator[list[str]]:
        for name in self.store.names("table/*-*"):
            with going_on(self.report, os.fsencode(name)):
                for record in self.catalog.segment(name, self.store.size(name)):
                    yield (record.value.decode().split() + ["", ""])[:3]

    def index_rows(self) -> Iterator[list[str]]:
        for pack in self.store.names("packs/*/*"):
            self.report.progress(f"read the indexes up to {pack}")
            for name in f"tables/{pack}", pack:
                with contextlib.suppress(*UNREADABLE):
                    end = self.store.size(name) - 48
                    count, digest = struct.unpack("<8xQ32s", self.store.read(name, end, 48))
                    index = self.store.read(name, end - 64 * count, 64 * count)
                    require(hashlib.sha256(index).digest() == digest, "its index is damaged")
                    for ino, version, offset, length, own in struct.iter_unpack("<4Q32s", index):
                        yield [f"{ino}.{version}.{own.hex()}"] * 2 + [f"{pack}@{offset}+{length}"]
                    break

    def read_former_list(self, name: str) -> dict[str, str]:
        with going_on(self.report, os.fsencode(name)):
            if self.store.path(name).exists() and name.startswith("moved/"):
                return dict(re.findall(r"(?m)^(\d+) (\w[\w./-]*@\d+\+\d+)$", self.store.read(name, 0, self.store.size(name)).decode("latin-1")))
            if self.store.path(name).exists():
                return {line.split()[1]: line for line in self.store.checked_lines(name)}
        return {}


def parts(store: Store, own_name: str, place: str, size: int) -> Iterator[tuple[int, Optional[bytes]]]:
    """Yields the offset in the file and the bytes of each stored part, or None if it is damaged: section 6 of README."""
    name, _, where = place.partition("@")
    start, length = map(int, where.split("+")) if where else (0, store.size(name))
    end = start + length
    stored, magic = struct.unpack("<Q8s", store.read(name, end - 48, 16))
    entry = {b"SCOUTAR2": 40, b"SCOUTAR3": 48}.get(magic, 32)
    count = -(-size // PART) if entry == 32 else min(stored, size // PART + 1)
    table_bytes = count * entry + (40 if entry == 32 else 48)
    table = store.read(name, end - table_bytes, table_bytes)
    require(hashlib.sha256(table).hexdigest() == own_name[-64:], f"its table in {name} is damaged")
    at = start
    for index in range(count):
        row = table[index * entry:(index + 1) * entry]
        number, digest = (index, row) if entry == 32 else struct.unpack_from("<Q32s", row)
        whole = min(PART, size - number * PART)
        data = store.read(name, at, start + int.from_bytes(row[40:], "little") - at if entry == 48 else whole)
        at += len(data)
        if len(data) < whole:
            bits, blocks = int.from_bytes(data[-128:], "little"), io.BytesIO(data[:-128])
            data = b"".join(blocks.read(BLOCK) if bits >> block & 1 else bytes(BLOCK) for block in range(PART // BLOCK))[:whole]
        yield number * PART, data if hashlib.sha256(data).digest() == digest else None


def read_copy(stored: Iterator[tuple[int, Optional[bytes]]], record: dict[str, str], out: Optional[IO[bytes]]) -> None:
    """Checks a copy, and writes its sound parts. Blocks of zeros become holes."""
    size, total, hashed, damaged = int(record["size"]), hashlib.sha256(), 0, 0
    for index, (offset, data) in enumerate(itertools.chain(stored, [(size, b"")])):
        if out and not index:
            out.truncate(0)
        if data is None:
            damaged += 1
            continue
        if "sha256" in record:
            for at in range(hashed, offset, PART):
                total.update(bytes(min(PART, offset - at)))
            total.update(data)
            hashed = offset + len(data)
        step = BLOCK if bytes(BLOCK) in data else PART
        for at in range(0, len(data), step):
            if out and data[at:at + step] != bytes(BLOCK):
                out.seek(offset + at)
                out.write(data[at:at + step])
    if out:
        out.truncate(size)
    require(not damaged, f"{damaged} of its parts of 4 MiB are damaged")
    require(record.get("sha256", total.hexdigest()) == total.hexdigest(), "its copy does not have the SHA-256 of the file")


def read_file(finder: Finder, inode: Inode, out: Optional[IO[bytes]]) -> str:
    """Reads the best sound copy. Returns what is wrong with it, if it is not exact."""
    found = copies(finder.store, inode)
    why = f"its contents are only in the store {words(found[0].text)['store']}" if found and not found[0].inexact else "it was not archived yet in this state"
    for copy in found:
        record = words(copy.text)
        for own_name, place in finder.places(record):
            try:
                read_copy(parts(finder.store, own_name, place, int(record["size"])), record, out)
            except UNREADABLE as error:
                why = str(error)
                continue
            if not copy.inexact:
                return ""
            seconds, nanos = record["mtime"].split(".")
            inode.mtime = int(seconds) * 10**9 + int(nanos)
            return f"has earlier or interim contents: {why}"
    raise Damage(why)


class Target:
    """The new directory. It is private while it is filled, and each directory in it is made by this program, so no name leads outside."""

    def __init__(self, top: Path) -> None:
        top.mkdir(0o700, exist_ok=True)
        if any(entry.name != "lost+found" for entry in top.iterdir()) or top.stat().st_uid != os.geteuid():
            raise Fatal(f"{top} is not empty, or belongs to another user: name a new directory")
        top.chmod(0o700)
        self.top = os.open(top, os.O_RDONLY)

    def enter(self, path: bytes) -> bytes:
        """Goes into the directory of a path and returns its last name, because the whole path may be too long for the system."""
        *directories, name = path.split(b"/")[1:]
        os.fchdir(self.top)
        for directory in directories:
            os.chdir(directory)
        return name

    def make(self, finder: Finder, path: bytes, inode: Inode) -> str:
        """Makes anything but a directory. A regular file gets its name only when it is complete."""
        name, remark = self.enter(path), ""
        require(not os.path.lexists(name), "this name is taken; the file system may ignore letter case")
        if stat.S_ISLNK(inode.mode):
            os.symlink(inode.target, name)
        elif not stat.S_ISREG(inode.mode):
            os.mknod(name, inode.mode, os.makedev(inode.device >> 20, inode.device & 0xFFFFF))
        else:
            partial = name[:200] + b".incomplete-%d" % inode.ino
            try:
                with open(partial, "xb") as out:
                    remark = read_file(finder, inode, out) if inode.size else ""
            except Damage as error:
                if os.stat(partial).st_blocks:
                    raise Damage(f"{error}; the rest is in {os.fsdecode(partial)}") from error
                os.unlink(partial)
                raise
            os.rename(partial, name)
        return remark

    def link(self, first: bytes, path: bytes) -> None:
        name = self.enter(first)
        directory = os.open(".", os.O_RDONLY)
        try:
            os.link(name, self.enter(path), src_dir_fd=directory, follow_symlinks=False)
        finally:
            os.close(directory)

    def set_attributes(self, path: bytes, inode: Inode) -> None:
        name, root = self.enter(path), os.geteuid() == 0
        os.utime(name, ns=(inode.atime, inode.mtime), follow_symlinks=False)
        if root:
            os.chown(name, inode.uid, inode.gid, follow_symlinks=False)
        try:
            # An ACL comes late, because it may take away the right to set the others.
            for key, value in sorted(inode.xattrs.items(), reverse=True):
                if key.startswith(KEPT_XATTRS) and (root or key.startswith((b"user.", b"system."))):
                    require(hasattr(os, "setxattr"), "this system cannot set its extended attributes")
                    os.setxattr(name, key, value, follow_symlinks=False)
        except OSError as error:
            raise Damage(f"stays private, since an extended attribute or ACL cannot be set: {error.strerror}") from error
        if not stat.S_ISLNK(inode.mode):
            os.chmod(name, inode.mode & (0o7777 if root else 0o1777))

    def sync(self) -> None:
        """Makes all files durable. syncfs does not reach every FUSE daemon, but that of ScoutFS commits everything for an fsync."""
        try:
            ctypes = importlib.import_module("ctypes")
            if ctypes.CDLL(None, use_errno=True).syncfs(self.top):
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        except (ImportError, AttributeError):
            os.sync()
        try:
            os.fsync(self.top)
        except OSError as error:
            if error.errno != errno.EINVAL:
                raise


def recover(catalog: Catalog, wanted: bytes, target: Optional[Target]) -> None:
    """Reads the files in the order of the store, so that each pack is opened once."""
    finder, report, db = Finder(catalog), catalog.report, catalog.db
    db.execute("CREATE TABLE files (place, ino, path)")
    for path, inode in catalog.walk(wanted, target):
        if not stat.S_ISDIR(inode.mode):
            with going_on(report, path):
                place = next((place for copy in copies(catalog.store, inode) for _, place in finder.places(words(copy.text))), "")
                db.execute("INSERT INTO files VALUES (?, ?, ?)", (place.partition("@")[0], f"{inode.ino:020}", path))
    made, first, remark = "", b"", ""
    for ino, path in db.execute("SELECT ino, path FROM files ORDER BY place, ino"):
        report.progress(f"read {report.files:,} files")
        with going_on(report, path):
            inode = catalog.inode(int(ino))
            if ino != made:
                has_contents = stat.S_ISREG(inode.mode) and inode.size
                remark = target.make(finder, path, inode) if target else read_file(finder, inode, None) if has_contents else ""
                made, first = ino, path
            elif target:
                target.link(first, path)
            report.files += 1
            if remark:
                report.problem(path, remark)
            if target and path == first:
                target.set_attributes(path, inode)
    if target:
        for ino, path in db.execute("SELECT ino, path FROM directories WHERE rowid > 1 ORDER BY rowid DESC"):
            with going_on(report, path):
                target.set_attributes(path, catalog.inode(int(ino)))
        try:
            target.sync()
        except OSError as error:
            raise Fatal(f"cannot sync the extracted files, so they may be lost: {error.strerror}") from error


def moment(text: str) -> float:
    if text.startswith("@"):
        return int(text[1:])
    return datetime.datetime.fromisoformat(text + " 23:59:59" if len(text) == 10 else text.upper().replace("Z", "+00:00")).timestamp()


def local_time(seconds: int) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(seconds)) if abs(seconds) < 1 << 40 else f"@{seconds}"


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("store", type=Path, help="the directory of the store")
    parser.add_argument("command", choices=["states", "list", "check", "extract"], help="check reads all contents like extract, and writes none")
    parser.add_argument("into", type=Path, nargs="?", help="the new directory for extract")
    parser.add_argument("--at", type=moment, metavar="TIME", help="use the last state up to a time, such as '2026-03-01 18:30'; default: the latest")
    parser.add_argument("--state", metavar="NAME", help="use this state, as the command states names it")
    parser.add_argument("--path", default="/", help="only this file or directory, by its path from the root of the volume")
    parser.add_argument("--key", type=Path, metavar="FILE", help="the key of an encrypted store")
    parser.add_argument("--contents", type=Path, metavar="DIR", help="where objects/ and packs/ are, if the store keeps them apart")
    options = parser.parse_intermixed_args()
    if (options.command == "extract") != bool(options.into):
        parser.error("extract takes a new directory, and the other commands take none")
    return options


def run(options: argparse.Namespace, report: Report) -> None:
    store = Store(options.store, options.contents, options.key)
    states = store.states()
    if options.at is not None:
        states = sorted((state for state in states if state[0] <= options.at), key=lambda state: state[0])
    if not states and not options.state:
        raise Fatal("the store has no state" + (", so it knows no names" if options.at is None else " up to that time"))
    if options.command == "states":
        for seconds, name in states:
            print(local_time(seconds), name)
        return
    catalog = Catalog(store, options.state or states[-1][1], report)
    wanted, ino = b"/", 1
    for step in filter(None, os.fsencode(options.path).split(b"/")):
        ino = next((child for entry, child in catalog.entries(ino, wanted) if entry == step), 0)
        require(ino, f"this state has no {options.path}")
        wanted += step + b"/"
    if options.command == "list":
        for path, inode in catalog.walk(wanted, None):
            print(f"{stat.filemode(inode.mode & 0xFFFF)} {inode.uid:5} {inode.gid:5} {inode.size:12} {local_time(inode.mtime // 10**9)} {shown(path)}")
        return
    recover(catalog, wanted, Target(options.into) if options.into else None)
    print(f"{options.command}ed {report.files:,} files of the state {options.state or local_time(states[-1][0])}; {report.problems:,} problems")


def main() -> int:
    options, report = parse_options(), Report()
    os.umask(0o077)
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    try:
        run(options, report)
        return 1 if report.problems else 0
    except BrokenPipeError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    except (Fatal, OSError) as error:
        report.problem("recover.py", error)
    except sqlite3.Error as error:
        report.problem("recover.py", f"cannot keep the state in a temporary file, so set TMPDIR: {error}")
    except UNREADABLE as error:
        report.problem("recover.py", f"{error}; 'states' lists the states, and --state chooses another")
    return 2


if __name__ == "__main__":
    sys.exit(main())
