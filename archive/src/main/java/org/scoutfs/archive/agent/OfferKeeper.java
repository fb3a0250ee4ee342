package org.scoutfs.archive.agent;

import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Role;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.SpaceMarks;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.host.HostClock;

/**
 * Keeps the volume's {@link SpaceOffer}, the mark that makes writers wait for space, up to date. The agent that
 * releases renews and withdraws the offer. An agent creates a missing offer when it starts with watermarks or gets
 * them, without waiting for that role, because its holder may have died. While programs wait for space, each agent that
 * is making room raises the offer's progress counter, and an agent that knows why no room can be made writes that
 * reason into the offer. Not thread-safe.
 */
final class OfferKeeper {
    /** How the reason begins that names a store. */
    private static final String BLAME = "the store ";

    private static final long MAX_PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The maximum time that writers wait for a dead host to be fenced. */
    private static final long RECOVERY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** The maximum time that writers wait for the lock of a process outside the roster to expire. */
    private static final long LOCK_NANOS = TimeUnit.MINUTES.toNanos(3);

    /**
     * The index of changes counts as stuck if it has not advanced for this long. Living mounts commit every ten
     * seconds.
     */
    private static final long STUCK_INDEX_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** An agent counts as new for this long. The role of a dead one passes on within ten seconds. */
    private static final long NEW_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final ArchiveContext context;
    private final HostClock clock;
    private final Pressure pressure;
    private final SpaceMarks marks;
    private final List<StoreTasks> tasks;
    private final BooleanSupplier releasesBusy;
    private final Supplier<String> shortage;
    private final boolean mayLead;
    private final BooleanSupplier leads;
    private final long startNanos;

    /** Whether this agent was the one that releases when {@link #updateOffer} last ran. */
    private volatile boolean led;

    /** Whether this agent had watermarks when {@link #updateOffer} last ran. */
    private boolean hadWatermarks;

    private long progress;

    /**
     * The last time at which the progress counter of the {@link SpaceOffer} rose, or at which no program was waiting
     * for space.
     */
    private long progressNanos;

    /** The last time at which this agent did work that makes room, or at which no program was waiting. */
    private long workNanos;

    /**
     * Whether this agent has done work that makes room since the progress counter of the {@link SpaceOffer} last rose.
     */
    private boolean worked;

    private long releasedBytes;

    /**
     * The id of the store whose failure this agent last reported as the reason why no room can be made. {@code blame}
     * is the reported text.
     */
    private long blamedStore;

    private String blame = "";

    /** The obstacle that this agent has found when it took over. Its author may be dead, so it is examined once. */
    private String inherited = "";

    /**
     * The seq at which the index of changes ended at the last check. {@code stableNanos} is when that seq was first
     * seen. Both serve to detect a stuck index.
     */
    private long stableSeq;

    private long stableNanos;

    /**
     * Creates the keeper.
     *
     * @param releasesBusy whether files are being reviewed or checked for a release
     * @param shortage why files stay online for lack of copies; empty if none do
     * @param mayLead whether this agent can become the one that releases
     * @param leads whether this agent is the one that releases
     */
    OfferKeeper(
            ArchiveContext context,
            SpaceMarks marks,
            List<StoreTasks> tasks,
            BooleanSupplier releasesBusy,
            Supplier<String> shortage,
            boolean mayLead,
            BooleanSupplier leads) {
        this.context = context;
        this.clock = context.clock();
        this.pressure = context.pressure();
        this.marks = marks;
        this.tasks = tasks;
        this.releasesBusy = releasesBusy;
        this.shortage = shortage;
        this.leads = leads;
        this.mayLead = mayLead;
        this.startNanos = clock.nanoTime();
        this.progressNanos = clock.nanoTime();
        this.workNanos = clock.nanoTime();
    }

    private ReleasePolicy policy() {
        return ReleasePolicy.of(context.stores().settings());
    }

    /**
     * Whether the {@link SpaceOffer} has to be updated at once, because this agent has just become the one that
     * releases.
     */
    boolean isDue() {
        return !led && leads.getAsBoolean();
    }

    /**
     * Creates, updates or withdraws the offer to make room on the data device, as needed. Returns whether the volume
     * has an offer afterwards.
     */
    boolean updateOffer(@Nullable SpaceOffer present) throws FsException {
        boolean leader = leads.getAsBoolean();
        long timeoutSeconds = context.stores().settings().value(Setting.SPACE_WAIT);
        boolean begins = leader && (!led || present != null && present.timeoutSeconds() != timeoutSeconds);
        boolean hasWatermarks = policy().hasWatermarks();
        SpaceOffer next;
        if (leader && !hasWatermarks) {
            next = null;
        } else if (begins || present == null && (leader || mayLead && hasWatermarks && !hadWatermarks)) {
            next = first(present, timeoutSeconds);
        } else {
            next = present == null || tasks.isEmpty() ? present : next(present, leader);
        }
        if (!Objects.equals(next, present)) {
            marks.write(next);
        }
        led = leader;
        hadWatermarks = hasWatermarks;
        if (leader) {
            marks.removeStale();
        }
        return next != null;
    }

    /** Returns the offer with which this agent begins. */
    private SpaceOffer first(@Nullable SpaceOffer present, long timeoutSeconds) {
        if (present == null) {
            return new SpaceOffer(timeoutSeconds, context.nowSeconds(), 0, false, "");
        }
        inherited = present.obstacle();
        // A new agent or a new timeout gives writers the whole time again. A change of roles is no progress: while a
        // store hangs, the role passes from host to host, and each would add to their wait.
        return clock.nanoTime() - startNanos < NEW_NANOS || present.timeoutSeconds() != timeoutSeconds
                ? new SpaceOffer(timeoutSeconds, present.serial() + 1, present.progress() + 1, false, "")
                : new SpaceOffer(timeoutSeconds, present.serial() + 1, present.progress(), false, present.obstacle());
    }

    private SpaceOffer next(SpaceOffer present, boolean leader) throws FsException {
        long now = clock.nanoTime();
        if (present.progress() != progress || !pressure.isUrgent()) {
            progress = present.progress();
            progressNanos = now;
        }
        worked = pressure.isUrgent() && (isMakingRoom() || worked);
        if (worked || !pressure.isUrgent()) {
            workNanos = now;
        }
        long stepNanos = present.timeoutSeconds() == 0
                ? MAX_PROGRESS_NANOS
                : Math.min(MAX_PROGRESS_NANOS, TimeUnit.SECONDS.toNanos(present.timeoutSeconds()) / 4);
        long rises = 0;
        boolean over = leader && !pressure.isUrgent()
                || !blame.isEmpty()
                        && present.obstacle().equals(blame)
                        && failureOf(blamedStore).isEmpty();
        String obstacle = over ? "" : present.obstacle();
        if (leader && now - progressNanos >= 2 * stepNanos && !inherited.isEmpty()) {
            obstacle = obstacle.equals(inherited) ? "" : obstacle;
            inherited = "";
        }
        if (now - progressNanos >= stepNanos && (worked || awaitsRecovery())) {
            worked = false;
            rises = 1;
            obstacle = "";
        } else if (now - progressNanos >= 2 * stepNanos && !obstacle.startsWith(BLAME)) {
            // The failure of a store replaces any other reason, because the agent that releases may not know of it.
            String found = blameStore(leader);
            found = found.isEmpty() && obstacle.isEmpty() && leader ? obstacle() : found;
            if (!found.isEmpty()) {
                obstacle = found;
                context.log().problem("programs wait for space, and no room can be made: " + obstacle);
            }
        }
        boolean active = leader ? pressure.isDemanded() : present.active();
        SpaceOffer next =
                new SpaceOffer(present.timeoutSeconds(), present.serial(), progress + rises, active, obstacle);
        return next.equals(present)
                ? present
                : new SpaceOffer(next.timeoutSeconds(), next.serial() + 1, next.progress(), active, obstacle);
    }

    private boolean isMakingRoom() {
        long before = releasedBytes;
        releasedBytes = context.log().get(AgentCount.BYTES_RELEASED);
        return releasedBytes != before
                || releasesBusy.getAsBoolean()
                        && context.stores().all().stream()
                                .allMatch(store -> context.stores().whyNoAnswer(store) == null)
                || tasks.stream()
                        .anyMatch(store -> store.isWorking()
                                && context.failureOf(store.store().id()).isEmpty()
                                && store.work().archiver().isMakingRoom());
    }

    /** Whether making room stands still only until the cluster has recovered from the death of a host or an agent. */
    private boolean awaitsRecovery() throws FsException {
        if (clock.nanoTime() - workNanos >= RECOVERY_NANOS) {
            return false;
        }
        long stable = context.volume().stableSeq();
        if (stable != stableSeq) {
            stableSeq = stable;
            stableNanos = clock.nanoTime();
        }
        return clock.nanoTime() - stableNanos >= STUCK_INDEX_NANOS
                || clock.nanoTime() - workNanos < LOCK_NANOS
                        && tasks.stream()
                                .anyMatch(store -> store.work().isLockedOut()
                                        && context.failureOf(store.store().id()).isEmpty());
    }

    /** Returns the failure of a store as the reason why no room can be made; empty if this agent knows of none. */
    private String blameStore(boolean leader) throws FsException {
        Roster roster = Roster.readAll(context.volume());
        for (long store : context.stores().wanted(context.volume())) {
            // A failure on this host stops nothing while other agents do the work.
            boolean matters = leader
                    || roster.claiming(Role.archiving(store)).isEmpty()
                    || tasks.stream()
                            .anyMatch(own ->
                                    own.store().id() == store && !own.work().isPeers());
            String failure = failureOf(store);
            if (matters && !failure.isEmpty()) {
                blamedStore = store;
                blame = SpaceOffer.asObstacle(BLAME + context.stores().shown(store) + " cannot be used on "
                        + context.volume().hostName() + ": " + failure);
                return blame;
            }
        }
        return "";
    }

    private String failureOf(long store) throws FsException {
        SortedSet<String> clones = Roster.readAll(context.volume()).clones(store);
        return clones.isEmpty()
                ? context.failureOf(store)
                : clones.first() + " sees another copy of it; 'scoutfs status' says what to do";
    }

    /**
     * Returns why no room can be made although the stores work, or an empty string if this agent does not know. The
     * text stays the same as long as the cause does.
     */
    private String obstacle() throws FsException {
        ReleasePolicy policy = policy();
        if (policy.excess(context.volume().space(), pressure) == 0) {
            return "";
        }
        String lack = shortage.get();
        if (!lack.isEmpty()) {
            return lack;
        }
        long bytes = 0;
        long largest = 0;
        long largestBytes = 0;
        for (long ino : pressure.uses().keySet()) {
            long own = pressure.isWritten(ino) ? allocatedBytes(ino) : 0;
            bytes += own;
            largest = own > largestBytes ? ino : largest;
            largestBytes = Math.max(largestBytes, own);
        }
        if (2 * bytes >= context.volume().space().totalBytes()) {
            // The text names no path, because all users can read it in the troubles of a mount.
            return "the files that are being written, such as inode " + largest
                    + ", do not fit into the data device, and a file is released only when it is complete";
        }
        if (context.log().troubles().of(ArchiveTrouble.ARCHIVING).stream().anyMatch(ino -> ino != RuleBook.TROUBLE)) {
            return "some files cannot be archived, for example because a store is full, and no others can be released;"
                    + " 'scoutfs status' says why they fail";
        }
        return "the files on the data device are pinned, kept by a rule"
                + (policy.keepYields() || policy.keepSeconds() == 0 ? "" : " or by the setting 'keep'")
                + ", or cannot be archived; 'scoutfs archive state --explain FILE' says why a file stays";
    }

    /** Returns the bytes that a file occupies on the data device, including blocks allocated by fallocate. */
    private long allocatedBytes(long ino) throws FsException {
        try (VolumeFile file = context.volume().open(ino, Volume.Access.READ)) {
            return file.online(0, Long.MAX_VALUE & -VolumeFile.BLOCK).stream()
                    .mapToLong(range -> range.to() - range.from())
                    .sum();
        } catch (FsException e) {
            if (Volume.isGone(e)) {
                return 0;
            }
            throw e;
        }
    }
}
