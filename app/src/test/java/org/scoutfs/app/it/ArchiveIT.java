package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.device.Seeds;
import org.scoutfs.libc.OpenFlags;

/**
 * Files are written, archived, released and read back by readers that block until an agent has brought back what they
 * wait for; and the same while agent and daemon are killed. Full size: {@code -DargLine="-Dscoutfs.archive.files=10000
 * -Dscoutfs.archive.big-mib=1024"}.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ArchiveIT {
    private static final int PORT = Integer.getInteger("scoutfs.archive.port", 23310);
    private static final int FILES = Integer.getInteger("scoutfs.archive.files", 100);
    private static final int BIG_MIB = Integer.getInteger("scoutfs.archive.big-mib", 32);
    private static final int READERS = 8;
    private static final long RUN_SECONDS = 1200;

    @TempDir
    private Path dir;

    @BeforeAll
    static void programs() {
        Programs.require("umount", "truncate", "sync");
    }

    @Test
    void filesComeBackWhileTheyAreRenamedTruncatedAndUnlinked() throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            ArchiveFilesSet files = files(volume);
            phase("write");
            files.write();
            try (ArchiveAgent agent = new ArchiveAgent(volume.mountPoint(), dir)) {
                phase("archive and release");
                archiveAndRelease(agent, files);
                agent.start();
                phase("read, change");
                try (Readers readers = new Readers(files)) {
                    files.meetTheirFates();
                    phase("all changed");
                    readers.await();
                }
                phase("all read");
                agent.stop();
                assertThat(agent.log()).contains("stopped: ").doesNotContain("are not those");
                // what was truncated is archived at its new version, and comes back as that
                archiveAndRelease(agent, files);
                agent.start("--stage-only");
                phase("read by one");
                files.readAll(0, 1, true);
                agent.stop();
                phase("verify, prune, verify");
                assertThat(agent.succeed(RUN_SECONDS, "verify", "--all"))
                        .contains("damaged or missing 0; not archived at their present version 0");
                assertThat(agent.succeed(RUN_SECONDS, "prune", "--min-age", "0", "--discard-past", "--force"))
                        .contains("removed ");
                assertThat(agent.succeed(RUN_SECONDS, "verify", "--all")).contains("damaged or missing 0");
            }
            phase("unmount, check");
            volume.unmount();
            volume.check();
        }
    }

    @Test
    void filesComeBackAlthoughAgentAndDaemonAreKilled() throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT + 1)) {
            volume.mount("");
            ArchiveFilesSet files = files(volume);
            files.write();
            try (ArchiveAgent agent = new ArchiveAgent(volume.mountPoint(), dir)) {
                phase("archive, kill the agent");
                agent.start();
                await(() -> objects(agent) >= FILES / 3);
                agent.kill();
                phase("archive and release");
                archiveAndRelease(agent, files);
                phase("read, kill the agent");
                // while it brings back: first the agent, then the daemon, which the next agent outlives
                agent.start();
                try (Readers readers = new Readers(files)) {
                    await(() -> onlineBlocks(files) > 0);
                    agent.kill();
                    agent.start();
                    readers.await();
                }
                agent.stop();
                phase("release again");
                archiveAndRelease(agent, files);
                phase("read, kill the daemon");
                agent.start();
                try (Readers readers = new Readers(files)) {
                    await(() -> onlineBlocks(files) > 0);
                    volume.kill();
                    readers.awaitFailure();
                }
                volume.removeDeadMount();
                volume.mount("");
                await(() -> agent.log().contains("is back as"));
                phase("read, change");
                try (Readers readers = new Readers(files)) {
                    files.meetTheirFates();
                    readers.await();
                }
                phase("archive, verify");
                assertThat(agent.isAlive()).isTrue();
                agent.stop();
                agent.succeed(RUN_SECONDS, "run", "--once");
                assertThat(agent.succeed(RUN_SECONDS, "verify", "--all"))
                        .contains("damaged or missing 0; not archived at their present version 0");
            }
            volume.unmount();
            volume.check();
            volume.mount("");
            files.readAll(0, 1, true);
            volume.unmount();
        }
    }

    @Test
    void aReleasedProgramRunsAndHolesStayHoles() throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT + 2)) {
            volume.mount("");
            Path program = Files.copy(Path.of("/bin/echo"), volume.mountPoint().resolve("echo"));
            program.toFile().setExecutable(true);
            Path sparse = sparse(volume.mountPoint());
            try (ArchiveAgent agent = new ArchiveAgent(volume.mountPoint(), dir)) {
                agent.archiveAndReleaseAll(RUN_SECONDS);
                assertThat(agent.succeed(RUN_SECONDS, "release", program.toString(), sparse.toString()))
                        .isEmpty();
                stageSomeBlocks(program);
                agent.start();
                // nobody may open it for writing while the kernel looks at it
                assertThat(Programs.succeed(RUN_SECONDS, List.of(program.toString(), "came", "back")))
                        .isEqualTo("came back\n");
                writeIntoHole(sparse);
                agent.stop();
            }
            volume.unmount();
            volume.check();
        }
    }

    /** The agent has to open it by its number, although it has no name any more. */
    @Test
    void aReleasedFileThatIsRemovedWhileItIsOpenCanBeRead() throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT + 2)) {
            volume.mount("");
            Path file = Files.writeString(volume.mountPoint().resolve("file"), "contents");
            Programs.succeed(RUN_SECONDS, List.of("sync", file.toString()));
            try (ArchiveAgent agent = new ArchiveAgent(volume.mountPoint(), dir)) {
                agent.archiveAndReleaseAll(RUN_SECONDS);
                try (IoctlFile released = IoctlFile.open(file.toString(), OpenFlags.O_RDONLY)) {
                    assertThat(released.statMore().offlineBlocks()).isEqualTo(1);
                }
                try (InputStream held = Files.newInputStream(file)) {
                    Files.delete(file);
                    agent.start("--stage-only");
                    assertThat(held.readAllBytes()).isEqualTo("contents".getBytes(StandardCharsets.US_ASCII));
                }
                agent.stop();
            }
            volume.unmount();
        }
    }

    /** 4 EiB with a line at the end, and 64 MiB that fallocate gave ahead at the beginning. */
    private static Path sparse(Path directory) throws Exception {
        Path sparse = directory.resolve("sparse");
        Programs.shell(
                60,
                "truncate -s 4E '%1$s'; echo end >> '%1$s'; fallocate -l 64M '%1$s'; sync '%1$s'".formatted(sparse));
        return sparse;
    }

    /** The kernel holds the file's lock while this waits for what was offline; what held nothing gets no blocks. */
    private static void writeIntoHole(Path sparse) throws Exception {
        try (FileChannel channel = FileChannel.open(sparse, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {7}), 20_000_000);
            ByteBuffer end = ByteBuffer.allocate(10);
            channel.read(end, 1L << 62);
            assertThat(new String(end.array(), 0, end.position(), StandardCharsets.US_ASCII))
                    .isEqualTo("end\n");
        }
        try (IoctlFile file = IoctlFile.open(sparse.toString(), OpenFlags.O_RDONLY)) {
            await(() -> file.statMore().offlineBlocks() == 0);
            assertThat(file.statMore().onlineBlocks()).isEqualTo(2);
        }
    }

    /** So that what is left to bring back is in pieces, some of which have blocks already. */
    private static void stageSomeBlocks(Path program) throws Exception {
        try (IoctlFile file = IoctlFile.open(program.toString(), OpenFlags.O_RDWR);
                Arena arena = Arena.ofConfined()) {
            MemorySegment contents =
                    arena.allocateFrom(ValueLayout.JAVA_BYTE, Files.readAllBytes(Path.of("/bin/echo")));
            long version = file.statMore().dataVersion();
            for (long offset = 4096; offset + 4096 <= contents.byteSize(); offset += 3 * 4096) {
                file.stage(version, offset, contents.asSlice(offset, 4096));
            }
            assertThat(file.extents(0, contents.byteSize(), 100)).hasSizeGreaterThan(3);
        }
    }

    @Test
    void anAgentOnEachMountServesWhoWaitsThere() throws Exception {
        try (TestCluster cluster = TestCluster.create(dir, PORT + 3, 1, 2, "")) {
            ArchiveFilesSet files = new ArchiveFilesSet(cluster.mountPoint(0), Seeds.next("ArchiveIT"), 40, 16);
            files.write();
            endTransaction(cluster.mountPoint(1));
            try (ArchiveAgent first = new ArchiveAgent(cluster.mountPoint(0), dir);
                    ArchiveAgent second = first.onMount(cluster.mountPoint(1))) {
                phase("archive and release");
                archiveAndRelease(first, files);
                phase("read on both");
                first.start();
                await(first::archivesAndReleases);
                second.start();
                ArchiveFilesSet seenByTheOther = files.at(cluster.mountPoint(1));
                try (Readers here = new Readers(files);
                        Readers there = new Readers(seenByTheOther)) {
                    here.await();
                    there.await();
                }
                assertThat(second.log()).doesNotContain("this agent archives", "this agent releases");
                phase("the one that archives ends, the other takes over");
                first.stop();
                await(second::archivesAndReleases);
                phase("archive by the other");
                Path more = Files.writeString(cluster.mountPoint(0).resolve("more"), "more");
                Programs.succeed(60, List.of("sync", more.toString()));
                endTransaction(cluster.mountPoint(1));
                await(() -> second.run(RUN_SECONDS, "verify", more.toString().replace("/m0/", "/m1/"))
                        .output()
                        .contains("verified 1 objects"));
                second.stop();
            }
            phase("unmount");
            cluster.unmountOneByOne(List.of(1, 0));
            cluster.check();
        }
    }

    /** At full size each of these takes a while. */
    private static void phase(String what) {
        System.out.printf("ArchiveIT: %tT %s%n", System.currentTimeMillis(), what);
    }

    private static ArchiveFilesSet files(TestVolume volume) {
        return new ArchiveFilesSet(volume.mountPoint(), Seeds.next("ArchiveIT"), FILES, BIG_MIB);
    }

    /**
     * What was written lately is shown when no mount has an older transaction open; an idle one ends its own every ten
     * seconds.
     */
    private static void endTransaction(Path mountPoint) throws Exception {
        Path change = Files.writeString(mountPoint.resolve("change"), "so that there is something to commit");
        Programs.succeed(60, List.of("sync", change.toString()));
    }

    private static void archiveAndRelease(ArchiveAgent agent, ArchiveFilesSet files) throws Exception {
        endTransaction(files.big().getParent());
        Awaitility.await().atMost(RUN_SECONDS, TimeUnit.SECONDS).untilAsserted(() -> {
            agent.archiveAndReleaseAll(RUN_SECONDS);
            files.checkReleased();
        });
    }

    private static long onlineBlocks(ArchiveFilesSet files) throws Exception {
        try (IoctlFile file = IoctlFile.open(files.big().toString(), OpenFlags.O_RDONLY)) {
            return file.statMore().onlineBlocks();
        }
    }

    private static long objects(ArchiveAgent agent) throws IOException {
        try (var paths = Files.walk(agent.store().resolve("objects"))) {
            return paths.filter(Files::isRegularFile).count();
        }
    }

    private static void await(java.util.concurrent.Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(RUN_SECONDS, TimeUnit.SECONDS)
                .pollInterval(20, TimeUnit.MILLISECONDS)
                .until(condition);
    }

    /**
     * Threads that read all files at the same time. Not waited for when it is closed: they may wait for contents that
     * never come.
     */
    private static final class Readers implements AutoCloseable {
        private final ExecutorService threads = Executors.newFixedThreadPool(
                READERS, Thread.ofPlatform().daemon().name("reader-", 0).factory());
        private final List<Future<?>> running = new ArrayList<>();

        Readers(ArchiveFilesSet files) {
            IntStream.range(0, READERS)
                    .forEach(i -> running.add(threads.submit(() -> files.readAllUnchecked(i, READERS))));
        }

        void await() throws Exception {
            for (Future<?> one : running) {
                one.get(RUN_SECONDS, TimeUnit.SECONDS);
            }
        }

        /** Each ends, and at least one of them by an error. */
        void awaitFailure() throws Exception {
            int failed = 0;
            for (Future<?> one : running) {
                try {
                    one.get(RUN_SECONDS, TimeUnit.SECONDS);
                } catch (ExecutionException e) {
                    assertThat(e.getCause()).isInstanceOf(java.io.UncheckedIOException.class);
                    failed++;
                }
            }
            assertThat(failed).isPositive();
        }

        @Override
        public void close() {
            threads.shutdownNow();
        }
    }
}
