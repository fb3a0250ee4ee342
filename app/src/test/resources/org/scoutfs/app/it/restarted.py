"""Programs on a mount whose daemon is replaced: restarted.py STORY MOUNT META COMMAND..., where COMMAND is scoutfs."""
import ctypes
import errno
import fcntl
import glob
import mmap
import os
import signal
import struct
import subprocess
import sys
import tempfile
import time

story, mount, meta, *command = sys.argv[1:]
CONTENTS = os.urandom(100000)
RELEASE, STAGE = 0x4018E803, 0x4020E804
NAMES = {f"{i:0200}" for i in range(1000)}


def scoutfs(*words):
    return subprocess.run([*command, *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, cwd="/", check=False)


def succeed(*words):
    done = scoutfs(*words)
    assert done.returncode == 0, done.stdout
    return done.stdout


def read(path):
    with open(path, "rb") as file:
        return file.read()


def until(condition):
    deadline = time.monotonic() + 120
    while not (found := condition()):
        assert time.monotonic() < deadline, "waited in vain"
        time.sleep(0.02)
    return found


def fact(name):
    try:
        return read(f"{control}/{name}").decode().strip() if read(control + "/state") == b"ready\n" else None
    except OSError:
        return None


def error_of(call, *arguments):
    try:
        call(*arguments)
    except OSError as e:
        return errno.errorcode[e.errno]
    return None


def create(name, data=CONTENTS):
    fd = os.open(name, os.O_RDWR | os.O_CREAT)
    os.write(fd, data)
    return fd


def commit():
    fd = os.open(mount, os.O_RDONLY)
    error_of(os.fsync, fd)
    os.fsync(fd)
    os.close(fd)


def no_quiet_commit():
    """This daemon does not commit just because the mount falls quiet."""
    with open(control.replace("/run/scoutfs/", "/run/scoutfs-debug/") + "/trigger/trans_no_quiet_commit", "w") as trigger:
        trigger.write("1")


def kill():
    pid = fact("pid")
    os.kill(int(pid), signal.SIGKILL)
    until(lambda: fact("pid") not in (None, pid))


def restart():
    pid = fact("pid")
    assert f"follows {pid}" in succeed("restart", mount)
    assert fact("pid") not in (None, pid)


def held_through(replace):
    """All that a program can hold, and has synced."""
    os.chdir(tempfile.mkdtemp(dir="."))
    os.mkdir("listed")
    for name in NAMES:
        os.close(os.open("listed/" + name, os.O_CREAT))
    opened, unlinked, archived = create("opened"), create("unlinked"), create("archived")
    mapping = mmap.mmap(opened, len(CONTENTS))
    os.unlink("unlinked")
    fcntl.flock(opened, fcntl.LOCK_EX)
    os.close(archived)
    commit()
    here = os.getcwd()
    version = succeed("stat", "-s", "data_version", here + "/archived").strip()
    succeed("release", "-V", version, here + "/archived")
    reader = subprocess.Popen(["cat", "archived"], stdout=subprocess.PIPE)
    until(lambda: succeed("data-waiting", "-p", mount, "-I", "0", "-B", "0"))
    listing = os.scandir("listed")
    seen = [next(listing).name]
    commit()

    replace()

    assert sorted(seen + [entry.name for entry in listing]) == sorted(NAMES)
    assert os.getcwd() == here and read("opened") == CONTENTS
    os.posix_fadvise(unlinked, 0, 0, os.POSIX_FADV_DONTNEED)
    assert os.pread(unlinked, len(CONTENTS), 0) == CONTENTS
    os.write(unlinked, b"more")
    os.fsync(unlinked)
    mapping[:5] = b"store"
    mapping.flush()
    assert read("opened") == b"store" + CONTENTS[5:]
    assert subprocess.run(["flock", "-n", "opened", "true"], check=False).returncode == 1
    assert reader.poll() is None
    with open(meta + ".staged", "wb") as file:
        file.write(CONTENTS)
    succeed("stage", "-V", version, meta + ".staged", here + "/archived")
    assert reader.communicate()[0] == CONTENTS
    mapping.close()
    os.close(opened)
    os.close(unlinked)
    os.chdir(mount)


def on_purpose():
    with open(control + "/mount_options/data_prealloc_blocks", "w") as option:
        option.write("4096")
    held_through(restart)
    assert fact("mount_options/data_prealloc_blocks") == "4096"

    no_quiet_commit()
    unsynced = create("unsynced")
    mapping = mmap.mmap(unsynced, len(CONTENTS))
    mapping[:5] = b"store"
    restart()
    mapping.close()
    os.fsync(unsynced)
    os.posix_fadvise(unsynced, 0, 0, os.POSIX_FADV_DONTNEED)
    assert read("unsynced") == b"store" + CONTENTS[5:]

    pid = fact("pid")
    assert "1 second or more" in scoutfs("restart", "-t", "0", mount).stdout
    os.rename(meta, meta + ".away")
    refused = scoutfs("restart", mount)
    os.rename(meta + ".away", meta)
    assert refused.returncode == 1 and meta in refused.stdout and "the old daemon goes on" in refused.stdout, refused.stdout
    assert fact("pid") == pid
    os.fsync(create("afterwards"))


def goes_on_after_a_loss():
    no_quiet_commit()
    synced, written, mapped, closed = files = [create(f"file{i}", b"synced") for i in range(4)]
    mapping = mmap.mmap(mapped, 0)
    commit()
    for fd in files[1:]:
        os.write(fd, CONTENTS)
    os.mkdir("undone")

    kill()

    assert not os.path.exists("undone") and "undone" not in os.listdir()
    assert read("file1") == b"synced"
    assert error_of(os.fsync, synced) is None
    assert "5 files and directories" in fact("troubles"), fact("troubles")
    # Neither a child nor a restart uses the error up.
    subprocess.run(["true"], check=True)
    restart()
    assert [error_of(os.fsync, written) for _ in range(2)] == ["EIO", None]
    assert [error_of(mapping.flush) for _ in range(2)] == ["EIO", None]
    os.close(closed)
    # As the checkpointer of a database does it.
    assert [error_of(os.fsync, os.open("file3", os.O_RDONLY)) for _ in range(2)] == ["EIO", None]
    kill()
    assert "earlier crashes have lost the changes of 5 files" in fact("troubles"), fact("troubles")


def overwrite_without_commit(fd):
    """The first fdatasync of a file commits."""
    for _ in range(2):
        commits = fact("counters/trans_commit_written")
        os.pwrite(fd, b"new", 0)
        os.fdatasync(fd)
    assert fact("counters/trans_commit_written") == commits


def crashes():
    held_through(kill)

    # None of these leaves a change to lose.
    no_quiet_commit()
    overwritten = create("overwritten")
    os.close(create("released"))
    with open(meta + ".staged", "wb") as file:
        file.write(CONTENTS)
    version = succeed("stat", "-s", "data_version", mount + "/released").strip()
    commit()
    overwrite_without_commit(overwritten)
    os.close(os.open("overwritten", os.O_WRONLY))
    # The commands would sync.
    released = os.open("released", os.O_RDWR)
    staged = ctypes.create_string_buffer(CONTENTS)
    fcntl.ioctl(released, RELEASE, struct.pack("=QQQ", 0, 1 << 20, int(version)))
    fcntl.ioctl(released, STAGE, struct.pack("=QQQii", int(version), ctypes.addressof(staged), 0, len(CONTENTS), 0))
    os.close(released)
    succeed("usage", mount)

    kill()

    assert "no change was lost" in fact("troubles"), fact("troubles")
    assert read("overwritten") == b"new" + CONTENTS[3:]
    os.fsync(overwritten)


def source():
    """A directory of twenty files in another file system."""
    path = os.path.dirname(meta) + "/source"
    os.mkdir(path)
    for i in range(20):
        os.close(create(f"{path}/{i}"))
    return path


def keeps_source_through_a_crash():
    kill()
    assert "no change was lost" in fact("troubles"), fact("troubles")
    assert [read(f"source/{i}") for i in range(20)] == [CONTENTS] * 20


def moved():
    """mv does not sync. The commit that follows it comes long before that of the timer."""
    subprocess.run(["mv", source(), mount], check=True)
    last_change = max(int(succeed("stat", "-s", "meta_seq", f"{mount}/{name}")) for name in (".", "source"))
    until(lambda: int(succeed("statfs", "-s", "committed_seq", "-p", mount)) >= last_change)
    assert fact("counters/trans_commit_quiet") != "0"
    keeps_source_through_a_crash()


def commands():
    """Each command syncs its changes, and one that changes nothing does not."""
    no_quiet_commit()

    def syncs(*words):
        before = int(fact("counters/trans_commit_sync_fs"))
        succeed(*words)
        return int(fact("counters/trans_commit_sync_fs")) - before

    for name in ("a", "b", "c"):
        os.makedirs(f"tree/{name}")
        os.close(create(name, CONTENTS[:8192]))
    os.close(create("empty", b""))
    os.close(create(meta + ".staged", CONTENTS[:8192]))
    version = succeed("stat", "-s", "data_version", mount + "/a").strip()
    rule = "2 1,L,- 4711,U,S 0,L,- D 4000 -"
    assert syncs("release", "-V", version, mount + "/a") == 1
    assert syncs("stage", "-V", version, meta + ".staged", mount + "/a") == 1
    assert syncs("move-blocks", "-f", "0", "-l", "4096", "-t", "8192", mount + "/b", mount + "/c") == 1
    assert syncs("setattr", "-V", "7", "-s", "4096", "-o", mount + "/empty") == 1
    assert syncs("quota-add", "-p", mount, "-r", rule) == 1
    assert syncs("quota-del", "-p", mount, "-r", rule) == 1
    assert syncs("quota", "set", "-p", mount, "--user", "4711", "--files", "5") == 1
    assert syncs("remove", *(f"{mount}/tree/{name}" for name in "abc")) == 1
    assert syncs("usage", mount) == 0
    assert syncs("copy", mount + "/c", os.path.dirname(meta)) == 0
    assert syncs("copy", "--verify", source(), mount) >= 1
    keeps_source_through_a_crash()


def shuts_down(change):
    no_quiet_commit()
    fd = create("synced")
    commit()
    change(fd)
    os.chdir("/")

    os.kill(int(fact("pid")), signal.SIGKILL)

    gone = ("ENOTCONN", "ECONNABORTED")
    assert error_of(os.fsync, fd) in gone
    assert error_of(os.write, fd, b"x") in gone
    assert error_of(os.mkdir, mount + "/later") in gone
    until(lambda: "has lost the changes of 1 file or directory" in scoutfs("status").stdout)
    assert "mount again" in scoutfs("status").stdout
    assert "has no daemon any more" in scoutfs("restart", mount).stdout


def loss_amid_a_restart():
    no_quiet_commit()
    fd = create("synced")
    os.chdir("/")
    old = fact("pid")
    asking = subprocess.Popen([*command, "restart", mount], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    new = int(until(lambda: subprocess.run(["pgrep", "-P", old, "java"], stdout=subprocess.PIPE, check=False).stdout))
    os.kill(new, signal.SIGSTOP)
    commit()
    os.write(fd, b"more")

    os.kill(int(old), signal.SIGKILL)
    os.kill(new, signal.SIGCONT)

    assert error_of(os.fsync, fd) in ("ENOTCONN", "ECONNABORTED")
    asking.communicate()
    assert asking.returncode == 1
    until(lambda: "has lost the changes of 1 file or directory" in scoutfs("status").stdout)


def defect():
    """The request that ends one daemon is answered by the next."""
    pid = fact("pid")
    agent = os.path.dirname(meta) + "/defect.jar"
    subprocess.run([os.path.dirname(command[0]) + "/jcmd", pid, "JVMTI.agent_load", agent], cwd="/", check=True)
    os.symlink("target", "link")
    assert os.readlink("link") == "target"
    until(lambda: fact("pid") not in (None, pid))
    assert "internal error in LocalVfs" in fact("troubles"), fact("troubles")
    assert b"ArithmeticException" in read(os.path.dirname(meta) + "/daemon.log")


def upgrade():
    """The launcher FROM has mounted."""

    def runs_from_there():
        return os.path.dirname(os.environ["FROM"]).encode() in read(f"/proc/{fact('pid')}/cmdline")

    assert runs_from_there()
    held_through(restart)
    assert not runs_from_there()


def given_up():
    os.fsync(create("synced"))
    os.chdir("/")
    kill()
    kill()
    os.kill(int(fact("pid")), signal.SIGKILL)
    until(lambda: error_of(os.statvfs, mount) == "ENOTCONN")
    until(lambda: "died three times" in scoutfs("status").stdout)


control = next(os.path.dirname(path) for path in glob.glob("/run/scoutfs/f.*/mountpoint")
               if error_of(read, path) is None and read(path).decode().strip() == mount)
os.chdir(mount)
{"on-purpose": on_purpose, "crashes": crashes, "lossy": goes_on_after_a_loss, "defect": defect, "upgrade": upgrade,
 "lost-write": lambda: shuts_down(lambda fd: os.write(fd, b"more")), "lost-mode": lambda: shuts_down(lambda fd: os.fchmod(fd, 0o600)),
 "lost-in-restart": loss_amid_a_restart, "given-up": given_up, "commands": commands, "moved": moved}[story]()
