package org.scoutfs.archive.sim;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.scoutfs.sim.Mistake;
import org.scoutfs.sim.Mistake.Edit;

/** Faults that the archive once had, or could have, are planted in it, and each is found within 100 seeds. */
@Tag("simulation")
@ExtendWith(QuietEngine.class)
class ArchiveMistakesTest {

    @TempDir
    private Path dir;

    /**
     * Each with a seed that finds it, and the features that this takes. If the simulation has changed since, the others
     * are tried.
     */
    static Stream<Arguments> mistakes() {
        return Stream.of(
                leftOut(
                        3,
                        "a store through a mapping loses the offline blocks",
                        "store/OfflineContents.of",
                        "parse",
                        "cannot be read|errno 5|all files are in|something else released"),
                leftOut(
                        147,
                        "a volume that went back to snapshots is not noticed",
                        "store/History.begin",
                        "whyBroken",
                        "none of the trees|all files are in|everything is archived|is current",
                        Feature.SNAPSHOTS),
                replaced(
                        2,
                        "a restore guesses by number, version and size",
                        "past/ContentsChoice.copies",
                        "of",
                        "never had|guesses",
                        "sim/GuessedRecords",
                        Feature.RESTORES),
                leftOut(
                        17,
                        "a file that changes before its record is set gets nothing",
                        "copy/Records.setAlone",
                        "setInterim",
                        "busy files are saved",
                        Feature.BUSY_FILES),
                leftOut(
                        10,
                        "a file that is saved by rename gets nothing",
                        "agent/UnsavedCopies.saveBusyNames",
                        "run",
                        "busy files are saved",
                        Feature.BUSY_FILES),
                leftOut(
                        4,
                        "a restore does not name the files that it leaves empty",
                        "past/VolumeFromStore.finish",
                        "list",
                        "lists it as null",
                        Feature.RESTORES),
                leftOut(
                        32,
                        "a restore takes the first catalog, however old",
                        "past/Catalogs.use",
                        "sort",
                        "has the newer",
                        Feature.RESTORES,
                        Feature.TWO_STORES),
                leftOut(
                        12,
                        "verify does not read the catalog",
                        "upkeep/Verification$StoreRun.verifyCatalog",
                        "verify",
                        "damaged copies and states",
                        Feature.DAMAGE),
                Arguments.of(
                        new Mistake(
                                "release does not read the copy back",
                                "archive/space/CopyCheck.isOpened",
                                "cold",
                                Edit.TRUE),
                        "has a damaged copy",
                        7L,
                        Set.of(Feature.DAMAGE)),
                leftOut(
                        19,
                        "other users can read a store in a directory",
                        "agent/StoreReport.keepPrivate",
                        "makePrivate",
                        "has the permissions",
                        Feature.DIRECTORY),
                leftOut(
                        9,
                        "prune takes no object for due",
                        "upkeep/Sweep.spare",
                        "isDue",
                        "after prune|keeps the states",
                        Feature.PRUNE),
                replaced(
                        10,
                        "prune keeps what removed files in segments name",
                        "catalog/StateInodes.readAll",
                        "existing",
                        "after prune",
                        "catalog/WithRemovedInodes",
                        Feature.PRUNE),
                leftOut(
                        10,
                        "prune keeps a pack that it has written anew",
                        "upkeep/Sweep.moved",
                        "spare",
                        "after prune|larger",
                        Feature.PRUNE),
                leftOut(
                        24,
                        "a pinned file is released",
                        "space/Holds.held",
                        "pinnedUntil",
                        "it is pinned",
                        Feature.WISHES),
                leftOut(
                        3,
                        "a file that a rule leaves out gets no mark",
                        "copy/CopyPlanner.markExcluded",
                        "change",
                        "all files are in|its users ask for|lacks",
                        Feature.WISHES),
                leftOut(
                        13,
                        "no agent offers to make room",
                        "agent/OfferKeeper.updateOffer",
                        "hasWatermarks",
                        "no free data blocks",
                        Feature.FULL_DISK),
                leftOut(
                        3,
                        "stage requests are not served",
                        "space/RequestedRecalls.readWindow",
                        "request",
                        "its users ask for",
                        Feature.WISHES));
    }

    private static Arguments leftOut(
            long seed, String name, String where, String call, String finding, Feature... needed) {
        return Arguments.of(new Mistake(name, "archive/" + where, call, Edit.LEFT_OUT), finding, seed, Set.of(needed));
    }

    private static Arguments replaced(
            long seed, String name, String where, String call, String finding, String by, Feature... needed) {
        return Arguments.of(
                new Mistake(name, "archive/" + where, call, Edit.REPLACED, "archive/" + by),
                finding,
                seed,
                Set.of(needed));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void isFound(Mistake mistake, String finding, long recorded, Set<Feature> needed) throws Exception {

        SeedRange.requireFinding(mistake, dir, finding, recorded, needed);
    }

    @Test
    void aLateMoverThatReplacesCheckedRecordsIsFound() throws Exception {
        Mistake mistake = new Mistake(
                "records are set without a comparison",
                "archive/copy/Records.setTogether",
                "recordCopies",
                Edit.REPLACED,
                "archive/sim/FormerDefects");
        SeedRange.requireFinding(mistake, dir, "has got a record of", 38, Set.of(Feature.MOVERS, Feature.FREEZES));
    }

    @Test
    void aPruneThatOverlooksThePastIsFound() throws Exception {
        List<Mistake> mistakes = List.of(
                new Mistake("the states want nothing", "archive/upkeep/Past$Reader.inode", "add", Edit.LEFT_OUT),
                new Mistake("there is no gate", "archive/upkeep/Gate.examine", "holdsCopies", Edit.LEFT_OUT));
        SeedRange.requireFinding(mistakes, dir, "has lost|which is gone", 13, Set.of(Feature.PRUNE));
    }
}
