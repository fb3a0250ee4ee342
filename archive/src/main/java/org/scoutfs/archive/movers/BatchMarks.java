package org.scoutfs.archive.movers;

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
 * The marks of one batch (docs/dev/archive-store.md#movers). They are on one of its files, because each change of the
 * root directory would hold up the paths of all hosts.
 *
 * @param entry its numbers are those of the mover and of the batch
 */
record BatchMarks(long ino, IndexMark entry) {
    private static final int MAX_LISTED = 1024;

    /** Returns the batches of one mover, as far as the index has them. */
    static List<BatchMarks> of(VolumeIndexes indexes, long mover) throws FsException {
        return from(indexes, mover).stream()
                .filter(batch -> batch.mover() == mover)
                .toList();
    }

    /** Returns batches of the movers from some number on. */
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

    /** The entry of the index comes first, so that whatever a crash leaves can be found. */
    List<AttributeChange> order(Batch batch) {
        return List.of(AttributeChange.add(ino, entry), new AttributeChange(ino, orderName(), batch.text()));
    }

    /** The giver may have removed the entry a moment ago, and a reply without it would never be found. */
    List<AttributeChange> reply(Reply reply) {
        return List.of(AttributeChange.add(ino, entry), new AttributeChange(ino, replyName(), reply.text()));
    }

    List<AttributeChange> removal() {
        return List.of(
                AttributeChange.remove(ino, orderName()),
                AttributeChange.remove(ino, replyName()),
                AttributeChange.remove(ino, entry));
    }

    /** Whether the batch was neither ended nor taken back. */
    boolean isOrderedIn(@Nullable FileFacts file) {
        return file != null && file.attribute(orderName()) != null;
    }

    @Nullable
    Reply replyIn(FileFacts file) {
        String text = file.attribute(replyName());
        return text == null ? null : Reply.parse(text);
    }

    /** Returns the text of the batch, of which facts have only the beginning; null if it is gone. */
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

    /** Returns the facts of the files that have the marks of some batches, by inode number. */
    static Map<Long, FileFacts> facts(VolumeIndexes indexes, Collection<BatchMarks> batches) throws FsException {
        Map<Long, FileFacts> files = new HashMap<>();
        List<Long> inos = batches.stream().map(BatchMarks::ino).distinct().toList();
        if (!inos.isEmpty()) {
            indexes.facts(inos, false, (_, _) -> {}).forEach(file -> files.put(file.ino(), file));
        }
        return files;
    }
}
