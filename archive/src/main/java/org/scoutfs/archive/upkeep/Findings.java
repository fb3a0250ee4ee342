package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.space.MissingAgents;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.GivenSum;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.upkeep.Rows.Row;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Counts and reports what one verification finds in one store, and keeps the notes and marks of damage. Damage is noted
 * when it is found, and ends when all copies of its inode were found sound or were replaced. Not thread-safe.
 */
public final class Findings implements Fill.Outcomes, AutoCloseable {
    /** How long a repair waits while nothing arrives from tape. A cartridge is then probably on a shelf. */
    private static final long TAPE_HOURS = 2;

    private static final VerifyState.Round ONE_DAMAGED = new VerifyState.Round(0, 0, 0, 0, 1);

    private final ArchiveContext context;
    private final Volume volume;
    private final ArchiveStore store;
    private final AgentLog log;
    private final boolean repair;
    private final boolean writes;
    private final MissingAgents agents;

    /** The inodes that had notes when the verification began. */
    private final Set<Long> noted;

    /** The inodes that have a note or a mark. */
    private final InodeSet suspects = new InodeSet();

    /** The inodes with a copy that stays damaged, or that a suspect one was not read. */
    private final InodeSet unsound = new InodeSet();

    /** The copies to repair. */
    final Rows damaged;

    private final List<Row> unrepaired = new ArrayList<>();

    private Excuse excuse = _ -> false;

    /** The counts of all copies, and of those that no file has as its present contents. */
    private VerifyState.Round counts;

    private VerifyState.Round earlier = new VerifyState.Round(0);

    /** The size of the present copies that were read. */
    private long sizeBytes;

    private long repaired;
    private long unarchived;
    private long excluded;
    private long wrongSums;
    private long contradictions;
    private long rewritten;
    private long suspectMedia;
    private long damagedStates;
    private long arrivedNanos;

    /** Says whether a store no longer has to have a copy. */
    @FunctionalInterface
    interface Excuse {
        boolean covers(Want want) throws FsException, IOException;
    }

    Findings(ArchiveContext context, ArchiveStore store, Wants wants, boolean repair) throws IOException {
        this.context = context;
        this.volume = context.volume();
        this.store = store;
        this.log = context.log();
        this.repair = repair;
        this.writes = Ownership.isOwner(volume, store);
        this.agents = new MissingAgents(context.clock());
        this.noted = writes ? store.damage().inos() : Set.of();
        noted.stream().filter(DamageNotes::isOfFile).forEach(suspects::add);
        this.damaged = new Rows(wants);
        this.counts = new VerifyState.Round(context.nowSeconds());
    }

    Set<Long> noted() {
        return noted;
    }

    boolean hadDamage(long ino) {
        return suspects.contains(ino);
    }

    /** Returns the inodes that have had damage so far. */
    InodeSet suspects() {
        InodeSet copy = new InodeSet();
        suspectInos().forEach(copy::add);
        return copy;
    }

    private LongStream suspectInos() {
        return LongStream.iterate(suspects.next(0), ino -> ino != 0, ino -> ino == -1 ? 0 : suspects.next(ino + 1));
    }

    void excuse(Excuse other) {
        excuse = other;
    }

    /** Examines what the records of files show without any copy being read. */
    void examine(List<FileFacts> files, FileStatuses statuses) throws FsException {
        List<Long> lacking = new ArrayList<>();
        for (FileFacts file : files) {
            FileStatus status = FileStatus.seenByUser(file);
            ArchiveRecord own = status.current(store);
            if (DamagedCopies.hasMark(file, store)) {
                suspects.add(file.ino());
            }
            if (own != null) {
                compareGivenSum(file, own);
                compareWithFirstCopy(file, own);
            } else if (status.hasContents()
                    && status.offlineCopies().stream().noneMatch(record -> record.store() == store.id())) {
                lacking.add(file.ino());
            }
        }
        for (FileStatus file : statuses.read(lacking)) {
            if (file.state().offline() > 0 && file.offlineCopies().stream().noneMatch(this::isInUse)) {
                counts = counts.plus(ONE_DAMAGED);
                log.problem(
                        volume.name(file.ino()) + ": it is released, and no store in use has a record of its contents");
            } else if (Exclusion.isMarked(file.facts(), store.id())
                    || !file.rule().includes(store.id())) {
                excluded++;
            } else {
                unarchived++;
            }
        }
    }

    /** Returns whether the store of a record is in use, or its heir is. */
    private boolean isInUse(ArchiveRecord record) {
        ArchiveSettings settings = context.stores().settings();
        KnownStore known = settings.store(record.store());
        KnownStore holder =
                known != null && known.state() == KnownStore.State.RETIRED ? settings.store(known.heir()) : known;
        return holder == null || holder.state().isUsable() || context.stores().store(record.store()) != null;
    }

    /** Counts a file whose records cannot be read. */
    void unreadable() {
        counts = counts.plus(ONE_DAMAGED);
    }

    private void count(Row row, VerifyState.Round more) {
        counts = counts.plus(more);
        earlier = row.want().isPresent() ? earlier : earlier.plus(more);
    }

    /** Compares the sum that a record has just got with the one that a user has given. */
    void compareGivenSum(ArchiveRecord record) throws FsException {
        for (FileFacts file : volume.indexes().facts(List.of(record.object().ino()), false, (_, _) -> {})) {
            compareGivenSum(file, record);
        }
    }

    private void compareGivenSum(FileFacts file, ArchiveRecord record) {
        String given = file.attribute(FileFacts.GIVEN_SUM);
        if (GivenSum.differs(given, record)) {
            wrongSums++;
            log.problem(volume.name(file.ino()) + ": " + GivenSum.whyRejected(GivenSum.of(given), record.sha256()));
        }
    }

    /**
     * A copy whose sum differs from that of an older copy of its version was made of bytes that had decayed on disk.
     */
    private void compareWithFirstCopy(FileFacts file, ArchiveRecord own) {
        ArchiveRecord.copies(file).stream()
                .filter(other -> own.contradicts(other) && other.archivedSeconds() <= own.archivedSeconds())
                .findFirst()
                .ifPresent(first -> {
                    contradictions++;
                    unsound.add(file.ino());
                    String text = volume.name(file.ino()) + ": its copy in " + store.location() + " has the SHA-256 "
                            + own.sha256()
                            + ", but the first copy of that version, in "
                            + context.stores().shown(first.store()) + ", has " + first.sha256()
                            + "; get the file from that store with 'scoutfs archive undelete --store STORE --only FILE"
                            + " --into DIR', and replace it";
                    log.problem(text);
                    if (writes) {
                        DamagedCopies.noteOther(
                                volume, store, new DamageNotes.Note(file.ino(), DamagedCopies.NO_PLACE, text));
                    }
                });
    }

    /** @param dataBytes the size of the copy without holes */
    void sound(Row row, long dataBytes) {
        count(row, new VerifyState.Round(0, 1, dataBytes, 0, 0));
        sizeBytes += row.want().isPresent() ? row.record().size() : 0;
        log.progress(() ->
                "verified " + Counted.of(counts.copies(), "object") + ", " + ByteSizes.humanSpaced(counts.bytes()));
        if (writes
                && row.want().isPresent()
                && row.record().store() == store.id()
                && hadDamage(row.want().ino())) {
            try {
                // The file may rely on this copy again, whatever its earlier ones turn out to be.
                DamagedCopies.keepForStates(volume, store, row.want().ino());
            } catch (IOException e) {
                // The failure shows again when the notes are cleared.
            }
        }
    }

    /** @param changed null unless the server reports another checksum, as after a move to another bucket */
    void compared(Row row, @Nullable ObjectException changed) {
        if (changed == null) {
            count(row, new VerifyState.Round(0, 0, 0, 1, 0));
        } else if (rewritten++ == 0) {
            log.plain(String.valueOf(changed.getMessage()));
        }
        if (!store.layout().needsDrives()) {
            unsound.add(row.want().ino());
        }
    }

    void onSuspectMedium() {
        suspectMedia++;
    }

    /** A repair has already replaced the segment. The copies whose rows it has lost are reported one by one. */
    void damagedTable(String segment) {
        if (repair) {
            repaired++;
            log.plain("the table is damaged in " + segment + "; made anew");
        } else {
            counts = counts.plus(ONE_DAMAGED);
            log.problem("the table is damaged in " + segment);
        }
    }

    void damagedStates(long count) {
        damagedStates += count;
    }

    /** Notes a copy that is missing or damaged, unless nothing wants it any more. */
    void damaged(Row row) throws FsException, IOException {
        if (row.want().state() == null ? isReplaced(row.record()) : excuse.covers(row.want())) {
            unsound.add(row.want().ino());
            return;
        }
        count(row, ONE_DAMAGED);
        suspects.add(row.want().ino());
        note(row);
        arrivedNanos = context.clock().nanoTime();
        if (store.layout().needsDrives()) {
            report(row, "; copies on tape are made anew by 'scoutfs tape repack'");
        } else if (repair) {
            damaged.add(row);
        } else {
            report(row, "");
        }
    }

    /**
     * Returns whether a file is gone or has lost a record since it was read, so that prune may have removed the copy.
     */
    private boolean isReplaced(ArchiveRecord record) throws FsException {
        List<FsException> failures = new ArrayList<>();
        return volume.indexes().facts(List.of(record.object().ino()), false, (_, why) -> failures.add(why)).stream()
                        .flatMap(file -> ArchiveRecord.valid(file).keySet().stream())
                        .noneMatch(now ->
                                now.store() == record.store() && now.location().equals(record.location()))
                && failures.isEmpty();
    }

    private void note(Row row) {
        ArchiveRecord record = row.record();
        if (writes && record.store() == store.id() && row.want().isPresent()) {
            DamagedCopies.note(volume, store, record, new DamagedObjectException(row.failure()));
        } else if (writes) {
            DamagedCopies.noteOther(
                    volume,
                    store,
                    new DamageNotes.Note(row.want().ino(), record.location().toString(), describe(row)));
        }
    }

    private void report(Row row, String end) {
        unsound.add(row.want().ino());
        log.problem(describe(row) + end);
    }

    private String describe(Row row) {
        CatalogState state = row.want().state();
        long ino = row.want().ino();
        // In another history, the inode number may have belonged to another file.
        return (state == null
                        ? volume.name(ino)
                        : "inode " + Long.toUnsignedString(ino) + ", as the state of "
                                + LocalTimes.text(state.unixSeconds()) + " has it")
                + ": " + row.failure();
    }

    @Override
    public void filled(Row row, boolean written) {
        repaired++;
        count(row, new VerifyState.Round(0, 0, 0, 0, -1));
        if (row.want().state() == null) {
            context.journal()
                    .note(
                            Event.Kind.REPAIR,
                            Event.NOBODY,
                            row.want().ino(),
                            store.id(),
                            row.record().size());
        } else {
            // In another history, the inode number may belong to another file.
            String detail = "an earlier version of inode "
                    + Long.toUnsignedString(row.want().ino());
            context.journal().note(Event.Kind.REPAIR, store.id(), row.record().size(), detail);
        }
        arrivedNanos = context.clock().nanoTime();
        log.plain(describe(row) + (written ? "; made anew" : "; found in another object"));
    }

    @Override
    public void failed(Row row, IOException why) {
        report(row, "; not made anew: " + Reason.of(why));
        if (unrepaired.size() < DamageNotes.MAX_NOTES) {
            unrepaired.add(row);
        }
    }

    @Override
    public String whyNotWait(UnloadedException where) throws IOException {
        String requested = "it was requested from " + where.medium() + ", but ";
        if (agents.isMissing(Objects.requireNonNull(context.stores().store(where.store())))) {
            return requested + "no agent runs on the host with the drives; start it, and repeat this command";
        }
        return context.clock().nanoTime() - arrivedNanos < TimeUnit.HOURS.toNanos(TAPE_HOURS)
                ? ""
                : requested + "no file has arrived for " + TAPE_HOURS
                        + " hours; see 'scoutfs status', and repeat this command";
    }

    /**
     * Removes the notes and marks that no longer hold.
     *
     * @param verified selects the inodes whose copies were read
     * @param readPast whether those that the states need were among them
     */
    void clearNotes(LongPredicate verified, boolean readPast) throws IOException {
        for (long ino : writes ? suspectInos().toArray() : new long[0]) {
            if (verified.test(ino) && !unsound.contains(ino) && (readPast || !noted.contains(ino))) {
                DamagedCopies.clear(volume, store, ino);
            }
        }
        // The number of notes is limited, so those of the repaired copies may have left no room for these.
        if (repaired + unrepaired.size() > DamageNotes.MAX_NOTES) {
            unrepaired.forEach(this::note);
        }
    }

    /** Returns what was found so far. The catalog is not included. */
    public VerifyState.Round counts() {
        return counts;
    }

    /** Returns whether a copy was missing or damaged, even if it was repaired since. */
    boolean hasFoundDamage() {
        return counts.damaged() + repaired > 0;
    }

    /** Returns the number of copies and states that are damaged or missing. */
    public long damaged() {
        return counts.damaged() + damagedStates + contradictions;
    }

    /** Returns the number of files whose given sum differs from that of their copy. */
    public long wrongSums() {
        return wrongSums;
    }

    /** Returns the number of files that wait for an agent to copy them into the store. */
    public long unarchived() {
        return unarchived;
    }

    /** Returns whether something was found damaged that a run with a repair would try to replace. */
    public boolean mayRepairHelp() {
        return !repair && (damagedStates > 0 || !store.layout().needsDrives() && counts.damaged() > 0);
    }

    public String summary() {
        return "verified " + (counts.copies() - earlier.copies()) + " objects, " + sizeBytes
                + " bytes; damaged or missing "
                + counts.damaged()
                + "; not archived at their present version " + unarchived
                + (repair ? "; made anew " + repaired : "")
                + some("; left out by a rule ", excluded)
                + some(
                        store.layout().needsDrives()
                                ? "; on tape, compared with the indexes "
                                : "; cold, compared by checksum ",
                        counts.cold() - earlier.cold())
                + some(", on suspect cartridges ", suspectMedia)
                + some("; with a wrong given sum ", wrongSums)
                + some("; different from their first copy ", contradictions)
                + some("; damaged states of the catalog ", damagedStates)
                + some("; rewritten, not verified ", rewritten)
                + (earlier.equals(new VerifyState.Round(0))
                        ? ""
                        : "; copies that only earlier states need: sound " + earlier.copies() + ", damaged "
                                + earlier.damaged() + some(", cold ", earlier.cold()));
    }

    private static String some(String words, long count) {
        return count == 0 ? "" : words + count;
    }

    @Override
    public void close() throws IOException {
        damaged.close();
    }
}
