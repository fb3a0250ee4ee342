package org.scoutfs.sim;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * The steps of a {@link Plan} or a {@link FailurePlan} in another setting.
 *
 * @param secure on a secure volume
 * @param locks beside {@link LockPrograms}
 */
record Variant(Scenario plain, boolean secure, boolean locks) implements Scenario {
    static Variant secure(Scenario plain) {
        return new Variant(plain, true, false);
    }

    static Variant withLocks(Scenario plain) {
        return new Variant(plain, false, true);
    }

    @Override
    public long seed() {
        return plain.seed();
    }

    @Override
    public List<Integer> numbers() {
        return plain.numbers();
    }

    @Override
    public Scenario only(IntPredicate kept) {
        return new Variant(plain.only(kept), secure, locks);
    }

    @Override
    public Outcome carryOut(Consumer<String> log) throws Exception {
        if (plain instanceof FailurePlan failures) {
            FailureRun run = new FailureRun(failures, new Watch(), log);
            if (locks) {
                run.addLocks();
            }
            return (secure ? run.secure() : run).outcome();
        }
        Run run = new Run((Plan) plain, log);
        if (secure) {
            run.makeSecure();
        }
        if (locks) {
            run.addLocks();
        }
        return Outcome.of(run);
    }

    @Override
    public String toString() {
        return plain.toString();
    }
}
