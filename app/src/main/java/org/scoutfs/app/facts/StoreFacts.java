package org.scoutfs.app.facts;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.archive.agent.FormerOwners;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.tape.TapeProgress;
import org.scoutfs.archive.upkeep.StoreMarks;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.system.HostName;
import org.scoutfs.error.Counted;

/**
 * An archive store as this host sees it.
 *
 * @param path its place without options; users' text
 * @param owner null if no volume of this host is known to list the store
 * @param disk the data device of its volume
 * @param volume what its volume knows of the archive
 * @param formerOwners the volumes of this host that have had the store, by fsid
 */
public record StoreFacts(
        String path,
        @Nullable Owner owner,
        Fact<ArchiveProgress> progress,
        Fact<ArchiveBacklog> backlog,
        Fact<DiskState> disk,
        Fact<VolumeArchive> volume,
        Fact<Map<Long, FormerOwners.Finding>> formerOwners)
        implements Row {
    /** The volume that lists a store, and its entry for it. */
    public record Owner(String mountPoint, KnownStore store) {}

    /** The progress of a retirement is shown with its age from then on. */
    private static final long STALE_SECONDS = 60;

    /** With these the store may lack something although no file waits. */
    private static final Set<ArchiveTrouble> INCOMPLETE =
            Set.of(ArchiveTrouble.STORE, ArchiveTrouble.ARCHIVING, ArchiveTrouble.LOST, ArchiveTrouble.DAMAGED);

    /** Creates the facts of a store about which only some questions were asked. The others are null. */
    public StoreFacts(
            String path,
            @Nullable ArchiveProgress progress,
            @Nullable ArchiveBacklog backlog,
            @Nullable DiskState disk) {
        this(path, null, ifAsked(progress), ifAsked(backlog), ifAsked(disk), ifAsked(null), ifAsked(null));
    }

    private static <T> Fact<T> ifAsked(@Nullable T answer) {
        return answer == null ? Fact.unavailable("it was not examined") : new Fact.Known<>(answer);
    }

    /** Returns the name that its volume gives the store, or else its place. */
    public String name() {
        return owner == null ? path : owner.store.name();
    }

    /** Returns the first question about the store that has failed or timed out; null if there is none. */
    public @Nullable Unanswered unanswered() {
        // A volume that has listed the store before has a warning of its own.
        return Stream.of(
                        progress.cause(),
                        backlog.cause(),
                        formerOwners.cause(),
                        disk.cause(),
                        owner == null ? volume.cause() : null)
                .filter(cause -> cause != null && cause.kind() != Unanswered.Kind.UNAVAILABLE)
                .findFirst()
                .orElse(null);
    }

    private boolean isUnansweredBy(Unanswered.Kind kind) {
        Unanswered unanswered = unanswered();
        return unanswered != null && unanswered.kind() == kind;
    }

    /** Whether something about the store is unknown only because an answer did not come in time. */
    public boolean hasTimedOut() {
        return isUnansweredBy(Unanswered.Kind.TIMEOUT);
    }

    /** Whether this host sees a clone or a replica in the place of the store. */
    public boolean isOtherCopy() {
        return isUnansweredBy(Unanswered.Kind.OTHER_COPY);
    }

    /** Whether nobody archives though somebody should; also if that cannot be found out. */
    public boolean isStopped() {
        ArchiveProgress known = progress.orNull();
        return known == null || known.agent() == ArchiveProgress.Agent.MISSING;
    }

    StoreFacts with(ArchiveTrouble trouble, String text) {
        return new StoreFacts(
                path, owner, progress.map(known -> known.with(trouble, text)), backlog, disk, volume, formerOwners);
    }

    private Fact<Long> id() {
        return owner == null ? progress.map(ArchiveProgress::store) : new Fact.Known<>(owner.store.id());
    }

    public Fact<StoreHosts> hosts() {
        return volume.flatMap(archive -> id().map(id -> new StoreHosts(archive.roster(), id)));
    }

    /**
     * Returns the hosts that are known to have a fault with the store. This host is among them without an agent, too.
     */
    public SortedMap<String, StoreHosts.Fault> faults() {
        SortedMap<String, StoreHosts.Fault> faults = new TreeMap<>();
        hosts().ifKnown(hosts -> faults.putAll(hosts.faults()));
        if (isOtherCopy()) {
            faults.putIfAbsent(HostName.now(), StoreHosts.Fault.REPLICA);
        }
        return faults;
    }

    public Fact<ArchiveStore.Space> space() {
        return progress.flatMap(known -> {
            ArchiveStore.Space space = known.space();
            return space == null
                    ? Fact.unavailable("its storage does not report how much room it has")
                    : new Fact.Known<>(space);
        });
    }

    /** Returns the Unix time at which the last complete verification began; 0 if there was none. */
    public Fact<Long> verifiedSeconds() {
        return progress.flatMap(known -> {
            if (TapeProgress.of(known) != null) {
                return Fact.unavailable("'scoutfs tape status' shows when each cartridge was verified");
            }
            VerifyState.Round round = lastRound(known);
            return new Fact.Known<>(round == null ? 0 : round.beganSeconds());
        });
    }

    static VerifyState.@Nullable Round lastRound(ArchiveProgress progress) {
        VerifyState verification = progress.verification();
        return verification == null ? null : verification.complete();
    }

    /** Says how far the retirement of the store has come; empty unless it is retiring. */
    public String retirementText(long nowSeconds) {
        VolumeArchive archive = volume.orNull();
        if (owner == null || archive == null || owner.store.state() != KnownStore.State.RETIRING) {
            return "";
        }
        KnownStore heir = archive.settings().store(owner.store.heir());
        StoreMarks marks = archive.marksOf(owner.store.id());
        long age = nowSeconds - marks.retirementSeconds();
        String step = marks.retirement().isEmpty()
                ? "'scoutfs archive store retire' is not running; run it to finish"
                : marks.retirement() + (age < STALE_SECONDS ? "" : ", as of " + Amounts.longDuration(age) + " ago");
        return "retiring" + (heir == null ? "" : " into " + heir.name()) + " for "
                + Amounts.longDuration(nowSeconds - owner.store.sinceSeconds()) + "; " + step;
    }

    /** Says what the store lacks. That is "nothing" only if it is known to have all files of its volume. */
    public Fact<String> backlogText() {
        return backlog.flatMap(known -> {
            if (known.files() > 0) {
                return new Fact.Known<>(
                        known.qualifier() + Counted.of(known.files(), "file") + ", " + Amounts.bytes(known.bytes()));
            }
            if (known.more()) {
                return Fact.unavailable("the agent has yet to check many changed files");
            }
            return progress.flatMap(
                    state -> Collections.disjoint(state.troubles().keySet(), INCOMPLETE) && TapeProblems.isWhole(state)
                            ? new Fact.Known<>("nothing")
                            : Fact.unavailable("no changed file waits, but the archive is not known to be whole"));
        });
    }

    /** What programs wait for that is in cold storage; empty if nothing is. */
    public String coldText(long nowSeconds) {
        ArchiveProgress known = progress.orNull();
        ArchiveProgress.Cold cold = known == null ? null : known.cold();
        if (cold == null) {
            return "";
        }
        String since = Amounts.longDuration(nowSeconds - cold.sinceSeconds());
        String until = Amounts.longDuration(cold.aboutSeconds() - nowSeconds);
        return Counted.of(cold.objects(), "object") + " to come from cold storage"
                + (cold.sinceSeconds() <= 0 ? "" : ", the first asked for " + since + " ago")
                + (cold.aboutSeconds() <= nowSeconds ? "" : ", all in about " + until);
    }

    /** Says what the last prune has condemned; empty if that is nothing. */
    public String condemnedText() {
        ArchiveProgress known = progress.orNull();
        PruneState.Condemned condemned = (known == null ? PruneState.NONE : known.pruned()).condemned();
        return condemned.isEmpty()
                ? ""
                : "prune has condemned " + condemned.text() + "; a prune after "
                        + LocalTimes.text(condemned.dueSeconds()) + " begins to delete them";
    }

    @Override
    public void fields(FieldSink to) {
        to.text("store", path);
        to.flag("archiving", !isStopped());
        if (hasTimedOut()) {
            to.flag("timed_out", true);
        }
        if (owner != null) {
            to.text("name", name());
            to.text("state", owner.store.state().word());
        }
        backlog.ifKnown(backlog -> {
            to.text("fsid", "%016x".formatted(backlog.fsid()));
            to.unsigned("backlog_files", backlog.files());
            to.unsigned("backlog_bytes", backlog.bytes());
            to.unsigned("backlog_oldest", backlog.oldestSeconds());
            if (backlog.more()) {
                to.flag("backlog_more", true);
            }
        });
        numbers().forEach(to::unsigned);
        hosts().flatMap(StoreHosts::reaching).ifKnown(hosts -> to.texts("reached_by", List.copyOf(hosts)));
        String retirement = retirementText(TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis()));
        if (!retirement.isEmpty()) {
            to.text("retirement", retirement);
        }
        Map<String, Fact<?>> facts = new TreeMap<>(Map.of(
                "archiving", progress,
                "backlog", backlog,
                "space", space(),
                "verified", verifiedSeconds(),
                "reached_by", hosts().flatMap(StoreHosts::reaching)));
        facts.forEach((name, fact) -> {
            Unanswered cause = fact.cause();
            if (cause != null) {
                to.text(name + "_unknown", cause.text());
            }
        });
    }

    /** Returns size, room and the results of the upkeep as far as they are known, by their names for programs. */
    public Map<String, Long> numbers() {
        Map<String, Long> numbers = new LinkedHashMap<>();
        space().ifKnown(space -> {
            numbers.put("size_bytes", space.sizeBytes());
            numbers.put("room_bytes", space.roomBytes());
        });
        verifiedSeconds().ifKnown(seconds -> numbers.put("verified", seconds));
        progress.map(ArchiveProgress::pruned).ifKnown(pruned -> {
            PruneState.Condemned condemned = pruned.condemned();
            numbers.put("pruned", pruned.doneSeconds());
            numbers.put("condemned_states", condemned.states());
            numbers.put("condemned_objects", condemned.copies());
            numbers.put("condemned_bytes", condemned.bytes());
            numbers.put("condemned_until", condemned.isEmpty() ? 0 : condemned.dueSeconds());
        });
        return numbers;
    }
}
