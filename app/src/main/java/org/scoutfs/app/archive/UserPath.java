package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.scoutfs.archive.past.DeletedFile;
import org.scoutfs.archive.past.HistoryQuestions;
import org.scoutfs.archive.past.HistoryQuestions.DeletedPage;
import org.scoutfs.archive.volume.AgentQuestions;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;

/**
 * A path on a mount whose last names may no longer exist. The agent is asked about it on the nearest parent directory
 * that exists. If the past of that directory lacks the path, as when it was removed and recreated, the directories
 * above it are tried.
 */
final class UserPath {
    private final String given;

    /** The absolute path, with all symbolic links before its last name resolved. */
    private final Path path;

    /** The nearest parent directory that exists. */
    private final Path existing;

    /** The questions that a command asks the agent on one directory. */
    @FunctionalInterface
    interface Use {
        /**
         * Asks the agent about the path.
         *
         * @param names the names from the directory to the path
         * @return false if the agent knows no such path
         */
        boolean on(HistoryQuestions agent, List<byte[]> names) throws FsException, IOException;
    }

    private UserPath(String given, Path path, Path existing) {
        this.given = given;
        this.path = path;
        this.existing = existing;
    }

    static UserPath of(String given) throws FsException, IOException {
        if (given.isEmpty() || given.indexOf(0) >= 0) {
            throw new FsException(Errno.EINVAL, "a path is empty or has a NUL byte");
        }
        Path path = NameText.path(
                given.startsWith("/") ? given : ProcessFiles.path(ProcessFiles.SELF, "cwd") + "/" + given);
        if (isDots(path) && Files.isDirectory(path)) {
            path = path.toRealPath();
        }
        Path above = Objects.requireNonNullElse(path.getParent(), path);
        while (!Files.isDirectory(above)) {
            above = Objects.requireNonNull(above.getParent());
        }
        Path existing = above.toRealPath();
        Path whole = existing;
        for (int i = above.getNameCount(); i < path.getNameCount(); i++) {
            if (NameText.of(path.getName(i)).equals("..")) {
                throw new FsException(Errno.ENOENT, "'..' follows a directory that is gone: name the path without it");
            }
            whole = whole.resolve(path.getName(i)).normalize();
        }
        return new UserPath(
                given, whole, whole.equals(existing) ? Objects.requireNonNullElse(whole.getParent(), whole) : existing);
    }

    /** Resolves a path like {@link #of}, but follows a symbolic link to a directory in its last name. */
    static UserPath ofDirectory(String given) throws FsException, IOException {
        UserPath named = of(given);
        UserPath followed = Files.isDirectory(named.path) ? of(given + "/.") : named;
        return new UserPath(given, followed.path, followed.existing);
    }

    private static boolean isDots(Path path) {
        return path.getFileName() != null && NameText.of(path.getFileName()).matches("\\.\\.?");
    }

    Path path() {
        return path;
    }

    Path existing() {
        return existing;
    }

    /** Returns the number of names below the nearest existing parent directory, including the path's own name. */
    int namesBelowExisting() {
        return path.getNameCount() - existing.getNameCount();
    }

    /**
     * Asks the agent on one directory after another, until it knows the path.
     *
     * @return whether the agent knew the path on any directory
     */
    boolean ask(AgentQuestions questions, Use use) throws FsException, IOException {
        return ask(questions, directories(), use);
    }

    private boolean ask(AgentQuestions questions, List<Path> directories, Use use) throws FsException, IOException {
        boolean asked = false;
        FsException failure = null;
        for (Path directory : directories) {
            try (IoctlFile open = IoctlFile.open(NameText.of(directory), OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY)) {
                List<byte[]> names = new ArrayList<>();
                for (int i = directory.getNameCount(); i < path.getNameCount(); i++) {
                    names.add(NameText.encode(NameText.of(path.getName(i))));
                }
                if (use.on(new HistoryQuestions((kind, bytes) -> questions.ask(open, kind, bytes)), names)) {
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

    /** Receives deleted files. */
    @FunctionalInterface
    interface DeletedFiles {
        /** Receives one page from the agent, which may be empty. Returns whether to continue. */
        boolean page(List<DeletedFile> files);
    }

    /**
     * Finds the user's deleted files at and below this path, except those whose paths exist again. It asks on the path
     * itself and on each directory above it, because any of them may have been removed and recreated.
     */
    void findDeleted(AgentQuestions questions, DeletedFiles to) throws FsException, IOException {
        List<Path> nearestFirst = directories().stream()
                .distinct()
                .sorted(Comparator.comparingInt(Path::getNameCount).reversed())
                .toList();
        long[] searched = {0};
        ask(questions, nearestFirst, (agent, names) -> {
            List<Long> from = List.of();
            do {
                DeletedPage page = agent.deleted(names, searched[0], from);
                if (!to.page(page.files().stream().filter(this::isMissing).toList())) {
                    return true;
                }
                from = page.next();
            } while (!from.isEmpty());
            searched[0] = (Long) Files.getAttribute(ancestor(names.size()), "unix:ino");
            return false;
        });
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

    /**
     * Returns a remark for the user if the archive has states from before a restore or repair, which the agent does not
     * show. Returns an empty text if there are none, or if the agent cannot be asked.
     */
    String earlierHistory(AgentQuestions questions) {
        long[] begin = {0};
        try {
            ask(questions, (agent, _) -> {
                begin[0] = agent.historyBegin();
                return true;
            });
        } catch (FsException | IOException e) {
            return "";
        }
        return begin[0] == 0
                ? ""
                : "the volume was restored or repaired before " + LogRow.time(begin[0])
                        + "; for what it had earlier, ask the administrator";
    }

    /**
     * Appends to a message about a missing file the remark that the archive has states from before a restore or repair,
     * if it has any.
     */
    String withEarlierHistory(String message, AgentQuestions questions) {
        String remark = earlierHistory(questions);
        return remark.isEmpty() ? message : message + " (" + remark + ")";
    }

    /**
     * Returns the directories on which to ask the agent, nearest first and all on one file system. If the path is a
     * directory itself, it comes last, because it may be the top of a mount.
     */
    private List<Path> directories() throws IOException {
        boolean isDirectory = Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
        Object device = Files.getAttribute(isDirectory ? path : existing, "unix:dev");
        List<Path> all = new ArrayList<>();
        for (Path at = existing;
                at != null && Files.getAttribute(at, "unix:dev").equals(device);
                at = at.getParent()) {
            all.add(at);
        }
        if (isDirectory) {
            all.add(path);
        }
        return all;
    }

    @Override
    public String toString() {
        return given;
    }
}
