package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.hosts.AgentEntry;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.hosts.Stamps;
import org.scoutfs.archive.hosts.StoreView;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive store accept}: declares which of several copies of a store is the store. */
@Command(
        name = "accept",
        description = {
            "Declare that what this host sees at the place of a store is that store.",
            "Agents and commands refuse a store that lacks what was last written to it, and release and delete nothing"
                    + " while a host sees such a copy. Use this command if the store went back in time, as after a"
                    + " failover to a replica, or when a clone is gone. Keep any other copy until"
                    + " 'scoutfs archive verify --all' finds nothing missing."
        },
        footer = {"", "Example:", "  scoutfs archive store accept -p /mnt/volume cold"})
final class StoreAcceptCommand extends VolumeStoresCommand {
    @Parameters(paramLabel = "STORE", description = "The name of the store, or its directory or bucket.")
    private String name = "";

    @Option(
            names = "--force",
            description = "Accept a copy that lacks the last writes although another host sees the one that has them.")
    private boolean force;

    @Override
    void run(VolumeStores stores, Host host, AgentLog log) throws FsException, IOException {
        KnownStore known = stores.find(name);
        if (!known.state().isUsable()) {
            throw new FsException(
                    Errno.EINVAL,
                    "the store " + known.shown() + " is " + known.state().word(),
                    new Advice(known.takeBackAdvice()));
        }
        try (StoreSet opened =
                stores.open(new ArchiveSettings(List.of(known), Map.of(), 0)).requireAll()) {
            ArchiveStore store = opened.all().getFirst();
            Ownership.requireOwner(stores.volume(), List.of(store));
            Roster roster = Roster.read(stores.volume());
            Stamps stamps = new Stamps(stores.volume(), store, host);
            boolean complete = stamps.isLatestInStore();
            if (!complete && !force) {
                requireNoBetterCopy(roster, known);
            }
            stamps.accept();
            log.plain("what this host sees as " + known.shown() + " is the store now");
            if (!complete) {
                log.plain("it lacks what was last written on "
                        + roster.stamp(known.id()).host() + ". Run 'scoutfs archive verify --all"
                        + " --repair', and keep any other copy of the"
                        + " store until that finds nothing missing");
            }
            roster.agents().stream()
                    .filter(agent -> complete && agent.has(known.id(), StoreView.Access.CLONE))
                    .forEach(agent -> log.problem("nothing is released or deleted while the agent " + agent.shown()
                            + " sees another copy: mount the store there, or stop that agent and"
                            + " repeat this command"));
        }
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
