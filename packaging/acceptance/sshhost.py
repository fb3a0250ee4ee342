"""A host of the site, which is reached as root through SSH."""
import contextlib
import shlex
import subprocess
from pathlib import Path
from typing import Callable, Iterator

from commands import Finding, note, run, until

STOP_SECONDS = 3


class SshHost:
    def __init__(self, name: str, ssh: list[str], mount: Path, directory: str, seconds: float) -> None:
        self.name = name
        self.ssh = ssh
        self.mount = mount
        # All files of this run are below top, and the folders of the model are in path.
        self.top = mount / directory
        self.path = self.top / "users"
        self.seconds = seconds
        self.jobs: list[Background] = []

    def command(self, *words: object) -> list[str]:
        return [*self.ssh, "--", self.name, shlex.join(map(str, words))]

    def run(self, *words: object, stdin: bytes = b"", killable: bool = False, shown: str = "") -> bytes:
        shown = shown or shlex.join(map(str, words))[:200]
        return run(*self.command(*words), stdin=stdin, killable=killable, seconds=self.seconds, shown=f"{shown} on {self.name}")

    def text(self, *words: object) -> str:
        return self.run(*words).decode(errors="replace").strip()

    def script(self, shown: str, script: str, *arguments: object, stdin: bytes = b"") -> str:
        """Runs a bash script, which gets the arguments as $1 and so on. Messages name it by the first parameter."""
        return self.run("bash", "--norc", "-euo", "pipefail", "-c", script, "bash", *arguments, stdin=stdin, shown=shown).decode(errors="replace").strip()

    def archive(self, *words: object) -> str:
        return self.text("scoutfs", "archive", *words, "-p", self.mount)

    def fact(self, name: str) -> str:
        """Returns a file of the mount's directory in /run, or an empty text if the mount has none. A busy daemon lets a read time out."""
        return self.script(f"reading the mount's {name}", """show() { until cat "$1"; do ((SECONDS < 120)) || exit 1; sleep 1; done; }
            for d in /run/scoutfs/f.*; do
                [[ -e $d/$2 ]] || continue
                mountpoint=$(show "$d/mountpoint")
                if [[ $mountpoint == "$(realpath "$1")" ]]; then show "$d/$2"; fi
            done""", self.mount, name)

    def devices(self) -> list[str]:
        """Returns the metadata device and the data device, under the names that they have on this host."""
        return [self.fact("mount_options/metadev_path"), self.text("findmnt", "-no", "SOURCE", "--mountpoint", self.mount).splitlines()[-1]]

    def until(self, condition: Callable[[], object], what: str) -> None:
        until(condition, f"{what} on {self.name}", self.seconds, 0.5)

    @contextlib.contextmanager
    def background(self, name: str, script: str, *arguments: object, last: str = ":", linger_seconds: float = 0) -> Iterator["Background"]:
        """Runs a script during a block, and then the script 'last'. If the test dies or the connection breaks, the host does that after linger_seconds."""
        # The process group of a job that has ended can be given to another process.
        stopper = f"read -r || sleep {linger_seconds}; kill -0 $$ && kill -- -$job"
        whole = f"trap '' HUP PIPE; set -m; ({script}) < /dev/null & job=$!; ({stopper}) &> /dev/null & set +m; wait $job; {last}"
        note(f"starts the {name} on {self.name}")
        job = Background(self, name, self.command("bash", "--norc", "-o", "pipefail", "-c", whole, "bash", *arguments))
        self.jobs.append(job)
        try:
            yield job
        finally:
            job.ask_to_stop()
            # If the host was switched off, SSH gives up within a minute.
            self.until(lambda: job.process.poll() is not None, f"the end of the {name}")

    def disconnect(self) -> None:
        for job in self.jobs:
            job.ask_to_stop()
        for job in self.jobs:
            with contextlib.suppress(subprocess.TimeoutExpired):
                job.process.wait(STOP_SECONDS)
        subprocess.run([*self.ssh, "-O", "exit", self.name], capture_output=True, check=False)


class Background:
    def __init__(self, host: SshHost, name: str, command: list[str]) -> None:
        self.host = host
        self.name = name
        self.log = Path(f"{host.name}-{name}.log")
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(command, bufsize=0, stdin=subprocess.PIPE, stdout=log, stderr=log)

    def output(self) -> str:
        return self.log.read_text(errors="replace")

    def wait_for(self, text: str) -> None:
        self.host.until(lambda: text in self.output() or self.process.poll() is not None, f"the start of the {self.name}")
        if text not in self.output():
            raise Finding(f"the {self.name} on {self.host.name} has ended: {self.output()[-1500:].strip()}")

    def ask_to_stop(self) -> None:
        assert self.process.stdin
        with contextlib.suppress(BrokenPipeError):
            self.process.stdin.write(b"\n")
