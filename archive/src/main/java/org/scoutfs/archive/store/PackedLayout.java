package org.scoutfs.archive.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.RejectedObjectException;
import org.scoutfs.archive.store.ObjectFooter.Form;
import org.scoutfs.archive.transfer.StoreLink;

/**
 * The layout of stores of version 3, 4 and 6: small files may share a {@link PackWriter pack}, and each other file has
 * a storage object of its own. The record of a file says where its copy is. Thread-safe.
 */
final class PackedLayout implements Layout {
    private static final int COPY_BYTES = 1 << 20;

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

    /** The size above which a bucket gets an object in parts, so that another process can resume the upload. */
    private static final long RESUMED_BYTES = 16L << 20;

    private final ObjectStorage storage;
    private final String recordName;
    private final Supplier<String> unique;
    private final MovedObjects moved;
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
            long storeId,
            Supplier<String> unique,
            MovedObjects moved,
            Reserve reserve,
            boolean resumesUploads) {
        this.storage = storage;
        this.recordName = ArchiveStore.RECORD + "." + HexFormat.of().toHexDigits(storeId);
        this.unique = unique;
        this.moved = moved;
        this.reserve = reserve;
        this.resumesUploads = resumesUploads;
    }

    @Override
    public String recordName() {
        return recordName;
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
        return write(file, form, (predictable ? name : name + "-" + unique.get()) + suffix, maxBytes, predictable);
    }

    private ObjectWriter write(FileVersion file, Form form, String name, long maxBytes, boolean needsFreeName)
            throws IOException {
        Target target = new Target(name, storage.create(name, maxBytes), file.size(), needsFreeName);
        return new ObjectWriter(file, form, target, reserve);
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
        return contents + parts * form.entryBytes + Long.BYTES + ObjectFooter.BYTES;
    }

    @Override
    public boolean rewrite(CopyLocation location, StoredObject source) throws IOException {
        CopyLocation.Part part = part(location);
        if (hasOtherContents(location)) {
            return false;
        }
        boolean full = part.bytes() - source.size() == source.endPart() * Form.FULL.entryBytes + ObjectFooter.BYTES;
        Form form = part.object().endsWith(BLOCKS_SUFFIX) ? Form.BLOCKS : full ? Form.FULL : Form.SPARSE;
        try (ObjectWriter writer =
                write(FileVersion.of(location.name(), source), form, part.object(), part.bytes(), false)) {
            return writer.addAll(source, () -> false) && writer.finishAs(location.name());
        }
    }

    /**
     * Whether a sound object with other contents now has the name in this location. This can happen after an object was
     * lost, and a file may need the new object.
     */
    private boolean hasOtherContents(CopyLocation location) throws IOException {
        ObjectStorage.Info there = storage.info(location.object());
        if (there == null) {
            return false;
        }
        try {
            CopyLocation other =
                    identify(there, location.name().ino(), location.name().version());
            if (other.equals(location)) {
                return false;
            }
            try (StoredObject object = StoredObject.open(open(other), other.name(), StoreLink.serial())) {
                object.readAll();
            }
            return true;
        } catch (DamagedObjectException e) {
            return false;
        } catch (ColdObjectException e) {
            // A cold object cannot be read, so assume that it has other contents.
            return true;
        }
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
        return new CopyLocation(
                StoredObject.name(open(new CopyLocation(new ObjectName(ino, version, ""), part)), ino, version), part);
    }

    private CopyLocation.Part part(CopyLocation location) throws DamagedObjectException {
        CopyLocation.Part part = location.in();
        if (part == null) {
            throw new DamagedObjectException(
                    "the record of object " + location.name() + " does not say where it is in " + storage.location());
        }
        return part;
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
        List<ObjectStorage.Info> found = new ArrayList<>();
        CopyLocation.Part part = part(follow(location, now -> {
            ObjectStorage.Info shown = storage.info(now.object());
            ObjectStorage.Info info = shown == null ? null : TableCopy.withLength(storage, shown);
            return info != null
                    && (info.bytes() >= now.offset() + now.bytes() || moved.replacement(now) == null)
                    && found.add(info);
        }));
        ObjectStorage.Info info = found.getFirst();
        long end = part.offset() + part.bytes();
        if (part.isInPack() ? info.bytes() < end : info.bytes() != end) {
            throw damaged(part, "has " + info.bytes() + " bytes: it was cut short or overwritten");
        }
        if (info.cold()) {
            TableCopy.compare(storage, info);
        }
        return info;
    }

    /** An operation on the range of a storage object that holds one copy. */
    @FunctionalInterface
    private interface Attempt {
        /** Runs the operation. Returns false if the storage object is missing, or its damaged copy was replaced. */
        boolean succeeds(CopyLocation.Part part) throws IOException;
    }

    /** Runs an attempt on a copy, following its moves to other packs. Returns the location at which it succeeded. */
    private CopyLocation follow(CopyLocation location, Attempt attempt) throws IOException {
        CopyLocation[] last = {location};
        List<MovedObjects.Located> lost = moved.follow(List.of(location), together -> {
            last[0] = together.getFirst().now();
            return attempt.succeeds(part(last[0]));
        });
        if (!lost.isEmpty()) {
            throw new GivenUpObjects(storage).whyMissing(last[0]);
        }
        return last[0];
    }

    private DamagedObjectException damaged(CopyLocation.Part part, String how) {
        return new DamagedObjectException("object " + Storages.where(storage.location(), part) + " " + how);
    }

    @Override
    public @Nullable CopyLocation search(long ino, long version) throws IOException {
        return new PackSearch(storage, this).find(ino, version);
    }

    @Override
    public List<CopyLocation> spares(CopyLocation location) throws IOException {
        ObjectName name = location.name();
        return location.isInPack()
                ? List.of()
                : new PackSearch(storage, this)
                        .ownObjects(name.ino(), name.version()).stream()
                                .filter(object ->
                                        object.hasLength() && !object.name().equals(location.object()))
                                .map(object ->
                                        new CopyLocation(name, new CopyLocation.Part(object.name(), 0, object.bytes())))
                                .toList();
    }

    private final class Target implements ObjectTarget {
        private final String name;
        private final ObjectStorage.Upload upload;
        private final long fileBytes;
        private final boolean needsFreeName;
        private long written;

        Target(String name, ObjectStorage.Upload upload, long fileBytes, boolean needsFreeName) {
            this.name = name;
            this.upload = upload;
            this.fileBytes = fileBytes;
            this.needsFreeName = needsFreeName;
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
        public CopyLocation finish(ObjectName object, byte[] table) throws IOException {
            if (needsFreeName && storage.info(name) != null) {
                throw new RejectedObjectException(
                        "another process has written " + Storages.where(storage.location(), name) + " meanwhile");
            }
            upload.finish();
            if (TableCopy.isKept(fileBytes, upload.checksum())) {
                new TableCopy(written, upload.checksum(), table).write(storage, name);
            }
            return new CopyLocation(object, new CopyLocation.Part(name, 0, written));
        }

        @Override
        public void close() throws IOException {
            upload.close();
        }
    }

    /**
     * Reads one copy. The end of the object, which has its table, is read first and cached, so a small file needs only
     * one request.
     */
    private final class Contents implements ObjectBytes {
        private static final int END_BYTES = 64 << 10;

        private final ObjectName name;
        private volatile CopyLocation.Part part;
        private ByteBuffer end = ByteBuffer.allocate(0);
        private long endAt = Long.MAX_VALUE;
        private int replacements;

        Contents(CopyLocation location) throws DamagedObjectException {
            this.name = location.name();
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

        private void fetch(ByteBuffer to, long position) throws IOException {
            int start = to.position();
            part = part(follow(new CopyLocation(name, part), now -> {
                try {
                    storage.read(now.object(), now.offset() + position, to.position(start));
                    return true;
                } catch (NoSuchFileException e) {
                    return false;
                } catch (EOFException e) {
                    if (moved.replacement(now) != null) {
                        return false;
                    }
                    throw damaged(now, "was cut short: " + e.getMessage());
                }
            }));
        }

        @Override
        public boolean useReplacement() throws IOException {
            CopyLocation.Part replacement = ++replacements < MovedObjects.MAX_HOPS ? moved.replacement(part) : null;
            if (replacement == null) {
                return false;
            }
            part = replacement;
            endAt = Long.MAX_VALUE;
            return true;
        }

        @Override
        public void close() {}
    }
}
