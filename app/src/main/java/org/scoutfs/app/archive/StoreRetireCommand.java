package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.rules.RuleStores;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.archive.upkeep.Retirement;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive store retire}: copies a store into its heir, so that it can be switched off. */
@Command(
        name = "retire",
        description = {
            "Copy everything that is needed from a store into another one, so that the first can be" + " switched off.",
            "This includes the earlier states of the catalog, with the deleted and overwritten files"
                    + " that they keep. As soon as the command starts, the store gets no more copies, and the other"
                    + " one takes its place in the rules. Agents may keep running.",
            "Nothing is deleted. If the command is interrupted, repeat it: it resumes where it" + " stopped."
        },
        footer = {
            "",
            "The exit code is 1 if copies are damaged. Repair them and repeat the command, or give"
                    + " them up with 'scoutfs archive store lose --force'.",
            "",
            "Example:",
            "  scoutfs archive store add -p /mnt/volume new /mnt/new",
            "  scoutfs archive store retire -p /mnt/volume cold"
        })
final class StoreRetireCommand extends VolumeStoresCommand {
    @Parameters(paramLabel = "STORE", description = "The name of the store to retire.")
    private String name = "";

    @Option(
            names = "--to",
            paramLabel = "STORE",
            description = "Copy into this store. Default: the active directory or bucket that was added last.")
    private @Nullable String to;

    @Mixin
    private UnencryptedOption unencrypted = new UnencryptedOption();

    @Override
    void run(VolumeStores stores, Host host, AgentLog log) throws FsException, IOException, InterruptedException {
        KnownStore known = stores.find(name);
        stores.requireNotNeededAgain(known);
        // The store is treated as retiring here, so that it is opened even if it was lost.
        ArchiveSettings settings = stores.settings().with(known.withState(KnownStore.State.RETIRING, 0));
        try (StoreSet opened = stores.open(settings)) {
            if (known.state() == KnownStore.State.RETIRED) {
                // The volume's ownership of the store is ended again, because the previous run may have been
                // interrupted before that step.
                ArchiveStore retired = opened.store(known.id());
                if (retired != null) {
                    Handover.takeFromVolume(stores.volume(), retired);
                }
                log.plain(retiredMessage(known));
                return;
            }
            ArchiveStore store = VolumeStores.require(opened, known);
            ArchiveStore heir = chooseHeir(stores, opened, known);
            unencrypted.checkHeir(opened, store, heir);
            requireChosen(RuleStores.read(stores.volume(), stores.settings()), known, opened, heir, host);
            ArchiveContext context = new ArchiveContext(stores.volume(), opened, log);
            Retirement.Result result;
            try {
                result = new Retirement(context, store, heir).run();
            } finally {
                context.journal().write();
            }
            log.plain("copied " + Counted.of(result.copies(), "object") + ", " + ByteSizes.humanSpaced(result.bytes())
                    + "; the past has " + Counted.of(result.states(), "state"));
            if (result.failed() > 0) {
                throw new FsException(
                        Errno.EIO,
                        "the store " + known.shown() + " is not retired, since "
                                + Counted.of(result.failed(), "copy or state is", "copies or states are")
                                + " damaged",
                        new Advice("run 'scoutfs archive verify --all --repair' and repeat this. Lost states are"
                                + " given up with 'scoutfs archive prune --discard-lost-states', and all that"
                                + " is damaged with 'scoutfs archive store lose --force "
                                + known.name() + "'"));
            }
            log.plain(retiredMessage(known));
        }
    }

    /** Throws if the default heir would get the files of a rule that may have been written to keep them out of it. */
    private void requireChosen(RuleStores rules, KnownStore retiring, StoreSet opened, ArchiveStore heir, Host host)
            throws FsException {
        KnownStore known = Objects.requireNonNull(opened.settings().store(heir.id()));
        List<String> widened = rules.leavingOut(known, retiring);
        if (to == null
                && !widened.isEmpty()
                && !rules.isNew(known, host.clock().wallTime().seconds())) {
            throw new FsException(
                    Errno.EINVAL,
                    "the rule '" + widened.getFirst() + "' names " + retiring.name() + " and leaves out " + known.name()
                            + ", which would get its files as the heir",
                    new Advice("add a new store first; or, if " + known.name() + " may have these files, repeat this"
                            + " command with --to " + known.name()));
        }
    }

    private static String retiredMessage(KnownStore store) {
        return "the store " + store.shown() + " is retired, and may be switched off";
    }

    /**
     * Returns the heir: the store given with --to, else the one that an earlier run chose, else the active directory or
     * bucket that was added last.
     */
    private ArchiveStore chooseHeir(VolumeStores stores, StoreSet opened, KnownStore retiring) throws FsException {
        KnownStore earlier = opened.settings().store(retiring.heir());
        List<KnownStore> candidates = to != null
                ? List.of(stores.find(to))
                : earlier != null && earlier.state() == KnownStore.State.ACTIVE
                        ? List.of(earlier)
                        : opened.settings().stores().reversed();
        for (KnownStore candidate : candidates) {
            if (candidate.id() != retiring.id()
                    && candidate.state() == KnownStore.State.ACTIVE
                    && !TapeStores.isTapeStore(VolumeStores.require(opened, candidate))) {
                return VolumeStores.require(opened, candidate);
            }
        }
        throw new FsException(
                Errno.EINVAL,
                (to != null ? "'" + to + "' is not" : "the volume does not have")
                        + " another active store in a directory or bucket",
                new Advice("add one with 'scoutfs archive store add'; a tape store cannot take the past of another"
                        + " store"));
    }
}
