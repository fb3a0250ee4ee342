package org.scoutfs.app.facts;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.system.Signals;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A command that looks at the mounts of this host, and at their archive stores. */
@Command
public abstract class WatchCommand extends CommandWithHelp implements Callable<Integer> {
    @Option(
            names = {"-s", "--store"},
            paramLabel = "STORE",
            description =
                    "Show only this archive store, given by its name or its place. The option may be given more than"
                            + " once.")
    protected List<String> stores = new ArrayList<>();

    @Option(
            names = "--mounts",
            paramLabel = "DIR",
            description = "Look for the runtime directories of mounts here (default: /run/scoutfs).")
    protected Path run = MountFacts.RUN;

    protected final void check(boolean holds, String text) {
        if (!holds) {
            throw mistake(text);
        }
    }

    /** They may go away later. */
    protected final void checkStores() {
        stores.forEach(store -> check(
                KnownStore.NAME.matcher(store).matches() || Storages.hasPlace(store),
                "--store: there is no directory '" + store + "'"));
    }

    /** The same for mounts and stores. */
    protected final void checkPlaces() {
        check(run.equals(MountFacts.RUN) || Files.isDirectory(run), "--mounts: there is no directory '" + run + "'");
        checkStores();
    }

    /** Is open when SIGTERM or SIGINT has come: for commands that run until then. */
    protected static CountDownLatch stopped() {
        CountDownLatch stopped = new CountDownLatch(1);
        Signals.on("TERM", stopped::countDown);
        Signals.on("INT", stopped::countDown);
        return stopped;
    }
}
