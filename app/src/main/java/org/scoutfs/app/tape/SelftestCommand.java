package org.scoutfs.app.tape;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape selftest}. */
@Command(
        name = "selftest",
        description = {
            "Test a drive with the scratch cartridge in it, and print a report to send us.%n",
            "The cartridge must be blank or from a former selftest; any other is refused unchanged."
                    + " The data of a former selftest is erased. The test writes a label and tar files, reads them"
                    + " back, unloads, loads and appends. The first load of an LTO-9"
                    + " cartridge can take two hours. Ctrl-C or SIGTERM stops it after the command in flight.%n",
            TapeCommand.EXPERIMENTAL
        },
        footer = {"", "Example:", "  scoutfs tape selftest /dev/sg3 | tee report.txt"})
final class SelftestCommand extends CommandWithHelp implements Callable<Integer> {
    private static final long MIN_BYTES = 1L << 20;
    /** The largest allowed size. It limits the memory for the checksums of everything that is written. */
    private static final long MAX_BYTES = 1L << 40;

    @Parameters(paramLabel = "DEVICE", description = "The drive, as /dev/sgN; 'scoutfs tape status' lists them.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private Path device;

    @Option(
            names = "--size",
            paramLabel = "SIZE",
            converter = ByteSizes.SizeConverter.class,
            description = "How much to write, from 1M to 1T. Default: 16G.")
    private long sizeBytes = 16L << 30;

    @Override
    public Integer call() throws FsException, IOException {
        if (sizeBytes < MIN_BYTES || sizeBytes > MAX_BYTES) {
            throw mistake("--size must be from 1M to 1T");
        }
        SelftestReport.run(device, sizeBytes, out(), err());
        return 0;
    }
}
