package org.scoutfs.sim;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** The steps of a {@link Plan} or a {@link FailurePlan} on a secure volume. */
record SecureScenario(Scenario open) implements Scenario {
    @Override
    public long seed() {
        return open.seed();
    }

    @Override
    public List<Integer> numbers() {
        return open.numbers();
    }

    @Override
    public Scenario only(IntPredicate kept) {
        return new SecureScenario(open.only(kept));
    }

    @Override
    public Outcome carryOut(Consumer<String> log) throws Exception {
        if (open instanceof FailurePlan failures) {
            return new FailureRun(failures, new Watch(), log).secure().outcome();
        }
        Run run = new Run((Plan) open, log);
        run.makeSecure();
        return Outcome.of(run);
    }

    @Override
    public String toString() {
        return open.toString();
    }
}
