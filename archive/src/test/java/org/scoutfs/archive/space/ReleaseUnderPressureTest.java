package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.store.StoresFixture.A;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.AgeClass;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.SpaceMarks;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.SpaceDemand;
import org.scoutfs.format.SpaceOffer;

/** What yields to the demand for space, and what does not. The test stands in for the mounts that ask. */
@Tag("slow")
class ReleaseUnderPressureTest {
    private static final int PART = ArchiveStore.PART_BYTES;

    private StoresFixture f;
    private RuledVolume v;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        f = new StoresFixture(directory);
        v = f.v;
    }

    @AfterEach
    void close() {
        f.close();
    }

    private long archived(String path, int size) throws Exception {
        f.add(A);
        f.start();
        long ino = v.create(path, size);
        v.awaitCopies(ino, A);
        v.stop();
        return ino;
    }

    private Releaser releaser(SpaceDemand.Use use) throws Exception {
        Pressure pressure = new Pressure(v.clock(), () -> 85);
        pressure.update(new SpaceMarks.View(
                new SpaceOffer(60, 1, 1, true, ""), List.of(new SpaceDemand(true, 1, List.of(use)))));
        return new Releaser(
                new ArchiveContext(v.volume, f.context().stores(), v.log, () -> false, pressure), _ -> false, false);
    }

    private List<VolumeFile.Range> offline(long ino) throws FsException {
        try (VolumeFile file = v.volume.open(ino, Volume.Access.READ)) {
            return file.offline(0, file.state().size());
        }
    }

    @Test
    void onlyWhatWasReadGoesAndOnlyIfItsCopyIsSound() throws Exception {
        f.run(() -> {
            long ino = archived("/file", 3 * PART);
            assertThat(releaser(new SpaceDemand.Use(ino, SpaceDemand.Use.WRITTEN))
                            .releaseBehindReaders(Long.MAX_VALUE))
                    .isZero();
            Releaser releaser = releaser(new SpaceDemand.Use(ino, PART + 5));
            assertThat(releaser.release(ino, 0).outcome()).isEqualTo(Releaser.Outcome.KEPT);
            assertThat(releaser.releaseBehindReaders(Long.MAX_VALUE)).isEqualTo(PART);
            assertThat(releaser.releaseBehindReaders(Long.MAX_VALUE)).isZero();
            assertThat(offline(ino)).containsExactly(new VolumeFile.Range(0, PART));

            Path object = f.path(A)
                    .resolve(ArchiveRecord.of(v.facts(ino), f.store(A))
                            .location()
                            .object());
            byte[] bytes = Files.readAllBytes(object);
            bytes[PART + 9] ^= 1;
            Files.write(object, bytes);

            assertThat(releaser(new SpaceDemand.Use(ino, 2L * PART)).releaseBehindReaders(Long.MAX_VALUE))
                    .isZero();
            assertThat(offline(ino)).containsExactly(new VolumeFile.Range(0, PART));
        });
    }

    @Test
    void aMarkOfAWrongClockCostsNoRequestsWhileItsFileIsYoung() throws Exception {
        f.run(() -> {
            long ino = archived("/file", 100);
            v.set(ino, new IndexMark(IndexMark.Kind.ONLINE, AgeClass.DEFAULT, v.now() + 1_000_000).name(), "");
            v.indexes().refresh();
            ArchiveStore ofOtherHost = f.store(A);
            ofOtherHost.uses().add(ino, v.now());
            ofOtherHost.uses().save("other");
            Releaser releaser = new Releaser(f.context(), _ -> false, false);
            OnlineFiles online =
                    new OnlineFiles(releaser, releaser.statuses().book(), new ReleasePolicy(1000, 0, 0, 0), v.clock());

            online.beginRound();
            online.releaseAged();
            assertThat(releaser.stores().store(A).uses().last(ino))
                    .as("the time that only a request tells")
                    .isZero();

            v.pause(1000);
            online.beginRound();
            online.releaseAged();
            assertThat(releaser.stores().store(A).uses().last(ino)).isPositive();
        });
    }

    @Test
    void aPinAndARuleHoldBehindAReader() throws Exception {
        f.run(() -> {
            long ino = archived("/file", 2 * PART);
            SpaceDemand.Use reader = new SpaceDemand.Use(ino, PART);
            v.setRules("[[rule]];release = false");
            assertThat(releaser(reader).releaseBehindReaders(Long.MAX_VALUE)).isZero();
            v.setRules("[[rule]];stub = 8192");
            IndexMark pin = new IndexMark(IndexMark.Kind.PIN, v.now() + 1000, 0);
            v.set(ino, pin.name(), "");
            assertThat(releaser(reader).releaseBehindReaders(Long.MAX_VALUE)).isZero();
            v.set(ino, pin.name(), null);

            assertThat(releaser(reader).releaseBehindReaders(Long.MAX_VALUE)).isEqualTo(PART - 8192);
        });
    }

    @Test
    void aFileThatAnotherHostHasReadGoesLast() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            List<Long> files = new ArrayList<>();
            for (String name : List.of("/a", "/b", "/c")) {
                files.add(v.create(name, 100));
                v.awaitCopies(files.getLast(), A);
                v.pause(30);
            }
            v.stop();
            ArchiveStore ofOtherHost = f.store(A);
            ofOtherHost.reads().add(files.getFirst(), v.now());
            ofOtherHost.reads().save("other");
            v.indexes().refresh();
            Releaser releaser = new Releaser(f.context(), _ -> false, false);

            new OnlineFiles(releaser, releaser.statuses().book(), ReleasePolicy.NEVER, v.clock())
                    .releaseForSpace(2 * VolumeFile.BLOCK, 0);

            assertThat(List.of(v.online(files.get(0)), v.online(files.get(1)), v.online(files.get(2))))
                    .containsExactly(1L, 0L, 0L);
        });
    }
}
