package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.LockOwner;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.backend.StoreLinks;

/**
 * Wraps a storage: counts its calls in a {@link StoreActivity}, and transfers contents over the store's links. It puts
 * and deletes nothing after the loss of a lock, or if the guard objects. Uploads go on, because they get new names.
 */
record CountedStorage(
        ObjectStorage storage, StoreActivity activity, StoreLinks links, HeldLocks locks, ArchiveStore.Guard guard)
        implements ObjectStorage {
    CountedStorage with(ArchiveStore.Guard other) {
        return new CountedStorage(storage, activity, links, locks, other);
    }

    private void checkWritable() throws IOException {
        guard.check();
        locks.check();
    }

    @Override
    public String location() {
        return storage.location();
    }

    @Override
    public @Nullable Path directory() {
        return storage.directory();
    }

    @Override
    public boolean isRemote() {
        return storage.isRemote();
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
        StoreLink link = ObjectStorage.isContents(name) ? links.up() : StoreLink.serial();
        Upload upload = activity.call(() -> storage.create(name, expectedBytes, link));
        return new Upload() {
            @Override
            public void write(ByteBuffer bytes) throws IOException {
                link.awaitRateLimit(bytes.remaining());
                activity.run(() -> upload.write(bytes));
            }

            @Override
            public void finish() throws IOException {
                activity.run(upload::finish);
            }

            @Override
            public String checksum() {
                return upload.checksum();
            }

            @Override
            public void close() throws IOException {
                activity.run(upload::close);
            }
        };
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        checkWritable();
        activity.run(() -> storage.put(name, contents));
    }

    @Override
    public byte[] get(String name) throws IOException {
        return activity.call(() -> storage.get(name));
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        awaitRateLimit(name, to.remaining());
        activity.run(() -> storage.read(name, position, to));
    }

    private void awaitRateLimit(String name, long bytes) throws IOException {
        if (ObjectStorage.isContents(name)) {
            links.down().awaitRateLimit(bytes);
        }
    }

    @Override
    public void orderRestore(String name) throws IOException {
        activity.run(() -> storage.orderRestore(name));
    }

    @Override
    public void makeDurable(String name) throws IOException {
        activity.run(() -> storage.makeDurable(name));
    }

    @Override
    public String whyDeleteFreesNothing() throws IOException {
        return activity.call(storage::whyDeleteFreesNothing);
    }

    @Override
    public String recoveryAdvice() {
        return storage.recoveryAdvice();
    }

    @Override
    public @Nullable Info info(String name) throws IOException {
        return activity.call(() -> Optional.ofNullable(storage.info(name))).orElse(null);
    }

    /** Lists the objects. The time spent in the visitor does not count as a call to the storage. */
    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        activity.run(() -> storage.forEach(prefix, uncounted(visitor)));
    }

    @Override
    public void forEachAfter(String prefix, String after, Visitor visitor) throws IOException {
        activity.run(() -> storage.forEachAfter(prefix, after, uncounted(visitor)));
    }

    /** The time that a visitor takes is no wait for the store. */
    private Visitor uncounted(Visitor visitor) {
        return object -> {
            activity.end();
            try {
                return visitor.visit(object);
            } finally {
                activity.begin();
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
        new CountedStorage(storage, activity, links, new HeldLocks(location()), () -> {}).delete(List.of(name));
    }

    void deleteContents(Collection<String> names) throws IOException {
        checkWritable();
        activity.run(() -> storage.delete(names));
    }

    @Override
    public List<ColdObjectException> pendingRestores() {
        return storage.pendingRestores();
    }

    @Override
    public @Nullable Held tryLock(String name) throws IOException {
        return tryLock(name, LockOwner.ALONE, () -> true);
    }

    /** @param entitled whether this process may still use the lock; it is asked before each put and delete */
    @Nullable
    Held tryLock(String name, LockOwner owner, BooleanSupplier entitled) throws IOException {
        return locks.watch(
                name,
                activity.call(() -> Optional.ofNullable(storage.tryLock(name, owner)))
                        .orElse(null),
                entitled);
    }

    @Override
    public String identity() {
        return storage.identity();
    }

    @Override
    public boolean isLocked(String name) throws IOException {
        return activity.call(() -> storage.isLocked(name));
    }

    @Override
    public long removeLeftovers() throws IOException {
        return activity.call(storage::removeLeftovers);
    }

    @Override
    public boolean isFull() throws IOException {
        return activity.call(storage::isFull);
    }

    @Override
    public void close() {
        storage.close();
    }
}
