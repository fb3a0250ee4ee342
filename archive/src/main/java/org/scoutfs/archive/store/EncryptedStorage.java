package org.scoutfs.archive.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.AgeChunks;
import org.scoutfs.archive.backend.AgeKey;
import org.scoutfs.archive.backend.AgeWriter;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLink;

/**
 * Keeps the objects of a store as age files. Callers see the lengths and offsets of the plain bytes. Thread-safe.
 *
 * <p>The store's header has named the key, so an object that does not open is damaged or forged. Empty objects stay
 * empty, because a full store takes no others.
 */
public final class EncryptedStorage extends ForwardingStorage {
    /**
     * These objects are needed before the key. Locks are not encrypted either, because the storage below writes them.
     */
    private static final Set<String> PLAIN = Set.of(StoreHeader.NAME, RecoveryKit.DESCRIPTION, RecoveryKit.PROGRAM);

    private static final int MAX_OPENED = 1024;

    private final AgeKey key;
    private final String storeId;

    /** The objects that were read last. Each saves the next read two requests. */
    private final Map<String, Opened> opened = Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Opened> eldest) {
            return size() > MAX_OPENED;
        }
    });

    private record Opened(AgeChunks chunks, long storedBytes) {}

    public EncryptedStorage(ObjectStorage storage, AgeKey key, long storeId) {
        super(storage);
        this.key = key;
        this.storeId = HexFormat.of().toHexDigits(storeId);
    }

    private String subject(String name) {
        return storeId + " " + name;
    }

    @Override
    public Upload create(String name, long expectedBytes, StoreLink link) throws IOException {
        if (PLAIN.contains(name)) {
            return below.create(name, expectedBytes, link);
        }
        Upload upload = below.create(name, AgeChunks.storedBytes(expectedBytes), link);
        AgeWriter writer = new AgeWriter(key, subject(name), upload::write);
        return new Upload() {
            @Override
            public void write(ByteBuffer bytes) throws IOException {
                writer.write(bytes);
            }

            @Override
            public void finish() throws IOException {
                writer.finish();
                upload.finish();
            }

            @Override
            public String checksum() {
                return upload.checksum();
            }

            @Override
            public void close() throws IOException {
                upload.close();
            }
        };
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        if (PLAIN.contains(name) || contents.length == 0) {
            below.put(name, contents);
            return;
        }
        ByteBuffer stored = ByteBuffer.allocate(Math.toIntExact(AgeChunks.storedBytes(contents.length)));
        AgeWriter writer = new AgeWriter(key, subject(name), stored::put);
        writer.write(ByteBuffer.wrap(contents));
        writer.finish();
        below.put(name, stored.array());
    }

    /**
     * Returns no bytes of an object that does not open. Each reader of control data already knows what to do about an
     * object that was cut to nothing: it reports damage, or writes it again.
     */
    @Override
    public byte[] get(String name) throws IOException {
        byte[] stored = below.get(name);
        if (PLAIN.contains(name)) {
            return stored;
        }
        ByteBuffer plain = ByteBuffer.allocate((int) AgeChunks.plainBytes(stored.length));
        try {
            decrypt(name, open(name, stored, stored.length), stored, AgeKey.HEADER_BYTES, 0, plain);
            return plain.array();
        } catch (DamagedObjectException e) {
            return new byte[0];
        }
    }

    /**
     * @throws DamagedObjectException if the object's header, or a chunk in the range, is not what was written under
     *     this name
     */
    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        if (PLAIN.contains(name) || !to.hasRemaining()) {
            below.read(name, position, to);
            return;
        }
        int start = to.position();
        try {
            read(name, opened.get(name), position, to);
        } catch (DamagedObjectException | EOFException e) {
            // A repair gives the object another key, perhaps between two of these requests.
            opened.remove(name);
            read(name, null, position, to.position(start));
        }
    }

    private void read(String name, @Nullable Opened known, long position, ByteBuffer to) throws IOException {
        long storedBytes = known == null ? storedBytes(name) : known.storedBytes;
        long end = position + to.remaining();
        if (end > AgeChunks.plainBytes(storedBytes)) {
            throw new EOFException(where(name) + " ends before " + end);
        }
        long first = AgeChunks.offset(position / AgeChunks.PLAIN_BYTES);
        long from = first == AgeKey.HEADER_BYTES ? 0 : first;
        byte[] stored =
                fetch(name, from, Math.min(storedBytes, AgeChunks.offset(Math.ceilDiv(end, AgeChunks.PLAIN_BYTES))));
        Opened object = known;
        if (object == null) {
            object = open(name, from == 0 ? stored : fetch(name, 0, AgeKey.HEADER_BYTES), storedBytes);
            opened.put(name, object);
        }
        decrypt(name, object, stored, (int) (first - from), position, to);
    }

    private long storedBytes(String name) throws IOException {
        Info object = below.info(name);
        if (object == null) {
            throw new NoSuchFileException(where(name));
        }
        if (!object.hasLength()) {
            throw new ColdObjectException(name, 0, 0);
        }
        return object.bytes();
    }

    private byte[] fetch(String name, long from, long end) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(end - from));
        below.read(name, from, bytes);
        return bytes.array();
    }

    private Opened open(String name, byte[] start, long storedBytes) throws DamagedObjectException {
        AgeChunks chunks = key.open(subject(name), start);
        if (chunks == null) {
            throw new DamagedObjectException("object " + where(name)
                    + " has a damaged header, or was not written by this store under this name");
        }
        return new Opened(chunks, storedBytes);
    }

    /** @param offset where in {@code stored} the chunk begins that has the plain byte at {@code position} */
    private void decrypt(String name, Opened object, byte[] stored, int offset, long position, ByteBuffer to)
            throws IOException {
        byte[] plain = new byte[Math.min(AgeChunks.PLAIN_BYTES, stored.length)];
        long chunk = position / AgeChunks.PLAIN_BYTES;
        int skipped = (int) (position % AgeChunks.PLAIN_BYTES);
        for (int at = offset; at < stored.length; at += AgeChunks.STORED_BYTES) {
            boolean last = AgeChunks.offset(chunk + 1) >= object.storedBytes;
            int length = object.chunks.decrypt(
                    chunk, last, stored, at, Math.min(AgeChunks.STORED_BYTES, stored.length - at), plain);
            if (length < 0) {
                throw new DamagedObjectException("object " + where(name) + " is damaged in the 64 KiB from byte "
                        + AgeChunks.offset(chunk) + " on");
            }
            to.put(plain, skipped, Math.min(to.remaining(), length - skipped));
            skipped = 0;
            chunk++;
        }
    }

    private String where(String name) {
        return Storages.where(location(), name);
    }

    /**
     * Also checks the header of a warm object. Parts that were just staged are not read again, but they may have been
     * read with a cached key.
     */
    @Override
    public void makeDurable(String name) throws IOException {
        below.makeDurable(name);
        opened.remove(name);
        Info object = ObjectStorage.isContents(name) ? below.info(name) : null;
        try {
            if (object != null && !object.cold() && object.bytes() > AgeKey.HEADER_BYTES) {
                opened.put(name, open(name, fetch(name, 0, AgeKey.HEADER_BYTES), object.bytes()));
            }
        } catch (ColdObjectException e) {
            // The server's checksum covers the header.
        }
    }

    @Override
    public @Nullable Info info(String name) throws IOException {
        Info object = below.info(name);
        return object == null ? null : plain(object);
    }

    private static Info plain(Info object) {
        return PLAIN.contains(object.name())
                ? object
                : new Info(
                        object.name(),
                        AgeChunks.plainBytes(object.bytes()),
                        object.modifiedSeconds(),
                        object.cold(),
                        object.checksum());
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        below.forEach(prefix, object -> visitor.visit(plain(object)));
    }

    @Override
    public void forEachAfter(String prefix, String after, Visitor visitor) throws IOException {
        below.forEachAfter(prefix, after, object -> visitor.visit(plain(object)));
    }
}
