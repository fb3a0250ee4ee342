package org.scoutfs.app.archive;

import picocli.CommandLine.Command;

/** {@code scoutfs archive deleted}: the former name of {@code ls --deleted}. */
@Command(name = "deleted")
final class DeletedCommand extends LsCommand {
    DeletedCommand() {
        deleted = true;
    }
}
