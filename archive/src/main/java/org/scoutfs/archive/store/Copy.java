package org.scoutfs.archive.store;

/** One copy of a file's contents: the store that has it, and its location there. */
public record Copy(ArchiveStore store, CopyLocation location) {
    @Override
    public int hashCode() {
        return location.hashCode();
    }
}
