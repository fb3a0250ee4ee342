package org.scoutfs.mount;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.counter.Trouble;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SpaceDemand;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** What a mount does with an offer of space. The test stands in for the agent. */
class SpaceWaitsTest {
    private static final int MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000;
    private static final Credentials ROOT = SimpleCredentials.root();

    private Cluster cluster;
    private Cluster.Node node;
    private Vfs vfs;

    @BeforeEach
    void mount() throws Exception {
        cluster = Cluster.withFsid(1, 1, 7, 32 * MIB);
        node = cluster.member(0);
        cluster.mountAll(List.of(node));
        vfs = node.vfs();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void offer(long timeoutSeconds, long progress, String obstacle) throws FsException {
        byte[] text = new SpaceOffer(timeoutSeconds, progress, progress, false, obstacle)
                .text()
                .getBytes(UTF_8);
        vfs.setxattr(ROOT, Vfs.ROOT_INO, SpaceOffer.NAME.getBytes(UTF_8), text, 0, false);
    }

    private OpenFile create(String name) throws FsException {
        return vfs.create(ROOT, Vfs.ROOT_INO, name.getBytes(UTF_8), 0644, Modes.O_RDWR)
                .file();
    }

    private int write(OpenFile file, long offset) throws FsException {
        return vfs.write(file, offset, MemorySegment.ofArray(new byte[MIB]), false);
    }

    /** Returns how many seconds it took until a write failed with ENOSPC. */
    private long fill(OpenFile file) {
        long start = node.clock.nanoTime();
        assertThatThrownBy(() -> {
                    for (long at = 0; ; ) {
                        at += write(file, at);
                        node.clock.sleep(SECOND / 1000);
                    }
                })
                .isInstanceOfSatisfying(
                        FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOSPC));
        return (node.clock.nanoTime() - start) / SECOND;
    }

    private @Nullable SpaceDemand demand() throws FsException {
        try {
            byte[] name = SpaceDemand.nameOfMount(node.get().rid()).getBytes(UTF_8);
            return SpaceDemand.parse(new String(vfs.getxattr(ROOT, Vfs.ROOT_INO, name), UTF_8));
        } catch (FsException e) {
            assertThat(e.errno()).isEqualTo(Errno.ENODATA);
            return null;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutAnOfferToWaitWritersGetAllBlocksAndFailAtOnce(boolean offered) throws Exception {
        cluster.run(() -> {
            if (offered) {
                offer(0, 0, "");
            }
            assertThat(fill(create("file"))).isLessThan(2);
            assertThat(node.get().counters().get("alloc_alloc_data").get()).isGreaterThan(31 * MIB / 4096);
            assertThat(demand()).isNull();
        });
    }

    @Test
    void aWriterWaitsWhileTheProgressRisesAndLeavesAReserveToMappedPages() throws Exception {
        cluster.simulation.call(300 * SECOND, () -> {
            offer(5, 0, "");
            OpenFile mapped = create("mapped");
            vfs.setattr(ROOT, mapped.ino(), AttributeChanges.NONE.withSize((long) MIB));
            OpenFile file = create("file");
            FutureTask<Long> writer = new FutureTask<>(() -> fill(file));
            node.host.threads().virtual("writer", writer);
            for (int progress = 1; progress <= 4; progress++) {
                node.clock.sleep(3 * SECOND);
                offer(5, progress, "all is pinned");
            }

            assertThat(demand())
                    .extracting(SpaceDemand::urgent, SpaceDemand::files)
                    .containsExactly(true, List.of(new SpaceDemand.Use(file.ino(), SpaceDemand.Use.WRITTEN)));
            assertThat(write(file, 0)).as("an overwrite needs no block").isEqualTo(MIB);
            assertThat(vfs.writeMapped(mapped, 0, MemorySegment.ofArray(new byte[MIB / 2])))
                    .isEqualTo(MIB / 2);
            node.clock.sleep(7 * SECOND);
            assertThat(writer.get()).isBetween(17L, 19L);
            assertThat(node.get().counters().troubles().now()).containsEntry(Trouble.NO_SPACE, "all is pinned");
            assertThat(fill(create("next"))).as("after a wait in vain").isLessThan(2);
            return true;
        });
    }

    @Test
    void aRemovedFileEndsTheWaitAndTheDemandEndsAfterIt() throws Exception {
        cluster.simulation.call(300 * SECOND, () -> {
            offer(60, 0, "");
            OpenFile old = create("old");
            vfs.fallocate(old, 0, 0, 24 * MIB);
            vfs.release(old);
            vfs.forget(old.ino(), 1);
            OpenFile file = create("file");
            FutureTask<Boolean> program = new FutureTask<>(() -> {
                vfs.fallocate(file, 0, 0, 16 * MIB);
                vfs.release(file);
                return true;
            });
            node.host.threads().virtual("program", program);
            node.clock.sleep(3 * SECOND);
            assertThat(node.get().counters().gauges()).containsEntry("space_waiting", 1L);

            vfs.unlink(ROOT, Vfs.ROOT_INO, "old".getBytes(UTF_8));
            node.clock.sleep(SECOND);

            assertThat(program.isDone() && program.get()).isTrue();
            node.clock.sleep(SpaceDemand.LINGER_NANOS + SECOND);
            assertThat(demand()).isNull();
            return true;
        });
    }
}
