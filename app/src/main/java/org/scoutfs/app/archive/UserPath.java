package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.Destination;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.past.DeletedFile;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.past.HistoryQuestions;
import org.scoutfs.archive.past.Past;
import org.scoutfs.archive.volume.AgentQuestions;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;

/**
 * A path whose last names may no longer exist, with the way to its past. The agent is asked about it on the nearest
 * parent directory that exists. If the past of that directory lacks the path, as when it was removed and recreated, the
 * directories above it are tried. A process that reads the stores itself asks once, with the path from the root.
 *
 * @param path the absolute path, with all symbolic links before its last name resolved
 * @param existing the nearest parent directory that exists; null if the volume is lost
 * @param direct null if the agent is asked
 */
record UserPath(
        String given,
        Path path,
        @Nullable Path existing,
        AgentQuestions questions,
        @Nullable Direct direct) {
    /**
     * The path in a past that this process reads itself.
     *
     * @param names the names from the root of the volume
     * @param isTop whether the path is a mount point, or the root of a lost volume
     */
    record Direct(Past past, List<byte[]> names, boolean isTop) {}

    /** What a command asks of the past of one directory. */
    @FunctionalInterface
    interface Use {
        /**
         * Asks about the path.
         *
         * @param names the names from the directory to the path
         * @return false if that past has no such path
         */
        boolean on(Past past, List<byte[]> names) throws FsException, IOException;
    }

    /** What a command does with the path once it is found in a state. */
    @FunctionalInterface
    interface FoundUse {
        void with(Past.Found found) throws FsException, IOException;
    }

    /** @param follows whether a symbolic link to a directory is followed in the last name too */
    static UserPath of(String given, boolean follows, AgentQuestions questions) throws FsException, IOException {
        Path whole = absolute(given, follows);
        return new UserPath(given, whole, existingParent(whole), questions, null);
    }

    private static Path existingParent(Path path) {
        Path above = Objects.requireNonNullElse(path.getParent(), path);
        while (!Files.isDirectory(above)) {
            above = Objects.requireNonNull(above.getParent());
        }
        return above;
    }

    /** Returns a path as {@link #path} has it. */
    static Path absolute(String given, boolean follows) throws FsException, IOException {
        if (given.isEmpty() || given.indexOf(0) >= 0) {
            throw new FsException(Errno.EINVAL, "a path is empty or has a NUL byte");
        }
        Path path = NameText.path(
                given.startsWith("/") ? given : ProcessFiles.path(ProcessFiles.SELF, "cwd") + "/" + given);
        if ((follows || isDots(path)) && Files.isDirectory(path)) {
            path = path.toRealPath();
        }
        Path above = existingParent(path);
        Path whole = above.toRealPath();
        for (int i = above.getNameCount(); i < path.getNameCount(); i++) {
            if (NameText.of(path.getName(i)).equals("..")) {
                throw new FsException(Errno.ENOENT, "'..' follows a directory that is gone: name the path without it");
            }
            whole = whole.resolve(path.getName(i)).normalize();
        }
        return whole;
    }

    static UserPath ofLostVolume(String given, Past past, AgentQuestions questions) {
        Path path = NameText.path("/" + given).normalize();
        return new UserPath(given, path, null, questions, null).in(past, path, path.getNameCount() == 0);
    }

    /** Returns this path for a process that reads the stores itself. */
    UserPath in(Past past, Path fromRoot, boolean isTop) {
        return new UserPath(given, path, existing, questions, new Direct(past, names(fromRoot, 0), isTop));
    }

    private static List<byte[]> names(Path path, int first) {
        return IntStream.range(first, path.getNameCount())
                .mapToObj(i -> NameText.encode(NameText.of(path.getName(i))))
                .toList();
    }

    /** Returns a failure that names the path which it is about. */
    static FsException failure(String given, Exception e) {
        Errno errno = Failures.errno(e);
        // ENOTTY becomes EOPNOTSUPP, because the message for ENOTTY advises using cp, which does not help here.
        return new FsException(errno == Errno.ENOTTY ? Errno.EOPNOTSUPP : errno, "'" + given + "': " + Reason.of(e), e);
    }

    private static boolean isDots(Path path) {
        return path.getFileName() != null && NameText.of(path.getFileName()).matches("\\.\\.?");
    }

    boolean isReadDirectly() {
        return direct != null;
    }

    /** Asks in the past of one directory after another. Returns whether any had the path. */
    boolean ask(Use use) throws FsException, IOException {
        return ask(use, false);
    }

    private boolean ask(Use use, boolean nearestFirst) throws FsException, IOException {
        if (direct != null) {
            return use.on(direct.past, direct.names);
        }
        boolean asked = false;
        FsException failure = null;
        for (Path directory : directories(nearestFirst)) {
            try (IoctlFile open = IoctlFile.open(NameText.of(directory), OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY)) {
                Past past = new AskedPast(new HistoryQuestions((kind, bytes) -> questions.ask(open, kind, bytes)));
                if (use.on(past, names(path, directory.getNameCount()))) {
                    return true;
                }
                asked = true;
            } catch (FsException e) {
                if (e.errno() != Errno.EACCES && e.errno() != Errno.ENOTTY) {
                    throw e;
                }
                failure = failure == null ? e : failure;
            }
        }
        if (!asked && failure != null) {
            throw failure;
        }
        return false;
    }

    /** Notes in the journal that this path was restored. The files are there even if that fails. */
    void noteRestored(Past.Found found, long bytes, String detail) {
        try {
            long owner = Integer.toUnsignedLong(
                    found.way().getLast().listed().inode().item().uid());
            boolean _ = bytes >= 0
                    && ask((past, names) -> {
                        past.restored(names, owner, bytes, detail);
                        return true;
                    });
        } catch (FsException | IOException e) {
            // The agent has ended since it gave the last file.
        }
    }

    /** Finds the path as {@link Past#find} does. What was found can only be read during {@code use}. */
    void find(@Nullable Long at, Past.Purpose purpose, FoundUse use) throws FsException, IOException {
        FsException[] missing = {null};
        boolean known = ask((past, names) -> {
            Past.Found found;
            try {
                found = past.find(names, at, purpose);
            } catch (FsException e) {
                if (direct != null || e.errno() != Errno.ENOENT && e.errno() != Errno.ENODATA) {
                    throw e;
                }
                missing[0] = missing[0] == null || e.errno() == Errno.ENODATA ? e : missing[0];
                return false;
            }
            use.with(found);
            return true;
        });
        if (!known) {
            FsException why = Objects.requireNonNull(missing[0]);
            throw new FsException(why.errno(), withHiddenPast(Reason.of(why)));
        }
    }

    /**
     * Returns where the file is restored that {@link #find} has found.
     *
     * @param into the directory that the user has named; null for the path itself
     */
    Destination destination(Past.Found found, @Nullable String into) throws FsException {
        Path target = target(into);
        int count = into == null && !isTop()
                ? path.getNameCount() - Objects.requireNonNull(existing).getNameCount()
                : 1;
        List<EarlierFile> way =
                found.way().subList(found.way().size() - count, found.way().size());
        return isTop()
                ? new Destination(NameText.of(target), new byte[0], way)
                : new Destination(
                        into == null ? NameText.of(Objects.requireNonNull(existing)) : into,
                        names(path, path.getNameCount() - count).getFirst(),
                        way);
    }

    /** The top of a volume has the volume's own attributes, so only its entries are restored. */
    private boolean isTop() {
        return direct != null && direct.isTop;
    }

    /** Returns the path that the restored file gets. */
    Path target(@Nullable String into) throws FsException {
        if (into == null && existing == null) {
            throw new FsException(
                    Errno.EINVAL,
                    "it is not on a mounted ScoutFS volume: 'scoutfs archive undelete --into DIR' copies it elsewhere");
        }
        if (!isTop() && path.getFileName() == null) {
            throw new FsException(
                    Errno.EINVAL, "the root directory cannot be undeleted: name the files or directories in it");
        }
        return into == null
                ? path
                : isTop() ? NameText.path(into) : NameText.path(into).resolve(path.getFileName());
    }

    /**
     * Finds the deleted files at and below this path, except those whose paths exist again. The agent is asked on the
     * path itself and on each directory above it, because any of them may have been removed and recreated.
     *
     * @param pages receives each page, which may be empty, and returns whether to continue
     * @return false if {@code pages} has ended the search
     */
    boolean findDeleted(Predicate<DeletedFile> wanted, Predicate<List<DeletedFile>> pages)
            throws FsException, IOException {
        long[] searched = {0};
        return !ask(
                (past, names) -> {
                    if (!past.deleted(
                            names,
                            searched[0],
                            files -> onlyMissing(pages)
                                    .test(files.stream().filter(wanted).toList()))) {
                        return true;
                    }
                    searched[0] = direct != null ? 0 : (Long) Files.getAttribute(ancestor(names.size()), "unix:ino");
                    return false;
                },
                true);
    }

    /**
     * Finds the files that the volume had before a restore or repair, and whose paths are gone.
     *
     * @return a remark for a user from whom such files are hidden; else empty
     */
    String findEarlier(Predicate<List<DeletedFile>> pages) throws FsException, IOException {
        long[] begin = {0};
        ask((past, names) -> {
            begin[0] = past.earlierFiles(names, onlyMissing(pages));
            return true;
        });
        return begin[0] == 0
                ? ""
                : "the volume was restored or repaired before " + LocalTimes.text(begin[0])
                        + "; for what it had earlier, ask the administrator";
    }

    private Predicate<List<DeletedFile>> onlyMissing(Predicate<List<DeletedFile>> pages) {
        return files -> pages.test(files.stream().filter(this::isMissing).toList());
    }

    private Path ancestor(int levels) {
        return levels == 0 ? path : Objects.requireNonNull(ancestor(levels - 1).getParent());
    }

    private boolean isMissing(DeletedFile file) {
        return !Files.exists(NameText.path(below(NameText.of(path), file)), LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns the path of a file that {@link #findDeleted} has found, starting with the path as the user typed it. */
    String shown(DeletedFile file) {
        return below(given, file);
    }

    private static String below(String top, DeletedFile file) {
        return file.names().isEmpty()
                ? top
                : file.names().stream()
                        .map(NameText::decode)
                        .collect(Collectors.joining("/", top.endsWith("/") ? top : top + "/", ""));
    }

    /** Returns the remark of {@link #findEarlier}; empty also if the agent cannot be asked. */
    String hiddenPast() {
        try {
            return direct != null ? "" : findEarlier(_ -> false);
        } catch (FsException | IOException e) {
            return "";
        }
    }

    /** Appends {@link #hiddenPast} to a message about a missing file. */
    String withHiddenPast(String message) {
        String remark = hiddenPast();
        return remark.isEmpty() ? message : message + " (" + remark + ")";
    }

    /**
     * Returns the directories on which to ask the agent, from the nearest parent up and all on one file system. If the
     * path is a directory, it is asked on too, because it may be the top of a mount.
     *
     * @param itselfFirst whether the path itself comes first, and not last
     */
    private List<Path> directories(boolean itselfFirst) throws IOException {
        boolean isDirectory = Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
        Object device = Files.getAttribute(isDirectory ? path : Objects.requireNonNull(existing), "unix:dev");
        List<Path> all = new ArrayList<>();
        for (Path at = existing;
                at != null && Files.getAttribute(at, "unix:dev").equals(device);
                at = at.getParent()) {
            all.add(at);
        }
        if (isDirectory && !all.contains(path)) {
            all.add(itselfFirst ? 0 : all.size(), path);
        }
        return all;
    }
}
