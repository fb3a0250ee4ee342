package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.error.FsException;

/**
 * Each control object in turn is removed, emptied or put back to an older version. All upkeep runs, the object returns,
 * and nothing is lost.
 */
@Tag("simulation")
class ControlObjectSweepTest {
    @TempDir
    private Path directory;

    private enum Fault {
        REMOVED,
        EMPTIED,
        OLDER
    }

    @TestFactory
    List<DynamicTest> sweep() throws Exception {
        return cases(false);
    }

    @TestFactory
    List<DynamicTest> sweepOfAnEncryptedStore() throws Exception {
        return cases(true).stream()
                .filter(one -> one.getDisplayName().contains(" heir/"))
                .toList();
    }

    /** Shows that the prunes of the sweep have something to delete. */
    @Test
    void withoutAFaultWhatWasCondemnedGoes() throws Exception {
        AgedSite aged = new AgedSite(emptyRoot());
        aged.site.run(() -> {
            build(aged, false);

            Prune.Result ofTape = aged.prune(0, Prune.Options.USUAL, aged.later());
            Prune.Result ofHeir = aged.prune(1, Prune.Options.USUAL, aged.later());

            assertThat(List.of(ofTape.states(), ofTape.objects(), ofHeir.states(), ofHeir.objects()))
                    .doesNotContain(0L);
            assertThat(ofTape.problems() + ofHeir.problems()).isZero();
            aged.assertNothingIsLost();
        });
    }

    private List<DynamicTest> cases(boolean encrypted) throws Exception {
        List<DynamicTest> cases = new ArrayList<>();
        Path root = emptyRoot();
        AgedSite model = new AgedSite(root);
        model.site.run(() -> {
            build(model, encrypted);
            for (Path object : model.controlObjects()) {
                Path name = root.relativize(object);
                int position = model.controlObjects().indexOf(object);
                byte[] bytes = Files.readAllBytes(object);
                for (Fault fault : Fault.values()) {
                    if (fault != Fault.OLDER || !Arrays.equals(bytes, model.first.getOrDefault(object, bytes))) {
                        cases.add(DynamicTest.dynamicTest(
                                fault + " " + name, () -> run(name, position, fault, encrypted)));
                    }
                }
            }
        });
        assertThat(cases.stream().map(DynamicTest::getDisplayName).toList().toString())
                .contains("heir/table/", "A/tape/pieces/", "OLDER heir/history")
                .contains(Stream.of("A", "heir")
                        .flatMap(store -> Stream.of(
                                "REMOVED " + store + "/catalog/histories/",
                                "REMOVED " + store + "/catalog/segments/",
                                "REMOVED " + store + "/upkeep/prune",
                                "OLDER " + store + "/upkeep/condemned",
                                "OLDER " + store + "/expected/states",
                                "OLDER " + store + "/expected/latest-state"))
                        .toList());
        return cases;
    }

    private static void build(AgedSite aged, boolean encrypted) throws Exception {
        aged.build(encrypted);

        aged.thin();
        aged.condemn();
    }

    private Path emptyRoot() throws IOException {
        Path root = Files.createDirectories(directory.resolve("site"));
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.toList().reversed()) {
                Files.delete(path);
            }
        }
        return root;
    }

    private void run(Path name, int position, Fault fault, boolean encrypted) throws Exception {
        Path root = emptyRoot();
        AgedSite aged = new AgedSite(root);
        aged.site.run(() -> {
            build(aged, encrypted);
            // Segments and states have random ids, so an object is found by its position.
            Path object = aged.controlObjects().get(position);
            assertThat(object).hasParentRaw(root.resolve(name).getParent());
            byte[] sound = Files.readAllBytes(object);
            byte[] wrong = fault == Fault.OLDER ? aged.first.get(object) : new byte[0];
            if (fault == Fault.REMOVED) {
                Files.delete(object);
            } else {
                Files.write(object, wrong);
            }
            runUpkeep(aged);
            // An object that was written again meanwhile is newer than the one that returns.
            if (!isPruned(root, object)
                    && (!Files.exists(object) || Arrays.equals(Files.readAllBytes(object), wrong))) {
                Files.createDirectories(object.getParent());
                Files.write(object, sound);
            }
            aged.assertNothingIsLost();
        });
    }

    /**
     * Prune may thin out a lost state by the other store's copy. It must not return then, since its segments are gone.
     */
    private static boolean isPruned(Path root, Path object) throws IOException {
        Path place = root.resolve(root.relativize(object).getName(0));
        CatalogState state = CatalogState.parse(place.relativize(object).toString());
        return state != null
                && new ExpectedStates()
                        .add(ArchiveStore.open(place, 1).storage())
                        .isDropped(state);
    }

    /** Prune also runs before the repair, which would hide most faults from it. */
    private static void runUpkeep(AgedSite aged) throws Exception {
        for (boolean repair : List.of(false, true)) {
            for (int number : List.of(0, 1)) {
                attempt(() -> aged.verify(number, repair));
                attempt(() -> aged.prune(number, Prune.Options.USUAL, aged.later()));
                attempt(() -> aged.prune(number, TestUpkeep.now(), aged.later()));
            }
            attempt(() -> aged.site.agent(0, true).run());
        }
        attempt(() -> aged.jobs.job("repack", "A1", "A0"));
    }

    /** A command may refuse to work on a damaged store. */
    private static void attempt(TapeFixture.Step command) throws Exception {
        try {
            command.run();
        } catch (IOException | FsException e) {
            System.out.println("refused: " + e.getMessage());
        }
    }
}
