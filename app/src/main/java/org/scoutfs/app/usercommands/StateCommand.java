package org.scoutfs.app.usercommands;

import picocli.CommandLine.Command;

/** {@code scoutfs archive state}: lists files with their archive state and number of copies. */
@Command(
        name = "state",
        description = {
            "List files with their archive state and the number of their copies.",
            "Any user can ask about files that they own or may read. No file is recalled."
        },
        footer = {
            "",
            "States:",
            "  online     on disk only: it is empty, or its current contents are not archived",
            "  archived   on disk and in the archive",
            "  offline    only in the archive",
            "  partial    partly on disk, partly only in the archive",
            "  staging    a user has requested that it be staged",
            "",
            "Example:",
            "  scoutfs archive state results"
        })
public final class StateCommand extends FactsCommand {
    private boolean headed;

    @Override
    void print(FileState file, UserReport report) {
        if (!headed) {
            report.decoration(FileState.HEADING);
            headed = true;
        }
        report.row(file);
    }
}
