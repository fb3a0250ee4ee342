package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Counted;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.library.AbsentException;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.LibraryState;
import org.scoutfs.tape.library.LibraryState.DriveState;

/** The jobs of {@code scoutfs tape import}, {@code export} and {@code set --drain}. */
public final class LibraryJobs {
    public static final String IMPORT = "import";
    public static final String EXPORT = "export";
    public static final String DRAIN = "drain";
    public static final String UNDRAIN = "undrain";

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private LibraryJobs() {}

    public static void importCartridges(JobContext job) throws IOException {
        Library library = job.library();
        job.progress("taking inventory");
        for (String barcode : library.importAll()) {
            job.line(ShownText.of(barcode.isEmpty() ? "a cartridge without a barcode" : barcode) + " is imported");
        }
        LibraryState state = library.state();
        state.leftOut().forEach(job::line);
        state.inMailSlots()
                .forEach(barcode -> job.problem(ShownText.of(barcode) + " stays in its mail slot: free a slot"));
        job.line("the library has " + Counted.of(state.barcodes().size(), "cartridge"));
    }

    /** Exports the cartridges whose barcodes are the job's arguments. */
    public static void export(JobContext job) throws IOException {
        Library library = job.library();
        for (String barcode : Barcodes.resolve(job, job.arguments())) {
            job.throwIfStopped();
            job.progress("exporting " + barcode);
            try {
                ArchiveStore other = Barcodes.otherOwner(job, barcode);
                String remark = !Barcodes.isForeign(job, barcode)
                        ? ""
                        : other == null
                                ? "; it is not a cartridge of this store"
                                : "; it belongs to the store " + other.location();
                library.export(barcode, job::isStopped);
                job.line(barcode + (library.hasRobot() ? " is in a mail slot" : " is ejected") + remark);
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException e) {
                boolean absent = e instanceof AbsentException missing && missing.isOutside();
                job.problem(barcode + " is not exported", absent ? notThere(job, barcode) : e);
            }
        }
    }

    private static IOException notThere(JobContext job, String barcode) throws IOException {
        boolean unknown = Barcodes.isForeign(job, barcode) && Barcodes.otherOwner(job, barcode) == null;
        return new BadArgumentException(unknown ? Barcodes.UNKNOWN : "it is not in the library");
    }

    /** Drains the drive whose serial number is the job's argument. */
    static void drain(JobContext job) throws IOException {
        String serial = drive(job, job.arguments().getFirst()).serial();
        job.libraries().setDrained(job.store(), serial, true);
        job.progress("waiting until the drive is empty");
        for (DriveState drive = drive(job, serial); !isEmpty(drive); drive = drive(job, serial)) {
            if (drive.use() == LibraryState.Use.FAILED
                    || job.library().state().stuck().contains(drive.cartridge())) {
                job.problem("the drive gets no more work, but may still have a cartridge: " + drive.why());
                return;
            }
            job.pause(POLL_NANOS);
        }
        job.line("the drive " + serial + " is drained and empty");
        if (job.library().drives() == 0) {
            job.line("no drive is left in service: nothing is written or recalled");
        }
    }

    private static boolean isEmpty(DriveState drive) {
        return drive.use() == LibraryState.Use.DRAINED && drive.cartridge().isEmpty();
    }

    static void undrain(JobContext job) throws IOException {
        String typed = job.arguments().getFirst();
        Set<String> drained = job.libraries().settings(job.store()).drained();
        // The settings are searched first, because a drive that was replaced is no longer in the library.
        String known =
                drained.stream().filter(typed::equalsIgnoreCase).findFirst().orElse(null);
        String serial = known != null ? known : drive(job, typed).serial();
        job.libraries().setDrained(job.store(), serial, false);
        for (ArchiveStore other : job.stores()) {
            if (job.libraries().has(other)
                    && job.libraries().settings(other).drained().contains(serial)) {
                job.problem("the store " + other.location() + " still drains it: repeat the command with that store");
            }
        }
        if (job.problems() == 0) {
            job.line("the drive " + serial + (known != null ? " is no longer drained" : " was not drained"));
        }
    }

    private static DriveState drive(JobContext job, String serial) throws IOException {
        // Called only to open the devices, so that the library's state lists the drives.
        int _ = job.library().drives();
        List<DriveState> drives = job.library().state().drives();
        return drives.stream()
                .filter(drive -> drive.serial().equalsIgnoreCase(serial))
                .findFirst()
                .orElseThrow(() -> new BadArgumentException("the library has no drive with the serial number '"
                        + ShownText.of(serial) + "', only "
                        + drives.stream().map(DriveState::serial).collect(Collectors.joining(", "))));
    }
}
