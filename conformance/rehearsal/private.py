"""Runs a rehearsal in namespaces and a directory of its own, and reports its findings."""
import argparse
import contextlib
import os
import random
import shutil
import subprocess
import sys
import tempfile
from typing import Callable, Iterable

from commands import SCOUTFS, failed, findings, run, spawn

Rehearsal = Callable[[argparse.Namespace], None]


def keep_evidence() -> None:
    """Notes what is lost with the namespaces: the state of mounts and processes."""
    script = """ps -eo pid,stat,etimes,times,wchan:24,args | sed 's/ -XX.* org.scoutfs/ /' | cut -c 1-250; cat /proc/loadavg; df -m host? directory?
                cp -r /run/scoutfs run &
                timeout -s KILL 10 "$0" status & timeout -s KILL 10 "$0" status --long host0; wait"""
    with open("state.log", "wb") as log, contextlib.suppress(subprocess.TimeoutExpired):
        subprocess.Popen(["sh", "-c", script, SCOUTFS], stdout=log, stderr=log).wait(15)


def inside(options: argparse.Namespace, rehearse: Rehearsal) -> None:
    os.chdir(options.inside)
    run("ip", "link", "set", "lo", "up")
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    site = spawn("site", lambda: rehearse(options))
    while site.is_alive() and not failed.wait(0.1):
        pass
    if findings:
        print("\n".join("FINDING " + finding for finding in findings), flush=True)
        keep_evidence()
    sys.stdout.flush()
    # Other threads may wait for ever after a finding.
    os._exit(1 if findings else 0)


def rehearse_privately(parser: argparse.ArgumentParser, programs: Callable[[argparse.Namespace], Iterable[str]], rehearse: Rehearsal) -> None:
    parser.add_argument("--seed", type=int, default=random.getrandbits(32), help="decides contents, steps and faults, but not how they interleave")
    parser.add_argument("--inside", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.inside:
        inside(options, rehearse)
    missing = [program for program in ("ip", *programs(options)) if not shutil.which(program)]
    if os.geteuid() or missing:
        sys.exit(f"the rehearsal needs {', '.join(missing)} on the PATH" if missing else "the rehearsal needs root: it mounts file systems")
    print("seed", options.seed, flush=True)
    top = tempfile.mkdtemp(prefix="rehearsal.", dir=os.environ.get("TMPDIR", "/var/tmp"))
    # All processes and mounts end with this one. The shell is the first process in there, and reaps the daemons that have ended.
    private = ["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--uts", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", '"$@"; exit $?', "sh"]
    if subprocess.run([*private, sys.executable, *sys.argv, f"--seed={options.seed}", f"--inside={top}"], check=False).returncode:
        sys.exit(f"the logs, devices and stores are in {top}; journal.log there has all commands")
    shutil.rmtree(top)
    print("rehearsal without a finding")
