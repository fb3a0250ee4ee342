package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/**
 * Base class for commands that work on files of a mounted volume and their copies in its stores. The exit code is 1
 * unless the command succeeded for all files.
 */
abstract class FilesCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Parameters(
            arity = "0..*",
            paramLabel = "FILE",
            description = "Name files on the mount. A directory stands for all files below it.")
    private List<Path> files = List.of();

    /** The paths to work on, as {@link #withListed} returned them. */
    private final Set<Path> named = new LinkedHashSet<>();

    /** Whether all named files and directories could be found and listed. */
    private boolean complete = true;

    /** The work that a command does for each file. */
    @FunctionalInterface
    interface Action {
        void on(Path file, long ino) throws FsException, IOException, InterruptedException;
    }

    /**
     * Does the command's work, with the stores open.
     *
     * @return whether it succeeded for all files
     */
    abstract boolean run(ArchiveContext context) throws FsException, IOException, InterruptedException;

    /**
     * Runs the command if no {@code --store} was given. By default, it uses the stores that the volume knows.
     *
     * @return the exit code
     */
    int runWithoutStore(CommandSpec command, List<Path> arguments)
            throws FsException, IOException, InterruptedException {
        return runWithStores();
    }

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        return target.stores().isEmpty() ? runWithoutStore(commandLine().getCommandSpec(), files) : runWithStores();
    }

    private int runWithStores() throws FsException, IOException, InterruptedException {
        checkOptions();
        if (isForAll() == !files.isEmpty()) {
            throw mistake(missingArgumentsMessage());
        }
        named.addAll(withListed(files));
        try (Host host = Host.system();
                ArchiveTarget.Opened opened = target.open(host, needsAllStores(), repairsHeaders())) {
            return run(opened.context()) && complete ? 0 : Failures.FAILED;
        }
    }

    /** Returns the paths to work on: the arguments, to which a subclass may add paths from standard input. */
    List<Path> withListed(List<Path> arguments) throws FsException, IOException {
        return arguments;
    }

    /** Returns whether the volume's other stores are opened in addition to those from the command line. */
    boolean needsAllStores() {
        return false;
    }

    /** Returns whether a store that has lost its header gets it back. */
    boolean repairsHeaders() {
        return false;
    }

    /** Rejects options that cannot be combined. It is called before any store is opened. */
    void checkOptions() {}

    final ArchiveTarget target() {
        return target;
    }

    final boolean hasFiles() {
        return !files.isEmpty();
    }

    /** Returns whether the command applies to all files of the volume. */
    boolean isForAll() {
        return false;
    }

    String missingArgumentsMessage() {
        return "name files, or --all";
    }

    /** Returns whether the user named a file directly, rather than a directory that contains it. */
    final boolean isNamed(Path file) {
        return named.contains(file);
    }

    /**
     * Runs an action for each named file, and for the files below each named directory. A name that cannot be found or
     * listed is reported and skipped.
     */
    final void forEachFile(Action action) throws FsException, IOException, InterruptedException {
        for (Path path : named) {
            if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                visit(path, action);
            } else if (!isOfVolume(path) || !new SurveyedFiles(action, this::failed).walk(path)) {
                new ListedFiles(target.mountPath(), this::failed).walk(path, action);
            }
        }
    }

    private boolean isOfVolume(Path path) {
        try {
            return target.ino(path) != 0;
        } catch (FsException e) {
            return false;
        }
    }

    private void visit(Path file, Action action) throws FsException, IOException, InterruptedException {
        long ino;
        try {
            ino = target.ino(file);
        } catch (FsException e) {
            if (named.size() == 1) {
                throw e;
            }
            failed(Failures.reason(e));
            return;
        }
        action.on(file, ino);
    }

    private void failed(String problem) {
        complete = false;
        target.log().problem(problem);
    }
}
