package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.LockOwner;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StoreLink;

/**
 * A storage that keeps control data in one place and contents in another. The place for contents may be one that
 * accepts only cold objects.
 */
final class SplitStorage implements ObjectStorage {
    private final ObjectStorage control;
    private final ObjectStorage contents;

    /** Combines two storages. Closing this one closes both. */
    SplitStorage(ObjectStorage control, ObjectStorage contents) {
        this.control = control;
        this.contents = contents;
    }

    ObjectStorage contents() {
        return contents;
    }

    private ObjectStorage of(String name) {
        return ObjectStorage.isContents(name) ? contents : control;
    }

    List<ObjectStorage> both() {
        return List.of(control, contents);
    }

    @Override
    public String location() {
        return control.location();
    }

    @Override
    public @Nullable Path directory() {
        return control.directory();
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
        return of(name).create(name, expectedBytes);
    }

    @Override
    public Upload create(String name, long expectedBytes, StoreLink link) throws IOException {
        return of(name).create(name, expectedBytes, link);
    }

    @Override
    public void put(String name, byte[] bytes) throws IOException {
        of(name).put(name, bytes);
    }

    @Override
    public byte[] get(String name) throws IOException {
        return of(name).get(name);
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        of(name).read(name, position, to);
    }

    @Override
    public void orderRestore(String name) throws IOException {
        of(name).orderRestore(name);
    }

    @Override
    public void makeDurable(String name) throws IOException {
        of(name).makeDurable(name);
    }

    @Override
    public String whyDeleteFreesNothing() throws IOException {
        return contents.whyDeleteFreesNothing();
    }

    @Override
    public @Nullable Info info(String name) throws IOException {
        return of(name).info(name);
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        of(prefix).forEach(prefix, visitor);
    }

    @Override
    public void forEachAfter(String prefix, String after, Visitor visitor) throws IOException {
        of(prefix).forEachAfter(prefix, after, visitor);
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        for (ObjectStorage storage : List.of(contents, control)) {
            List<String> some =
                    names.stream().filter(name -> of(name).equals(storage)).toList();
            if (!some.isEmpty()) {
                storage.delete(some);
            }
        }
    }

    @Override
    public List<ColdObjectException> pendingRestores() {
        return contents.pendingRestores();
    }

    @Override
    public @Nullable Held tryLock(String name) throws IOException {
        return control.tryLock(name);
    }

    @Override
    public @Nullable Held tryLock(String name, LockOwner owner) throws IOException {
        return control.tryLock(name, owner);
    }

    @Override
    public String identity() {
        return control.identity() + contents.identity();
    }

    @Override
    public boolean isLocked(String name) throws IOException {
        return control.isLocked(name);
    }

    @Override
    public long removeLeftovers() throws IOException {
        return control.removeLeftovers() + contents.removeLeftovers();
    }

    @Override
    public boolean isFull() throws IOException {
        return control.isFull() || contents.isFull();
    }

    @Override
    public void close() {
        control.close();
        contents.close();
    }
}
