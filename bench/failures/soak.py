"""Busy mounts on an overloaded machine, whose daemons are stopped now and then. No mount may be fenced."""
import math
import os
import random
import subprocess
import threading
import time

LOAD = 20
MAX_FREEZE_SECONDS = 5
MAX_CALM_SECONDS = 20
# How Linux averages the load: a sample each 5 s, decaying over a minute.
SAMPLE_SECONDS = 5
DECAY = math.exp(-SAMPLE_SECONDS / 60)


def hold_load(done, loads):
    """Runs as many busy processes as the load of all others falls short, and notes the load average."""
    busy: list[subprocess.Popen] = []
    own_load = 0.0
    while True:
        wanted = 0 if done.is_set() else max(0, math.ceil(LOAD - max(0, os.getloadavg()[0] - own_load)))
        while len(busy) < wanted:
            # In a session each: the scheduler may share the processors between sessions first.
            busy.append(subprocess.Popen(["sh", "-c", "while :; do :; done"], start_new_session=True))
        while len(busy) > wanted:
            busy[-1].kill()
            busy.pop().wait()
        if done.is_set() and not busy:
            return
        done.wait(SAMPLE_SECONDS)
        own_load = own_load * DECAY + len(busy) * (1 - DECAY)
        loads.append(os.getloadavg()[0])


def soak(trial, seconds, seed):
    print(f"soak: seed {seed}", flush=True)
    choices = random.Random(seed)
    done = threading.Event()
    loads: list[float] = []
    load = threading.Thread(target=hold_load, args=(done, loads))
    load.start()
    freezes = 0
    try:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            trial.hold(choices.uniform(1, MAX_CALM_SECONDS))
            for host in choices.sample(trial.hosts, choices.choice((1, 1, 1, 2, len(trial.hosts)))):
                host.freeze()
                freezes += 1
            trial.hold(choices.uniform(0, MAX_FREEZE_SECONDS))
            trial.repair()
        trial.await_progress(trial.hosts)
    finally:
        done.set()
        load.join()
    written = sum(len(writer.names) for writer in trial.writers)
    print(f"soak: {written} files, {freezes} freezes, load average {sum(loads) / len(loads):.1f} in the mean and {loads[-1]:.1f} at the end", flush=True)
