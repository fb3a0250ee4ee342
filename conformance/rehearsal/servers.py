"""NFS-Ganesha and Samba on loopback, with the settings that the manual has."""
import contextlib
import re
import signal
import socket
import subprocess
from pathlib import Path

from commands import HANG_SECONDS, Finding, run, until

DOCS = Path(__file__).resolve().parents[2] / "docs"


def from_manual(page: str, top: Path) -> str:
    """Returns the configuration that a page writes, for another directory."""
    found = re.search(r"<<'END'\n(.*?)^END$", (DOCS / page).read_text(), re.DOTALL | re.MULTILINE)
    assert found
    return found[1].replace("/mnt/archive", str(top))


class Server:
    def __init__(self, name: str, port: int) -> None:
        self.port = port
        self.home = Path(name).absolute()
        self.home.mkdir()
        self.settings = self.home / "settings"

    def start(self, *command: object) -> None:
        with (self.home / "output").open("ab") as log:
            self.process = subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
        until(self.listens, f"the start of {command[0]}")

    def listens(self) -> bool:
        if self.process.poll() is not None:
            raise Finding(f"the server has ended: see {self.home}")
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.port)):
            return True
        return False

    def stop(self) -> None:
        """Its processes have files of the volume open."""
        run("pkill", "-KILL", "--session", self.process.pid)
        assert self.process.wait(HANG_SECONDS) == -signal.SIGKILL


class Ganesha(Server):
    """Clients are root, and do not wait for a grace period."""

    def __init__(self, top: Path, name: str = "ganesha", port: int = 2049, clients: str = "127.0.0.1") -> None:
        super().__init__(name, port)
        text = from_manual("sharing.md", top).replace("NFSV4 {", f"NFSV4 {{ Graceless = true; RecoveryRoot = {self.home};")
        text = text.replace("10.0.0.21, 10.0.0.22", clients)
        self.settings.write_text(f"NFS_CORE_PARAM {{ Protocols = 4; NFS_Port = {port}; Enable_RQUOTA = false; }}\n"
                                 "NFS_KRB5 { Active_krb5 = false; }\n" + text.replace("EXPORT {", "EXPORT { Squash = none; Protocols = 4;"))
        self.start("ganesha.nfsd", "-F", "-f", self.settings, "-L", self.home / "log", "-p", self.home / "pid")
        until(lambda: "NFS SERVER INITIALIZED" in (self.home / "log").read_text(), "the export")


class Samba(Server):
    """Clients are guests, and act as root."""

    def __init__(self, top: Path) -> None:
        super().__init__("samba", 445)
        places = ("private dir", "lock directory", "state directory", "cache directory", "pid directory", "ncalrpc dir")
        self.settings.write_text("\n".join(["[global]", "interfaces = 127.0.0.1", "bind interfaces only = yes", "map to guest = bad user", "load printers = no",
                                            *(f"{place} = {self.home}" for place in places),
                                            from_manual("samba.md", top), "guest ok = yes", "force user = root", ""]))
        self.start("smbd", "--foreground", "--no-process-group", "-s", self.settings, "-l", self.home)

    def client(self, commands: str) -> list[str]:
        return ["smbclient", "-s", "/dev/null", "-N", "-t", str(int(HANG_SECONDS)), "//127.0.0.1/archive", "-c", commands]
