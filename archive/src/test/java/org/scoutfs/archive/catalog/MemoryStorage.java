package org.scoutfs.archive.catalog;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;

/** Objects in memory. It can stop to work after some calls, as for a process that is killed then. */
public final class MemoryStorage implements ObjectStorage {
    final TreeMap<String, byte[]> objects;
    private final TreeMap<String, Long> modified;
    private final LongSupplier seconds;
    private long callsLeft = Long.MAX_VALUE;
    long calls;

    public MemoryStorage(LongSupplier seconds) {
        this.objects = new TreeMap<>();
        this.modified = new TreeMap<>();
        this.seconds = seconds;
    }

    /** The same objects, for a process that lives. */
    MemoryStorage(MemoryStorage other) {
        this.objects = other.objects;
        this.modified = other.modified;
        this.seconds = other.seconds;
    }

    void failAfter(long more) {
        callsLeft = more;
    }

    private void call() throws IOException {
        calls++;
        if (callsLeft-- <= 0) {
            throw new IOException("killed");
        }
    }

    @Override
    public String location() {
        return "memory";
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
        call();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        return new Upload() {
            @Override
            public void write(ByteBuffer more) throws IOException {
                call();
                byte[] array = new byte[more.remaining()];
                more.get(array);
                bytes.writeBytes(array);
            }

            @Override
            public void finish() throws IOException {
                if (bytes.size() > expectedBytes) {
                    throw new IllegalStateException(bytes.size() + " bytes instead of " + expectedBytes);
                }
                put(name, bytes.toByteArray());
            }

            @Override
            public void close() {
                // what was not finished is no object
            }
        };
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        call();
        objects.put(name, contents.clone());
        modified.put(name, seconds.getAsLong());
    }

    private byte[] bytes(String name) throws IOException {
        call();
        byte[] bytes = objects.get(name);
        if (bytes == null) {
            throw new NoSuchFileException(name);
        }
        return bytes;
    }

    @Override
    public byte[] get(String name) throws IOException {
        return bytes(name).clone();
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        byte[] bytes = bytes(name);
        if (position + to.remaining() > bytes.length) {
            throw new EOFException(name);
        }
        to.put(bytes, (int) position, to.remaining());
    }

    private Info of(String name) {
        return new Info(name, objects.get(name).length, modified.get(name));
    }

    @Override
    public @Nullable Info info(String name) throws IOException {
        call();
        return objects.containsKey(name) ? of(name) : null;
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        call();
        for (String name : List.copyOf(objects.tailMap(prefix).keySet())) {
            if (!name.startsWith(prefix) || !visitor.visit(of(name))) {
                return;
            }
        }
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        for (String name : names) {
            call();
            objects.remove(name);
        }
    }

    @Override
    public @Nullable Held tryLock(String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isLocked(String name) {
        return false;
    }

    @Override
    public long removeLeftovers() {
        return 0;
    }

    @Override
    public void close() {
        // nothing is open
    }
}
