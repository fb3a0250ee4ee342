package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.app.archive.JobTerminal;
import org.scoutfs.archive.tape.Barcodes;
import org.scoutfs.archive.tape.Repack;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape repack}. */
@Command(
        name = "repack",
        description = {
            "Copy the needed files to other cartridges, then erase the named ones.%n",
            "It needs two drives. While the agent runs, damaged or lost copies are taken from online files"
                    + " and other stores. When all new copies have been read back, the whole source cartridge is"
                    + " erased for reuse. Copies that 'scoutfs archive prune' has given up are not copied, and are"
                    + " then gone for good. A suspect or lost cartridge is retired instead of erased."
                    + " If a file cannot be copied, it is named, the cartridge is kept, and the exit code is 1.%n",
            JobCommand.HOW + "%n"
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs tape repack --store /srv/warm A00017L9",
            "  scoutfs tape repack --store /srv/warm --to '*L9' --retire A00001L8"
        })
final class RepackCommand extends JobCommand {
    @Parameters(paramLabel = "BARCODE", arity = "1..*", description = "A cartridge to empty and then erase or retire.")
    private List<String> barcodes = List.of();

    @Option(
            names = "--to",
            paramLabel = "BARCODE",
            split = ",",
            description = "Write the new copies only to these cartridges. A * stands for any characters.")
    private List<String> to = List.of();

    @Option(
            names = "--retire",
            description = "Do not erase the emptied cartridges. The store deletes its records and indexes of them,"
                    + " until 'archive verify' or 'rebuild' takes them back.")
    private boolean retire;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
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
        arguments.addAll(0, JobTerminal.barcodes(commandLine(), barcodes));
        return run(Repack.KIND, arguments);
    }
}
