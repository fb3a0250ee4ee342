package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stores.ArchiveSettings;
import org.scoutfs.archive.stores.KnownStore;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.cli.command.Advice;
import org.scoutfs.cli.command.CommandWithHelp;
import org.scoutfs.cli.ioctl.VolumePath;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive store lose}: declares a store lost, so that its copies no longer count. */
@Command(
        name = "lose",
        description = {
            "Give up a store that is gone or destroyed. Released files that only this store had"
                    + " become unreadable.",
            "The store's copies no longer count, and no file waits for it. Files that a rule sent to"
                    + " this store are copied into all other stores instead. Reading a released file that only"
                    + " this store had fails with an error, and 'scoutfs status' lists the file.",
            "Nothing in the store is deleted: 'scoutfs archive store add' takes it back."
        },
        footer = {"", "Example:", "  scoutfs archive store lose -p /mnt/volume cold"})
final class StoreLoseCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private VolumePath mount = new VolumePath();

    @Parameters(paramLabel = "STORE", description = "The name of the store, or its directory or bucket.")
    private String name = "";

    @Option(
            names = {"-f", "--force"},
            description = "Give up the store even though it still answers.")
    private boolean force;

    @Override
    public Integer call() throws FsException, IOException {
        AgentLog log = ArchiveTarget.log(commandLine().getCommandSpec());
        try (Host host = Host.system();
                VolumeStores stores = new VolumeStores(mount.get(), host, log)) {
            KnownStore known = stores.find(name);
            if (known.state() == KnownStore.State.RETIRED) {
                log.plain("the store " + known.shown() + " is retired, and no file needs it");
                return 0;
            }
            if (!force && known.state().isUsable()) {
                requireGone(stores, known);
            }
            long now = host.clock().wallTime().seconds();
            ArchiveSettings settings = stores.change(present -> present.with(
                    Objects.requireNonNull(present.store(known.id())).withState(KnownStore.State.LOST, now)));
            log.plain("the store " + known.shown() + " is lost, and its copies no longer count");
            int left = settings.ids(KnownStore.State.ACTIVE::equals).size();
            log.plain(
                    left == 0
                            ? "the volume has no store now: add one with 'scoutfs archive store add'"
                            : "the volume has " + Counted.of(left, "active store")
                                    + "; a store that you add gets a copy of each file");
            log.plain("the agent searches for files that only this store had: see 'scoutfs archive store list'");
        }
        return 0;
    }

    private static void requireGone(VolumeStores stores, KnownStore known) throws FsException, IOException {
        try (StoreSet opened = stores.open(stores.settings())) {
            if (opened.store(known.id()) != null) {
                throw new FsException(
                        Errno.EBUSY,
                        "the store " + known.shown() + " still answers, so it is not given up",
                        new Advice("'scoutfs archive store retire' saves what only it has; --force gives it up without"
                                + " saving anything"));
            }
        }
    }
}
