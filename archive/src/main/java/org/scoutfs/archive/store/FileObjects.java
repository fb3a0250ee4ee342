package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.Durable;
import org.scoutfs.archive.storage.PrivateFiles;
import org.scoutfs.libc.NameText;

/**
 * The objects of stores of version 1 and 2: each is a file in a directory, with a name that holds the digest of its
 * table. All threads.
 */
final class FileObjects {
    private static final long GONE = Long.MIN_VALUE;

    private final Path root;

    /** @param root of the store */
    FileObjects(Path root) {
        this.root = root;
    }

    private Path objects() {
        return root.resolve("objects");
    }

    Path path(ObjectName name) {
        return objects().resolve(ObjectName.folder(name.ino())).resolve(name.toString());
    }

    /** @param temporary is renamed when the object is complete */
    ObjectTarget create(Path temporary) throws IOException {
        return new Target(temporary);
    }

    /** @throws DamagedObjectException if it is missing */
    ObjectBytes open(ObjectName name) throws IOException {
        Path path = path(name);
        try {
            return new Contents(path, FileChannel.open(path, StandardOpenOption.READ));
        } catch (NoSuchFileException e) {
            throw new DamagedObjectException("object " + NameText.of(path) + " is missing");
        }
    }

    /** The latest object of a version of a file that is accepted; null if there is none. */
    @Nullable
    ObjectName find(long ino, long version, Predicate<ObjectName> accepted) throws IOException {
        String glob = ObjectName.prefix(ino, version) + "*";
        ObjectName latest = null;
        long latestMillis = GONE;
        try (DirectoryStream<Path> found = Files.newDirectoryStream(objects().resolve(ObjectName.folder(ino)), glob)) {
            for (Path path : found) {
                ObjectName name = ObjectName.parse(path.getFileName().toString());
                if (name != null && accepted.test(name)) {
                    long millis = modifiedMillis(path);
                    if (millis > latestMillis) {
                        latest = name;
                        latestMillis = millis;
                    }
                }
            }
            return latest;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private static long modifiedMillis(Path path) throws IOException {
        try {
            return Files.getLastModifiedTime(path).toMillis();
        } catch (NoSuchFileException e) {
            // pruned since it was listed; others may be there
            return GONE;
        }
    }

    <E extends Exception> void forEachFolder(ArchiveStore.FolderVisitor<E> visitor) throws IOException, E {
        for (Path high : entries(objects())) {
            for (Path low : entries(high)) {
                List<ObjectName> names = new ArrayList<>();
                for (Path path : entries(low)) {
                    ObjectName name = ObjectName.parse(path.getFileName().toString());
                    if (name != null) {
                        names.add(name);
                    }
                }
                visitor.visit(names);
            }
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

        Target(Path temporary) throws IOException {
            this.temporary = temporary;
            this.channel = PrivateFiles.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        }

        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
            long at = position;
            while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
            }
        }

        @Override
        public Place finish(ObjectName name) throws IOException {
            channel.force(true);
            channel.close();
            Path path = path(name);
            Durable.makeFolder(path.getParent(), objects());
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            Durable.syncFolder(path.getParent());
            return new Place(name, null);
        }

        @Override
        public void close() throws IOException {
            channel.close();
            Files.deleteIfExists(temporary);
        }
    }

    private record Contents(Path path, FileChannel channel) implements ObjectBytes {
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
            long at = position;
            while (to.hasRemaining()) {
                int count = channel.read(to, at);
                if (count < 0) {
                    return false;
                }
                at += count;
            }
            return true;
        }

        @Override
        public long lastUseSeconds() throws IOException {
            return Files.getLastModifiedTime(path).to(TimeUnit.SECONDS);
        }

        @Override
        public void used(long nowSeconds) throws IOException {
            Files.setLastModifiedTime(path, FileTime.from(nowSeconds, TimeUnit.SECONDS));
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
