package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.LockOwner;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLink;

/** A storage that passes each call on to the one below it. A subclass overrides the calls that it changes. */
abstract class ForwardingStorage implements ObjectStorage {
    final ObjectStorage below;

    ForwardingStorage(ObjectStorage below) {
        this.below = below;
    }

    /** Returns the storage that has an object, or the objects with a prefix. */
    ObjectStorage of(String name) {
        return below;
    }

    /** Runs a call that may wait for the storage below. */
    <T> T call(StoreSet.Call<T> call) throws IOException {
        return call.run();
    }

    void run(StoreSet.Step step) throws IOException {
        step.run();
    }

    @Override
    public String location() {
        return below.location();
    }

    @Override
    public @Nullable Path directory() {
        return below.directory();
    }

    @Override
    public String identity() {
        return below.identity();
    }

    @Override
    public boolean isRemote() {
        return below.isRemote();
    }

    @Override
    public String recoveryAdvice() {
        return below.recoveryAdvice();
    }

    @Override
    public List<ColdObjectException> pendingRestores() {
        return of(CONTENTS.getFirst()).pendingRestores();
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
        return create(name, expectedBytes, StoreLink.serial());
    }

    @Override
    public Upload create(String name, long expectedBytes, StoreLink link) throws IOException {
        return call(() -> of(name).create(name, expectedBytes, link));
    }

    @Override
    public byte[] get(String name) throws IOException {
        return call(() -> of(name).get(name));
    }

    @Override
    public @Nullable Info info(String name) throws IOException {
        return call(() -> Optional.ofNullable(of(name).info(name))).orElse(null);
    }

    @Override
    public String whyDeleteFreesNothing() throws IOException {
        return call(of(CONTENTS.getFirst())::whyDeleteFreesNothing);
    }

    @Override
    public @Nullable Held tryLock(String name) throws IOException {
        return tryLock(name, LockOwner.ALONE);
    }

    @Override
    public @Nullable Held tryLock(String name, LockOwner owner) throws IOException {
        return call(() -> Optional.ofNullable(below.tryLock(name, owner))).orElse(null);
    }

    @Override
    public boolean isLocked(String name) throws IOException {
        return call(() -> below.isLocked(name));
    }

    @Override
    public long removeLeftovers() throws IOException {
        return call(below::removeLeftovers);
    }

    @Override
    public boolean isFull() throws IOException {
        return call(below::isFull);
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        run(() -> of(name).put(name, contents));
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        run(() -> of(name).read(name, position, to));
    }

    @Override
    public void orderRestore(String name) throws IOException {
        run(() -> of(name).orderRestore(name));
    }

    @Override
    public void makeDurable(String name) throws IOException {
        run(() -> of(name).makeDurable(name));
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        run(() -> of(prefix).forEach(prefix, visitor));
    }

    @Override
    public void forEachAfter(String prefix, String after, Visitor visitor) throws IOException {
        run(() -> of(prefix).forEachAfter(prefix, after, visitor));
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        run(() -> below.delete(names));
    }

    @Override
    public void close() {
        below.close();
    }
}
