package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.Durable;
import org.scoutfs.archive.storage.Leftovers;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.PrivateFiles;
import org.scoutfs.archive.store.ObjectFooter.Form;
import org.scoutfs.archive.transfer.StoreLink;
import org.scoutfs.archive.transfer.StoreLinks;
import org.scoutfs.libc.NameText;

/**
 * The layout {@code files}: each object is a file in a directory, and its name contains the digest of its table.
 * Thread-safe.
 */
final class FileLayout implements Layout {
    /**
     * An object leaves out the holes of a file if they total at least this many bytes. Below that, saving the digests
     * of holes is not worth the price: only this program can extract the contents of such an object.
     */
    static final long SPARSE_FROM_BYTES = 256L << 30;

    private static final long GONE = Long.MIN_VALUE;

    private final ObjectStorage storage;
    private final Path root;
    private final String process;
    private final Reserve reserve;
    private final StoreActivity activity;
    private final StoreLinks links;
    private final AtomicLong temporaries = new AtomicLong();

    /**
     * Creates the layout of one store.
     *
     * @param root the directory of the storage
     * @param process becomes part of the names of this process's temporary files
     */
    FileLayout(
            ObjectStorage storage,
            Path root,
            String process,
            Reserve reserve,
            StoreActivity activity,
            StoreLinks links) {
        this.activity = activity;
        this.links = links;
        this.storage = storage;
        this.root = root;
        this.process = process;
        this.reserve = reserve;
    }

    @Override
    public String recordName() {
        return ArchiveStore.RECORD;
    }

    @Override
    public boolean reusesNames() {
        return true;
    }

    private Path objects() {
        return root.resolve("objects");
    }

    /** Returns the name under which the storage keeps an object. */
    static String object(ObjectName name) {
        return LargeName.folder(name.ino()) + name;
    }

    Path path(ObjectName name) {
        return root.resolve(object(name));
    }

    @Override
    public ObjectWriter write(FileVersion file) throws IOException {
        Path temporary =
                root.resolve("tmp").resolve(Leftovers.prefix() + process + ".o" + temporaries.incrementAndGet());
        boolean sparse = file.holeBytes() >= SPARSE_FROM_BYTES;
        return new ObjectWriter(
                file, sparse ? Form.SPARSE : Form.FULL, activity.call(() -> new Target(temporary)), reserve);
    }

    @Override
    public boolean rewrite(CopyLocation location, StoredObject source) throws IOException {
        try (ObjectWriter writer = write(FileVersion.of(location.name(), source))) {
            return writer.addAll(source, () -> false) && writer.finishAs(location.name());
        }
    }

    @Override
    public ObjectBytes open(CopyLocation location) throws IOException {
        Path path = path(location.name());
        try {
            return new Contents(
                    path, activity.call(() -> FileChannel.open(path, StandardOpenOption.READ)), activity, links.down());
        } catch (NoSuchFileException e) {
            throw missing(location);
        }
    }

    private DamagedObjectException missing(CopyLocation location) throws IOException {
        return new GivenUpObjects(storage).whyMissing(location);
    }

    @Override
    public ObjectStorage.Info inspect(CopyLocation location) throws IOException {
        ObjectStorage.Info info = storage.info(object(location.name()));
        if (info == null) {
            throw missing(location);
        }
        return info;
    }

    @Override
    public @Nullable CopyLocation search(long ino, long version) throws IOException {
        String glob = ObjectName.prefix(ino, version) + "*";
        ObjectName latest = null;
        long latestMillis = GONE;
        try (DirectoryStream<Path> found = Files.newDirectoryStream(objects().resolve(ObjectName.folder(ino)), glob)) {
            for (Path path : found) {
                ObjectName name = ObjectName.parse(path.getFileName().toString());
                long millis = name == null ? GONE : modifiedMillis(path);
                if (millis > latestMillis) {
                    latest = name;
                    latestMillis = millis;
                }
            }
            return latest == null ? null : new CopyLocation(latest, null);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    @Override
    public CopyLocation identify(ObjectStorage.Info object, long ino, long version) throws IOException {
        ObjectName name = ObjectName.parse(object.name().substring(object.name().lastIndexOf('/') + 1));
        return name == null ? Layout.super.identify(object, ino, version) : new CopyLocation(name, null);
    }

    private static long modifiedMillis(Path path) throws IOException {
        try {
            return Files.getLastModifiedTime(path).toMillis();
        } catch (NoSuchFileException e) {
            // Prune has removed this object since it was listed. Other matches may still exist.
            return GONE;
        }
    }

    static List<Path> entries(Path folder) throws IOException {
        List<Path> all = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder)) {
            stream.forEach(all::add);
        } catch (NotDirectoryException e) {
            return List.of();
        }
        all.sort(null);
        return all;
    }

    private final class Target implements ObjectTarget {
        private final Path temporary;
        private final FileChannel channel;
        private long length;

        Target(Path temporary) throws IOException {
            this.temporary = temporary;
            this.channel = PrivateFiles.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        }

        /** Seeks over blocks of zeros, which leaves holes in most file systems. */
        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
            length = position + bytes.remaining();
            DataBlocks.of(MemorySegment.ofBuffer(bytes))
                    .forEachRun((run, offset) -> writeFully(run.asByteBuffer(), position + offset));
        }

        private void writeFully(ByteBuffer bytes, long position) throws IOException {
            links.up().awaitRateLimit(bytes.remaining());
            long at = position;
            while (bytes.hasRemaining()) {
                long from = at;
                at += activity.call(() -> channel.write(bytes, from));
            }
        }

        @Override
        public CopyLocation finish(ObjectName name, byte[] table) throws IOException {
            if (channel.size() < length) {
                // Write the last byte so that the file gets its full length: the footer ends with zeros, which were
                // left out.
                writeFully(ByteBuffer.allocate(1), length - 1);
            }
            activity.run(() -> channel.force(true));
            channel.close();
            Path path = path(name);
            Durable.makeFolder(path.getParent(), objects());
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            Durable.syncFolder(path.getParent());
            return new CopyLocation(name, null);
        }

        @Override
        public void close() throws IOException {
            channel.close();
            Files.deleteIfExists(temporary);
        }
    }

    private record Contents(Path path, FileChannel channel, StoreActivity activity, StoreLink link)
            implements ObjectBytes {
        @Override
        public String where() {
            return NameText.of(path);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public boolean read(ByteBuffer to, long position) throws IOException {
            link.awaitRateLimit(to.remaining());
            long at = position;
            while (to.hasRemaining()) {
                long from = at;
                int count = activity.call(() -> channel.read(to, from));
                if (count < 0) {
                    return false;
                }
                at += count;
            }
            return true;
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
