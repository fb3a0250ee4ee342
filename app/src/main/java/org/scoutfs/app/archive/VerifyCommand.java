package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.verify.ScheduledVerification;
import org.scoutfs.archive.verify.Verifier;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.output.Output;
import org.scoutfs.cli.value.ByteSizes;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code scoutfs archive verify}. */
@Command(
        name = "verify",
        description = {
            "Read the archived contents of files from the store, and compare checksums.",
            "The files themselves are not read and stay offline. Cold copies are all ordered at once, and waited for."
                + " Files that lack their SHA-256 get it. The exit code is 1 if something is damaged or missing, or a"
                + " named file has a wrong given sum."
        },
        footer = {
            "",
            "With --budget a run searches for missing objects, then reads on where the last run has ended."
                    + " scoutfs-verify@MOUNT.timer starts one each day."
                    + " Copies on tape are only compared with the indexes: 'scoutfs tape verify' reads them.",
            "",
            "Examples:",
            "  scoutfs archive verify -p /mnt/volume /mnt/volume/a/file",
            "  scoutfs archive verify -p /mnt/volume --all",
            "  scoutfs archive verify -p /mnt/volume --all --repair",
            "  scoutfs archive verify -p /mnt/volume --budget 100G",
            "  scoutfs archive verify -p /mnt/volume --report"
        })
public final class VerifyCommand extends FilesCommand {
    @Option(
            names = {"-a", "--all"},
            description = "Verify all files of the volume, the catalog, and the copies of earlier states.")
    private boolean all;

    @Option(
            names = {"--repair", "--mend"},
            description = "Make lost and damaged copies anew: from the volume, or from another store.")
    private boolean repair;

    @Option(
            names = "--budget",
            paramLabel = "SIZE",
            converter = ByteSizes.SizeConverter.class,
            description = "Read so much from each store, or one larger file. Cold copies are compared by checksum.")
    private @Nullable Long budget;

    @Option(
            names = "--every",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "With --budget, begin a round only if the last one began so long ago.")
    private @Nullable Long every;

    @Option(
            names = "--max-age",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "With --budget, have 'scoutfs status' warn from now on if a copy goes unverified for so long,"
                    + " or runs stop for a week. 0 ends that.")
    private @Nullable Long maxAge;

    @Option(names = "--restore-cold", description = "With --budget, restore and read cold copies. That is billed.")
    private boolean restoreCold;

    @Option(
            names = "--report",
            description = "Only show how far verification is, or when the copies of files were last read.")
    private boolean report;

    @Option(names = "--json", description = "With --report, print one JSON object a line.")
    private boolean json;

    @Option(
            names = "--agent-options",
            parameterConsumer = AgentStoreOptions.class,
            description = "Also use the stores in the options of 'scoutfs archive run' that follow.")
    @SuppressWarnings("UnusedVariable") // its consumer does the work
    private boolean agentOptions;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec command;

    @Override
    void checkOptions() {
        require(
                budget != null || every == null && maxAge == null && !restoreCold,
                "--every, --max-age and --restore-cold need --budget");
        require(budget == null || budget > 0, "--budget must be more than 0 and less than 8192P");
        require(budget == null || !all && !hasFiles(), "--budget goes round all files: leave out --all and names");
        require(
                every == null || maxAge == null || maxAge == 0 || every < maxAge,
                "--every must be less than --max-age");
        require(report || !json, "--json needs --report");
        require(
                !report || budget == null && !repair && !all,
                "--report verifies nothing: leave out --all, --budget and --repair");
    }

    @Override
    boolean isForAll() {
        return all || budget != null || (report && !hasFiles());
    }

    private void require(boolean holds, String message) {
        if (!holds) {
            throw new ParameterException(command.commandLine(), message);
        }
    }

    @Override
    boolean needsAllStores() {
        return command.commandLine().getParseResult().hasMatchedOption("--agent-options");
    }

    @Override
    boolean run(ArchiveContext context) throws FsException, IOException, InterruptedException {
        boolean complete = context.stores().missing().isEmpty();
        if (report) {
            report(context.volume(), context.stores().all(), context.stores().host());
            return complete;
        }
        return (budget == null ? verify(context) : verifyWithin(budget, context)) && complete;
    }

    private void report(Volume volume, List<ArchiveStore> stores, Host host)
            throws FsException, IOException, InterruptedException {
        List<VerifyReport> reports = new ArrayList<>();
        for (ArchiveStore store : stores) {
            reports.add(new VerifyReport(volume, store, json));
        }
        Output out = Output.of(command.commandLine().getOut(), json);
        try {
            for (VerifyReport one : hasFiles() ? List.<VerifyReport>of() : reports) {
                out.decoration(one == reports.getFirst() ? "" : "\n");
                out.row(one.ofStore(host.clock().wallTime().seconds()));
            }
            forEachFile((file, ino) -> {
                for (VerifyReport one : reports) {
                    out.row(one.ofFile(file, ino));
                }
            });
        } finally {
            out.end();
        }
    }

    /** A store that fails does not keep the others from their turns. */
    private boolean verifyWithin(long bytes, ArchiveContext context) throws FsException, InterruptedException {
        List<ArchiveStore> stores = context.stores().all();
        AgentLog log = context.log();
        ScheduledVerification.Options options =
                new ScheduledVerification.Options(bytes, every == null ? 0 : every, maxAge, restoreCold, repair);
        boolean sound = true;
        for (ArchiveStore store : stores) {
            String prefix = stores.size() == 1 ? "" : store.location() + ": ";
            try {
                ScheduledVerification run = new ScheduledVerification(context, store, options);
                sound &= run.run();
                log.plain(prefix + run.summary());
            } catch (IOException e) {
                log.problem("cannot verify " + store.location() + ": " + Reason.of(e));
                sound = false;
            }
        }
        return sound;
    }

    private boolean verify(ArchiveContext context) throws FsException, IOException, InterruptedException {
        List<ArchiveStore> stores = context.stores().all();
        AgentLog log = context.log();
        if (repair) {
            Ownership.requireOwner(context.volume(), stores);
        }
        boolean sound = true;
        List<Verifier> verifiers = new ArrayList<>();
        for (ArchiveStore store : stores) {
            Verifier verifier = new Verifier(context, store, repair);
            if (all) {
                verifier.verifyAll();
            }
            forEachFile((file, ino) -> verifier.add(ino));
            verifier.verifyAdded();
            verifiers.add(verifier);
        }
        // the restores of all stores run meanwhile
        for (int i = 0; i < stores.size(); i++) {
            Verifier verifier = verifiers.get(i);
            verifier.finish();
            log.plain((stores.size() == 1 ? "" : stores.get(i).location() + ": ") + verifier.summary());
            // any user can give a wrong sum, and must not make the check of a whole volume fail by it
            sound &= verifier.damaged() == 0 && (all || verifier.counts().wrongSums() == 0);
        }
        return sound;
    }
}
