"""What the sites have in common on which the acceptance test is tried: bridges, keys for SSH, and the test's command."""
import re
import subprocess
from pathlib import Path

from commands import Finding, run, until

ROOT = Path(__file__).resolve().parents[2]
MOUNT = "/mnt/scratch"
BOOT_SECONDS = 900


def add_bridge(network: int) -> None:
    """Host N is 10.0.NETWORK.N, and this machine is 10.0.NETWORK.254."""
    run("ip", "link", "add", f"net{network}", "address", f"02:00:00:00:0{network}:fe", "up", "type", "bridge")
    run("ip", "address", "add", f"10.0.{network}.254/24", "dev", f"net{network}")


class SshSite:
    def __init__(self, count: int) -> None:
        self.numbers = range(1, count + 1)
        self.key, self.config = Path("key").absolute(), Path("ssh-config").absolute()
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.key)
        self.config.write_text(f"IdentityFile {self.key}\nStrictHostKeyChecking no\nUserKnownHostsFile /dev/null\nLogLevel ERROR\nBatchMode yes\n"
                               "KexAlgorithms curve25519-sha256\n" + "".join(f"Host host{n}\nHostName 10.0.0.{n}\n" for n in self.numbers))
        add_bridge(0)

    def on(self, n: int, script: str) -> str:
        return run("ssh", "-F", self.config, f"host{n}", "set -e; " + script, seconds=BOOT_SECONDS).decode()

    def wait_for(self, n: int) -> None:
        login = ["ssh", "-nF", str(self.config), f"host{n}", "true"]
        until(lambda: not subprocess.run(login, capture_output=True, check=False).returncode, f"a login on host{n}", BOOT_SECONDS, 1)

    def slots(self) -> list[str]:
        return [f"-Q{n - 1},10.0.0.{n},42000" for n in self.numbers]

    def expect(self, program: object, name: str, code: int, pattern: str, *options: str) -> None:
        """Runs the acceptance test, whose report must match the pattern."""
        command = [str(program), "-F", str(self.config), "-p", MOUNT, f"--output={name}", *options, *(f"host{n}" for n in self.numbers)]
        ended = subprocess.run(command, check=False).returncode
        if ended != code or not re.search(pattern, Path(name, "report.txt").read_text(), re.DOTALL):
            raise Finding(f"{name}: the test has ended with {ended}; expected were {code}, and a report with '{pattern}'")
