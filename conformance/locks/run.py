#!/usr/bin/env python3
"""Tests file locks among three mounts of a new volume with default options. Needs root and git.

Prints a line for each case. Exits with 0 if all pass, else with 1.
LOCKS_TIMEOUT has the seconds after which a step counts as hung, default 120.
"""
import argparse
import functools
import random
import shutil
import sys
import time
import traceback
from typing import Callable

sys.dont_write_bytecode = True

import calls
import failures
import model
import programs
import turns
from cluster import MOUNTS, SCOUTFS, Cluster, run
from processes import Finding, Process

CASES: dict[str, Callable[[Cluster], None]] = {style.__name__: functools.partial(turns.counters, style) for style in turns.STYLES}
# The last two leave mounts that get no successors.
CASES |= {case.__name__: case for case in (
    calls.waits, calls.getlk, calls.deadlock, calls.signals, calls.early_signals, calls.closes, calls.close_then_try,
    calls.unlinked, calls.many_waiters, calls.offline, model.model, programs.sqlite, programs.git, programs.wal,
    failures.restarts, failures.crashes, failures.dead_leader, failures.dead_holder)}
LONG = ("written", "mapped", "mapped_appended", "restarts", "dead_holder")


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="conformance/locks/run.py", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("cases", nargs="*", metavar="CASE", help="default: all of " + ", ".join(CASES))
    parser.add_argument("--short", action="store_true", help="leave out " + ", ".join(LONG))
    parser.add_argument("--turns", type=int, default=100, help="of each process; the case model makes 100 times as many calls")
    parser.add_argument("--seed", type=int, default=random.getrandbits(32), help="of the case model")
    parser.add_argument("--port", type=int, default=24800)
    parser.add_argument("-o", default="", help="more mount options")
    options = parser.parse_args()
    for name in set(options.cases) - set(CASES):
        parser.error(f"no case {name}; there are {', '.join(CASES)}")
    options.cases = options.cases or [name for name in CASES if not (options.short and name in LONG)]
    return options


def passes(name: str, cluster: Cluster) -> bool:
    start = time.monotonic()
    try:
        CASES[name](cluster)
        print(f"ok {name}, {time.monotonic() - start:.1f} s", flush=True)
        return True
    except (Finding, OSError):
        print(f"not ok {name}: {traceback.format_exc()}", flush=True)
        return False
    finally:
        Process.kill_all()


def main() -> None:
    options = parse()
    print("seed", options.seed, flush=True)
    cluster = Cluster(options)
    try:
        cluster.mount(*MOUNTS)
        failed = [name for name in options.cases if not passes(name, cluster)]
        if failed:
            raise Finding("failed: " + ", ".join(failed))
        cluster.unmount(*MOUNTS)
        run(SCOUTFS, "check", cluster.meta, cluster.data)
        for mount in MOUNTS:
            if "defect" in cluster.log(mount):
                raise Finding(f"the log of mount {mount} reports a defect")
    except BaseException:
        print("the logs are in", cluster.top, flush=True)
        cluster.unmount(*MOUNTS, force=True)
        Process.kill_all()
        raise
    shutil.rmtree(cluster.top)
    print("file locks without a finding")


main()
