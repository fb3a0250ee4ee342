package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.upkeep.Past;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive prune}: deletes the old states and unneeded copies in the stores. */
@Command(
        name = "prune",
        description = {
            "Delete old states of the catalog, and the copies that are no longer needed, from the stores.",
            "It finds the states that are older than the setting keep-past, which is forever until you set it, and the"
                + " copies that no file and no other state needs. It only condemns them. A prune at least three days"
                + " later deletes what is still spare, and that can no longer be restored or undeleted. Packs that are"
                + " mostly obsolete are rewritten to free their space, and small ones are merged. Agents may keep"
                + " running, and prune by themselves once a week."
        },
        footer = {
            "",
            "A backup or snapshot of the metadata device may still need the copies that prune deletes.",
            "The exit code is 1 if something was kept because it is damaged or cannot be read, or if deleting the past"
                    + " would give a full store no room.",
            "",
            "Examples:",
            "  scoutfs archive prune -p /mnt/volume --dry-run",
            "  scoutfs archive prune -p /mnt/volume --store cold --now"
        })
public final class PruneCommand extends CommandWithHelp implements Callable<Integer> {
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
            description = "Change nothing; only list the objects that would be condemned or removed.")
    private boolean dryRun;

    @Option(
            names = "--now",
            description =
                    "Delete what is spare at once, without the three days in which a mistake can be noticed. It is for"
                            + " a full store.")
    private boolean now;

    @Option(
            order = HelpLayout.RARE,
            names = "--discard-lost-states",
            description = "Give up the states of the catalog that are missing or damaged. The removed and overwritten"
                    + " files that only they had are deleted, even if the states turn up later.")
    private boolean discardsLost;

    @Option(
            order = HelpLayout.RARE,
            names = "--discard-past",
            description =
                    "Ignore keep-past, and delete the past that is older than --min-age, or all of it, at once: the"
                            + " last resort for a full store. Without --force, it only says what would go.")
    private boolean discardsPast;

    @Option(
            order = HelpLayout.RARE,
            names = {"-f", "--force"},
            description = "Confirm --discard-past.")
    private boolean force;

    private void requireConfirmation(ArchiveContext context, List<ArchiveStore> stores)
            throws FsException, IOException {
        if (discardsPast && !force && !dryRun) {
            long seconds = context.nowSeconds();
            long cutOff = seconds - Objects.requireNonNullElse(minAge, 0L);
            Host host = context.stores().host();
            for (ArchiveStore store : stores) {
                String lost = new Past(context.volume(), List.of(store), host, seconds).expiring(cutOff);
                context.log().plain(store.location() + " would lose " + (lost.isEmpty() ? "no earlier state" : lost));
            }
            throw new FsException(
                    Errno.EPERM,
                    "nothing is removed, since --discard-past needs a confirmation",
                    new Advice("add --force if you mean it. What prune deletes cannot be brought back"));
        }
    }

    /** Runs a prune, which says what it has deleted even if an error or a signal ends it. */
    private Map<ArchiveStore, Prune.Result> run(ArchiveContext context, List<ArchiveStore> stores)
            throws FsException, IOException {
        Prune prune = new Prune(
                context,
                new Prune.Options(
                        minAge == null ? Prune.MIN_AGE_SECONDS : minAge,
                        minAge == null ? 0 : minAge,
                        dryRun,
                        now || discardsPast,
                        discardsPast,
                        discardsLost));
        Runnable report = () -> Optional.of(prune.removedSoFar())
                .filter(text -> !text.isEmpty())
                .ifPresent(context.log()::problem);
        Thread hook = new Thread(report, "prune-end");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return prune.run(stores);
        } catch (FsException | IOException e) {
            report.run();
            throw e;
        } finally {
            RestoreCommand.tryRemoveHook(hook);
        }
    }

    @Override
    public Integer call() throws FsException, IOException {
        try (Host host = Host.system();
                ArchiveTarget.Opened opened = target.open(host, true)) {
            ArchiveContext context = opened.context();
            // The stores that were named are opened first.
            int named = target.stores().places(opened.stores().settings()).size();
            List<ArchiveStore> chosen =
                    named == 0 ? opened.stores().all() : opened.stores().all().subList(0, named);
            List<ArchiveStore> stores = chosen.stream()
                    .filter(store -> Ownership.isOwner(opened.volume(), store))
                    .toList();
            if (stores.isEmpty()) {
                Ownership.requireOwner(opened.volume(), chosen);
            }
            requireConfirmation(context, stores);
            long problems = named == 0 ? opened.stores().missing().size() : 0;
            for (ArchiveStore store : chosen) {
                if (Ownership.awaitsAdoption(opened.volume(), store)) {
                    opened.log().problem(Ownership.adoptionText(store));
                    problems++;
                } else if (!stores.contains(store)) {
                    opened.log().plain(store.location() + ": not pruned, since it belongs to another volume");
                }
            }
            for (Map.Entry<ArchiveStore, Prune.Result> store :
                    run(context, stores).entrySet()) {
                opened.log()
                        .plain((chosen.size() == 1 ? "" : store.getKey().location() + ": ")
                                + store.getValue().summary(dryRun));
                problems += store.getValue().problems();
            }
            if (discardsPast && !dryRun) {
                // A restore learns from them which states may lack contents.
                opened.stores().writeSettings(opened.volume(), opened.log());
            }
            return problems == 0 ? 0 : 1;
        }
    }
}
