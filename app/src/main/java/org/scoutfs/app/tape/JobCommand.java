package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.app.archive.JobTerminal;
import org.scoutfs.app.archive.StoresOrVolume;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.Barcodes;
import org.scoutfs.archive.tape.TapeProgress;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** A command whose work is done as a job by the process that has the drives. */
@Command
abstract class JobCommand extends CommandWithHelp implements Callable<Integer> {
    static final String HOW = "The agent with the drives does the work. If no agent runs, run the command on the"
            + " host with the drives." + " Ctrl-C stops the work; repeating the command is safe.";

    @Mixin
    private StoresOrVolume store = new StoresOrVolume();

    /** Returns the kind of job, a name in {@link JobKinds}. */
    abstract String kind();

    /** Returns the arguments for the job, and throws if the command line is invalid. */
    abstract List<String> arguments();

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        List<String> arguments = arguments();
        try (Host host = Host.system();
                ArchiveStore opened = store.openTape(host)) {
            try {
                new JobTerminal(commandLine()).run(host, List.of(opened), null, kind(), arguments);
            } catch (FsException e) {
                // A job that has reported damage fails, and has made a cartridge suspect.
                if (e.errno() == Errno.EIO) {
                    awaitAlerts(opened, host);
                }
                throw e;
            }
            awaitAlerts(opened, host);
        }
        return 0;
    }

    private void awaitAlerts(ArchiveStore opened, Host host) throws IOException, InterruptedException {
        if (changesAlerts()) {
            TapeProgress.awaitReport(opened, host.clock());
        }
    }

    /**
     * Whether the job changes which cartridges are lost or suspect. The command then ends only when the status shows
     * it.
     */
    boolean changesAlerts() {
        return false;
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
