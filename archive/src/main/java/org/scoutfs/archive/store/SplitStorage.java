package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * A storage that keeps control data in one place and contents in another. The place for contents may be one that
 * accepts only cold objects.
 */
final class SplitStorage extends ForwardingStorage {
    private final ObjectStorage contents;

    /** Combines two storages. Closing this one closes both. */
    SplitStorage(ObjectStorage control, ObjectStorage contents) {
        super(control);
        this.contents = contents;
    }

    ObjectStorage contents() {
        return contents;
    }

    @Override
    ObjectStorage of(String name) {
        return ObjectStorage.isContents(name) ? contents : below;
    }

    List<ObjectStorage> both() {
        return List.of(below, contents);
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        for (ObjectStorage storage : List.of(contents, below)) {
            List<String> some =
                    names.stream().filter(name -> of(name).equals(storage)).toList();
            if (!some.isEmpty()) {
                storage.delete(some);
            }
        }
    }

    @Override
    public String identity() {
        return below.identity() + contents.identity();
    }

    @Override
    public long removeLeftovers() throws IOException {
        return below.removeLeftovers() + contents.removeLeftovers();
    }

    @Override
    public boolean isFull() throws IOException {
        return below.isFull() || contents.isFull();
    }

    @Override
    public void close() {
        below.close();
        contents.close();
    }
}
