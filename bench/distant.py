#!/usr/bin/env python3
"""Forwards connections on the loopback address as if the server were far away.

Each reply is held back for the round trip, and each connection has its own limit on bytes per second.
"""

import argparse
import contextlib
import socket
import threading
import time

CHUNK_BYTES = 256 << 10
# A thread that wakes late may catch up for so long.
SLACK_SECONDS = 0.005


class Connection:
    def __init__(self, client: socket.socket, options: argparse.Namespace) -> None:
        self.client = client
        self.server = socket.create_connection(("127.0.0.1", options.server_port))
        self.round_trip = options.round_trip_ms / 1000
        self.rate = options.megabytes_per_second * 1e6
        self.requested = False

    def serve(self) -> None:
        with self.client, self.server:
            for end in (self.client, self.server):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, True)
            replies = threading.Thread(target=self.forward, args=(self.server, self.client))
            replies.start()
            self.forward(self.client, self.server)
            replies.join()

    def forward(self, source: socket.socket, target: socket.socket) -> None:
        buffer = memoryview(bytearray(CHUNK_BYTES))
        arrival = time.monotonic()
        with contextlib.suppress(OSError):
            while count := source.recv_into(buffer):
                begins_reply = source is self.server and self.requested
                self.requested = source is self.client
                now = time.monotonic()
                arrival = max(arrival, now + self.round_trip if begins_reply else now - SLACK_SECONDS) + count / self.rate
                if arrival > now:
                    time.sleep(arrival - now)
                target.sendall(buffer[:count])
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_WR)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("port", type=int)
    parser.add_argument("server_port", type=int)
    parser.add_argument("round_trip_ms", type=float)
    parser.add_argument("megabytes_per_second", type=float)
    options = parser.parse_args()
    with socket.create_server(("127.0.0.1", options.port), backlog=512) as listener:
        while True:
            client, _ = listener.accept()
            threading.Thread(target=Connection(client, options).serve, daemon=True).start()


if __name__ == "__main__":
    main()
