package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.LockOwner;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.backend.StoreLinks;

/**
 * Wraps a storage: counts its calls, so that another thread can see whether they make progress, and transfers contents
 * over the store's links. It puts and deletes nothing after the loss of a lock, or if the guard objects. Uploads go on,
 * because they get new names.
 */
final class CountedStorage extends ForwardingStorage {
    final HeldLocks locks;
    private final StoreLinks links;
    private final ArchiveStore.Guard guard;
    private final AtomicLong begun;
    private final AtomicLong ended;

    CountedStorage(ObjectStorage below, StoreLinks links, HeldLocks locks) {
        this(below, links, locks, () -> {}, new AtomicLong(), new AtomicLong());
    }

    private CountedStorage(
            ObjectStorage below,
            StoreLinks links,
            HeldLocks locks,
            ArchiveStore.Guard guard,
            AtomicLong begun,
            AtomicLong ended) {
        super(below);
        this.links = links;
        this.locks = locks;
        this.guard = guard;
        this.begun = begun;
        this.ended = ended;
    }

    CountedStorage with(ArchiveStore.Guard other) {
        return new CountedStorage(below, links, locks, other, begun, ended);
    }

    /** Returns a view whose writes depend on no lock and no guard. */
    CountedStorage unguarded() {
        return new CountedStorage(below, links, new HeldLocks(location()), () -> {}, begun, ended);
    }

    /** Returns a number that grows whenever a call ends; -1 while none is in flight. */
    long progress() {
        long now = ended.get();
        return begun.get() == now ? -1 : now;
    }

    @Override
    <T> T call(StoreSet.Call<T> call) throws IOException {
        begun.incrementAndGet();
        try {
            return call.run();
        } finally {
            ended.incrementAndGet();
        }
    }

    @Override
    void run(StoreSet.Step step) throws IOException {
        call(() -> {
            step.run();
            return true;
        });
    }

    /** Only contents are limited and counted as traffic. */
    private static StoreLink link(String name, StoreLink ofContents) {
        return CONTENTS.stream().anyMatch(name::startsWith) ? ofContents : StoreLink.serial();
    }

    private void checkWritable() throws IOException {
        guard.check();
        locks.check();
    }

    @Override
    public Upload create(String name, long expectedBytes, StoreLink ignored) throws IOException {
        StoreLink link = link(name, links.up());
        Upload upload = call(() -> below.create(name, expectedBytes, link));
        return new Upload() {
            @Override
            public void write(ByteBuffer bytes) throws IOException {
                link.awaitRateLimit(bytes.remaining());
                run(() -> upload.write(bytes));
            }

            @Override
            public void finish() throws IOException {
                run(upload::finish);
            }

            @Override
            public String checksum() {
                return upload.checksum();
            }

            @Override
            public void close() throws IOException {
                run(upload::close);
            }
        };
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        checkWritable();
        run(() -> below.put(name, contents));
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        link(name, links.down()).awaitRateLimit(to.remaining());
        run(() -> below.read(name, position, to));
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        run(() -> below.forEach(prefix, uncounted(visitor)));
    }

    @Override
    public void forEachAfter(String prefix, String after, Visitor visitor) throws IOException {
        run(() -> below.forEachAfter(prefix, after, uncounted(visitor)));
    }

    /** The time that a visitor takes is no wait for the store. */
    private Visitor uncounted(Visitor visitor) {
        return object -> {
            ended.incrementAndGet();
            try {
                return visitor.visit(object);
            } finally {
                begun.incrementAndGet();
            }
        };
    }

    @Override
    public StoreLink requestLink() {
        return isRemote() ? links.down() : StoreLink.serial();
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        if (names.stream().anyMatch(ArchiveStore::holdsCopies)) {
            throw new IllegalArgumentException("only the gate deletes contents: " + names);
        }
        deleteContents(names);
    }

    @Override
    public void withdraw(String name) throws IOException {
        unguarded().delete(List.of(name));
    }

    void deleteContents(Collection<String> names) throws IOException {
        checkWritable();
        run(() -> below.delete(names));
    }

    @Override
    public @Nullable Held tryLock(String name, LockOwner owner) throws IOException {
        return tryLock(name, owner, () -> true);
    }

    /** @param entitled whether this process may still use the lock; it is asked before each put and delete */
    @Nullable
    Held tryLock(String name, LockOwner owner, BooleanSupplier entitled) throws IOException {
        return locks.watch(name, super.tryLock(name, owner), entitled);
    }
}
