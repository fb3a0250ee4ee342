package org.scoutfs.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.scoutfs.sim.Episode.Target;
import org.scoutfs.sim.Failure.Effect;

/** What {@code scoutfs sim --failures} does with one seed. {@link FailureRun} carries it out. */
record FailurePlan(long seed, Setup setup, List<Episode> episodes) implements Scenario {
    static final int MAX_HOSTS = 6;
    static final int EPISODES = 3;

    /** Longer than each timeout that applies to a host which holds others up. */
    private static final long FOR_EVER_MILLIS = 70_000;

    /** The heartbeat timeout runs from the last heartbeat before a failure to the first one after it. */
    private static final long HEARTBEAT_GAPS_MILLIS = 210;

    /**
     * @param client whether there is a host without a slot
     * @param idleHosts so many hosts run no programs
     * @param removals whether programs remove files, for which the leader asks all hosts
     * @param modules so many members change to the kernel module before the first episode
     * @param moduleClient whether the host without a slot does so too
     */
    record Setup(
            int members,
            boolean client,
            boolean shortTimeouts,
            int idleHosts,
            boolean removals,
            int modules,
            boolean moduleClient) {
        boolean hasModuleMajority() {
            return modules > members / 2;
        }

        /** Returns how long a failure of one host may last without a fence. */
        long toleratedMillis(Failure failure, boolean ofLeader) {
            if (failure.hitsDevicesOfOneHost()) {
                return shortTimeouts ? 5_000 : 35_000;
            }
            if (failure.hidesHost(ofLeader) && !shortTimeouts && modules == 0 && !moduleClient) {
                return 5_000;
            }
            if (ofLeader) {
                return (shortTimeouts ? 2_000 : 10_000) - HEARTBEAT_GAPS_MILLIS;
            }
            return shortTimeouts ? 2_000 : 20_000;
        }

        int hosts() {
            return members + (client ? 1 : 0);
        }

        String options() {
            return shortTimeouts
                    ? ",quorum_heartbeat_timeout_ms=2000,fence_silence_timeout_ms=2000,device_timeout_ms=5000"
                    : "";
        }
    }

    static FailurePlan of(long seed) {
        return of(seed, MAX_HOSTS, EPISODES);
    }

    /** An outage can be followed by the death of the leader, which is not counted. */
    static FailurePlan of(long seed, int maxHosts, int count) {
        SplittableRandom random = new SplittableRandom(seed);
        int members = random.nextInt(4) == 0 && maxHosts >= 5 ? 5 : 3;
        boolean client = random.nextInt(3) == 0 && maxHosts > members;
        int idleHosts = random.nextInt(5) < 2 ? random.nextInt(1, 3) : 0;
        Setup setup = new Setup(members, client, random.nextInt(3) == 0, idleHosts, random.nextInt(3) == 0, 0, false);
        List<Episode> episodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Failure failure = failure(setup, random);
            Target target = target(failure, setup, random);
            episodes.add(
                    new Episode(episodes.size(), failure, target, millis(failure, setup, random), random.nextLong()));
            if (failure.effect == Effect.OUTAGE && random.nextBoolean()) {
                episodes.add(new Episode(
                        episodes.size(), Failure.POWER_LOSS, Target.LEADER, FOR_EVER_MILLIS, random.nextLong()));
            }
        }
        return new FailurePlan(seed, setup, List.copyOf(episodes));
    }

    static Failure failure(Setup setup, SplittableRandom random) {
        List<Failure> choices = new ArrayList<>(List.of(Failure.values()));
        choices.removeIf(failure -> failure.effect == Effect.MAINTENANCE);
        // These have the most variants.
        choices.addAll(List.of(Failure.DEVICES_HANG, Failure.DEVICES_HANG, Failure.DEVICES_FAIL, Failure.POWER_LOSS));
        choices.addAll(List.of(Failure.NETWORK_AND_STORAGE_OUTAGE, Failure.NETWORK_AND_STORAGE_OUTAGE));
        if (setup.idleHosts == 0 || setup.removals) {
            choices.remove(Failure.IDLE_CUT_OFF);
        } else {
            choices.add(Failure.IDLE_CUT_OFF);
        }
        if (setup.shortTimeouts) {
            // A segment that is lost four times is a silence of 3 s.
            choices.remove(Failure.PACKET_LOSS);
        }
        return choices.get(random.nextInt(choices.size()));
    }

    static Target target(Failure failure, Setup setup, SplittableRandom random) {
        Target follower = setup.client && random.nextBoolean() ? Target.CLIENT : Target.MEMBER;
        return switch (failure) {
            case DEAF -> Target.MEMBER;
            case IDLE_CUT_OFF -> Target.IDLE_HOST;
            case APART_FROM_LEADER -> follower;
            default -> failure.hitsAll() ? Target.ALL : random.nextBoolean() ? Target.LEADER : follower;
        };
    }

    static long millis(Failure failure, Setup setup, SplittableRandom random) {
        if (failure == Failure.PAUSE || failure == Failure.RESTART) {
            return random.nextLong(100, setup.shortTimeouts ? 800 : 5_001);
        }
        return switch (failure.effect) {
            case DEATH -> FOR_EVER_MILLIS;
            case HALF_BROKEN -> random.nextBoolean() ? FOR_EVER_MILLIS : random.nextLong(1_000, 50_000);
            case MAINTENANCE -> random.nextLong(100, 20_000);
            case HARMLESS -> random.nextLong(5_000, FOR_EVER_MILLIS);
            case OUTAGE -> outageMillis(setup, random);
        };
    }

    /** The shortest ones end before the leader steps down, and so on the old connections. */
    private static long outageMillis(Setup setup, SplittableRandom random) {
        return random.nextLong(
                3_000,
                switch (random.nextInt(6)) {
                    case 0 -> 300_000;
                    case 1, 2 -> setup.shortTimeouts ? 5_000 : 15_000;
                    default -> FOR_EVER_MILLIS;
                });
    }

    @Override
    public List<Integer> numbers() {
        return episodes.stream().map(Episode::number).toList();
    }

    @Override
    public FailurePlan only(IntPredicate kept) {
        return new FailurePlan(
                seed,
                setup,
                episodes.stream().filter(episode -> kept.test(episode.number())).toList());
    }

    @Override
    public Outcome carryOut(Consumer<String> log) throws Exception {
        return new FailureRun(this, new Watch(), log).outcome();
    }

    @Override
    public String toString() {
        return episodes.stream().map(episode -> episode + "\n").collect(Collectors.joining("", setup + "\n", ""));
    }
}
