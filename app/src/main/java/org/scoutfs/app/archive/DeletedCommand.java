package org.scoutfs.app.archive;

import java.io.IOException;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.past.DeletedFile;
import org.scoutfs.archive.volume.AgentQuestions;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive deleted}: lists the caller's deleted files that the archive knows. */
@Command(
        name = "deleted",
        description = {
            "List your own deleted files and directories that the archive still knows.",
            "It needs neither root nor access to the store, but an archive agent of this version of"
                    + " ScoutFS must run on this host."
        },
        footer = {
            "",
            "Each line shows when the catalog last had the file, its size, whether its contents were"
                    + " archived at that time, and its path. The path of a directory ends with /. A file is"
                    + " left out if it was only moved, if it has another name, or if its path exists again. The"
                    + " lines are not sorted.",
            "",
            "Examples:",
            "  scoutfs archive deleted projects | sort",
            "  scoutfs archive undelete projects/report.txt"
        })
final class DeletedCommand extends ListingCommand {
    private static final String LINE = "%-19s %11s  %-12s  %s\n";

    @Parameters(
            arity = "0..1",
            paramLabel = "DIR",
            description = "Search at and below this directory, which may itself be deleted. Default: the working"
                    + " directory.")
    private String directory = ".";

    private boolean any;

    @Override
    protected void list(Output out) throws FsException {
        try (Host host = Host.system()) {
            AgentQuestions questions = new AgentQuestions(host.clock());
            UserPath path = UserPath.ofDirectory(directory);
            path.findDeleted(questions, files -> {
                files.forEach(file -> print(out, new DeletedRow(path.shown(file), file)));
                // checkError() flushes, and detects that the reader of a pipe has gone.
                return !out().checkError();
            });
            if (!any) {
                remark("the archive knows no deleted file of yours at or below '" + directory + "'");
            }
            String earlier = path.earlierHistory(questions);
            if (!earlier.isEmpty()) {
                remark(earlier);
            }
        } catch (FsException e) {
            // ENOTTY becomes EOPNOTSUPP, because the message for ENOTTY advises using cp, which does not help here.
            Errno errno = e.errno() == Errno.ENOTTY ? Errno.EOPNOTSUPP : e.errno();
            throw new FsException(errno, "'" + directory + "': " + Reason.of(e));
        } catch (IOException e) {
            throw new FsException(Failures.errno(e), "'" + directory + "': " + Reason.of(e));
        }
    }

    private void print(Output out, DeletedRow row) {
        if (!any) {
            out.decoration(LINE.formatted("LAST SEEN", "SIZE", "CONTENTS", "PATH"));
            any = true;
        }
        out.row(row);
    }

    private record DeletedRow(String path, DeletedFile file) implements Row {
        /** Returns the inode to show. An empty file counts as archived, because the catalog has everything about it. */
        private ShownInode inode() {
            InodeItem item = file.inode().item();
            return new ShownInode(item, item.size() == 0 ? PathHistory.Stored.ARCHIVED : file.stored());
        }

        @Override
        public String text() {
            InodeItem item = file.inode().item();
            boolean regular = Modes.isRegular(item.mode());
            return LINE.formatted(
                    LogRow.time(file.state().unixSeconds()),
                    regular ? ByteSizes.humanSpaced(item.size()) : "-",
                    regular ? inode().contents() : "-",
                    ShownText.of(path) + (Modes.isDirectory(item.mode()) && !path.endsWith("/") ? "/" : ""));
        }

        @Override
        public void fields(FieldSink to) {
            to.text("path", path);
            to.signed("last_seen", file.state().unixSeconds());
            inode().fields(to);
        }
    }
}
