package org.scoutfs.catalog;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;

/**
 * Takes the records of a {@link CatalogSource} apart. Entries that are left from before, of a directory or of one that
 * is gone, are passed over.
 */
final class CatalogReader implements CatalogSource.Visitor {
    /**
     * Receives inodes in the order of their numbers, each directory followed by its entries in the order of their
     * positions.
     */
    interface Files {
        /** What a record says of the volume itself; comes first. */
        void volume(long part, byte[] value) throws FsException, IOException;

        void inode(long ino, Inode inode) throws FsException, IOException;

        /**
         * Of the directory that came last.
         *
         * @param large whether it has so many names that they are better sorted by their hashes before they are written
         */
        void entry(CatalogEntries.Entry entry, boolean large) throws FsException, IOException;
    }

    /** An inode that is taken apart when it is asked for: the first pass needs only directories. */
    static final class Inode {
        private final byte[] encoded;
        private @Nullable CatalogInode decoded;

        Inode(byte[] encoded) {
            this.encoded = encoded;
        }

        CatalogInode get() throws CorruptionException {
            CatalogInode present = decoded;
            if (present == null) {
                present = CatalogInode.decode(encoded);
                decoded = present;
            }
            return present;
        }
    }

    private final Files files;
    private final long largeBytes;
    private long ino;

    /** The one that entries may follow; null before the first. */
    private @Nullable Inode last;

    /** Of the directory's runs: the one that the next part is looked for in. */
    private int run;

    /** @param largeBytes of the names in a directory that counts as large */
    CatalogReader(Files files, long largeBytes) {
        this.files = files;
        this.largeBytes = largeBytes;
    }

    /** @throws FsException which names the inode that cannot be restored */
    @Override
    public void record(CatalogRecord record) throws FsException, IOException {
        try {
            take(record);
        } catch (FsException e) {
            throw new FsException(
                    e.errno(),
                    "inode " + Long.toUnsignedString(record.ino()) + " cannot be restored: " + e.getMessage(),
                    e);
        }
    }

    private void take(CatalogRecord record) throws FsException, IOException {
        if (Long.compareUnsigned(record.ino(), ino) < 0) {
            throw new CorruptionException("a catalog gives inode " + Long.toUnsignedString(record.ino())
                    + " behind inode " + Long.toUnsignedString(ino) + ": it is not sorted");
        }
        boolean begins = record.ino() != ino;
        ino = record.ino();
        switch (record.kind()) {
            case VOLUME -> files.volume(record.part(), record.value());
            case INODE -> {
                Inode inode = new Inode(record.value());
                last = inode;
                run = 0;
                files.inode(ino, inode);
            }
            case ENTRIES -> {
                Inode directory = begins ? null : last;
                if (directory != null && isPresent(directory.get(), record.part())) {
                    boolean large = Long.compareUnsigned(directory.get().item().size(), largeBytes) > 0;
                    for (CatalogEntries.Entry entry :
                            CatalogEntries.decode(record.value()).entries()) {
                        files.entry(entry, large);
                    }
                }
            }
        }
    }

    private boolean isPresent(CatalogInode directory, long part) {
        List<CatalogInode.Run> runs = directory.runs();
        if (!Modes.isDirectory(directory.item().mode())) {
            return false;
        }
        if (runs == null) {
            return true;
        }
        while (run < runs.size()
                && Long.compareUnsigned(runs.get(run).first() + runs.get(run).count() - 1, part) < 0) {
            run++;
        }
        return run < runs.size() && Long.compareUnsigned(runs.get(run).first(), part) <= 0;
    }
}
