package org.scoutfs.app.metrics;

import java.util.List;
import org.scoutfs.archive.tape.LibraryReport;
import org.scoutfs.archive.tape.TapeProgress;

/** The numbers of a tape store. All but the first are missing while no agent reports on its drives. */
final class TapeMetrics {
    private TapeMetrics() {}

    static void add(TapeProgress tape, Labels store, Samples samples) {
        LibraryReport library = tape.library();
        samples.add(Metric.TAPE_UP, store, library != null);
        if (library == null) {
            return;
        }
        samples.add(Metric.TAPE_FAILURES, store, library.failures().size());
        samples.add(Metric.TAPE_LOADS, store, library.loads());
        samples.add(Metric.TAPE_CARTRIDGES, store, library.counts().all());
        samples.add(Metric.TAPE_FREE, store, library.counts().free());
        samples.add(Metric.TAPE_SUSPECT, store, library.counts().suspect().size());
        samples.add(
                Metric.TAPE_LOST,
                store,
                library.counts().lost().size() + library.counts().unseen().size());
        samples.add(Metric.TAPE_CARTRIDGE_ERRORS, store, library.counts().errors());
        samples.add(Metric.TAPE_BYTES, store, library.counts().bytes());
        samples.add(Metric.TAPE_WAITING_FILES, store, library.queues().files());
        samples.add(Metric.TAPE_WAITING_BYTES, store, library.queues().bytes());
        samples.add(Metric.TAPE_RECALLS, store, library.queues().recalls());
        library.stock().wanted().forEach(barcode -> samples.add(Metric.TAPE_WANTED, store.with("barcode", barcode), 1));
        add(library.alerts(), store.with("device", "changer"), samples);
        for (LibraryReport.Drive drive : library.drives()) {
            // a drive without a serial number must not repeat the series of another
            Labels labels = store.with("device", drive.serial().isEmpty() ? drive.device() : drive.serial());
            samples.add(Metric.TAPE_DRIVE_FAILED, labels, drive.hasFailed());
            samples.add(Metric.TAPE_DRIVE_ERRORS, labels, drive.errors());
            samples.add(Metric.TAPE_DRIVE_CLEANING, labels, drive.needsCleaning());
            add(drive.warnings(), labels, samples);
        }
    }

    private static void add(List<LibraryReport.Flag> flags, Labels device, Samples samples) {
        flags.forEach(flag -> samples.add(Metric.TAPE_ALERT, device.with("flag", Integer.toString(flag.number())), 1));
    }
}
