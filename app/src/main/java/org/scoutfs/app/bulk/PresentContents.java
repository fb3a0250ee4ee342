package org.scoutfs.app.bulk;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/**
 * Compares a file of today with an archived one of the same size. It stages nothing, and reads a store only for a copy
 * without a SHA-256. Not thread-safe.
 */
record PresentContents(Calls calls, MemorySegment buffer) {
    /**
     * Returns whether a file is known to have the archived bytes.
     *
     * @param pinned the file of today
     * @param version has at least one record
     */
    boolean areEqual(int pinned, EarlierFile.Version version) throws FsException, IOException {
        List<ArchiveRecord> archived = version.records();
        String sum = archived.stream()
                .map(ArchiveRecord::sha256)
                .max(Comparator.comparingInt(String::length))
                .orElse("");
        int fd = calls.reopen(pinned);
        try {
            FileStat there = calls.statOffline(fd).stat();
            if (there.offlineBlocks() > 0) {
                return copiesOf(fd, there, archived).stream()
                        .anyMatch(copy -> !sum.isEmpty() && copy.sha256().equals(sum)
                                || archived.stream()
                                        .anyMatch(old -> old.object().equals(copy.object())));
            }
            return sum.isEmpty()
                    ? hasBytes(fd, version, there.size())
                    : sumOf(fd).equals(sum);
        } finally {
            Calls.close(fd);
        }
    }

    /** Returns the records of a released file's present contents, in the stores that have the archived ones. */
    private List<ArchiveRecord> copiesOf(int fd, FileStat there, List<ArchiveRecord> archived) throws FsException {
        long version = IoctlFile.statMoreOf(fd).dataVersion();
        List<ArchiveRecord> copies = new ArrayList<>();
        for (ArchiveRecord old : archived) {
            byte[] text = calls.xattr(
                    fd,
                    NameText.encode(
                            old.location().in() == null ? ArchiveStore.RECORD : ArchiveRecord.name(old.store())));
            ArchiveRecord copy = text == null ? null : ArchiveRecord.parse(NameText.decode(text));
            if (copy != null
                    && copy.isFor(there.ino(), old.store())
                    && copy.version() == version
                    && copy.size() == there.size()) {
                copies.add(copy);
            }
        }
        return copies;
    }

    private String sumOf(int fd) throws FsException {
        ContentsSum sum = new ContentsSum();
        for (long count = Calls.read(fd, 0, buffer); count > 0; count = Calls.read(fd, sum.bytes(), buffer)) {
            sum.add(buffer.asSlice(0, count));
        }
        return sum.text();
    }

    private boolean hasBytes(int fd, EarlierFile.Version version, long size) throws FsException, IOException {
        long half = buffer.byteSize() / 2;
        try (EarlierFile.Bytes archived = version.contents().open()) {
            for (long at = 0;
                    at < size;
                    at = at < size ? Math.min(archived.nextData(at), Calls.nextData(fd, at)) : size) {
                long count = archived.read(at, buffer.asSlice(0, Math.min(half, size - at)));
                MemorySegment present = buffer.asSlice(half, count);
                if (count == 0
                        || Calls.read(fd, at, present) != count
                        || present.mismatch(buffer.asSlice(0, count)) >= 0) {
                    return false;
                }
                at += count;
            }
            return true;
        }
    }
}
