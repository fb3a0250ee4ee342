"""Runs cases on four hosts, and prints for each the longest stall of a healthy host without the fence script's time, who was fenced, and the elections.

Ends with 1 if the wrong host is fenced, a healthy host does not go on, an acknowledged file is lost, or 'scoutfs check' finds a problem.
A stall over its bound is marked, and is no failure. SCOUTFS=OTHER/scoutfs measures another build.
"""
import argparse
import functools
import os
import random
import shutil
import sys
from pathlib import Path

from cases import CASES, OUTAGE, Case
from cluster import DEFAULT, SHORT, TEST, Cluster
from commands import Failure
from soak import soak
from trial import Trial

TIMEOUTS = {"default": DEFAULT, "short": SHORT, "test": TEST}
PAUSE_SECONDS = 0.4
LOG_LINES = 40
ROW = "{:32} {:>8} {:>8} {:>9} {:>5}  {}"


def parse_arguments():
    parser = argparse.ArgumentParser(prog="bench/failures.sh", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     epilog="cases:\n  " + "\n  ".join([*CASES, "soak"]))
    parser.add_argument("cases", nargs="*", metavar="CASE", help="default: all but soak")
    parser.add_argument("--timeouts", choices=TIMEOUTS, default="default", help="; ".join(f"{name}: {value}" for name, value in TIMEOUTS.items()))
    parser.add_argument("--logs", type=Path, metavar="DIR", help="keep the logs of the hosts there")
    parser.add_argument("--minutes", type=float, default=30, help="of the soak, default 30")
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32), help="of the soak")
    arguments = parser.parse_args()
    for name in arguments.cases:
        if name not in CASES and name != "soak":
            parser.error(f"there is no case {name}; --help lists them")
    return arguments


def run_case(cluster, number, name, case):
    for host in cluster.hosts:
        with host.console.open("a") as console:
            print(f"=== {name}", file=console)
    trial = Trial(cluster, f"{number}-{name}", 0 if name == "soak" else PAUSE_SECONDS)
    case.run(trial)
    load = os.getloadavg()[0]
    result = trial.finish()
    bound = case.bounds.get(cluster.timeouts)
    over = "  OVER THE BOUND" if bound and result.stall_seconds > bound else ""
    print(ROW.format(name, f"{result.stall_seconds:.1f} s", f"{bound} s" if bound else "", result.elections, f"{load:.1f}", result.fenced + over), flush=True)


def run_on_new_cluster(work, arguments, waiting):
    """Takes cases from the list until one fails. Returns whether none did."""
    cluster = Cluster(work, os.environ["SCOUTFS"], TIMEOUTS[arguments.timeouts])
    cases = {**CASES, "soak": Case(functools.partial(soak, seconds=60 * arguments.minutes, seed=arguments.seed), OUTAGE)}
    name = waiting.pop(0)
    try:
        cluster.create()
        run_case(cluster, len(waiting), name, cases[name])
        while waiting:
            name = waiting.pop(0)
            run_case(cluster, len(waiting), name, cases[name])
        name = "check"
        cluster.unmount_and_check()
        print("all acknowledged files read back, and check is clean", flush=True)
        return True
    except Failure as failure:
        print(f"{name} FAILED: {failure}", flush=True)
        for log in sorted(work.glob("*.log")):
            print(f"--- {log.name}", *log.read_text(errors="replace").splitlines()[-LOG_LINES:], sep="\n", file=sys.stderr, flush=True)
        return False
    finally:
        cluster.close()
        if arguments.logs:
            (arguments.logs / work.name).mkdir(parents=True, exist_ok=True)
            for log in work.glob("*.log"):
                shutil.copy(log, arguments.logs / work.name)


def main():
    arguments = parse_arguments()
    waiting = list(arguments.cases or CASES)
    print(ROW.format("case", "stall", "bound", "elections", "load", "fenced"), flush=True)
    passed: list[bool] = []
    while waiting:
        passed.append(run_on_new_cluster(Path(os.environ["BENCH_WORK"]) / f"cluster{len(passed)}", arguments, waiting))
    sys.exit(0 if all(passed) else 1)


if __name__ == "__main__":
    main()
