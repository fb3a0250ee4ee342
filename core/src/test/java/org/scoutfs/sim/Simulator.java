package org.scoutfs.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The command: carries out plans of one seed after the other, and cuts down the first that finds something. */
public final class Simulator {
    private static final int OK = 0;
    private static final int FOUND = 1;
    private static final int USAGE = 2;

    private static final String HELP = """
        Usage: scoutfs sim [--seed N] [--seeds COUNT] [--mounts M] [--ops K] [--keep STEPS] [--verbose]
                           [--restarts | --failures | --mixed | --kernel VERSION] [--secure] [--locks]
        Tortures a simulated cluster, with the real engine on simulated disks, network and clock, and compares it with a model.
        The same seed does the same again. Needs a source tree; nothing outside of this process is touched.

          --seed N       first seed; default: a new one
          --seeds COUNT  so many seeds, one after the other; default 1
          --mounts M     hosts, of which up to three are quorum members; default 4
          --ops K        changes that programs make; default 400
          --keep STEPS   only these steps of the plan, such as 3,17,20-25: what a finding was cut down to
          --verbose      print all that happens
          --restarts     daemons hand their mounts over or are killed, and others follow them
          --failures     one host after the other is half broken, or all lose network or storage; the healthy ones must go
                         on in time. --mounts is the largest number of hosts then, 3 to 6, and --ops counts failures, default 3
          --mixed        as --failures, with hosts that behave as the kernel module, failures that end just before their
                         timeout, restarts and remounts
          --secure       on a secure volume; not with --kernel or --mixed
          --locks        programs on all hosts also take file locks; not with --kernel or --mixed
          --kernel VERSION
                         5.4, 6.1, 6.18 or mixed: programs call a model of that Linux, above the real FUSE module, and no
                         host fails. Defaults are 3 hosts then, and 120 steps of programs

        Exits with 0 if nothing was found, with 1 after a finding, with 2 for wrong options.
        """;

    private final String command;
    private final Scenario.Maker maker;
    private long seed = System.nanoTime();
    private long seeds = 1;
    private int mounts;
    private int ops;
    private @Nullable Selection keep;
    private boolean verbose;

    /**
     * @param command what starts it, without the options that are read here
     * @param mounts the default
     * @param ops the default
     */
    public Simulator(String command, int mounts, int ops, Scenario.Maker maker) {
        this.command = command;
        this.mounts = mounts;
        this.ops = ops;
        this.maker = maker;
    }

    public static void main(String[] args) throws Exception {
        List<String> others = new ArrayList<>(List.of(args));
        Simulator simulator;
        if (others.remove("--restarts")) {
            simulator = new Simulator("./scoutfs sim --restarts", 4, 400, Plan::withRestarts);
        } else if (others.remove("--failures")) {
            simulator = new Simulator(
                    "./scoutfs sim --failures", FailurePlan.MAX_HOSTS, FailurePlan.EPISODES, FailurePlan::of);
        } else if (others.remove("--mixed")) {
            if (others.contains("--secure") || others.contains("--locks")) {
                System.exit(refuse("the kernel module has neither secure volumes nor file locks across hosts"));
            }
            simulator =
                    new Simulator("./scoutfs sim --mixed", FailurePlan.MAX_HOSTS, FailurePlan.EPISODES, MixedPlans::of);
        } else {
            simulator = new Simulator("./scoutfs sim", 4, 400, Plan::of);
        }
        boolean secure = others.remove("--secure");
        boolean locks = others.remove("--locks");
        if (secure || locks) {
            simulator = simulator.variant(secure, locks);
        }
        System.exit(simulator.run(others.toArray(String[]::new)));
    }

    private Simulator variant(boolean secure, boolean locks) {
        return new Simulator(
                command + (secure ? " --secure" : "") + (locks ? " --locks" : ""),
                mounts,
                ops,
                (ofSeed, hosts, steps) -> new Variant(maker.of(ofSeed, hosts, steps), secure, locks));
    }

    /** @return the exit status */
    public int run(String[] args) throws Exception {
        for (String arg : args) {
            if (arg.equals("--help") || arg.equals("-h")) {
                System.out.print(HELP);
                return OK;
            }
        }
        String wrong = parse(args);
        if (wrong != null) {
            return refuse(wrong);
        }
        long started = System.nanoTime();
        long virtualNanos = 0;
        SortedMap<String, Integer> limits = new TreeMap<>();
        SortedMap<String, Long> stalls = new TreeMap<>();
        SortedMap<String, Integer> events = new TreeMap<>();
        for (long i = 0; i < seeds; i++) {
            Scenario plan = maker.of(seed + i, mounts, ops);
            if (keep != null) {
                plan = plan.only(keep::contains);
            }
            Outcome outcome = plan.carryOut(verbose ? System.out::println : Scenario.SILENT);
            virtualNanos += outcome.virtualNanos();
            outcome.limits().forEach((name, times) -> limits.merge(name, times, Integer::sum));
            outcome.events().forEach((name, times) -> events.merge(name, times, Integer::sum));
            outcome.stallNanos().forEach((name, nanos) -> stalls.merge(name, nanos, Math::max));
            System.out.println("seed " + plan.seed() + ": " + outcome);
            if (outcome.finding() != null) {
                report(plan, outcome);
                return FOUND;
            }
        }
        long real = Math.max(1, System.nanoTime() - started);
        System.out.printf(
                "%d seeds without a finding; %s simulated, %.1f simulated hours per real hour%n",
                seeds, text(virtualNanos), (double) virtualNanos / real);
        limits.forEach((name, times) -> System.out.println("limit " + name + " was met " + times + " times"));
        events.forEach((name, times) -> System.out.println("file locks: " + times + " " + name));
        stalls.forEach((name, nanos) -> System.out.printf("longest stall %5.1f s: %s%n", nanos / 1e9, name));
        return OK;
    }

    /** Says what is wrong with the options. @return the exit status */
    public static int refuse(String wrong) {
        System.err.println("scoutfs sim: " + wrong + "; see scoutfs sim --help");
        return USAGE;
    }

    private void report(Scenario plan, Outcome outcome) throws Exception {
        System.out.println(outcome.finding());
        System.out.println("replay: " + command(plan.seed(), keep));
        if (keep == null) {
            System.out.println("looking for a shorter way to it, for five minutes at most ...");
            Scenario shorter = Shrinker.shrink(plan, Duration.ofMinutes(5));
            System.out.println("enough is: " + command(plan.seed(), Selection.of(shorter)));
            System.out.print(shorter);
            System.out.println(shorter.carryOut(Scenario.SILENT).finding());
        }
    }

    private String command(long ofSeed, @Nullable Selection selection) {
        return command + " --seed " + ofSeed + " --mounts " + mounts + " --ops " + ops
                + (selection == null ? "" : " --keep " + selection);
    }

    private static String text(long nanos) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(nanos);
        return "%d:%02d:%02d hours".formatted(seconds / 3600, seconds / 60 % 60, seconds % 60);
    }

    /** @return what is wrong, or null */
    private @Nullable String parse(String[] args) {
        for (int i = 0; i < args.length; i += 2) {
            String option = args[i];
            if (option.equals("--verbose")) {
                verbose = true;
                i--;
                continue;
            }
            if (i + 1 == args.length) {
                return option + " needs a value";
            }
            String value = args[i + 1];
            try {
                switch (option) {
                    case "--seed" -> seed = Long.parseLong(value);
                    case "--seeds" -> seeds = positive(value);
                    case "--mounts" -> mounts = positive(value);
                    case "--ops" -> ops = positive(value);
                    case "--keep" -> keep = Selection.parse(value);
                    default -> {
                        return "unknown option " + option;
                    }
                }
            } catch (NumberFormatException e) {
                return option + " " + value + " is no number that it can have";
            }
        }
        return null;
    }

    private static int positive(String value) {
        int number = Integer.parseInt(value);
        if (number < 1) {
            throw new NumberFormatException(value);
        }
        return number;
    }
}
