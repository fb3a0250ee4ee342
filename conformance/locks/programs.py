"""SQLite and git on several mounts at once."""
import contextlib
import sqlite3
from pathlib import Path

from cluster import MOUNTS, Cluster, run
from processes import SHARED, TIMEOUT_SECONDS, Process, expect, lock, opener

GIT = ("git", "-c", "user.name=test", "-c", "user.email=test@localhost")
connections: list[sqlite3.Connection] = []


def connect(path: Path, journal: str) -> None:
    connections.append(sqlite3.connect(path, timeout=TIMEOUT_SECONDS, isolation_level=None))
    query(f"pragma journal_mode = {journal}")
    query("pragma auto_vacuum = full")
    query("create table if not exists rows (number integer, filling blob)")
    query("create unique index if not exists numbers on rows (number)")


def disconnect() -> None:
    connections.pop().close()


def query(text: str) -> list[tuple[object, ...]]:
    return connections[-1].execute(text).fetchall()


def insert(turns: int, stop: Path) -> int:
    """Each row has the next number. The file grows and shrinks."""
    done = 0
    while done < turns or not stop.exists():
        query("begin immediate")
        query("insert into rows select count(*) + 1, randomblob(9000) from rows")
        if done % 5 == 4:
            query("update rows set filling = null where filling is not null")
        query("commit")
        done += 1
    return done


class Database:
    def __init__(self, cluster: Cluster, mounts: list[int], journal: str) -> None:
        self.paths = cluster.paths("database")
        self.processes = [Process() for _ in mounts]
        for process, mount in zip(self.processes, mounts):
            process(connect, self.paths[mount], journal)

    def start(self, turns: int, stop: Path) -> None:
        for process in self.processes:
            process.start(insert, turns, stop)

    def check(self) -> None:
        total = sum(process.result() for process in self.processes)
        for process in self.processes:
            expect(process(query, "pragma integrity_check"), [("ok",)], "the integrity of the database")
            expect(process(query, "select count(*), max(number) from rows"), [(total, total)], "the rows")


def commit(repository: Path, turns: int, stop: Path) -> int:
    """git has lock files of its own, and gives up if one exists. So its users take turns by flock(1)."""
    done = 0
    while done < turns or not stop.exists():
        run("flock", ".git/description", "sh", "-ec", 'echo line >> file; "$@" add file; "$@" commit -qm next', "sh", *GIT, cwd=repository)
        done += 1
    return done


class Repository:
    def __init__(self, cluster: Cluster, mounts: list[int]) -> None:
        paths = cluster.paths("repository")
        self.paths = [paths[mount] for mount in mounts]
        run("git", "init", "-q", "--template=", self.paths[0])
        self.processes = [Process() for _ in mounts]

    def start(self, turns: int, stop: Path) -> None:
        for process, path in zip(self.processes, self.paths):
            process.start(commit, path, 1 + turns // 10, stop)

    def check(self) -> None:
        total = sum(process.result() for process in self.processes)
        for path in self.paths:
            run("git", "fsck", "--full", cwd=path)
            expect(int(run("git", "rev-list", "--count", "HEAD", cwd=path)), total, "the commits")
            expect(run("git", "show", "HEAD:file", cwd=path), "line\n" * total, "the committed file")


def sqlite(cluster: Cluster) -> None:
    for journal in ("delete", "truncate"):
        database = Database(cluster, list(MOUNTS), journal)
        database.start(cluster.options.turns, cluster.top)
        database.check()


def git(cluster: Cluster) -> None:
    repository = Repository(cluster, list(MOUNTS))
    repository.start(cluster.options.turns, cluster.top)
    repository.check()


def visit(path: Path, writes: bool, turns: int) -> int:
    """Short connections and frequent checkpoints. Returns the rows that it has added."""
    added = 0
    for turn in range(turns):
        connect(path, "wal")
        query(f"pragma wal_autocheckpoint = {(5, 5000)[turn % 2]}")
        query("pragma synchronous = normal")
        for _ in range(3):
            if writes:
                added += insert(1, path)
            count, last = query("select count(*), coalesce(max(number), 0) from rows")[0]
            expect(count, last, "the rows that a reader sees")
        if turn % 4 == 3:
            expect(query("pragma integrity_check"), [("ok",)], "the integrity of the database")
            query(f"pragma wal_checkpoint({('passive', 'truncate')[writes]})")
        disconnect()
    return added


def try_to_read(path: Path) -> str:
    try:
        with contextlib.closing(sqlite3.connect(path)) as connection:
            return str(connection.execute("select count(*) from rows").fetchone()[0])
    except sqlite3.Error as error:
        return str(error)


def wal(cluster: Cluster) -> None:
    """Several processes of one host may use it, and then those of the next."""
    paths = cluster.paths("database")
    total = 0
    for mount, other in ((0, 1), (1, 2)):
        first = Process()
        first(connect, paths[mount], "wal")
        expect(Process()(try_to_read, paths[other]), "disk I/O error", "a second host")
        expect("SQLite database in WAL mode" in cluster.log(other), True, "a line in its log")
        first(disconnect)
        visitors = [(Process(), writes) for writes in (True, True, False)]
        for process, writes in visitors:
            process.start(visit, paths[mount], writes, cluster.options.turns)
        total += sum(process.result() for process, _ in visitors)
        expect(Process()(try_to_read, paths[other]), str(total), "the rows, when the first host is done")
    # What follows if both hosts have tested the byte before either has locked it.
    for name, result in (("late-shm", "EAGAIN"), ("other", "ok")):
        both = [opener(path) for path in cluster.paths(name)[:2]]
        expect([process(lock, fd, "posix", SHARED, False, 128, 1) for process, fd in both], ["ok", result], f"byte 128 of {name}")
