package org.scoutfs.archive.hosts;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Marks;

/**
 * The marks by which a batch of files is given to a mover, a helping agent of another host
 * (docs/dev/archive-store.md#movers). They are on one of the batch's files, because each change of the root directory
 * would delay path lookups on all hosts.
 *
 * @param entry the batch's index mark, whose two numbers identify the mover and the batch
 */
record BatchMarks(long ino, IndexMark entry) {
    private static final int MAX_LISTED = 1024;

    /** Returns the batches of one mover that the index already shows. */
    static List<BatchMarks> of(VolumeIndexes indexes, long mover) throws FsException {
        return from(indexes, mover).stream()
                .filter(batch -> batch.mover() == mover)
                .toList();
    }

    /** Returns the first batches in the index whose mover has the given number or a higher one. */
    static List<BatchMarks> from(VolumeIndexes indexes, long mover) throws FsException {
        return indexes.marked(Marked.first(IndexMark.Kind.BATCH, mover), MAX_LISTED).stream()
                .map(found -> new BatchMarks(found.ino(), found.mark()))
                .toList();
    }

    long mover() {
        return entry.high();
    }

    private String orderName() {
        return Marks.PLAIN + "order." + Long.toUnsignedString(entry.minor());
    }

    private String replyName() {
        return Marks.PLAIN + "reply." + Long.toUnsignedString(entry.minor());
    }

    /**
     * Returns the changes that give a batch to a mover. The index entry comes first, so that any marks left by a crash
     * can be found.
     */
    List<AttributeChange> order(Batch batch) {
        return List.of(AttributeChange.add(ino, entry), new AttributeChange(ino, orderName(), batch.text()));
    }

    /**
     * Returns the changes of marks that write a mover's reply. They set the index entry again, because the process that
     * gave the batch may just have removed it, and a reply without it would never be found.
     */
    List<AttributeChange> reply(Reply reply) {
        return List.of(AttributeChange.add(ino, entry), new AttributeChange(ino, replyName(), reply.text()));
    }

    List<AttributeChange> removal() {
        return List.of(
                AttributeChange.remove(ino, orderName()),
                AttributeChange.remove(ino, replyName()),
                AttributeChange.remove(ino, entry));
    }

    /**
     * Whether the file still has the mark that lists the batch's job and files, so that the batch was neither ended nor
     * taken back.
     */
    boolean isOrderedIn(@Nullable FileFacts file) {
        return file != null && file.attribute(orderName()) != null;
    }

    @Nullable
    Reply replyIn(FileFacts file) {
        String text = file.attribute(replyName());
        return text == null ? null : Reply.parse(text);
    }

    /**
     * Reads the full text of the batch, of which a file's facts have only the beginning. Returns null if it is gone.
     */
    @Nullable
    String readOrder(Volume volume) throws FsException {
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            return file.record(orderName());
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            return null;
        }
    }

    /** Returns the facts of the files that carry the marks of the given batches, by inode number. */
    static Map<Long, FileFacts> facts(VolumeIndexes indexes, Collection<BatchMarks> batches) throws FsException {
        Map<Long, FileFacts> files = new HashMap<>();
        List<Long> inos = batches.stream().map(BatchMarks::ino).distinct().toList();
        if (!inos.isEmpty()) {
            indexes.facts(inos, false, (_, _) -> {}).forEach(file -> files.put(file.ino(), file));
        }
        return files;
    }
}
