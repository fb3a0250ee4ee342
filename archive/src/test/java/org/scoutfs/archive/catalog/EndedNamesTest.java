package org.scoutfs.archive.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;

/** Thinning reads only what differs between states, and finds the same as if it read each one whole. */
class EndedNamesTest {
    private static final List<CatalogInode.Xattr> RECORD =
            List.of(new CatalogInode.Xattr(ArchiveStore.RECORD.getBytes(UTF_8), new byte[0]));

    private final CatalogFixture clock = new CatalogFixture();
    private final MemoryStorage storage = new MemoryStorage(() -> clock.seconds);
    private final Catalog catalog = clock.catalog(storage, 1);

    /** Each file has a record, and every other version of it a copy. */
    private static boolean isArchived(CatalogInode inode) {
        return Modes.isDirectory(inode.item().mode()) || inode.item().dataVersion() % 2 == 0;
    }

    private CatalogState publish(ModelVolume volume, @Nullable CatalogState base) throws Exception {
        try (CatalogUpdate update = catalog.update(base)) {
            volume.read(
                    base == null ? 0 : base.seq(),
                    record -> update.add(
                            record.kind() != CatalogRecord.Kind.INODE || record.value().length < InodeItem.SIZE
                                    ? record
                                    : new CatalogRecord(
                                            record.ino(),
                                            record.kind(),
                                            0,
                                            CatalogInode.decode(record.value())
                                                    .withXattrs(RECORD)
                                                    .encode())));
            return update.publish(volume.seq, clock.seconds);
        }
    }

    private void publishStates(long seed, int firstChanges, int laterChanges) throws Exception {
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        ModelVolume volume = new ModelVolume(random);
        volume.change(firstChanges);
        CatalogState latest = null;
        for (int round = 0; round < 30; round++) {
            clock.seconds += random.nextInt(600);
            volume.change(1 + random.nextInt(laterChanges));
            latest = publish(volume, latest);
            latest = random.nextBoolean() ? catalog.merge(latest) : latest;
        }
        clock.seconds += 2 * Retention.DAY;
    }

    /** Returns for each state the inodes that no later one has, or has with a copy, and all below them. */
    private Map<Integer, Set<Long>> endedByWholeReads() throws Exception {
        Map<Integer, Set<Long>> ended = new HashMap<>();
        Set<Long> later = new HashSet<>();
        Set<Long> archived = new HashSet<>();
        for (CatalogState state : catalog.states().reversed()) {
            Set<Long> own = new TreeSet<>();
            CatalogLookup lookup = catalog.lookup(state);
            for (Map.Entry<Long, CatalogInode> inode : inodesOf(state).entrySet()) {
                boolean first = later.add(inode.getKey());
                if ((isArchived(inode.getValue()) && archived.add(inode.getKey())) || first) {
                    addTree(lookup, inode.getKey(), own);
                }
            }
            ended.put(state.number(), own);
        }
        return ended;
    }

    private Map<Long, CatalogInode> inodesOf(CatalogState state) throws Exception {
        Map<Long, CatalogInode> inodes = new HashMap<>();
        catalog.source(state).forEach(record -> {
            if (record.kind() == CatalogRecord.Kind.INODE) {
                inodes.put(record.ino(), CatalogInode.decode(record.value()));
            }
        });
        return inodes;
    }

    private static void addTree(CatalogLookup lookup, long ino, Set<Long> to) throws FsException, IOException {
        if (to.add(ino)) {
            lookup.entries(ino, entry -> {
                addTree(lookup, entry.ino(), to);
                return true;
            });
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aThinnedStateKeepsExactlyWhatHasEndedWithIt(long seed) throws Exception {
        publishStates(seed, seed % 2 == 0 ? 1000 : 10, 40);
        Map<Integer, Set<Long>> ended = endedByWholeReads();

        catalog.pruner(clock.seconds, false, (_, inode) -> isArchived(inode)).removeStates(Retention.MONTH);

        catalog.states().forEach(whole -> ended.remove(whole.number()));
        ended.values().removeIf(Set::isEmpty);
        Map<Integer, Set<Long>> kept = new HashMap<>();
        catalog.forEachInode((state, ino, _) -> {
            if (state.thinned()) {
                kept.computeIfAbsent(state.number(), _ -> new TreeSet<>()).add(ino);
            }
        });
        assertThat(kept).isNotEmpty().isEqualTo(ended);
    }

    @Test
    void filesThatHaveNotChangedAreNotExamined() throws Exception {
        publishStates(1, 6000, 1);
        Map<Long, CatalogInode> first = inodesOf(catalog.states().getFirst());
        Map<Long, CatalogInode> last = inodesOf(catalog.states().getLast());
        Set<Long> unchanged = new HashSet<>(first.keySet());
        unchanged.removeIf(ino -> first.get(ino).item().size() == 0
                || !last.containsKey(ino)
                || !Arrays.equals(first.get(ino).encode(), last.get(ino).encode()));
        Set<Long> examined = new HashSet<>();

        catalog.pruner(clock.seconds, false, (ino, _) -> examined.add(ino)).removeStates(Retention.MONTH);

        assertThat(catalog.states()).hasSizeLessThan(10);
        assertThat(unchanged).isNotEmpty().noneMatch(examined::contains);
    }
}
