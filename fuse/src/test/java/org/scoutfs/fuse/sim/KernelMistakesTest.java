package org.scoutfs.fuse.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.scoutfs.sim.Mistake;
import org.scoutfs.sim.Mistake.Edit;
import org.scoutfs.sim.MistakenEngine;
import org.scoutfs.sim.Scenario;

/** Each of these mistakes is planted in the FUSE module, and found by one of the seeds 1 to 100. */
@Tag("simulation")
class KernelMistakesTest {
    private static final int SEEDS = 100;
    private static final String REVOKE = "cache/KernelCache.revoke";

    /** Each with the first seed that finds it. If the simulation has changed since, the others are tried. */
    static Stream<Arguments> mistakes() {
        return Stream.of(
                isTrue(
                        42,
                        "mixed",
                        "a name is given after the group was taken back",
                        "cache/KernelGroup.giveNames",
                        "mayGiveNames"),
                isTrue(
                        11,
                        "mixed",
                        "attributes are given after the group was taken back",
                        "cache/KernelGroup.giveLookup",
                        "mayKeep"),
                leftOut(56, "mixed", "windows are not waited for", REVOKE, "awaitWindows"),
                leftOut(6, "mixed", "names are not waited for", REVOKE, "awaitExpiry"),
                leftOut(14, "mixed", "attributes are not dropped", REVOKE, "dropAttributes"),
                leftOut(1, "mixed", "pages are not dropped", REVOKE, "drop"),
                leftOut(6, "mixed", "listings are not dropped", REVOKE, "dropListings"),
                leftOut(5, "mixed", "pages are not dropped a second time", "cache/KernelCache.revoked", "drop"),
                leftOut(30, "mixed", "a change beside the kernel drops nothing", "cache/KernelCache.outdate", "drop"),
                leftOut(1, "mixed", "pages of READs in flight are not left out", "cache/PageDropper.inFlight", "add"),
                leftOut(
                        3,
                        "mixed",
                        "mapped pages are filled under a lock for reading",
                        "file/WritableFiles.opened",
                        "setMappedWritable"),
                leftOut(
                        20,
                        "mixed",
                        "an open for writing keeps the lock for reading",
                        "operation/OpenOperations.opened",
                        "readPages"),
                leftOut(28, "6.1", "the lock goes before deferred write-back has come", REVOKE, "awaitWrittenBack"));
    }

    private static Arguments leftOut(long seed, String kernel, String name, String where, String call) {
        return Arguments.of(new Mistake(name, "fuse/" + where, call, Edit.LEFT_OUT), kernel, seed);
    }

    private static Arguments isTrue(long seed, String kernel, String name, String where, String call) {
        return Arguments.of(new Mistake(name, "fuse/" + where, call, Edit.TRUE), kernel, seed);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void isFound(Mistake mistake, String kernel, long recorded) throws Exception {
        MistakenEngine engine = new MistakenEngine(mistake, "org.scoutfs.fuse.");
        Method plan = engine.loadClass(KernelPlan.class.getName()).getDeclaredMethod("of", String.class, long.class);
        plan.setAccessible(true);
        String finding = null;
        for (long seed : LongStream.concat(LongStream.of(recorded), LongStream.rangeClosed(1, SEEDS))
                .distinct()
                .toArray()) {
            finding = ((Scenario) plan.invoke(null, kernel, seed))
                    .carryOut(Scenario.SILENT)
                    .finding();
            assertThat(engine.isPlanted())
                    .as("%s still calls %s", mistake.where(), mistake.call())
                    .isTrue();
            if (finding != null) {
                System.out.printf("%s: --kernel %s --seed %d: %.200s%n", mistake, kernel, seed, finding);
                break;
            }
        }
        assertThat(finding).as("%s: nothing found", mistake).isNotNull();
    }
}
