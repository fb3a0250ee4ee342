package org.scoutfs.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.scoutfs.sim.Episode.Target;
import org.scoutfs.sim.Failure.Effect;
import org.scoutfs.sim.FailurePlan.Setup;

/**
 * Draws the plans of {@code scoutfs sim --mixed}. They have a host without a slot, hosts with the kernel module,
 * failures that end just before their timeout, and maintenance between the failures.
 */
final class MixedPlans {
    /**
     * The failures with which a leader of the kernel module can cope; {@link Rules#applyUnderModule} has the details.
     */
    private static final List<Failure> UNDER_MODULE = List.of(
            Failure.DEVICES_HANG,
            Failure.DEVICES_HANG,
            Failure.DEVICES_FAIL,
            Failure.STORAGE_HANGS,
            Failure.POWER_LOSS,
            Failure.CUT_OFF,
            Failure.PAUSE);

    private MixedPlans() {}

    static FailurePlan of(long seed) {
        return of(seed, FailurePlan.MAX_HOSTS, FailurePlan.EPISODES);
    }

    static FailurePlan of(long seed, int maxHosts, int count) {
        SplittableRandom random = new SplittableRandom(seed);
        int members = random.nextInt(4) == 0 && maxHosts > 5 ? 5 : 3;
        int modules = switch (random.nextInt(5)) {
            case 0 -> 0;
            case 1 -> random.nextInt(members / 2 + 1, members);
            default -> random.nextInt(1, members / 2 + 1);
        };
        boolean client = maxHosts > members;
        Setup setup = new Setup(
                members,
                client,
                random.nextInt(4) == 0,
                random.nextInt(4) == 0 ? 1 : 0,
                random.nextInt(3) == 0,
                modules,
                client && random.nextInt(4) == 0);
        List<Episode> episodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            episodes.add(failure(episodes.size(), setup, random));
            if (random.nextBoolean()) {
                Failure work = random.nextBoolean() ? Failure.RESTART : Failure.REMOUNT;
                episodes.add(new Episode(
                        episodes.size(),
                        work,
                        random.nextBoolean() ? Target.MEMBER : FailurePlan.target(work, setup, random),
                        FailurePlan.millis(work, setup, random),
                        random.nextLong()));
            }
        }
        return new FailurePlan(seed, setup, List.copyOf(episodes));
    }

    private static Episode failure(int number, Setup setup, SplittableRandom random) {
        Failure failure;
        if (setup.hasModuleMajority()) {
            failure = UNDER_MODULE.get(random.nextInt(UNDER_MODULE.size()));
        } else {
            failure = random.nextInt(4) == 0 ? Failure.CUT_OFF : FailurePlan.failure(setup, random);
        }
        Target target = FailurePlan.target(failure, setup, random);
        if (setup.hasModuleMajority() && target == Target.LEADER && failure != Failure.POWER_LOSS) {
            target = Target.FIRST_LEADER;
        } else if (setup.modules() > 0 && target == Target.LEADER && random.nextInt(3) == 0) {
            target = Target.MODULE_MEMBER;
        }
        long millis = FailurePlan.millis(failure, setup, random);
        if (failure.effect == Effect.HALF_BROKEN && random.nextBoolean()) {
            long limit = setup.toleratedMillis(failure, target == Target.LEADER);
            millis = limit - random.nextLong(random.nextBoolean() ? limit / 2 : limit / 20);
        }
        return new Episode(number, failure, target, millis, random.nextLong());
    }
}
