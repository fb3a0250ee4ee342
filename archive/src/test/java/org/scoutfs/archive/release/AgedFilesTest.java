package org.scoutfs.archive.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.TestStores;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;

/** Each file goes when it is due, and few are opened for that. */
@Tag("slow")
class AgedFilesTest {
    private static final long AFTER = 1000;

    @TempDir
    private Path dir;

    @SuppressWarnings("NullAway.Init")
    private AgentFixture f;

    private int looks;

    @BeforeEach
    void make() throws IOException {
        f = new AgentFixture(dir);
        f.volume.meanwhile = (call, ino) -> looks++;
    }

    private AgedFiles aged(int room) throws FsException, IOException {
        return new AgedFiles(f.releaser(), f.clock, AFTER, room);
    }

    private long archived(int size) throws Exception {
        long ino = f.volume.create(bytes(size, size));
        f.archiver().pass(false);
        used(ino);
        return ino;
    }

    /** The store is a real directory with real times; this clock is another. */
    private void used(long ino) throws IOException {
        Files.setLastModifiedTime(
                TestStores.path(f.store(), f.record(ino).object()), FileTime.from(f.clock.seconds(), TimeUnit.SECONDS));
    }

    private boolean isReleased(long ino) {
        return !f.volume.inode(ino).offline.isEmpty();
    }

    @Test
    void ageCountsFromTheLastChangeArchivingOrStaging() throws Exception {
        AgedFiles aged = aged(10);
        long ino = archived(5000);
        f.clock.pass(AFTER - 1);
        aged.release();
        assertThat(isReleased(ino)).isFalse();
        f.clock.pass(1);
        aged.release();
        assertThat(isReleased(ino)).isTrue();
        f.staging().stageNow(ino);
        aged.release();
        assertThat(isReleased(ino)).isFalse();
        f.clock.pass(AFTER);
        aged.release();
        assertThat(isReleased(ino)).isTrue();
    }

    @Test
    void filesThatAreNotDueAreNotOpened() throws Exception {
        AgedFiles aged = aged(10);
        for (int i = 0; i < 5; i++) {
            archived(5000 + i);
        }
        aged.release();
        looks = 0;
        for (int i = 0; i < 9; i++) {
            f.clock.pass(AFTER / 10);
            aged.release();
        }
        assertThat(looks).isZero();
    }

    @Test
    void aProgramThatRunsGoesWhenItHasEnded() throws Exception {
        AgedFiles aged = aged(10);
        long ino = archived(5000);
        f.volume.inode(ino).executed = true;
        f.clock.pass(AFTER);
        aged.release();
        f.volume.inode(ino).executed = false;
        f.clock.pass(60);
        aged.release();
        assertThat(isReleased(ino)).isTrue();
    }

    /**
     * With room for a few only, while files come, are read and are released, none stays longer than it may, and none
     * goes early.
     */
    @Test
    void eachGoesInTimeAlthoughThereIsLittleRoom() throws Exception {
        Random random = new Random(Seeds.next("AgedFilesTest"));
        AgedFiles aged = aged(3);
        List<Long> inos = new ArrayList<>();
        List<Long> lastUse = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            int which = random.nextInt(25);
            if (which >= inos.size()) {
                inos.add(archived(1 + random.nextInt(9000)));
                lastUse.add(f.clock.seconds());
            } else if (isReleased(inos.get(which))) {
                f.staging().stageNow(inos.get(which));
                lastUse.set(which, f.clock.seconds());
            }
            f.clock.pass(random.nextInt(100));
            aged.release();
            for (int i = 0; i < inos.size(); i++) {
                assertThat(isReleased(inos.get(i)))
                        .as("file %d, used %d s ago", i, f.clock.seconds() - lastUse.get(i))
                        .isEqualTo(f.clock.seconds() - lastUse.get(i) >= AFTER);
            }
        }
    }

    @Test
    void longLookPausesAndGoesOnWhereItWas() throws Exception {
        AgedFiles aged = aged(10);
        List<Long> inos = List.of(archived(5000), archived(5001), archived(5002));
        f.clock.pass(AFTER);
        Set<Long> opened = new HashSet<>();
        f.volume.meanwhile = (call, ino) -> f.clock.pass(opened.add(ino) ? 60 : 0);
        for (long ino : inos) {
            opened.clear();
            assertThat(aged.release()).isFalse();
            assertThat(opened).containsExactly(ino);
            assertThat(isReleased(ino)).isTrue();
        }
        assertThat(aged.release()).isTrue();
    }
}
