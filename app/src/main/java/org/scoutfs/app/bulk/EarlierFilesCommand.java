package org.scoutfs.app.bulk;

import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Copies one file or directory of an earlier moment: a part of {@code scoutfs archive restore}. */
@Command(name = "restore")
public final class EarlierFilesCommand extends RestoringCommand {
    private final EarlierFiles files;
    private final byte[] name;
    private final long ino;
    private final HostClock clock;

    @Parameters(paramLabel = "DIR")
    private String into = "";

    @Option(names = "--force")
    private boolean force;

    @Option(names = "--dry-run")
    private boolean dryRun;

    @Option(names = "--move-later")
    private @Nullable String aside;

    /**
     * @param name of the copy; empty if the directory itself gets the entries
     * @param ino of the file or directory
     */
    public EarlierFilesCommand(EarlierFiles files, byte[] name, long ino, HostClock clock) {
        this.files = files;
        this.name = name.clone();
        this.ino = ino;
        this.clock = clock;
    }

    @Override
    protected void restoreAll() throws FsException {
        restore(files, ino, into, name, new RestoreMode(force, true, dryRun, aside), clock);
    }

    @Override
    protected String adviceOnKept() {
        return "restore into another directory, or replace files with --force";
    }
}
