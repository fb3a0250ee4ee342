package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.Objects;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.AgentEntry;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.hosts.Stamps;
import org.scoutfs.archive.hosts.StoreView;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.upkeep.ProtectionCheck;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive store accept}: takes a store back into use, whatever has put it out of use. */
@Command(
        name = "accept",
        description = {
            "Take a store back into use.",
            "A lost, retiring or retired store becomes active, and the agents copy what it has missed. A store that"
                    + " a restore took over, or could not take over, goes to this volume; its owner until then can"
                    + " only stage from it.",
            "For a store that is in use, the command declares that what this host sees at its place is the store."
                    + " Agents refuse a store that went back in time, as after a failover to a replica, and release"
                    + " and delete nothing while a host sees a clone. Keep any other copy until 'scoutfs archive"
                    + " verify --all' finds nothing missing."
        },
        footer = {"", "Example:", "  scoutfs archive store accept -p /mnt/volume cold"})
final class StoreAcceptCommand extends VolumeStoresCommand {
    @Parameters(paramLabel = "STORE", description = "The name of the store.")
    private String name = "";

    @Option(
            names = "--force",
            description = "Accept a copy that lacks the last writes although another host sees the one that has them.")
    private boolean force;

    @Mixin
    private UnencryptedOption unencrypted = new UnencryptedOption();

    @Mixin
    private PublicOption exposure = new PublicOption();

    @Override
    void run(VolumeStores stores, Host host, AgentLog log) throws FsException, IOException {
        Volume volume = stores.volume();
        KnownStore known = stores.find(name);
        KnownStore active = known.activeAgain(host.clock().wallTime().seconds());
        try (StoreSet opened = stores.open(ArchiveSettings.NONE.with(active))) {
            ArchiveStore store = VolumeStores.require(opened, known);
            Stamps stamps = new Stamps(volume, store, host);
            if (known.state().isEnded()) {
                activate(stores, active, store, host, log);
            } else if (Ownership.isOwner(volume, store)) {
                acceptCopy(Roster.read(volume), stamps, known, log);
                return;
            } else if (!Handover.mayAdopt(volume, store)) {
                throw new FsException(
                        Errno.EPERM,
                        "the volume at " + mount.get() + " has not owned the store " + known.shown()
                                + ", and was not restored to replace its owner",
                        new Advice("name a store of this volume, or make one with 'scoutfs archive store add'"));
            }
            if (!Ownership.isOwner(volume, store) && Handover.mayAdopt(volume, store)) {
                takeOwnership(volume, known, store, host, log);
            }
            log.plain(stores.use(known.name(), store));
            // This is a decision of its own: no agent has watched a store that was out of use, so none can tell
            // whether another host sees a better copy.
            if (Ownership.isOwner(volume, store) && !stamps.isLatestInStore()) {
                log.problem("what this host sees there lacks the last writes, so the agents refuse it. Mount the"
                        + " complete store; if there is none, repeat this command");
            }
        }
    }

    private void activate(VolumeStores stores, KnownStore active, ArchiveStore store, Host host, AgentLog log)
            throws FsException, IOException {
        Volume volume = stores.volume();
        stores.requireUsable(active, store, unencrypted);
        if (Ownership.isOwner(volume, store) || Handover.mayAdopt(volume, store)) {
            exposure.requirePrivate(store);
        }
        if (Handover.wasRetiredBy(volume, store)) {
            Handover.giveBack(store, volume);
        }
        long now = host.clock().wallTime().seconds();
        stores.change(present -> {
            VolumeStores.requireFree(present, active.id(), active.name(), active.place());
            return present.with(
                    Objects.requireNonNull(present.store(active.id())).activeAgain(now));
        });
        ProtectionCheck.begin(volume, store, exposure.isAllowed(), now, log);
    }

    private static void takeOwnership(Volume volume, KnownStore known, ArchiveStore store, Host host, AgentLog log)
            throws FsException, IOException {
        if (store.isLocked()) {
            throw new FsException(
                    Errno.EBUSY,
                    "an agent of another volume archives into the store " + known.shown(),
                    new Advice("stop the agents of the volume with fsid %016x first".formatted(store.fsid())));
        }
        CatalogState last = store.catalog(host).latest();
        ArchiveSettings.read(store).extendPastOf(volume, host.clock(), log);
        Handover.giveToMounted(store, volume);
        // The volume may have been restored from an older state while this store was away.
        if (last != null) {
            log.plain(("the last state in the store %s is of %s. If it has newer files than the volume, copy them"
                            + " within keep-past: 'scoutfs archive ls' and 'undelete' read it with --at @%d")
                    .formatted(known.name(), LocalTimes.text(last.unixSeconds()), last.unixSeconds()));
        }
    }

    private void acceptCopy(Roster roster, Stamps stamps, KnownStore known, AgentLog log)
            throws FsException, IOException {
        boolean complete = stamps.isLatestInStore();
        if (!complete && !force) {
            requireNoBetterCopy(roster, known);
        }
        stamps.accept();
        log.plain("what this host sees as " + known.shown() + " is the store now");
        if (!complete) {
            log.plain("it lacks what was last written on "
                    + roster.stamp(known.id()).host()
                    + ". Run 'scoutfs archive verify --all --repair', and keep any other copy of the store until"
                    + " that finds nothing missing");
        }
        roster.agents().stream()
                .filter(agent -> complete && agent.has(known.id(), StoreView.Access.CLONE))
                .forEach(agent -> log.problem("nothing is released or deleted while the agent " + agent.shown()
                        + " sees another copy: mount the store there, or stop that agent and repeat this command"));
    }

    private static void requireNoBetterCopy(Roster roster, KnownStore known) throws FsException {
        for (AgentEntry agent : roster.agents()) {
            StoreView view = agent.view(known.id());
            if (view != null && view.access().reaches()) {
                throw new FsException(
                        Errno.EBUSY,
                        "this host sees an older copy of " + known.shown() + " than the agent " + agent.shown(),
                        new Advice(
                                "mount what that host sees here, too; or give --force, and its later writes no longer"
                                        + " count"));
            }
        }
    }
}
