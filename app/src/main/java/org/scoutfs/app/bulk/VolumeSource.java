package org.scoutfs.app.bulk;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkEntry.Kind;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * A directory of a mounted volume, read by batches; large files, and those with holes or offline contents, through the
 * kernel, which waits for these as long as it takes.
 */
final class VolumeSource implements AutoCloseable {
    private final CopyTask task;
    private final String path;
    private final VolumeDirectory tree;
    private final int top;
    private final Calls.Found found;

    /** Directories on the way, below the one that was given. */
    private final Deque<Item> levels = new ArrayDeque<>();

    /** So many of the last are not copied. */
    private int skipped;

    VolumeSource(CopyTask task, String path) throws FsException {
        this.task = task;
        this.path = path;
        this.top = task.calls().openDirectory(Calls.HERE, NameText.encode(path.replaceFirst("(?<=.)/+$", "")));
        this.tree = new VolumeDirectory(path, top);
        this.found = task.calls().stat(top);
    }

    void copy(byte[] as) throws FsException {
        if (task.isEnd(found, () -> path)) {
            return;
        }
        Item item = Item.bare(as, found.stat(), found.device())
                .withXattrs(task.calls().xattrs(top));
        task.target().enter(as);
        tree.walk(BulkOrder.READ, new byte[0], task.report(), answer -> {
            for (BulkEntry entry : answer.entries()) {
                if (!task.report().isStopped()) {
                    take(entry);
                }
            }
        });
        task.offline().settle(this::text);
        while (!levels.isEmpty()) {
            levels.removeLast();
            task.target().leave(null);
        }
        task.target().leave(task.report().isStopped() ? null : item);
    }

    private void take(BulkEntry entry) {
        if (skipped > 0) {
            skipped += entry.kind() == Kind.ENTER ? 1 : entry.kind() == Kind.LEAVE ? -1 : 0;
            return;
        }
        switch (entry.kind()) {
            case ENTER -> {
                if (task.isEnd(new Calls.Found(entry.stat(), found.device()), () -> text(entry.name()))) {
                    skipped = 1;
                    return;
                }
                task.offline().settle(this::text);
                task.target().enter(entry.name());
                levels.addLast(item(entry, null));
            }
            case LEAVE -> {
                task.offline().settle(this::text);
                task.target().leave(levels.removeLast());
            }
            case FAILED -> task.report().failed(text(entry.name()), Errno.of(entry.errno()), "");
            default -> {
                if (!task.offline().take(Item.bare(entry.name(), entry.stat(), found.device()), this::text)) {
                    put(entry);
                }
            }
        }
    }

    private Item item(BulkEntry entry, @Nullable Contents contents) {
        return new Item(
                entry.name(), entry.stat(), found.device(), KeptXattrs.of(entry.xattrs()), entry.data(), contents);
    }

    private void put(BulkEntry entry) {
        int fd = -1;
        try {
            Contents contents = null;
            if (entry.stat().isRegular() && !entry.complete()) {
                fd = open(entry.name());
                contents = task.reads().contents(fd, entry.stat().size(), text(entry.name()));
            }
            task.target().put(item(entry, contents));
        } catch (FsException | IOException e) {
            task.report().failed(text(entry.name()), e);
        } finally {
            Calls.close(fd);
        }
    }

    /** Step by step: a path may be longer than the kernel takes, and a directory replaced by a link. */
    private int open(byte[] name) throws FsException {
        int dir = task.calls().openDirectory(top, new byte[] {'.'});
        try {
            for (Item level : levels) {
                int next = task.calls().openDirectory(dir, level.name());
                Calls.close(dir);
                dir = next;
            }
            return task.calls().open(dir, name, OpenFlags.O_RDONLY, 0);
        } finally {
            Calls.close(dir);
        }
    }

    private String text(byte[] name) {
        StringBuilder text = new StringBuilder(path);
        levels.forEach(level -> text.append('/').append(NameText.decode(level.name())));
        return name.length == 0 ? text.toString() : text + "/" + NameText.decode(name);
    }

    @Override
    public void close() throws FsException {
        Calls.close(top);
        tree.close();
    }
}
