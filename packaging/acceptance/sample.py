"""Files for the rates. They are made and read on the hosts, so that SSH sets no limit."""
import contextlib
import time
from typing import Iterator

from commands import Finding, together
from filesteps import MIB
from report import Report
from sshhost import SshHost

STREAMS = 4


class Sample:
    """Each of several random streams is split into the files of one directory. Only the SHA-256 of the stream is kept."""

    def __init__(self, name: str, files: int, file_bytes: int) -> None:
        self.name = name
        self.files = files - files % STREAMS
        self.file_bytes = file_bytes
        self.size = self.files * file_bytes
        self.sums: dict[int, str] = {}

    def write(self, host: SshHost) -> None:
        def stream(i: int) -> None:
            self.sums[i] = host.script(f"writing the {self.name} files", """mkdir -p "$1"; cd "$1"
                { head -c "$2" /dev/urandom | tee /dev/fd/3 | split -d -a 8 -b "$3"; } 3>&1 | sha256sum; sync .""",
                                       host.top / self.name / str(i), self.size // STREAMS, self.file_bytes)

        together(stream, range(STREAMS))

    def compare(self, host: SshHost) -> None:
        def stream(i: int) -> None:
            path = host.top / self.name / str(i)
            if host.script(f"reading the {self.name} files", 'cd "$1"; echo x* | xargs cat | sha256sum', path) != self.sums[i]:
                raise Finding(f"{host.name} reads other bytes from the files in {path} than were written")

        together(stream, range(STREAMS))

    @contextlib.contextmanager
    def timed(self, report: Report, work: str) -> Iterator[None]:
        start = time.monotonic()
        yield
        seconds = time.monotonic() - start
        if self.file_bytes >= MIB:
            rate = f"{self.size / MIB / seconds:8.1f} MiB/s    {work}: {self.files} files of {self.file_bytes // MIB} MiB"
        else:
            rate = f"{self.files / seconds:8.1f} files/s  {work}: {self.files} files of {self.file_bytes >> 10} KiB"
        report.rates.append(f"{rate} in {seconds:.1f} s")
