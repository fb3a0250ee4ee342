package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.app.archive.JobTerminal;
import org.scoutfs.app.archive.StoresOrVolume;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.jobs.Barcodes;
import org.scoutfs.cli.command.CommandWithHelp;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** A command that the process with the drives carries out. */
@Command
abstract class JobCommand extends CommandWithHelp implements Callable<Integer> {
    static final String HOW = "The agent with the drives does the work. If none runs, run the command on their host."
            + " Ctrl-C stops the work; repeating the command is safe.";

    @Mixin
    private StoresOrVolume store = new StoresOrVolume();

    /** A name in {@link JobKinds}. */
    abstract String kind();

    /** Refuses mistakes in the call. */
    abstract List<String> arguments();

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        List<String> arguments = arguments();
        try (Host host = Host.system();
                ArchiveStore opened = store.openTape(host)) {
            new JobTerminal(commandLine()).run(host, List.of(opened), null, kind(), arguments);
        }
        return 0;
    }

    final List<String> barcodes(List<String> typed) {
        for (String barcode : typed) {
            if (!Barcodes.problem(barcode).isEmpty()) {
                throw mistake(Barcodes.problem(barcode));
            }
        }
        return typed;
    }
}
