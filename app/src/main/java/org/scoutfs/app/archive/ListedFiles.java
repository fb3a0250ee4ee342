package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.system.DepthFirstWalk;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * Visits the regular files below a directory with ordinary system calls, where {@link SurveyedFiles} cannot. Each name
 * is reached through the descriptor of its directory, so no path gets too long for the kernel. Not thread-safe.
 */
final class ListedFiles {
    private final DepthFirstWalk walk = new DepthFirstWalk();
    private final String mountPath;
    private final Object device;
    private final Consumer<String> problems;

    /** The file that the last step has found, if any. */
    private @Nullable Path found;

    private long foundIno;

    ListedFiles(String mountPath, Consumer<String> problems) throws IOException {
        this.mountPath = mountPath;
        this.device = Files.getAttribute(NameText.path(mountPath), "unix:dev");
        this.problems = problems;
    }

    void walk(Path top, FilesCommand.Action action) throws FsException, IOException, InterruptedException {
        try (walk) {
            enter(top, top);
            while (walk.step()) {
                if (found != null) {
                    action.on(found, foundIno);
                    found = null;
                }
            }
        }
    }

    /** @param reached a short path to the same directory */
    @SuppressWarnings("StreamResourceLeak") // Directory.leave closes the stream.
    private void enter(Path path, Path reached) {
        try {
            IoctlFile pinned = IoctlFile.open(NameText.of(reached), OpenFlags.O_PATH | OpenFlags.O_NOFOLLOW);
            try {
                walk.enter(new Directory(
                        path, pinned, Files.newDirectoryStream(pinned.inProc().toPath())));
            } catch (IOException e) {
                pinned.close();
                throw e;
            }
        } catch (FsException | IOException e) {
            failed("list", path, e);
        }
    }

    private void visit(Path path, Path reached) {
        try {
            Map<String, Object> stat = Files.readAttributes(reached, "unix:mode,ino,dev", LinkOption.NOFOLLOW_LINKS);
            int mode = (Integer) Objects.requireNonNull(stat.get("mode"));
            if (Modes.isDirectory(mode)) {
                enter(path, reached);
            } else if (Modes.isRegular(mode) && !device.equals(stat.get("dev"))) {
                problems.accept(NameText.of(path) + " is not on the volume at " + mountPath);
            } else if (Modes.isRegular(mode)) {
                found = path;
                foundIno = (Long) Objects.requireNonNull(stat.get("ino"));
            }
        } catch (NoSuchFileException e) {
            // The file was removed after its directory was listed.
        } catch (IOException e) {
            failed("access", path, e);
        }
    }

    private void failed(String verb, Path path, Exception e) {
        problems.accept("cannot " + verb + " " + NameText.of(path) + ": " + Failures.text(Failures.errno(e)));
    }

    private final class Directory implements DepthFirstWalk.Level {
        private final Path path;
        private final IoctlFile pinned;
        private final DirectoryStream<Path> stream;
        private final Iterator<Path> entries;

        Directory(Path path, IoctlFile pinned, DirectoryStream<Path> stream) {
            this.path = path;
            this.pinned = pinned;
            this.stream = stream;
            this.entries = stream.iterator();
        }

        @Override
        public boolean step() {
            try {
                if (!entries.hasNext()) {
                    return false;
                }
                Path entry = entries.next();
                visit(path.resolve(entry.getFileName()), entry);
                return true;
            } catch (DirectoryIteratorException e) {
                failed("list", path, Objects.requireNonNull(e.getCause()));
                return false;
            }
        }

        @Override
        public void leave() {
            try (pinned) {
                stream.close();
            } catch (IOException e) {
                failed("close", path, e);
            }
        }
    }
}
