package org.scoutfs.nio;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.Watchable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.OpenFile;

/**
 * An open directory that a {@link ScoutfsWatchService} looks at, and what it has found there since somebody asked. A
 * look lists it. Where that would take long, the directory's own attributes tell whether names have changed, and the
 * volume's change index whether files have.
 */
final class DirectoryWatch implements WatchKey, Closeable {
    /** More are told as an overflow. */
    private static final int MAX_EVENTS = 512;

    /** Directories with more entries are listed only if something there has changed. */
    private static final int MAX_LISTED = 1000;

    private final ScoutfsWatchService service;
    private final ScoutfsPath path;
    private final Handle directory;

    // guarded by this
    private Map<Path, Stamp> entries = Map.of();
    private @Nullable Stamp own;

    /** Of a large directory: the files in it, and what happens to them. */
    private Set<Long> inos = Set.of();

    private @Nullable ChangedInodes changes;
    private Set<WatchEvent.Kind<?>> wanted = Set.of();
    private List<WatchEvent<?>> events = new ArrayList<>();
    private boolean signalled;
    private boolean valid = true;

    /** Another one means that the entry was changed; another inode, that it is another file. */
    private record Stamp(long ino, Timespec changed, long size) {
        static Stamp of(Attributes attributes) {
            return new Stamp(attributes.ino(), attributes.ctime(), attributes.size());
        }
    }

    private record Event<T>(Kind<T> kind, @Nullable T context, int count) implements WatchEvent<T> {}

    private DirectoryWatch(ScoutfsWatchService service, ScoutfsPath path, OpenFile directory) {
        this.service = service;
        this.path = path;
        this.directory = new Handle(path.getFileSystem(), directory, this);
    }

    /** Takes over the open directory. What it has at this moment is no event. */
    static DirectoryWatch begin(ScoutfsWatchService service, ScoutfsPath path, OpenFile directory)
            throws IOException, FsException {
        DirectoryWatch watch = new DirectoryWatch(service, path, directory);
        watch.directory.begin();
        boolean done = false;
        try {
            synchronized (watch) {
                watch.update();
            }
            done = true;
            return watch;
        } finally {
            if (!done) {
                watch.cancel();
            }
        }
    }

    synchronized void want(Set<WatchEvent.Kind<?>> kinds) {
        wanted = Set.copyOf(kinds);
    }

    /** Lists the directory. @return what was there before */
    private Map<Path, Stamp> update() throws FsException, IOException {
        Map<Path, Stamp> before = entries;
        // both before the listing: what changes meanwhile may be in it or not
        own = Stamp.of(directory.attributes());
        if (before.size() > MAX_LISTED && changes == null) {
            changes = ChangedInodes.from(path.getFileSystem());
        }
        entries = list();
        inos = changes == null
                ? Set.of()
                : entries.values().stream().map(Stamp::ino).collect(Collectors.toSet());
        return before;
    }

    private boolean mayHaveChanged() throws FsException, IOException {
        return changes == null
                || !Stamp.of(directory.attributes()).equals(own)
                || (changes.isDue() && changes.has(inos));
    }

    private Map<Path, Stamp> list() throws FsException, IOException {
        ScoutfsFileSystem fs = path.getFileSystem();
        Map<Path, Stamp> found = new HashMap<>();
        List<Attributes> counted = new ArrayList<>();
        try {
            directory.listWithAttributes((name, ino, _, _, attributes) -> {
                if (attributes != null) {
                    counted.add(attributes);
                }
                if (attributes != null && !ScoutfsDirectoryStream.isDots(name)) {
                    found.put(new ScoutfsPath(fs, name), Stamp.of(attributes));
                }
                return true;
            });
        } finally {
            counted.forEach(attributes -> fs.vfs().forget(attributes.ino(), 1));
        }
        return found;
    }

    /** Compares what is there with what was there. */
    void scan() {
        boolean gone;
        synchronized (this) {
            if (!valid) {
                return;
            }
            try {
                if (mayHaveChanged()) {
                    compare(update(), entries);
                }
                gone = directory.attributes().nlink() == 0;
            } catch (FsException | IOException _) {
                gone = true;
            }
        }
        if (gone) {
            cancel();
            signal();
        }
    }

    private void compare(Map<Path, Stamp> before, Map<Path, Stamp> now) {
        before.forEach((name, stamp) -> {
            Stamp present = now.get(name);
            if (present == null || present.ino() != stamp.ino()) {
                add(StandardWatchEventKinds.ENTRY_DELETE, name);
            }
        });
        now.forEach((name, stamp) -> {
            Stamp old = before.get(name);
            if (old == null || old.ino() != stamp.ino()) {
                add(StandardWatchEventKinds.ENTRY_CREATE, name);
            } else if (!old.equals(stamp)) {
                add(StandardWatchEventKinds.ENTRY_MODIFY, name);
            }
        });
    }

    private void add(WatchEvent.Kind<Path> kind, Path name) {
        if (!wanted.contains(kind)) {
            return;
        }
        if (events.size() == MAX_EVENTS) {
            events.clear();
            events.add(new Event<>(StandardWatchEventKinds.OVERFLOW, null, 1));
        } else if (!isLast(kind, name)) {
            events.add(new Event<>(kind, name, 1));
        }
        signal();
    }

    /** A change that follows one of the same kind tells nothing new. */
    private boolean isLast(WatchEvent.Kind<Path> kind, Path name) {
        return !events.isEmpty() && events.getLast().equals(new Event<>(kind, name, 1));
    }

    private synchronized void signal() {
        if (!signalled) {
            signalled = true;
            service.signal(this);
        }
    }

    @Override
    public synchronized boolean isValid() {
        return valid;
    }

    @Override
    public synchronized List<WatchEvent<?>> pollEvents() {
        List<WatchEvent<?>> taken = events;
        events = new ArrayList<>();
        return taken;
    }

    @Override
    public synchronized boolean reset() {
        if (valid && signalled) {
            signalled = false;
            if (!events.isEmpty()) {
                signal();
            }
        }
        return valid;
    }

    @Override
    public void cancel() {
        synchronized (this) {
            if (!valid) {
                return;
            }
            valid = false;
        }
        service.forget(this);
        directory.close();
    }

    /** With the file system. */
    @Override
    public void close() {
        cancel();
    }

    @Override
    public Watchable watchable() {
        return path;
    }
}
