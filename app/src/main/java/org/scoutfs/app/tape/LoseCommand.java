package org.scoutfs.app.tape;

import java.util.List;
import org.scoutfs.archive.tape.Losses;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape lose}. */
@Command(
        name = "lose",
        description = {
            "Give up cartridges that are gone or destroyed.%n",
            "The copies on them count as damaged: readers get another copy or an error instead of waiting, and these"
                + " copies do not allow a file to be released. Nothing is erased. 'scoutfs tape repack' recreates the"
                + " copies from online files and other stores, unless the cartridge is unseen.%n",
            JobCommand.HOW + "%n"
        },
        footer = {"", "Example:", "  scoutfs tape lose --store /srv/warm A00017L9"})
final class LoseCommand extends JobCommand {
    @Parameters(paramLabel = "BARCODE", arity = "1..*", description = "A cartridge of the store.")
    private List<String> barcodes = List.of();

    @Option(
            names = "--undo",
            description = "The cartridges were found again. They stay suspect until they are verified.")
    private boolean undo;

    @Override
    String kind() {
        return undo ? Losses.UNDO : Losses.LOSE;
    }

    @Override
    List<String> arguments() {
        return barcodes(barcodes);
    }

    @Override
    boolean changesAlerts() {
        return true;
    }
}
