#!/usr/bin/env python3
"""Installs scoutfs-acceptance, and runs it on three hosts in namespaces. A sound site must pass, and each broken one must fail in the right step."""
import argparse
import os
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[2] / "packaging/acceptance"))

from commands import SCOUTFS, run, say, together
from private import rehearse_privately
from sshsite import MOUNT, ROOT, SshSite

CASES = ("clone", "cache", "other_files", "skipped", "lacking_store", "cloned_store", "sound", "false_fence", "dropped_logins", "failing_fence")
BOOT = f"""hostname "$0"; mount -t tmpfs tmpfs /run; mkdir /run/sshd; mount --bind "$0.fstab" /etc/fstab; mkdir -p {MOUNT}
scoutfs fenced & /usr/sbin/sshd -Def sshd-config; exit"""


class Site(SshSite):
    def __init__(self, seed: int) -> None:
        super().__init__(3)
        self.seed = seed
        self.here = Path.cwd()
        self.stores = [f"--store={self.here}/stores/{name}" for name in "ab"]
        self.install()
        run("mkdir", "-p", "stores/a", "stores/b")
        run("truncate", "-s", "64G", "meta.img", "data.img")
        run("scoutfs", "mkfs", *self.slots(), "meta.img", "data.img")
        together(self.boot, self.numbers)

    def install(self) -> None:
        run(SCOUTFS, "--version")
        for top in ("usr", "etc", "mnt", "var/log"):
            layers = Path("/run/layers", top)
            run("mkdir", "-p", layers / "upper", layers / "work")
            run("mount", "-t", "overlay", "-o", f"lowerdir=/{top},upperdir={layers}/upper,workdir={layers}/work", "overlay", "/" + top)
        run(ROOT / "packaging/install.sh", "/usr")
        Path("/etc/fstab").touch()
        Path("/etc/scoutfs/scoutfs-fenced.conf").write_text("SCOUTFS_FENCED_RUN=/etc/scoutfs/fence\n")
        self.fence_with(f"/usr/libexec/scoutfs-fenced/fence-ssh -F {self.config}")
        variables = " ".join(f'"{name}={value}"' for name, value in os.environ.items() if name.startswith("SCOUTFS_"))
        Path("sshd-config").write_text(f"HostKey {self.key}\nAuthorizedKeysFile {self.key}.pub\nStrictModes no\nSetEnv HOME=/run {variables}\n")

    def fence_with(self, command: str) -> None:
        script = Path("/etc/scoutfs/fence")
        script.write_text(f"#!/bin/sh\n# scoutfs-fenced: has a test mode\n{command}\n")
        script.chmod(0o755)

    def loop(self, file: str, direct: str = "on") -> str:
        """The device stays open, and so is detached when this process ends."""
        device = run("losetup", "--find", "--show", f"--direct-io={direct}", file).decode().strip()
        os.open(device, os.O_RDONLY)
        run("losetup", "--detach", device)
        return device

    def attach(self, n: int, data: str) -> None:
        options = f"noauto,metadev_path={self.loop('meta.img')},quorum_slot_nr={n - 1}"
        Path(f"host{n}.fstab").write_text(f"{data} {MOUNT} scoutfs {options} 0 0\n")

    def boot(self, n: int) -> None:
        self.attach(n, self.loop("data.img"))
        name = f"host{n}"
        run("sh", "-ec", f"""flock . ip netns add {name}; ip link add {name} master net0 up type veth peer eth0 netns {name}
            ip -n {name} address add 10.0.0.{n}/24 dev eth0; ip -n {name} link set eth0 up; ip -n {name} link set lo up""")
        with open(f"{name}.log", "wb") as log:
            subprocess.Popen(["nsenter", f"--net=/run/netns/{name}", "unshare", "-mupf", "--mount-proc", "sh", "-c", BOOT, name], stdout=log, stderr=log)
        self.wait_for(n)

    def test(self, name: str, code: int, pattern: str, *options: str) -> None:
        self.expect("/usr/bin/scoutfs-acceptance", name, code, pattern, "--size=16M", "--files=100", "--timeout=240", f"--seed={self.seed}", *options)
        # A fenced host has a dead mount, once its freezer has ended.
        together(lambda n: self.on(n, f"pkill -f '^sleep infinity' || :; grep -qs . /run/scoutfs/f.*/rid || umount -l {MOUNT} || :"), self.numbers)

    def mount(self, *numbers: int) -> None:
        together(lambda n: self.on(n, f"mountpoint -q {MOUNT} || mount {MOUNT}"), numbers)

    def with_data_device(self, device: str, name: str, pattern: str) -> None:
        self.mount(1, 2)
        self.attach(3, device)
        self.test(name, 1, pattern)
        self.on(3, f"! mountpoint -q {MOUNT} || scoutfs umount {MOUNT}")
        self.attach(3, self.loop("data.img"))

    def clone(self) -> None:
        run("cp", "--sparse=always", "data.img", "clone.img")
        self.with_data_device(self.loop("clone.img"), "clone", r"failed +mounts +mount \S+ on host3.*data device")

    def cache(self) -> None:
        self.with_data_device(self.loop(self.loop("data.img"), direct="off"), "cache", "failed +shared devices .*a cache of its own")

    def other_files(self) -> None:
        self.mount(*self.numbers)
        before = self.on(1, f"echo precious > {MOUNT}/.thesis; find {MOUNT}")
        self.test("other_files", 1, "failed +scratch volume .*thesis", "--fence-leader", *self.stores)
        assert self.on(1, f"find {MOUNT}; rm {MOUNT}/.thesis") == before

    def skipped(self) -> None:
        self.test("skipped", 3, "not tried +fenced leader.*not tried +drill.*7 passed, 0 failed, 6 not tried")

    def lacking_store(self) -> None:
        self.on(3, f"mount -t tmpfs tmpfs {self.here}/stores/b")
        self.test("lacking_store", 1, "failed +shared stores .* on host3.*stores/b", *self.stores)
        self.on(3, f"umount {self.here}/stores/b")

    def cloned_store(self) -> None:
        self.on(3, f"cd {self.here}/stores; cp -a b clone; mount --bind clone b")
        self.test("cloned_store", 1, "failed +shared stores .* on host3.*stores/b", *self.stores)
        self.on(3, f"umount {self.here}/stores/b")

    def sound(self) -> None:
        self.test("sound", 0, "SHA instructions.*MiB/s +recall.*13 passed, 0 failed, 0 not tried", "--fence-leader", *self.stores)

    def false_fence(self) -> None:
        self.fence_with("exit 0")
        self.test("false_fence", 1, "failed +fenced leader .*returns 0 without fencing", "--fence-leader")

    def dropped_logins(self) -> None:
        self.fence_with(f'test -z "$SCOUTFS_FENCED_REQ_IP" || ssh -F {self.config} "$SCOUTFS_FENCED_REQ_IP" pkill -f ^sshd.*:.root; exit 0')
        self.test("dropped_logins", 1, "failed +fenced leader .*returns 0 without fencing", "--fence-leader")

    def failing_fence(self) -> None:
        self.fence_with('test -z "$SCOUTFS_FENCED_REQ_IP"')
        self.test("failing_fence", 1, "failed +fenced leader .*error indicated by fence action", "--fence-leader")


def rehearse(options: argparse.Namespace) -> None:
    site = Site(options.seed)
    for case in CASES:
        if case in options.cases:
            say(f"case {case}")
            getattr(site, case)()
    if options.then:
        subprocess.run(["bash", "-c", options.then], check=True)


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--cases", nargs="*", choices=CASES, default=CASES, metavar="CASE", help="default: all of " + ", ".join(CASES))
parser.add_argument("--then", metavar="COMMAND", help="run this in the site afterwards, where 'ssh -F ssh-config host1' logs in")
rehearse_privately(parser, lambda _: ["ssh", "sshd", "losetup", "pkill"], rehearse)
