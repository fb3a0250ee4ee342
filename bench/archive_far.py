"""The part 'far' of 'bench/run archive': a running agent and a distant bucket, beside s5cmd and rclone."""

import os
import shutil
import signal
import subprocess
import time
from pathlib import Path

import archive_trees
from archive_steps import OURS, Options, Times, run, running
from archive_trees import USER
from archive_volume import SCOUTFS, Volume

ENDPOINT = "https://127.0.0.1:9001"
PEERS = {
    "s5cmd": f"s5cmd --log error --endpoint-url {ENDPOINT} --numworkers 64 cp -c 32 -p 16".split(),
    "rclone": """rclone copy --transfers 32 --checkers 32 --s3-upload-concurrency 32 --s3-chunk-size 16M --s3-upload-cutoff 16M --multi-thread-streams 32
        --multi-thread-cutoff 16M --multi-thread-chunk-size 16M --s3-disable-checksum --ignore-checksum --s3-no-head --s3-no-check-bucket
        --no-check-dest --fast-list --use-server-modtime""".split(),
}
# The agent renews its lock every 45 s. It is suspended only while that is not due.
FRESH_LOCK_SECONDS = 30


def make_certificate() -> Path:
    Path("certs").mkdir()
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=bench", "-addext",
        "subjectAltName=IP:127.0.0.1", "-keyout", "certs/private.key", "-out", "certs/public.crt")
    return Path("certs/public.crt").resolve()


def peers_round(times: Times, plain: Path) -> None:
    fetched = Path("fetched")
    for peer, words in PEERS.items():
        there, back = ("s3://peer/tree/", "s3://peer/tree/*") if peer == "s5cmd" else (":s3:peer/tree",) * 2
        times.measure("store", peer, lambda: run(*words, f"{plain}/", there))
        times.measure("stage", peer, lambda: run(*words, back, f"{fetched}/"), fetched)
        shutil.rmtree(fetched)
        shutil.rmtree("objects/peer/tree")
        # A peer cannot let a program read the files sooner than it has fetched them.
        times.seconds.setdefault("read", {})[peer] = times.seconds["stage"][peer]


def our_round(times: Times, volume: Volume, agent: subprocess.Popen[bytes], plain: Path) -> None:
    tree = volume.mount / f"tree-{time.time_ns()}"
    tree.mkdir()
    files = [tree / plain.name / path for path, _ in archive_trees.sizes_below(plain)]
    while any(time.time() - lock.stat().st_mtime > FRESH_LOCK_SECONDS for lock in Path("objects/ours").glob("*/lock")):
        time.sleep(0.2)
    # The agent is suspended while the files arrive, so that writing them is not measured.
    agent.send_signal(signal.SIGSTOP)
    run(SCOUTFS, "copy", plain, tree)
    records = [name for name in run(SCOUTFS, "list-hidden-xattrs", volume.mount / "first").decode().split() if name.startswith("scoutfs.hide.archive")]

    def has_records(file: Path) -> bool:
        try:
            return all(os.getxattr(file, record) for record in records)
        except OSError:
            return False

    def store() -> None:
        agent.send_signal(signal.SIGCONT)
        for file in files:
            while not has_records(file):
                time.sleep(0.02)

    times.measure("store", OURS, store, tree)
    # A user's release fails for a file that has no copy, so it also shows that storing was complete.
    times.measure("release", OURS, lambda: run(*volume.archive("release", tree), user=USER), tree)
    times.measure("stage", OURS, lambda: run(*volume.archive("stage", tree), user=USER), tree)
    run(*volume.archive("release", tree), user=USER)
    # tar would not read the files if it wrote to /dev/null.
    times.measure("read", OURS, lambda: run("tar", "-b", "2048", "-cf", "/dev/zero", "-C", tree, "."), tree)


def measure_tree(options: Options, plain: Path, certificate: Path) -> None:
    volume = Volume(Path("far"))
    volume.add_stores(options, "s3://ours", "--endpoint", ENDPOINT, "--ca-bundle", certificate)
    (volume.mount / "first").write_text("This file shows the names of the records.\n")
    run(*volume.archive("run", "--once"))
    times = Times(archive_trees.describe(plain), options)
    with volume.agent() as agent:
        print(f"{times.title}: a round that warms up, and is not counted")
        our_round(Times("", options), volume, agent, plain)
        for number in range(options.rounds):
            print(f"{times.title}: round {number + 1}")
            our_round(times, volume, agent, plain)
            peers_round(times, plain)
        print(f"The agent's peak memory: {int(Path(f'/proc/{agent.pid}/status').read_text().partition('VmHWM:')[2].split()[0]) >> 10} MiB")
    run("diff", "-r", plain, max(volume.mount.glob("tree-*")) / plain.name)
    volume.unmount()
    for directory in (volume.top, plain, *Path("objects/ours").iterdir()):
        shutil.rmtree(directory)
    times.report()


def measure(options: Options) -> None:
    certificate = make_certificate()
    os.environ.pop("AWS_CA_BUNDLE", None)
    os.environ.update(AWS_ACCESS_KEY_ID="bench", AWS_SECRET_ACCESS_KEY="benchbench", AWS_REGION="us-east-1", AWS_EC2_METADATA_DISABLED="true",
                      SSL_CERT_FILE=str(certificate), RCLONE_CONFIG="/dev/null", RCLONE_S3_PROVIDER="Minio", RCLONE_S3_ENV_AUTH="true",
                      RCLONE_S3_ENDPOINT=ENDPOINT)
    for bucket in ("ours", "peer"):
        Path("objects", bucket).mkdir(parents=True)
    server = running("server", Path("s3.log"), b"API: ", os.environ.get("MINIO", "minio"), "server", "--certs-dir", "certs", "--address", "127.0.0.1:9000",
                     "objects", MINIO_ROOT_USER="bench", MINIO_ROOT_PASSWORD="benchbench", MINIO_UPDATE="off", MINIO_BROWSER="off")
    relay = running("relay", Path("relay.log"), b"", Path(__file__).with_name("distant.py"), 9001, 9000, os.environ.get("BENCH_ROUND_TRIP_MS", 30),
                    os.environ.get("BENCH_MEGABYTES", 20))
    plain = Path("plain").resolve()
    with server, relay:
        if options.wants("large file"):
            archive_trees.large(plain)
            measure_tree(options, plain, certificate)
        if options.wants("tree"):
            archive_trees.mixed(options.tree, plain)
            measure_tree(options, plain, certificate)
