package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.archive.JobTerminal;
import org.scoutfs.app.archive.RebuildOptions;
import org.scoutfs.archive.tape.LabelJob;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape label}. */
@Command(
        name = "label",
        description = {
            "Label blank cartridges, so that a store can write to them.%n",
            "Without --force, a cartridge with any data is refused and left unchanged. Without a robot,"
                    + " insert a cartridge and name the barcode that it should get."
                    + " The first load of an LTO-9 cartridge can take two hours.%n",
            JobCommand.HOW + "%n"
        },
        footer = {"", "Example:", "  scoutfs tape label --store /srv/warm --blank 10"})
final class LabelCommand extends JobCommand {
    @Parameters(paramLabel = "BARCODE", description = "A cartridge in the library.")
    private List<String> barcodes = List.of();

    @Option(names = "--blank", paramLabel = "N", description = "Label the next N cartridges that turn out to be blank.")
    private @Nullable Integer blank;

    @Option(
            names = "--force",
            description = "Erase all data on the named cartridges if they hold data without a ScoutFS label, have"
                    + " partitions, are left from a selftest, or were retired from this store and are not needed. Other"
                    + " cartridges with this store's label are not erased.")
    private boolean force;

    @Option(
            names = "--of-store",
            paramLabel = "ID",
            converter = RebuildOptions.Id.class,
            description = "With --force: also erase the named cartridges if they belong to the ScoutFS store with this"
                    + " id. All copies of that store on them are lost.")
    private String ofStore = "";

    @Option(
            names = LabelJob.DISCARD,
            description =
                    "With --force: also erase retired cartridges that files may need, or that were never read. The"
                        + " files on them are lost unless another store has them. Run the command without this option"
                        + " first, to see their names.")
    private boolean discard;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        if (barcodes.isEmpty() == (blank == null)) {
            throw mistake("name either barcodes or --blank");
        }
        if (blank != null && blank < 1) {
            throw mistake("--blank must be above 0");
        }
        if (force ? blank != null : !ofStore.isEmpty()) {
            throw mistake(force ? "--force needs the barcodes of the cartridges to erase" : "--of-store needs --force");
        }
        if (discard && !force) {
            throw mistake(LabelJob.DISCARD + " needs --force");
        }
        List<String> arguments = new ArrayList<>(
                blank == null
                        ? JobTerminal.barcodes(commandLine(), barcodes)
                        : List.of(LabelJob.BLANK, blank.toString()));
        if (discard) {
            arguments.addFirst(LabelJob.DISCARD);
        }
        if (force) {
            arguments.addFirst(LabelJob.FORCE + (ofStore.isEmpty() ? "" : "=" + ofStore));
        }
        return run(LabelJob.KIND, arguments);
    }
}
