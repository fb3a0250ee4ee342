package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.UnreadMedium;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.device.TapeAlert;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.LibraryState;

/** Builds the {@link LibraryReport} of one store without sending any command to a device. Not thread-safe. */
final class LibraryWatch {
    /**
     * The time between two listings of the cartridge records while a store has none. Without this pause, each report
     * would list them.
     */
    private static final long LISTING_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final CartridgeRecords records;
    private final HostClock clock;
    private final TapeData data;
    private long nextListingNanos;

    /**
     * The line about the cartridge that has waited longest for a verification, and the records that it was made from.
     */
    private @Nullable UnreadMedium unread;

    private List<CartridgeRecord> unreadOf = List.of();

    LibraryWatch(ArchiveStore store, HostClock clock) {
        this.records = TapeStores.data(store).cartridges();
        this.data = TapeStores.data(store);
        this.clock = clock;
        this.nextListingNanos = clock.nanoTime();
    }

    /** Returns the current report, or null while nothing is known about the library. */
    @Nullable
    LibraryReport report(Library library, LibraryReport.Queues queues) throws IOException {
        LibraryState state = library.state();
        if (state.drives().isEmpty()
                && state.barcodes().isEmpty()
                && state.problem().isEmpty()) {
            return null;
        }
        List<CartridgeRecord> all = cartridges();
        Set<String> own = all.stream().map(CartridgeRecord::barcode).collect(Collectors.toSet());
        Set<String> present = Set.copyOf(state.barcodes());
        // Without any record, the store is listed only now and then.
        Set<String> suspect = all.isEmpty() ? records.damaged() : records.suspect();
        long free = all.stream()
                .filter(record -> record.isEmpty() && record.state() == CartridgeRecord.State.OPEN)
                .filter(record -> present.contains(record.barcode())
                        || !library.hasRobot()
                        || !state.problem().isEmpty())
                .count();
        return new LibraryReport(
                state.problem(),
                state.drives().stream().map(LibraryWatch::drive).toList(),
                flags(state.alerts()),
                state.loads(),
                new LibraryReport.Stock(
                        state.barcodes(),
                        state.inMailSlots(),
                        state.wanted().stream()
                                .filter(barcode ->
                                        own.contains(barcode) && !state.stuck().contains(barcode))
                                .toList(),
                        state.stuck(),
                        state.leftOut()),
                new LibraryReport.Counts(
                        all.size(),
                        free,
                        List.copyOf(suspect),
                        CartridgeRecord.barcodes(
                                all.stream()
                                        .filter(record -> !record.is(CartridgeRecord.State.SUSPECT))
                                        .toList(),
                                CartridgeRecord.State.DISABLED),
                        CartridgeRecord.barcodes(all, CartridgeRecord.State.LOST),
                        CartridgeRecord.barcodes(all, CartridgeRecord.State.UNSEEN),
                        all.stream().mapToLong(CartridgeRecord::errors).sum(),
                        all.stream().mapToLong(CartridgeRecord::bytes).sum()),
                queues);
    }

    private List<CartridgeRecord> cartridges() throws IOException {
        if (records.isCacheEmpty() && clock.nanoTime() - nextListingNanos < 0) {
            return List.of();
        }
        List<CartridgeRecord> all = records.all();
        nextListingNanos = clock.nanoTime() + (all.isEmpty() ? LISTING_NANOS : 0);
        return all;
    }

    /** Returns the cartridge that has waited longest for a verification; null if there is none. */
    @Nullable
    UnreadMedium unread() throws IOException {
        List<CartridgeRecord> all = cartridges();
        if (!all.equals(unreadOf)) {
            unread = UnreadCartridges.oldest(data);
            unreadOf = all;
        }
        return unread;
    }

    private static LibraryReport.Drive drive(LibraryState.DriveState drive) {
        return new LibraryReport.Drive(
                drive.serial(),
                drive.device(),
                drive.use().name().toLowerCase(Locale.ROOT),
                drive.cartridge(),
                drive.why(),
                drive.errors(),
                drive.needsCleaning(),
                flags(drive.alerts()));
    }

    private static List<LibraryReport.Flag> flags(List<TapeAlert> alerts) {
        return alerts.stream()
                .map(alert -> new LibraryReport.Flag(alert.flag(), alert.text()))
                .toList();
    }
}
