package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.CommandWithHelp;
import org.scoutfs.common.Failures;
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

    /** What is done with each file. */
    @FunctionalInterface
    interface Action {
        void on(Path file, long ino) throws FsException, IOException;
    }

    /** @return whether it succeeded for all files */
    abstract boolean run(Volume volume, List<ArchiveStore> stores, Host host, AgentLog log)
            throws FsException, IOException, InterruptedException;

    @Override
    public final Integer call() throws FsException, IOException, InterruptedException {
        if (isForAll() == !files.isEmpty()) {
            throw new ParameterException(spec.commandLine(), whatToName());
        }
        try (Host host = Host.system()) {
            List<ArchiveStore> stores = target.stores(host);
            try (Volume volume = target.volume(stores)) {
                return run(volume, stores, host, target.log()) ? 0 : Failures.FAILED;
            }
        }
    }

    /** Whether the command is for all files of the volume. */
    boolean isForAll() {
        return false;
    }

    String whatToName() {
        return "name files, or --all";
    }

    final void forEachFile(Action action) throws FsException, IOException {
        for (Path named : files) {
            if (Files.isDirectory(named, LinkOption.NOFOLLOW_LINKS)) {
                forEachIn(named, action);
            } else {
                action.on(named, target.ino(named));
            }
        }
    }

    private void forEachIn(Path directory, Action action) throws FsException, IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            Iterator<Path> found = tree.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .iterator();
            while (found.hasNext()) {
                Path file = found.next();
                action.on(file, target.ino(file));
            }
        } catch (UncheckedIOException e) {
            IOException cause = Objects.requireNonNull(e.getCause());
            throw new FsException(
                    Failures.errno(cause), "cannot list " + NameText.of(directory) + ": " + Reason.of(cause), cause);
        }
    }
}
