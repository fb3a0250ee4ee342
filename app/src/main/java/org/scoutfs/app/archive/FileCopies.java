package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.scoutfs.app.usercommands.FileState;
import org.scoutfs.app.usercommands.UserReport;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.tape.TapeCopy;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * Prints for {@code archive state --copies} what each store knows of the copy of a file. It reads no contents, and
 * loads no cartridge.
 */
final class FileCopies implements AutoCloseable {
    private final Host host;
    private final AgentLog log;

    /** The stores of each volume on which a file was named, by the number of its device. */
    private final Map<Object, StoreSet> volumes = new HashMap<>();

    private final Map<ArchiveStore, Checks> checks = new HashMap<>();

    /**
     * What the verification has found in a store.
     *
     * @param roundSeconds when the last complete round began, which has verified all older copies; 0 if there was none
     */
    private record Checks(Set<Long> damagedInos, long roundSeconds) {}

    FileCopies(Host host, AgentLog log) {
        this.host = host;
        this.log = log;
    }

    void print(FileState file, UserReport report) throws FsException {
        StoreSet stores;
        try {
            stores = storesOf(file.path());
        } catch (IOException e) {
            report.failed(file.path(), Failures.errno(e), Reason.of(e));
            return;
        }
        FileStatus status = FileStatus.seenByUser(file.facts());
        for (KnownStore known : stores.settings().stores()) {
            ArchiveStore store = stores.store(known.id());
            try {
                if (store != null) {
                    report.row(row(file.path(), status, known.name(), store));
                } else if (known.state().isUsable()) {
                    throw Objects.requireNonNull(stores.whyMissing(known.id()));
                } else if (ArchiveRecord.copies(file.facts()).stream().anyMatch(copy -> copy.store() == known.id())) {
                    String text = "does not count, since the store is "
                            + known.state().word();
                    report.row(row(file.path(), known.name(), text).flag("copy", false));
                }
            } catch (IOException e) {
                report.failed(
                        file.path(), Errno.EIO, "the store " + known.name() + " cannot be asked: " + Reason.of(e));
            }
        }
    }

    private StoreSet storesOf(String path) throws FsException, IOException {
        Object device = Files.getAttribute(NameText.path(path), "unix:dev");
        StoreSet stores = volumes.get(device);
        if (stores == null) {
            String mountPoint = ArchiveTarget.mountPoint(path);
            try (VolumeStores volume = new VolumeStores(mountPoint, host, log)) {
                if (volume.settings().stores().isEmpty()) {
                    throw ArchiveTarget.noStore(mountPoint);
                }
                stores = volume.open(volume.settings());
            }
            volumes.put(device, stores);
        }
        return stores;
    }

    private NamedValues row(String path, FileStatus file, String name, ArchiveStore store) throws IOException {
        ArchiveRecord record = Stream.concat(Stream.ofNullable(file.current(store)), file.offlineCopies().stream())
                .filter(copy -> copy.store() == store.id())
                .findFirst()
                .orElse(null);
        if (record == null) {
            return row(path, name, "no copy").flag("copy", false);
        }
        Checks found = checks(store);
        DamageNotes.Note note =
                found.damagedInos.contains(file.ino()) ? store.damage().get(file.ino()) : null;
        TapeCopy onTape = TapeStores.isTapeStore(store) ? TapeCopy.of(store, record.location()) : null;
        boolean damaged = file.isDamaged(record)
                || note != null && note.place().equals(record.location().toString())
                || onTape != null && onTape.isMissing();
        long verified = onTape != null
                ? onTape.verifiedSeconds()
                : record.archivedSeconds() <= found.roundSeconds ? found.roundSeconds : 0;
        String text = (damaged ? "damaged; " : "")
                + (onTape == null ? "" : onTape.text() + "; ")
                + (verified == 0 ? "not verified yet" : "verified " + LocalTimes.text(verified));
        return row(path, name, text)
                .flag("copy", true)
                .flag("damaged", damaged)
                .unsigned("last_verified", verified)
                .texts("barcodes", onTape == null ? List.of() : onTape.barcodes());
    }

    private static NamedValues row(String path, String store, String text) {
        return NamedValues.shownAs(ShownText.of(path + ": " + store + ": " + text) + "\n")
                .text("path", path)
                .text("store", store);
    }

    private Checks checks(ArchiveStore store) throws IOException {
        Checks found = checks.get(store);
        if (found == null) {
            VerifyState state = VerifyState.read(store.storage());
            VerifyState.Round round = state == null ? null : state.complete();
            found = new Checks(store.damage().inos(), round == null ? 0 : round.beganSeconds());
            checks.put(store, found);
        }
        return found;
    }

    @Override
    public void close() {
        volumes.values().forEach(StoreSet::close);
    }
}
