package org.scoutfs.archive;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

/** All that programs see of a volume, by path. */
final class SeenTree {
    final SortedMap<String, Inode> paths = new TreeMap<>();
    private final Map<Long, Inode> inodes = new HashMap<>();
    private final Vfs vfs;
    private final boolean waits;

    /**
     * What is seen of an inode.
     *
     * @param bytes of a regular file; null if they are offline, and nobody was to wait
     */
    @SuppressWarnings("ArrayRecordComponent") // compared by who knows how
    public record Inode(
            Attributes attributes,
            SortedMap<String, String> xattrs,
            @Nullable String target,
            byte @Nullable [] bytes) {
        Timespec mtime() {
            return attributes.mtime();
        }
    }

    private SeenTree(Vfs vfs, boolean waits) {
        this.vfs = vfs;
        this.waits = waits;
    }

    /** @param waits also reads what is offline, so that an agent has to bring it back */
    static SeenTree of(Vfs vfs, boolean waits) throws FsException {
        SeenTree seen = new SeenTree(vfs, waits);
        seen.add("/", Vfs.ROOT_INO);
        return seen;
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private void add(String path, long ino) throws FsException {
        Inode inode = inodes.get(ino);
        if (inode == null) {
            inode = look(ino);
            inodes.put(ino, inode);
        }
        paths.put(path, inode);
        if (Modes.isDirectory(inode.attributes.mode())) {
            for (byte[] name : names(ino)) {
                long child = vfs.lookup(EmbeddedVolume.CALLER, ino, name).ino();
                add((path.equals("/") ? path : path + "/") + text(name), child);
                vfs.forget(child, 1);
            }
        }
    }

    private Inode look(long ino) throws FsException {
        Attributes found = vfs.getattr(ino);
        SortedMap<String, String> xattrs = new TreeMap<>();
        for (byte[] name : vfs.listxattr(EmbeddedVolume.CALLER, ino)) {
            xattrs.put(text(name), text(vfs.getxattr(EmbeddedVolume.CALLER, ino, name)));
        }
        boolean readable = Modes.isRegular(found.mode()) && (waits || found.offlineBlocks() == 0);
        return new Inode(
                found,
                xattrs,
                Modes.isSymlink(found.mode()) ? text(vfs.readlink(EmbeddedVolume.CALLER, ino)) : null,
                readable ? read(ino, (int) found.size()) : null);
    }

    private byte[] read(long ino, int size) throws FsException {
        OpenFile file = vfs.open(EmbeddedVolume.CALLER, ino, Modes.O_NOATIME);
        try {
            byte[] bytes = new byte[size + 1];
            int done = 0;
            int count;
            do {
                count = vfs.read(file, done, MemorySegment.ofArray(bytes).asSlice(done));
                done += count;
            } while (count > 0);
            return Arrays.copyOf(bytes, done);
        } finally {
            vfs.release(file);
        }
    }

    private List<byte[]> names(long dir) throws FsException {
        List<byte[]> names = new ArrayList<>();
        OpenFile open = vfs.open(EmbeddedVolume.CALLER, dir, 0);
        try {
            vfs.readdir(open, 0, false, (name, ino, mode, next, attributes) -> {
                String text = text(name);
                if (!text.equals(".") && !text.equals("..")) {
                    names.add(name);
                }
                return true;
            });
        } finally {
            vfs.release(open);
        }
        return names;
    }
}
