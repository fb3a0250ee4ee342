package org.scoutfs.common.output;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A command that lists or shows: it says which records, the options say in which form. */
@Command
public abstract class ListingCommand extends CommandWithHelp implements Callable<Integer> {
    @Option(
            order = HelpLayout.SHARED,
            names = "--json",
            description =
                    "Print one JSON object a line instead, with all fields, whole numbers, and names as they are.")
    private boolean json;

    /** Gives all rows to {@code out} as they come: there may be more than fit into memory. */
    protected abstract void list(Output out) throws FsException, IOException;

    /** Whether the user has asked for JSON. */
    protected final boolean isJson() {
        return json;
    }

    /** Tells a person something beside the records. */
    protected final void remark(String text) {
        err().println(commandLine().getCommandName() + ": " + text);
    }

    @Override
    public final Integer call() throws FsException, IOException {
        Output out = Output.of(out(), json);
        try {
            list(out);
        } finally {
            out.end();
        }
        return 0;
    }
}
