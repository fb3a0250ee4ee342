"""A host: namespaces for processes, mounts and the network, with its own /run, loop devices, fence agent and mount."""
import os
import signal
import subprocess
import sys
from pathlib import Path

from commands import Failure, attempt, run, wait_until

HERE = Path(__file__).resolve().parent
DEVICES = ("meta", "data")
SLOTS = 3  # hosts with a higher number have none
CONNECTIONS = Path("/run/fuse-connections")


class Host:
    def __init__(self, number, work, switch, scoutfs):
        self.number = number
        self.address = f"10.77.0.{10 + number}"
        self.port = f"port{number}"
        self.work = work
        self.switch = switch
        self.scoutfs = scoutfs
        self.mountpoint = work / f"mnt{number}"
        self.directory = f"host{number}"  # on the volume
        self.log = work / f"host{number}.log"
        self.console = work / f"host{number}-console.log"
        self.init = 0  # the first process, as seen from outside; 0 while the power is off
        self.frozen = ""  # the pid of the daemon while it is stopped
        self.processes = []
        self.paths = {}
        self.loops = []
        self.mountpoint.mkdir()

    def __str__(self):
        return f"host {self.number}"

    def command(self, *words):
        """The command line that runs a program on this host."""
        if not self.init:
            raise Failure(f"{self} is switched off")
        return ["nsenter", f"--target={self.init}", "--pid", "--mount", "--net", "--", *map(str, words)]

    def run(self, *words):
        return run(*self.command(*words))

    def attempt(self, *words):
        return attempt(*self.command(*words))

    def start(self, *words, piped=False):
        """Starts a program that ends with the host at the latest."""
        with self.console.open("a") as console:
            process = subprocess.Popen(self.command(*words), stdin=subprocess.PIPE if piped else subprocess.DEVNULL,
                                       stdout=subprocess.PIPE if piped else console, stderr=console, text=True, bufsize=1)
        self.processes = [other for other in self.processes if other.poll() is None] + [process]
        return process

    def power_on(self, options, agent_configuration):
        """Boots, and returns the process of 'scoutfs mount', which needs a majority to end."""
        # With SIGCHLD ignored, the first process reaps daemons that have ended.
        with self.console.open("a") as console:
            machine = subprocess.Popen(["unshare", "--pid", "--net", "--mount-proc", "--kill-child", "sh", "-ec",
                                        "mount -t tmpfs run /run; echo up; exec env --ignore-signal=CHLD sleep infinity"],
                                       stdout=subprocess.PIPE, stderr=console)
        self.processes = [machine]
        self.await_line(machine, "its namespaces")
        self.init = int(run("pgrep", "--parent", machine.pid))
        self.switch.plug(self.port, self.init)
        self.run("sh", "-ec", f"ip link set lo up; ip address add {self.address}/24 dev eth0; ip link set eth0 up")
        meta, data = map(self.attach, DEVICES)
        if self.number < SLOTS:
            self.start(self.scoutfs, "fenced", "-c", agent_configuration)
        slot = [f"quorum_slot_nr={self.number}"] if self.number < SLOTS else []
        words = [f"metadev_path={meta}", *slot, *(f"{name}={value}" for name, value in options.items())]
        return self.start(self.scoutfs, "mount", f"--log={self.log}", "-o", ",".join(words), data, self.mountpoint)

    def attach(self, device):
        """Returns a new loop device that reaches an image over a path of this host."""
        path = self.work / f"{device}{self.number}"
        path.touch()
        self.paths[device] = self.start(sys.executable, HERE / "device_path.py", self.work / f"{device}.img", path, piped=True)
        self.await_line(self.paths[device], "the path to a device")
        loop = self.run("losetup", "--find", "--show", "--direct-io=on", path).strip()
        # Detached while it is open, it goes away with its last user, however this program ends.
        self.loops.append(os.open(loop, os.O_RDONLY))
        run("losetup", "--detach", loop)
        return loop

    def await_line(self, process, what):
        if not process.stdout.readline():
            raise Failure(f"{self} did not get {what}")

    def power_off(self):
        """Returns once nothing of this host can reach the network or a device."""
        if not self.init:
            return
        self.switch.unplug(self.port)
        # Opened first: the number of a connection is reused as soon as its mount is gone.
        aborts = [os.open(CONNECTIONS / str(number) / "abort", os.O_WRONLY) for number in self.fuse_connections()]
        init, self.init, self.frozen = self.init, 0, ""
        os.kill(init, signal.SIGKILL)
        for abort in aborts:
            os.write(abort, b"1")
            os.close(abort)
        wait_until(lambda: all(process.poll() is not None for process in self.processes), f"the processes of {self} to end", poll_seconds=0.01)
        while self.loops:
            os.close(self.loops.pop())

    def fuse_connections(self):
        own = [self.mountpoint.name, *(f"{device}{self.number}" for device in DEVICES)]
        for line in Path(f"/proc/{self.init}/mountinfo").read_text().splitlines():
            _, _, device, _, mountpoint, *_ = line.split(" ")
            if any(mountpoint.endswith(f"/{self.work.parent.name}/{self.work.name}/{name}") for name in own):
                major, minor = map(int, device.split(":"))
                yield major << 20 | minor

    def set_devices(self, state, devices=DEVICES):
        """Lets transfers of this host work, hang or fail."""
        for device in devices:
            print(state, file=self.paths[device].stdin, flush=True)

    def runtime_file(self, name):
        """A file of the mount in /run/scoutfs, or None."""
        return next(Path(f"/proc/{self.init}/root/run/scoutfs").glob(f"f.*/{name}"), None)

    def read(self, name):
        """The text of such a file; empty if there is none now."""
        try:
            file = self.runtime_file(name)
            return file.read_text().strip() if file else ""
        except OSError:
            return ""

    def set_option(self, name, value):
        file = self.runtime_file(f"mount_options/{name}")
        if file:  # A mount that has ended has none.
            file.write_text(f"{value}\n")

    def freeze(self):
        """Stops the daemon. The kernel of the host goes on acknowledging TCP."""
        self.frozen = self.read("pid")
        self.run("kill", "-STOP", self.frozen)

    def thaw(self):
        if self.frozen:
            self.run("kill", "-CONT", self.frozen)
            self.frozen = ""
