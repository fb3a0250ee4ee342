package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.counter.Counter;
import org.scoutfs.device.Access;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.StatfsResult;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;
import org.scoutfs.vfs.Vfs;

/**
 * Nobody leads, and callers of every operation are killed while they wait: each is let go, nothing that was given up
 * happens afterwards, and the mount goes on when there is a leader again.
 */
@Tag("slow")
class KilledCallersTest {
    private static final int PORT = 26163;
    private static final long META_BYTES = 64L << 30;
    private static final long DATA_BYTES = 16L << 30;
    private static final int O_DSYNC = 0x1000;
    private static final int PIECES = 1000;

    private static final byte[] CONTENTS = "as it was".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] OTHER = "something else".getBytes(StandardCharsets.US_ASCII);

    /** What a caller asks for. */
    @FunctionalInterface
    private interface Operation {
        void run() throws FsException;
    }

    /** As a FUSE reader whose caller can be killed. */
    private static final class Caller extends Thread implements CallerThread {
        private final Operation operation;
        private @Nullable Runnable wake;
        private boolean killed;
        volatile boolean waiting;
        volatile @Nullable Errno failure;

        Caller(String name, Operation operation) {
            super(name);
            this.operation = operation;
            setDaemon(true);
        }

        @Override
        public void run() {
            try {
                operation.run();
            } catch (FsException e) {
                failure = e.errno();
            }
        }

        @Override
        public void onBlocking() {
            waiting = true;
        }

        @Override
        public synchronized boolean onWait(EndsBy reason, Runnable newWake) {
            wake = newWake;
            return !killed;
        }

        @Override
        public synchronized boolean onWaitEnd(EndsBy reason) {
            wake = null;
            return killed;
        }

        void kill() {
            Runnable toWake;
            synchronized (this) {
                killed = true;
                toWake = wake;
            }
            if (toWake != null) {
                toWake.run();
            }
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void areLetGoWhateverTheyWaitFor() throws Exception {
        SmallVolume volume = SmallVolume.create(META_BYTES, DATA_BYTES, 0x8899aaL, PORT);
        try (Host host = Host.system()) {
            Mount leader = volume.mount(host);
            try (Mount mount = Mount.open(
                    host,
                    volume.meta().open(Access.READ_WRITE),
                    volume.data().open(Access.READ_WRITE),
                    MountOptions.parse(""))) {
                // Of one directory this mount has the locks, of the other it has to ask for them.
                Files known = new Files(mount.vfs(), "known");
                Files strange = new Files(leader.vfs(), "strange");
                strange.use(mount.vfs());
                leader.vfs().syncfs();
                OpenFile open = mount.vfs().open(SmallVolume.ROOT, known.ino("open"), 2);
                OpenFile durable = mount.vfs().open(SmallVolume.ROOT, known.ino("durable"), 2 | O_DSYNC);
                leader.forceUnmount();
                leader.close();

                Map<String, Operation> operations = new LinkedHashMap<>();
                // The first one starts a commit, which goes on whoever waits for it.
                operations.put("fsync", () -> mount.vfs().fsync(known.ino("open")));
                operations.put("syncfs", () -> mount.vfs().syncfs());
                operations.put("write", () -> mount.vfs().write(open, 0, MemorySegment.ofArray(OTHER), false));
                operations.put(
                        "synchronous write", () -> mount.vfs().write(durable, 0, MemorySegment.ofArray(OTHER), false));
                operations.put("fallocate", () -> mount.vfs().fallocate(open, 0, 0, 1 << 20));
                operations.put("volume details", () -> mount.vfs().details().statfsMore());
                known.addChanges(operations);
                strange.addChanges(operations);
                strange.addLooks(operations);
                for (Map.Entry<String, Operation> operation : operations.entrySet()) {
                    assertIsLetGo(new Caller(operation.getKey(), operation.getValue()));
                }
                StatfsResult space = mount.vfs().statfs();
                assertThat(space.freeBlocks())
                        .as("free blocks without a leader")
                        .isPositive();

                leader = volume.mount(host);
                mount.vfs().syncfs();
                assertThat(mount.vfs().statfs().files()).isEqualTo(space.files());
                known.assertUnchanged(mount.vfs());
                strange.assertUnchanged(mount.vfs());
                known.assertUnchanged(leader.vfs());
                strange.assertUnchanged(leader.vfs());
                mount.vfs().release(open);
                mount.vfs().release(durable);
            }
            leader.close();
            assertThat(volume.check(host).problems()).isEmpty();
        }
    }

    /**
     * A truncation of a file in many pieces takes many transactions. Its caller is killed at the first commit that it
     * has to wait for.
     */
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aTruncationThatHasBegunIsFinished() throws Exception {
        SmallVolume volume = SmallVolume.create(META_BYTES, DATA_BYTES, 0x8899abL, PORT + 1);
        try (Host host = Host.system()) {
            try (Mount mount = volume.mount(host)) {
                Vfs vfs = mount.vfs();
                Counter left = mount.counters().get("data_truncate_later");
                while (left.get() == 0) {
                    long ino = inPieces(vfs, "file" + host.clock().nanoTime());
                    Caller caller = new Caller("truncate", () -> {
                        Attributes now = vfs.setattr(SmallVolume.ROOT, ino, AttributeChanges.NONE.withSize(0L));
                        assertThat(now.size()).isZero();
                    });
                    caller.kill();
                    caller.start();
                    while (caller.isAlive()) {
                        vfs.syncfs();
                    }
                    if (left.get() > 0) {
                        assertThat(vfs.getattr(ino).size()).isZero();
                        await().atMost(20, TimeUnit.SECONDS)
                                .until(() -> vfs.getattr(ino).onlineBlocks() == 0);
                    }
                }
            }
            assertThat(volume.check(host).problems()).isEmpty();
        }
    }

    private static long inPieces(Vfs vfs, String name) throws FsException {
        Vfs.Created created = vfs.create(SmallVolume.ROOT, Vfs.ROOT_INO, SmallVolume.name(name), 0644, 2);
        for (int i = 0; i < PIECES; i++) {
            vfs.write(created.file(), i * 8192L, MemorySegment.ofArray(CONTENTS), false);
        }
        vfs.release(created.file());
        return created.attributes().ino();
    }

    private static void assertIsLetGo(Caller caller) throws InterruptedException {
        caller.start();
        await().atMost(20, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(
                                caller.waiting && caller.getState() == Thread.State.WAITING || !caller.isAlive())
                        .as("%s waits", caller.getName())
                        .isTrue());
        assertThat(caller.isAlive())
                .as("%s waits, it failed with %s", caller.getName(), caller.failure)
                .isTrue();
        caller.kill();
        caller.join(TimeUnit.SECONDS.toMillis(20));
        assertThat(caller.getState())
                .as("%s after the kill: %s", caller.getName(), java.util.List.of(caller.getStackTrace()))
                .isEqualTo(Thread.State.TERMINATED);
        assertThat(caller.failure).as(caller.getName()).isIn(Errno.EINTR, Errno.ESTALE);
    }

    /** A directory with files that operations are tried on. */
    private static final class Files {
        private static final String[] NAMES = {"open", "durable", "removed", "renamed", "changed"};

        private final String name;
        private final long dir;
        private final Map<String, Long> inos = new LinkedHashMap<>();
        private Vfs vfs;

        Files(Vfs maker, String name) throws FsException {
            this.name = name;
            this.vfs = maker;
            this.dir = SmallVolume.mkdir(maker, name);
            for (String file : NAMES) {
                inos.put(file, SmallVolume.write(maker, dir, file, CONTENTS));
            }
        }

        void use(Vfs other) {
            vfs = other;
        }

        long ino(String file) {
            return inos.getOrDefault(file, 0L);
        }

        void addChanges(Map<String, Operation> operations) {
            operations.put(name + " mkdir", () -> vfs.mkdir(SmallVolume.ROOT, dir, SmallVolume.name("new"), 0755));
            operations.put(name + " create", () -> vfs.create(SmallVolume.ROOT, dir, SmallVolume.name("new"), 0644, 1));
            operations.put(name + " tmpfile", () -> vfs.tmpfile(SmallVolume.ROOT, dir, 0644, 2));
            operations.put(name + " symlink", () -> vfs.symlink(SmallVolume.ROOT, dir, SmallVolume.name("new"), OTHER));
            operations.put(
                    name + " link", () -> vfs.link(SmallVolume.ROOT, ino("changed"), dir, SmallVolume.name("new")));
            operations.put(name + " unlink", () -> vfs.unlink(SmallVolume.ROOT, dir, SmallVolume.name("removed")));
            operations.put(
                    name + " rename",
                    () -> vfs.rename(
                            SmallVolume.ROOT, dir, SmallVolume.name("renamed"), dir, SmallVolume.name("new"), 0));
            operations.put(
                    name + " truncate",
                    () -> vfs.setattr(SmallVolume.ROOT, ino("changed"), AttributeChanges.NONE.withSize(1L)));
            operations.put(
                    name + " chmod",
                    () -> vfs.setattr(SmallVolume.ROOT, ino("changed"), AttributeChanges.NONE.withMode(0)));
            operations.put(
                    name + " setxattr",
                    () -> vfs.setxattr(
                            SmallVolume.ROOT, ino("changed"), SmallVolume.name("user.new"), OTHER, 0, false));
        }

        void addLooks(Map<String, Operation> operations) {
            operations.put(name + " lookup", () -> vfs.lookup(SmallVolume.ROOT, dir, SmallVolume.name("open")));
            operations.put(name + " getattr", () -> vfs.getattr(ino("open")));
            operations.put(name + " open", () -> vfs.open(SmallVolume.ROOT, ino("open"), 0));
            operations.put(name + " listxattr", () -> vfs.listxattr(SmallVolume.ROOT, ino("open")));
        }

        void assertUnchanged(Vfs seenBy) throws FsException {
            StringBuilder names = new StringBuilder();
            OpenFile listing = seenBy.open(SmallVolume.ROOT, dir, 0);
            seenBy.readdir(listing, 0, false, (entry, ino, type, next, attributes) -> {
                names.append(new String(entry, StandardCharsets.US_ASCII)).append(' ');
                return true;
            });
            seenBy.release(listing);
            assertThat(names.toString().strip().split(" ", -1))
                    .as("names in '%s'", name)
                    .contains(NAMES)
                    .doesNotContain("new");
            for (String file : NAMES) {
                assertThat(SmallVolume.read(seenBy, dir, file))
                        .as(name + "/" + file)
                        .isEqualTo(CONTENTS);
            }
            assertThat(seenBy.listxattr(SmallVolume.ROOT, ino("changed"))).isEmpty();
            assertThat(seenBy.getattr(ino("changed")).mode() & 0777).isEqualTo(0644);
        }
    }
}
