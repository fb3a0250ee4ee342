"""Locks while daemons are restarted, crash and die."""
import os
import signal
from typing import Callable, Union

from cluster import MOUNTS, Cluster
from processes import KINDS, UNLOCK, expect, holder, lock, opener, until, wait_for
from programs import Database, Repository
from turns import Counter, File


class Queues:
    """For each kind of lock a holder on one mount, and a waiter on another."""

    def __init__(self, cluster: Cluster, holding: int, waiting: int) -> None:
        self.queues = []
        for kind in KINDS:
            paths = cluster.paths(kind)
            self.queues.append((kind, holder(paths[holding], kind), opener(paths[waiting]), opener(paths[waiting])))
        for kind, _, (waiter, fd), _ in self.queues:
            waiter.start_waiting(wait_for, fd, kind)

    def expect_held(self, when: str) -> None:
        for kind, _, (waiter, _), (other, fd) in self.queues:
            expect(other(lock, fd, kind), "EAGAIN", f"{kind} {when}")
            waiter.expect_waiting()

    def expect_waiting(self) -> None:
        for _, _, (waiter, _), _ in self.queues:
            waiter.expect_waiting()

    def close(self) -> None:
        for _, (process, fd), _, _ in self.queues:
            process(os.close, fd)

    def expect_taken(self) -> None:
        for kind, _, (waiter, fd), _ in self.queues:
            expect(waiter.result(), "ok", f"the wait for {kind}")
            waiter(lock, fd, kind, UNLOCK)


class Load:
    """Counters, SQLite and git, until the end of a with statement."""

    def __init__(self, cluster: Cluster, mounts: list[int]) -> None:
        self.stop = cluster.top / cluster.paths("stop")[0].name
        self.parts: list[Union[Counter, Database, Repository]] = [
            *(Counter(cluster, mounts, kind, style) for kind, style in zip(KINDS, (File.resized, File.mapped_resized, File.mapped))),
            Database(cluster, mounts, "delete"), Repository(cluster, mounts)]

    def __enter__(self) -> None:
        for part in self.parts:
            part.start(2, self.stop)

    def __exit__(self, failure: object, *_: object) -> None:
        self.stop.touch()
        if failure is None:
            for part in self.parts:
                part.check()


def others(mount: int) -> list[int]:
    return [i for i in MOUNTS if i != mount]


def replace_each(cluster: Cluster, replace: Callable[[int], None]) -> None:
    """Each mount has holders and waiters, and one leads."""
    all_queues = [Queues(cluster, mount, (mount + 1) % len(MOUNTS)) for mount in MOUNTS]
    leader = cluster.leader()
    for mount in [leader, *others(leader)]:
        replace(mount)
        for queues in all_queues:
            queues.expect_held(f"after a new daemon on mount {mount}")
    for queues in all_queues:
        queues.close()
        queues.expect_taken()


def restarts(cluster: Cluster) -> None:
    with Load(cluster, list(MOUNTS)):
        replace_each(cluster, cluster.restart)


def crashes(cluster: Cluster) -> None:
    """A crash that loses changes ends its mount. So programs change files only on the others."""
    replace_each(cluster, cluster.crash)
    leader = cluster.leader()
    with Load(cluster, others(leader)):
        cluster.crash(leader)


def without_successors(cluster: Cluster) -> None:
    cluster.unmount(*MOUNTS)
    cluster.mount(*MOUNTS, more="norestart")


def dead_leader(cluster: Cluster) -> None:
    without_successors(cluster)
    leader = cluster.leader()
    first, second = others(leader)
    kept, lost = Queues(cluster, first, second), Queues(cluster, leader, first)
    paths = cluster.paths("leaderless")
    (closer, closed), (killed, wanted) = holder(paths[first], "posix"), opener(paths[second])
    with Load(cluster, [first, second]):
        cluster.signal(leader, signal.SIGKILL)
        killed.start(wait_for, wanted, "flock")
        killed.kill()
        closer(os.close, closed)
        lost.expect_taken()
        kept.expect_held("under the next leader")
    kept.close()
    kept.expect_taken()
    cluster.remove_dead(leader)
    cluster.mount(leader, more="norestart")


def dead_holder(cluster: Cluster) -> None:
    """A daemon that is only stopped is not fenced, since there is no agent. One that is killed is."""
    without_successors(cluster)
    leader = cluster.leader()
    dying, waiting = others(leader)
    queues = Queues(cluster, dying, waiting)
    queues.expect_held("at first")
    # Now, since a search among the runtime directories would wait for the stopped daemon.
    pid, request = int(cluster.fact(dying, "pid")), f"{cluster.runtime(leader)}/fence/{cluster.fact(dying, 'rid')}"
    os.kill(pid, signal.SIGSTOP)
    try:
        until(lambda: os.path.exists(request), "a fence request")
        queues.expect_waiting()
    finally:
        os.kill(pid, signal.SIGKILL)
    queues.expect_taken()
    cluster.remove_dead(dying)
    cluster.mount(dying, more="norestart")
