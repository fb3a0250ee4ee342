package org.scoutfs.app.bulk;

import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.WalkReply;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs remove}. */
@Command(
        name = "remove",
        description = {
            "Remove directories of a mounted volume with everything in them.%n",
            "The daemon removes them in large batches, much faster than rm, and does not ask. The command refuses '/',"
                    + " '..', '.' among other names, and what has a mount in it. It follows no symbolic links. You can"
                    + " remove what you could remove with rm.%n"
        },
        footer = {"", "Example:", "  scoutfs remove /mnt/archive/scratch/run-17"})
public final class RemoveCommand extends BulkCommand {
    @Parameters(paramLabel = "DIR", arity = "1..*", description = "Remove this directory.")
    private List<String> directories = List.of();

    /** What is gone. */
    private static final class Removed implements Row {
        private final String path;
        private long files;
        private long directories;
        private long bytes;

        Removed(String path) {
            this.path = path;
        }

        void add(WalkReply.Answer answer) {
            files += answer.files();
            directories += answer.directories();
            bytes += answer.blocks() << VolumeLayout.SMALL_BLOCK_SHIFT;
        }

        @Override
        public String text() {
            return "'%s': %,d files and %,d directories removed, %s%n"
                    .formatted(ShownText.of(path), files, directories, ByteSizes.humanSpaced(bytes));
        }

        @Override
        public void fields(FieldSink to) {
            to.text("path", path);
            to.unsigned("files", files);
            to.unsigned("directories", directories);
            to.unsigned("bytes", bytes);
        }
    }

    /** An argument, and the place that it named at the start. */
    private record Named(String given, Path path) {}

    /** The directory above the trees. It stays open from one to the next, so that {@code remove *} syncs once. */
    private static final class Parent implements AutoCloseable {
        private String path = "";
        private @Nullable VolumeDirectory open;

        VolumeDirectory open(String wanted) throws FsException {
            if (open == null || !path.equals(wanted)) {
                close();
                open = new VolumeDirectory(wanted);
                path = wanted;
            }
            return open;
        }

        @Override
        public void close() throws FsException {
            VolumeDirectory last = open;
            open = null;
            if (last != null) {
                last.close();
            }
        }
    }

    @Override
    void run() throws FsException, IOException {
        // All names are resolved first, since one of the trees may contain the working directory.
        List<Named> trees = new ArrayList<>();
        for (String given : directories) {
            try {
                if (mayBeAccident(NameText.path(given))) {
                    failed(given, Errno.EINVAL, "a pattern may have produced this; give the directory by its own name");
                } else {
                    trees.add(new Named(given, exact(given)));
                }
            } catch (IOException e) {
                failed(given, Failures.errno(e), "");
            }
        }
        try (Parent parent = new Parent()) {
            for (Named tree : trees) {
                if (!isStopped()) {
                    try {
                        remove(tree.given, tree.path, parent);
                    } catch (FsException e) {
                        failed(tree.given, e);
                    }
                }
            }
        }
    }

    /** Many shells expand {@code .*} to {@code .} and {@code ..}, and {@code .?} to {@code ..} alone. */
    private boolean mayBeAccident(Path named) {
        return withoutLastDots(named).endsWith("..") || directories.size() > 1 && named.endsWith(".");
    }

    private static Path withoutLastDots(Path path) {
        Path parent = path.getParent();
        return parent != null && path.endsWith(".") ? withoutLastDots(parent) : path;
    }

    @Override
    String advice(Errno kind) {
        // The usual advice is about a name that is in the way of a copy.
        return kind == Errno.ENOTDIR ? "" : super.advice(kind);
    }

    private void remove(String given, Path path, Parent opened) throws FsException, IOException {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            failed(given, Errno.ENOTDIR, "this is no directory; use rm");
            return;
        }
        Path parent = path.getParent();
        String refusal = refusal(path);
        if (parent == null || !refusal.isEmpty()) {
            failed(given, Errno.EBUSY, refusal);
            return;
        }
        Removed removed = new Removed(given);
        String above = NameText.of(parent);
        opened.open(above).walk(BulkOrder.REMOVE, NameText.encode(NameText.of(path.getFileName())), this, answer -> {
            for (BulkEntry entry : answer.entries()) {
                String where = NameText.decode(entry.data().toArray(ValueLayout.JAVA_BYTE));
                failed(above + "/" + where + NameText.decode(entry.name()), Errno.of(entry.errno()), "");
            }
            removed.add(answer);
            done(answer.files() + answer.directories());
        });
        row(removed);
    }

    /** Absolute, without symbolic links on the way; the last name may be one. */
    private static Path exact(String given) throws IOException {
        Path path = withoutLastDots(NameText.path(given).toAbsolutePath());
        Path parent = path.getParent();
        return parent == null ? path : parent.toRealPath().resolve(path.getFileName());
    }

    /** Why this is not removed; empty if nothing speaks against it. */
    private static String refusal(Path path) throws IOException {
        if (path.getParent() == null) {
            return "this is the root directory";
        }
        String mount = MountTable.read().at(path) == null ? MountPoints.below(path) : NameText.of(path);
        return mount == null ? "" : "'" + mount + "' is a mount point; unmount it first";
    }
}
