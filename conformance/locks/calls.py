"""Single calls between two mounts: waits, signals, and what ends a lock."""
import os
import resource
import signal
import threading
from pathlib import Path

from cluster import MOUNTS, SCOUTFS, Cluster, run
from processes import (EXCLUSIVE, KINDS, SHARED, UNLOCK, Process, expect, holder, libc, lock, obstacle, open_file, opener, sleeps_in_request,
                       until, wait_for)

# Holder and waiter: on one mount, and on two with the waiter over each transport.
PAIRS = ((0, 0), (0, 1), (1, 2))


def combinations(cluster: Cluster) -> list[tuple[str, Path, Path]]:
    return [(kind, paths[first], paths[second]) for kind in KINDS for first, second in PAIRS for paths in [cluster.paths(kind)]]


def waits(cluster: Cluster) -> None:
    for kind, here, there in combinations(cluster):
        (a, fa), (b, fb) = holder(here, kind), opener(there)
        expect(b(lock, fb, kind, SHARED), "EAGAIN", f"{kind} beside a holder")
        b.start_waiting(lock, fb, kind, SHARED, True)
        expect(a(lock, fa, kind, SHARED), "ok", f"{kind} made shared")
        expect(b.result(), "ok", f"the wait for a shared {kind} lock")
        a.start_waiting(wait_for, fa, kind)
        b(lock, fb, kind, UNLOCK)
        expect(a.result(), "ok", f"{kind} made exclusive")


def getlk(cluster: Cluster) -> None:
    for kind in ("posix", "ofd"):
        paths = cluster.paths(kind)
        (a, fa), (near, fn), (far, ff) = opener(paths[0]), opener(paths[0]), opener(paths[1])
        near_pid, far_pid = (a.pid, 0) if kind == "posix" else (-1, -1)
        a(lock, fa, "posix", SHARED, False, 10, 5)
        a(lock, fa, "posix", EXCLUSIVE, False, 100, 0)
        expect(near(obstacle, fn, kind, EXCLUSIVE, 0, 50), (SHARED, 10, 5, near_pid), "a holder on the same mount")
        expect(far(obstacle, ff, kind, SHARED), (EXCLUSIVE, 100, 0, far_pid), "a holder on another mount")
        expect(far(obstacle, ff, kind, SHARED, 0, 100), (), "free bytes")


def deadlock(cluster: Cluster) -> None:
    for first, second in PAIRS:
        paths = cluster.paths("deadlock")
        both = [opener(paths[first]), opener(paths[second])]
        for byte, (process, fd) in enumerate(both):
            process(wait_for, fd, "posix", byte, 1)
        for byte, (process, fd) in enumerate(both):
            process.start(wait_for, fd, "posix", 1 - byte, 1)
        until(lambda: any(process.is_done() for process, _ in both), "a deadlock to be found")
        (loser, fd), (winner, _) = sorted(both, key=lambda one: not one[0].is_done())
        expect(loser.result(), "EDEADLK", "the wait that closes the circle")
        loser(os.close, fd)
        expect(winner.result(), "ok", "the other wait")


def handle_signal(restart: bool) -> int:
    """Returns a descriptor that gets a byte for each signal."""
    read, write = os.pipe2(os.O_NONBLOCK)
    signal.signal(signal.SIGUSR1, lambda *_: None)
    signal.siginterrupt(signal.SIGUSR1, not restart)
    signal.set_wakeup_fd(write)
    return read


def signals(cluster: Cluster) -> None:
    for kind, here, there in combinations(cluster):
        (a, fa), (b, fb), (killed, fk) = holder(here, kind), opener(there), opener(there)
        killed.start_waiting(wait_for, fk, kind)
        killed.kill()

        b(handle_signal, False)
        b.start_waiting(wait_for, fb, kind)
        os.kill(b.pid, signal.SIGUSR1)
        expect(b.result(), "EINTR", f"a signal in a wait for {kind}")

        with open(f"/proc/{b.pid}/fd/{b(handle_signal, True)}", "rb", buffering=0) as handled:
            os.set_blocking(handled.fileno(), False)
            b.start_waiting(wait_for, fb, kind)
            os.kill(b.pid, signal.SIGUSR1)
            until(lambda: handled.read(1), "the handler of a signal with SA_RESTART")
        b.expect_waiting()
        a(lock, fa, kind, UNLOCK)
        expect(b.result(), "ok", f"a restarted wait for {kind}")
        b(lock, fb, kind, UNLOCK)
        expect(a(lock, fa, kind), "ok", f"{kind} after the waits that were ended")


def interrupted_waits(fd: int, count: int) -> set[str]:
    """The timer often ends before the daemon has the request. A second thread makes the signal one of the whole process."""
    def sleep() -> None:
        threading.Event().wait()

    signal.signal(signal.SIGALRM, lambda *_: None)
    threading.Thread(target=sleep, daemon=True).start()
    results = set()
    for i in range(count):
        # It repeats, since the first signal can come before the call.
        signal.setitimer(signal.ITIMER_REAL, (10 + 10 * i) / 1e6, 0.01)
        results.add(wait_for(fd, "posix"))
    signal.setitimer(signal.ITIMER_REAL, 0)
    return results


def early_signals(cluster: Cluster) -> None:
    for first, second in PAIRS:
        paths = cluster.paths("early")
        holder(paths[first], "posix")
        b, fb = opener(paths[second])
        expect(b(interrupted_waits, fb, 5), {"EINTR"}, "waits under a timer")


def fork_child() -> int:
    child = os.fork()
    if child == 0:
        libc.prctl(1, signal.SIGKILL)  # PR_SET_PDEATHSIG
        signal.pause()
    return child


def end_child(child: int) -> None:
    os.kill(child, signal.SIGKILL)
    os.waitpid(child, 0)


def execute(fd: int, inherited: bool) -> None:
    os.set_inheritable(fd, inherited)
    os.execvp("sleep", ["sleep", "3600"])


def closes(cluster: Cluster) -> None:
    for kind, here, there in combinations(cluster):
        (a, fa), (b, fb) = holder(here, kind), opener(there)

        def check(free: bool, what: str) -> None:
            expect(b(lock, fb, kind), "ok" if free else "EAGAIN", f"{kind} after {what}")
            b(lock, fb, kind, UNLOCK)

        a(end_child, a(fork_child))
        check(False, "the end of a child")
        a(os.close, a(open_file, here))
        check(kind == "posix", "the close of another open file")
        a(wait_for, fa, kind)
        a(os.close, a(os.dup, fa))
        check(kind == "posix", "the close of a duplicate")
        a(wait_for, fa, kind)
        child = a(fork_child)
        a(os.close, fa)
        check(kind == "posix", "a close while a child has the file")
        a(end_child, child)
        check(True, "the last close")
        for inherited in (True, False):
            a, fa = holder(here, kind)
            a.start(execute, fa, inherited)
            until(lambda: "nanosleep" in Path(f"/proc/{a.pid}/wchan").read_text(), "exec")
            check(not inherited, f"exec, inherited: {inherited}")
            a.kill()
            check(True, "the end of the holder")


def close_and_try(kind: str, paths: list[Path], count: int) -> set[str]:
    results = set()
    for i in range(count):
        fd = open_file(paths[i % len(paths)])
        results.add(lock(fd, kind))
        os.close(fd)
    return results


def close_then_try(cluster: Cluster) -> None:
    for kind in KINDS:
        for paths in (cluster.paths(kind), cluster.paths(kind)[:1]):
            expect(Process()(close_and_try, kind, paths, cluster.options.turns), {"ok"}, f"{kind} at once after a close")


def unlinked(cluster: Cluster) -> None:
    for kind, here, there in combinations(cluster):
        (a, fa), (b, fb) = holder(here, kind), opener(there)
        os.unlink(there)
        holder(here, kind)
        expect(b(lock, fb, kind), "EAGAIN", f"{kind} on a file without a name")
        b.start_waiting(wait_for, fb, kind)
        a(os.close, fa)
        expect(b.result(), "ok", f"the wait for {kind} on a file without a name")


def crowd(path: Path, held: int, count: int) -> set[str]:
    """All wait on one processor, and so in one queue of io_uring. Then the lock is given up."""
    os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    results = set()

    def wait(fd: int) -> None:
        results.add(lock(fd, "flock", SHARED, True))

    threads = [threading.Thread(target=wait, args=(open_file(path),)) for _ in range(count)]
    for thread in threads:
        thread.start()

    def has_arrived(thread: threading.Thread) -> bool:
        try:
            return sleeps_in_request(thread.native_id or 0)
        except OSError:
            return True

    until(lambda: all(map(has_arrived, threads)), "all waiters")
    os.statvfs(path)
    lock(held, "flock", UNLOCK)
    for thread in threads:
        thread.join()
    return results


def many_waiters(cluster: Cluster) -> None:
    for mount in (1, 2):
        paths = cluster.paths("crowd")
        a, fa = holder(paths[0], "flock")
        expect(a(crowd, paths[mount], fa, 600), {"ok"}, "600 waiters")


def offline(cluster: Cluster) -> None:
    """A write that waits for offline contents holds the kernel's lock of the inode, which a close takes before Linux 6.16."""
    contents = cluster.top / "contents"
    contents.write_bytes(os.urandom(20000))
    for mount in MOUNTS[:2]:
        path = cluster.paths("offline")[mount]
        path.write_bytes(contents.read_bytes())
        version = run(SCOUTFS, "stat", "-s", "data_version", path).strip()
        run(SCOUTFS, "release", "-V", version, path)
        (writer, fw), (reader, fr), (agent, fa) = opener(path), opener(path), opener(path)
        writer.start_waiting(os.pwrite, fw, b"x", 1)
        reader.start_waiting(os.pread, fr, 1, 10000)
        expect(agent(lock, fa, "posix"), "ok", "a lock on an offline file")
        if tuple(map(int, os.uname().release.split(".")[:2])) >= (5, 16):
            agent(os.close, fa)
            reader.kill()
        else:
            agent(lock, fa, "posix", UNLOCK)
        run(SCOUTFS, "stage", "-V", version, contents, path)
        expect(writer.result(), 1, "the write")
        expect(writer(wait_for, fw, "posix"), "ok", "a lock after the close")
