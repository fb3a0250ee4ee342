package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.RecordCursor;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;

/**
 * The records in all segments of some states, for the {@link Witness}. It follows no directories, and so may name more
 * than the states do, but never less. Its memory use is bounded. Not thread-safe.
 */
final class NamedVersions implements AutoCloseable {
    private final SortedLines lines = new SortedLines(16 << 20);

    /** @throws ObjectException if no store can read one of the states */
    NamedVersions(List<Catalog> catalogs, List<CatalogState> states) throws FsException, IOException {
        Set<Segment> read = new HashSet<>();
        for (CatalogState state : states) {
            for (int i = 0; ; i++) {
                try {
                    add(catalogs.get(i), state, read);
                    break;
                } catch (ObjectException e) {
                    if (i == catalogs.size() - 1) {
                        lines.close();
                        throw e;
                    }
                }
            }
        }
    }

    private void add(Catalog catalog, CatalogState state, Set<Segment> read) throws FsException, IOException {
        for (Segment segment : catalog.lookup(state).segments()) {
            if (!read.contains(segment)) {
                RecordCursor.forEach(catalog.records(segment), this::add);
                read.add(segment);
            }
        }
    }

    private void add(CatalogRecord inode) throws FsException, IOException {
        if (inode.kind() == CatalogRecord.Kind.INODE) {
            for (ArchiveRecord record : ArchiveRecord.all(inode.ino(), CatalogInode.decode(inode.value()))
                    .keySet()) {
                lines.add(key(inode.ino(), record.version()) + record.text());
            }
        }
    }

    private static String key(long ino, long version) {
        return HexFormat.of().toHexDigits(ino) + HexFormat.of().toHexDigits(version) + " ";
    }

    List<ArchiveRecord> records(long ino, long version) throws IOException {
        String key = key(ino, version);
        return lines.startingWith(key).stream()
                .map(line -> Objects.requireNonNull(ArchiveRecord.parse(line.substring(key.length()))))
                .toList();
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
