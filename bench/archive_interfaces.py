"""The part 'interfaces' of 'bench/run archive': a real tree through NFS, java.nio.file and Hadoop, beside the local disk through the same."""

import ctypes
import errno
import os
import shutil
import time
from pathlib import Path

import archive_trees
from archive_steps import OURS, Options, Times, run, running
from archive_volume import Volume
from sharing_hosts import NfsClient

ROOT = Path(__file__).resolve().parent.parent
PEER = "the local disk"
PIECE_BYTES = 1 << 20
RETRIES, RETRY_SECONDS = 300, 0.1


class NfsTree(NfsClient):
    def put(self, source: Path) -> None:
        for directory, _, files in os.walk(source):
            top = Path("tree", Path(directory).relative_to(source))
            self.mkdir(str(top))
            for name in files:
                file, contents = ctypes.c_void_p(), Path(directory, name).read_bytes()
                self.call("creat", f"/{top}/{name}".encode(), 0o644, ctypes.byref(file))
                for at in range(0, len(contents), PIECE_BYTES):
                    piece = contents[at : at + PIECE_BYTES]
                    self.call("write", file, ctypes.c_uint64(len(piece)), piece)
                self.call("close", file)

    def get(self, files: list[tuple[Path, int]]) -> None:
        buffer = ctypes.create_string_buffer(PIECE_BYTES)
        for path, size in files:
            file = ctypes.c_void_p()
            self.call("open", f"/tree/{path}".encode(), os.O_RDONLY, ctypes.byref(file))
            for at in range(0, size, PIECE_BYTES):
                self.read(file, at, min(PIECE_BYTES, size - at), buffer)
            self.call("close", file)

    def read(self, file: ctypes.c_void_p, at: int, count: int, buffer: object) -> None:
        """The server answers "try again" for a released file. libnfs does not do that by itself, and reports a bad address."""
        for left in reversed(range(RETRIES)):
            try:
                return self.call("pread", file, ctypes.c_uint64(at), ctypes.c_uint64(count), buffer)
            except OSError as error:
                if error.errno != errno.EFAULT or not left:
                    raise
            time.sleep(RETRY_SECONDS)


def nfs_round(times: Times, volume: Volume, plain: Path, disk: Path) -> None:
    files = list(archive_trees.sizes_below(plain))
    for who, top in ((OURS, volume.mount), (PEER, disk)):
        client = NfsTree(str(top))
        times.measure("NFS: write", who, lambda: client.put(plain), top)
        times.measure("NFS: read", who, lambda: client.get(files))
        if who == OURS:
            run(*volume.archive("run", "--once"))
            with volume.agent():
                run(*volume.archive("release", top / "tree"))
                times.measure("NFS: read released files", who, lambda: client.get(files), top)
        run("diff", "-r", plain, top / "tree")
        shutil.rmtree(top / "tree")
    times.seconds["NFS: read released files"][PEER] = times.seconds["NFS: read"][PEER]


def java_round(times: Times, volume: Volume, plain: Path, disk: Path, java: list[object]) -> None:
    for step in ("write", "list", "read", "remove"):
        times.command(f"java.nio.file: {step}", OURS, *java, "NioTree", step, plain, "/tree", volume.meta, volume.data, needed=True)
        times.command(f"java.nio.file: {step}", PEER, *java, "NioTree", step, plain, disk / "tree", durable=disk, needed=True)
    shell = [*java, "org.apache.hadoop.fs.FsShell", f"-Dfs.scoutfs.bench.metadev_path={volume.meta}", f"-Dfs.scoutfs.bench.datadev_path={volume.data}"]
    for step, *words in (["write", "-put", "-d", str(plain)], ["list", "-count"], ["remove", "-rm", "-r"]) if times.options.wants("Hadoop") else []:
        times.command(f"Hadoop: {step}", OURS, *shell, *words, "scoutfs://bench/tree", needed=True)
        times.command(f"Hadoop: {step}", PEER, *shell, *words, f"file://{disk}/tree", durable=disk, needed=True)


def measure(options: Options) -> None:
    plain, disk, volume = Path("plain").resolve(), Path("disk").resolve(), Volume(Path("interfaces"))
    archive_trees.mixed(options.tree, plain)
    for directory in (disk, volume.top / "stores", Path("/run/rpcbind")):
        directory.mkdir()
    volume.add_stores(options, str(volume.top / "stores"), "--packed")
    home = Path(run(ROOT / "scoutfs", "--java-home").decode().strip())
    run(home / "bin/javac", "-d", "classes", ROOT / "bench/NioTree.java")
    Path("classes/core-site.xml").write_text("<configuration/>")
    classes = ":".join(["classes", *map(str, ROOT.glob("hadoop/target/quick/scoutfs-hadoop-*.jar")), (ROOT / "hadoop/target/classpath.txt").read_text()])
    exports = (
        f"EXPORT {{ Export_Id = {number}; Path = {top}; Protocols = 3; Access_Type = RW; Squash = none; Attr_Expiration_Time = 0;"
        " FSAL { Name = VFS; fsid_type = Major64; } }\n" for number, top in enumerate((volume.mount, disk), 1))
    Path("ganesha.conf").write_text(
        "NFS_CORE_PARAM { Protocols = 3; Enable_RQUOTA = false; Enable_NLM = false; }\nNFS_KRB5 { Active_krb5 = false; }\n"
        f"NFSV4 {{ Graceless = true; RecoveryRoot = {Path.cwd()}; }}\n" + "".join(exports))
    run("rpcbind")
    times = Times(archive_trees.describe(plain), options)
    with running("server", Path("ganesha.log"), b"NFS SERVER INITIALIZED", "ganesha.nfsd", "-F", "-f", Path("ganesha.conf").resolve(), "-L", "STDOUT",
                 "-p", Path("ganesha.pid").resolve()):
        for number in range(options.rounds):
            print(f"{times.title}: round {number + 1}")
            if options.wants("NFS"):
                nfs_round(times, volume, plain, disk)
            java_round(times, volume, plain, disk, [home / "bin/java", "--enable-native-access=ALL-UNNAMED", "-cp", classes])
    volume.unmount()
    for directory in (volume.top, plain, disk):
        shutil.rmtree(directory)
    times.report()
