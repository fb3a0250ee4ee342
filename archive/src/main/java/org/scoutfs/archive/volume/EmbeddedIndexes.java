package org.scoutfs.archive.volume;

import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.NumberedInodes;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;
import org.scoutfs.vfs.Vfs;

/** The indexes of an {@link EmbeddedVolume}. */
final class EmbeddedIndexes implements VolumeIndexes {
    private static final SeqEntry LAST = new SeqEntry(-1L, -1L);
    private static final int MAX_ENTRIES = 1024;
    /** The directory position of the first entry after "." and "..". */
    private static final long FIRST_NAME = 2;

    private final Vfs vfs;
    private final NumberedInodes inodes;

    EmbeddedIndexes(Vfs vfs) throws FsException {
        this.vfs = vfs;
        this.inodes = new NumberedInodes(vfs, CALLER);
    }

    @Override
    public List<SeqEntry> changedInodes(SeqEntry first, int limit) throws FsException {
        SeqEntries found = vfs.archiveQueries().walkInodes(ArchiveQueries.INDEX_META_SEQ, first, LAST, limit);
        return IntStream.range(0, found.count())
                .mapToObj(i -> new SeqEntry(found.seqs()[i], found.inos()[i]))
                .toList();
    }

    @Override
    public List<FileFacts> facts(List<Long> inos, boolean withLinks, Failed failed) throws FsException {
        List<FileFacts> all = new ArrayList<>();
        for (long ino : inos) {
            try {
                FileFacts facts = inodes.facts(ino, withLinks);
                if (facts != null) {
                    all.add(facts);
                }
            } catch (FsException e) {
                failed.at(ino, e);
            }
        }
        return all;
    }

    @Override
    public void change(List<AttributeChange> changes, Failed failed) throws FsException {
        for (AttributeChange change : changes) {
            try {
                inodes.change(change);
            } catch (FsException e) {
                if (!Volume.isGone(e)) {
                    failed.at(change.ino(), e);
                }
            }
        }
    }

    @Override
    public List<XattrIndexEntry> index(XattrIndexEntry first, XattrIndexEntry last, int limit) throws FsException {
        return vfs.archiveQueries().xattrIndex(CALLER, first, last, limit);
    }

    @Override
    public List<XattrTotal> totals(long a, long b, long c, int limit) throws FsException {
        return vfs.archiveQueries().xattrTotals(CALLER, a, b, c, limit);
    }

    @Override
    public void refresh() throws FsException {
        inodes.refreshIndexes();
    }

    @Override
    public List<FileCalls.Entry> entries(long directory, long offset) throws FsException {
        return inodes.with(directory, _ -> {
            List<FileCalls.Entry> found = new ArrayList<>();
            OpenFile open = vfs.open(CALLER, directory, Modes.O_NOATIME);
            try {
                vfs.readdir(
                        open,
                        Math.max(offset, FIRST_NAME),
                        false,
                        (_, ino, _, next, _) ->
                                found.size() < MAX_ENTRIES && found.add(new FileCalls.Entry(ino, next)));
            } finally {
                vfs.release(open);
            }
            return found;
        });
    }
}
