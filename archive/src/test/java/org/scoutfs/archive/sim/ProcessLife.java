package org.scoutfs.archive.sim;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.MemoryBudget;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.ForwardingHost;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.Simulation;

/**
 * One process of an agent or a command. All that it does to the world goes through a {@link StoreClient} or a
 * {@link WatchedVolume}: so it can end before any of these calls, and does nothing afterwards.
 */
final class ProcessLife {
    /** Once a store is open, a command waits so long for the others. */
    private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final Pattern DISAGREEMENT = Pattern.compile("was about to be destroyed(?:.* of inode (\\d+))?");

    final World world;
    final Role role;
    final Machine machine;
    final AgentLog log;

    final MemoryBudget memory;
    final long startedNanos;
    /** Cannot write to stores, as with a read-only mount or key. */
    boolean readOnly;

    /** The stores at which a request of it has failed or hung by a fault. */
    final Set<SimulatedStore> faultyStores = new HashSet<>();

    boolean hasMetHang;

    /** Whether it has used a store while its host had a {@link StoreSight} of that. */
    boolean hasMetOwnView;

    /** When each sight has first refused a write of this process. */
    final Map<StoreSight, Long> refusedNanos = new HashMap<>();
    /** Whether another process has held a lock that it wanted. */
    boolean hasMetLock;
    /** Whether it has read a control object that was wrong, or has missed one. */
    boolean hasMetWrongControl;
    /** When it froze; the future if it never has. */
    long frozenNanos = Long.MAX_VALUE;

    /** How often its locks in buckets have expired. */
    int expiries;

    final PacedClock clock;

    boolean hasMetDriveFault;

    /** Whether it has asked for the lock of a tape store while no process had it, and so the drives. */
    boolean hasMetIdleDrives;

    /** They have threads. */
    final List<CommittedChanges> opened = new ArrayList<>();

    /** The marks of the root directory that the mount removes if it is killed. */
    final Set<String> ties = new TreeSet<>();

    private final StringBuilder said = new StringBuilder();

    /** When it has read each object with contents, or asked for the checksum of a cold one. */
    private final Map<String, NavigableSet<Long>> checkedNanos = new HashMap<>();

    private final Host host;
    private long callsLeft = Long.MAX_VALUE;
    private long stepsLeft = Long.MAX_VALUE;
    private @Nullable WatchedBus bus;
    private int threads;
    private long callsUntilFrozen = Long.MAX_VALUE;
    private boolean frozen;
    private boolean freezesAfterUpload;
    private long thawedNanos;
    private boolean killed;
    private boolean ended;
    private @Nullable Exception failure;
    private Runnable onKill = () -> {};

    /** What a process is, and so what it may do. */
    enum Role {
        AGENT,
        STAGE,
        VERIFY,
        RESTORE,
        RELEASE,
        PRUNE,
        RETIRE,

        /** A command of {@code scoutfs tape}. */
        JOB,
        /** Dry runs and status: they change nothing. */
        QUERY;

        /**
         * The archiver of a tape store itself stages a file that has changed while it was offline, in order to copy it.
         */
        static String purposeOfThread() {
            String thread = Thread.currentThread().getName();
            boolean copies = thread.equals("archive-store")
                    && StackWalker.getInstance()
                            .walk(frames -> frames.anyMatch(
                                    frame -> frame.getMethodName().equals("stageFirst")));
            return copies ? "archive-copy" : thread;
        }

        /** Whether the present thread of such a process may have to read cold contents. */
        boolean mayOrderRestores() {
            String thread = purposeOfThread();
            return switch (this) {
                case AGENT -> thread.matches("archive-(stage|request|copy|tape|recall|job|upkeep).*");
                case STAGE, VERIFY, RESTORE, RETIRE, JOB -> true;
                case RELEASE, PRUNE, QUERY -> false;
            };
        }
    }

    /** Unwinds the threads of a process that is no more. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;

        Killed() {
            super("the process was killed", null, false, false);
        }
    }

    ProcessLife(World world, Machine machine, Role role, HostClock machineClock) {
        this.clock = new PacedClock(machineClock, world.pace);
        this.world = world;
        this.machine = machine;
        this.role = role;
        this.startedNanos = world.nanos.getAsLong();
        this.memory = new MemoryBudget(world.memoryBytes);
        PrintWriter out = new PrintWriter(new Lines());
        this.log = new AgentLog(out, out, false);
        this.host = new ForwardingHost(machine.node.host.by(clock)) {
            @Override
            public Thread platform(String name, Runnable body) {
                threads++;
                // The name of a thread tells on whose behalf it calls a store.
                String own = name.matches("archive-(call|transfer)") ? Role.purposeOfThread() + "-call" : name;
                return super.platform(own, () -> {
                    try {
                        body.run();
                    } catch (RuntimeException | Error e) {
                        failed(e);
                    } finally {
                        if (threads == 1) {
                            closeLeftovers();
                        }
                        threads--;
                    }
                });
            }
        };
        machine.processes.add(this);
    }

    /** Runs the main thread. */
    ProcessLife start(String name, Simulation.Body main) {
        host.threads().platform(name, () -> {
            try {
                world.note("starts on " + machine);
                main.run();
            } catch (IOException | FsException e) {
                world.say("fails: " + e);
                failure = e;
            } catch (Exception e) {
                failed(e);
            } finally {
                ended = true;
                closeDevices();
            }
        });
        return this;
    }

    /** An agent leaves them to the end of its process if a thread still uses them. */
    private void closeLeftovers() {
        for (CommittedChanges changes : opened) {
            try {
                changes.close();
            } catch (IOException e) {
                failed(e);
            }
        }
    }

    private void failed(Throwable why) {
        if (!isKilled() && !(why instanceof Killed)) {
            world.found(why);
        }
    }

    Host host() {
        return host;
    }

    Volume volume() {
        return WatchedVolume.of(this, machine.volume());
    }

    /** Only the first machine has drives. */
    TapeAccess tape() {
        boolean hasDrives = machine.node.isMember();
        return new TapeAccess(() -> hasDrives ? TapeRoom.HOST : "other", () -> {
            world.require(hasDrives && role != Role.QUERY, "%s on %s opens tape devices", role, machine);
            bus = bus == null ? new WatchedBus(this) : bus;
            return bus;
        });
    }

    private void closeDevices() {
        if (bus != null) {
            bus.kill();
        }
    }

    /** The place of a store is its name. */
    ArchiveStore open(String place) throws IOException {
        for (SimulatedStore store : world.stores) {
            if (store.toString().equals(place)) {
                return store.open(this);
            }
        }
        throw new IOException(place + " is lost");
    }

    private static List<String> places(List<SimulatedStore> stores) {
        return stores.stream().map(SimulatedStore::toString).toList();
    }

    /** Opens stores as a command does that has them after {@code --store}. */
    StoreOpener openNamed(List<SimulatedStore> stores, ArchiveSettings settings) throws FsException, IOException {
        return new StoreOpener(this::open, host, OPEN_NANOS).openNamed(places(stores), settings);
    }

    /** Whether a message reports a fault that this process has met. */
    boolean isFaultIn(String message) {
        return message.contains(StoreClient.INJECTED)
                || hasMetWrongControl
                || world.hasOtherCopy && message.contains("lacks what was last written")
                || hasMetOwnView && message.matches("(?s).*(was mounted again|is not mounted there).*")
                || frozenNanos != Long.MAX_VALUE
                        && message.matches("(?s).*(may have taken over|another agent has archived|lost track of).*")
                || world.lost.stream().anyMatch(store -> message.contains(store.toString()))
                || hasMetHang && message.matches("(?s).*(has not answered|does not answer).*")
                || hasMetDriveFault && message.contains("cannot write to the tapes");
    }

    /** Returns the messages of a failure and of its causes. */
    static String messages(Throwable failure) {
        return failure.getMessage() + (failure.getCause() == null ? "" : "; " + messages(failure.getCause()));
    }

    void checks(String object) {
        checkedNanos.computeIfAbsent(object, _ -> new TreeSet<>()).add(world.nanos.getAsLong());
    }

    boolean hasChecked(String object, long fromNanos, long toNanos) {
        Long last = checkedNanos.getOrDefault(object, new TreeSet<>()).floor(toNanos);
        return last != null && last >= fromNanos;
    }

    /** All that it has printed. */
    String said() {
        return said.toString();
    }

    /** With what it has ended; null if with nothing, or not yet. */
    @Nullable
    Exception failure() {
        return failure;
    }

    /** Whether the present thread is that of a prune, or of an agent's upkeep. */
    boolean isPruning() {
        return role == Role.PRUNE || Role.purposeOfThread().startsWith("archive-upkeep");
    }

    boolean isKilled() {
        return killed || machine.node.isCut();
    }

    /** From then on it holds no lock. */
    boolean isEnded() {
        return ended || isKilled();
    }

    boolean hasThreads() {
        return threads > 0;
    }

    /** @param wake ends its pauses */
    void onKill(Runnable wake) {
        onKill = wake;
    }

    void killAfter(long calls) {
        callsLeft = calls;
    }

    /** Steps are commands to drives and the robot, and changes of a tape store's own control data. */
    void killAfterSteps(long steps) {
        stepsLeft = steps;
    }

    void beforeStep(Event killedThere) {
        if (--stepsLeft < 0 && !isEnded()) {
            world.count(killedThere);
            kill();
        }
    }

    void kill() {
        if (!killed && !ended) {
            killed = true;
            closeDevices();
            world.note(role + " on " + machine + " is killed");
            machine.node.host.threads().virtual("kill", onKill);
            machine.node.host.threads().virtual("untie", this::removeTiedMarks);
        }
    }

    private void removeTiedMarks() {
        try {
            for (String mark : ties) {
                if (!machine.node.isCut()) {
                    machine.volume().setRootMark(mark, null);
                }
            }
        } catch (FsException e) {
            // The host has lost power.
        }
    }

    void beforeCall() {
        if (--callsLeft < 0 && !isEnded()) {
            world.count(role == Role.AGENT ? Event.AGENT_KILLED : Event.COMMAND_KILLED);
            kill();
        }
        if (--callsUntilFrozen == 0) {
            freeze();
        }
        while (frozen && !isEnded()) {
            sleep(TimeUnit.SECONDS.toNanos(world.pace));
        }
        requireAlive();
    }

    /** From that call on, none of its calls begins until {@link #thaw}. */
    void freezeAt(long call) {
        callsUntilFrozen = call;
    }

    /** It freezes as soon as it has stored contents, and so before their records are set. */
    void freezeAfterUpload() {
        freezesAfterUpload = true;
    }

    void uploaded() {
        if (freezesAfterUpload && !frozen) {
            freeze();
        }
    }

    private void freeze() {
        world.note(role + " on " + machine + " freezes");
        frozen = true;
        frozenNanos = world.nanos.getAsLong();
        hasMetHang = true;
        faultyStores.addAll(world.stores);
    }

    boolean isFrozen() {
        return frozen;
    }

    void thaw() {
        callsUntilFrozen = Long.MAX_VALUE;
        frozen = false;
        freezesAfterUpload = false;
        thawedNanos = world.nanos.getAsLong();
    }

    /** Returns the time as of which it acts. A call that has waited for the thaw was decided before. */
    long decidedNanos() {
        long now = world.nanos.getAsLong();
        return now - thawedNanos <= TimeUnit.SECONDS.toNanos(1) ? Math.min(now, frozenNanos) : now;
    }

    void requireAlive() {
        if (isKilled()) {
            throw new Killed();
        }
    }

    void sleep(long nanos) {
        try {
            machine.node.host.clock().sleep(nanos / world.pace);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        requireAlive();
    }

    /** What it prints. */
    private final class Lines extends StringWriter {
        @Override
        public void flush() {
            String line = toString();
            getBuffer().setLength(0);
            if (!isKilled()) {
                said.append(line);
                world.say("> " + line.strip());
                if (world.tape != null) {
                    world.tape.hear(line);
                }
                Matcher wanted = DISAGREEMENT.matcher(line);
                world.require(
                        !wanted.find()
                                || hasMetWrongControl
                                || wanted.group(1) != null
                                        && world.stores.stream()
                                                .anyMatch(store ->
                                                        store.hasDamagedCopyOf(Long.parseLong(wanted.group(1)))),
                        "the gate disagrees: %s",
                        line);
                if (line.contains("a new history begins")) {
                    world.count(Event.NEW_HISTORY);
                }
            }
        }
    }
}
