"""Three hosts with a quorum slot each and one without, on one switch, sharing two devices. Needs the namespaces that ../private.sh makes."""
import shlex
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import files
from commands import Failure, run, wait_until
from host import CONNECTIONS, DEVICES, HERE, SLOTS, Host
from power_switch import PowerSwitch
from switch import Switch

PORT = 42000
IMAGE_BYTES = 64 << 30


class Timeouts(NamedTuple):
    """In seconds."""

    heartbeat: int
    silence: int
    device: int
    margin: float = 0.5  # by which a fault that is to be survived stays below its timeout

    def options(self):
        return {"quorum_heartbeat_timeout_ms": self.heartbeat * 1000, "fence_silence_timeout_ms": self.silence * 1000, "device_timeout_ms": self.device * 1000}


DEFAULT = Timeouts(heartbeat=10, silence=20, device=35)
# Those of docs/tuning.md.
SHORT = Timeouts(heartbeat=2, silence=2, device=5)
# Long enough for a machine that runs other tests.
TEST = Timeouts(heartbeat=6, silence=10, device=12, margin=2.5)


class Cluster:
    def __init__(self, work, scoutfs, timeouts):
        work.mkdir()
        if not CONNECTIONS.exists():
            CONNECTIONS.mkdir()
            run("mount", "-t", "fusectl", "fusectl", CONNECTIONS)
        self.work = work
        self.scoutfs = scoutfs
        self.timeouts = timeouts
        self.images = [work / f"{device}.img" for device in DEVICES]
        self.switch = Switch()
        self.hosts = [Host(number, work, self.switch, scoutfs) for number in range(SLOTS + 1)]
        *self.members, self.client = self.hosts
        self.power = PowerSwitch(work / "power", self.hosts)
        self.agent_configuration = work / "fenced.conf"
        self.acknowledged = []

    def create(self):
        for image in self.images:
            run("truncate", "--size", IMAGE_BYTES, image)
        run(self.scoutfs, "mkfs", *(f"-Q{host.number},{host.address},{PORT}" for host in self.members), *self.images)
        script = self.work / "fence"
        script.write_text(f"#!/bin/sh\nexec {shlex.join([sys.executable, '-S', str(HERE / 'fence.py'), str(self.work / 'power')])}\n")
        script.chmod(0o755)
        self.agent_configuration.write_text(f"SCOUTFS_FENCED_RUN={shlex.quote(str(script))}\n")
        self.boot()
        for host in self.hosts:
            # Directories that one mount makes share a lock, so each makes its own.
            host.run("mkdir", host.mountpoint / host.directory)

    def boot(self):
        """Switches on the hosts that are off, and waits for their mounts."""
        options = {} if self.timeouts == DEFAULT else self.timeouts.options()
        with self.power.lock:
            mounts = {host: host.power_on(options, self.agent_configuration) for host in self.hosts if not host.init}
        for host, mount in mounts.items():
            wait_until(lambda: mount.poll() is not None, f"the mount of {host}")
            if mount.returncode:
                raise Failure(f"the mount of {host} ended with {mount.returncode}")

    def leader(self):
        def only_leader():
            leaders = [host for host in self.members if host.read("quorum/is_leader") == "1"]
            return len(leaders) == 1 and leaders[0]

        return wait_until(only_leader, "one leader")

    def elections(self):
        """How many leaders have started."""
        return sum(host.log.read_text(errors="replace").count("server starting at") for host in self.hosts)

    def repair(self):
        """Ends all faults of the network, the devices and the daemons."""
        self.switch.repair()
        with self.power.lock:
            for host in self.hosts:
                if host.init:
                    host.set_devices("work")
                    host.thaw()

    def read_back(self, host, names):
        """Fails unless a host finds the right bytes in these files."""
        listing = self.work / "acknowledged"
        for first in range(0, len(names), files.MAX_BATCH):
            listing.write_text("".join(f"{name}\n" for name in names[first:first + files.MAX_BATCH]))
            host.run(sys.executable, HERE / "files.py", "read", host.mountpoint, listing)

    def unmount_and_check(self):
        fences = len(self.power.fences)
        self.read_back(self.hosts[0], self.acknowledged)
        with ThreadPoolExecutor(len(self.hosts)) as threads:
            list(threads.map(lambda host: host.run(self.scoutfs, "umount", host.mountpoint), self.hosts))
        if self.power.fences[fences:]:
            raise Failure(f"{self.power.fences[fences].host} was fenced after the last case")
        run(self.scoutfs, "check", *self.images)

    def close(self):
        with self.power.lock:
            for host in self.hosts:
                host.power_off()
        self.switch.close()
        for image in self.images:
            image.unlink(missing_ok=True)
