package org.scoutfs.app.facts;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.Trend;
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
 */
public record StoreFacts(
        String path,
        @Nullable Owner owner,
        Fact<ArchiveProgress> progress,
        Fact<Comparison> comparison,
        Fact<DiskState> disk,
        Fact<VolumeArchive> volume)
        implements Row {
    /** The volume that lists a store, and its entry for it. */
    public record Owner(String mountPoint, KnownStore store) {}

    /** The progress of a retirement is shown with its age from then on. */
    private static final long STALE_SECONDS = 60;

    private static final String NOTHING = "nothing";

    /** With these the store may lack something although no file waits. */
    private static final Set<ArchiveTrouble> INCOMPLETE =
            Set.of(ArchiveTrouble.STORE, ArchiveTrouble.ARCHIVING, ArchiveTrouble.LOST, ArchiveTrouble.DAMAGED);

    /** Creates the facts of a store about which only some questions were asked. The others are null. */
    public StoreFacts(
            String path,
            @Nullable ArchiveProgress progress,
            @Nullable ArchiveBacklog backlog,
            @Nullable DiskState disk) {
        this(
                path,
                null,
                ifAsked(progress),
                ifAsked(backlog == null ? null : new Comparison(backlog, Map.of(), null, null)),
                ifAsked(disk),
                ifAsked(null));
    }

    private static <T> Fact<T> ifAsked(@Nullable T answer) {
        return answer == null ? Fact.unavailable("it was not examined") : new Fact.Known<>(answer);
    }

    /** Returns the name that its volume gives the store, or else its place. */
    public String name() {
        return owner == null ? path : owner.store.name();
    }

    /** Returns how problems name the store. */
    public String where() {
        return owner == null ? path : "store " + name() + " of " + owner.mountPoint;
    }

    /** Whether files are to be archived into the store; also if that is not known. */
    boolean isActive() {
        return owner == null || owner.store.state() == KnownStore.State.ACTIVE;
    }

    /** Whether the store is known to have all files of its volume. */
    boolean isComplete() {
        return NOTHING.equals(backlogText().orNull());
    }

    public Fact<ArchiveBacklog> backlog() {
        return comparison.flatMap(known ->
                known.backlog() == null ? Fact.unavailable(Stores.NO_VOLUME) : new Fact.Known<>(known.backlog()));
    }

    TapeProblems.@Nullable Losses losses() {
        Comparison known = comparison.orNull();
        return known == null ? null : known.losses();
    }

    /** Returns sentences that name the files with troubles, and other details; none unless details were asked for. */
    public List<String> details() {
        Comparison compared = comparison.orNull();
        ArchiveProgress known = progress.orNull();
        if (known == null || compared == null || compared.details() == null) {
            return List.of();
        }
        Set<String> texts = new LinkedHashSet<>(compared.details());
        for (AgentStatus agent : known.reports().current()) {
            agent.troubles()
                    .forEach(trouble -> trouble.first()
                            .forEach(text -> texts.add(trouble.kind().word() + ": " + text)));
            agent.coldFiles().forEach(file -> texts.add("in cold storage: " + file));
        }
        texts.add(known.reports().catalog().remark());
        texts.remove("");
        return List.copyOf(texts);
    }

    /** Returns the first question about the store that has failed or timed out; null if there is none. */
    public @Nullable Unanswered unanswered() {
        // A volume that has listed the store before has a warning of its own.
        return Stream.of(progress.cause(), comparison.cause(), disk.cause(), owner == null ? volume.cause() : null)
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
        return new StoreFacts(path, owner, progress.map(known -> known.with(trouble, text)), comparison, disk, volume);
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

    public Trend trend() {
        ArchiveProgress known = progress.orNull();
        return known == null ? Trend.NONE : known.trend();
    }

    /** Returns what the store held at the last report. */
    public Fact<Long> holdsBytes() {
        return progress.flatMap(known -> {
            Trend.Point last = known.trend().last();
            return last == null
                    ? Fact.unavailable("what it holds is known after the first upkeep, or 'scoutfs archive report'")
                    : new Fact.Known<>(last.holdsBytes());
        });
    }

    /** Returns null unless the store is known to grow, and to have an end. */
    public @Nullable Long daysUntilFull() {
        ArchiveStore.Space space = space().orNull();
        return space == null ? null : trend().daysUntilFull(Trend.Point::holdsBytes, space.roomBytes());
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
        return backlog().flatMap(known -> {
            if (known.files() > 0) {
                return new Fact.Known<>(
                        known.qualifier() + Counted.of(known.files(), "file") + ", " + Amounts.bytes(known.bytes()));
            }
            if (known.more()) {
                return Fact.unavailable("the agent has yet to check many changed files");
            }
            return progress.flatMap(
                    state -> Collections.disjoint(state.troubles().keySet(), INCOMPLETE) && TapeProblems.isWhole(state)
                            ? new Fact.Known<>(NOTHING)
                            : Fact.unavailable("no changed file waits, but the archive is not known to be whole"));
        });
    }

    /** What programs wait for that is in cold storage; empty if nothing is. */
    public String coldText(long nowSeconds) {
        ArchiveProgress known = progress.orNull();
        AgentStatus.Cold cold =
                known == null ? AgentStatus.Cold.NONE : known.reports().cold();
        if (cold.objects() == 0) {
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
        to.flag("archived", isComplete());
        if (hasTimedOut()) {
            to.flag("timed_out", true);
        }
        if (owner != null) {
            to.text("name", name());
            to.text("state", owner.store.state().word());
        }
        backlog().ifKnown(backlog -> {
            to.text("fsid", "%016x".formatted(backlog.fsid()));
            to.unsigned("backlog_files", backlog.files());
            to.unsigned("backlog_bytes", backlog.bytes());
            to.unsigned("backlog_oldest", backlog.oldestSeconds());
            if (backlog.more()) {
                to.flag("backlog_more", true);
            }
        });
        numbers(to);
        progress.map(ArchiveProgress::reports).ifKnown(reports -> {
            to.unsigned("catalog_time", reports.catalog().seconds());
            to.rows("agents", reports.current().stream().map(StoreFacts::agent).toList());
        });
        to.texts("files", details());
        hosts().flatMap(StoreHosts::reaching).ifKnown(hosts -> to.texts("reached_by", List.copyOf(hosts)));
        String retirement = retirementText(TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis()));
        if (!retirement.isEmpty()) {
            to.text("retirement", retirement);
        }
        Map<String, Fact<?>> facts = new TreeMap<>(Map.of(
                "archiving", progress,
                "backlog", backlog(),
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

    private void numbers(FieldSink to) {
        space().ifKnown(space -> {
            to.unsigned("size_bytes", space.sizeBytes());
            to.unsigned("room_bytes", space.roomBytes());
        });
        holdsBytes().ifKnown(bytes -> to.unsigned("holds_bytes", bytes));
        Optional.ofNullable(daysUntilFull()).ifPresent(days -> to.unsigned("days_until_full", days));
        verifiedSeconds().ifKnown(seconds -> to.unsigned("verified", seconds));
        progress.map(ArchiveProgress::pruned).ifKnown(pruned -> {
            PruneState.Condemned condemned = pruned.condemned();
            to.unsigned("pruned", pruned.doneSeconds());
            to.unsigned("condemned_states", condemned.states());
            to.unsigned("condemned_objects", condemned.copies());
            to.unsigned("condemned_bytes", condemned.bytes());
            to.unsigned("condemned_until", condemned.isEmpty() ? 0 : condemned.dueSeconds());
        });
    }

    private static Row agent(AgentStatus agent) {
        return to -> {
            to.text("host", agent.origin().host());
            to.unsigned("pid", agent.origin().pid());
            to.unsigned("time", agent.seconds());
            to.flag("archives", agent.archives());
            to.unsigned("sent_bytes_per_second", agent.rates().sent());
            to.unsigned("received_bytes_per_second", agent.rates().received());
            agent.counts().forEach(to::unsigned);
        };
    }
}
