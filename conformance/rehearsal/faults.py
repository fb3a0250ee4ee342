"""The faults come one at a time, while users, prune and verify go on."""
import os
import random
import signal
import threading
import time
from typing import Callable

from commands import SCOUTFS, kill, run, say, spawn, together, until, victims
from hosts import Host
from stores import Directory, Stores
from upkeep import Upkeep

KINDS = ("kill_agents", "kill_mover", "kill_programs", "restart_daemon", "kill_daemon", "hang_bucket", "fill_directory", "replace_directory")
# This is the pause of the agent's service.
AGENT_RESTART_SECONDS = 5
# Within this time the agents share the work of filling a new store, if there is enough of it.
FILLING_SECONDS = 10
# Writers wait for a minute by default, and the agent needs some of it to notice that a store is back.
LONGEST_OUTAGE_SECONDS = 40


class Faults:
    def __init__(self, hosts: list[Host], stores: Stores, upkeep: Upkeep, chance: random.Random, seconds: float) -> None:
        self.hosts = hosts
        self.stores = stores
        self.upkeep = upkeep
        self.chance = chance
        self.seconds = seconds
        self.began = time.monotonic()
        self.spares = False
        self.killed_movers = 0

    def cause(self, kinds: list[str], spares: bool) -> None:
        """Causes each kind once, and goes on in shuffled rounds until the time is over.

        If it spares, the daemon and the agent of the first host live through the second half.
        """
        self.spares = spares
        first = True
        while kinds and (first or self.elapsed() < self.seconds):
            for kind in self.chance.sample(kinds, len(kinds)):
                if first or self.elapsed() < self.seconds:
                    time.sleep(self.chance.uniform(0.5, 1.5) * min(15, self.seconds / 40))
                    getattr(self, kind)()
                    self.await_room()
            first = False
        time.sleep(max(0, self.seconds - self.elapsed()))

    def await_room(self) -> None:
        """Otherwise the outages of several faults could add up to more than writers wait."""
        for host in self.hosts:
            until(lambda: "space_waiting 0" in host.fact("figures").splitlines(), f"room for the writers of {host.name}")

    def elapsed(self) -> float:
        return time.monotonic() - self.began

    def mortal_hosts(self) -> list[Host]:
        """The first host is spared a little before the half, since a fault takes its time."""
        return self.hosts[1:] if self.spares and self.elapsed() > 0.45 * self.seconds else self.hosts

    def outage_seconds(self) -> float:
        return self.chance.uniform(0.5, 1) * min(LONGEST_OUTAGE_SECONDS, self.seconds / 6)

    def kill_agents(self) -> None:
        """Kills the agent that archives, and others by chance."""
        archiver = max(self.mortal_hosts(), key=Host.archives_since)
        together(self.kill_and_start_agent, [host for host in self.mortal_hosts() if self.chance.random() < 1 / 3 or host is archiver])

    def kill_and_start_agent(self, host: Host) -> None:
        say(f"the agent of {host.name} is killed")
        with host.agent_outage.lasting():
            host.stop_agent(signal.SIGKILL)
            time.sleep(AGENT_RESTART_SECONDS)
            host.start_agent()

    def kill_mover(self) -> None:
        """Kills an agent that reads copies for a verification on another host."""
        with self.upkeep.verifying, self.hosts[0].working():
            verification = spawn("verify", lambda: self.upkeep.verify(self.hosts[0]))
            self.kill_amid_batch(verification.is_alive)
            verification.join()

    def kill_amid_batch(self, goes_on: Callable[[], bool]) -> None:
        """Kills the first agent that has a batch, if one has while some work goes on."""
        while goes_on():
            for host in self.mortal_hosts():
                if host.has_batch():
                    self.killed_movers += 1
                    self.kill_and_start_agent(host)
                    return
            time.sleep(0.05)

    def kill_programs(self) -> None:
        """Kills the programs that can be repeated, at a moment when one of them is a command of the archive."""
        until(lambda: any(SCOUTFS in str(victim.args) for victim in list(victims)), "a command to kill")
        time.sleep(self.chance.uniform(0, 1))
        chosen = list(victims)
        say(f"{len(chosen)} programs are killed")
        together(kill, chosen)

    def restart_daemon(self) -> None:
        host = self.chance.choice(self.mortal_hosts())
        say(f"the daemon of {host.name} is restarted")
        run(SCOUTFS, "restart", host.path)

    def kill_daemon(self) -> None:
        """A crash loses nothing if the changes of programs are durable. The agent of that host works on."""
        host = self.chance.choice(self.mortal_hosts())
        with host.idle():
            host.sync()
            say(f"the daemon of {host.name} is killed")
            pid = host.fact("pid")
            os.kill(int(pid), signal.SIGKILL)
            until(lambda: host.fact("pid") not in (pid, ""), f"a new daemon of {host.name}")

    def hang_bucket(self) -> None:
        seconds = self.outage_seconds()
        say(f"the bucket hangs for {seconds:.0f} s")
        with self.stores.bucket.hanging():
            time.sleep(seconds)

    def fill_directory(self) -> None:
        seconds = self.outage_seconds()
        say(f"{self.stores.directory.name} is full for {seconds:.0f} s")
        with self.stores.directory.full():
            time.sleep(seconds)

    def replace_directory(self) -> None:
        """Packed and plain stores take turns. Half of the times, retire is killed and repeated."""
        host, old = self.chance.choice(self.hosts), self.stores.directory
        new = Directory(old.number + 1, not old.packed)
        say(f"{new.name} replaces {old.name}")
        new.add(host)
        filling_ends = time.monotonic() + FILLING_SECONDS
        self.kill_amid_batch(lambda: time.monotonic() < filling_ends)
        with self.upkeep.pruning:
            if self.chance.random() < 0.5:
                threading.Timer(self.chance.uniform(1, 10), self.kill_retire).start()
            host.archive("store", "retire", old.name, killable=True)
        with self.upkeep.verifying:
            old.destroy()
        self.stores.directory = new

    def kill_retire(self) -> None:
        together(kill, [victim for victim in list(victims) if "retire" in str(victim.args)])
