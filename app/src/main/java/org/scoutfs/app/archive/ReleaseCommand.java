package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.space.CopiesUpgrade;
import org.scoutfs.archive.space.NamedReleases;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code scoutfs archive release}: frees the space of archived files on the data device. */
@Command(
        name = "release",
        description = {
            "Remove the contents of archived files from the data device, to free their space.",
            "Names, sizes and times stay. The contents are then only in the stores, and are staged"
                    + " again when they are read.",
            "Without --store, any user can ask the agent to release files that they own or may write,"
                    + " once these are archived. If FILE is -, paths are read from standard input. If no"
                    + " agent runs, root's command runs one until the files are released.",
            "A file is released only if each store of its rule has an intact copy of its current"
                    + " contents, and these are enough for the setting min-copies. Warm copies are read"
                    + " back to check that, and cold ones are compared by checksum."
                    + " The exit code is 1 if a file was not released."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive release results",
            "  scoutfs archive release --store cold /mnt/volume/a/file"
        })
public final class ReleaseCommand extends RequestableCommand {
    @Option(
            names = {"-n", "--dry-run"},
            description = "Release nothing; only list the files that would be released.")
    private boolean dryRun;

    @Override
    int runWithoutStore(CommandSpec command, List<Path> named) throws FsException, IOException, InterruptedException {
        return dryRun ? super.runWithoutStore(command, named) : request(IndexMark.Kind.RELEASE, named);
    }

    @Override
    String missingArgumentsMessage() {
        return "name files or directories";
    }

    @Override
    boolean needsAllStores() {
        return true;
    }

    @Override
    boolean run(ArchiveContext context) throws FsException, IOException, InterruptedException {
        CopiesUpgrade.run(context, dryRun);
        NamedReleases releases = new NamedReleases(new Releaser(context, _ -> false, dryRun), context.log());
        forEachFile((file, ino) -> releases.add(NameText.of(file), ino, isNamed(file)));
        return releases.finish();
    }
}
