package org.scoutfs.archive.sim;

import static java.util.concurrent.TimeUnit.MINUTES;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * What one host has at the place of a store instead of that store.
 *
 * @param shown the store itself, or a copy of it
 * @param mounted whether processes can see that the place has changed, as with a directory but not with a bucket
 * @param sinceNanos when the place changed
 */
record StoreSight(Kind kind, SimulatedStore shown, boolean mounted, long sinceNanos) {
    enum Kind {
        MISSING(Event.VIEW_MISSING),
        READ_ONLY(Event.VIEW_READ_ONLY),

        /** An older copy that refuses writes. */
        STALE(Event.VIEW_STALE),

        /** An older copy that takes writes. */
        OLD_CLONE(Event.VIEW_OLD_CLONE),

        /** A writable copy that lacks nothing yet. */
        FRESH_CLONE(Event.VIEW_FRESH_CLONE);

        final Event event;

        Kind(Event event) {
            this.event = event;
        }

        boolean isClone() {
            return this == OLD_CLONE || this == FRESH_CLONE;
        }
    }

    /** Returns the storage that a process has at the place of a store. Each call goes to what its host sees then. */
    static ObjectStorage of(SimulatedStore store, ProcessLife process, StoreClient.Holds holds) {
        StoreClient real = new StoreClient(store, process, holds);
        return (ObjectStorage) Proxy.newProxyInstance(
                ObjectStorage.class.getClassLoader(),
                new Class<?>[] {ObjectStorage.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return proxy == arguments[0];
                    }
                    StoreSight sight = process.machine.sights.get(store);
                    process.hasMetOwnView |= sight != null;
                    if (sight != null && method.getName().equals("identity")) {
                        return sight.mounted ? sight.kind + " " + sight.sinceNanos : "";
                    }
                    if (sight != null && List.of(method.getExceptionTypes()).contains(IOException.class)) {
                        process.faultyStores.add(store);
                        sight.refuse(method.getName(), store, process);
                    }
                    try {
                        return method.invoke(
                                sight == null ? real : new StoreClient(sight.shown, process, holds), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /**
     * Returns since when an agent can know of this sight. Only a write shows that the true store is read-only, and an
     * idle agent writes its status every four minutes.
     */
    long knowableNanos(ProcessLife agent) {
        long since = Math.max(sinceNanos, agent.startedNanos);
        return kind == Kind.READ_ONLY ? agent.refusedNanos.getOrDefault(this, since + MINUTES.toNanos(4)) : since;
    }

    private void refuse(String call, SimulatedStore store, ProcessLife process) throws IOException {
        if (!kind.isClone() && call.matches("create|put|delete|tryLock")) {
            process.refusedNanos.putIfAbsent(this, process.world.nanos.getAsLong());
            throw new IOException(store + StoreClient.INJECTED + kind);
        }
    }
}
