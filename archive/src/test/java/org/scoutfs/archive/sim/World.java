package org.scoutfs.archive.sim;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.host.Simulation;
import org.scoutfs.mount.Cluster;
import org.scoutfs.sim.Scenario;

/** What outlasts the volumes of one seed. One thread runs at a time, so nothing in this package has locks. */
final class World {
    /** With which the clock of a {@link Simulation} begins. */
    private static final long START_SECONDS = 1_767_225_600;

    final long seed;
    final Random random;
    final TreeHistory history = new TreeHistory();
    final Wishes wishes = new Wishes(this);

    /** The data version at which each file was last staged. */
    final Map<Long, Long> staged = new HashMap<>();

    final SeenBatches batches = new SeenBatches(this);
    final Map<Event, Integer> events = new EnumMap<>(Event.class);

    /** Those that have not been lost. */
    List<SimulatedStore> stores = List.of();
    /** The stores that were retired, and those that were given up. */
    final List<SimulatedStore> retired = new ArrayList<>();

    final List<SimulatedStore> lost = new ArrayList<>();

    /** The released contents that only a lost store had. No other store can get them, also if it is added later. */
    final List<ArchiveRecord> lostContents = new ArrayList<>();

    final int hosts;
    final long dataBytes;
    /** The highest id of a store so far. */
    int lastStore = 2;

    /** Of the cluster that runs now. */
    LongSupplier nanos = () -> 0;

    /** Time of day that has passed without being simulated. */
    long skippedSeconds;

    /** Whether any copy or segment has been damaged or lost. */
    boolean damaged;
    /** Whether a list of locations or an index is wrong now, or the repair after that has not ended. */
    boolean hasWrongControl;

    /** Whether a host has ever had its own view of a store, or a store has lacked its latest stamp. */
    boolean hasOtherCopy;

    /** How often the volume has lost what was not durable, or more. */
    int losses;

    /** Whether the present volume was made of a store. */
    boolean restored;
    /** Whether stores were lost together with a volume. */
    boolean hasGoneStores;

    long minCopies = 1;

    /** When a command has last set {@code keep-past}. */
    long keepRaisedNanos = Long.MIN_VALUE;

    /** Each state of the catalog, with the last moment that there was when the first store got it. */
    final Map<CatalogState, Integer> published = new LinkedHashMap<>();

    /** The states whose time is not that at which the volume had their tree, each with the true time of its arrival. */
    final Map<CatalogState, Long> misdated = new HashMap<>();

    /** The moments that each state was found to be of. */
    final Map<CatalogState, TreeHistory.Span> found = new HashMap<>();

    /** The states that a prune has deleted from any store. */
    final Set<CatalogState> prunedStates = new HashSet<>();

    /** Those of them that the volume may have forgotten, since it was restored or went back to snapshots. */
    final Set<CatalogState> unmarkedStates = new HashSet<>();

    /** The states that were given up with a lost store. */
    final Set<CatalogState> givenUpStates = new HashSet<>();

    /** The budget of each process for transfers. It is small enough to run out, and sets the size of batches. */
    long memoryBytes = 32L << 20;

    /** Each read or write of contents takes so much longer. */
    long transferNanos;

    /** Null in a seed without tape. */
    final @Nullable TapeRoom tape;

    /** Seconds by the clocks of agents, commands and drives in a second of the cluster. */
    final int pace;

    /** The speed of an idle agent's clock. By that clock, requests take as long as ever. */
    int clockRate = 1;

    private final Set<Feature> features;
    private final Consumer<String> log;
    private long trace;
    private @Nullable AssertionError finding;

    World(long seed, Consumer<String> log) {
        this(seed, EnumSet.allOf(Feature.class), log);
    }

    /** @param allowed the features that the seed may draw */
    World(long seed, Set<Feature> allowed, Consumer<String> log) {
        this.seed = seed;
        this.log = log;
        this.random = random(seed);
        this.features = Feature.draw(random);
        features.retainAll(allowed);
        if (has(Feature.TAPE)) {
            TapeFeature.adapt(features, random);
        }
        note("features " + features);
        if (has(Feature.MOVERS)) {
            // Then a few files are a backlog, of which the other hosts get some.
            memoryBytes = 16;
            transferNanos = TimeUnit.MILLISECONDS.toNanos(1200);
        }
        this.hosts = has(Feature.MOVERS) || has(Feature.VIEWS) && !has(Feature.TAPE)
                ? 2 + random.nextInt(2)
                : has(Feature.TWO_HOSTS) ? 2 : 1;
        // Each mount keeps up to 16 MiB of the free space to itself.
        this.dataBytes = has(Feature.FULL_DISK) ? (hosts * 32L + 16 + random.nextInt(32)) << 20 : Cluster.DATA_BYTES;
        this.pace = has(Feature.TAPE) ? PacedClock.PACE : 1;
        this.tape = has(Feature.TAPE) ? new TapeRoom(this) : null;
    }

    /** {@link Random} begins alike for seeds that follow each other. */
    private static Random random(long seed) {
        return new Random(new SplittableRandom(seed).nextLong());
    }

    /** Returns the features that a seed draws. */
    static Set<Feature> features(long seed) {
        return Feature.draw(random(seed));
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    /** Returns the stores in use that are not on tape. */
    List<SimulatedStore> objectStores() {
        return stores.stream().filter(store -> !(store instanceof TapeStore)).toList();
    }

    /** Returns the states that only a discarded clone has ever had, or a lost store until it is given up. */
    List<CatalogState> statesOfLostPlaces() {
        return published.keySet().stream()
                .filter(state -> !givenUpStates.contains(state))
                .filter(state ->
                        Stream.concat(stores.stream(), retired.stream()).noneMatch(store -> store.hasEverHad(state)))
                .toList();
    }

    /** Whether a message names an object or a segment that was damaged in any store. */
    boolean isDamageIn(String message) {
        return stores.stream().anyMatch(store -> store.isDamageIn(message));
    }

    boolean hasDamagedCopyOf(long ino) {
        return stores.stream().anyMatch(store -> store.hasDamagedCopyOf(ino));
    }

    boolean hasDamagedState() {
        return stores.stream().anyMatch(SimulatedStore::hasDamagedSegment);
    }

    void endStoreFaults() {
        stores.forEach(store -> store.fault = SimulatedStore.Fault.NONE);
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    <T> T any(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    /** The true time of day. */
    long seconds() {
        return START_SECONDS + skippedSeconds + TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong());
    }

    void count(Event event) {
        events.merge(event, 1, Integer::sum);
        note(event.name());
    }

    /** Adds to the trace, which is the same in each run of a seed. */
    void note(String what) {
        trace = (trace * 31 + nanos.getAsLong()) * 31 + what.hashCode();
        say(what);
    }

    /** Only for people: it may have paths and the real time. */
    void say(String what) {
        if (log != Scenario.SILENT) {
            log.accept("%9.3f %-16s %s"
                    .formatted(nanos.getAsLong() / 1e9, Thread.currentThread().getName(), what));
        }
    }

    long trace() {
        return trace;
    }

    /** Notes a finding without throwing: the code under test could catch that. */
    @FormatMethod
    void require(boolean holds, String format, Object... arguments) {
        if (!holds) {
            found(new AssertionError(format.formatted(arguments)));
        }
    }

    void found(Throwable what) {
        if (finding == null) {
            say("FINDING " + what);
            finding = what instanceof AssertionError error ? error : new AssertionError(what);
        }
    }

    boolean hasFinding() {
        return finding != null;
    }

    void throwFinding() {
        if (finding != null) {
            throw finding;
        }
    }
}
