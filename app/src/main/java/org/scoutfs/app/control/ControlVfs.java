package org.scoutfs.app.control;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.DirectoryVisitor;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.StatfsResult;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.CacheOwner;
import org.scoutfs.vfs.Vfs;

/**
 * A tree of {@link ControlNode}s as a file system. Nothing can be made or removed through it. A read at offset 0 makes
 * the contents anew, further reads of the same open file go on in them; each write call is taken by itself. To be
 * mounted without any caching.
 */
final class ControlVfs implements Vfs {
    private static final int DIRECTORY_PERMISSIONS = 0755;
    private static final int SIZE_SHOWN = 4096;

    private final Map<Long, Place> places = new ConcurrentHashMap<>();
    private final Map<ControlNode, Long> numbers = Collections.synchronizedMap(new IdentityHashMap<>());
    private final AtomicLong next = new AtomicLong(ROOT_INO);
    private final Timespec time;
    private final OpenLimit limit = new OpenLimit();

    /** A node and the directory it was found in. */
    private record Place(ControlNode node, long parent) {}

    /** @param contents as they were when reading began */
    private record Opened(long ino, int flags, AtomicReference<byte[]> contents) implements OpenFile {
        @Override
        public boolean writable() {
            return Modes.isWritable(flags);
        }
    }

    /** @param limited whether it counts in the {@link OpenLimit} */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record OpenedPersonal(long ino, int flags, byte[] contents, int uid, boolean limited) implements OpenFile {
        @Override
        public boolean writable() {
            return false;
        }
    }

    /** @param time shown as every time of every file */
    ControlVfs(ControlNode.Directory root, Timespec time) {
        this.time = time;
        number(root, ROOT_INO);
    }

    private Place place(long ino) throws FsException {
        Place place = places.get(ino);
        if (place == null) {
            throw new FsException(Errno.ESTALE);
        }
        return place;
    }

    private Map<String, ControlNode> children(long ino) throws FsException {
        if (place(ino).node() instanceof ControlNode.Directory directory) {
            return directory.children();
        }
        throw new FsException(Errno.ENOTDIR);
    }

    private ControlNode.File file(long ino) throws FsException {
        if (place(ino).node() instanceof ControlNode.File file) {
            return file;
        }
        throw new FsException(Errno.EISDIR);
    }

    private long number(ControlNode node, long parent) {
        return numbers.computeIfAbsent(node, made -> {
            long ino = next.getAndIncrement();
            places.put(ino, new Place(made, parent));
            return ino;
        });
    }

    private static int mode(ControlNode node) {
        return switch (node) {
            case ControlNode.Directory _ -> Modes.S_IFDIR | DIRECTORY_PERMISSIONS;
            case ControlNode.File file -> Modes.S_IFREG | file.permissions();
            case ControlNode.Personal _ -> Modes.S_IFREG | 0444;
        };
    }

    @Override
    public Attributes lookup(Credentials who, long dir, byte[] name) throws FsException {
        String text = new String(name, StandardCharsets.UTF_8);
        if (text.equals(".") || text.equals("..")) {
            return getattr(text.equals(".") ? dir : place(dir).parent());
        }
        ControlNode node = children(dir).get(text);
        if (node == null) {
            throw new FsException(Errno.ENOENT);
        }
        return getattr(number(node, dir));
    }

    @Override
    public void forget(long ino, long count) {
        // numbers last as long as the mount: there are few
    }

    @Override
    public Attributes getattr(long ino) throws FsException {
        ControlNode node = place(ino).node();
        boolean directory = node instanceof ControlNode.Directory;
        int size = directory ? 0 : SIZE_SHOWN;
        int links = directory ? 2 : 1;
        return new Attributes(ino, size, 0, mode(node), links, 0, 0, 0, time, time, time, time, 0, 0, 0, 0, 0, 0, 0);
    }

    /** {@code >} truncates before it writes, which means nothing here. */
    @Override
    public Attributes setattr(Credentials who, long ino, AttributeChanges changes) throws FsException {
        if (changes.mode() != null || changes.uid() != null || changes.gid() != null) {
            throw new FsException(Errno.EPERM);
        }
        return getattr(ino);
    }

    /** The kernel judges by the modes. */
    @Override
    public void access(Credentials who, long ino, int mask) throws FsException {
        place(ino);
    }

    @Override
    public OpenFile open(Credentials who, long ino, int flags) throws FsException {
        if (place(ino).node() instanceof ControlNode.Personal personal) {
            return openPersonal(who, ino, flags, personal);
        }
        if (Modes.isWritable(flags) && !file(ino).isWritable()) {
            throw new FsException(Errno.EACCES);
        }
        return new Opened(ino, flags, new AtomicReference<>(new byte[0]));
    }

    private OpenFile openPersonal(Credentials who, long ino, int flags, ControlNode.Personal file) throws FsException {
        if (Modes.isWritable(flags)) {
            throw new FsException(Errno.EACCES);
        }
        int uid = who.uid();
        boolean limited = !who.capable(Capability.SYS_ADMIN);
        if (limited) {
            limit.take(uid);
        }
        try {
            return new OpenedPersonal(ino, flags, NameText.encode(file.source().now(who)), uid, limited);
        } catch (FsException | RuntimeException e) {
            if (limited) {
                limit.release(uid);
            }
            throw e;
        }
    }

    @Override
    public void release(OpenFile file) {
        if (file instanceof OpenedPersonal personal && personal.limited) {
            limit.release(personal.uid);
        }
    }

    @Override
    public int read(OpenFile file, long offset, MemorySegment dst) throws FsException {
        byte[] contents = file instanceof OpenedPersonal personal ? personal.contents : contents((Opened) file, offset);
        if (offset >= contents.length) {
            return 0;
        }
        int count = (int) Math.min(dst.byteSize(), contents.length - offset);
        MemorySegment.copy(contents, (int) offset, dst, ValueLayout.JAVA_BYTE, 0, count);
        return count;
    }

    private byte[] contents(Opened file, long offset) throws FsException {
        if (offset == 0) {
            file.contents.set(NameText.encode(file(file.ino).text()));
        }
        return Objects.requireNonNull(file.contents.get());
    }

    @Override
    public int write(OpenFile file, long offset, MemorySegment src, boolean killSuidgid) throws FsException {
        byte[] bytes = src.toArray(ValueLayout.JAVA_BYTE);
        file(file.ino()).write(new String(bytes, StandardCharsets.UTF_8));
        return bytes.length;
    }

    @Override
    public void readdir(OpenFile directory, long offset, boolean withAttributes, DirectoryVisitor visitor)
            throws FsException {
        long dir = directory.ino();
        List<Map.Entry<String, Long>> entries = new ArrayList<>();
        entries.add(Map.entry(".", dir));
        entries.add(Map.entry("..", place(dir).parent()));
        children(dir).forEach((name, node) -> entries.add(Map.entry(name, number(node, dir))));
        for (int i = (int) Math.min(offset, entries.size()); i < entries.size(); i++) {
            long ino = entries.get(i).getValue();
            byte[] name = entries.get(i).getKey().getBytes(StandardCharsets.UTF_8);
            Attributes found = getattr(ino);
            if (!visitor.entry(
                    name, ino, found.mode() & Modes.S_IFMT, i + 1L, withAttributes && i >= 2 ? found : null)) {
                return;
            }
        }
    }

    @Override
    public StatfsResult statfs() {
        return new StatfsResult(0, 0, 0, 0, 0);
    }

    @Override
    public void setCacheOwner(CacheOwner owner) {
        // nothing is ever revoked: nothing may be cached
    }

    @Override
    public void fsync(long ino) {
        // nothing is stored
    }

    @Override
    public void syncfs() {
        // nothing is stored
    }

    @Override
    public byte[] readlink(Credentials who, long ino) throws FsException {
        throw new FsException(Errno.EINVAL);
    }

    @Override
    public Attributes mknod(Credentials who, long dir, byte[] name, int mode, int rdev) throws FsException {
        throw new FsException(Errno.EPERM);
    }

    @Override
    public Attributes mkdir(Credentials who, long dir, byte[] name, int mode) throws FsException {
        throw new FsException(Errno.EPERM);
    }

    @Override
    public Attributes symlink(Credentials who, long dir, byte[] name, byte[] target) throws FsException {
        throw new FsException(Errno.EPERM);
    }

    @Override
    public Attributes link(Credentials who, long ino, long dir, byte[] name) throws FsException {
        throw new FsException(Errno.EPERM);
    }

    @Override
    public void unlink(Credentials who, long dir, byte[] name) throws FsException {
        throw new FsException(Errno.EPERM);
    }

    @Override
    public void rmdir(Credentials who, long dir, byte[] name) throws FsException {
        throw new FsException(Errno.EPERM);
    }

    @Override
    public long rename(Credentials who, long dir, byte[] name, long newDir, byte[] newName, int flags)
            throws FsException {
        throw new FsException(Errno.EPERM);
    }

    @Override
    public Created create(Credentials who, long dir, byte[] name, int mode, int flags) throws FsException {
        throw new FsException(Errno.EPERM);
    }

    @Override
    public Created tmpfile(Credentials who, long dir, int mode, int flags) throws FsException {
        throw new FsException(Errno.EOPNOTSUPP);
    }

    @Override
    public void fallocate(OpenFile file, int mode, long offset, long length) throws FsException {
        throw new FsException(Errno.EOPNOTSUPP);
    }

    @Override
    public long seek(OpenFile file, long offset, int whence) throws FsException {
        throw new FsException(Errno.EINVAL);
    }

    @Override
    public byte[] getxattr(Credentials who, long ino, byte[] name) throws FsException {
        throw new FsException(Errno.EOPNOTSUPP);
    }

    @Override
    public void setxattr(Credentials who, long ino, byte[] name, byte[] value, int flags, boolean killSgid)
            throws FsException {
        throw new FsException(Errno.EOPNOTSUPP);
    }

    @Override
    public List<byte[]> listxattr(Credentials who, long ino) {
        return List.of();
    }

    @Override
    public void removexattr(Credentials who, long ino, byte[] name) throws FsException {
        throw new FsException(Errno.EOPNOTSUPP);
    }
}
