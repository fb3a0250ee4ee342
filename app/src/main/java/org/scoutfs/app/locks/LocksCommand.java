package org.scoutfs.app.locks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.ClusterLocks;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.LockReach;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs locks}. */
@Command(
        name = "locks",
        description = {
            "Show who holds and who waits for flock and fcntl locks, on all hosts.",
            "Root sees all locks. Other users see their own, and only paths that they may see."
        },
        footer = {
            "",
            "A lock that is marked 'local' holds on its own mount only. Mounts with local locks, mounts that do not"
                + " answer, and lists that are cut (at 10000 locks of a mount or 20000 in all) are named on standard"
                + " error. With --json there is one object for each mount.",
            "",
            "Examples:",
            "  scoutfs locks                     all volumes that are mounted on this host",
            "  scoutfs locks /mnt/archive/db     this file, or all below this directory",
            "  scoutfs locks --json | jq '.locks[] | select(.state == \"waits\")'"
        })
public final class LocksCommand extends ListingCommand {
    /** More than a daemon takes for a list if other mounts hang. */
    private static final long TIMEOUT_SECONDS = 15;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PATH",
            description = "Show only the locks of this file, or of those below this directory.")
    private @Nullable Path path;

    @Override
    protected void list(Output out) throws FsException, IOException {
        try {
            List<MountFacts> mounts = MountFacts.all(MountFacts.RUN);
            if (path == null) {
                listAll(mounts, out);
            } else {
                listBelow(path, mounts, out);
            }
        } catch (InterruptedException e) {
            throw new FsException(Errno.EINTR, "interrupted while the locks were listed", e);
        }
    }

    /** A volume that cannot be listed does not hide the others. */
    private void listAll(List<MountFacts> mounts, Output out) throws FsException, InterruptedException {
        if (mounts.isEmpty()) {
            throw new FsException(Errno.ENOENT, "no volume is mounted on this host");
        }
        List<String> failures = new ArrayList<>();
        Map<String, MountFacts> volumes = new LinkedHashMap<>();
        for (MountFacts mount : mounts) {
            if (mount.isUp()) {
                volumes.merge(mount.fsid(), mount, (first, next) -> canList(first) ? first : next);
            }
        }
        for (MountFacts mount : mounts) {
            // Its ident begins with that of its volume, whose list names it as long as it can have locks.
            String volume = mount.ident().replaceFirst("\\.r\\..*", ".");
            if (volumes.values().stream().noneMatch(listed -> listed.ident().startsWith(volume))) {
                failures.add("the daemon of " + mount.ident() + " does not answer; see 'scoutfs status'");
            }
        }
        for (MountFacts mount : volumes.values()) {
            if (volumes.size() > 1) {
                out.decoration("volume " + mount.fsid() + " on " + ShownText.of(mount.mountPoint()) + "\n");
            }
            try {
                show(mount, Subtree.all(mount.mountPoint()), out);
            } catch (FsException e) {
                failures.add(e.getMessage());
            }
        }
        if (!failures.isEmpty()) {
            throw new FsException(Errno.EIO, String.join(". ", failures));
        }
    }

    private void listBelow(Path wanted, List<MountFacts> mounts, Output out) throws FsException, InterruptedException {
        String name = "'" + NameText.of(wanted) + "'";
        String failure = "cannot look up " + name;
        Path real = inTime(failure, () -> LocalMounts.real(wanted));
        MountTable.Entry entry = inTime(failure, MountTable::read).around(real);
        if (entry == null || !LocalMounts.isOurs(entry)) {
            throw new FsException(Errno.EINVAL, name + " is not in a scoutfs volume; 'scoutfs status' shows them");
        }
        MountFacts mount = mounts.stream()
                .filter(each -> each.isUp() && serves(each, entry))
                .findFirst()
                .orElseThrow(() -> new FsException(
                        Errno.ENOENT,
                        "the daemon of " + name + " does not answer in " + MountFacts.RUN
                                + "; see 'scoutfs status', on the host if this is a container"));
        String inVolume = NameText.of(
                NameText.path(entry.root()).resolve(entry.directory().relativize(real)));
        Subtree part = inVolume.equals("/")
                ? Subtree.all(NameText.of(real))
                : new Subtree(inVolume, NameText.of(real), inTime(failure, () ->
                        (Long) Files.getAttribute(real, "unix:ino")));
        show(mount, part, out);
    }

    private static boolean canList(MountFacts mount) {
        return mount.files().has(LockReach.FILE);
    }

    private static boolean serves(MountFacts mount, MountTable.Entry entry) {
        return canList(mount)
                ? LockReach.of(mount).device().equals(entry.device())
                : mount.mountPoint().equals(entry.mountPoint());
    }

    private void show(MountFacts mount, Subtree part, Output out) throws FsException, InterruptedException {
        String failure = "cannot list the locks of '" + mount.mountPoint() + "'";
        if (!canList(mount)) {
            throw new FsException(
                    Errno.EOPNOTSUPP,
                    failure
                            + (mount.get("state").equals("mounting")
                                    ? ": it is being mounted"
                                    : ": its daemon does not answer"));
        }
        Path file = MountFacts.RUN.resolve(mount.ident()).resolve(ClusterLocks.FILE);
        ClusterLocks list = inTime(failure, () -> ClusterLocks.parse(NameText.decode(Files.readAllBytes(file))));
        LockTable table = new LockTable(mount.fsid(), list, part);
        out.decoration(table.text());
        table.rows().forEach(out::row);
        out().flush();
        table.remarks().forEach(this::remark);
    }

    /** May wait for a daemon without limit. */
    @FunctionalInterface
    private interface Step<T> {
        T run() throws IOException;
    }

    private static <T> T inTime(String failure, Step<T> step) throws FsException, InterruptedException {
        FutureTask<T> task = new FutureTask<>(step::run);
        Thread.ofPlatform().daemon().name("locks").start(task);
        try {
            return task.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new FsException(Errno.ETIMEDOUT, failure + ": the mount does not answer; see 'scoutfs status'", e);
        } catch (ExecutionException e) {
            String reason = e.getCause() instanceof IOException cause ? Reason.of(cause) : String.valueOf(e.getCause());
            boolean busy = reason.endsWith(Errno.EBUSY.text());
            throw new FsException(Errno.EIO, failure + ": " + (busy ? "too many list them now; try again" : reason), e);
        }
    }
}
