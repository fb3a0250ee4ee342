"""Users who reach the folders of the others through a server."""
import random

from commands import run
from filesteps import MIB, Step, expect_names
from hosts import Host
from model import Folder, Model, compare, contents, size_of
from nfs import NfsClient
from servers import Ganesha, Samba
from users import User


class NfsUser(User):
    def __init__(self, host: Host, model: Model, chance: random.Random, device_bytes: int) -> None:
        super().__init__("nfs-user", host, model, chance, device_bytes)
        self.server = Ganesha(host.path)
        self.client = NfsClient(self.server.port)

    def round(self) -> list[Step]:
        return [self.nfs_read, self.nfs_append]

    def nfs_read(self, folder: Folder) -> int:
        for name, file in folder.files.items():
            path = self.path(folder, name)
            compare(f"{path} through NFS", self.client.read(self.client.find(path)), contents(file))
        return folder.size()

    def nfs_append(self, folder: Folder) -> int:
        name, more = self.chance.choice(list(folder.files)), self.new_file(2 * MIB)
        self.client.write(self.client.find(self.path(folder, name)), size_of(folder.files[name]), contents(more))
        folder.files[name] += more
        folder.changed.add(name)
        return size_of(more)


class SambaUser(User):
    def __init__(self, host: Host, model: Model, chance: random.Random, device_bytes: int) -> None:
        super().__init__("samba-user", host, model, chance, device_bytes)
        self.server = Samba(host.path)

    def round(self) -> list[Step]:
        return [self.smb_get, self.smb_put]

    def smb_get(self, folder: Folder) -> int:
        run(*self.server.client(f"lcd {self.at_home({})}; cd {folder.name}; prompt; mget *"))
        expect_names(self.home, folder.files)
        for name, file in folder.files.items():
            compare(f"{self.path(folder, name)} through Samba", (self.home / name).read_bytes(), contents(file))
        return folder.size()

    def smb_put(self, folder: Folder) -> int:
        name, file = self.chance.choice(list(folder.files)), self.new_file(2 * MIB)
        run(*self.server.client(f"lcd {self.at_home({name: file})}; cd {folder.name}; put {name}"))
        folder.files[name] = file
        folder.changed.add(name)
        return size_of(file)
