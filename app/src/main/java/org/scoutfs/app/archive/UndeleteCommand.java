package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.RestoreMode;
import org.scoutfs.app.bulk.RestoringCommand;
import org.scoutfs.app.bulk.UnfinishedMark;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.past.DeletedFile;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.past.Past;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive undelete}: restores files and trees where they are missing. */
@Command(
        name = "undelete",
        exitCodeList = {
            "1:The command failed for some names, or a directory lacks names that were removed just before it.",
            "3:Everything was restored, except where a different file already exists under the name" + " and was kept.",
            "130:SIGINT has stopped the command. Repeat it to resume.",
            "143:SIGTERM has stopped the command. Repeat it to resume."
        },
        description = {
            "Restore files and directories from the archive, as they were last archived. It never replaces an existing"
                    + " file.",
            PastPaths.HELP
        },
        footer = {
            "",
            "A directory is restored with the entries that it had last. For files that were removed"
                    + " from it earlier, use --at; 'scoutfs archive ls --deleted' shows the times. Only root gets"
                    + " device files and the files of other users.",
            "",
            "Examples:",
            "  scoutfs archive undelete report.txt",
            "  scoutfs archive undelete --at yesterday --into /tmp projects/thesis",
            "  scoutfs archive undelete --store /mnt/cold /projects/report --into /tmp"
        })
final class UndeleteCommand extends RestoringCommand {
    /** The maximum number of cold files that are postponed. Further ones are waited for one at a time. */
    private static final int MAX_COLD_FILES = 100_000;

    /**
     * A name that was last seen so many states or seconds before the restored state has probably gone with the same
     * {@code rm -r}. Merges add states, and the numbers of different stores cannot be compared.
     */
    private static final int CLOSE_STATES = 4;

    private static final long CLOSE_SECONDS = 600;

    private static final Comparator<CatalogState> BY_TIME =
            Comparator.comparingLong(CatalogState::unixSeconds).thenComparingInt(CatalogState::number);

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Mixin
    private RestoreSources sources = new RestoreSources();

    @Mixin
    private PathList paths = new PathList();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = Moment.class,
            description = "Use the last state of the catalog up to this time that has the file. Give a time such as"
                    + " 2026-03-01 18:30, or 3h for three hours ago. Default: the last state that has the file"
                    + " with its contents.")
    private Moment.@Nullable At at;

    @Option(
            names = "--into",
            paramLabel = "DIR",
            description = "Restore into this directory, instead of to the original paths.")
    private @Nullable String into;

    /**
     * The files whose restore from cold storage was ordered. They are undeleted last, so that all these restores run in
     * parallel.
     */
    private final List<String> cold = new ArrayList<>();

    @Override
    protected void restoreAll() throws FsException, IOException {
        if (into != null && (into.isEmpty() || !Files.isDirectory(NameText.path(into)))) {
            throw new FsException(Errno.ENOTDIR, "--into needs a directory, and '" + into + "' is not one");
        }
        Long latest = Moment.seconds(at);
        try (PastPaths pasts = new PastPaths(commandLine(), target, sources)) {
            paths.forEach(path -> undelete(pasts, path, latest, !paths.isSingle() && !isDryRun()));
            for (int i = 0; i < cold.size() && !isStopped(); i++) {
                undelete(pasts, cold.get(i), latest, false);
            }
        }
    }

    /**
     * Undeletes one path, and reports a failure.
     *
     * @return whether to continue with the next path
     */
    private boolean undelete(PastPaths pasts, String given, @Nullable Long latest, boolean mayDefer)
            throws FsException {
        try {
            UserPath path = pasts.resolve(given, false);
            Path target = path.target(into);
            path.find(latest == null ? UnfinishedMark.read(target) : latest, Past.Purpose.UNDELETE, found -> {
                boolean existed = Files.exists(target, LinkOption.NOFOLLOW_LINKS);
                if (mayDefer
                        && !existed
                        && cold.size() < MAX_COLD_FILES
                        && isCold(found.way().getLast())) {
                    cold.add(given);
                } else {
                    restore(path, found, existed, pasts.clock());
                }
            });
        } catch (FsException | IOException e) {
            Errno errno = UserPath.failure(given, e).errno();
            if (errno == Errno.ENXIO) {
                throw new FsException(errno, Reason.of(e));
            }
            failed(given, errno, Reason.of(e).equals(errno.text()) ? "" : Reason.of(e));
            if (!Advice.of(e).isEmpty()) {
                remark(Advice.of(e));
            }
        }
        return !isStopped();
    }

    /** Returns whether the contents of a file are in cold storage. If so, their restore has been ordered. */
    private static boolean isCold(EarlierFile file) throws FsException, IOException {
        InodeItem item = file.listed().inode().item();
        if (!Modes.isRegular(item.mode()) || item.size() == 0) {
            return false;
        }
        try (EarlierFile.Bytes contents = file.version().contents().open()) {
            contents.nextData(0);
            return false;
        } catch (ColdObjectException e) {
            return true;
        }
    }

    private void restore(UserPath path, Past.Found found, boolean existed, HostClock clock)
            throws FsException, IOException {
        showState(path.given(), found.state());
        Path target = path.target(into);
        boolean directory =
                Modes.isDirectory(found.way().getLast().listed().inode().item().mode());
        if (!directory && at == null && existed) {
            remark("'" + target
                    + "' exists; for an earlier version see 'scoutfs archive log', and use --at with --into");
        }
        long mark = directory ? found.state().unixSeconds() : 0;
        long bytes = restore(
                path.destination(found, into),
                new RestoreMode(false, path.isReadDirectly(), isDryRun(), null, mark),
                clock);
        path.noteRestored(found, bytes, into == null ? "" : "into another directory");
        if (!directory || isStopped() || isDryRun()) {
            return;
        }
        if (!hasFailed(Errno.EDQUOT) && !hasFailed(Errno.EIO)) {
            UnfinishedMark.remove(target, !existed);
        }
        if (at == null && path.existing() != null) {
            reportEarlierFiles(path, found.state());
        }
    }

    /**
     * Points out files that were removed from a directory before the restored state. After {@code rm dir/*}, or an
     * {@code rm -r} that took several states, the directory's last state lacks them. It is a failure if they went
     * shortly before that state, because the user then gets only a part of what was removed.
     */
    private void reportEarlierFiles(UserPath path, CatalogState restored) {
        LongSummaryStatistics times = new LongSummaryStatistics();
        LongSummaryStatistics numbers = new LongSummaryStatistics();
        try {
            path.findDeleted(file -> BY_TIME.compare(file.state(), restored) < 0, files -> {
                for (DeletedFile file : files) {
                    times.accept(file.state().unixSeconds());
                    numbers.accept(file.state().number());
                }
                return !isStopped();
            });
        } catch (FsException | IOException e) {
            remark("for files that were removed from '" + path.given()
                    + "' earlier, use --at; 'scoutfs archive log' shows when" + " it has changed");
            return;
        }
        if (times.getCount() > 0 && !isStopped()) {
            remark(Counted.of(times.getCount(), "name was", "names were") + " removed from '" + path.given()
                    + "' earlier, and did not come back; 'scoutfs archive ls --deleted' lists them with their times."
                    + " For the last ones, repeat this command with --at '" + LocalTimes.text(times.getMax()) + "'");
            if (Math.abs(restored.number() - numbers.getMax()) <= CLOSE_STATES
                    || restored.unixSeconds() - times.getMax() <= CLOSE_SECONDS) {
                failed(path.given(), Errno.ENODATA, "only a part of the directory is back");
            }
        }
        String earlier = path.hiddenPast();
        if (!earlier.isEmpty()) {
            remark(earlier);
        }
    }

    private void remark(String text) {
        out().flush();
        err().println("undelete: " + text);
    }
}
