package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.pool.KeepPast;
import org.scoutfs.archive.prune.ExpiringPast;
import org.scoutfs.archive.prune.Prune;
import org.scoutfs.archive.prune.PruneOptions;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive prune}: deletes the old states and unneeded copies in the stores. */
@Command(
        name = "prune",
        description = {
            "Permanently delete old states of the catalog, and the copies that are no longer needed,"
                    + " from the stores.",
            "It deletes earlier states that are older than the setting keep-past, which is forever until you set"
                    + " it, and thins out the others. Then it deletes the copies of"
                    + " removed files and of earlier data versions, unless a file or a remaining state needs"
                    + " them. What it deletes can no longer be restored or undeleted. Packs that are mostly"
                    + " obsolete are rewritten to free their space, and small ones are merged. Agents may keep"
                    + " running."
        },
        footer = {
            "",
            "A backup or snapshot of the metadata device may still need the copies that prune" + " deletes.",
            "The exit code is 1 if something was kept because it is damaged or cannot be read, or if deleting"
                    + " the past would give a full store no room.",
            "scoutfs-prune@MOUNT.timer runs this command once a week.",
            "",
            "Examples:",
            "  scoutfs archive prune -p /mnt/volume",
            "  scoutfs archive prune -p /mnt/volume --store cold --min-age 30d --dry-run"
        })
public final class PruneCommand extends CommandWithHelp implements Callable<Integer> {
    private static final long MIN_AGE_SECONDS = TimeUnit.DAYS.toSeconds(1);

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(
            names = "--min-age",
            paramLabel = "TIME",
            converter = TimeSpan.Unambiguous.class,
            description = "Keep objects that were written within this time; default 1d. If you give it, the past is"
                    + " kept at least this long too.")
    private @Nullable Long minAge;

    @Option(
            names = {"-n", "--dry-run"},
            description = "Delete nothing; only list the objects that would be removed.")
    private boolean dryRun;

    @Option(
            order = HelpLayout.RARE,
            names = "--discard-lost-states",
            description = "Give up the states of the catalog that are missing or damaged. The removed and overwritten"
                    + " files that only they had are deleted, even if the states turn up later.")
    private boolean discardsLost;

    @Option(
            order = HelpLayout.RARE,
            names = "--discard-past",
            description = "Ignore keep-past, and delete the past that is older than --min-age, or all of it: the last"
                    + " resort for a full store. Without --force, it only says what would go.")
    private boolean discardsPast;

    @Option(
            order = HelpLayout.RARE,
            names = {"-f", "--force"},
            description = "Confirm --discard-past.")
    private boolean force;

    private PruneOptions options(ArchiveTarget.Opened opened, List<ArchiveStore> own, List<ArchiveStore> pruned)
            throws FsException, IOException {
        if (!opened.stores().missing().isEmpty() && !discardsPast) {
            throw new FsException(
                    Errno.EIO,
                    "nothing is removed while a store is away, since its states may need copies in the others",
                    new Advice("prune again when it is back, or given up with 'scoutfs archive store lose'"));
        }
        long keepPast = KeepPast.forPrune(opened.stores().settings(), own);
        long keep = Math.max(discardsPast ? 0 : keepPast, minAge == null ? 0 : minAge);
        if (discardsPast && !force && !dryRun) {
            for (ArchiveStore store : pruned.stream().filter(own::contains).toList()) {
                String lost = ExpiringPast.describe(
                        opened.volume(), store, opened.stores().clock(), keep);
                opened.log().plain(store.location() + " would lose " + (lost.isEmpty() ? "no earlier state" : lost));
            }
            throw new FsException(
                    Errno.EPERM,
                    "nothing is removed, since --discard-past needs a confirmation",
                    new Advice("add --force if you mean it. What prune deletes cannot be brought back"));
        }
        return new PruneOptions(minAge == null ? MIN_AGE_SECONDS : minAge, keep, dryRun, keepPast, discardsLost);
    }

    /** Runs a prune, which says what it has deleted even if an error or a signal ends it. */
    private static Prune.Result run(Prune prune) throws FsException, IOException {
        Thread hook = new Thread(prune::reportInterruption, "prune-end");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return prune.run();
        } catch (FsException | IOException e) {
            prune.reportInterruption();
            throw e;
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException _) {
                // A signal is ending the process, and the hook runs.
            }
        }
    }

    @Override
    public Integer call() throws FsException, IOException {
        try (Host host = Host.system();
                ArchiveTarget.Opened opened = target.open(host, true)) {
            // The stores that were named are opened first.
            List<ArchiveStore> all = opened.stores().all();
            int named = target.stores().places(opened.stores().settings()).size();
            List<ArchiveStore> stores = named == 0 ? all : all.subList(0, named);
            List<ArchiveStore> own = new ArrayList<>();
            for (ArchiveStore store : all) {
                if (Ownership.isOwner(opened.volume(), store) || Ownership.awaitsAdoption(opened.volume(), store)) {
                    own.add(store);
                }
            }
            if (stores.stream().noneMatch(opened.stores().targets(opened.volume())::contains)) {
                Ownership.requireOwner(opened.volume(), stores);
            }
            PruneOptions options = options(opened, own, stores);
            long problems = named == 0 ? opened.stores().missing().size() : 0;
            for (ArchiveStore store : stores) {
                if (Ownership.awaitsAdoption(opened.volume(), store)) {
                    opened.log().problem(Ownership.adoptionText(store));
                    problems++;
                    continue;
                } else if (!Ownership.isOwner(opened.volume(), store)) {
                    opened.log().plain(store.location() + ": not pruned, since it belongs to another volume");
                    continue;
                }
                try {
                    Prune.Result result = run(new Prune(
                            opened.volume(), store, own, host, opened.log(), options, Inventory.MEMORY_BYTES));
                    opened.log().plain((stores.size() == 1 ? "" : store.location() + ": ") + result.summary(dryRun));
                    problems += result.problems();
                } catch (IOException e) {
                    if (stores.size() == 1) {
                        throw e;
                    }
                    opened.log().problem("cannot prune " + store.location() + ": " + Reason.of(e));
                    problems++;
                }
            }
            return problems == 0 ? 0 : 1;
        }
    }
}
