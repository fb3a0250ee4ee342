package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.agent.CatalogSite.A;
import static org.scoutfs.archive.agent.CatalogSite.B;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.upkeep.Purge;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.error.FsException;

/** What a purge erases, and what it leaves, beside real agents. */
class PurgeTest {
    private static final int ALICE = 1001;
    private static final int BOB = 1002;
    private static final Purge.Target OF_ALICE = new Purge.Target(null, ALICE);

    @TempDir
    private Path dir;

    private CatalogSite site;

    @BeforeEach
    void makeSite() throws Exception {
        site = new CatalogSite(dir);
    }

    @AfterEach
    void closeSite() {
        site.close();
    }

    private Purge.Receipt purge(Purge.Target target) throws Exception {
        ArchiveContext context = site.context();
        try (StoreSet _ = context.stores()) {
            return new Purge(context, target).run(() -> {});
        }
    }

    private void settle() throws Exception {
        site.pause(2.5 * CatalogSite.INTERVAL);
    }

    /** Leaves a past of two users in one pack, and returns a time at which all of their first versions existed. */
    private long twoUsers() throws Exception {
        site.add(A, B);
        site.mkdir("HIDDEN-home", ALICE);
        site.write("HIDDEN-home/HIDDEN-name", "HIDDEN-bytes 1", ALICE);
        site.write("kept", "bob 1", BOB);
        site.write("gone", "bob's removed file", BOB);
        site.first.start();
        settle();
        long first = site.now();
        site.pause(2);
        site.write("HIDDEN-home/HIDDEN-name", "HIDDEN-bytes 2");
        site.write("kept", "bob 2");
        settle();
        site.remove("HIDDEN-home/HIDDEN-name");
        site.rmdir("HIDDEN-home");
        site.remove("gone");
        return first;
    }

    private void assertOnlyBobIsLeft(long first) throws Exception {
        for (long id : List.of(A, B)) {
            assertThat(site.objectsWith(id, "HIDDEN-")).isEmpty();
            assertThat(site.objectsWith(id, "bob 1")).isNotEmpty();
            assertThat(site.undelete(id, "kept", first)).isEqualTo("bob 1");
            assertThat(site.undelete(id, "gone")).isEqualTo("bob's removed file");
        }
        assertNoDamage();
    }

    private void assertNoDamage() throws Exception {
        site.awaitSameStates(A, B);
        ArchiveContext context = site.context();
        for (ArchiveStore store : context.stores().all()) {
            assertThat(TestUpkeep.verify(context, store, new Verification.Options(false, false, null))
                            .damaged())
                    .as("%s", site.lines)
                    .isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void erasesNamesAndBytesWhileTheAgentGoesOn(boolean byOwner) throws Exception {
        site.run(() -> {
            long first = twoUsers();
            Purge.Target target = byOwner ? OF_ALICE : new Purge.Target("/HIDDEN-home", Event.NOBODY);
            Map<CatalogState, Long> stored = site.catalog(A).storedTimes();
            Purge.Plan plan = new Purge(site.context(), target).plan();
            assertThat(site.objectsWith(A, "HIDDEN-bytes 1")).isNotEmpty();
            assertThat(site.objectsWith(A, "HIDDEN-name")).isNotEmpty();

            Purge.Receipt receipt = purge(target);

            assertThat(plan)
                    .isEqualTo(new Purge.Plan(1, 2, 28, 0, 0, 0, List.of("/HIDDEN-home")))
                    .isEqualTo(receipt.plan());
            assertThat(receipt.left()).isEmpty();
            assertThat(site.catalog(A).storedTimes().values())
                    .as("the states expire as they would have")
                    .containsAll(stored.values());
            site.save("later", A, B);
            assertOnlyBobIsLeft(first);
            assertThat(site.lines.toString()).doesNotContain("cannot");
            assertThat(purge(target).states()).isZero();
        });
    }

    @Test
    void aPurgeThatIsCutOffAtAnyWriteLosesNothingAndIsFinishedByTheNext() throws Exception {
        site.run(() -> {
            long first = twoUsers();
            for (int writes = 0; ; writes += 3) {
                site.first.stop();
                long allowed = writes;
                try {
                    ArchiveContext context = site.context();
                    Purge.Receipt receipt = new Purge(context, OF_ALICE).run(() -> cutOffAfterState(allowed));
                    if (receipt.left().isEmpty()) {
                        assertThat(writes).isGreaterThan(10);
                        break;
                    }
                } catch (IOException | FsException e) {
                    assertThat(e).hasMessageContaining("cut off");
                } finally {
                    site.writesLeft = Long.MAX_VALUE;
                }
                assertThat(site.undelete(B, "kept", first)).isEqualTo("bob 1");
            }
            assertOnlyBobIsLeft(first);
        });
    }

    private void cutOffAfterState(long writes) {
        try {
            site.first.runOnce();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        site.writesLeft = writes;
    }

    @Test
    void aDirectoryInWhichAnotherFileWasLosesOnlyItsName() throws Exception {
        site.run(() -> {
            site.add(A, B);
            site.mkdir("HIDDEN-top", ALICE);
            site.mkdir("HIDDEN-top/HIDDEN-sub", ALICE);
            site.write("HIDDEN-top/HIDDEN-sub/guest", "of bob", BOB);
            site.write("HIDDEN-top/HIDDEN-own", "HIDDEN-bytes", ALICE);
            site.first.start();
            settle();
            CatalogLookup state = site.catalog(A)
                    .lookup(Objects.requireNonNull(site.catalog(A).latest()));
            String path = state.path(CatalogSite.names("HIDDEN-top/HIDDEN-sub")).stream()
                    .map(entry -> "purged-" + entry.ino() + "/")
                    .collect(Collectors.joining());
            site.remove("HIDDEN-top/HIDDEN-sub/guest");
            site.remove("HIDDEN-top/HIDDEN-own");
            site.rmdir("HIDDEN-top/HIDDEN-sub");
            site.rmdir("HIDDEN-top");

            purge(OF_ALICE);

            assertThat(site.objectsWith(A, "HIDDEN-")).isEmpty();
            assertThat(site.undelete(A, path + "guest")).isEqualTo("of bob");
            assertThat(site.journal(B)).extracting(Event::path).contains("/(purged)/guest");
            assertNoDamage();
        });
    }

    @Test
    void aFileThatWasMovedAwayKeepsItsPastUnlessItIsGoneToo() throws Exception {
        site.run(() -> {
            site.add(A, B);
            site.mkdir("old", ALICE);
            site.write("old/lives", "version 1");
            site.write("old/dies", "HIDDEN-bytes");
            site.first.start();
            settle();
            site.rename("old/lives", "lives");
            site.rename("old/dies", "HIDDEN-later-name");
            site.rmdir("old");
            site.write("lives", "version 2");
            settle();
            site.remove("HIDDEN-later-name");

            assertThat(purge(new Purge.Target("/old", Event.NOBODY)).plan().present())
                    .isOne();

            assertThat(site.objectsWith(B, "HIDDEN-")).isEmpty();
            assertThat(site.objectsWith(B, "dies")).isEmpty();
            assertThat(site.objectsWith(B, "version 1")).isNotEmpty();
            assertNoDamage();
        });
    }

    @Test
    void aPresentFileOfTheOwnerLosesOnlyItsEarlierVersions() throws Exception {
        site.run(() -> {
            site.add(A, B);
            site.write("file", "HIDDEN-bytes", ALICE);
            site.first.start();
            settle();
            site.write("file", "what it has now");
            settle();

            Purge.Plan plan = purge(OF_ALICE).plan();

            assertThat(plan).isEqualTo(new Purge.Plan(0, 1, 12, 0, 0, 1, List.of()));
            assertThat(site.objectsWith(A, "HIDDEN-")).isEmpty();
            assertThat(site.undelete(A, "file")).isEqualTo("what it has now");
            assertNoDamage();
        });
    }

    @Test
    void erasesWhatPruneHasLeftInPacksAndSegments() throws Exception {
        site.run(() -> {
            site.add(A, B);
            site.write("HIDDEN-name", "HIDDEN-bytes", ALICE);
            site.write("large", "x".repeat(10_000), BOB);
            site.first.start();
            settle();
            site.remove("HIDDEN-name");
            settle();
            // The stores have the clock of this machine, and so find all states young.
            for (long id : List.of(A, B)) {
                try (Stream<Path> files = Files.walk(site.path(id))) {
                    for (Path file : files.toList()) {
                        Files.setLastModifiedTime(file, FileTime.from(site.now() - 10, TimeUnit.SECONDS));
                    }
                }
            }
            ArchiveContext context = site.context();
            new Prune(context, new Prune.Options(0, 0, false, true, true, false))
                    .run(context.stores().all());
            assertThat(site.catalog(A).allStates()).hasSize(1);
            assertThat(site.objectsWith(A, "HIDDEN-bytes")).isNotEmpty();

            purge(new Purge.Target("/HIDDEN-name", Event.NOBODY));

            assertThat(site.objectsWith(A, "HIDDEN-")).isEmpty();
            assertThat(site.objectsWith(B, "HIDDEN-")).isEmpty();
            assertNoDamage();
        });
    }

    @Test
    void aFileOfAnotherHistoryWithTheSameNumberStays() throws Exception {
        site.run(() -> site.add(A, B));
        Runnable snapshot = site.snapshot();
        long[] inos = new long[2];
        site.run(() -> {
            inos[0] = site.write("HIDDEN-name", "HIDDEN-bytes", ALICE);
            site.first.runOnce();
        });
        site.goBack(snapshot);
        site.run(() -> {
            inos[1] = site.write("other", "twelve bytes", BOB);
            site.first.start();
            settle();

            purge(OF_ALICE);

            assertThat(inos[1]).isEqualTo(inos[0]);
            assertThat(site.objectsWith(A, "HIDDEN-")).isEmpty();
            assertThat(site.undelete(A, "other")).isEqualTo("twelve bytes");
            assertNoDamage();
        });
    }

    @Test
    void aMisplacedCopyGoesOnlyIfTheOtherIsSoundAndComesBackWithItsRule() throws Exception {
        site.run(() -> {
            site.add(A, B);
            long moved = site.write("moved", "HIDDEN-bytes 1");
            site.first.start();
            settle();
            site.write("moved", "HIDDEN-bytes 2");
            settle();
            long rotten = site.write("rotten", "its last sound copy");
            settle();
            site.setRules("[[rule]]\nstores = ['s1']");
            ArchiveRecord record = ArchiveRecord.of(
                    site.volume()
                            .indexes()
                            .facts(List.of(rotten), false, VolumeIndexes.Failed.THROW)
                            .getFirst(),
                    site.store(A));
            Files.delete(site.path(A)
                    .resolve(Objects.requireNonNull(record).location().object()));

            Purge.Receipt receipt = purge(Purge.Target.MISPLACED);

            assertThat(receipt.left()).singleElement().asString().startsWith("1 misplaced copy stays");
            assertThat(site.objectsWith(B, "HIDDEN-")).isEmpty();
            assertThat(site.objectsWith(B, "its last sound copy")).isNotEmpty();
            assertThat(site.objectsWith(A, "HIDDEN-bytes 1")).isNotEmpty();
            assertThat(site.objectsWith(A, "HIDDEN-bytes 2")).isNotEmpty();
            assertThat(site.copies(moved)).containsExactly(A);
            site.setRules("");
            site.await(
                    "the file has both copies again", () -> site.copies(moved).size() == 2);
        });
    }

    @Test
    void refusesWhileAStoreIsAwayAndNamesALostOne() throws Exception {
        site.run(() -> {
            twoUsers();
            site.faults.put(B, CatalogSite.Fault.AWAY);
            assertThatThrownBy(() -> purge(OF_ALICE)).hasMessageContaining("nothing is erased, since a store is away");
            assertThat(site.objectsWith(A, "HIDDEN-bytes 2")).isNotEmpty();

            ArchiveSettings.change(
                    site.volume(),
                    site.host().clock(),
                    now -> now.with(Objects.requireNonNull(now.store(B)).withState(KnownStore.State.LOST, site.now())));

            assertThat(purge(OF_ALICE).left()).singleElement().asString().startsWith("store s2: it is lost");
            assertThat(site.objectsWith(A, "HIDDEN-")).isEmpty();
        });
    }
}
