"""The steps of 'bench/run transfers'."""

import argparse
import io
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tarfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Callable, Optional

from activity import Watch, Work
from ratios import change, table

SCOUTFS = os.environ["SCOUTFS"]
NEAR, FAR = "https://127.0.0.1:9000", "https://127.0.0.1:9001"
USER = 1000
CATALOG_SECONDS = 10
WARM_UP_SECONDS = 150
# The daily verification would begin after ten minutes, and read all earlier rounds amid a step.
NO_UPKEEP = "-Dscoutfs.upkeep_ms=86400000"
# How often the agent looks for changed files, by default.
POLL_SECONDS = 5
# The agent renews its lock every 45 s. It is suspended only while that is not due.
FRESH_LOCK_SECONDS = 20
RUNNING, FRESH = "a running agent", "a fresh command"


@dataclass
class Case:
    title: str
    files: int
    size: int
    endpoint: str
    stores: int = 1
    encrypted: bool = False


CASES = {
    "small": Case("near, 100,000 files of 4 KiB", 100_000, 4 << 10, NEAR),
    "large": Case("near, 4 files of 256 MiB", 4, 256 << 20, NEAR),
    "far-large": Case("far, one file of 512 MiB", 1, 512 << 20, FAR),
    "far-many": Case("far, 200 files of 2 MiB", 200, 2 << 20, FAR),
    "two-stores": Case("near, 4 files of 256 MiB, which we store twice", 4, 256 << 20, NEAR, stores=2),
    "encrypted": Case("near, 4 files of 256 MiB, which we encrypt", 4, 256 << 20, NEAR, encrypted=True),
}
# The names of the processes whose time is shown apart.
names: dict[int, str] = {}


def run(*words: object, user: Optional[int] = None, **variables: str) -> None:
    done = subprocess.run(list(map(str, words)), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, user=user, group=user, env=os.environ | variables)
    if done.returncode:
        sys.exit(f"{done.args} has ended with {done.returncode}:\n{done.stdout[-3000:].decode(errors='replace')}")


def start(name: str, log: Path, *words: object, **variables: str) -> subprocess.Popen[bytes]:
    with log.open("ab") as output:
        process = subprocess.Popen(list(map(str, words)), stdout=output, stderr=output, env=os.environ | variables)
    names[process.pid] = name
    return process


def start_servers() -> None:
    Path("certs").mkdir()
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=bench", "-addext",
        "subjectAltName=IP:127.0.0.1", "-keyout", "certs/private.key", "-out", "certs/public.crt")
    trusted = str(Path("certs/public.crt").resolve())
    os.environ.pop("AWS_CA_BUNDLE", None)
    os.environ.update(AWS_ACCESS_KEY_ID="bench", AWS_SECRET_ACCESS_KEY="benchbench", AWS_EC2_METADATA_DISABLED="true", RESTIC_PASSWORD="bench",
                      RESTIC_CACERT=trusted, RESTIC_CACHE_DIR="restic-cache", RCLONE_CONFIG="/dev/null", RCLONE_CA_CERT=trusted, RCLONE_S3_PROVIDER="Minio",
                      RCLONE_S3_ENV_AUTH="true", RCLONE_S3_ENDPOINT=FAR)
    for bucket in ("ours", "peer"):
        Path("objects", bucket).mkdir(parents=True)
    start("server", Path("s3.log"), os.environ.get("MINIO", "minio"), "server", "--quiet", "--certs-dir", "certs", "--address", "127.0.0.1:9000", "objects",
          MINIO_ROOT_USER="bench", MINIO_ROOT_PASSWORD="benchbench", MINIO_UPDATE="off", MINIO_BROWSER="off")
    start("relay", Path("s3.log"), Path(__file__).with_name("distant.py"), 9001, 9000, os.environ.get("BENCH_ROUND_TRIP_MS", 30),
          os.environ.get("BENCH_MEGABYTES", 20))


class Site:
    """A volume with its stores, and the same files on the local disk for the peers."""

    def __init__(self, name: str) -> None:
        self.name, self.case = name, CASES[name]
        self.top = Path(name).resolve()
        self.mount, self.plain, self.tar = self.top / "mnt", self.top / "plain", self.top / "files.tar"
        self.trees = 0
        self.results: dict[tuple[str, str], list[Work]] = {}
        self.mount.mkdir(parents=True)
        self.plain.mkdir()
        with tarfile.open(self.tar, "w", format=tarfile.USTAR_FORMAT) as tar:
            for number in range(self.case.files):
                member = tarfile.TarInfo(f"{number // 1000:04d}/{number:07d}")
                member.size, member.uid = self.case.size, USER
                tar.addfile(member, io.BytesIO(os.urandom(member.size)))
        run("tar", "-xf", self.tar, "-C", self.plain)
        meta, data = self.top / "meta", self.top / "data"
        run("truncate", "-s", "64G", meta, data)
        run(SCOUTFS, "mkfs", "-Q", "0,127.0.0.1,42000", meta, data)
        before = set(Path("/proc").glob("[0-9]*"))
        run(SCOUTFS, "mount", "-o", f"metadev_path={meta},quorum_slot_nr=0", "--log", "daemon.log", data, self.mount)
        names.update({int(process.name): "daemon" for process in set(Path("/proc").glob("[0-9]*")) - before})
        self.stores = [f"s{number}" for number in range(self.case.stores)]
        key = self.top / "key"
        if self.case.encrypted:
            run("age-keygen", "-o", key)
            os.environ["SCOUTFS_KEYS"] = str(key)
        self.archive("settings", "--min-copies=1", "--settle=0")
        for store in self.stores:
            self.archive("store", "add", store, f"s3://ours/{name}/{store}", "--endpoint", self.case.endpoint, "--ca-bundle", Path("certs/public.crt").resolve(),
                         *["--key", key] * self.case.encrypted)
            if self.case.encrypted:
                subprocess.run([SCOUTFS, "archive", "store", "set", "-p", self.mount, store, "--key-copy", "-"], input=key.read_bytes(), stdout=subprocess.DEVNULL, check=True)

    def archive(self, *words: object, user: Optional[int] = None) -> None:
        run(SCOUTFS, "archive", *words, "-p", self.mount, user=user)

    def new_tree(self) -> Path:
        self.trees += 1
        tree = self.mount / f"tree-{self.trees}"
        tree.mkdir()
        with self.tar.open("rb") as tar:
            subprocess.run([SCOUTFS, "copy", "-", f"{tree}/"], stdin=tar, stdout=subprocess.DEVNULL, check=True)
        run("sync", tree)
        return tree

    def measure(self, who: str, step: str, work: Callable[[], object]) -> None:
        run("sync", "-f", self.top)
        watch = Watch(names)
        work()
        result = watch.until_idle(CATALOG_SECONDS + 2) if who == RUNNING else watch.until_now()
        self.results.setdefault((who, step), []).append(result)
        shares = ", ".join(f"{name} {seconds:.1f}" for name, seconds in sorted(result.processor_seconds.items()))
        print(f"{self.name:10} {who:16} {step:14} {result.seconds:6.1f} s {sum(result.processor_seconds.values()):6.1f} s of processors: {shares}", flush=True)

    def peer_round(self) -> None:
        place, fetched = f"peer/{self.name}-{self.trees}", self.top / "fetched"
        if self.case.endpoint == NEAR:
            restic = ("restic", "--repo", f"s3:{NEAR}/{place}")
            run(*restic, "init")
            self.measure("peer", "store", lambda: run(*restic, "backup", self.plain))
            self.measure("peer", "stage", lambda: run(*restic, "restore", "latest", "--target", fetched))
        else:
            self.measure("peer", "store", lambda: run("rclone", "copy", self.plain, f":s3:{place}"))
            self.measure("peer", "stage", lambda: run("rclone", "copy", f":s3:{place}", fetched))
        shutil.rmtree(fetched)
        shutil.rmtree(Path("objects", place))

    def agent_round(self, agent: subprocess.Popen[bytes]) -> None:
        # The agent is suspended while the files arrive, so that writing them is not measured.
        while any(time.time() - Path("objects/ours", self.name, store, "lock").stat().st_mtime > FRESH_LOCK_SECONDS for store in self.stores):
            time.sleep(0.2)
        agent.send_signal(signal.SIGSTOP)
        poll_due = time.monotonic() + POLL_SECONDS
        tree = self.new_tree()
        # The step begins when the agent's poll is due. Otherwise it would begin with a wait for that timer, which counts if it is short.
        time.sleep(max(0, poll_due - time.monotonic()))
        self.measure(RUNNING, "store", lambda: agent.send_signal(signal.SIGCONT))
        # A user's release fails for a file that has no copy, so it also shows that storing was complete.
        self.measure(RUNNING, "release", lambda: self.archive("release", tree, user=USER))
        self.measure(RUNNING, "stage", lambda: self.archive("stage", tree, user=USER))

    def warm_up(self) -> None:
        watch = Watch(names)
        while watch.until_now().seconds < WARM_UP_SECONDS:
            tree = self.new_tree()
            self.archive("release", tree, user=USER)
            self.archive("stage", tree, user=USER)
        watch.until_idle(CATALOG_SECONDS + 2)

    def with_agent(self, rounds: int) -> None:
        log = self.top / "agent.log"
        agent = start("agent", log, SCOUTFS, "archive", "run", "-p", self.mount, f"--catalog-interval={CATALOG_SECONDS}s",
                      SCOUTFS_JAVA_OPTS=f"{NO_UPKEEP} {os.environ.get('BENCH_AGENT_OPTS', '')}")
        while b"this agent archives" not in log.read_bytes():
            if agent.poll() is not None:
                sys.exit(log.read_text())
            time.sleep(0.1)
        print("warm-up, not counted")
        self.warm_up()
        for _ in range(rounds):
            self.agent_round(agent)
            self.peer_round()
        print(f"{self.name:10} the agent's peak memory: {int(Path(f'/proc/{agent.pid}/status').read_text().partition('VmHWM:')[2].split()[0]) >> 10} MiB")
        agent.terminate()
        agent.wait()

    def fresh_round(self) -> None:
        tree, stores = self.new_tree(), [f"--store={store}" for store in self.stores]
        self.measure(FRESH, "store", lambda: self.archive("run", "--once"))
        self.measure(FRESH, "the next run", lambda: self.archive("run", "--once"))
        self.measure(FRESH, "release", lambda: self.archive("release", *stores, tree))
        self.measure(FRESH, "stage", lambda: self.archive("stage", *stores, tree))
        self.peer_round()

    def rows(self, who: str, rounds: int) -> list[list[str]]:
        """Compares the last rounds."""
        rows = []
        for step in ("store", "stage"):
            ours, peer = (self.results[name, step][-rounds:] for name in (who, "peer"))
            seconds = [[work.seconds for work in works] for works in (ours, peer)]
            processors = (statistics.median(sum(work.processor_seconds.values()) for work in works) for works in (ours, peer))
            rows.append([f"{self.case.title}: {step}, {who}", *(f"{statistics.median(some):.1f} s" for some in seconds), change(seconds[1], seconds[0]),
                         ", ".join(f"{some:.0f} s" for some in processors)])
        return rows

    def close(self) -> None:
        run("diff", "-r", self.plain, self.mount / f"tree-{self.trees}")
        run(SCOUTFS, "umount", self.mount)
        shutil.rmtree(self.top)
        shutil.rmtree(Path("objects/ours", self.name))


def main() -> None:
    parser = argparse.ArgumentParser(prog="bench/run transfers")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--only", choices=["agent", "fresh"])
    parser.add_argument("cases", nargs="*", metavar="CASE")
    options = parser.parse_args()
    if options.rounds < 1 or not set(options.cases) <= set(CASES):
        parser.error("give at least one round, and some of the cases " + ", ".join(CASES))
    start_servers()
    rows = []
    for name in options.cases or CASES:
        site = Site(name)
        if options.only != "fresh":
            site.with_agent(options.rounds)
            rows += site.rows(RUNNING, options.rounds)
        if options.only != "agent":
            for _ in range(options.rounds):
                site.fresh_round()
            rows += site.rows(FRESH, options.rounds)
        site.close()
    table(["", "scoutfs", "Peer", "Ratio of the rates", "Processor time, ours and the peer's"], rows)


if __name__ == "__main__":
    main()
