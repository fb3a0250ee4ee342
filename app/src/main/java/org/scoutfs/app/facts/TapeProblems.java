package org.scoutfs.app.facts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.LibraryReport;
import org.scoutfs.archive.tape.TapeProgress;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.libc.ShownText;

/** What is wrong with the drives and cartridges of a tape store. */
final class TapeProblems {
    /** In place of the advice for a store that is full: a tape store is not enlarged. */
    static final String RETRIED = "remove the cause; the agent tries again by itself";

    /** Before the advice for damaged copies: 'archive verify' cannot write to tape. */
    static final String REPACK = "if a cartridge is suspect or lost, follow the advice for it; for other damage, ";

    private static final int MAX_NAMED = 10;

    private TapeProblems() {}

    /** The barcodes of the cartridges that were declared lost, and of those that a rebuild has not read. */
    record Losses(List<String> lost, List<String> unseen) {
        static Losses read(ArchiveStore store) throws IOException {
            List<CartridgeRecord> all = TapeStores.data(store).cartridges().all();
            return new Losses(
                    CartridgeRecord.barcodes(all, CartridgeRecord.State.LOST),
                    CartridgeRecord.barcodes(all, CartridgeRecord.State.UNSEEN));
        }
    }

    /**
     * Returns nothing for other stores. Files that wait for a cartridge are among the troubles of the store.
     *
     * @param recorded what the store's records say; null to take the agent's report, which may be some seconds old
     */
    static List<Problem> of(String where, ArchiveProgress progress, @Nullable Losses recorded) {
        TapeProgress tape = TapeProgress.of(progress);
        LibraryReport library = tape == null ? null : tape.library();
        List<Problem> found = new ArrayList<>();
        if (recorded != null) {
            found.addAll(losses(where, recorded.lost, recorded.unseen));
        } else if (library != null) {
            found.addAll(losses(where, library.counts().lost(), library.counts().unseen()));
        }
        if (library == null) {
            if (tape != null && progress.agent() != ArchiveProgress.Agent.MISSING) {
                found.add(Alert.TAPE_UNSERVED.problem(where, ""));
            }
            return found;
        }
        List<String> wanted = library.stock().wanted();
        if (!wanted.isEmpty()) {
            found.add(Alert.CARTRIDGE_WANTED.problem(where, "", cartridges(wanted), named(wanted)));
        }
        library.failures().forEach(failure -> found.add(Alert.TAPE_DEVICE_FAILS.problem(where, failure)));
        List<String> disabled = library.counts().onlyDisabled();
        if (!disabled.isEmpty()) {
            // One alert covers both, because a copy on either does not allow a release.
            found.add(new Problem(
                    Alert.CARTRIDGE_SUSPECT.alertName(),
                    false,
                    where,
                    "a cartridge is disabled: " + named(disabled),
                    "when it may be loaded again, run 'scoutfs tape set --store STORE --state closed "
                            + arguments(disabled) + "', or '--state open' to write on it too"));
        }
        List<String> suspect = library.counts().suspect().stream()
                .filter(barcode -> !disabled.contains(barcode))
                .toList();
        if (!suspect.isEmpty()) {
            found.add(Alert.CARTRIDGE_SUSPECT.problem(
                    where, named(suspect), "suspect", arguments(suspect), arguments(suspect)));
        }
        if (library.counts().free() == 0) {
            found.add(Alert.CARTRIDGES_LOW.problem(where, ""));
        }
        library.alerts().forEach(flag -> found.add(Alert.TAPE_ALERT.problem(where, "the changer, " + text(flag))));
        for (LibraryReport.Drive drive : library.drives()) {
            if (drive.needsCleaning()) {
                found.add(Alert.TAPE_CLEANING.problem(where, drive.serial()));
            }
            drive.warnings()
                    .forEach(flag ->
                            found.add(Alert.TAPE_ALERT.problem(where, "drive " + drive.serial() + ", " + text(flag))));
        }
        return found;
    }

    private static List<Problem> losses(String where, List<String> lost, List<String> unseen) {
        List<Problem> found = new ArrayList<>();
        if (!lost.isEmpty()) {
            found.add(Alert.CARTRIDGE_LOST.problem(
                    where,
                    named(lost),
                    "lost, and not repacked yet",
                    "run 'scoutfs tape repack --store STORE " + arguments(lost) + "'"));
        }
        if (!unseen.isEmpty()) {
            found.add(Alert.CARTRIDGE_LOST.problem(
                    where,
                    named(unseen),
                    "not read since the store was rebuilt",
                    "insert it and run 'scoutfs tape rebuild --store STORE'; if it is gone, 'scoutfs tape set"
                            + " --state lost' and 'repack'"));
        }
        return found;
    }

    /** Whether all cartridges are known to be trusted; true for other stores. */
    static boolean isWhole(ArchiveProgress progress) {
        TapeProgress tape = TapeProgress.of(progress);
        LibraryReport library = tape == null ? null : tape.library();
        return library == null
                ? tape == null
                : library.counts().suspect().isEmpty()
                        && library.counts().lost().isEmpty()
                        && library.counts().unseen().isEmpty();
    }

    /** Whether a problem of {@link #of} names the cartridges that files wait for. */
    static boolean namesWanted(List<Problem> problems) {
        return problems.stream().anyMatch(problem -> problem.alert().equals(Alert.CARTRIDGE_WANTED.alertName()));
    }

    private static String text(LibraryReport.Flag flag) {
        return "flag " + flag.number() + ", " + flag.text();
    }

    private static String cartridges(List<String> barcodes) {
        return (barcodes.size() == 1 ? "the cartridge " : "the cartridges ") + named(barcodes);
    }

    /** Returns the first barcodes as the arguments of a command. */
    private static String arguments(List<String> barcodes) {
        return barcodes.stream().limit(MAX_NAMED).map(ShownText::asArgument).collect(Collectors.joining(" "));
    }

    private static String named(List<String> barcodes) {
        return String.join(", ", barcodes.stream().limit(MAX_NAMED).toList())
                + (barcodes.size() > MAX_NAMED ? " and " + (barcodes.size() - MAX_NAMED) + " more" : "");
    }
}
