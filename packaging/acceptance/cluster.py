"""The steps that look at the hosts and the volume, and that let users work on it."""
import random
import re

from commands import Finding, together
from filesteps import MIB, FileSteps, expect_names, read_with_cat
from model import Folder, Model, contents
from report import Report
from sshhost import SshHost

OWN_DIRECTORY = re.compile(r"acceptance-\d{8}-\d{6}(-\d+)?")
STILL_MOUNTED = "The volume is still mounted."
IDENTITY = ("sh", "-c", "cat /proc/sys/kernel/random/boot_id; readlink /proc/self/ns/net; :")
HARDWARE = r"""scoutfs --version
. /etc/os-release
echo "$PRETTY_NAME, Linux $(uname -rm)" $(cat /sys/class/dmi/id/{sys_vendor,product_name} 2> /dev/null)
sha=$(grep -qwE 'sha_ni|sha2' /proc/cpuinfo && echo with || echo without)
echo "processors: $(nproc) x $(LC_ALL=C lscpu | sed -n 's/^Model name: *//p'), $sha SHA instructions"
echo "memory: $(($(sed -n 's/^MemTotal:\(.*\)kB/\1/p' /proc/meminfo) / 1024)) MiB"
for link in /sys/class/net/*; do
    if speed=$(cat "$link/speed" 2> /dev/null) && ((speed > 0)); then echo "network: ${link##*/}, $speed Mbit/s, MTU $(< "$link/mtu")"; fi
done"""
DEVICES = """kind=metadata; for device; do
    printf '%s device: ' $kind; kind=data
    if [[ -b $device ]]; then lsblk -snio NAME,SIZE,TYPE,TRAN,VENDOR,MODEL "$device"; else stat -Lc '%n: a file of %s bytes' "$device"; fi
done"""


class Cluster:
    def __init__(self, hosts: list[SshHost], report: Report, seed: int) -> None:
        # A fenced host is removed from this list.
        self.hosts = hosts
        self.report = report
        self.chance = random.Random(seed)
        self.model = Model()

    def log_in(self) -> str:
        def look(host: SshHost) -> None:
            answer = host.text("id", "-u")
            if answer != "0":
                raise Finding(f"'id -u' on {host.name} prints {answer!r}: the test needs root, and a login that prints nothing")
            self.report.hardware[host.name] += host.script("reading the version of scoutfs and the hardware", HARDWARE).splitlines()

        self.report.hardware = {host.name: [] for host in self.hosts}
        together(look, self.hosts)
        seen: dict[str, SshHost] = {}
        for host in self.hosts:
            first = seen.setdefault(host.text(*IDENTITY), host)
            if first is not host:
                raise Finding(f"{first.name} and {host.name} are the same host: name each host once")
        return f"root logs in on {len(self.hosts)} hosts, and they have ScoutFS"

    def mount(self) -> str:
        together(lambda host: host.fact("rid") or host.run("mount", host.mount), self.hosts)
        volumes = {host.name: host.fact("fsid") for host in self.hosts}
        if len(set(volumes.values())) > 1 or "" in volumes.values():
            raise Finding("the hosts do not have one ScoutFS volume there: " + ", ".join(f"{name} has {fsid or 'none'}" for name, fsid in volumes.items()))
        self.report.remarks.append(STILL_MOUNTED)
        named = {host.fact("rid") for host in self.hosts}
        others = [address for rid, address in self.addresses().items() if rid not in named]
        if others:
            raise Finding(f"the volume is also mounted at {', '.join(others)}: name all its hosts")
        for host in self.hosts:
            self.report.hardware[host.name] += [line.rstrip() for line in host.script("describing the devices", DEVICES, *host.devices()).splitlines()]
        return f"all hosts have mounted the volume {volumes[self.hosts[0].name]}"

    def leader(self) -> SshHost:
        leaders = [host for host in self.hosts if host.fact("quorum/is_leader") == "1"]
        if len(leaders) != 1:
            raise Finding(f"{len(leaders)} of these hosts lead: name all hosts of the volume, and see 'scoutfs status'")
        return leaders[0]

    def addresses(self) -> dict[str, str]:
        """Returns the address of each mount, by its rid."""
        return {words[0]: words[2].split(":")[0] for words in map(str.split, self.leader().fact("members").splitlines())}

    def check_scratch(self, needed_bytes: int) -> str:
        first = self.hosts[0]
        names = first.run("find", f"{first.mount}/", "-mindepth", 1, "-maxdepth", 1, "-printf", r"%f\0").decode(errors="replace").split("\0")
        others = [name for name in names if name and not OWN_DIRECTORY.fullmatch(name)]
        if others:
            raise Finding(f"{first.mount} has other files, such as {others[0]!r}: the test runs only on a scratch volume, and has written nothing")
        for host in self.hosts:
            if host.script("looking for agents", r"""for file in /proc/[0-9]*/cmdline; do
                    mapfile -d '' words 2> /dev/null < "$file" || continue
                    if [[ ${words[0]:-} == *java && "${words[*]} " == *' archive run '*"$1"[/\ ]* ]]; then echo "$file"; fi; done""", host.mount):
                raise Finding(f"an archive agent runs for {host.mount} on {host.name}: stop it, since the test starts its own")
        blocks, size = map(int, first.text("stat", "-fc", "%a %S", first.mount).split())
        if blocks * size < 2 * needed_bytes:
            raise Finding(f"{first.mount} has {blocks * size // MIB} MiB free, and the test wants {2 * needed_bytes // MIB}: lower --size or --files")
        return "the volume has no other files"

    def read_each_other(self) -> str:
        """All hosts have a folder in their caches when one of them changes it."""
        users = [FileSteps(host, self.model, self.chance) for host in self.hosts]
        changes = 0
        for user in users:
            folder = Folder(self.model.new_name("d"), {self.model.new_name("f"): user.new_file(size) for size in (100, 64 << 10, 2 * MIB)})
            user.host.run("mkdir", "-p", user.path(folder))
            for name, file in folder.files.items():
                user.host.run("dd", f"of={user.path(folder, name)}", "bs=1M", "status=none", stdin=contents(file))
            self.model.add(folder)
        self.compare_on_all()
        for user in users:
            for step in (user.append, user.overwrite, user.copy, user.move, user.remove):
                with self.model.take(self.chance) as taken:
                    assert taken
                    step(taken)
                changes += 1
                self.compare_on_all()
        together(lambda host: host.run("sync", host.mount), self.hosts)
        return f"all hosts have seen each of {changes} changes at once"

    def compare(self, host: SshHost) -> None:
        try:
            expect_names(host.path, (folder.name for folder in self.model.folders), host.run)
            for folder in self.model.folders:
                read_with_cat(host, folder)
        except Finding as e:
            raise Finding(f"{host.name}: {e}") from None

    def compare_on_all(self) -> None:
        together(self.compare, self.hosts)

    def unmount_and_check(self) -> str:
        devices = self.hosts[0].devices()
        together(lambda host: host.run("scoutfs", "umount", host.mount), self.hosts)
        self.report.remarks.remove(STILL_MOUNTED)
        return self.hosts[0].text("scoutfs", "check", *devices).splitlines()[-1]
