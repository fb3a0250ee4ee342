package org.scoutfs.archive.sim;

import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.scoutfs.sim.Mistake;
import org.scoutfs.sim.Mistake.Edit;

/** As {@link ArchiveMistakesTest}, for the seeds with tape. */
@Tag("simulation")
@ExtendWith(QuietEngine.class)
class TapeMistakesTest {
    @TempDir
    private Path dir;

    /** Each with the finding that shows it, and the first seed that has that. */
    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(
                        new Mistake(
                                "a batch is reported before its filemark is on tape",
                                "tape/cartridge/BlockRing.write",
                                "writeFilemark",
                                Edit.REPLACED,
                                "archive/sim/EarlyFilemarks"),
                        "no drive has confirmed",
                        5),
                Arguments.of(
                        new Mistake(
                                "unknown archives are overwritten",
                                "tape/cartridge/Cartridge.append",
                                "one",
                                Edit.LEFT_OUT),
                        "is overwritten",
                        16),
                Arguments.of(
                        new Mistake(
                                "the position is saved past files that wait for tape",
                                "archive/copy/SafePositions.next",
                                "hasPassed",
                                Edit.TRUE),
                        "all files are in|its users ask for|lacks",
                        8),
                Arguments.of(
                        new Mistake(
                                "repack takes needed copies for dead",
                                "archive/tape/NeededMembers.visit",
                                "contains",
                                Edit.TRUE),
                        "the gate disagrees",
                        99));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void isFound(Mistake mistake, String finding, long recorded) throws Exception {
        SeedRange.requireFinding(mistake, dir, finding, recorded, Set.of(Feature.TAPE));
    }
}
