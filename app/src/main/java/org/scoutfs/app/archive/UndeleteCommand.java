package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.RestoringCommand;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.past.DeletedFile;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.past.HistoryQuestions;
import org.scoutfs.archive.past.HistoryQuestions.Found;
import org.scoutfs.archive.volume.AgentQuestions;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive undelete}: restores the caller's own files through the agent. */
@Command(
        name = "undelete",
        exitCodeList = {
            "1:The command failed for some names, or a directory lacks names that were removed just before it.",
            "3:Everything was restored, except where a different file already exists under the name" + " and was kept.",
            "130:SIGINT has stopped the command. Repeat it to resume.",
            "143:SIGTERM has stopped the command. Repeat it to resume."
        },
        description = {
            "Restore your own files and directories from the archive, as they were last archived.",
            "It needs neither root nor access to the store, but an archive agent must run on this"
                    + " host. It never replaces an existing file."
        },
        footer = {
            "",
            "A directory is restored with the entries that it had last. For files that were removed"
                    + " from it earlier, use --at; 'scoutfs archive deleted' shows the times. Device files and"
                    + " the files of other users are left out.",
            "",
            "Examples:",
            "  scoutfs archive undelete report.txt",
            "  scoutfs archive undelete --at yesterday --into /tmp projects/thesis"
        })
final class UndeleteCommand extends RestoringCommand {
    /**
     * The attribute on a directory whose undelete is incomplete. It holds the time of the state that is being restored.
     * Without it, a repeated run would pick the latest state, which soon has the partly restored directory.
     */
    static final String UNFINISHED = "user.scoutfs.undelete";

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

    private static final int OWNER_READ_WRITE = 0600;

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
        long latest = at == null ? Long.MAX_VALUE : at.unixSeconds();
        try (Host host = Host.system()) {
            AgentQuestions questions = new AgentQuestions(host.clock()).expectingAgent();
            paths.forEach(path -> undelete(path, latest, true, questions, host.clock()));
            for (int i = 0; i < cold.size() && !isStopped(); i++) {
                undelete(cold.get(i), latest, false, questions, host.clock());
            }
        }
    }

    /**
     * Undeletes one path, and reports a failure.
     *
     * @return whether to continue with the next path
     */
    private boolean undelete(String given, long latest, boolean mayDefer, AgentQuestions questions, HostClock clock)
            throws FsException {
        try {
            UserPath path = UserPath.of(given);
            Path name = path.path().getFileName();
            if (name == null) {
                throw new FsException(
                        Errno.EINVAL, "the root directory cannot be undeleted: name the files or directories in it");
            }
            Path target = into == null ? path.path() : NameText.path(into).resolve(name);
            long time = at == null ? unfinishedStateTime(target) : latest;
            FsException[] missing = {null};
            boolean known = path.ask(questions, (agent, names) -> {
                Found found;
                try {
                    found = agent.find(names, time);
                } catch (FsException e) {
                    if (e.errno() != Errno.ENOENT && e.errno() != Errno.ENODATA) {
                        throw e;
                    }
                    missing[0] = missing[0] == null || e.errno() == Errno.ENODATA ? e : missing[0];
                    return false;
                }
                if (mayDefer && cold.size() < MAX_COLD_FILES && isCold(agent, found, target)) {
                    cold.add(given);
                } else {
                    restore(agent, found, path, target, questions, clock);
                }
                return true;
            });
            if (!known) {
                FsException why = Objects.requireNonNull(missing[0]);
                throw new FsException(why.errno(), path.withEarlierHistory(Reason.of(why), questions));
            }
        } catch (FsException e) {
            if (e.errno() == Errno.ENXIO) {
                throw e;
            }
            // ENOTTY becomes EOPNOTSUPP, because the message for ENOTTY advises using cp, which does not help here.
            Errno errno = e.errno() == Errno.ENOTTY ? Errno.EOPNOTSUPP : e.errno();
            failed(given, errno, Reason.of(e).equals(e.errno().text()) ? "" : Reason.of(e));
        } catch (IOException e) {
            failed(given, Failures.errno(e), Reason.of(e));
        }
        return !isStopped();
    }

    /**
     * Returns whether the path is a single file whose contents are in cold storage. If so, their restore has been
     * ordered.
     */
    private static boolean isCold(HistoryQuestions agent, Found found, Path target) throws FsException, IOException {
        EarlierFile file = found.way().getLast();
        InodeItem item = file.inode().item();
        if (!Modes.isRegular(item.mode()) || item.size() == 0 || Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try {
            agent.read(
                    found.state(), found.way().stream().map(EarlierFile::step).toList(), 0);
            return false;
        } catch (ColdObjectException e) {
            return true;
        }
    }

    private void restore(
            HistoryQuestions agent, Found found, UserPath path, Path target, AgentQuestions questions, HostClock clock)
            throws FsException {
        long seconds = found.state().unixSeconds();
        show(NamedValues.shownAs(ShownText.of("'" + path + "' as of " + LogRow.time(seconds)) + "\n")
                .text("path", path.toString())
                .signed("time", seconds));
        boolean directory =
                Modes.isDirectory(found.way().getLast().inode().item().mode());
        boolean existed = Files.exists(target, LinkOption.NOFOLLOW_LINKS);
        if (!directory && at == null && existed) {
            remark("'" + target
                    + "' exists; for an earlier version see 'scoutfs archive log', and use --at with --into");
        }
        List<Xattr> mark = directory
                ? List.of(new Xattr(NameText.encode(UNFINISHED), NameText.encode(Long.toString(seconds))))
                : List.of();
        int names = into == null ? path.namesBelowExisting() : 1;
        EarlierFile top = found.way().get(found.way().size() - names);
        Path name = path.path().getName(path.path().getNameCount() - names);
        restore(
                new AskedFiles(agent, found, mark),
                top.ino(),
                into == null ? NameText.of(path.existing()) : into,
                NameText.encode(NameText.of(name)),
                false,
                clock);
        if (directory && !isStopped() && !hasFailed(Errno.EDQUOT) && !hasFailed(Errno.EIO)) {
            finish(target, !existed);
        }
        if (directory && at == null && !isStopped()) {
            reportEarlierFiles(path, found.state(), questions);
        }
    }

    /**
     * Points out files that were removed from a directory before the restored state. After {@code rm dir/*}, or an
     * {@code rm -r} that took several states, the directory's last state lacks them. It is a failure if they went
     * shortly before that state, because the user then gets only a part of what was removed.
     */
    private void reportEarlierFiles(UserPath path, CatalogState restored, AgentQuestions questions) {
        LongSummaryStatistics times = new LongSummaryStatistics();
        LongSummaryStatistics numbers = new LongSummaryStatistics();
        try {
            path.findDeleted(questions, files -> {
                for (DeletedFile file : files) {
                    if (BY_TIME.compare(file.state(), restored) < 0) {
                        times.accept(file.state().unixSeconds());
                        numbers.accept(file.state().number());
                    }
                }
                return !isStopped();
            });
        } catch (FsException | IOException e) {
            remark("for files that were removed from '" + path + "' earlier, use --at; 'scoutfs archive log' shows when"
                    + " it has changed");
            return;
        }
        if (times.getCount() > 0 && !isStopped()) {
            remark(Counted.of(times.getCount(), "name was", "names were") + " removed from '" + path
                    + "' earlier, and did not come back; 'scoutfs archive deleted' lists them with their times. For the"
                    + " last ones, repeat this command with --at '" + LogRow.time(times.getMax()) + "'");
            if (Math.abs(restored.number() - numbers.getMax()) <= CLOSE_STATES
                    || restored.unixSeconds() - times.getMax() <= CLOSE_SECONDS) {
                failed(path.toString(), Errno.ENODATA, "only a part of the directory is back");
            }
        }
        String earlier = path.earlierHistory(questions);
        if (!earlier.isEmpty()) {
            remark(earlier);
        }
    }

    private void remark(String text) {
        out().flush();
        err().println("undelete: " + text);
    }

    private static IoctlFile open(Path directory) throws FsException {
        return IoctlFile.open(
                NameText.of(directory), OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY | OpenFlags.O_NOFOLLOW);
    }

    /**
     * Returns the time of the state from which an earlier run began to fill a directory; {@link Long#MAX_VALUE} if
     * there is none.
     */
    private static long unfinishedStateTime(Path target) {
        try (IoctlFile directory = open(target)) {
            String seconds = FileCalls.getXattr(directory, UNFINISHED);
            return seconds != null && seconds.matches("\\d{1,12}") ? Long.parseLong(seconds) : Long.MAX_VALUE;
        } catch (FsException e) {
            return Long.MAX_VALUE;
        }
    }

    /**
     * Removes the attribute {@link #UNFINISHED} from a directory that is complete.
     *
     * @param made whether this run has created the directory
     */
    private static void finish(Path target, boolean made) {
        try {
            if ((made || unfinishedStateTime(target) != Long.MAX_VALUE) && !removeUnfinishedAttribute(target)) {
                // Even the owner needs read and write permission to remove the attribute.
                int mode = (Integer) Files.getAttribute(target, "unix:mode") & Modes.PERMISSIONS;
                Files.setAttribute(target, "unix:mode", mode | OWNER_READ_WRITE);
                try {
                    removeUnfinishedAttribute(target);
                } finally {
                    Files.setAttribute(target, "unix:mode", mode);
                }
            }
        } catch (FsException | IOException e) {
            // The failure is ignored: the directory could not be created, or belongs to another user. If the attribute
            // stays, a later run needs --at to get a later state.
        }
    }

    /** Removes the attribute {@link #UNFINISHED}. Returns false if the directory's mode forbids that. */
    private static boolean removeUnfinishedAttribute(Path target) throws FsException {
        try (IoctlFile directory = open(target)) {
            FileCalls.removeXattr(directory, UNFINISHED);
            return true;
        } catch (FsException e) {
            if (e.errno() != Errno.EACCES) {
                throw e;
            }
            return false;
        }
    }

    @Override
    protected String adviceOnKept() {
        return "rename what is in the way, or use --into";
    }
}
