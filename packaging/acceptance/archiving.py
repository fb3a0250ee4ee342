"""The steps that take files through the stores, and back."""
import contextlib
import itertools
import json
import time
from pathlib import Path
from typing import Iterator

from cluster import Cluster
from commands import Finding, together
from report import NotTried
from sample import Sample
from sshhost import SshHost

DRILL_PORT = 42099
# The drill's volume is removed also if the test dies.
END_DRILL = '! mountpoint -q "$1/mnt" || scoutfs umount "$1/mnt" || scoutfs umount -f "$1/mnt"; rm -f "$1"/{meta,data}.img; rmdir "$1/mnt" "$1"'


@contextlib.contextmanager
def agents(hosts: list[SshHost], *options: str) -> Iterator[None]:
    with contextlib.ExitStack() as stack:
        name = "staging-agent" if options else "agent"
        for job in [stack.enter_context(host.background(name, 'exec scoutfs archive run -p "$@"', host.mount, *options)) for host in hosts]:
            job.wait_for("] staging for " if options else "] archiving ")
        yield


class Archive:
    def __init__(self, cluster: Cluster, places: list[str], samples: list[Sample]) -> None:
        self.cluster = cluster
        self.report = cluster.report
        self.places = places
        self.samples = samples
        # These are the places of the volume's stores, by name.
        self.stores: dict[str, str] = {}

    def first_host(self) -> SshHost:
        if not self.stores:
            raise NotTried("the volume has no store: name one with --store")
        return self.cluster.hosts[0]

    def add_stores(self, host: SshHost) -> None:
        # The exit codes 1 and 2 report problems. A volume that has no stores yet has no list of them.
        status = json.loads(host.script("scoutfs status", 'scoutfs status --json "$1" || (($? < 3))', host.mount))
        known = status["volumes"][0].get("stores", [])
        self.stores = {store["name"]: store["place"] for store in known if store["state"] == "active"}
        names = (name for name in map("store{}".format, itertools.count(1)) if all(store["name"] != name for store in known))
        for place in self.places:
            if all(place.split("?")[0].rstrip("/") != other.split("?")[0].rstrip("/") for other in self.stores.values()):
                name = next(names)
                host.archive("store", "add", name, place)
                self.stores[name] = place

    def check_sharing(self) -> str:
        """Each host writes a new copy, which all hosts must then find. So a clone of a store fails too."""
        hosts = self.cluster.hosts
        self.add_stores(hosts[0])
        self.first_host()
        # The test counts the copies itself, and a site may try one store at a time.
        hosts[0].archive("settings", "--min-copies=1")
        self.report.remarks.append("The volume and its stores keep the files of the test: " + ", ".join(self.stores.values()))
        again = []
        for host in hosts:
            write_file(host)
            try:
                host.archive("run", "--once")
            except Finding:
                # A host that saw a clone in an earlier test stops the others, until its turn has come.
                again.append(host)
        for host in reversed(again):
            write_file(host)
            host.archive("run", "--once")
        self.expect_state("archived")
        for name in self.stores:
            together(lambda host: host.archive("verify", "--store", name, host.top), hosts)
        return "each host writes to each store, and reads what the others have written"

    def expect_state(self, state: str) -> int:
        """Returns the number of files. An empty one, which the fenced host can have left, has no copy."""
        host = self.first_host()
        files = [file for file in map(json.loads, host.text("scoutfs", "archive", "state", "--json", host.top).splitlines()) if file["size"]]
        for file in files:
            if (file["state"], file["copies"]) != (state, len(self.stores)):
                raise Finding(f"{file['path']} is {file['state']} with {file['copies']} copies, and should be {state} with {len(self.stores)}:"
                              " see 'scoutfs archive state --explain'")
        return len(files)

    def archive(self) -> str:
        host, other = self.first_host(), self.cluster.hosts[-1]
        for sample in self.samples:
            with sample.timed(self.report, f"write on {host.name}"):
                sample.write(host)
            if other is not host:
                with sample.timed(self.report, f"read on {other.name}"):
                    sample.compare(other)
            with sample.timed(self.report, "archive into all stores at once"):
                host.archive("run", "--once")
        for name, place in self.stores.items():
            with self.samples[0].timed(self.report, f"verify in {place}"):
                host.archive("verify", "--store", name, host.top / self.samples[0].name)
        return f"{self.expect_state('archived')} files have a copy in each store"

    def release(self) -> str:
        host = self.first_host()
        with agents(self.cluster.hosts):
            for sample in self.samples:
                with sample.timed(self.report, "release"):
                    host.archive("release", host.top / sample.name)
            host.archive("release", host.top)
        return f"{self.expect_state('offline')} files are offline"

    def recall(self) -> str:
        self.first_host()
        host = self.cluster.hosts[-1]
        with agents(self.cluster.hosts, "--stage-only"):
            for sample in self.samples:
                with sample.timed(self.report, f"recall on {host.name}"):
                    sample.compare(host)
            self.cluster.compare_on_all()
        return "programs read the released files as they were written"

    def drill(self) -> str:
        host = self.first_host()
        sums = sums_of(host)
        for place in self.stores.values():
            directory = Path(host.text("mktemp", "-d", "/var/tmp/scoutfs-drill.XXXXXX"))
            with host.background("drill", "exec sleep infinity", directory, last=END_DRILL):
                self.restore(SshHost(host.name, host.ssh, directory / "mnt", host.top.name, host.seconds), place, sums)
        return f"each store alone gives a volume with all {len(sums)} files"

    def restore(self, drill: SshHost, place: str, sums: set[str]) -> None:
        meta, data = drill.mount.with_name("meta.img"), drill.mount.with_name("data.img")
        drill.run("mkdir", drill.mount)
        drill.run("truncate", "-s", "64G", meta, data)
        start = time.monotonic()
        drill.run("scoutfs", "archive", "restore", "--drill", "--only", "--store", place, "-Q", f"0,127.0.0.1,{DRILL_PORT}", meta, data)
        seconds = time.monotonic() - start
        self.report.rates.append(f"{len(sums) / seconds:8.1f} files/s  restore from {place}: {len(sums)} files in {seconds:.1f} s")
        drill.run("scoutfs", "mount", "-o", f"metadev_path={meta},quorum_slot_nr=0", data, drill.mount)
        different = sums ^ sums_of(drill)
        if different:
            raise Finding(f"the volume from {place} has other files than the scratch volume, such as {min(different)}")
        drill.archive("verify", "--all")
        with agents([drill], "--stage-only"):
            self.cluster.compare(drill)


def write_file(host: SshHost) -> None:
    host.script("writing a file", 'head -c 5000 /dev/urandom > "$1"; sync "$1"', host.top / f"from-{host.name}")


def sums_of(host: SshHost) -> set[str]:
    return set(host.script("listing the sums of the files", 'cd "$1"; scoutfs archive state --sums .', host.top).splitlines())
