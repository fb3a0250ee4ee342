"""One run of a case: programs that write on each host, and the assertions that all cases share."""
import time
from typing import NamedTuple

from commands import Failure, wait_until
from writer import Writer

ROOT = "."


class Result(NamedTuple):
    stall_seconds: float
    fenced: str
    elections: int


class Trial:
    """Each host writes in a directory of its own and in the root directory. A host is healthy unless the case calls it broken."""

    def __init__(self, cluster, name, pause_seconds):
        self.cluster = cluster
        self.switch = cluster.switch
        self.hosts = cluster.hosts
        self.client = cluster.client
        self.timeouts = cluster.timeouts
        self.name = name
        self.pause_seconds = pause_seconds
        self.earlier_fences = len(cluster.power.fences)
        self.broken = []
        self.may_fence = []
        self.errors_expected = False
        self.stopped = []
        self.writers = [self.writer(host, directory) for host in self.hosts for directory in (host.directory, ROOT)]
        self.await_progress(self.hosts)
        self.find_roles()
        self.earlier_elections = cluster.elections()
        self.began = time.monotonic()

    def find_roles(self):
        self.leader = self.cluster.leader()
        self.member, self.other = (host for host in self.cluster.members if host != self.leader)

    def writer(self, host, directory):
        return Writer(host, directory, f"{self.name}-{host.number}-", self.pause_seconds)

    def blame(self, *hosts, fence=True):
        """Calls hosts broken, before the fault begins: their stalls do not count, and one of them may be fenced."""
        self.broken = list(hosts)
        self.may_fence = list(hosts) if fence else []
        self.began = time.monotonic()

    def want_lock_of(self, host):
        """Lets a healthy host write in the directory whose lock this host holds."""
        self.writers.append(self.writer(self.healthy()[-1], host.directory))

    def make_idle(self, host):
        """Stops the writers of a host, and waits until the others have taken the lock of the root directory from it."""
        for writer in [writer for writer in self.writers if writer.host == host]:
            writer.stop()
            writer.await_end()
            self.writers.remove(writer)
            self.stopped.append(writer)
        self.await_progress(self.hosts)

    def fences(self):
        return self.cluster.power.fences[self.earlier_fences:]

    def elections(self):
        return self.cluster.elections() - self.earlier_elections

    def healthy(self):
        return [host for host in self.hosts if host not in self.broken]

    def check_fences(self):
        fences = self.fences()
        if len(fences) > 1 or any(fence.host not in self.may_fence for fence in fences):
            raise Failure(f"fenced: {self.fenced()}; allowed: {' or '.join(map(self.role, self.may_fence)) or 'nobody'}")

    def fenced(self):
        return ", ".join(f"{self.role(fence.host)} ({fence.reason})" for fence in self.fences()) or "nobody"

    def role(self, host):
        return {self.leader: "leader", self.member: "member", self.client: "client"}.get(host, "other member")

    def wait_until(self, condition, what):
        """Ends early if the wrong host is fenced."""
        return wait_until(lambda: self.check_fences() or condition(), what)

    def hold(self, seconds):
        """Lets the fault last this long, or until a host is fenced."""
        end = time.monotonic() + seconds
        while time.monotonic() < end and not self.fences():
            time.sleep(min(0.1, seconds))
        self.check_fences()

    def await_fence(self):
        self.wait_until(self.fences, "the broken host to be fenced")

    def await_progress(self, hosts):
        """Waits until each writer of these hosts has written a new file, unless its host is switched off."""
        now = time.monotonic()
        for writer in self.writers:
            if writer.host in hosts:
                self.wait_until(lambda: writer.has_written_since(now) or not writer.host.init, f"{writer} to go on")

    def repair(self):
        self.cluster.repair()

    def power_off(self, host):
        with self.cluster.power.lock:
            host.power_off()

    def finish(self):
        """Asserts what holds for each case, and leaves all hosts mounted."""
        self.await_progress(self.healthy())
        self.repair()
        self.await_progress(self.hosts)
        for writer in self.writers:
            writer.stop()
        for writer in self.writers:
            writer.await_end()
        result = Result(self.longest_stall(), self.fenced(), self.elections())
        for writer in self.writers:
            if writer.errors and writer.host in self.healthy() and not self.errors_expected:
                raise Failure(f"{writer} got {len(writer.errors)} errors, first {writer.errors[0]}")
        self.cluster.boot()
        for host in self.hosts:
            names = [name for writer in self.writers + self.stopped if writer.host == host for name in writer.names]
            self.cluster.read_back(self.hosts[host.number - 1], names)
            self.cluster.acknowledged += names
        self.check_fences()
        return result

    def longest_stall(self):
        """The longest time without an acknowledged file on a healthy host, less the time in which the fence script ran."""
        def stall(begin, end):
            return end - begin - sum(max(0, min(end, fence.ended) - max(begin, fence.began)) for fence in self.fences())

        return max(stall(*gap) for writer in self.writers if writer.host in self.healthy() for gap in writer.gaps(self.began))
