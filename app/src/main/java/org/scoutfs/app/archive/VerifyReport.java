package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.TapeCopy;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.archive.tape.UnreadCartridges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * Builds the output of {@code scoutfs archive verify --report} for one store. It reads no contents, and changes
 * nothing.
 */
final class VerifyReport {
    private final Volume volume;
    private final ArchiveStore store;
    private final boolean json;
    private final @Nullable VerifyState state;
    private final SortedSet<Long> damaged;

    /** @param json if true, times are shown as Unix times, with 0 for never */
    VerifyReport(Volume volume, ArchiveStore store, boolean json) throws IOException {
        this.volume = volume;
        this.store = store;
        this.json = json;
        this.state = VerifyState.read(store.storage());
        this.damaged = store.damage().inos();
    }

    NamedValues ofStore(HostClock clock) throws IOException {
        NamedValues values = new NamedValues(NamedValues.Style.COLON).text("store", store.location());
        ArchiveProgress progress = ArchiveProgress.of(store, clock);
        String problem = progress.troubles().get(ArchiveTrouble.UNVERIFIED);
        if (problem != null) {
            values.text("problem", problem);
        }
        if (state != null) {
            addRounds(values, state);
        }
        time(values, "last_prune", progress.pruned().doneSeconds());
        if (TapeStores.isTapeStore(store)) {
            addOldestCartridge(values);
        }
        addDamage(values, store, damaged);
        return values;
    }

    /** Adds the number of a store's notes of damage, and the texts of the first ones. */
    static void addDamage(NamedValues values, ArchiveStore store, SortedSet<Long> inos) throws IOException {
        values.unsigned("damaged_files", inos.size());
        int named = 0;
        for (long ino : inos.stream().limit(AgentTroubles.MAX_NAMED).toList()) {
            DamageNotes.Note note = store.damage().get(ino);
            if (note != null) {
                values.text("damaged_file_" + ++named, note.text());
            }
        }
    }

    private void addOldestCartridge(NamedValues values) throws IOException {
        List<CartridgeRecord> cartridges = UnreadCartridges.since(TapeStores.data(store), Long.MAX_VALUE);
        if (!cartridges.isEmpty()) {
            values.text("oldest_cartridge", cartridges.getFirst().barcode());
            time(values, "oldest_cartridge_last_read", cartridges.getFirst().verifiedSeconds());
        }
    }

    private void addRounds(NamedValues values, VerifyState verified) {
        VerifyState.Round reading = verified.reading();
        add(values, "last_run", verified.run());
        if (reading != null) {
            add(values, "round", reading);
            long allBytes = Math.max(1, verified.pace().allBytes());
            values.unsigned("round_percent", Math.min(99, 100 * reading.bytes() / allBytes));
        }
        add(values, "complete_round", verified.complete());
    }

    private void add(NamedValues values, String name, VerifyState.@Nullable Round round) {
        time(values, name + "_began", round == null ? 0 : round.beganSeconds());
        if (round != null) {
            values.unsigned(name + "_copies", round.copies())
                    .unsigned(name + "_bytes", round.bytes())
                    .unsigned(name + "_cold", round.cold())
                    .unsigned(name + "_damaged", round.damaged());
        }
    }

    NamedValues ofFile(Path path, long ino) throws FsException, IOException {
        ArchiveRecord record = record(ino);
        DamageNotes.Note note = damaged.contains(ino) ? store.damage().get(ino) : null;
        TapeCopy onTape =
                record != null && TapeStores.isTapeStore(store) ? TapeCopy.of(store, record.location()) : null;
        boolean isDamaged = record != null
                        && note != null
                        && note.place().equals(record.location().toString())
                || onTape != null && onTape.isMissing();
        // Each round verifies the copies that are older than it.
        VerifyState.Round round = state == null ? null : state.complete();
        long verified = onTape != null
                ? onTape.verifiedSeconds()
                : record != null && round != null && record.archivedSeconds() <= round.beganSeconds()
                        ? round.beganSeconds()
                        : 0;
        String text = record == null
                ? "no copy"
                : (isDamaged ? "damaged; " : "")
                        + (onTape == null ? "" : onTape.text() + "; ")
                        + (verified == 0 ? "not verified yet" : "verified " + text(verified));
        return NamedValues.shownAs(ShownText.of(NameText.of(path) + ": " + store.location() + ": " + text) + "\n")
                .text("path", NameText.of(path))
                .text("store", store.location())
                .flag("copy", record != null)
                .flag("damaged", isDamaged)
                .unsigned("last_verified", verified);
    }

    /** Returns a file's record for the store; null if the file is gone, or the store lacks its current contents. */
    private @Nullable ArchiveRecord record(long ino) throws FsException {
        return volume.indexes().facts(List.of(ino), false, VolumeIndexes.Failed.THROW).stream()
                .map(FileStatus::seenByUser)
                .flatMap(file -> Stream.concat(Stream.ofNullable(file.current(store)), file.offlineCopies().stream()))
                .filter(record -> record.store() == store.id())
                .findFirst()
                .orElse(null);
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
