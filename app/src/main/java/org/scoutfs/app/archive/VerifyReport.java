package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.report.AgentTroubles;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.ReadTimes;
import org.scoutfs.archive.store.VerifyRound;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.store.VerifyState.Part;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.UnreadCartridges;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.archive.tape.status.TapeCopy;
import org.scoutfs.archive.verify.ScheduledVerification;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Builds the output of {@code scoutfs archive verify --report} for one store. It reads no contents, and changes
 * nothing.
 */
final class VerifyReport {
    /** The maximum number of files that are searched for the next one that has a copy. */
    private static final int MAX_NEXT_FILES = 1000;

    private final Volume volume;
    private final ArchiveStore store;
    private final boolean json;
    private final ReadTimes times;
    private final SortedSet<Long> damaged;

    /** @param json if true, times are shown as Unix times, with 0 for never */
    VerifyReport(Volume volume, ArchiveStore store, boolean json) throws IOException {
        this.volume = volume;
        this.store = store;
        this.json = json;
        this.times = new ReadTimes(store.storage());
        this.damaged = store.damage().inos();
    }

    NamedValues ofStore(long nowSeconds) throws FsException, IOException {
        VerifyState state = ScheduledVerification.saved(store);
        NamedValues values = new NamedValues(NamedValues.Style.COLON).text("store", store.location());
        boolean scheduled = state != null && state.maxAgeSeconds() > 0;
        values.flag("scheduled", scheduled);
        if (!scheduled) {
            values.text(
                    "advice",
                    "no timer verifies this store, or none with --max-age: enable scoutfs-verify@MOUNT.timer");
        }
        if (state != null) {
            String problem = state.problem(nowSeconds);
            if (problem.isEmpty()) {
                problem = store.layout().unreadMedia(state.maxAgeSeconds(), nowSeconds);
            }
            if (!problem.isEmpty()) {
                values.text("problem", problem);
            }
            addRounds(values, state);
        }
        if (TapeStores.isTapeStore(store)) {
            addOldestCartridge(values);
        }
        values.unsigned("damaged_files", damaged.size());
        int named = 0;
        for (long ino : damaged.stream().limit(AgentTroubles.MAX_NAMED).toList()) {
            DamageNotes.Note note = store.damage().get(ino);
            if (note != null) {
                values.text("damaged_file_" + ++named, note.text());
            }
        }
        return values;
    }

    private void addOldestCartridge(NamedValues values) throws IOException {
        List<CartridgeRecord> cartridges = UnreadCartridges.since(TapeStores.data(store), Long.MAX_VALUE);
        if (!cartridges.isEmpty()) {
            values.text("oldest_cartridge", cartridges.getFirst().barcode());
            time(values, "oldest_cartridge_last_read", cartridges.getFirst().verifiedSeconds());
        }
    }

    private void addRounds(NamedValues values, VerifyState state) throws FsException, IOException {
        VerifyRound reading = state.round(Part.READING);
        VerifyRound complete = state.round(Part.READ);
        VerifyRound searched = state.round(Part.SEARCHED);
        add(values, "last_run", state.round(Part.RUN));
        if (reading != null) {
            add(values, "round", reading);
            if (complete != null && files(complete) > 0) {
                // The percentage is an estimate, based on the size of the previous round.
                values.unsigned("round_percent", Math.min(99, 100 * files(reading) / files(complete)));
            }
        }
        add(values, "complete_round", complete);
        time(values, "complete_search_began", searched == null ? 0 : searched.beganSeconds());
        if (searched != null) {
            values.unsigned("complete_search_missing", searched.counts().damaged());
        }
        addOldest(values, reading == null ? ChangeIndex.START : reading.next());
    }

    private void add(NamedValues values, String name, @Nullable VerifyRound round) {
        time(values, name + "_began", round == null ? 0 : round.beganSeconds());
        if (round != null) {
            VerifyRound.Counts counts = round.counts();
            values.unsigned(name + "_copies", counts.copies())
                    .unsigned(name + "_bytes", counts.bytes())
                    .unsigned(name + "_cold", counts.cold())
                    .unsigned(name + "_damaged", counts.damaged())
                    .unsigned(name + "_wrong_sums", counts.wrongSums());
        }
    }

    private static long files(VerifyRound round) {
        return round.counts().copies() + round.counts().cold() + round.counts().damaged();
    }

    /**
     * Adds to the report the file whose copy has gone unread longest, which is the next one that scheduled verification
     * will read.
     */
    private void addOldest(NamedValues values, SeqEntry next) throws FsException, IOException {
        for (long ino : new ChangeIndex(volume, next, MAX_NEXT_FILES).nextInos()) {
            ArchiveRecord record = record(ino);
            if (record != null) {
                values.text("oldest_unread", volume.name(ino));
                time(values, "oldest_unread_last_read", times(record).readSeconds());
                return;
            }
        }
    }

    NamedValues ofFile(Path path, long ino) throws FsException, IOException {
        ArchiveRecord record = record(ino);
        ReadTimes.Times when = record == null ? ReadTimes.Times.NEVER : times(record);
        DamageNotes.Note note = damaged.contains(ino) ? store.damage().get(ino) : null;
        TapeCopy onTape =
                record != null && TapeStores.isTapeStore(store) ? TapeCopy.of(store, record.location()) : null;
        boolean isDamaged = record != null
                        && note != null
                        && note.place().equals(record.location().toString())
                || onTape != null && onTape.isMissing();
        String text = record == null
                ? "no copy"
                : (isDamaged ? "damaged; " : "")
                        + (onTape == null ? "" : onTape.text() + "; ")
                        + (when.readSeconds() == 0 ? "never read" : "read " + text(when.readSeconds()))
                        + (when.comparedSeconds() > when.readSeconds()
                                ? "; cold, checksum compared " + text(when.comparedSeconds())
                                : "");
        return NamedValues.shownAs(ShownText.of(NameText.of(path) + ": " + store.location() + ": " + text) + "\n")
                .text("path", NameText.of(path))
                .text("store", store.location())
                .flag("copy", record != null)
                .flag("damaged", isDamaged)
                .unsigned("last_read", when.readSeconds())
                .unsigned("last_compared", when.comparedSeconds());
    }

    /**
     * Returns when a copy was last verified. A repaired copy has the digest of the one that it replaces, so times from
     * before it was written are ignored.
     */
    private ReadTimes.Times times(ArchiveRecord record) throws IOException {
        if (TapeStores.isTapeStore(store)) {
            return new ReadTimes.Times(TapeCopy.of(store, record.location()).verifiedSeconds(), 0);
        }
        return times.of(record.location()).since(record.archivedSeconds());
    }

    /** Returns a file's record for the store; null if the file is gone, or the store lacks its current contents. */
    private @Nullable ArchiveRecord record(long ino) throws FsException {
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            VolumeFile.State state = file.state();
            return record != null
                            && (record.covers(state)
                                    || state.offline() > 0
                                            && record.version()
                                                    == OfflineContents.of(ino, file, state, List.of(store))
                                                            .version())
                    ? record
                    : null;
        } catch (FsException e) {
            if (Volume.isGone(e)) {
                return null;
            }
            throw e;
        }
    }

    private void time(NamedValues values, String name, long seconds) {
        if (json) {
            values.unsigned(name, seconds);
        } else {
            values.text(name, seconds == 0 ? "never" : text(seconds));
        }
    }

    private static String text(long seconds) {
        return Instant.ofEpochSecond(Math.min(seconds, Instant.MAX.getEpochSecond()))
                .toString();
    }
}
