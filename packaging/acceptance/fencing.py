"""The steps that try the fence agents, and that have the leader fenced while it writes."""
import contextlib
import functools
import re
import shlex
import subprocess
import time
from pathlib import Path

import probe
from cluster import IDENTITY, Cluster
from commands import Finding, run, say, together
from report import NotTried
from sshhost import SshHost

# The sum of a file is printed once the file and its name are durable.
WRITER = """mkdir "$1" && cd "$1" && for ((i = 1; ; i++)); do
    sum=$(head -c 100000 /dev/urandom | tee "f$i" | sha256sum) && sync "f$i" . && echo "${sum%% *}  f$i" || exit; done"""
# The witness writes a counter to each device for as long as the daemon exists. So its writes arrive just as long as those of the daemon could.
WITNESS = f"""for device in "$2" "$3"; do
    while grep -qs '^State:.[^ZX]' "/proc/$1/status"; do i=$((i + 1)); echo $i | {shlex.join(probe.WRITE)} "of=$device"; sleep 0.2; done &
done; wait"""
# The frozen daemon must never run again, whether or not it was fenced.
END_MOUNT = '"$(dirname "$(command -v scoutfs)")/../libexec/scoutfs-fenced/fence-local" "$2" 127.0.0.1'
QUIET_SECONDS = 10


def try_agents(cluster: Cluster) -> str:
    addresses = cluster.addresses()
    untried: list[str] = []

    def test(host: SshHost) -> None:
        own = host.fact("rid")
        others = [address for rid, address in addresses.items() if rid != own]
        output = host.script("scoutfs fenced --test", 'scoutfs fenced --test "$@" || { (($? == 3)) && echo incomplete; }', *others)
        if output.endswith("incomplete"):
            untried.append(f"{host.name}: " + next(line for line in output.splitlines() if line.startswith("not tried")))

    together(test, voters(cluster))
    if untried:
        raise NotTried("\n".join(sorted(untried)))
    return "'scoutfs fenced --test' finds no problem on the hosts that can lead"


def voters(cluster: Cluster) -> list[SshHost]:
    return [host for host in cluster.hosts if "quorum_slot_nr=" in host.fact("options")]


def check_harmless(cluster: Cluster, leader: SshHost) -> None:
    slots = len(re.findall(r"^slot ", leader.fact("roster"), re.MULTILINE))
    left = len(voters(cluster)) - 1
    if left < (slots // 2 + 1 if slots > 2 else 1):
        raise NotTried(f"without the leader, {left} of {slots} quorum slots are mounted, which elect no other: use three hosts with slots")
    if len(leader.script("listing the mounts", "shopt -s nullglob; echo {/run,/sys/fs}/scoutfs/f.*/ri[d]").split()) > 1:
        raise NotTried(f"the leader {leader.name} has another ScoutFS mount, which a fence could end: unmount that first")
    if leader.run(*IDENTITY) == run(*IDENTITY):
        raise NotTried(f"the test runs on the leader {leader.name}, and a fence could end it: run it on another machine")


def fence_leader(cluster: Cluster, consent: bool) -> str:
    if not consent:
        raise NotTried("it needs --fence-leader, since your fence script may switch a host off")
    leader = cluster.leader()
    check_harmless(cluster, leader)
    others = [host for host in cluster.hosts if host is not leader]
    observer, folder = others[0], leader.top / "synced"
    pid, rid, devices = leader.fact("pid"), leader.fact("rid"), observer.devices()
    # If a broken connection ended the witness or the mount at once, that would look like a fence.
    lasting = functools.partial(leader.background, linger_seconds=2 * leader.seconds + 6 * QUIET_SECONDS)
    with probe.borrowed(observer), lasting("witness", WITNESS, pid, *leader.devices()), leader.background("writer", WRITER, folder) as writer:
        writer.wait_for("  f20\n")
        quiet_seconds = max(QUIET_SECONDS, 3 * wait_for_witness(observer, devices))
        say(f"the daemon of the leader {leader.name} is frozen while it writes")
        cluster.hosts.remove(leader)
        cluster.report.remarks.append(f"The mount of {leader.name} was ended by force. Reboot that host before it mounts a volume again.")
        with lasting("freezer", 'kill -STOP "$1" && echo frozen && exec sleep infinity', pid, rid, last=END_MOUNT) as freezer:
            freezer.wait_for("frozen")
            seconds = wait_for_recovery(others, folder, rid)
            expect_silence(observer, devices, leader, quiet_seconds)
    sums = re.findall(r"^[0-9a-f]{64}  f\d+\n", writer.output(), re.MULTILINE)
    together(lambda host: host.script("comparing the synced files", 'cd "$1"; sha256sum --quiet --check >&2', folder, stdin="".join(sums).encode()), others)
    cluster.compare_on_all()
    return f"{leader.name} was fenced, the others went on after {seconds:.0f} s, and all {len(sums)} synced files are whole"


def wait_for_witness(observer: SshHost, devices: list[str]) -> float:
    """Returns how long it takes to see the witness write to both devices."""
    start = time.monotonic()
    for device in devices:
        before = probe.read(observer, device)
        observer.until(lambda: probe.read(observer, device) != before, f"a direct write of the leader to {device}")
    return time.monotonic() - start


def wait_for_recovery(others: list[SshHost], folder: Path, rid: str) -> float:
    """Returns the seconds until a host has written to the folder, whose lock the old leader has."""

    def fence_lines() -> list[str]:
        return [f"{host.name}: {line}" for host in others for line in host.fact("log").splitlines() if "fenc" in line and rid[:6] in line]

    start = time.monotonic()
    writer = subprocess.Popen(others[0].command("sh", "-c", 'touch "$0" && sync "$0"', folder), stdin=subprocess.DEVNULL,
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    while writer.poll() is None:
        if time.monotonic() - start > others[0].seconds or sum("error indicated by fence action" in line for line in fence_lines()) > 1:
            writer.kill()
        with contextlib.suppress(subprocess.TimeoutExpired):
            writer.wait(5)
    if writer.returncode:
        raise Finding("\n".join(["the other hosts do not go on: read 'journalctl -u scoutfs-fenced' there", *fence_lines()[-3:]]))
    return time.monotonic() - start


def expect_silence(observer: SshHost, devices: list[str], leader: SshHost, seconds: float) -> None:
    # If the script has killed the daemon, the witness may be amid its last write.
    time.sleep(seconds / 3)
    before = [probe.read(observer, device) for device in devices]
    time.sleep(seconds)
    reached = [kind for kind, device, block in zip(probe.KINDS, devices, before) if probe.read(observer, device) != block]
    if reached:
        raise Finding(f"{leader.name} counts as fenced, but its daemon still exists, and the host still writes to the {' and the '.join(reached)}."
                      " The fence script returns 0 without fencing, which can destroy a volume")
