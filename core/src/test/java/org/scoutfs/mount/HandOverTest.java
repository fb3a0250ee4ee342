package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.mount.Cluster.ROOT;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.device.Seeds;
import org.scoutfs.device.SharedDisk;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Attributes;
import org.scoutfs.mount.Cluster.Node;
import org.scoutfs.vfs.Vfs;

/** What it costs when two hosts share files, on a simulated clock. The writer's host leads. */
class HandOverTest {
    private static final long MILLI = 1_000_000;
    private static final int FILES = 100;

    /** Two locks go to the reader and back. */
    private static final int MOVES = 4;

    /** The data, the metadata, and the super block. */
    private static final int FLUSHES = 3;

    private final Cluster cluster = new Cluster(Seeds.next("HandOverTest"), 1);
    private final Node writer = cluster.member(0);
    private final Node reader = cluster.client();
    private long longestNanos;

    /** What both hosts have done. A sleep is a millisecond in which a host kept a lock that the other wanted. */
    private record Cost(long moves, long sleeps, long commits, long flushes) {
        Cost since(Cost before) {
            return new Cost(
                    moves - before.moves, sleeps - before.sleeps, commits - before.commits, flushes - before.flushes);
        }
    }

    HandOverTest() throws Exception {
        cluster.mountAll(List.of(writer, reader));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aFileForAnotherHostCostsOneCommitAndNoSleep() throws Exception {
        long dir = mkdir(Vfs.ROOT_INO, "shared");
        cluster.run(() -> handOver(dir, "first", 3));
        Cost before = cost();

        cluster.run(() -> handOver(dir, "file", FILES));

        assertThat(cost().since(before)).isEqualTo(new Cost(MOVES * FILES, 0, FILES, FLUSHES * FILES));
    }

    @Test
    void hostsThatBecomeSteadyUsersGetTheirTurnsBack() throws Exception {
        long dir = mkdir(Vfs.ROOT_INO, "shared");
        cluster.run(() -> handOver(dir, "first", 3));
        writer.slowMetadata(MILLI / 2);
        reader.slowMetadata(MILLI / 2);
        Cost before = cost();

        cluster.together(List.of(creator(writer, dir), creator(reader, dir)), 60);

        assertThat(cost().since(before).commits).isLessThan(FILES / 4);
        assertThat(longestNanos).isLessThan(150 * MILLI);
    }

    @Test
    void aPollerDoesNotCostThePipelineACommitForEachFile() throws Exception {
        long dir = mkdir(Vfs.ROOT_INO, "pipeline");
        Cost before = cost();
        Callable<Boolean> poller = () -> {
            for (int i = 0; i < FILES; i++) {
                while (!isWritten(dir, writer.name + i)) {
                    reader.host.clock().sleep(MILLI);
                }
            }
            return true;
        };

        cluster.together(List.of(creator(writer, dir), poller), 60);

        assertBatches(cost().since(before));
    }

    @Test
    void aSpoolDirectoryIsFilledAndEmptiedInBatches() throws Exception {
        long dir = mkdir(Vfs.ROOT_INO, "spool");
        Cost before = cost();
        Callable<Boolean> consumer = () -> {
            for (int i = 0; i < FILES; i++) {
                while (!isWritten(dir, writer.name + i)) {
                    reader.host.clock().sleep(MILLI);
                }
                reader.vfs().unlink(ROOT, dir, Cluster.name(writer.name + i));
            }
            return true;
        };

        cluster.together(List.of(creator(writer, dir), consumer), 60);

        assertBatches(cost().since(before));
    }

    private void assertBatches(Cost cost) {
        assertThat(cost.commits).as("%s", cost).isLessThan(FILES / 2);
        assertThat(cost.moves).as("%s", cost).isLessThan(FILES);
        assertThat(cost.flushes).as("%s", cost).isLessThan(2 * FILES);
        assertThat(cost.sleeps).as("%s", cost).isLessThan(5 * FILES);
        assertThat(longestNanos).isLessThan(150 * MILLI);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hostsInDirectoriesOfTheirOwnMoveNoLock(boolean belowHome) throws Exception {
        long parent = belowHome ? mkdir(Vfs.ROOT_INO, "home") : Vfs.ROOT_INO;
        long one = mkdir(parent, "one");
        long two = mkdir(parent, "two");
        cluster.run(() -> {
            write(writer, one, "first");
            write(reader, two, "first");
        });
        Cost before = cost();

        cluster.together(List.of(creator(writer, one), creator(reader, two)), 60);

        Cost cost = cost().since(before);
        assertThat(List.of(cost.moves, cost.sleeps)).containsOnly(0L);
    }

    @Test
    void manyTopDirectoriesShareABoundedNumberOfLocksAndDeeperOnesShareOne() throws Exception {
        long home = mkdir(Vfs.ROOT_INO, "home");
        List<Long> tops = new ArrayList<>();
        List<Long> deeper = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            tops.add(mkdir(home, "user" + i));
            deeper.add(mkdir(tops.getLast(), "work"));
        }

        assertThat(tops).doesNotHaveDuplicates().doesNotContainAnyElementsOf(deeper);
        assertThat(tops.stream().limit(256).map(ino -> ino >> 10)).doesNotHaveDuplicates();
        assertThat(tops.stream().map(ino -> ino >> 10).distinct()).hasSize(256);
        assertThat(deeper.stream().map(ino -> ino >> 10).distinct()).hasSize(1);
    }

    /** Only then does its kernel get names for a second. */
    @Test
    void aMountKnowsWhenItIsTheOnlyOne() throws Exception {
        assertThat(List.of(writer.vfs().isOnlyMount(), reader.vfs().isOnlyMount()))
                .containsOnly(false);
        cluster.run(reader::unmount);
        assertThat(writer.vfs().isOnlyMount()).isTrue();
    }

    private long mkdir(long parent, String name) throws Exception {
        return cluster.call(
                () -> writer.vfs().mkdir(ROOT, parent, Cluster.name(name), 0755).ino());
    }

    private void handOver(long dir, String name, int files) throws FsException {
        for (int i = 0; i < files; i++) {
            write(writer, dir, name + i);
            assertThat(isWritten(dir, name + i)).isTrue();
        }
    }

    /** Makes a file each millisecond. */
    private Callable<Boolean> creator(Node node, long dir) {
        return () -> {
            for (int i = 0; i < FILES; i++) {
                long began = node.host.clock().nanoTime();
                write(node, dir, node.name + i);
                longestNanos = Math.max(longestNanos, node.host.clock().nanoTime() - began);
                node.host.clock().sleep(MILLI);
            }
            return true;
        };
    }

    /** The kernel looks a name up before it creates it. */
    private static void write(Node node, long dir, String name) throws FsException {
        assertThat(node.vfs().lookupOrNull(ROOT, dir, Cluster.name(name))).isNull();
        Cluster.write(node.vfs(), dir, name, new byte[] {1});
    }

    private boolean isWritten(long dir, String name) throws FsException {
        Attributes found = reader.vfs().lookupOrNull(ROOT, dir, Cluster.name(name));
        if (found != null) {
            reader.vfs().forget(found.ino(), 1);
        }
        return found != null && found.size() == 1;
    }

    private Cost cost() {
        long flushes = List.of(writer, reader).stream()
                .flatMap(node -> node.devices().stream())
                .mapToLong(SharedDisk.Opened::flushes)
                .sum();
        return new Cost(
                count("lock_invalidate_request"), count("lock_turn_ms"), count("trans_commit_written"), flushes);
    }

    private long count(String counter) {
        return writer.get().counters().snapshot().getOrDefault(counter, 0L)
                + reader.get().counters().snapshot().getOrDefault(counter, 0L);
    }
}
