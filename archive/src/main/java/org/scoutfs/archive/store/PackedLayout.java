package org.scoutfs.archive.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.HexFormat;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ObjectFooter.Form;

/**
 * The objects of stores of version 3 and 4: small files may share a {@link PackWriter pack}, each other file has an
 * object of the storage for itself. The record of a file says where its object is. All threads.
 */
final class PackedLayout implements Layout {
    private static final int COPY_BYTES = 1 << 20;

    private final ObjectStorage storage;
    private final String recordName;
    private final Supplier<String> unique;
    private final MovedObjects moved;

    /** @param unique gives parts of names that never come again */
    PackedLayout(ObjectStorage storage, long storeId, Supplier<String> unique, MovedObjects moved) {
        this.storage = storage;
        this.recordName = ArchiveStore.RECORD + "." + HexFormat.of().toHexDigits(storeId);
        this.unique = unique;
        this.moved = moved;
    }

    @Override
    public String recordName() {
        return recordName;
    }

    @Override
    public ObjectWriter write(FileVersion file) throws IOException {
        String name = LargeName.of(file).toString();
        // An object of that name may have other contents, of another history, and prune may be about to remove it.
        if (storage.info(name) != null) {
            name += "-" + unique.get();
        }
        Form form = file.holeBytes() < ArchiveStore.PART_BYTES ? Form.FULL : Form.SPARSE;
        long contents = form == Form.FULL ? file.size() : file.maxStoredBytes();
        long table = (contents / ArchiveStore.PART_BYTES + 1) * PartTable.Sparse.ENTRY_BYTES;
        ObjectStorage.Upload upload = storage.create(name, contents + table + Long.BYTES + ObjectFooter.BYTES);
        return new ObjectWriter(file, form, new Target(name, upload, file.size() > PackWriter.FILE_BYTES), () -> {});
    }

    private Place.Part part(Place place) throws DamagedObjectException {
        Place.Part part = place.in();
        if (part == null) {
            throw new DamagedObjectException(
                    "the record of object " + place.name() + " does not say where it is in " + storage.location());
        }
        return part;
    }

    @Override
    public ObjectBytes open(Place place) throws IOException {
        return new Contents(part(place));
    }

    @Override
    public ObjectBytes openTable(Place place) throws IOException {
        Place.Part part = part(place);
        Contents contents = new Contents(part);
        TableCopy copy = part.isInPack() ? null : TableCopy.read(storage, part.object());
        if (copy != null && copy.isTableOf(place.name())) {
            contents.keepEnd(ByteBuffer.wrap(copy.table()));
        }
        return contents;
    }

    @Override
    public ObjectStorage.Info inspect(Place place) throws IOException {
        Place.Part part = part(place);
        ObjectStorage.Info info = storage.info(part.object());
        for (int hops = 0; info == null; hops++) {
            part = follow(part, hops);
            info = storage.info(part.object());
        }
        long end = part.offset() + part.bytes();
        if (part.isInPack() ? info.bytes() < end : info.bytes() != end) {
            throw damaged(part, "has " + info.bytes() + " bytes: it was cut or overwritten");
        }
        TableCopy written = info.cold() ? TableCopy.read(storage, part.object()) : null;
        if (written != null && !written.describes(info)) {
            throw damaged(
                    part,
                    "has %d bytes and the checksum %s, and was written with %d and %s"
                            .formatted(info.bytes(), info.checksum(), written.bytes(), written.checksum()));
        }
        return info;
    }

    /** Where contents are whose object is missing. */
    private Place.Part follow(Place.Part part, int hops) throws IOException {
        Place.Part next = part.isInPack() && hops < MovedObjects.MAX_HOPS ? moved.next(part) : null;
        if (next == null) {
            throw damaged(part, "is missing");
        }
        return next;
    }

    private DamagedObjectException damaged(Place.Part part, String how) {
        return new DamagedObjectException("object " + storage.location() + "/" + part + " " + how);
    }

    @Override
    public @Nullable Place search(long ino, long version) throws IOException {
        return new PackSearch(storage, this).find(ino, version);
    }

    ObjectBytes open(Place.Part part) {
        return new Contents(part);
    }

    private final class Target implements ObjectTarget {
        private final String name;
        private final ObjectStorage.Upload upload;
        private final boolean large;
        private long written;

        Target(String name, ObjectStorage.Upload upload, boolean large) {
            this.name = name;
            this.upload = upload;
            this.large = large;
        }

        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
            byte[] zeros = new byte[(int) Math.min(COPY_BYTES, position - written)];
            while (written < position) {
                int count = (int) Math.min(zeros.length, position - written);
                upload.write(ByteBuffer.wrap(zeros, 0, count));
                written += count;
            }
            written += bytes.remaining();
            upload.write(bytes);
        }

        @Override
        public Place finish(ObjectName object, byte[] table) throws IOException {
            upload.finish();
            // once it is cold, a small object too can only be compared by the server's checksum
            if (large || !upload.checksum().isEmpty()) {
                new TableCopy(written, upload.checksum(), table).write(storage, name);
            }
            return new Place(object, new Place.Part(name, 0, written));
        }

        @Override
        public void close() throws IOException {
            upload.close();
        }
    }

    /** The end of an object has its table. It is read first, and kept: a small file comes with one request. */
    private final class Contents implements ObjectBytes {
        private static final int END_BYTES = 64 << 10;

        private Place.Part part;
        private ByteBuffer end = ByteBuffer.allocate(0);
        private long endAt = Long.MAX_VALUE;

        Contents(Place.Part part) {
            this.part = part;
        }

        void keepEnd(ByteBuffer bytes) {
            end = bytes;
            endAt = part.bytes() - bytes.remaining();
        }

        @Override
        public String where() {
            return storage.location() + "/" + part;
        }

        @Override
        public long size() {
            return part.bytes();
        }

        @Override
        public boolean read(ByteBuffer to, long position) throws IOException {
            long after = position + to.remaining();
            if (position < 0 || after > part.bytes()) {
                return false;
            }
            if (endAt == Long.MAX_VALUE && after > part.bytes() - END_BYTES) {
                long bytes = part.bytes() <= ArchiveStore.PART_BYTES + END_BYTES ? part.bytes() : END_BYTES;
                ByteBuffer read = ByteBuffer.allocate((int) bytes);
                fetch(read, part.bytes() - bytes);
                keepEnd(read.flip());
            }
            if (position >= endAt) {
                to.put(end.slice((int) (position - endAt), to.remaining()));
            } else {
                fetch(to, position);
            }
            return true;
        }

        private void fetch(ByteBuffer to, long position) throws IOException {
            for (int hops = 0; ; hops++) {
                try {
                    storage.read(part.object(), part.offset() + position, to);
                    return;
                } catch (NoSuchFileException e) {
                    part = follow(part, hops);
                } catch (EOFException e) {
                    throw damaged(part, "was cut: " + e.getMessage());
                }
            }
        }

        @Override
        public void close() {
            // nothing is open between two reads
        }
    }
}
