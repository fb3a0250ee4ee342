package org.scoutfs.app.control;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.ControlSource;
import org.scoutfs.common.mounts.DeadMounts;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.Stall;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Reason;
import org.scoutfs.format.Timespec;
import org.scoutfs.fuse.CacheMode;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.FuseOptions;
import org.scoutfs.fuse.Transport;
import org.scoutfs.host.Host;
import org.scoutfs.host.WallTime;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.Mount;

/**
 * The runtime directories of one mount, {@code /run/scoutfs/IDENT} and, for root, {@code /run/scoutfs-debug/IDENT}:
 * mounted when the mount is up, gone when the mount has left the cluster. A mount does without them if this process may
 * not make them.
 */
public final class ControlDirectory implements AutoCloseable {
    /** How far the mount is. */
    public enum State {
        MOUNTING,
        READY,
        UNMOUNTING,
        FAILED
    }

    private static final System.Logger LOG = System.getLogger(ControlDirectory.class.getName());
    private static final int TRANSFER_BYTES = 64 << 10;

    private final Deque<FuseMount> mounted = new ConcurrentLinkedDeque<>();

    /** What is to be closed, the last one first: what is mounted, and before it on what. */
    private final Deque<Runnable> ends = new ConcurrentLinkedDeque<>();

    private volatile State state = State.MOUNTING;

    private ControlDirectory() {}

    /** Makes and mounts it, without {@code fuse} for a volume that is still coming. Never fails: the log says why. */
    public static ControlDirectory publish(
            Mount mount,
            Path mountPoint,
            @Nullable FuseMount fuse,
            String metadevPath,
            FenceDirectory fences,
            Host host) {
        ControlDirectory control = new ControlDirectory();
        String place = NameText.of(mountPoint);
        StallWatch stalls = new StallWatch(mount, fuse == null ? List::of : fuse::waits, host);
        control.ends.addFirst(stalls::close);
        RefusedWaits refusals = new RefusedWaits(mount.counters(), host.clock());
        control.ends.addFirst(host.threads().virtual("refused-waits", refusals::run)::interrupt);
        Map<String, ControlNode> activity =
                new HashMap<>(fuse == null ? Map.of() : new ActivityFiles(mount, fuse, host).files());
        if (fuse != null) {
            activity.putAll(new FileLockFiles(mount, fuse, host).files());
        }
        activity.put(Stall.FILE, ControlNode.file(stalls::text));
        ControlTree.Surroundings around = new ControlTree.Surroundings(
                place, () -> control.state.name().toLowerCase(Locale.ROOT), metadevPath, fences, activity);
        String source = new ControlSource(Long.toString(ProcessHandle.current().pid()), place).toString();
        control.publish(MountFacts.RUN, mount.ident(), source, ControlTree.of(mount, host, around), host);
        control.publish(MountFacts.RUN_DEBUG, mount.ident(), source, DebugTree.of(mount), host);
        return control;
    }

    private void publish(Path run, String ident, String source, ControlNode.Directory tree, Host host) {
        Path directory = run.resolve(ident);
        try {
            makeRun(run);
            DeadMounts.removeOfPredecessor(directory);
            RunDirectory.removeStale(run);
            ends.addFirst(RunDirectory.make(directory)::close);
            mount(directory, source, tree, host);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "no control directory {0}, ''scoutfs status'' does not show this mount: {1}",
                    directory,
                    Reason.of(e));
        }
    }

    /** What is for debugging is for root alone. */
    private static void makeRun(Path run) throws IOException {
        if (!run.equals(MountFacts.RUN_DEBUG)) {
            Files.createDirectories(run);
            return;
        }
        try {
            Files.createDirectory(
                    run, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (FileAlreadyExistsException e) {
            // an earlier mount made it
            return;
        }
    }

    private void mount(Path directory, String source, ControlNode.Directory tree, Host host) throws IOException {
        WallTime now = host.clock().wallTime();
        ControlVfs vfs = new ControlVfs(tree, new Timespec(now.seconds(), now.nanos()));
        FuseOptions options = FuseOptions.of(source)
                .withCacheMode(CacheMode.NONE)
                .withAcl(false)
                .withReaders(1, 16)
                .withTransport(Transport.DEVICE)
                .withTransfers(TRANSFER_BYTES, 12, 0);
        // counters of its own: those of the mount count the volume's requests
        FuseMount made = FuseMount.mount(vfs, directory, options, host, new Counters());
        mounted.add(made);
        ends.addFirst(made::close);
    }

    /** The numbers of their FUSE connections. */
    public List<Long> connections() {
        return mounted.stream().map(FuseMount::connection).toList();
    }

    public void setState(State newState) {
        state = newState;
    }

    /** Takes them away. Does nothing the second time. */
    @Override
    public void close() {
        for (Runnable next = ends.pollFirst(); next != null; next = ends.pollFirst()) {
            next.run();
        }
    }
}
