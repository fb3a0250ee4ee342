package org.scoutfs.archive.pool;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.transfer.StoreLink;

/**
 * A view of one folder of a storage as a storage of its own. It is only for control data. Closing it leaves the
 * underlying storage open. The notes of which states to expect are kept outside of the folder, so that they outlast its
 * loss.
 */
record FolderStorage(ObjectStorage all, String folder) implements ObjectStorage {
    @Override
    public String location() {
        return Storages.withoutOptions(all.location()) + "/" + folder.substring(0, folder.length() - 1);
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
        return all.create(folder + name, expectedBytes);
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        all.put(outer(name), contents);
    }

    @Override
    public byte[] get(String name) throws IOException {
        return all.get(outer(name));
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        all.read(folder + name, position, to);
    }

    @Override
    public @Nullable Info info(String name) throws IOException {
        Info info = all.info(folder + name);
        return info == null ? null : inside(info);
    }

    private String outer(String name) {
        return name.startsWith(ExpectedStates.FOLDER)
                ? ExpectedStates.FOLDER + folder + name.substring(ExpectedStates.FOLDER.length())
                : folder + name;
    }

    private Info inside(Info info) {
        return new Info(
                info.name().substring(folder.length()),
                info.bytes(),
                info.modifiedSeconds(),
                info.cold(),
                info.checksum());
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        all.forEach(folder + prefix, object -> visitor.visit(inside(object)));
    }

    @Override
    public void forEachAfter(String prefix, String after, Visitor visitor) throws IOException {
        all.forEachAfter(folder + prefix, folder + after, object -> visitor.visit(inside(object)));
    }

    @Override
    public StoreLink requestLink() {
        return all.requestLink();
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        all.delete(names.stream().map(this::outer).toList());
    }

    @Override
    public @Nullable Held tryLock(String name) throws IOException {
        return all.tryLock(folder + name);
    }

    @Override
    public boolean isLocked(String name) throws IOException {
        return all.isLocked(folder + name);
    }

    @Override
    public long removeLeftovers() {
        return 0;
    }

    @Override
    public void close() {
        // The underlying storage is closed by its store.
    }
}
