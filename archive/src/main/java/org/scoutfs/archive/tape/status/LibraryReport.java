package org.scoutfs.archive.tape.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the agent with the drives knows about a tape store, kept as lines of the agent's status. No line changes while
 * the agent is idle.
 *
 * @param problem why the devices cannot be reached; otherwise empty
 * @param alerts the TapeAlert flags of the changer
 * @param loads the number of cartridge loads since the agent started
 */
public record LibraryReport(
        String problem, List<Drive> drives, List<Flag> alerts, long loads, Stock stock, Counts counts, Queues queues) {
    /** The prefix of the names of all status lines of this report. */
    public static final String PREFIX = "library_";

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

    public String lines() {
        StatusLines to = new StatusLines(PREFIX)
                .add("drives", drives.size())
                .add("problem", problem)
                .add("loads", loads)
                .addAll("alert", texts(alerts))
                .addWords("present", stock.present)
                .addWords("in_mail_slots", stock.inMailSlots)
                .addWords("wanted", stock.wanted)
                .addWords("stuck", stock.stuck)
                .addAll("left_out", stock.leftOut)
                .add("cartridges", counts.all)
                .add("free", counts.free)
                .addWords("suspect", counts.suspect)
                .addWords("only_disabled", counts.onlyDisabled)
                .addWords("lost", counts.lost)
                .addWords("unseen", counts.unseen)
                .add("errors", counts.errors)
                .add("bytes", counts.bytes)
                .add("waiting_files", queues.files)
                .add("waiting_bytes", queues.bytes)
                .add("due", queues.dueSeconds)
                .add("recalls", queues.recalls);
        for (int i = 0; i < drives.size(); i++) {
            Drive drive = drives.get(i);
            String name = "drive_" + i + "_";
            to.add(name + "use", drive.use)
                    .add(name + "serial", drive.serial)
                    .add(name + "device", drive.device)
                    .add(name + "cartridge", drive.cartridge)
                    .add(name + "why", drive.why)
                    .add(name + "errors", drive.errors)
                    .add(name + "cleaning", drive.needsCleaning)
                    .addAll(name + "alert", texts(drive.alerts));
        }
        return to.text();
    }

    /** Parses the report from an agent's status. Returns null if the status has no library lines. */
    public static @Nullable LibraryReport of(Map<String, String> status) {
        StatusLines from = new StatusLines(PREFIX, status);
        if (from.get("drives").isEmpty()) {
            return null;
        }
        List<Drive> drives = new ArrayList<>();
        for (String name = "drive_0_"; !from.get(name + "use").isEmpty(); name = "drive_" + drives.size() + "_") {
            drives.add(new Drive(
                    from.get(name + "serial"),
                    from.get(name + "device"),
                    from.get(name + "use"),
                    from.get(name + "cartridge"),
                    from.get(name + "why"),
                    from.number(name + "errors"),
                    from.get(name + "cleaning").equals("true"),
                    flags(from.all(name + "alert"))));
        }
        return new LibraryReport(
                from.get("problem"),
                drives,
                flags(from.all("alert")),
                from.number("loads"),
                new Stock(
                        from.words("present"),
                        from.words("in_mail_slots"),
                        from.words("wanted"),
                        from.words("stuck"),
                        from.all("left_out")),
                new Counts(
                        from.number("cartridges"),
                        from.number("free"),
                        from.words("suspect"),
                        from.words("only_disabled"),
                        from.words("lost"),
                        from.words("unseen"),
                        from.number("errors"),
                        from.number("bytes")),
                new Queues(
                        from.number("waiting_files"),
                        from.number("waiting_bytes"),
                        from.number("due"),
                        from.number("recalls")));
    }

    private static List<String> texts(List<Flag> flags) {
        return flags.stream().map(flag -> flag.number + " " + flag.text).toList();
    }

    private static List<Flag> flags(List<String> texts) {
        return texts.stream()
                .filter(text -> text.matches("\\d{1,2} .*"))
                .map(text -> text.split(" ", 2))
                .map(words -> new Flag(Integer.parseInt(words[0]), words[1]))
                .toList();
    }
}
