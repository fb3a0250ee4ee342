package org.scoutfs.archive.tape;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.AgentStatus;
import tools.jackson.core.JacksonException;
import tools.jackson.jr.ob.JSON;

/**
 * What the agent with the drives knows about a tape store, kept as JSON in the agent's status. It does not change while
 * the agent is idle.
 *
 * @param problem why the devices cannot be reached; otherwise empty
 * @param alerts the TapeAlert flags of the changer
 * @param loads the number of cartridge loads since the agent started
 */
public record LibraryReport(
        String problem, List<Drive> drives, List<Flag> alerts, long loads, Stock stock, Counts counts, Queues queues) {

    /**
     * The status of one drive.
     *
     * @param use one of {@code in_use}, {@code idle}, {@code drained} and {@code failed}
     * @param cartridge the barcode of the cartridge in the drive; otherwise empty
     * @param why why the drive has failed; otherwise empty
     */
    public record Drive(
            String serial,
            String device,
            String use,
            String cartridge,
            String why,
            long errors,
            boolean needsCleaning,
            List<Flag> alerts) {
        /** The TapeAlert flags that indicate no fault: write protection, a locked door and cleaning. */
        private static final Set<Integer> HARMLESS = Set.of(9, 10, 11, 20, 21);

        public boolean hasFailed() {
            return use.equals("failed");
        }

        public boolean isInService() {
            return !hasFailed() && !use.equals("drained");
        }

        /** Returns the TapeAlert flags that indicate a fault. */
        public List<Flag> warnings() {
            return alerts.stream()
                    .filter(flag -> !HARMLESS.contains(flag.number))
                    .toList();
        }
    }

    /** A TapeAlert flag that a device has set. */
    public record Flag(int number, String text) {}

    /**
     * The cartridges of the library, by barcode.
     *
     * @param present the cartridges that can be loaded, of any store
     * @param wanted the cartridges of this store that work is waiting for
     * @param leftOut one sentence for each cartridge that is in the library but cannot be used
     */
    public record Stock(
            List<String> present,
            List<String> inMailSlots,
            List<String> wanted,
            List<String> stuck,
            List<String> leftOut) {}

    /**
     * Totals for the store's cartridges.
     *
     * @param free the number of empty cartridges in the library; without a robot, of all empty cartridges
     * @param suspect the barcodes of suspect and disabled cartridges, and of those whose records are damaged
     * @param onlyDisabled those of {@code suspect} that are disabled and sound
     * @param lost the barcodes of the cartridges that were declared lost and that no repack has emptied yet
     * @param unseen the barcodes of the cartridges that a rebuild has not read
     */
    public record Counts(
            long all,
            long free,
            List<String> suspect,
            List<String> onlyDisabled,
            List<String> lost,
            List<String> unseen,
            long errors,
            long bytes) {}

    /**
     * The work that is waiting for the drives.
     *
     * @param files the number of files that wait to be written, or are being written
     * @param dueSeconds the Unix time by which their batch begins; 0 if it is already due, or no file waits
     * @param recalls the number of files that wait to be read
     */
    public record Queues(long files, long bytes, long dueSeconds, long recalls) {}

    /** Returns a short message for each problem that keeps drives or cartridges from working. */
    public List<String> failures() {
        List<String> failures = new ArrayList<>();
        if (!problem.isEmpty()) {
            failures.add(problem);
        } else if (drives.stream().noneMatch(Drive::isInService)) {
            failures.add("no drive is in service");
        }
        drives.stream()
                .filter(Drive::hasFailed)
                .forEach(drive -> failures.add("drive " + drive.serial + ": " + drive.why));
        stock.stuck.forEach(barcode -> failures.add("cartridge " + barcode + " is stuck"));
        return failures;
    }

    public String json() {
        return JSON.std.asString(this);
    }

    /** Returns the report in an agent's status; null if it has none, or a damaged one. */
    public static @Nullable LibraryReport of(AgentStatus status) {
        AgentStatus.Drives drives = status.duties().drives();
        try {
            return drives == null ? null : JSON.std.beanFrom(LibraryReport.class, drives.library());
        } catch (JacksonException e) {
            return null;
        }
    }
}
