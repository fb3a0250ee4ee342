package org.scoutfs.archive.sim;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.LockOwner;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.StoreStamps;

/** A {@link SimulatedStore} as one process has it, by the contract of {@link ObjectStorage}. */
final class StoreClient implements ObjectStorage {
    private static final long MAX_REQUEST_NANOS = MILLISECONDS.toNanos(40);
    private static final long HANG_POLL_NANOS = MILLISECONDS.toNanos(500);
    private static final int FLAKY_ONE_IN = 25;

    /** The message of each injected failure has these words. */
    static final String INJECTED = " fails as the test wants it: ";

    /** Which objects are in this place. */
    enum Holds {
        ALL,
        CONTROL,
        CONTENTS
    }

    private final SimulatedStore store;
    private final ObjectStorage objects;
    private final @Nullable ProcessLife process;
    private final Holds holds;

    /** @param process null while the store is made */
    StoreClient(SimulatedStore store, @Nullable ProcessLife process, Holds holds) {
        this.store = store;
        this.objects = store.objects;
        this.process = process;
        this.holds = holds;
    }

    private World world() {
        return process.world;
    }

    private ObjectStorage view(String name) {
        return store.wrong.view(name, objects, process);
    }

    private boolean isHere(String name) {
        return holds == Holds.ALL || (holds == Holds.CONTENTS) == SimulatedStore.isContents(name);
    }

    private void request(String verb, String name) throws IOException {
        if (process == null) {
            return;
        }
        if (name.startsWith("tape/") && (verb.equals("put") || verb.equals("delete"))) {
            process.beforeStep(Event.KILLED_AT_WARM_PLACE);
        }
        process.beforeCall();
        if (world().oneIn(4)) {
            process.sleep(world().random.nextLong(MAX_REQUEST_NANOS) / world().clockRate);
        }
        world().note(store + " " + verb + " " + name);
        world().require(name.isEmpty() || isHere(name), "%s of %s in the wrong place, %s", verb, name, location());
        store.requests += verb.equals("lock") ? 0 : 1;
        hang();
        failIf(store.fault == SimulatedStore.Fault.DOWN, Event.STORE_DOWN);
        failIf(isFlaky(), Event.REQUEST_FAILED);
    }

    /** The request takes effect when the fault ends, however late that is, unless its process has ended. */
    private void hang() {
        if (store.fault != SimulatedStore.Fault.HUNG) {
            return;
        }
        world().count(Event.STORE_HUNG);
        process.faultyStores.add(store);
        process.hasMetHang = true;
        while (store.fault == SimulatedStore.Fault.HUNG) {
            process.sleep(HANG_POLL_NANOS * world().pace);
            if (process.isEnded()) {
                throw new ProcessLife.Killed();
            }
        }
    }

    private boolean isFlaky() {
        return store.fault == SimulatedStore.Fault.FLAKY && world().oneIn(FLAKY_ONE_IN);
    }

    private void failIf(boolean fails, Event why) throws IOException {
        if (fails) {
            process.faultyStores.add(store);
            if (store instanceof TapeStore) {
                world().tape.interruptions++;
            }
            world().count(why);
            throw new IOException(location() + INJECTED + why);
        }
    }

    private void requireWritable(String name) throws IOException {
        if (process != null) {
            // prune reads the clock of the store from an empty object
            world().require(
                            process.role != ProcessLife.Role.QUERY || name.startsWith("tmp/clock-"),
                            "a dry run writes or removes %s",
                            name);
            if (process.readOnly) {
                throw new IOException(location() + " is read-only");
            }
        }
    }

    @Override
    public String location() {
        return store + (holds == Holds.CONTENTS ? "-contents" : "");
    }

    @Override
    public @Nullable Path directory() {
        return objects.directory();
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
        request("create", name);
        requireWritable(name);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        return new Upload() {
            @Override
            public void write(ByteBuffer more) throws IOException {
                process.beforeCall();
                failIf(store.fault == SimulatedStore.Fault.DOWN, Event.STORE_DOWN);
                process.machine.transfer(process, SimulatedStore.isContents(name) ? more.remaining() : 0);
                byte[] array = new byte[more.remaining()];
                more.get(array);
                bytes.writeBytes(array);
            }

            @Override
            public void finish() throws IOException {
                world().require(
                                bytes.size() <= expectedBytes,
                                "%s has more than the %d bytes that were announced",
                                name,
                                expectedBytes);
                process.sleep(SimulatedStore.isContents(name) ? store.uploadNanos : 0);
                put(name, bytes.toByteArray());
                if (SimulatedStore.isContents(name)) {
                    process.uploaded();
                }
            }

            @Override
            public String checksum() {
                return !store.hasChecksums() ? "" : StoreClient.checksum(bytes.toByteArray());
            }

            @Override
            public void close() {
                // what was not finished is no object
            }
        };
    }

    private static String checksum(byte[] bytes) {
        return Integer.toHexString(Arrays.hashCode(bytes));
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        request("put", name);
        requireWritable(name);
        failIf(store.fault == SimulatedStore.Fault.FULL, Event.STORE_FULL);
        if (name.startsWith(LargeName.PREFIX) && contents.length > store.maxObjectBytes) {
            world().count(Event.LARGE_OBJECT_REFUSED);
            throw new RejectedObjectException(name + " is too large for " + location());
        }
        objects.put(name, contents);
        store.changed(name);
        store.storedBytes += SimulatedStore.isContents(name) && !name.contains(StoreStamps.FOLDER)
                ? store.plainBytes(contents.length)
                : 0;
        failIf(isFlaky(), Event.REPLY_LOST);
    }

    private void checked(String name) {
        if (process != null && SimulatedStore.isContents(name)) {
            process.checks(store + "/" + name);
        }
    }

    private void requireWarm(String name) throws IOException {
        if (objects.info(name) != null && store.isCold(name)) {
            throw new ColdObjectException(name, 0, store.restores.getOrDefault(name, 0L));
        }
    }

    @Override
    public byte[] get(String name) throws IOException {
        request("get", name);
        requireWarm(name);
        checked(name);
        return view(name).get(name);
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        request("read", name);
        requireWarm(name);
        checked(name);
        if (process != null && ProcessLife.Role.purposeOfThread().matches("archive-(stage|copy).*")) {
            store.staged(name);
        }
        int bytes = to.remaining();
        view(name).read(name, position, to);
        if (process != null && SimulatedStore.isContents(name)) {
            process.machine.transfer(process, bytes);
        }
        store.fetched(SimulatedStore.isContents(name) ? bytes : 0);
        if (name.startsWith("packs/")) {
            store.packReads.add(bytes);
        }
    }

    @Override
    public void orderRestore(String name) throws IOException {
        request("restore", name);
        world().require(process.role.mayOrderRestores(), "%s orders the restore of %s", process.role, name);
        if (store.isCold(name) && store.restores.putIfAbsent(name, world().seconds() + store.restoreSeconds) == null) {
            world().count(Event.COLD_RESTORE_ORDERED);
        }
    }

    @Override
    public String whyDeleteFreesNothing() {
        return store.versioned ? "it keeps versions of deleted objects: expire them with a lifecycle rule" : "";
    }

    @Override
    public @Nullable Info info(String name) throws IOException {
        request("info", name);
        Info info = view(name).info(name);
        if (info == null) {
            return null;
        }
        if (store.hasColdClass(name) || store.world.has(Feature.CHECKSUMS)) {
            checked(name);
        }
        String checksum = !store.hasChecksums() ? "" : checksum(objects.get(name));
        return new Info(name, info.bytes(), store.modifiedSeconds(name), store.isCold(name), checksum);
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        request("list", prefix);
        List<Info> page = new ArrayList<>();
        store.list(prefix)
                .forEach((name, bytes) ->
                        page.add(new Info(name, bytes, store.modifiedSeconds(name), store.hasColdClass(name), "")));
        for (Info object : page) {
            boolean shown =
                    view(object.name()) == objects || view(object.name()).info(object.name()) != null;
            if (isHere(object.name()) && shown && !visitor.visit(object)) {
                return;
            }
        }
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        for (String name : names) {
            request("delete", name);
            requireWritable(name);
            objects.delete(List.of(name));
            store.changed(name);
            if (name.startsWith(CatalogState.FOLDER) && process.isPruning()) {
                world().prunedStates.add(CatalogState.parse(name));
                if (process.faultyStores.contains(store)) {
                    store.unnotedStates.add(CatalogState.parse(name));
                }
            }
            if (store.versioned && SimulatedStore.isContents(name)) {
                world().count(Event.DELETED_IN_VERSIONED_STORE);
            }
            failIf(isFlaky(), Event.REPLY_LOST);
        }
    }

    @Override
    public @Nullable Held tryLock(String name) throws IOException {
        return tryLock(name, LockOwner.ALONE);
    }

    @Override
    public @Nullable Held tryLock(String name, LockOwner owner) throws IOException {
        request("lock", name);
        requireWritable(name);
        ProcessLife before = store.locks.get(name);
        if (before != null
                && !before.isEnded()
                && (before == process || !owner.peers().contains(store.lockNumbers.get(name)))) {
            process.hasMetLock = true;
            return null;
        }
        if (before != null && !before.machine.node.name.equals(process.machine.node.name)) {
            world().count(Event.OTHER_HOST_TAKES_OVER);
        }
        store.locks.put(name, process);
        store.lockNumbers.put(name, owner.number());
        int expiries = process.expiries;
        return new Held() {
            @Override
            public boolean isHeld() {
                // In a directory, a process does not notice that a peer has taken the lock, too.
                return directory() != null || store.locks.get(name) == process && process.expiries == expiries;
            }

            @Override
            public void close() {
                if (!process.isKilled()) {
                    store.locks.remove(name, process);
                }
            }
        };
    }

    @Override
    public boolean isLocked(String name) throws IOException {
        request("lock", name);
        if (process != null && store instanceof TapeStore && name.equals(ArchiveStore.LOCK)) {
            process.hasMetIdleDrives |= store.archiver() == null;
        }
        return store.locks.containsKey(name) && !store.locks.get(name).isEnded();
    }

    @Override
    public long removeLeftovers() throws IOException {
        request("list uploads", "");
        return 0;
    }

    @Override
    public boolean isFull() {
        return store.fault == SimulatedStore.Fault.FULL;
    }

    @Override
    public void close() {
        // nothing is open
    }
}
