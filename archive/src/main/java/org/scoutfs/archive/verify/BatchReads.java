package org.scoutfs.archive.verify;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import org.scoutfs.archive.copy.StoreWriter;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.movers.Batch;
import org.scoutfs.archive.movers.SharedQueue;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.transfer.Ahead;
import org.scoutfs.archive.transfer.ListAhead;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/**
 * Reads a batch of copies on behalf of a verification that runs on another host. It records and reports nothing. Each
 * file in the batch is tagged with a hash of its record, so that both hosts refer to the same copy.
 */
public final class BatchReads {
    private BatchReads() {}

    /**
     * Describes the copies to verify to the queue that shares them with other hosts.
     *
     * @param shared whether the agents of other hosts can read this store
     * @param hadDamage whether a file has a note or a mark of damage
     */
    record Items(boolean shared, LongPredicate hadDamage) implements SharedQueue.Items<CurrentCopy> {
        @Override
        public Batch.Entry entry(CurrentCopy copy) {
            return new Batch.Entry(copy.ino(), tag(copy));
        }

        @Override
        public long bytes(CurrentCopy copy) {
            return StoreWriter.Item.bytes(VolumeFile.State.of(copy.file()));
        }

        /**
         * Returns whether another host's agent may verify a copy. It reports only that a copy is intact, so the copy
         * must have no checksum to add, no holes to count, and no known damage.
         */
        @Override
        public boolean isMovable(CurrentCopy copy) {
            return shared
                    && !copy.record().sha256().isEmpty()
                    && bytes(copy) >= copy.record().size()
                    && !hadDamage.test(copy.ino());
        }
    }

    /**
     * Returns whether this host may share the verification of a store. Hosts for which it is true read the same
     * objects.
     */
    public static boolean isShared(StoreSet stores, ArchiveStore store) {
        return stores.isInKnownPlace(store) && !store.layout().needsDrives();
    }

    private static long tag(CurrentCopy copy) {
        String sum = ContentsSum.of(
                MemorySegment.ofArray(NameText.encode(copy.record().text())));
        return HexFormat.fromHexDigitsToLong(sum, 0, 2 * Long.BYTES);
    }

    /**
     * Reads the copies of a batch, and returns the files whose copies were read completely and match the checksums in
     * their records.
     */
    public static Set<Long> run(Batch batch, ArchiveContext context, ArchiveStore store)
            throws FsException, IOException {
        Map<Long, Long> tags = batch.tags();
        Map<Long, CurrentCopy> copies =
                CurrentCopy.of(new FileStatuses(context).facts(batch.inos(), (_, _) -> {}), store);
        copies.values().removeIf(copy -> !Objects.equals(tags.get(copy.ino()), tag(copy)));
        TableRenewal tables = new TableRenewal(store, context.log(), false, true);
        List<Read> reads = new ArrayList<>();
        for (SmallObjects group : SmallObjects.group(
                copies.values().stream().map(CurrentCopy::place).toList())) {
            reads.add(new Read(group.bytes(), () -> readSmall(group, store, copies)));
        }
        for (CurrentCopy copy : copies.values()) {
            if (!SmallObjects.isGrouped(copy.place())) {
                reads.add(new Read(
                        copy.record().size(),
                        () -> PresentCopies.readEarly(store, tables, copy).isPresent()
                                ? List.of(copy.ino())
                                : List.of()));
            }
        }
        Set<Long> sound = new HashSet<>();
        try (Ahead<List<Long>> ahead =
                new Ahead<>(store.links().down(), new ListAhead<>(reads, Read::bytes, read -> read.step.run()))) {
            for (int i = 0; i < reads.size() && !context.isStopped(); i++) {
                List<Long> inos = ahead.take(i);
                sound.addAll(inos == null ? reads.get(i).step.run() : inos);
            }
        }
        return sound;
    }

    /**
     * The read of one group of small objects, or of one large object. Its step returns the files whose copies are
     * intact.
     */
    private record Read(long bytes, StoreSet.Call<List<Long>> step) {}

    private static List<Long> readSmall(SmallObjects group, ArchiveStore store, Map<Long, CurrentCopy> copies)
            throws IOException {
        List<Long> sound = new ArrayList<>();
        for (SmallObjects.Contents contents : group.read(store)) {
            CurrentCopy copy =
                    Objects.requireNonNull(copies.get(contents.location().name().ino()));
            if (copy.record().sha256().equals(ContentsSum.of(MemorySegment.ofArray(contents.bytes())))) {
                sound.add(copy.ino());
            }
        }
        return sound;
    }
}
