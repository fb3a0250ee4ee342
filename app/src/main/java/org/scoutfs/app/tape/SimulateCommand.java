package org.scoutfs.app.tape;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape simulate}. */
@Command(
        name = "simulate",
        description = {
            "Make a simulated tape library in a folder, to try tape without hardware.%n",
            "Commands and agents use it while SCOUTFS_TAPE_FOLDER names the folder. Each cartridge is a folder in"
                    + " 'cartridges'; move one out or in as an operator would. Keep no real data in it.%n"
        },
        footer = {
            "",
            "Example:",
            "  scoutfs tape simulate /var/tmp/library && export SCOUTFS_TAPE_FOLDER=/var/tmp/library"
        })
final class SimulateCommand extends CommandWithHelp implements Callable<Integer> {
    @Parameters(paramLabel = "FOLDER", description = "A new or empty folder.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private Path folder;

    @Option(names = "--drives", paramLabel = "N", description = "The number of drives, from 1 to 16. Default: 2.")
    private int drives = 2;

    @Option(
            names = "--cartridges",
            paramLabel = "N",
            description = "The number of cartridges, from 1 to 1000. Default: 8.")
    private int cartridges = 8;

    @Option(
            names = "--size",
            paramLabel = "SIZE",
            converter = ByteSizes.SizeConverter.class,
            description = "The size at which a cartridge counts as full; it still takes the rest of a file."
                    + " From 1M to 100G; default: 1G.")
    private long sizeBytes = 1L << 30;

    @Override
    public Integer call() throws IOException {
        if (drives < 1
                || drives > 16
                || cartridges < 1
                || cartridges > 1000
                || sizeBytes < 1L << 20
                || sizeBytes > 100L << 30) {
            throw mistake("--drives must be from 1 to 16, --cartridges from 1 to 1000, and --size from 1M to 100G");
        }
        TapeAccess.simulate(folder, drives, cartridges, sizeBytes);
        out().println("the simulated library has " + Counted.of(drives, "drive") + " and "
                + Counted.of(cartridges, "blank cartridge") + "; to use it, set SCOUTFS_TAPE_FOLDER to "
                + ShownText.of(NameText.of(folder.toAbsolutePath())));
        return 0;
    }
}
