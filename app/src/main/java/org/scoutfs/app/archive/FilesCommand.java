package org.scoutfs.app.archive;

import com.google.errorprone.annotations.MustBeClosed;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.cli.command.CommandWithHelp;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command on files of a mounted volume that have copies in its stores. Exit code 1 if it did not succeed for all. */
abstract class FilesCommand extends CommandWithHelp implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Parameters(
            arity = "0..*",
            paramLabel = "FILE",
            description = "Name files on the mount, or directories for all files in them.")
    private List<Path> files = List.of();

    /** The files after {@link #withListed}. */
    private final Set<Path> named = new LinkedHashSet<>();

    /** Whether all that was named could be found. */
    private boolean complete = true;

    /** What is done with each file. */
    @FunctionalInterface
    interface Action {
        void on(Path file, long ino) throws FsException, IOException, InterruptedException;
    }

    /** @return whether it succeeded for all files */
    abstract boolean run(ArchiveContext context) throws FsException, IOException, InterruptedException;

    /**
     * Is called instead of everything else if no store was named. By default the volume names them.
     *
     * @return the exit code
     */
    int runWithoutStore(CommandSpec command, List<Path> arguments)
            throws FsException, IOException, InterruptedException {
        return runWithStores();
    }

    final ArchiveTarget target() {
        return target;
    }

    @Override
    public final Integer call() throws FsException, IOException, InterruptedException {
        return target.stores().isEmpty() ? runWithoutStore(spec, files) : runWithStores();
    }

    private int runWithStores() throws FsException, IOException, InterruptedException {
        checkOptions();
        if (isForAll() == !files.isEmpty()) {
            throw new ParameterException(spec.commandLine(), whatToName());
        }
        named.addAll(withListed(files));
        try (Host host = Host.system();
                ArchiveTarget.Opened opened = target.open(host, needsAllStores())) {
            return run(opened.context()) && complete ? 0 : Failures.FAILED;
        }
    }

    /** Returns the arguments, to which a command may add a list from standard input. */
    List<Path> withListed(List<Path> arguments) throws FsException, IOException {
        return arguments;
    }

    /** Whether the stores of the volume take part beside the named ones. */
    boolean needsAllStores() {
        return false;
    }

    /** Refuses options that do not go together, before a store is opened. */
    void checkOptions() {}

    final boolean hasFiles() {
        return !files.isEmpty();
    }

    /** Whether the command is for all files of the volume. */
    boolean isForAll() {
        return false;
    }

    String whatToName() {
        return "name files, or --all";
    }

    /** Whether a file was named by itself, and not found in a directory. */
    final boolean isNamed(Path file) {
        return named.contains(file);
    }

    /** A name that cannot be found or listed is reported, and the others go on. */
    final void forEachFile(Action action) throws FsException, IOException, InterruptedException {
        for (Path path : named) {
            if (!isDirectoryOfVolume(path) || !new SurveyedFiles(action, this::failed).walk(path)) {
                visit(path, true, action);
            }
        }
    }

    private boolean isDirectoryOfVolume(Path path) {
        try {
            return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && target.ino(path) != 0;
        } catch (FsException e) {
            return false;
        }
    }

    private void visit(Path path, boolean isNamed, Action action)
            throws FsException, IOException, InterruptedException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            visitAll(path, action);
        } else if (isNamed || Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            long ino;
            try {
                ino = target.ino(path);
            } catch (FsException e) {
                if (isNamed && named.size() == 1) {
                    throw e;
                }
                failed(Failures.line(e));
                return;
            }
            action.on(path, ino);
        }
    }

    private void visitAll(Path directory, Action action) throws FsException, IOException, InterruptedException {
        try (DirectoryStream<Path> entries = list(directory)) {
            for (Path entry : entries) {
                visit(entry, false, action);
            }
        } catch (DirectoryIteratorException e) {
            failed("cannot list " + NameText.of(directory) + ": " + Reason.of(Objects.requireNonNull(e.getCause())));
        }
    }

    /** Fails as its iterator does: an {@link IOException} in the caller is a failure of the store. */
    @MustBeClosed
    private static DirectoryStream<Path> list(Path directory) {
        try {
            return Files.newDirectoryStream(directory);
        } catch (IOException e) {
            throw new DirectoryIteratorException(e);
        }
    }

    private void failed(String problem) {
        complete = false;
        target.log().problem(problem);
    }
}
