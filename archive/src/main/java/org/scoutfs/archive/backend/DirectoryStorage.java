package org.scoutfs.archive.backend;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.NameText;

/**
 * Stores objects in a directory, on any mounted file system that renames atomically and makes files durable on fsync.
 * Each object is a file of the same name, and is written in {@code tmp/} first. In a directory without any sign of a
 * store, nothing is written, because the file system may not be mounted. Only the owner may access the files that are
 * created.
 */
public final class DirectoryStorage implements ObjectStorage {
    private static final String TEMPORARIES = "tmp";

    /** A place of separate contents has no header. */
    private static final List<String> SIGNS_OF_STORE = List.of("store", "objects");

    private final Path root;
    private final String process;
    private final AtomicLong temporaries = new AtomicLong();

    private record Found(Path path, boolean directory) {
        /**
         * Returns the sort key: the name, with a slash appended for a directory, as in the names of the objects in it.
         */
        private String sortKey() {
            return path.getFileName() + (directory ? "/" : "");
        }
    }

    /**
     * Creates the storage without accessing the directory.
     *
     * @param process a random number of this process, used in the names of its temporary files
     */
    public DirectoryStorage(Path root, long process) {
        this.root = root.toAbsolutePath();
        this.process = Long.toHexString(process);
    }

    /** Prepares a directory for storing objects, by creating its folder for temporary files. */
    public static void prepare(Path root) throws IOException {
        PrivateFiles.createDirectories(root.resolve(TEMPORARIES));
    }

    @Override
    public Path directory() {
        return root;
    }

    @Override
    public String location() {
        return NameText.of(root);
    }

    @Override
    public String identity() {
        try {
            return String.valueOf(
                    Files.readAttributes(root, BasicFileAttributes.class).fileKey());
        } catch (IOException e) {
            return "absent";
        }
    }

    private Path path(String name) {
        return root.resolve(name);
    }

    private Path temporary() {
        return root.resolve(TEMPORARIES).resolve(Leftovers.prefix() + process + "." + temporaries.incrementAndGet());
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
        return new FileUpload(path(name), temporary());
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        try (FileUpload upload = new FileUpload(path(name), temporary())) {
            upload.write(ByteBuffer.wrap(contents));
            upload.finish();
        }
    }

    @Override
    public byte[] get(String name) throws IOException {
        try {
            return Files.readAllBytes(path(name));
        } catch (FileSystemException e) {
            if (!(e instanceof NoSuchFileException || e instanceof AccessDeniedException) && !Files.isDirectory(root)) {
                // The cause may be a timeout of a file server, which does not show that the store is gone.
                throw (IOException)
                        new NoSuchFileException(e.getFile(), null, NameText.of(root) + " is not a directory")
                                .initCause(e);
            }
            throw e;
        }
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        try (FileChannel channel = FileChannel.open(path(name), StandardOpenOption.READ)) {
            long at = position;
            while (to.hasRemaining()) {
                int count = channel.read(to, at);
                if (count < 0) {
                    throw new EOFException(NameText.of(path(name)) + " ends at " + channel.size() + ", before "
                            + (at + to.remaining()));
                }
                at += count;
            }
        }
    }

    @Override
    public void makeDurable(String name) throws IOException {
        Medium.of(path(name)).makeDurable(path(name));
    }

    @Override
    public @Nullable Info info(String name) throws IOException {
        try {
            return info(name, path(name));
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private static Info info(String name, Path path) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
        return new Info(name, attributes.size(), attributes.lastModifiedTime().to(TimeUnit.SECONDS));
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        visit(path(prefix), prefix, visitor);
    }

    private static boolean visit(Path folder, String prefix, Visitor visitor) throws IOException {
        for (Found found : sorted(folder)) {
            String name = prefix + found.sortKey();
            if (found.directory ? !visit(found.path, name, visitor) : !visitFile(found.path, name, visitor)) {
                return false;
            }
        }
        return true;
    }

    private static boolean visitFile(Path file, String name, Visitor visitor) throws IOException {
        Info info;
        try {
            info = info(name, file);
        } catch (NoSuchFileException e) { // The file was removed after it was listed.
            return true;
        }
        return visitor.visit(info);
    }

    private static List<Found> sorted(Path folder) throws IOException {
        List<Found> all = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder)) {
            stream.forEach(path -> all.add(new Found(path, Files.isDirectory(path))));
        } catch (NoSuchFileException | NotDirectoryException e) {
            return List.of();
        }
        all.sort(Comparator.comparing(Found::sortKey));
        return all;
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        for (String name : names) {
            Files.deleteIfExists(path(name));
        }
    }

    @Override
    public @Nullable Held tryLock(String name) throws IOException {
        return tryLock(name, LockOwner.ALONE);
    }

    @Override
    public @Nullable Held tryLock(String name, LockOwner owner) throws IOException {
        return LockFile.tryLock(path(name), owner);
    }

    @Override
    public boolean isLocked(String name) throws IOException {
        return LockFile.isLocked(path(name));
    }

    @Override
    public long removeLeftovers() throws IOException {
        return Leftovers.remove(
                sorted(root.resolve(TEMPORARIES)).stream().map(Found::path).toList(), temporary());
    }

    @Override
    public boolean isFull() throws IOException {
        FileStore space = Files.getFileStore(root);
        return space.getUsableSpace() == 0 && space.getTotalSpace() > 0;
    }

    @Override
    public void close() {
        // No file stays open between two calls.
    }

    /**
     * Returns the text of an error number in the language of this process. Java's exceptions have only that text, not
     * the number.
     */
    private static String localText(Errno errno) {
        long text = CFunction.ofLong("strerror").call(errno.number());
        return MemorySegment.ofAddress(text).reinterpret(Integer.MAX_VALUE).getString(0);
    }

    private final class FileUpload implements Upload {
        private final Path file;
        private final Path temporary;
        private final FileChannel channel;

        FileUpload(Path file, Path temporary) throws IOException {
            this.file = file;
            this.temporary = temporary;
            try {
                this.channel = create(temporary);
            } catch (NoSuchFileException e) {
                throw new IOException(
                        NameText.of(root) + " has no folder '" + TEMPORARIES
                                + "': the store is not mounted there, or this is not a store",
                        e);
            }
        }

        private FileChannel create(Path path) throws IOException {
            try {
                return PrivateFiles.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            } catch (NoSuchFileException e) {
                if (SIGNS_OF_STORE.stream().noneMatch(name -> Files.exists(root.resolve(name)))) {
                    throw e;
                }
                // Tools that copy a store out of a bucket make no empty folders.
                prepare(root);
                return PrivateFiles.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            }
        }

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            try {
                while (bytes.hasRemaining()) {
                    channel.write(bytes);
                }
            } catch (IOException e) {
                throw classified(e);
            }
        }

        private IOException classified(IOException failure) {
            return localText(Errno.EFBIG).equals(failure.getMessage())
                    ? new RejectedObjectException("cannot write " + NameText.of(file)
                            + ": its file system or the process's limit allows no file so large:"
                            + " split the file, or use another store")
                    : failure;
        }

        @Override
        public void finish() throws IOException {
            try {
                channel.force(true);
                channel.close();
            } catch (IOException e) {
                // Classify this like a failed write, because network file systems report write errors only on sync or
                // close.
                throw classified(e);
            }
            Durable.makeFolder(file.getParent(), root);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            Durable.syncFolder(file.getParent());
        }

        @Override
        public void close() throws IOException {
            channel.close();
            Files.deleteIfExists(temporary);
        }
    }
}
