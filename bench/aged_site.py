"""The site of 'bench/run growth': one mount, two stores in a bucket, and a past.

Its files have 100 bytes, and lie in directories of 1000. One in a hundred ends with a hole of 1 MiB, and so has an object of its own. A tenth share one
directory, and a rule keeps another tenth out of the second store. For each 500 files the site has had one busy minute: a directory got a file and lost an
earlier one, and the agent wrote a pack and a state. The first half of these minutes lie three days back, and the site was pruned after a quarter.
Twenty more minutes lie 20 hours back.
"""

import contextlib
import io
import os
import subprocess
import sys
import tarfile
import time
from pathlib import Path
from typing import Callable, Iterator, Optional

from bucket import Bucket

SCOUTFS = os.environ["SCOUTFS"]
PORT = 9000
ENDPOINT = ("--endpoint", f"http://127.0.0.1:{PORT}")
RULE = '[[rule]]\nname = "one"\npath = "/one"\nstores = ["{store}"]\n'
TIMEOUT_SECONDS = 1800
os.environ.update(AWS_ACCESS_KEY_ID="bench", AWS_SECRET_ACCESS_KEY="benchbench", AWS_REGION="us-east-1", AWS_EC2_METADATA_DISABLED="true")


def until(condition: Callable[[], object], what: str) -> None:
    end = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError(f"no {what} after {TIMEOUT_SECONDS} s")
        time.sleep(0.005)


class Site:
    def __init__(self, bucket: Bucket, files: int) -> None:
        self.bucket, self.files = bucket, files
        self.top = Path(f"site-{files}").resolve()
        self.mount = self.top / "mnt"
        self.mount.mkdir(parents=True)
        self.output = self.top / "output"
        self.agent: Optional[subprocess.Popen[bytes]] = None
        self.peak_kib = self.names = 0
        self.environment: dict[str, str] = {}

    def place(self, store: str) -> str:
        return f"s3://bench/{self.files}/{store}"

    def count(self, store: str, folder: str) -> int:
        return self.bucket.count(f"{self.files}/{store}/{folder}")

    def start(self, *words: object, stdin: Optional[int] = None, stdout: Optional[int] = None) -> subprocess.Popen[bytes]:
        with self.output.open("ab") as output:
            return subprocess.Popen([SCOUTFS, *map(str, words)], stdin=stdin, stdout=stdout or output, stderr=output, env={**os.environ, **self.environment})

    def note_peak(self, process: subprocess.Popen[bytes]) -> None:
        # A process that has just ended has no such line.
        for kib in Path(f"/proc/{process.pid}/status").read_text().partition("VmHWM:")[2].split()[:1]:
            self.peak_kib = max(self.peak_kib, int(kib))

    def wait(self, process: subprocess.Popen[bytes], *accepted: int) -> None:
        # The peak that wait4 reports is at least that of this process, which holds the bucket.
        while process.poll() is None:
            self.note_peak(process)
            time.sleep(0.02)
        if process.returncode not in (0, *accepted):
            sys.exit(f"{process.args!r} has ended with {process.returncode}:\n{self.output.read_text(errors='replace')[-3000:]}")

    def run(self, *words: object) -> None:
        self.wait(self.start(*words))

    def archive(self, *words: object) -> None:
        self.run("archive", *words, "-p", self.mount)

    def devices(self, name: str) -> tuple[Path, Path]:
        meta, data = self.top / f"{name}.meta", self.top / f"{name}.data"
        subprocess.run(["truncate", "-s", "64G", meta, data], check=True)
        return meta, data

    def mount_on(self, meta: Path, data: Path) -> None:
        self.run("mount", "-o", f"metadev_path={meta},quorum_slot_nr=0", "--log", self.top / "daemon.log", data, self.mount)

    def sync(self) -> None:
        subprocess.run(["sync", self.mount], check=True)

    def set_rule(self, store: str) -> None:
        (self.top / "rules").write_text(RULE.format(store=store))
        self.archive("rules", "--set", self.top / "rules")

    @contextlib.contextmanager
    def running_agent(self, catalog_ms: int = 60_000) -> Iterator[None]:
        before = self.output.stat().st_size
        self.environment["SCOUTFS_JAVA_OPTS"] = f"-Dscoutfs.catalog_ms={catalog_ms}"
        self.agent = self.start("archive", "run", "-p", self.mount)
        until(lambda: b"this agent archives" in self.output.read_bytes()[before:], "agent")
        yield
        self.agent.terminate()
        self.wait(self.agent)
        self.agent = None

    def add_file(self, directory: str, stores: str = "ab", folder: str = "catalog/histories/") -> Path:
        """Writes a file, and waits until the running agent has given some stores a pack, and then an object in a folder."""
        self.names += 1
        path, logged = self.mount / directory / f"new-{self.names}", len(self.bucket.log)
        path.write_bytes(os.urandom(100))
        self.sync()

        def has_both(store: str) -> bool:
            puts = (line for line in self.bucket.log[logged:] if line.startswith(f"PUT {self.files}/{store}/"))
            return all(any(f"/{store}/{name}" in line for line in puts) for name in ("packs/", folder))

        until(lambda: all(map(has_both, stores)), "copy of a new file")
        return path

    def path_of(self, number: int) -> str:
        tenth = number * 10 // self.files
        return f"wide/{number:09d}" if tenth == 9 else f"{'one' if tenth == 0 else 'all'}/{number // 100_000:03d}/{number // 1000 % 100:02d}/{number:09d}"

    def make(self) -> None:
        meta, data = self.devices("first")
        self.run("mkfs", "-Q", "0,127.0.0.1,42000", meta, data)
        self.mount_on(meta, data)
        copy = self.start("copy", "-", f"{self.mount}/", stdin=subprocess.PIPE)
        assert copy.stdin
        with copy.stdin, tarfile.open(fileobj=copy.stdin, mode="w|", format=tarfile.USTAR_FORMAT) as tar:
            for number in range(self.files):
                member = tarfile.TarInfo(self.path_of(number))
                member.size = 100
                tar.addfile(member, io.BytesIO(os.urandom(100)))
        self.wait(copy)
        for number in range(0, self.files, 100):
            os.truncate(self.mount / self.path_of(number), 1_100_000)
        (self.mount / "busy").mkdir()
        (self.mount / "busy/deleted").write_text("contents")
        self.sync()
        for store in "ab":
            self.archive("store", "add", store, self.place(store), *ENDPOINT)
        self.set_rule("a")
        self.archive("settings", "--keep-past=90d")
        self.archive("settings", "--min-copies=1")

    def set_clock(self, hours: int) -> None:
        """Lets the commands and the bucket live some hours from now."""
        self.environment, self.bucket.age = {}, -hours * 3600
        if hours:
            library = subprocess.run(["faketime", "now", "printenv", "LD_PRELOAD"], check=True, capture_output=True, text=True).stdout.strip()
            self.environment = {"LD_PRELOAD": library, "FAKETIME": f"{hours * 3600:+}", "FAKETIME_DONT_FAKE_MONOTONIC": "1", "FAKETIME_FORCE_MONOTONIC_FIX": "0", "NO_FAKE_STAT": "1", "FAKETIME_CACHE_DURATION": "86400"}

    def pass_minutes(self, count: int) -> None:
        with self.running_agent(catalog_ms=20):
            files = [self.add_file("busy")]
            for _ in range(count - 1):
                files.append(self.add_file("busy"))
                # Every other file stays, so that prune has small packs to merge.
                if len(files) % 2:
                    files[-3].unlink()
