package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.tape.TapeFixture.MIB;
import static org.scoutfs.archive.tape.TapeFixture.SMALL;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.sim.Timing;

/** Archiving to tape, and staging from it, by real agents. */
@Tag("slow")
class TapeStoreTest {
    @TempDir
    private Path directory;

    private TapeFixture site(int drives) throws Exception {
        return new TapeFixture(directory, Timing.NONE, drives);
    }

    /** A drive writes 8,000 tar files a day, which would be too many versions in a bucket, but 1,000 batches. */
    @Test
    void theTarFilesOfABatchShareOneWriteOfTheCartridgeRecord() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addStore("A", 1, 200 * MIB, new Limits(4 * MIB, 4 * MIB, MIB, 64 * MIB, 8));
            long file = site.create("large", 24 * MIB);
            site.puts.clear();

            site.archive();

            assertThat(site.puts)
                    .filteredOn(name -> name.startsWith("tape/archives/"))
                    .hasSizeGreaterThan(5);
            assertThat(site.puts)
                    .filteredOn(name -> name.startsWith("tape/pieces/"))
                    .hasSize(1);
            assertThat(site.puts)
                    .filteredOn("tape/cartridges/A0"::equals)
                    .as("the file, and two copies of the catalog")
                    .hasSize(3);
            site.release(List.of(file));
            site.start(0);
            site.assertRight(List.of(file));
        });
    }

    @Test
    void filesOfAllShapesComeBackOnAnyHost() throws Exception {
        TapeFixture site = site(2);
        site.run(() -> {
            site.addStore("A", 4, 20 * MIB, SMALL);
            long sparse = site.create("b/sparse", 10);
            site.write(sparse, 13 * MIB, 5);
            List<Long> files = List.of(
                    site.create("b/one", 1),
                    site.create("a/part", 4 * MIB),
                    sparse,
                    site.create("b/c/large", 41 * MIB + 7));
            site.archive();
            site.release(files);
            assertThat(TapeStores.data(site.stores().getFirst()).pieces(site.origin(files.getLast(), 0)))
                    .extracting(piece -> piece.address().barcode())
                    .contains("A0", "A1");

            site.start(1);
            site.start(0);
            for (long ino : files) {
                assertThat(site.read(1, ino)).isEqualTo("right");
            }
            assertThat(site.facts(sparse).stat().onlineBlocks()).isEqualTo(2);
            site.await("the requests end", () -> !site.hasRequests());
            assertThat(site.lines.toString()).contains("this agent only stages").doesNotContain("cannot");
        });
    }

    @Test
    void membersHavePathsAndAreGroupedByDirectory() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            long first = site.create("x/2", 10);
            site.create("y/z/1", 10);
            site.create("x/1", 10);
            site.archive();
            assertThat(TapeStores.data(site.stores().getFirst())
                            .tarFile(site.origin(first, 0))
                            .members())
                    .filteredOn(member -> member.file().kind() == SourceFile.Kind.USER)
                    .extracting(member -> member.file().path() + " "
                            + Integer.toOctalString(member.file().mode()))
                    .containsExactly("x/1 640", "x/2 640", "y/z/1 640");
        });
    }

    @Test
    void aProgramThatWalksThroughSmallFilesWaitsOnlyAFewTimes() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            List<Long> files = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                files.add(site.create("d/" + i, 100));
            }
            site.archive();
            site.release(files);
            site.start(0);

            site.assertRight(files.subList(0, 1));
            site.await("the request ends", () -> !site.hasRequests());
            assertThat(site.log.get(AgentCount.FILES_STAGED)).isOne();
            site.assertRight(files.subList(1, 2));
            site.await("the requests end", () -> !site.hasRequests());
            assertThat(site.log.get(AgentCount.FILES_STAGED)).isEqualTo(files.size());
        });
    }

    @Test
    void aFileWaitsForItsBatchAndThePositionWaitsForTheFile() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            site.start(0);
            long ino = site.create("f", 100);
            site.volume.sync();
            site.pause(40);
            assertThat(site.copies(ino)).isZero();
            site.stopAgents();

            site.start(0);
            site.await("the copy", () -> site.copies(ino) == 1);
        });
    }

    @Test
    void aDamagedCartridgeIsMarkedAndTheOtherCopyIsRead() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addStore("A", 1, 40 * MIB, SMALL);
            site.addStore("B", 1, 40 * MIB, SMALL);
            long halves = site.create("1", 8 * MIB);
            long lost = site.create("2", MIB);
            long online = site.create("3", MIB);
            site.archive();
            site.release(List.of(halves, lost));
            damage(site, halves, 0, MIB);
            damage(site, halves, 1, 6 * MIB);
            damage(site, lost, 0, MIB / 2);
            damage(site, lost, 1, MIB / 2);

            site.start(0);
            site.start(1);
            assertThat(site.read(1, halves)).isEqualTo("right");
            assertThat(site.read(1, lost)).isEqualTo("EIO");
            assertThat(TapeStores.data(site.stores().getFirst()).cartridges().all())
                    .extracting(CartridgeRecord::state)
                    .containsExactly(CartridgeRecord.State.SUSPECT);
            assertThat(site.tryRelease(online)).isNotEqualTo(Releaser.Outcome.RELEASED);
        });
    }

    private static void damage(TapeFixture site, long ino, int store, long offset) throws Exception {
        TapePiece piece = TapeStores.data(site.stores().get(store))
                .pieces(site.origin(ino, store))
                .getFirst();
        site.cartridges
                .get(piece.address().barcode())
                .damage(piece.archive().position() + (piece.address().offset() + offset) / (64 << 10));
    }

    @Test
    void aLostFileThatAnotherStoreLacksIsReadOnlyOnceADay() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addStore("A", 1, 40 * MIB, SMALL);
            long ino = site.create("f", MIB);
            site.archive();
            site.release(List.of(ino));
            damage(site, ino, 0, MIB / 2);
            site.addDirectoryStore("disk");

            site.start(0);
            site.await("the request fails", () -> site.lines.toString().contains("has given it up"));
            site.pause(900);
            assertThat(site.lines.toString()).containsOnlyOnce("the request for it fails");
            assertThat(site.library.drive(0).cartridge()).as("the idle drive").isNull();
        });
    }

    @Test
    void storesInOneLibraryAreNotSplitBetweenTwoProcesses() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            site.addStore("B", 1, 20 * MIB, SMALL);
            long ino = site.create("f", 100);
            try (var _ = site.stores().getFirst().tryLock()) {
                assertThatThrownBy(site::archive).hasMessageContaining("which shares its drives with");
                site.start(0);
                site.pause(20);
                assertThat(site.stores().getLast().isLocked()).isFalse();
            }
            site.await("both copies", () -> site.copies(ino) == 2);
        });
    }

    @Test
    void theAgentOutlivesItsMountWhileTheSettingsCannotBeRead() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            long ino = site.create("f", 100);
            site.archive();
            site.release(List.of(ino));
            AtomicInteger mounts = new AtomicInteger();
            site.start(0, _ -> mountedWhile(site.volume(0), mounts, mounts.get()));
            site.pause(10);

            Path settings = site.places.getFirst().resolve(TapeSettings.NAME);
            byte[] saved = Files.readAllBytes(settings);
            Files.delete(settings);
            mounts.incrementAndGet();
            site.await("the mount is back", () -> site.lines.toString().contains("is back"));
            site.await("it says what to do", () -> site.lines.toString().contains("store set NAME --tape"));
            Files.write(settings, saved);
            site.assertRight(List.of(ino));
        });
    }

    private static Volume mountedWhile(Volume volume, AtomicInteger mounts, int mount) {
        InvocationHandler handler = (_, method, arguments) -> {
            if (mounts.get() != mount && method.getName().equals("isAlive")) {
                return false;
            }
            if (mounts.get() != mount && method.getName().equals("waiting")) {
                throw new FsException(Errno.EIO, "the mount has ended");
            }
            try {
                return method.invoke(volume, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (Volume) Proxy.newProxyInstance(Volume.class.getClassLoader(), new Class<?>[] {Volume.class}, handler);
    }

    @Test
    void aCartridgeOnTheShelfIsAskedFor() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addStore("A", 2, 20 * MIB, SMALL);
            long ino = site.create("f", 100);
            site.archive();
            site.release(List.of(ino));
            List<ArchiveStore> stores = site.stores();
            try (Libraries libraries = new Libraries(stores, site.access(0), site.host, site.log::info)) {
                libraries.of(stores.getFirst()).export("A0", () -> false);
            }
            site.library.remove(site.cartridges.get("A0"));

            site.start(0);
            Future<String> program = site.startReading(0, ino);
            site.pause(200);
            assertThat(program).isNotDone();
            assertThat(TestStatus.troubles(site.log)).contains("/f: it waits for the cartridge A0");

            site.library.insert(site.cartridges.get("A0"));
            site.await("the read", program::isDone);
            assertThat(program.get()).isEqualTo("right");
            site.await(
                    "the alert ends",
                    () -> site.log.troubles().of(ArchiveTrouble.TAPE).isEmpty());
        });
    }

    @Test
    void releasedFilesMoveFromADirectoryToTapeAndOnToAnother() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addDirectoryStore("disk");
            long sparse = site.create("sparse", 10);
            site.write(sparse, 9 * MIB, 5);
            List<Long> files = List.of(site.create("small", 100), sparse);
            site.archive();
            site.release(files);

            site.addStore("A", 1, 20 * MIB, SMALL);
            site.archive();
            assertThat(site.facts(sparse).stat().onlineBlocks()).isZero();
            site.places.removeFirst();
            site.addDirectoryStore("other");
            site.start(0);
            for (long ino : files) {
                site.await("the third copy", () -> site.copies(ino) == 3);
            }
            site.assertRight(files);
        });
    }

    @Test
    void withoutRoomOnTapeTheAgentSaysWhatToDo() throws Exception {
        TapeFixture site = site(1);
        site.run(() -> {
            site.addStore("A", 1, 5 * MIB, SMALL);
            long ino = site.create("f", 20 * MIB);
            assertThatThrownBy(site::archive).hasMessageContaining("label more with 'scoutfs tape label --store ");
            assertThat(site.copies(ino)).isZero();
        });
    }
}
