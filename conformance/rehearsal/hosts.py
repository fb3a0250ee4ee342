"""A volume with a small data device, and three hosts with a daemon and an archive agent each."""
import contextlib
import signal
import subprocess
import threading
from pathlib import Path
from typing import Iterator, Optional

from commands import HANG_SECONDS, SCOUTFS, Excuse, Finding, Outage, run, together, until

SLOTS = range(3)


class Host:
    # Whether the agents of all but the first host run under other host names, so that they have no tape drives.
    own_names = False

    def __init__(self, volume: str, slot: int) -> None:
        self.slot = slot
        self.name = f"{volume}{slot}"
        self.path = Path(self.name).absolute()
        self.agent_log = Path(f"{self.name}-agent.log")
        self.agent: Optional[subprocess.Popen[bytes]] = None
        self.agent_outage = Outage()
        self.gate = threading.Condition()
        self.closed = False
        self.jobs = 0

    def fact(self, name: str) -> str:
        """Returns a file of the mount's directory in /run, or an empty text while no daemon is ready."""
        for directory in Path("/run/scoutfs").glob("f.*"):
            with contextlib.suppress(OSError):
                if (directory / "mountpoint").read_text().strip() == str(self.path) and (directory / "state").read_text().strip() == "ready":
                    return (directory / name).read_text().strip()
        return ""

    def run(self, *words: object, stdin: bytes = b"", killable: bool = False) -> bytes:
        return run(*words, stdin=stdin, killable=killable)

    def archive(self, *words: object, killable: bool = False, excuse: Optional[Excuse] = None) -> bytes:
        """Runs 'scoutfs archive' for an administrator of this host."""
        return run(SCOUTFS, "archive", *words, "-p", self.path, killable=killable, excuse=excuse)

    def sync(self) -> None:
        run("sync", self.path)

    def start_agent(self, *options: str) -> None:
        with self.agent_log.open("ab") as log:
            before = log.tell()
            named = ["unshare", "--uts", "sh", "-c", 'echo "$0" > /proc/sys/kernel/hostname && exec "$@"', self.name] if self.own_names and self.slot else []
            self.agent = subprocess.Popen([*named, SCOUTFS, "archive", "run", "-p", self.path, "--catalog-interval=10s", *options],
                                          stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        until(lambda: (b"] staging for " if named else b"] archiving ") in self.agent_log.read_bytes()[before:], f"the start of the agent of {self.name}")

    def archives_since(self) -> str:
        """Returns the line in which the agent last said that it archives. Such lines sort by their time."""
        return max((line for line in self.agent_log.read_text(errors="replace").splitlines() if "this agent archives" in line), default="")

    def has_batch(self) -> bool:
        """Whether its agent is working on files that another process has given it."""
        assert self.agent
        for name in Path(f"/proc/{self.agent.pid}/task").glob("*/comm"):
            with contextlib.suppress(OSError):
                if name.read_text().strip() == "archive-batch":
                    return True
        return False

    def stop_agent(self, how: signal.Signals = signal.SIGTERM) -> None:
        agent, self.agent = self.agent, None
        assert agent
        agent.send_signal(how)
        if agent.wait(HANG_SECONDS) not in (0, -how, 128 + how):
            raise Finding(f"the agent of {self.name} has ended with {agent.returncode} after {how.name}")

    @contextlib.contextmanager
    def working(self) -> Iterator[None]:
        """Encloses each job that runs programs on this host while there are faults."""
        with self.gate:
            self.gate.wait_for(lambda: not self.closed)
            self.jobs += 1
        yield
        with self.gate:
            self.jobs -= 1
            self.gate.notify_all()

    @contextlib.contextmanager
    def idle(self) -> Iterator[None]:
        """Waits until the jobs of this host have ended, and holds back new ones."""
        with self.gate:
            self.closed = True
            self.gate.wait_for(lambda: not self.jobs)
        yield
        with self.gate:
            self.closed = False
            self.gate.notify_all()


class Volume:
    def __init__(self, name: str, data_bytes: int, mount_options: str) -> None:
        self.devices = [Path(f"{name}-{device}.img").absolute() for device in ("meta", "data")]
        self.mount_options = mount_options
        self.hosts = [Host(name, slot) for slot in SLOTS]
        for device, size in zip(self.devices, ("64G", data_bytes)):
            run("truncate", "-s", size, device)

    def make(self) -> None:
        run(SCOUTFS, "mkfs", "-A", *(f"-Q{slot},127.0.0.1,{42000 + slot}" for slot in SLOTS), *self.devices)

    def mount(self) -> None:
        """The second host uses /dev/fuse, and the others use io_uring if the kernel has it."""

        def mount(host: Host) -> None:
            options = [f"metadev_path={self.devices[0]},quorum_slot_nr={host.slot}", "transport=device" * (host.slot == 1), self.mount_options]
            host.path.mkdir()
            run(SCOUTFS, "mount", f"--log={host.path}-daemon.log", "-o", ",".join(filter(None, options)), self.devices[1], host.path)

        together(mount, self.hosts)

    def unmount_and_check(self) -> None:
        together(lambda host: run(SCOUTFS, "umount", host.path), self.hosts)
        run(SCOUTFS, "check", *self.devices)
