package org.scoutfs.sim;

import org.jspecify.annotations.Nullable;
import org.scoutfs.mount.CrashesTest;
import org.scoutfs.mount.PowerCutTest;
import org.scoutfs.mount.SuccessorTest;

/** What {@link MistakesTest} tries with an engine that has a mistake. @return what was found, or null */
final class Trial {
    private static final int MOUNTS = 4;
    private static final int CHANGES = 160;

    private Trial() {}

    static @Nullable String torture(long seed) throws Exception {
        return Outcome.of(Plan.of(seed, MOUNTS, CHANGES)).finding();
    }

    static @Nullable String restart(long seed) throws Exception {
        return Outcome.of(Plan.withRestarts(seed, MOUNTS, CHANGES)).finding();
    }

    /** Without the watch on locks, which would end a run before blocks are reused. */
    static @Nullable String fail(long seed) throws Exception {
        return new FailureRun(FailurePlan.of(seed), null, Scenario.SILENT)
                .outcome()
                .finding();
    }

    static @Nullable String mix(long seed) throws Exception {
        return MixedPlans.of(seed).carryOut(Scenario.SILENT).finding();
    }

    /** One round with programs that lock. Of three seeds one has restarts, and one the failure of a host. */
    static @Nullable String lock(long seed) throws Exception {
        return LockSimulationTest.scenario(seed).carryOut(Scenario.SILENT).finding();
    }

    static @Nullable String succeed(long seed) throws Exception {
        try {
            SuccessorTest.keepLocks(seed);
            SuccessorTest.loseElection(seed);
            return null;
        } catch (AssertionError e) {
            return e.toString();
        }
    }

    static @Nullable String crash(long seed) throws Exception {
        System.setProperty("scoutfs.seed", Long.toString(seed));
        try {
            new CrashesTest().run();
            return null;
        } catch (AssertionError e) {
            return e.toString();
        } finally {
            System.clearProperty("scoutfs.seed");
        }
    }

    static @Nullable String cutPower(long seed) throws Exception {
        try {
            PowerCutTest.cut(seed);
            return null;
        } catch (AssertionError e) {
            return e.toString();
        }
    }
}
