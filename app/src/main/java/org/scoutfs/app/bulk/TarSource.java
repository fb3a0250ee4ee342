package org.scoutfs.app.bulk;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;

/**
 * An archive, read once from its start to its end. Names are below the target whatever they say: a slash at the start
 * is left out, and one with {@code ..} is refused.
 */
final class TarSource {
    private static final int SMALL_BYTES = 256 << 10;
    private static final int BUFFER_BYTES = 1 << 20;

    /** Directories that may come again: they get their times back then. */
    private static final int MAX_KNOWN = 50_000;

    private final String path;
    private final InputStream in;
    private final CopyTask task;
    private final Map<String, String> global = new HashMap<>();
    private final LinkedHashMap<List<String>, Item> known = new LinkedHashMap<>();

    /** Names of the directories on the way, and what each is to have when it is left; null leaves it as it is. */
    private final List<String> way = new ArrayList<>();

    private final List<@Nullable Item> items = new ArrayList<>();

    TarSource(String path, InputStream in, CopyTask task) {
        this.path = path;
        this.in = new BufferedInputStream(in, BUFFER_BYTES);
        this.task = task;
    }

    void copy() {
        try {
            TarHeader header = TarHeader.read(in, global);
            while (header != null && !task.report().isStopped()) {
                take(header);
                header = TarHeader.read(in, global);
            }
        } catch (IOException e) {
            // what came before it stays; an end that comes too early has no message
            String why = Objects.requireNonNullElse(e.getMessage(), "the archive ends in the middle of a file");
            task.report().failed(path, Errno.EINVAL, why);
        }
        leave(0);
    }

    private void take(TarHeader header) throws IOException {
        long size = header.stat().size();
        Stream contents = new Stream(size);
        List<String> names = names(header.path());
        String text = path + ": " + header.path();
        try {
            if (names.contains("..")) {
                task.report().failed(text, Errno.EINVAL, "leads out");
            } else if (header.type() == TarHeader.SPARSE) {
                task.report().failed(text, Errno.EOPNOTSUPP, "sparse entry");
            } else if (header.stat().isDirectory()) {
                go(names, header);
            } else if (!names.isEmpty()) {
                go(names.subList(0, names.size() - 1), null);
                put(NameText.encode(names.getLast()), header, contents);
            }
        } catch (FsException e) {
            task.report().failed(text, e);
        }
        in.skipNBytes(size - contents.position + TarHeader.padding(size));
    }

    /** Without empty ones and dots. */
    private static List<String> names(String path) {
        return Arrays.stream(path.split("/"))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .toList();
    }

    private void put(byte[] name, TarHeader header, Stream contents) throws FsException, IOException {
        FileStat stat = header.stat();
        Item bare = Item.bare(name, stat, 0).withXattrs(header.xattrs());
        if (header.type() == TarHeader.HARD_LINK) {
            List<String> existing = names(header.link());
            if (existing.isEmpty() || existing.contains("..")) {
                throw new FsException(Errno.EINVAL);
            }
            task.target().link(name, stat, NameText.encode(String.join("/", existing)));
        } else if (stat.isSymlink()) {
            task.target().put(bare.withData(MemorySegment.ofArray(NameText.encode(header.link()))));
        } else if (stat.size() <= SMALL_BYTES) {
            task.target().put(bare.withData(MemorySegment.ofArray(contents.next(stat.size()))));
        } else {
            task.target().put(bare.withContents(contents));
        }
    }

    /**
     * Into a directory, out of others.
     *
     * @param header its own entry, if that is what has come
     */
    private void go(List<String> names, @Nullable TarHeader header) throws FsException {
        int same = 0;
        while (same < Math.min(way.size(), names.size()) && way.get(same).equals(names.get(same))) {
            same++;
        }
        leave(same);
        for (int i = same; i < names.size(); i++) {
            boolean own = header != null && i == names.size() - 1;
            items.add(own ? null : implied(names.subList(0, i + 1)));
            way.add(names.get(i));
            task.target().enter(NameText.encode(names.get(i)));
        }
        if (header != null && !names.isEmpty()) {
            Item item = Item.bare(NameText.encode(names.getLast()), header.stat(), 0)
                    .withXattrs(header.xattrs());
            items.set(items.size() - 1, item);
            known.put(names, item);
            if (known.size() > MAX_KNOWN) {
                known.pollFirstEntry();
            }
        }
    }

    /** What a directory is to have that comes without an entry: what it had, or what mkdir would give it. */
    private @Nullable Item implied(List<String> names) throws FsException {
        Item before = known.get(names);
        if (before != null) {
            return before;
        }
        FileStat self = task.calls()
                .stat(
                        Calls.HERE,
                        NameText.encode(ProcessFiles.path(ProcessFiles.SELF, "").toString()))
                .stat();
        Timespec now = self.mtime();
        FileStat made = new FileStat(Modes.S_IFDIR | 0755, self.uid(), self.gid(), 0, now, now, 1, 0, 0, 0, 0, 0);
        Item item = Item.bare(NameText.encode(names.getLast()), made, 0);
        return task.target().compare(List.of(item))[0] == Outcome.MISSING ? item : null;
    }

    /** Out of directories until so many are left. */
    private void leave(int depth) {
        while (way.size() > depth) {
            way.removeLast();
            Item item = items.removeLast();
            task.target().leave(task.report().isStopped() ? null : item);
        }
    }

    /** Contents of the current entry. */
    private final class Stream implements Contents {
        private final long size;
        private long position;

        Stream(long size) {
            this.size = size;
        }

        /** So many bytes, or all that are left. */
        byte[] next(long most) throws IOException {
            int wanted = (int) Math.min(most, size - position);
            byte[] bytes = in.readNBytes(wanted);
            position += bytes.length;
            if (bytes.length < wanted) {
                throw new EOFException();
            }
            return bytes;
        }

        @Override
        public long read(long offset, MemorySegment to) throws IOException {
            byte[] bytes = next(to.byteSize());
            MemorySegment.copy(MemorySegment.ofArray(bytes), 0, to, 0, bytes.length);
            return bytes.length;
        }
    }
}
