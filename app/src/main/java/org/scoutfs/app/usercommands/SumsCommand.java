package org.scoutfs.app.usercommands;

import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.error.Errno;
import picocli.CommandLine.Command;

/** {@code scoutfs archive sums}: prints the recorded SHA-256 of archived files. */
@Command(
        name = "sums",
        description = {
            "Print the recorded SHA-256 of archived files, in the format of sha256sum.",
            "Any user can ask about files that they own or may read. No contents are read or"
                    + " recalled. The exit code is 1 if a file has no checksum for its current contents."
        },
        footer = {"", "Example:", "  scoutfs archive sums results > SHA256SUMS"})
public final class SumsCommand extends FactsCommand {
    @Override
    void print(FileState file, UserReport report) {
        if (file.sha256().isEmpty()) {
            report.failed(
                    file.path(),
                    Errno.ENODATA,
                    ArchiveRecord.copies(file.facts()).isEmpty()
                            ? "no sum yet: its present contents are not archived"
                            : "it was archived without a sum; use sha256sum");
        } else {
            report.exactLines(file.sumLine());
            report.result(file);
        }
    }
}
