package org.scoutfs.archive.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ObjectTable.Form;

/**
 * The layout of directories and buckets: small files may share a {@link PackWriter pack}, and each other file has a
 * storage object of its own. The record of a file says where its copy is. Thread-safe.
 */
final class PackedLayout implements Layout {

    /**
     * The form {@link Form#BLOCKS} is used only if it saves at least this many bytes and half of the object, because
     * only this program can read it.
     */
    private static final long MIN_SAVED_BYTES = 1 << 20;
    /**
     * The suffix of the names of objects in the form {@link Form#BLOCKS}. It keeps them from taking the name of a lost
     * object of another form.
     */
    private static final String BLOCKS_SUFFIX = ".b";

    /** The size above which another process can resume the upload of an object into a bucket. */
    private static final long RESUMED_BYTES = 16L << 20;

    private final ObjectStorage storage;
    private final String recordName;
    private final Supplier<String> unique;
    private final Reserve reserve;
    private final boolean resumesUploads;

    /**
     * Creates the layout of one store.
     *
     * @param unique returns a suffix for object names that is never used twice
     * @param resumesUploads whether the contents are in a bucket
     */
    PackedLayout(
            ObjectStorage storage,
            String recordName,
            Supplier<String> unique,
            Reserve reserve,
            boolean resumesUploads) {
        this.storage = storage;
        this.recordName = recordName;
        this.unique = unique;

        this.reserve = reserve;
        this.resumesUploads = resumesUploads;
    }

    @Override
    public String recordName() {
        return recordName;
    }

    @Override
    public boolean needsDrives() {
        return false;
    }

    @Override
    public ObjectWriter write(FileVersion file) throws IOException {
        Form form = form(file);
        String suffix = form == Form.BLOCKS ? BLOCKS_SUFFIX : "";
        String name = LargeName.of(file).toString();
        long maxBytes = maxBytes(file, form);
        // With a unique name, a writer that hangs cannot replace the object that another one has written and checked
        // meanwhile.
        // Only an upload that can be resumed needs a predictable name. If that is taken, its object may have other
        // contents.
        boolean predictable = resumesUploads && maxBytes > RESUMED_BYTES && storage.info(name + suffix) == null;
        String object = (predictable ? name : name + "-" + unique.get()) + suffix;
        return new ObjectWriter(file, form, storage, object, maxBytes, predictable, reserve);
    }

    /**
     * Chooses how a file's object stores holes and zeros. A small file always gets FULL, which leaves nothing out;
     * {@link ObjectName#isOf} relies on that.
     */
    private static Form form(FileVersion file) {
        Form plain = file.holeBytes() < ArchiveStore.PART_BYTES ? Form.FULL : Form.SPARSE;
        long saved = (plain == Form.FULL ? file.size() : file.maxStoredBytes()) - file.dataBytes();
        boolean savesMuch = file.size() > PackWriter.FILE_BYTES && saved >= Math.max(MIN_SAVED_BYTES, file.dataBytes());
        return savesMuch ? Form.BLOCKS : plain;
    }

    /**
     * Returns an upper bound for the length of a file's object. A program may fill the holes of a file while it is
     * copied, so they are subtracted only for huge files, where the length matters.
     */
    private static long maxBytes(FileVersion file, Form form) {
        long contents = form == Form.FULL || file.size() < FileVersion.HUGE_BYTES ? file.size() : file.maxStoredBytes();
        long parts = contents / ArchiveStore.PART_BYTES + 1;
        if (form == Form.BLOCKS && file.size() >= FileVersion.HUGE_BYTES) {
            contents = file.dataBytes() + parts * DataBlocks.MAP_BYTES;
        }
        return contents + parts * form.entryBytes + Long.BYTES + ObjectTable.FOOTER_BYTES;
    }

    /**
     * Returns the location of an object outside a pack. Its {@link ObjectName} contains the digest of the checksum
     * table at the object's end, so this reads that table.
     */
    @Override
    public CopyLocation identify(ObjectStorage.Info object, long ino, long version) throws IOException {
        if (!object.hasLength()) {
            throw new ColdObjectException(object.name(), 0, 0);
        }
        CopyLocation.Part part = new CopyLocation.Part(object.name(), 0, object.bytes());
        ObjectBytes bytes = open(new CopyLocation(new ObjectName(ino, version, ""), part));
        ObjectTable table = ObjectTable.read(bytes, ino, version);
        if (table == null) {
            throw ObjectTable.wrongEnd(bytes);
        }
        return new CopyLocation(table.name(), part);
    }

    /** A record without an address names the whole object that is called like its contents. */
    private CopyLocation.Part part(CopyLocation location) throws IOException {
        CopyLocation.Part part = location.in();
        if (part != null) {
            return part;
        }
        ObjectStorage.Info object = storage.info(location.object());
        if (object == null) {
            throw missing(location.object());
        }
        return new CopyLocation.Part(object.name(), 0, object.bytes());
    }

    private DamagedObjectException missing(Object address) {
        return new DamagedObjectException(
                address.equals(Table.GIVEN_UP)
                        ? "prune has given its copy up to make room in the full store " + storage.location()
                        : "object " + Storages.where(storage.location(), address) + " is missing");
    }

    @Override
    public ObjectBytes open(CopyLocation location) throws IOException {
        return new Contents(location);
    }

    @Override
    public ObjectBytes openTable(CopyLocation location) throws IOException {
        CopyLocation.Part part = part(location);
        Contents contents = new Contents(location);
        TableCopy copy = part.isInPack() ? null : TableCopy.read(storage, part.object());
        if (copy != null && copy.isTableOf(location.name())) {
            contents.keepEnd(ByteBuffer.wrap(copy.table()));
        }
        return contents;
    }

    @Override
    public ObjectStorage.Info inspect(CopyLocation location) throws IOException {
        CopyLocation.Part part = part(location);
        ObjectStorage.Info shown = storage.info(part.object());
        if (shown == null) {
            throw missing(part);
        }
        ObjectStorage.Info info = TableCopy.withLength(storage, shown);
        if (!location.fits(info.bytes())) {
            throw damaged(part, "has " + info.bytes() + " bytes: it was cut short or overwritten");
        }
        if (info.cold()) {
            TableCopy.compare(storage, info);
        }
        return info;
    }

    private DamagedObjectException damaged(CopyLocation.Part part, String how) {
        return new DamagedObjectException("object " + Storages.where(storage.location(), part) + " " + how);
    }

    @Override
    public @Nullable CopyLocation search(long ino, long version) throws IOException {
        return new PackSearch(storage, this).find(ino, version);
    }

    /**
     * Reads one copy. The end of the object, which has its table, is read first and cached, so a small file needs only
     * one request.
     */
    private final class Contents implements ObjectBytes {
        private static final int END_BYTES = 64 << 10;

        private final CopyLocation.Part part;
        private ByteBuffer end = ByteBuffer.allocate(0);
        private long endAt = Long.MAX_VALUE;

        Contents(CopyLocation location) throws IOException {
            this.part = part(location);
        }

        void keepEnd(ByteBuffer bytes) {
            end = bytes;
            endAt = part.bytes() - bytes.remaining();
        }

        @Override
        public String where() {
            return Storages.where(storage.location(), part);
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

        @Override
        public boolean isInMemory() {
            return endAt == 0;
        }

        private void fetch(ByteBuffer to, long position) throws IOException {
            try {
                storage.read(part.object(), part.offset() + position, to);
            } catch (NoSuchFileException e) {
                throw missing(part);
            } catch (EOFException e) {
                throw damaged(part, "was cut short: " + e.getMessage());
            }
        }

        @Override
        public void close() {}
    }
}
