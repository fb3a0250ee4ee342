package org.scoutfs.app.bulk;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.common.command.DashArgument;
import org.scoutfs.common.progress.WaitLine;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs copy}. */
@Command(
        name = "copy",
        description = {
            "Copy files and whole trees into or out of a mounted volume.%n",
            "The command keeps owners, times, permissions, ACLs, extended attributes, hard and symbolic links, devices"
                    + " and holes, as far as you may set them. It leaves alone what is there already and the same"
                    + " (type, size, time of change), so after an interruption the same command goes on. The copies"
                    + " are synced when it ends.%n"
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs copy /home/project /mnt/archive/projects",
            "  scoutfs copy --verify /mnt/archive/projects/project /restored",
            "  scoutfs copy --offline=skip /mnt/archive /backup",
            "  scoutfs copy --unpack backup.tar /mnt/archive/backup",
            "  zstdcat backup.tar.zst | scoutfs copy - /mnt/archive/backup"
        })
public final class CopyCommand extends BulkCommand {
    @Parameters(
            arity = "2..*",
            paramLabel = "SOURCE... DIR",
            hideParamSyntax = true,
            description = "Copy each SOURCE into the directory DIR. A SOURCE is a file, a directory, or - for a tar"
                    + " stream on standard input.")
    private List<String> paths = List.of();

    @Option(names = "--verify", description = "Read every copy back and compare it.")
    private boolean verify;

    @Option(names = "--unpack", description = "Take each SOURCE for a tar file, and copy the files that are in it.")
    private boolean unpack;

    @Option(names = "--no-unpack", description = "Take - for the name of a file. Use this with patterns such as *.")
    private boolean noUnpack;

    @Option(
            names = "--offline",
            paramLabel = "wait|skip|fail",
            description = "Choose what to do with files whose contents are only in an archive: wait until they are"
                    + " back, skip them (the exit code is 0 if nothing else fails), or fail and copy nothing. The"
                    + " default is wait.")
    private OfflineFiles.Rule offline = OfflineFiles.Rule.WAIT;

    @Override
    void run() throws FsException, IOException {
        String end = paths.getLast();
        List<String> sources = paths.subList(0, paths.size() - 1);
        if (unpack && noUnpack) {
            throw mistake("give --unpack or --no-unpack, not both");
        }
        if (!noUnpack) {
            DashArgument.requireUnambiguous(sources);
        }
        BatchReport made;
        try (Target target = Target.open(end, verify, this);
                Calls calls = new Calls();
                SlowReads reads = new SlowReads(this::notice)) {
            Calls.Found into = calls.stat(Calls.HERE, NameText.encode(end + "/"));
            if (offline != OfflineFiles.Rule.SKIP) {
                survey(new OfflineSurvey(calls, into, this), sources);
            }
            OfflineFiles left = new OfflineFiles(offline, target::compare, target::kept, this);
            CopyTask task = new CopyTask(calls, target, into, left, reads, this);
            try (LocalSource local = new LocalSource(task)) {
                for (String source : sources) {
                    if (!isStopped()) {
                        copy(source, task, local);
                    }
                }
            }
            made = target.finish();
            if (!left.text().isEmpty()) {
                notice(left.text());
            }
        }
        row(made);
    }

    /** Says what will be waited for, or refuses it. */
    private void survey(OfflineSurvey survey, List<String> sources) throws FsException {
        WaitLine.during(spec.commandLine().getErr(), "copy looks for offline files", () -> {
            sources.stream()
                    .filter(source -> !isArchive(source) && !isStopped())
                    .forEach(survey::add);
            return survey;
        });
        if (offline == OfflineFiles.Rule.FAIL) {
            survey.refuse();
        }
        survey.waits().forEach(this::notice);
    }

    private void copy(String path, CopyTask task, LocalSource local) throws IOException, FsException {
        if (isArchive(path)) {
            try (InputStream tar = path.equals("-")
                    ? new FileInputStream(FileDescriptor.in)
                    : Files.newInputStream(NameText.path(path))) {
                new TarSource(path, tar, task).copy();
            }
        } else if (isWalked(path)) {
            try (VolumeSource source = new VolumeSource(task, path)) {
                source.copy(name(path));
            }
        } else {
            local.copy(NameText.encode(path), name(path));
        }
    }

    private boolean isArchive(String path) {
        return unpack || (!noUnpack && path.equals("-"));
    }

    /** Whether a source is a directory that the daemon can read for us: what is mounted in it, it would not see. */
    private static boolean isWalked(String path) throws IOException {
        Path directory = NameText.path(path);
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
                || MountPoints.below(directory.toRealPath()) != null) {
            return false;
        }
        try (VolumeDirectory tree = new VolumeDirectory(path)) {
            return tree.takesBatches();
        } catch (FsException e) {
            // whoever reads it says so
            return false;
        }
    }

    /** The last name of a path, also of one that ends in dots. */
    private static byte[] name(String path) throws IOException {
        Path given = NameText.path(path);
        Path name = endsInDots(given) ? given.toRealPath().getFileName() : given.getFileName();
        return NameText.encode(name == null ? "root" : NameText.of(name));
    }
}
