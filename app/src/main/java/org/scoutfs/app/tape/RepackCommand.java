package org.scoutfs.app.tape;

import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.tape.jobs.Barcodes;
import org.scoutfs.archive.tape.maintenance.Repack;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape repack}. */
@Command(
        name = "repack",
        description = {
            "Copy what is needed from cartridges to others, and free them.%n",
            "It needs two drives, and leaves out what 'scoutfs archive prune' has given up. While the agent runs, what"
                    + " is damaged or lost comes from online files and other stores. When all copies are read back,"
                    + " the cartridge is erased; a suspect or lost one is retired instead. If a file cannot be"
                    + " copied, it is named, the cartridge is kept, and the exit code is 1.%n",
            JobCommand.HOW + "%n"
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs tape repack --store /srv/warm A00017L9",
            "  scoutfs tape repack --store /srv/warm --to '*L9' --retire A00001L8"
        })
final class RepackCommand extends JobCommand {
    @Parameters(paramLabel = "BARCODE", arity = "1..*", description = "A cartridge to empty.")
    private List<String> barcodes = List.of();

    @Option(
            names = "--to",
            paramLabel = "BARCODE",
            split = ",",
            description = "Write only on these cartridges. A * stands for any characters.")
    private List<String> to = List.of();

    @Option(names = "--retire", description = "Do not erase them: the store forgets them, and never writes on them.")
    private boolean retire;

    @Override
    String kind() {
        return Repack.KIND;
    }

    @Override
    List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        for (String pattern : to) {
            if (!Barcodes.problem(pattern.replace('*', 'A')).isEmpty()) {
                throw mistake("--to expects barcodes, with * for any characters, not '" + ShownText.of(pattern) + "'");
            }
            arguments.add(Repack.TO + pattern);
        }
        if (retire) {
            arguments.add(Repack.RETIRE);
        }
        arguments.addAll(0, barcodes(barcodes));
        return arguments;
    }
}
