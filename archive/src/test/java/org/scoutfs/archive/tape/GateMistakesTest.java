package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Cluster;
import org.scoutfs.sim.Mistake;
import org.scoutfs.sim.Mistake.Edit;
import org.scoutfs.sim.MistakenEngine;

/**
 * Mistakes are planted in the side of prune that decides, and in code that the witness shares with it. Even with
 * {@code --now} and a repack, nothing is lost. Without the gate, each of them loses something.
 */
@Tag("slow")
class GateMistakesTest {
    private static final List<Mistake> NO_GATE = List.of(
            plant("upkeep/Gate.examine", "mayGo", Edit.TRUE),
            plant("upkeep/Gate.examine", "resolve", Edit.LEFT_OUT),
            plant("upkeep/Witness.losesNothing", "losesSomething", Edit.LEFT_OUT));

    /** @param alerts false if the witness cannot be sure of a mistake, and only keeps the objects */
    private record Case(String name, boolean alerts, List<Mistake> mistakes) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Case> inTheReaderOfStates() {
        return Stream.of(
                alerting("removed inodes are skipped", "catalog/StateInodes.readEarlier", "readRemoved", Edit.LEFT_OUT),
                alerting("the newest segment is skipped", "catalog/StateInodes.readEarlier", "subList", Edit.REPLACED),
                alerting(
                        "changed records are skipped", "catalog/StateInodes$Difference.compare", "read", Edit.LEFT_OUT),
                alerting("subdirectories are skipped", "catalog/Reachable.readDirectory", "code", Edit.LEFT_OUT),
                alerting("the walk passes on no inode", "catalog/StateWalk$Copy.visit", "inode", Edit.LEFT_OUT));
    }

    static Stream<Case> inTheCutOff() {
        return Stream.of(
                alerting("the later of two limits is taken", "upkeep/Prune$Plan.statesCutOff", "min", Edit.REPLACED),
                alerting("the end of a state has a wrong unit", "upkeep/Past.endOf", "getOrDefault", Edit.REPLACED),
                alerting("the horizon is another line", "store/KeepPast.horizon", "line", Edit.REPLACED),
                new Case(
                        "keep-past has a wrong unit",
                        true,
                        List.of(
                                plant("store/KeepPast.longest", "value", Edit.REPLACED),
                                plant("upkeep/Prune.checkVolume", "value", Edit.REPLACED))));
    }

    static Stream<Case> inThinning() {
        return Stream.of(
                silent("nothing ends with any state", "upkeep/Past$Reader.inode", "hasEnded", Edit.LEFT_OUT),
                silent("an overwritten version does not end", "upkeep/Past.hasEnded", "anyMatch", Edit.LEFT_OUT));
    }

    static Stream<Case> inTheJoin() {
        return Stream.of(
                alerting("the states want nothing", "upkeep/Past$Reader.inode", "add", Edit.LEFT_OUT),
                alerting("the files are not read", "upkeep/Prune.decideAndSweep", "readFiles", Edit.LEFT_OUT),
                alerting("each object is taken for empty", "upkeep/Sweep.sweep", "isEmpty", Edit.TRUE),
                silent("no segment is needed", "upkeep/Past.needsSegment", "contains", Edit.LEFT_OUT),
                silent("no record is understood", "store/ArchiveRecord.add", "merge", Edit.LEFT_OUT));
    }

    private static Case alerting(String name, String where, String call, Edit edit) {
        return new Case(name, true, List.of(plant(where, call, edit)));
    }

    private static Case silent(String name, String where, String call, Edit edit) {
        return new Case(name, false, List.of(plant(where, call, edit)));
    }

    private static Mistake plant(String where, String call, Edit edit) {
        return new Mistake(where + " " + call, "archive/" + where, call, edit, "archive/tape/MistakenPrune");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"inTheReaderOfStates", "inTheCutOff", "inThinning", "inTheJoin"})
    void losesNothing(Case planted, @TempDir Path directory) throws Exception {
        AgedSite aged = new AgedSite(directory);
        aged.site.run(() -> {
            aged.build();
            aged.addFileWithoutState();

            assertThat(losesWithoutGate(planted.mistakes, aged))
                    .as("a loss without the gate")
                    .isTrue();

            pruneWith(planted.mistakes, aged);
            aged.jobs.job("repack", "A1");

            aged.assertStoresHaveAll();
            if (planted.alerts) {
                assertThat(ArchiveProgress.of(aged.heir(), aged.site.host.clock())
                                .troubles()
                                .get(ArchiveTrouble.DAMAGED))
                        .as("%s", aged.site.lines)
                        .contains("was about to be destroyed");
            }
            assertThat(aged.prune(1, TestUpkeep.now(), aged.later()).problems())
                    .as("%s", aged.site.lines)
                    .isZero();
            assertThat(aged.heir().damage().inos()).isEmpty();
            aged.assertStoresHaveAll();
        });
    }

    /** Shows that the losses above are those of the mistakes. */
    @Test
    void withoutAMistakeTheGateIsNotNeeded(@TempDir Path directory) throws Exception {
        AgedSite aged = new AgedSite(directory);
        aged.site.run(() -> {
            aged.build();
            aged.addFileWithoutState();

            assertThat(losesWithoutGate(List.of(), aged)).isFalse();
        });
    }

    /** Prunes copies of the stores. */
    private static boolean losesWithoutGate(List<Mistake> mistakes, AgedSite aged) throws Exception {
        List<Path> places = List.copyOf(aged.site.places);
        aged.jobs.stamp();
        aged.site.places.replaceAll(place -> place.resolveSibling(place.getFileName() + "-copy"));
        for (int i = 0; i < places.size(); i++) {
            try (Stream<Path> all = Files.walk(places.get(i))) {
                for (Path path : all.toList()) {
                    Path copy = aged.site.places.get(i).resolve(places.get(i).relativize(path));
                    Files.copy(path, copy, StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        pruneWith(Stream.concat(mistakes.stream(), NO_GATE.stream()).toList(), aged);
        Throwable loss = catchThrowable(aged::assertStoresHaveAll);
        Collections.copy(aged.site.places, places);
        return loss instanceof AssertionError || loss instanceof DamagedObjectException;
    }

    private static void pruneWith(List<Mistake> mistakes, AgedSite aged) throws Exception {
        aged.jobs.stamp();
        MistakenEngine engine = new MistakenEngine(mistakes, "org.scoutfs.archive.");
        engine.loadClass(MistakenPrune.class.getName())
                .getMethod("run", Cluster.class, Cluster.Node.class, Host.class, List.class, PrintWriter.class)
                .invoke(
                        null,
                        aged.site.cluster,
                        aged.site.nodes.getFirst(),
                        aged.jobs.context(aged.later()).stores().host(),
                        aged.site.places,
                        new PrintWriter(aged.site.lines));
        assertThat(engine.isPlanted()).isTrue();
    }
}
