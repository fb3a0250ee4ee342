package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.tape.CartridgeCheck;
import org.scoutfs.archive.upkeep.Findings;
import org.scoutfs.archive.upkeep.LackingCopies;
import org.scoutfs.archive.upkeep.ProtectionCheck;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scoutfs archive verify}: checks the copies in the stores, and optionally repairs them. */
@Command(
        name = "verify",
        description = {
            "Check the copies of files in the stores, by reading them and comparing their checksums.",
            "The files on the volume are not read, and offline files stay offline. The command orders"
                    + " all cold copies at once, and waits for them. It adds the SHA-256 to records that lack"
                    + " it. The exit code is 1 if something is damaged or missing, or if a named file lacks a copy"
                    + " that its rule wants or does not match the checksum that a user gave for it. With --all,"
                    + " files that wait for an agent are only counted."
        },
        footer = {
            "",
            "With --budget, a run searches for missing objects, and then continues reading where the last run stopped."
                    + " A round is one pass over all copies, which may take many runs. The agents make such a run each"
                    + " day, with --repair and the budgets of 'scoutfs archive settings'.",
            "",
            "Copies on tape are only compared with the indexes, unless you ask for cartridges. The agent with the"
                    + " drives reads those; if none runs, run the command on that host. A damaged cartridge becomes"
                    + " suspect, and its damaged files are named. One that reads without errors is no longer suspect."
                    + " Indexes and records that the store lacks are recreated, and a retired cartridge is taken back."
                    + " Ctrl-C stops the work.",
            "",
            "Examples:",
            "  scoutfs archive verify -p /mnt/volume /mnt/volume/a/file",
            "  scoutfs archive verify -p /mnt/volume --all",
            "  scoutfs archive verify -p /mnt/volume --all --repair",
            "  scoutfs archive verify -p /mnt/volume --budget 100G",
            "  scoutfs archive verify -p /mnt/volume --cartridges --older-than 1y"
        })
public final class VerifyCommand extends FilesCommand {
    @Option(
            names = {"-a", "--all"},
            description = "Verify all files of the volume, the catalog, and the copies of earlier states.")
    private boolean all;

    @Option(
            names = "--repair",
            description = "Replace lost and damaged copies, with contents from the volume or from another store.")
    private boolean repair;

    @Option(
            names = "--budget",
            paramLabel = "SIZE",
            converter = ByteSizes.SizeConverter.class,
            description = "Read at most this much from each store, or a single file that is larger. Cold copies are"
                    + " only compared by checksum.")
    private @Nullable Long budget;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "With --budget, begin a new round only if the last one began at least this long ago.")
    private @Nullable Long every;

    @Option(
            names = "--max-age",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "With --budget, make the status go by this budget and age until an agent verifies again.")
    private @Nullable Long maxAge;

    @Option(
            order = HelpLayout.RARE,
            names = "--restore-cold",
            description = "With --budget, also restore and read cold copies. The storage provider charges for that.")
    private boolean restoreCold;

    @Option(
            names = "--cartridge",
            paramLabel = "BARCODE",
            arity = "1..*",
            split = ",",
            description = "Read these cartridges of a tape store whole, and compare them with its indexes.")
    private List<String> barcodes = List.of();

    @Option(names = "--cartridges", description = "Read all cartridges that hold tar files in the same way.")
    private boolean allCartridges;

    @Option(
            names = "--older-than",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "With --cartridges, read only those that were not verified within this time, or never.")
    private @Nullable Long olderThan;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        require(allCartridges || olderThan == null, "--older-than needs --cartridges");
        if (!allCartridges && barcodes.isEmpty()) {
            return super.call();
        }
        checkOptions();
        require(!allCartridges || barcodes.isEmpty(), "give either --cartridge or --cartridges");
        require(
                !isForAll() && !repair && !hasFiles(),
                "cartridges are verified by themselves: leave out --all, --budget, --repair and file names");
        List<String> due = List.of(CartridgeCheck.OLDER_THAN, Long.toString(olderThan == null ? 0 : olderThan));
        new JobTerminal(commandLine())
                .run(
                        target(),
                        CartridgeCheck.KIND,
                        allCartridges ? due : JobTerminal.barcodes(commandLine(), barcodes));
        return 0;
    }

    @Override
    void checkOptions() {
        require(
                budget != null || every == null && maxAge == null && !restoreCold,
                "--every, --max-age and --restore-cold need --budget");
        require(budget == null || budget > 0, "--budget must be more than 0 and less than 8192P");
        require(budget == null || !all && !hasFiles(), "--budget covers all files: leave out --all and file names");
        require(
                every == null || maxAge == null || maxAge == 0 || every < maxAge,
                "--every must be less than --max-age");
    }

    @Override
    boolean isForAll() {
        return all || budget != null;
    }

    @Override
    boolean repairsHeaders() {
        return all && repair;
    }

    private void require(boolean holds, String message) {
        if (!holds) {
            throw mistake(message);
        }
    }

    @Override
    boolean run(ArchiveContext context) throws FsException, IOException, InterruptedException {
        boolean complete = context.stores().missing().isEmpty();

        for (ArchiveStore store : isForAll() ? context.stores().all() : List.<ArchiveStore>of()) {
            ProtectionCheck.repeat(context.volume(), store, context.nowSeconds(), context.log());
        }
        boolean sound = verify(context);
        for (StoreSet.Missing store : context.stores().missing()) {
            context.log()
                    .plain(StorageKinds.withoutOptions(store.place()) + ": not verified: " + Reason.of(store.why()));
        }
        return sound && complete;
    }

    private boolean verify(ArchiveContext context) throws FsException, IOException, InterruptedException {
        List<ArchiveStore> stores = context.stores().all();
        AgentLog log = context.log();
        if (repair || budget != null) {
            Ownership.requireOwner(context.volume(), stores);
        }
        InodeSet named = new InodeSet();
        forEachFile((_, ino) -> named.add(ino));
        Map<ArchiveStore, Verification.Options> options = new LinkedHashMap<>();
        Verification.Budget limit = budget == null
                ? null
                : new Verification.Budget(budget, every == null ? 0 : every, maxAge == null ? -1 : maxAge);
        stores.forEach(
                store -> options.put(store, new Verification.Options(repair, limit == null || restoreCold, limit)));
        List<Findings> results = new ArrayList<>();
        new Verification(context).run(options, isForAll() ? null : named, new Verification.Results() {
            @Override
            public void verified(ArchiveStore store, Findings findings, boolean isRoundComplete) {
                results.add(findings);
                log.plain((stores.size() == 1 ? "" : store.location() + ": ")
                        + findings.summary()
                        + (budget == null
                                ? ""
                                : isRoundComplete ? "; the round is complete" : "; the next run goes on"));
            }

            @Override
            public void failed(ArchiveStore store, IOException why) throws IOException {
                if (stores.size() == 1) {
                    throw why;
                }
                log.problem("cannot verify " + store.location() + ": " + Reason.of(why));
            }
        });
        if (results.stream().anyMatch(Findings::mayRepairHelp)) {
            log.problem("to replace damaged copies from the volume or another store, repeat this with --repair");
        }
        if (all && results.stream().anyMatch(findings -> findings.unarchived() > 0)) {
            log.plain("files that wait for an agent are no damage, and do not count for the exit code: 'scoutfs archive"
                    + " verify DIR' names them");
        }
        long lacking = LackingCopies.report(context, named);
        if (lacking > 0) {
            log.problem(Counted.of(lacking, "file lacks", "files lack")
                    + " copies: wait for the agent, or run 'scoutfs archive run --once'. 'scoutfs archive"
                    + " state --explain FILE' says what a file waits for");
        }
        // Any user can give a wrong sum, and that must not make the check of a whole volume fail.
        return lacking == 0
                && results.size() == stores.size()
                && results.stream()
                        .allMatch(findings -> findings.damaged() == 0 && (isForAll() || findings.wrongSums() == 0));
    }
}
