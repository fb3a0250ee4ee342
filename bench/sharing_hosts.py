"""What a program on one host can do in the cases of sharing.py. Names are relative to the top of the file system."""

import ctypes
import ctypes.util
import errno
import os
from typing import Protocol

CONTENTS = b"x" * 4096


class Host(Protocol):
    def mkdir(self, name: str) -> None: ...

    def create(self, name: str) -> None: ...

    def write(self, name: str, durably: bool = False) -> None: ...

    def is_written(self, name: str) -> bool: ...

    def unlink(self, name: str) -> None: ...


class Mount:
    def __init__(self, top: str) -> None:
        self.top = top

    def mkdir(self, name: str) -> None:
        os.mkdir(f"{self.top}/{name}")

    def create(self, name: str) -> None:
        os.close(os.open(f"{self.top}/{name}", os.O_WRONLY | os.O_CREAT | os.O_EXCL))

    def write(self, name: str, durably: bool = False) -> None:
        file = os.open(f"{self.top}/{name}", os.O_WRONLY | os.O_CREAT | os.O_EXCL)
        os.write(file, CONTENTS)
        if durably:
            os.fsync(file)
        os.close(file)

    def is_written(self, name: str) -> bool:
        try:
            return os.stat(f"{self.top}/{name}").st_size == len(CONTENTS)
        except FileNotFoundError:
            return False

    def unlink(self, name: str) -> None:
        os.unlink(f"{self.top}/{name}")


class NfsClient:
    """Each process has a connection of its own. libnfs commits a file when it closes it, as the kernel's client does."""

    SIZE_FIELD, STAT_FIELDS = 7, 17

    def __init__(self, export: str) -> None:
        self.export = export
        self.library = ctypes.CDLL(ctypes.util.find_library("nfs"))
        self.library.nfs_init_context.restype = ctypes.c_void_p
        self.contexts: dict[int, ctypes.c_void_p] = {}

    def call(self, function: str, *arguments: object) -> None:
        if os.getpid() not in self.contexts:
            self.contexts[os.getpid()] = ctypes.c_void_p(self.library.nfs_init_context())
            self.call("mount", b"127.0.0.1", self.export.encode())
        result = getattr(self.library, f"nfs_{function}")(self.contexts[os.getpid()], *arguments)
        if result < 0:
            raise OSError(-result, f"nfs_{function}: {os.strerror(-result)}")

    def mkdir(self, name: str) -> None:
        self.call("mkdir", f"/{name}".encode())

    def create(self, name: str) -> None:
        file = ctypes.c_void_p()
        self.call("creat", f"/{name}".encode(), 0o644, ctypes.byref(file))
        self.call("close", file)

    def write(self, name: str, durably: bool = False) -> None:
        file = ctypes.c_void_p()
        self.call("creat", f"/{name}".encode(), 0o644, ctypes.byref(file))
        self.call("write", file, ctypes.c_uint64(len(CONTENTS)), CONTENTS)
        try:
            self.call("close", file)
        except OSError as error:
            if error.errno != errno.ESTALE:  # The other host has removed the file already.
                raise

    def is_written(self, name: str) -> bool:
        fields = (ctypes.c_uint64 * self.STAT_FIELDS)()
        try:
            self.call("stat64", f"/{name}".encode(), fields)
        except OSError as error:
            if error.errno != errno.ENOENT:
                raise
        return fields[self.SIZE_FIELD] == len(CONTENTS)

    def unlink(self, name: str) -> None:
        self.call("unlink", f"/{name}".encode())
