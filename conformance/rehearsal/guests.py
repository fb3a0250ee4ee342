#!/usr/bin/env python3
"""Runs scoutfs-acceptance on separate kernels: Debian guests in QEMU with the deb, systemd and sshd.

The guests reach both devices by iSCSI on two paths with multipath, fence with SCSI reservations, and have a store on NFS. One path is cut while the
leader writes, and stays cut. Processors are emulated, so the cluster has long timeouts. First make the guests' disk, which needs Debian's servers:

  conformance/rehearsal/guest-image DIR scoutfs_VERSION_amd64.deb
"""
import argparse
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[2] / "packaging/acceptance"))

from commands import SCOUTFS, Finding, run, say, spawn, together, until
from private import rehearse_privately
from servers import Ganesha
from sshsite import MOUNT, ROOT, SshSite, add_bridge

GUESTS = 3  # Each takes a processor and 4 GiB.
TARGET = "iqn.2026-01.test:volume"
META, DATA = (f"/dev/mapper/360000000000000000e0000000001000{lun}" for lun in (1, 2))
FENCE = "/usr/libexec/scoutfs-fenced/fence-scsi-pr"
TIMEOUTS = "quorum_heartbeat_timeout_ms=60000,fence_silence_timeout_ms=120000,device_timeout_ms=120000"


def serve_devices(site: SshSite) -> None:
    run("truncate", "-s", "64G", "meta.img", "data.img")
    run(SCOUTFS, "mkfs", *site.slots(), "meta.img", "data.img")
    with open("tgtd.log", "wb") as log:
        subprocess.Popen(["tgtd", "-f"], stdout=log, stderr=log)
    admin = ["tgtadm", "--lld=iscsi", "--tid=1"]
    until(lambda: not subprocess.run([*admin, "--op=new", "--mode=target", "-T", TARGET], capture_output=True, check=False).returncode, "the start of tgtd")
    for lun, name in enumerate(("meta.img", "data.img"), 1):
        run(*admin, "--op=new", "--mode=logicalunit", f"--lun={lun}", "-b", Path(name).absolute())
    run(*admin, "--op=bind", "--mode=target", "-I", "ALL")


def boot(site: SshSite, image: Path, n: int) -> None:
    run("qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", image / "disk", f"host{n}.qcow2")
    cards = []
    for network in range(3):
        tap = f"tap{network}-{n}"
        run("ip", "tuntap", "add", tap, "mode", "tap")
        run("ip", "link", "set", tap, "master", f"net{network}", "up")
        cards += ["-nic", f"tap,ifname={tap},script=no,downscript=no,model=virtio-net-pci,mac=02:00:00:00:0{network}:0{n}"]
    key = site.key.with_suffix(".pub").read_text().split()[1]
    line = f"root=/dev/vda rw console=ttyS0 mitigations=off net.ifnames=0 no_timer_check systemd.hostname=host{n} guest={n} guest_key={key}"
    subprocess.Popen(["qemu-system-x86_64", "-cpu", "Westmere", "-m", "4096", "-display", "none", "-monitor", "none", "-serial", f"file:host{n}.log",
                      "-kernel", image / "kernel", "-initrd", image / "initrd", "-append", line, "-device", "virtio-rng-pci",
                      "-drive", f"file=host{n}.qcow2,if=virtio,cache=unsafe", *cards], stdin=subprocess.DEVNULL)
    site.wait_for(n)


def set_up(site: SshSite, n: int) -> None:
    """The target forgets its reservations without power, which the script has to be told to accept."""
    site.on(n, f"""echo InitiatorName=iqn.2026-01.test:host{n} > /etc/iscsi/initiatorname.iscsi
        systemctl restart iscsid
        for path in 1 2; do iscsiadm -m node -T {TARGET} -p 10.0.$path.254 -o new; done
        iscsiadm -m node --login
        until [ "$(multipath -ll | grep -c 'active ready')" = 4 ] && [ -e {META} -a -e {DATA} ]; do sleep 2; done
        mkdir -p {MOUNT} /mnt/cold
        mount -t nfs4 -o lookupcache=positive 10.0.0.254:{Path("cold").absolute()} /mnt/cold
        printf '%s\\n' 'export SCOUTFS_FENCED_SCSI_FORGETFUL=yes' SCOUTFS_FENCED_RUN={FENCE} SCOUTFS_FENCED_RUN_TIMEOUT=300 SCOUTFS_FENCED_DELAY=2 \\
            'SCOUTFS_FENCED_RUN_ARGS="fence 10.0.0.{n} {META} {DATA}"' > /etc/scoutfs/scoutfs-fenced.conf
        SCOUTFS_FENCED_SCSI_FORGETFUL=yes {FENCE} register 10.0.0.{n} {META} {DATA}
        echo '{DATA} {MOUNT} scoutfs noauto,metadev_path={META},quorum_slot_nr={n - 1},{TIMEOUTS} 0 0' >> /etc/fstab
        systemctl start scoutfs-fenced""")


def cut_a_path() -> None:
    until(lambda: any("  f3\n" in log.read_text() for log in Path().glob("report/*-writer.log")), "the load", float("inf"))
    run("ip", "link", "set", "net1", "down")
    say("the first path to the devices is cut")


def rehearse(options: argparse.Namespace) -> None:
    site = SshSite(GUESTS)
    add_bridge(1)
    add_bridge(2)
    serve_devices(site)
    Path("cold/store").mkdir(parents=True)
    Ganesha(Path("cold").absolute(), clients=", ".join(f"10.0.0.{n}" for n in site.numbers))
    together(lambda n: boot(site, options.image, n), site.numbers)
    say("the guests have booted")
    together(lambda n: set_up(site, n), site.numbers)
    spawn("cable", cut_a_path)
    site.expect(ROOT / "packaging/acceptance/scoutfs-acceptance", "report", 0, "mpath.*13 passed", "--fence-leader", "--store=/mnt/cold/store",
                "--size=8M", "--files=20", "--timeout=1800", f"--seed={options.seed}")
    for n in site.numbers:
        paths = site.on(n, "multipath -ll")
        print(paths)
        if paths.count("faulty") < 2:
            raise Finding(f"host{n} has not lost a path")


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("image", metavar="DIR", type=lambda text: Path(text).absolute(), help="what guest-image has made")
rehearse_privately(parser, lambda _: ["qemu-system-x86_64", "qemu-img", "tgtd", "ganesha.nfsd", "ssh"], rehearse)
