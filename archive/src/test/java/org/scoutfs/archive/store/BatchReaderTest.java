package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.MemoryBudget;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.backend.StoreLinks;
import org.scoutfs.archive.store.BatchReader.Item;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.Host;
import org.scoutfs.host.Simulation;

/** Reads batches from two stores on a simulated clock. All items are versions of one inode. */
class BatchReaderTest {
    private static final long INO = 5;
    private static final int PART = ArchiveStore.PART_BYTES;
    private static final int FILES = 20;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Simulation simulation = new Simulation(1);
    private final Host host = simulation.host(1);
    private final Map<Integer, byte[]> contents = new HashMap<>();
    private final List<Copy> damaged = new CopyOnWriteArrayList<>();

    private Store near;
    private Store far;
    private StoreSet stores;

    /** A store, and the copies that it has, by version. */
    private final class Store {
        final Path root;
        final TestStorage storage;
        final ArchiveStore open;
        final Map<Integer, Copy> copies = new HashMap<>();

        Store(Path root, long id) throws IOException {
            TestStores.createPacked(root, id, 1);
            this.root = root;
            this.storage = new TestStorage(root);
            this.open = storage.open(StoreLinks.of(host, new MemoryBudget(256 << 20)));
        }

        void pack(List<Integer> versions, int size) throws IOException {
            try (PackWriter pack = open.newPack(1)) {
                for (int version : versions) {
                    copies.put(version, new Copy(open, pack.add(encoded(version, size))));
                }
                pack.finish();
            }
        }

        /** Writes copies into another pack, to which only the table leads. */
        void move(List<Integer> versions) throws IOException {
            try (PackWriter pack = open.newPack(2);
                    Table.Rows rows = new Table.Rows()) {
                for (int version : versions) {
                    rows.add(copies.get(version).location().name(), pack.add(encoded(version, 0)));
                }
                pack.finish();
                open.table().add(rows, 0);
            }
        }

        void write(int version, int size) throws IOException {
            MemorySegment bytes = contents(version, size);
            try (ObjectWriter writer = open.write(new FileVersion(INO, version, size, 0, Timespec.ZERO))) {
                for (long at = 0; at < size; at += PART) {
                    writer.addPart(bytes.asSlice(at, Math.min(PART, size - at)));
                }
                copies.put(version, new Copy(open, writer.finish()));
            }
        }

        Path path(int version) {
            return TestStores.path(open, copies.get(version).location());
        }

        void damage(int version) throws IOException {
            byte[] bytes = Files.readAllBytes(path(version));
            bytes[(int) copies.get(version).location().in().offset()]++;
            Files.write(path(version), bytes);
        }
    }

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        near = new Store(directory.resolve("near"), 1);
        far = new Store(directory.resolve("far"), 2);
        stores = StoreSet.of(List.of(near.open, far.open), host);
    }

    private void run(Simulation.Body test) throws Exception {
        try (simulation) {
            simulation.run(test);
            // This lets the reads end that nobody has waited for.
            simulation.advance(TimeUnit.HOURS.toNanos(2));
            assertThat(simulation.failures()).isEmpty();
        }
    }

    private MemorySegment contents(int version, int size) {
        return MemorySegment.ofArray(contents.computeIfAbsent(version, _ -> AgentFixture.bytes(version, size)));
    }

    private PackWriter.Encoded encoded(int version, int size) {
        return PackWriter.encode(new ObjectName(INO, version, ""), contents(version, size));
    }

    private static List<Integer> versions(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    /** Gives both stores a pack with the same small files, in opposite orders. */
    private void packInBoth() throws IOException {
        near.pack(versions(FILES), 1000);
        far.pack(versions(FILES).reversed(), 1000);
    }

    private SequencedMap<Integer, Item> items(List<Integer> versions, Store... from) {
        SequencedMap<Integer, Item> items = new LinkedHashMap<>();
        for (int version : versions) {
            List<Copy> copies =
                    Arrays.stream(from).map(store -> store.copies.get(version)).toList();
            items.put(version, new Item(copies, contents.get(version).length, null, (copy, _) -> damaged.add(copy)));
        }
        return items;
    }

    /** Compares what was read with the contents. Returns the store that they came from, or else the failure. */
    private Object outcome(int version, Read read) {
        try (CopyReader source = read.orThrow()) {
            MemorySegment all = MemorySegment.ofArray(new byte[(int) source.size()]);
            for (long part = 0; part < source.endPart(); part++) {
                source.readPart(part, all.asSlice(part * PART));
            }
            assertThat(all.mismatch(MemorySegment.ofArray(contents.get(version))))
                    .isEqualTo(-1);
            return source.last().store();
        } catch (IOException e) {
            return e;
        }
    }

    private List<Object> read(SequencedMap<Integer, Item> items, CopyAccess access) throws IOException {
        List<Object> outcomes = new ArrayList<>();
        try (BatchReader<Integer, Read> reader = BatchReader.of(stores, access, items)) {
            for (int version : items.keySet()) {
                outcomes.add(outcome(version, reader.take(version)));
                assertThat(reader.has(version)).isFalse();
            }
        }
        return outcomes;
    }

    private List<Object> readAll(Store... from) throws IOException {
        return read(items(versions(contents.size()), from), CopyAccess.RECALL);
    }

    private long secondsOf(Simulation.Body body) throws Exception {
        long start = host.clock().nanoTime();
        body.run();
        return (host.clock().nanoTime() - start) / SECOND;
    }

    @Test
    void neighboursShareOneRequestToOneStore() throws Exception {
        run(() -> {
            packInBoth();
            near.storage.delay = _ -> host.clock().sleep(SECOND);

            assertThat(readAll(near, far)).hasSize(FILES).containsOnly(near.open);
            assertThat(near.storage.reads).hasSize(1);
            assertThat(far.storage.reads).isEmpty();
        });
    }

    @Test
    void filesOfAllSizesComeInTheirOrder() throws Exception {
        run(() -> {
            near.pack(List.of(4, 0), 10);
            near.pack(List.of(1, 5), PackWriter.FILE_BYTES);
            near.write(2, PART);
            near.write(3, PART + 1);

            assertThat(readAll(near)).hasSize(6).containsOnly(near.open);
            assertThat(near.storage.reads)
                    .filteredOn(name -> name.startsWith(PackWriter.PREFIX))
                    .hasSize(2);
        });
    }

    @Test
    void anObjectThatWasReadWholeWithItsTableIsNotFetchedFromAnotherStore() throws Exception {
        run(() -> {
            near.write(0, PART + 1000);
            far.write(0, PART + 1000);

            try (BatchReader<Integer, Read> reader =
                    BatchReader.of(stores, CopyAccess.RECALL, items(versions(1), near, far))) {
                Read read = reader.take(0);
                stores.health(near.storage.reads.isEmpty() ? far.open : near.open)
                        .recordSlow();
                assertThat(outcome(0, read)).isInstanceOf(ArchiveStore.class);
            }

            assertThat(near.storage.reads.size() + far.storage.reads.size()).isOne();
        });
    }

    @Test
    void aLargeGapIsNotRead() throws Exception {
        run(() -> {
            near.pack(versions(5), Neighbours.MAX_GAP_BYTES);

            assertThat(read(items(List.of(0, 3, 1, 4), near), CopyAccess.CHECK)).containsOnly(near.open);
            assertThat(near.storage.reads).hasSize(2);
            assertThat(near.storage.readBytes).hasValueLessThan(5L * Neighbours.MAX_GAP_BYTES);
        });
    }

    @Test
    void twoItemsMayNameTheSameCopy() throws Exception {
        run(() -> {
            packInBoth();
            SequencedMap<Integer, Item> items = items(versions(FILES), near);
            items.put(FILES, items.get(3));
            contents.put(FILES, contents.get(3));

            assertThat(read(items, CopyAccess.CHECK)).hasSize(FILES + 1).containsOnly(near.open);
            assertThat(near.storage.reads).hasSize(1);
        });
    }

    @Test
    void eachDamagedCopyIsReportedAlthoughAFasterStoreReplacesIt() throws Exception {
        run(() -> {
            packInBoth();
            near.damage(3);
            near.damage(7);
            near.storage.delay = _ -> host.clock().sleep(SECOND);

            List<Object> outcomes = readAll(near, far);

            assertThat(outcomes).containsOnly(near.open, far.open);
            assertThat(List.of(outcomes.get(3), outcomes.get(7))).containsOnly(far.open);
            assertThat(damaged).containsExactly(near.copies.get(3), near.copies.get(7));
        });
    }

    @Test
    void aBatchOfOneStoreAsksNoOtherAndFailsOnlyForTheDamagedCopy() throws Exception {
        run(() -> {
            packInBoth();
            near.damage(3);

            List<Object> outcomes = readAll(near);

            assertThat(outcomes.remove(3)).isInstanceOf(DamagedObjectException.class);
            assertThat(outcomes).containsOnly(near.open);
            assertThat(damaged).containsExactly(near.copies.get(3));
            assertThat(far.storage.reads).isEmpty();
        });
    }

    @Test
    void theCopiesBeforeTheCutOfAPackAreRead() throws Exception {
        run(() -> {
            packInBoth();
            int cut = (int) near.copies.get(10).location().in().offset() + 1;
            Files.write(near.path(0), Arrays.copyOf(Files.readAllBytes(near.path(0)), cut));

            List<Object> outcomes = readAll(near);

            assertThat(outcomes.subList(0, 10)).containsOnly(near.open);
            assertThat(outcomes.subList(10, FILES)).hasOnlyElementsOfType(DamagedObjectException.class);
        });
    }

    @Test
    void theCopiesOfAMissingPackComeFromAnotherStoreWithOneRequest() throws Exception {
        run(() -> {
            packInBoth();
            Files.delete(near.path(0));

            assertThat(readAll(near, far)).containsOnly(far.open);
            assertThat(damaged).containsExactlyInAnyOrderElementsOf(near.copies.values());
            assertThat(far.storage.reads).hasSize(1);
        });
    }

    @Test
    void copiesThatWereReplacedOrMovedAreFound() throws Exception {
        run(() -> {
            packInBoth();
            near.damage(3);
            near.move(List.of(3));
            Files.delete(far.path(0));
            far.move(versions(FILES));
            far.storage.reads.clear();

            assertThat(readAll(near)).containsOnly(near.open);
            assertThat(readAll(far)).containsOnly(far.open);
            assertThat(far.storage.reads).hasSizeLessThanOrEqualTo(2);
            assertThat(damaged).isEmpty();
        });
    }

    @Test
    void aColdPackCostsOneRequestAndIsOrderedOnlyIfTheAccessDoesThat() throws Exception {
        run(() -> {
            packInBoth();
            List<String> refused = new CopyOnWriteArrayList<>();
            near.storage.cold = refused::add;
            List<Copy> orders = new CopyOnWriteArrayList<>();
            CopyAccess ordering = new CopyAccess() {
                @Override
                public void orderRestore(Copy copy, ColdObjectException cold) {
                    orders.add(copy);
                }
            };

            assertThat(read(items(versions(FILES), near), CopyAccess.CHECK))
                    .hasOnlyElementsOfType(ColdObjectException.class);
            assertThat(refused).hasSize(1);
            assertThat(readAll(near, far)).containsOnly(far.open);
            assertThat(near.storage.ordered).isEmpty();
            assertThat(read(items(versions(FILES), near), ordering)).hasOnlyElementsOfType(ColdObjectException.class);
            assertThat(orders).hasSize(1);
        });
    }

    @Test
    void neitherAnUnreadablePackNorAStoreThatIsGoneCountsAsDamage() throws Exception {
        run(() -> {
            packInBoth();
            near.storage.unreadable = _ -> true;
            Files.move(far.root, far.root.resolveSibling("away"));

            assertThat(readAll(near)).hasOnlyElementsOfType(UnreadableObjectException.class);
            assertThat(readAll(far))
                    .hasOnlyElementsOfType(IOException.class)
                    .doesNotHaveAnyElementsOfTypes(ObjectException.class);
            assertThat(damaged).isEmpty();
        });
    }

    @Test
    void aStoreThatHangsIsWaitedForOnceAndOnlyBrieflyIfAnotherHasTheCopies() throws Exception {
        run(() -> {
            packInBoth();
            near.storage.delay = _ -> host.clock().sleep(TimeUnit.HOURS.toNanos(1));
            List<Object> outcomes = new ArrayList<>();

            assertThat(secondsOf(() -> StoreLink.runAwaited(() -> true, () -> {
                        try {
                            outcomes.addAll(readAll(near, far));
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    })))
                    .isEqualTo(StoreHealth.SLOW_NANOS / SECOND);
            assertThat(outcomes).containsOnly(far.open);
            assertThat(far.storage.reads).hasSize(1);

            assertThat(secondsOf(
                            () -> assertThat(readAll(near)).allMatch(why -> Timeouts.isTimeout((IOException) why))))
                    .isEqualTo(StoreSet.TIMEOUT_NANOS / SECOND);
        });
    }

    @Test
    void readingAheadStopsWhileTheCallerTakesNothing() throws Exception {
        run(() -> {
            for (int version : versions(40)) {
                near.write(version, 1000);
            }
            near.storage.delay = _ -> host.clock().sleep(SECOND);
            try (BatchReader<Integer, Read> reader =
                    BatchReader.of(stores, CopyAccess.CHECK, items(versions(40), near))) {
                assertThat(outcome(0, reader.take(0))).isEqualTo(near.open);
                host.clock().sleep(60 * SECOND);

                assertThat(near.storage.reads).hasSizeBetween(2, 12);
                assertThat(secondsOf(
                                () -> assertThat(outcome(2, reader.take(2))).isEqualTo(near.open)))
                        .isZero();
            }
        });
    }

    @Test
    void aFunctionReadsFilesOfSeveralPartsAhead() throws Exception {
        run(() -> {
            for (int version : versions(4)) {
                near.write(version, PART + 1);
            }
            near.damage(2);
            near.storage.delay = _ -> host.clock().sleep(SECOND);
            List<Object> outcomes = new ArrayList<>();

            long seconds = secondsOf(() -> {
                try (BatchReader<Integer, Object> reader =
                        BatchReader.using(stores, CopyAccess.CHECK, items(versions(4), near), this::outcome)) {
                    for (int version : versions(4)) {
                        outcomes.add(reader.take(version));
                    }
                }
            });

            assertThat(seconds).isLessThan(3);
            assertThat(outcomes.remove(2)).isInstanceOf(DamagedObjectException.class);
            assertThat(outcomes).containsOnly(near.open);
        });
    }
}
