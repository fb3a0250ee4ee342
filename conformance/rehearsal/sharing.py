#!/usr/bin/env python3
"""Checks what users behind NFS-Ganesha and Samba get of released files, with the settings of the manual.

Needs root, ganesha.nfsd with its VFS back end, smbd and smbclient. Exits with 0 if there is no finding.
"""
import argparse
import ctypes
import fcntl
import os
import random
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[2] / "packaging/acceptance"))

from commands import SCOUTFS, Finding, run, say, spawn, until
from hosts import Host, Volume
from model import compare
from nfs import IO_ERROR, NO_SPACE, NfsClient, NfsError
from private import rehearse_privately
from servers import Ganesha, Samba

MIB = 1 << 20
FILES, READS_OF_FILE, READ_BYTES = 16, 16, 4096
# The agent opens a file that is so many times as large as the others.
LARGE = 64
OFFLINE, HIDDEN = 0x1000, 0x2
LIBC = ctypes.CDLL(None, use_errno=True)


def contents(name: str) -> bytes:
    return random.Random(name).randbytes(READS_OF_FILE * READ_BYTES)


def expect(holds: object, what: str) -> None:
    if not holds:
        raise Finding("this does not hold: " + what)


def expect_error(status: int, what: str, client: NfsClient, path: Path, data: bytes = b"") -> None:
    """Reads a file, or writes into it."""
    try:
        client.write(client.find(path), 0, data) if data else client.read(client.find(path))
    except NfsError as e:
        expect(e.status == status, f"{what} gives the error {status}, and not {e.status}")
    else:
        raise Finding(f"{what} has not failed")


def full_volume_refuses_writes(host: Host, server: Ganesha) -> None:
    filler = host.path / "filler"
    filler.touch()
    expect_error(NO_SPACE, "a write beyond the size of the volume", NfsClient(server.port), filler, bytes(160 * MIB))
    os.truncate(filler, 0)
    host.sync()


def samba_shows_offline_files(host: Host, server: Samba) -> None:
    def attributes(name: str) -> int:
        found = re.search(r"^attributes:.*\((\w+)\)$", run(*server.client("allinfo " + name)).decode(), re.MULTILINE)
        assert found
        return int(found[1], 16)

    expect(attributes("plain") & OFFLINE and not attributes("online") & OFFLINE, "only the released file is offline")
    run(*server.client("setmode hidden +h"))
    expect(attributes("hidden") & (OFFLINE | HIDDEN) == OFFLINE | HIDDEN, "a file with stored attributes is offline, too")
    stored = os.getxattr(host.path / "hidden", "user.DOSATTRIB")
    host.archive("stage", "--store", Path("store").absolute(), host.path / "hidden")
    expect(attributes("hidden") & (OFFLINE | HIDDEN) == HIDDEN, "a staged file is not offline")
    expect(stored == os.getxattr(host.path / "hidden", "user.DOSATTRIB") and not os.listxattr(host.path / "plain"), "programs that copy do not see the bit")


def nfs_server_does_not_wait(host: Host, server: Ganesha) -> None:
    clients = [NfsClient(server.port) for _ in range(FILES * READS_OF_FILE)]

    def read(number: int) -> None:
        name, offset = f"cold{number // READS_OF_FILE}", number % READS_OF_FILE * READ_BYTES
        found = clients[number].read_part(clients[number].find(host.path / name), offset, READ_BYTES)
        compare(f"{name} at {offset}", found, contents(name)[offset:offset + READ_BYTES])

    readers = [spawn("reader", lambda number=number: read(number)) for number in range(len(clients))]  # type: ignore[misc]
    until(lambda: all(client.delays for client in clients), "an answer to each of the reads")
    other = NfsClient(server.port)
    compare("the online file", other.read(other.find(host.path / "online")), contents("online"))
    expect(not other.delays and all(reader.is_alive() for reader in readers), "only the readers of released files wait")
    run(SCOUTFS, "restart", host.path)
    host.start_agent()
    for reader in readers:
        reader.join()
    other.write(other.find(host.path / "written"), 1, b"new")
    compare("the written file", (host.path / "written").read_bytes(), contents("written")[:1] + b"new" + contents("written")[4:])
    say(f"{len(clients)} reads have their bytes after {sum(client.delays for client in clients)} repetitions")


def agent_does_not_wait_for_a_lease(host: Host) -> None:
    """A delegation of the kernel's NFS server is such a lease. The kernel would take it away after 45 seconds."""
    with (host.path / "leased").open("rb") as file:
        fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)
        fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_RDLCK)
        compare("a file with a lease", file.read(), contents("leased") * LARGE)
        expect("LEASE" in Path(f"/proc/self/fdinfo/{file.fileno()}").read_text(), "the file is staged while its lease lasts")


def handle_of(path: Path) -> bytes:
    handle = ctypes.create_string_buffer((128).to_bytes(4, sys.byteorder), 136)
    expect(LIBC.name_to_handle_at(-1, bytes(path), handle, ctypes.byref(ctypes.c_int()), 0) == 0, f"{path} has a handle")
    return handle.raw


def names_by_handle(host: Host, handle: bytes) -> object:
    top = os.open(host.path, os.O_RDONLY)
    directory = LIBC.open_by_handle_at(top, handle, os.O_RDONLY)
    os.close(top)
    if directory < 0:
        return os.strerror(ctypes.get_errno())
    try:
        return os.listdir(directory)
    finally:
        os.close(directory)


def handles_outlive_a_move(hosts: list[Host]) -> None:
    """A directory that is moved while it is in use gets a second handle there (docs/dev/decisions/0015-a-moved-directory-has-another-node-id.md)."""
    here, there = hosts[0].path, hosts[1].path
    (here / "from/moved/below/inside").mkdir(parents=True)
    (here / "to").mkdir()
    in_use = os.open(here / "from/moved", os.O_RDONLY)
    handles = [(handle_of(here / "from/moved"), ["below"])]
    (there / "from/moved").rename(there / "to/moved")
    handles += [(handle_of(here / "to/moved"), ["below"]), (handle_of(here / "to/moved/below"), ["inside"])]
    expect(handles[0][0] != handles[1][0], "the moved directory has two handles")
    for turn in range(3):
        for host in hosts:
            for handle, names in handles:
                found = names_by_handle(host, handle)
                expect(found == names, f"a handle on {host.name} leads to {names}, and not to {found}, in turn {turn}")
        if turn == 0:
            os.close(in_use)


def handles_outlive_a_move_of_the_export(server: Ganesha, old: Host, new: Host) -> None:
    """The two mounts have different device numbers."""
    handle = NfsClient(server.port).find(old.path / "online")
    successor = Ganesha(new.path, "successor", server.port + 1)
    compare("a file by the handle of another host", NfsClient(successor.port).read(handle), contents("online"))
    successor.stop()


def check(_: argparse.Namespace) -> None:
    volume = Volume("host", 128 * MIB, "")
    volume.hosts.pop()
    volume.make()
    volume.mount()
    host = volume.hosts[0]
    handles_outlive_a_move(volume.hosts)
    ganesha, samba = Ganesha(host.path), Samba(host.path)
    full_volume_refuses_writes(host, ganesha)

    cold = [*(f"cold{i}" for i in range(FILES)), "plain", "hidden", "written", "lost", "fetched", "leased"]
    for name in [*cold, "online"]:
        (host.path / name).write_bytes(contents(name) * (LARGE if name == "leased" else 1))
    host.archive("store", "add", "store", Path("store").absolute())
    host.archive("settings", "--min-copies=1")
    host.archive("run", "--once")
    host.archive("release", "--store", Path("store").absolute(), *(host.path / name for name in cold))
    samba_shows_offline_files(host, samba)
    nfs_server_does_not_wait(host, ganesha)
    agent_does_not_wait_for_a_lease(host)
    run(*samba.client("get fetched"))
    compare("a released file through Samba", Path("fetched").read_bytes(), contents("fetched"))

    host.stop_agent()
    host.start_agent("--no-recall")
    expect_error(IO_ERROR, "a read with --no-recall", NfsClient(ganesha.port), host.path / "plain")
    refusal = subprocess.run(samba.client("get plain"), capture_output=True, text=True, check=False)
    expect(refusal.returncode and "NOT_FOUND" not in refusal.stdout + refusal.stderr, f"Samba does not deny that the file exists: {refusal}")
    host.stop_agent()
    shutil.rmtree("store/objects")
    Path("store/objects").mkdir()
    host.start_agent()
    expect_error(IO_ERROR, "a read whose recall fails", NfsClient(ganesha.port), host.path / "lost")
    host.stop_agent()
    handles_outlive_a_move_of_the_export(ganesha, *volume.hosts)
    ganesha.stop()
    samba.stop()
    volume.unmount_and_check()


rehearse_privately(argparse.ArgumentParser(description=__doc__), lambda _: ("ganesha.nfsd", "smbd", "smbclient"), check)
