package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * The locks that this process has taken in one store. The lock of a bucket expires while its holder is suspended or cut
 * off, and another process then takes over. The former holder must not carry out what it had decided before.
 * Thread-safe.
 */
final class HeldLocks {
    private final String location;
    private final Map<ObjectStorage.Held, Watched> names = new ConcurrentHashMap<>();

    private record Watched(String name, BooleanSupplier entitled) {}

    HeldLocks(String location) {
        this.location = location;
    }

    /** Watches a lock until the returned object is closed. Returns null if the lock was not acquired. */
    ObjectStorage.@Nullable Held watch(String name, ObjectStorage.@Nullable Held held, BooleanSupplier entitled) {
        if (held == null) {
            return null;
        }
        names.put(held, new Watched(name, entitled));
        return new ObjectStorage.Held() {
            @Override
            public boolean isHeld() {
                return held.isHeld();
            }

            @Override
            public void close() throws IOException {
                names.remove(held);
                held.close();
            }
        };
    }

    /** Throws if a lock has expired or its agent has lost its role, and it is not closed yet. Makes no request. */
    void check() throws IOException {
        for (Map.Entry<ObjectStorage.Held, Watched> lock : names.entrySet()) {
            if (!(lock.getKey().isHeld() && lock.getValue().entitled.getAsBoolean())
                    && names.containsKey(lock.getKey())) {
                throw new IOException("this process has not renewed " + Storages.where(location, lock.getValue().name)
                        + " in time, so another one may have taken over the store; this work has to be repeated");
            }
        }
    }
}
