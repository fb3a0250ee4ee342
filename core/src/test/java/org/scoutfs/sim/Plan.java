package org.scoutfs.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Everything that will be done, by whom and when. Steps name paths and hosts, not what was found before: so each
 * selection of them is a plan as well.
 *
 * @param restarts mounts outlive their daemons
 * @param rounds steps that belong together, in order
 */
record Plan(long seed, int mounts, boolean restarts, List<List<Step>> rounds) implements Scenario {
    private static final int CHANGES_PER_ROUND = 40;
    private static final int GROUPS_PER_MOUNT = 2;
    private static final int NAMES = 3;
    static final List<String> DIRECTORIES = List.of("", "d1/", "d2/");

    private static final int UNITS = 24;
    private static final long ROUND_MILLIS = 6000;

    /** About as long as the programs of a round run. */
    private static final long RESTARTS_MILLIS = 2500;

    private static final int RESTART_WRITES = 20;

    /** @param changes how many, in all */
    static Plan of(long seed, int mounts, int changes) {
        return draw(seed, mounts, changes, false, Fault.Kind.OTHERS);
    }

    /** Daemons are replaced in each round. In odd seeds all other faults happen too, also amid a restart. */
    static Plan withRestarts(long seed, int mounts, int changes) {
        return draw(seed, mounts, changes, true, seed % 2 == 0 ? Fault.Kind.HARMLESS : Fault.Kind.OTHERS);
    }

    private static Plan draw(long seed, int mounts, int changes, boolean restarts, List<Fault.Kind> kinds) {
        Random random = new Random(seed);
        List<List<Step>> rounds = new ArrayList<>();
        int number = 0;
        for (int left = changes; left > 0; left -= CHANGES_PER_ROUND) {
            List<Step> steps = new ArrayList<>();
            for (int i = 0; i < Math.min(left, CHANGES_PER_ROUND); i++) {
                steps.add(change(number++, random.nextInt(groups(mounts)), random));
            }
            for (int i = random.nextInt(4); i > 0; i--) {
                steps.add(fault(number++, mounts, kinds, random));
            }
            for (int i = restarts ? 1 + random.nextInt(3) : 0; i > 0; i--) {
                Fault first = restart(number++, random.nextLong(RESTARTS_MILLIS), random.nextInt(mounts), random);
                steps.add(first);
                if (random.nextBoolean()) {
                    steps.add(amid(number++, first, kinds.contains(Fault.Kind.POWER), random));
                }
            }
            rounds.add(List.copyOf(steps));
        }
        return new Plan(seed, mounts, restarts, List.copyOf(rounds));
    }

    static int groups(int mounts) {
        return mounts * GROUPS_PER_MOUNT;
    }

    /** Which mount has a group in a round. */
    int owner(int group, int round) {
        return (group + round * (1 + group / mounts)) % mounts;
    }

    private static Change change(int number, int group, Random random) {
        Change.Kind kind = switch (random.nextInt(24)) {
            case 0, 1, 2, 3 -> Change.Kind.CREATE;
            case 4, 5, 6, 7, 8, 9, 10 -> Change.Kind.WRITE;
            case 11, 12 -> Change.Kind.TRUNCATE;
            case 13, 14 -> Change.Kind.UNLINK;
            case 15 -> Change.Kind.MKDIR;
            case 16 -> Change.Kind.RMDIR;
            case 17, 18 -> Change.Kind.RENAME;
            case 19 -> Change.Kind.LINK;
            case 20, 21 -> Change.Kind.ATTRIBUTE;
            case 22 -> Change.Kind.MODE;
            default -> Change.Kind.SYNC;
        };
        int unit = random.nextInt(UNITS);
        int units = 1 + random.nextInt(UNITS - unit);
        long value = kind == Change.Kind.MODE ? random.nextInt(01000) : 1 + number;
        return new Change(number, group, kind, path(group, random), path(group, random), unit, units, value);
    }

    private static String path(int group, Random random) {
        return DIRECTORIES.get(random.nextInt(DIRECTORIES.size())) + "g" + group + "-" + random.nextInt(NAMES);
    }

    /** The group of a name, or -1 if it has none. */
    static int groupOf(String name) {
        return name.startsWith("g") ? Integer.parseInt(name.substring(1, name.indexOf('-'))) : -1;
    }

    private static Fault restart(int number, long atMillis, int node, Random random) {
        Fault.Kind kind = Fault.Kind.RESTARTS.get(random.nextInt(Fault.Kind.RESTARTS.size()));
        return new Fault(number, atMillis, kind, node, node, 1 + random.nextInt(RESTART_WRITES));
    }

    /** What befalls the same host while its daemon is replaced. */
    private static Fault amid(int number, Fault restart, boolean power, Random random) {
        long atMillis = restart.atMillis() + random.nextLong(1 + random.nextLong(RESTARTS_MILLIS));
        if (!power || random.nextBoolean()) {
            return restart(number, atMillis, restart.node(), random);
        }
        Fault.Kind kind = random.nextBoolean() ? Fault.Kind.POWER : Fault.Kind.CRASH;
        return new Fault(number, atMillis, kind, restart.node(), restart.node(), 1);
    }

    private static Fault fault(int number, int mounts, List<Fault.Kind> kinds, Random random) {
        Fault.Kind kind = kinds.get(random.nextInt(kinds.size()));
        int amount = 1
                + random.nextInt(
                        switch (kind) {
                            case SLOW_DISK -> 20_000;
                            case READ_ERRORS -> 8;
                            case WRITE_ERRORS -> 30;
                            case FLUSH_ERRORS -> 4;
                            case CLOCK -> 300;
                            default -> 200;
                        });
        return new Fault(
                number, random.nextLong(ROUND_MILLIS), kind, random.nextInt(mounts), random.nextInt(mounts), amount);
    }

    int steps() {
        return rounds.stream().mapToInt(List::size).sum();
    }

    @Override
    public List<Integer> numbers() {
        return rounds.stream().flatMap(List::stream).map(Step::number).toList();
    }

    @Override
    public Outcome carryOut(Consumer<String> log) throws Exception {
        return Outcome.of(this, log);
    }

    /** Rounds stay, so that groups belong to the same mounts. */
    @Override
    public Plan only(IntPredicate kept) {
        return new Plan(
                seed,
                mounts,
                restarts,
                rounds.stream()
                        .map(steps -> steps.stream()
                                .filter(step -> kept.test(step.number()))
                                .toList())
                        .toList());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int round = 0; round < rounds.size(); round++) {
            for (Step step : rounds.get(round)) {
                text.append("round ").append(round).append(", step ").append(step);
                if (step instanceof Change change) {
                    text.append(" on host ").append(owner(change.group(), round));
                }
                text.append('\n');
            }
        }
        return text.toString();
    }
}
