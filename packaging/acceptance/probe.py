"""Reads and writes one block of each device directly, as a witness that does not depend on the file system."""
import contextlib
import os
from typing import Iterator

from commands import Finding
from sshhost import SshHost

BLOCK_BYTES = 4096
# A volume uses nothing before its super blocks, which are in block 16.
BLOCK = 15
WRITE = ["dd", f"bs={BLOCK_BYTES}", f"seek={BLOCK}", "count=1", "iflag=fullblock", "oflag=direct", "conv=notrunc,nocreat,sync", "status=none"]
KINDS = ("metadata device", "data device")


def read(host: SshHost, device: str) -> bytes:
    return host.run("dd", f"if={device}", f"bs={BLOCK_BYTES}", f"skip={BLOCK}", "count=1", "iflag=direct", "status=none")


def write(host: SshHost, device: str, block: bytes) -> None:
    host.run(*WRITE, f"of={device}", stdin=block)


@contextlib.contextmanager
def borrowed(host: SshHost) -> Iterator[None]:
    """Puts the earlier contents of the blocks back in the end."""
    before = {device: read(host, device) for device in host.devices()}
    try:
        yield
    finally:
        for device, block in before.items():
            write(host, device, block)


def check_sharing(hosts: list[SshHost]) -> str:
    """The writes are not flushed, and the hosts have read the block before. So a cache inside one host fails as a clone does."""
    devices = {host: host.devices() for host in hosts}
    with borrowed(hosts[0]):
        for i, kind in enumerate(KINDS):
            for writer in [*hosts, hosts[0]]:
                block = os.urandom(BLOCK_BYTES)
                write(writer, devices[writer][i], block)
                for reader in hosts:
                    if read(reader, devices[reader][i]) != block:
                        raise Finding(f"{reader.name} does not read from its {kind} {devices[reader][i]} what {writer.name} has written to"
                                      f" {devices[writer][i]}: one of them has a clone, or a cache of its own")
    return "each host reads from both devices what each other host has written"
