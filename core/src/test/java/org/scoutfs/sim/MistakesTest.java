package org.scoutfs.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.scoutfs.sim.Mistake.Edit;

/** Whoever watches has to see: each of these mistakes is found, by the simulated cluster or by cutting the power. */
@Tag("simulation")
class MistakesTest {
    private static final int ATTEMPTS = Integer.getInteger("scoutfs.attempts", 10);
    private static final int FAILURE_SEEDS = 100;
    private static final String FENCED = "a healthy host is fenced";
    private static final String DAMAGE = "a late write|was acknowledged";
    private static final String CONFLICT = "conflicting locks|misses the lock";
    private static final String STALL = "waits for more than";

    /** Each with a seed that finds it; if the simulation has changed since, those after it are tried. */
    static Stream<Arguments> mistakes() {
        return Stream.of(
                found(1, "cutPower", "a flush is skipped", "block/MetaDevice.flush", "run", Edit.LEFT_OUT),
                found(3, "torture", "an invalidation is lost", "lock/LockHandover.giveUp", "invalidate", Edit.LEFT_OUT),
                found(5, "torture", "nothing is sent again", "net/Association.attach", "rewind", Edit.LEFT_OUT),
                found(1, "torture", "a checksum is wrong", "format/BlockHeader.seal", "blockCrc", Edit.LEFT_OUT),
                found(1, "torture", "a block is leaked", "alloc/ListAllocator.free", "addFreed", Edit.LEFT_OUT),
                found(1, "torture", "a block is freed twice", "alloc/ListAllocator.free", "addFreed", Edit.TWICE),
                found(
                        1,
                        "torture",
                        "a lock is granted early",
                        "server/LockServer.invalidateIncompatible",
                        "compatible",
                        Edit.TRUE),
                found(3, "torture", "a stale read is accepted", "fs/data/FileData.dropPages", "drop", Edit.LEFT_OUT),
                found(2, "crash", "an orphan is forgotten", "fs/Removal.tryRemove", "createForce", Edit.LEFT_OUT),
                found(5, "torture", "a farewell is answered early", "server/Farewells.pass", "reclaim", Edit.LEFT_OUT),
                found(1, "restart", "a successor does not wait", "ledger/Takeover.takeMount", "take", Edit.TRUE),
                found(4, "restart", "a stuck daemon is passed", "ledger/Takeover.awaitEnd", "takeMount", Edit.TRUE),
                found(1, "succeed", "a lock is not noted", "lock/LockNotes.granted", "note", Edit.LEFT_OUT),
                found(1, "succeed", "a stop is not recorded", "quorum/Predecessor.stop", "write", Edit.LEFT_OUT));
    }

    /** Each with the seed that found it last, and the finding that it has to cause. */
    static Stream<Arguments> mistakesInFailures() {
        return Stream.of(
                causes(2, FENCED, replaced("a minority fences", "server/ServerRun.<init>", "votesNeeded")),
                causes(
                        15,
                        DAMAGE,
                        leftOut(
                                "a leader's blocks are reused before its fence",
                                "quorum/EarlierLeaders.fence",
                                "awaitAll")),
                causes(
                        15,
                        STALL,
                        leftOut(
                                "a leader with hung devices keeps the lead",
                                "quorum/QuorumAgent.watchHealth",
                                "abdicate")),
                causes(1, STALL, leftOut("a mount that holds others up stays", "server/Watchdog.tick", "fence")),
                causes(
                        100,
                        FENCED,
                        leftOut("no grace after an outage", "quorum/EarlierLeaders.suspectsThatStay", "getAsBoolean")),
                causes(7, FENCED, leftOut("writes are not tested", "server/Watchdog.tick", "anyMatch")),
                causes(
                        7,
                        "was deposed",
                        new Mistake("no pre-vote", "quorum/Election.standForElection", "mayStand", Edit.TRUE),
                        leftOut("each candidate counts", "quorum/Election.counts", "keepsLeader")),
                causes(
                        64,
                        STALL,
                        new Mistake(
                                "a device error ends the vote",
                                "quorum/OwnQuorumBlock.attempt",
                                "isBehind",
                                Edit.TRUE)));
    }

    /** Each with the seed that found it last, and the finding that it has to cause. */
    static Stream<Arguments> mistakesInFileLocks() {
        String leader = "server/FileLockServer.";
        String table = "filelock/FileLockTable.";
        return Stream.of(
                causes(2, CONFLICT, leftOut("a new leader does not wait", leader + "isPaused", "getAsBoolean")),
                causes(
                        2,
                        CONFLICT,
                        new Mistake("reports are not awaited", leader + "isPaused", "allReported", Edit.TRUE)),
                causes(
                        2,
                        CONFLICT,
                        new Mistake("locked files are not reported", table + "beginSession", "isEmpty", Edit.TRUE)),
                causes(4, CONFLICT, leftOut("a successor forgets its notes", table + "<init>", "inherit")),
                causes(
                        4,
                        CONFLICT,
                        new Mistake(
                                "locks are freed before the fence",
                                "server/ServerRun$Watched.demands",
                                "demands",
                                Edit.REPLACED,
                                "server/WrongServerCalls")),
                causes(
                        1,
                        CONFLICT,
                        new Mistake(
                                "a probe does not end ALONE",
                                table + "tidy",
                                "isUnused",
                                Edit.REPLACED,
                                "filelock/WrongLockCalls")),
                causes(1, "could have ended", leftOut("RELEASED is lost", table + "reportRelease", "send")),
                causes(
                        1,
                        "is overtaken",
                        replaced("the newest waiter is first", "server/SharedFile.next", "iterator"),
                        leftOut("older rivals do not count", leader + "conclude", "hasOlderRival")),
                causes(
                        1,
                        "without a circle",
                        new Mistake("each wait is a deadlock", leader + "block", "waitsFor", Edit.TRUE)),
                causes(4, "without a reason", leftOut("a release is not awaited", table + "answerProbe", "mayBeGone")),
                causes(
                        5,
                        "starve|do not end",
                        leftOut("a fenced mount keeps its locks", "server/Reclaim.reclaim", "accept")),
                causes(1, "the leader keeps", leftOut("LEAVE is lost", table + "trimIdle", "send")));
    }

    /** Each with the seed that found it last, and the finding that it has to cause. */
    static Stream<Arguments> mistakesInMixedClusters() {
        String early = "back within the timeout";
        return Stream.of(
                causes(
                        1,
                        "stays a candidate",
                        leftOut("the leader keeps its term", "quorum/Election.pass", "overtake")),
                causes(
                        60,
                        FENCED,
                        leftOut("the module gets votes at once", "quorum/Election.counts", "isPlainRequest")),
                causes(12, early, leftOut("a silent connection is kept", "net/LeaderWatch.poll", "isReachable")),
                causes(
                        1,
                        early,
                        new Mistake("TCP's pause is ignored", "server/Watchdog.isOverdue", "knowsProbes", Edit.TRUE)),
                causes(
                        96,
                        STALL,
                        leftOut("the lead is not handed over", "quorum/LeaderFitness.judge", "hasPlainMajority")),
                causes(
                        52,
                        STALL,
                        leftOut("a mount with a hung device stays", "mount/Withdrawal.run", "leaderCommits")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakesInMixedClusters")
    void isFoundInMixedClusters(List<Mistake> mistakes, String wanted, int first) throws Exception {
        isFoundBy("mix", mistakes, wanted, first);
    }

    private static Arguments causes(int seed, String finding, Mistake... mistakes) {
        return Arguments.of(List.of(mistakes), finding, seed);
    }

    private static Mistake leftOut(String name, String where, String call) {
        return new Mistake(name, where, call, Edit.LEFT_OUT);
    }

    private static Mistake replaced(String name, String where, String call) {
        return new Mistake(name, where, call, Edit.REPLACED, "sim/WrongCalls");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakesInFailures")
    void isFoundByFailures(List<Mistake> mistakes, String wanted, int first) throws Exception {
        isFoundBy("fail", mistakes, wanted, first);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakesInFileLocks")
    void isFoundByProgramsThatLock(List<Mistake> mistakes, String wanted, int first) throws Exception {
        isFoundBy("lock", mistakes, wanted, first);
    }

    private static void isFoundBy(String by, List<Mistake> mistakes, String wanted, int first) throws Exception {
        Mistake mistake = mistakes.getFirst();
        MistakenEngine engine = new MistakenEngine(mistakes, "org.scoutfs.");
        Method trial = engine.loadClass(Trial.class.getName()).getDeclaredMethod(by, long.class);
        trial.setAccessible(true);
        for (int seed : IntStream.concat(IntStream.of(first), IntStream.rangeClosed(1, FAILURE_SEEDS))
                .distinct()
                .toArray()) {
            Object finding = trial.invoke(null, (long) seed);
            if (finding instanceof String text) {
                System.out.printf("%s: seed %d: %.300s%n", mistake, seed, text);
                if (Pattern.compile(wanted).matcher(text).find()) {
                    return;
                }
            }
        }
        assertThat(engine.isPlanted()).as("%s is still there", mistake.where()).isTrue();
        throw new AssertionError(mistake + ": no seed up to " + FAILURE_SEEDS + " finds \"" + wanted + "\"");
    }

    private static Arguments found(int seed, String by, String name, String where, String call, Edit edit) {
        return Arguments.of(new Mistake(name, where, call, edit), by, seed);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void isFound(Mistake mistake, String by, int first) throws Exception {
        MistakenEngine engine = new MistakenEngine(mistake);
        Method trial = engine.loadClass(Trial.class.getName()).getDeclaredMethod(by, long.class);
        trial.setAccessible(true);
        Object finding = null;
        long start = System.nanoTime();
        int seed = first - 1;
        while (finding == null && seed < first + ATTEMPTS - 1) {
            seed++;
            try {
                finding = trial.invoke(null, (long) seed);
            } catch (InvocationTargetException e) {
                finding = e.getCause();
            }
        }
        System.out.printf(
                "%s: seed %d, %d ms: %.300s%n", mistake, seed, (System.nanoTime() - start) / 1_000_000, finding);
        assertThat(engine.isPlanted()).as("%s is still there", mistake.where()).isTrue();
        assertThat(finding).as("%s: nothing found", mistake).isNotNull();
    }
}
