"""Prune and verify run again and again, on any host."""
import random
import threading
import time
from typing import Callable

from commands import Excuse
from hosts import Host
from stores import Stores
from users import User

# Prune keeps so much of the past, and more while a user is about to undelete a file.
PAST_SECONDS = 30


class Upkeep:
    def __init__(self, hosts: list[Host], stores: Stores, users: list[User]) -> None:
        self.hosts = hosts
        self.users = users
        self.bucket_hangs = Excuse(stores.bucket.outage, r"s3://.* (does not answer|has not answered)")
        # Who holds one of these keeps that command from running.
        self.pruning = threading.Lock()
        self.verifying = threading.Lock()

    def repeat(self, job: Callable[[Host], None], lock: threading.Lock, chance: random.Random, pause_seconds: float, stop: threading.Event) -> None:
        while not stop.wait(chance.uniform(0.5, 1.5) * pause_seconds):
            host = chance.choice(self.hosts)
            with lock, host.working():
                job(host)

    def prune(self, host: Host) -> None:
        now = time.monotonic()
        oldest = min(user.needs_past_since or now for user in self.users)
        host.archive("prune", "--discard-past", "--force", f"--min-age={PAST_SECONDS + now - oldest:.0f}s", killable=True, excuse=self.bucket_hangs)

    def verify(self, host: Host) -> None:
        host.archive("verify", "--all", killable=True, excuse=self.bucket_hangs)
