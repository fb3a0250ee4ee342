"""The places of the stores: a bucket in MinIO, and directories that have a file system each."""
import contextlib
import os
import signal
import subprocess
import urllib.request
from pathlib import Path
from typing import Iterator

from commands import SCOUTFS, Outage, run, until
from hosts import Host

ADDRESS = "127.0.0.1:9000"
DIRECTORY_BYTES = 4 << 30


class Bucket:
    name = "bucket"
    place = f"s3://rehearsal/volume?endpoint=http://{ADDRESS}"

    def __init__(self) -> None:
        for variable in [name for name in os.environ if name.startswith("AWS_") or name.lower().endswith("_proxy")]:
            del os.environ[variable]
        os.environ.update(AWS_ACCESS_KEY_ID="rehearsal", AWS_SECRET_ACCESS_KEY="rehearsal", AWS_EC2_METADATA_DISABLED="true")
        settings = dict(os.environ, MINIO_ROOT_USER="rehearsal", MINIO_ROOT_PASSWORD="rehearsal", MINIO_UPDATE="off", MINIO_BROWSER="off",
                        MINIO_API_DELETE_CLEANUP_INTERVAL="30s")
        Path("minio/rehearsal").mkdir(parents=True)
        with open("minio.log", "wb") as log:
            self.server = subprocess.Popen(["minio", "server", "--quiet", "--address", ADDRESS, "minio"], env=settings, stdout=log, stderr=log)
        self.outage = Outage()

    def add(self, host: Host) -> None:
        until(self.answers, "the start of MinIO")
        host.archive("store", "add", self.name, self.place)

    def answers(self) -> bool:
        with contextlib.suppress(OSError), urllib.request.urlopen(f"http://{ADDRESS}/minio/health/cluster", timeout=5):
            return True
        return False

    @contextlib.contextmanager
    def hanging(self) -> Iterator[None]:
        with self.outage.lasting():
            self.server.send_signal(signal.SIGSTOP)
            yield
            self.server.send_signal(signal.SIGCONT)


class Directory:
    def __init__(self, number: int, packed: bool) -> None:
        self.number = number
        self.packed = packed
        self.name = f"directory{number}"
        self.top = Path(self.name).absolute()
        self.place = self.top / "store"

    def add(self, host: Host) -> None:
        image = Path(self.name + ".img")
        run("truncate", "-s", DIRECTORY_BYTES, image)
        run("mkfs.ext4", "-q", "-m0", "-E", "lazy_itable_init=1,lazy_journal_init=1", image)
        self.top.mkdir()
        run("mount", "-o", "loop,discard,noinit_itable", image, self.top)
        self.place.mkdir()
        host.archive("store", "add", self.name, self.place, *["--packed"] * self.packed)

    def destroy(self) -> None:
        run("umount", "--lazy", self.top)
        Path(self.name + ".img").unlink()

    @contextlib.contextmanager
    def full(self) -> Iterator[None]:
        """Leaves a little less free than the store keeps for control data, so that it takes no more contents."""
        space = os.statvfs(self.top)
        run("fallocate", "-l", (space.f_bavail - space.f_blocks // 33) * space.f_frsize, self.top / "filler")
        yield
        (self.top / "filler").unlink()


def add_tape(host: Host) -> Path:
    """Gives the volume a tape store, and returns its warm place. All later commands and agents know the library."""
    library, warm = Path("library").absolute(), Path("warm").absolute()
    run(SCOUTFS, "tape", "simulate", library, "--drives=4", "--cartridges=100", "--size=256M")
    os.environ["SCOUTFS_TAPE_FOLDER"] = str(library)
    host.archive("store", "add", "tape", warm, "--tape", "--batch=16M", "--wait=10s")
    run(SCOUTFS, "tape", "label", "-p", host.path, "--blank=100")
    return warm


class Stores:
    def __init__(self, packed: bool) -> None:
        self.bucket = Bucket()
        self.directory = Directory(0, packed)
