package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.AdjustableClock;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.device.Seeds;

/** The table of a store, as several processes see it. */
class TableTest {
    private final Path root;
    private final Table table;
    private long processes;

    TableTest(@TempDir Path directory) throws IOException {
        root = directory.resolve("store");
        TestStores.createPacked(root, 7, 9);
        table = open();
    }

    /** Opens the table as another process does. */
    private Table open() throws IOException {
        return ArchiveStore.open(root, ++processes << 32).table();
    }

    private static ObjectName name(long ino) {
        return name(ino, 1);
    }

    private static ObjectName name(long ino, long version) {
        byte[] text = (ino + "." + version).getBytes(US_ASCII);
        return new ObjectName(ino, version, Digests.hex(Digests.sha256().digest(text)));
    }

    private static CopyLocation at(ObjectName name, int pack) {
        return new CopyLocation(name, new CopyLocation.Part("packs/" + pack, 0, 100));
    }

    private static void add(Table to, ObjectName name, int pack) throws IOException {
        try (Table.Rows rows = new Table.Rows()) {
            rows.add(name, at(name, pack));
            to.add(rows, 0);
        }
    }

    /** Checks that a new reader and a scan both find exactly these rows. */
    private void assertRows(Map<ObjectName, CopyLocation> expected) throws IOException {
        Table reader = open();
        reader.refresh();
        for (Map.Entry<ObjectName, CopyLocation> row : expected.entrySet()) {
            assertThat(reader.lookUp(row.getKey())).isEqualTo(row.getValue());
        }
        Map<ObjectName, CopyLocation> scanned = new HashMap<>();
        reader.forEach(row -> scanned.put(row.name(), row.at()));
        assertThat(scanned).isEqualTo(expected);
    }

    @Test
    void aLostSegmentThatIsPutBackHidesNoLaterRow() throws IOException {
        add(table, name(2), 1);
        add(table, name(1), 1);
        Path away = Files.move(root.resolve(Table.FOLDER), root.resolveSibling("away"));
        try (Table.Rows rows = new Table.Rows()) {
            rows.add(name(1), at(name(1), 2));
            open().add(rows, 1_800_000_000);
        }

        try (Stream<Path> lost = Files.list(away)) {
            for (Path segment : lost.toList()) {
                Files.move(segment, root.resolve(Table.FOLDER).resolve(segment.getFileName()));
            }
        }

        assertRows(Map.of(name(1), at(name(1), 2), name(2), at(name(2), 1)));
    }

    @Test
    void theLastRowOfANameCountsThroughAllMerges() throws IOException {
        Random random = new Random(Seeds.next("TableTest"));
        List<Table> writers = List.of(table, open());
        Map<ObjectName, CopyLocation> expected = new HashMap<>();
        for (int step = 0; step < 60; step++) {
            try (Table.Rows rows = new Table.Rows()) {
                for (int i = random.nextInt(4); i > 0; i--) {
                    ObjectName name = name(random.nextInt(-5, 5) | 1, random.nextInt(3));
                    expected.put(name, at(name, random.nextInt(1000)));
                    rows.add(name, expected.get(name));
                }
                writers.get(random.nextInt(2)).add(rows, 0);
            }
            assertRows(expected);
            assertThat(table.segments()).hasSizeLessThan(4);
        }
    }

    @Test
    void aReaderSeesNewRowsWithinSecondsAndOutlivesAMerge() throws IOException {
        AdjustableClock clock = new AdjustableClock();
        Table reader = open();
        add(table, name(1), 1);
        assertThat(reader.find(name(2), clock)).isNull();
        for (int ino = 2; ino < 10; ino++) {
            add(table, name(ino), ino);
        }
        clock.pass(2);

        for (int ino = 1; ino < 10; ino++) {
            assertThat(reader.find(name(ino), clock)).isEqualTo(at(name(ino), ino));
        }
        assertThat(reader.find(name(1, 2), clock)).isNull();
    }

    /** The others add and merge just before or after one call of a process. */
    @ParameterizedTest
    @CsvSource({"create,1", "create,5", "makeDurable,1", "makeDurable,5", "read,5"})
    void aRowCountsWhateverOthersMergeMeanwhile(String call, int others) throws IOException {
        Map<ObjectName, CopyLocation> expected = new HashMap<>();
        for (int ino = 1; ino <= 3; ino++) {
            add(table, name(ino), 1);
            expected.put(name(ino), at(name(ino), 1));
        }
        ObjectStorage real = new DirectoryStorage(root, 1);
        AtomicBoolean due = new AtomicBoolean(true);
        InvocationHandler handler = (_, method, arguments) -> {
            for (int i = method.getName().equals(call) && due.getAndSet(false) ? others : 0; i > 0; i--) {
                add(table, name(10 + i), 1);
                expected.put(name(10 + i), at(name(10 + i), 1));
            }
            try {
                return method.invoke(real, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        ObjectStorage watched = (ObjectStorage) Proxy.newProxyInstance(
                ObjectStorage.class.getClassLoader(), new Class<?>[] {ObjectStorage.class}, handler);

        add(ArchiveStore.open(watched, 1).table(), name(1), 2);

        expected.put(name(1), at(name(1), 2));
        assertThat(due).isFalse();
        assertRows(expected);
    }

    @Test
    void processesThatAddAtOnceLoseNoRow() throws Exception {
        Map<ObjectName, CopyLocation> expected = new ConcurrentHashMap<>();
        List<Callable<Boolean>> adders = new ArrayList<>();
        for (int process = 1; process <= 3; process++) {
            Table own = open();
            long first = 100L * process;
            adders.add(() -> {
                for (long ino = first; ino < first + 20; ino++) {
                    add(own, name(ino), 1);
                    expected.put(name(ino), at(name(ino), 1));
                }
                return true;
            });
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(adders.size())) {
            for (Future<Boolean> adder : threads.invokeAll(adders)) {
                adder.get();
            }
        }
        assertRows(expected);
    }

    @Test
    void aDamagedSegmentHidesOnlyItsOwnRowsUntilItIsReplaced() throws IOException {
        add(table, name(1), 1);
        String damaged = table.segments().iterator().next();
        byte[] sound = Files.readAllBytes(root.resolve(damaged));
        add(table, name(2), 2);
        for (int at = 0; at < sound.length; at++) {
            byte[] bytes = sound.clone();
            bytes[at] ^= 1;
            Files.write(root.resolve(damaged), bytes);
            Table reader = open();
            reader.refresh();
            assertThat(reader.lookUp(name(2))).isEqualTo(at(name(2), 2));
            assertThat(reader.lookUp(name(1))).isIn(null, at(name(1), 1));
            if (reader.lookUp(name(1)) == null) {
                assertThat(reader.forEach(_ -> {})).as("byte %d", at).containsEntry(damaged, false);
            }
        }
        Map<ObjectName, CopyLocation> expected = new HashMap<>();
        for (int ino = 2; ino < 10; ino++) {
            add(table, name(ino), ino);
            expected.put(name(ino), at(name(ino), ino));
        }
        assertRows(expected);

        try (Table.Rows rows = new Table.Rows()) {
            Map<String, Boolean> read = table.forEach(row -> rows.add(row.name(), row.at()));
            assertThat(read).containsEntry(damaged, false);
            add(table, name(2), 20);
            table.replace(read.keySet(), rows);
        }

        expected.put(name(2), at(name(2), 20));
        assertRows(expected);
        assertThat(table.forEach(_ -> {})).doesNotContainValue(false);
    }

    @Test
    void theRowsOfASegmentWithADamagedIndexAreSalvaged() throws IOException {
        add(table, name(1), 1);
        String damaged = table.segments().iterator().next();
        byte[] bytes = Files.readAllBytes(root.resolve(damaged));
        add(table, name(2), 2);
        Set<ObjectName> scanned = new HashSet<>();
        for (int at = bytes.length - 1; !scanned.contains(name(1)); at--) {
            byte[] other = bytes.clone();
            other[at] ^= 1;
            Files.write(root.resolve(damaged), other);
            Set<ObjectName> seen = new HashSet<>();
            scanned = table.forEach(row -> seen.add(row.name())).containsValue(false) ? seen : Set.of();
        }

        table.salvage(damaged);

        assertRows(Map.of(name(1), at(name(1), 1), name(2), at(name(2), 2)));
        assertThat(table.forEach(_ -> {})).doesNotContainValue(false);
    }

    @Test
    void aLookupAmongManyRowsTakesFewRequests() throws IOException {
        int count = 100_000;
        try (Table.Rows rows = new Table.Rows()) {
            for (int ino = count; ino > 0; ino--) {
                rows.add(name(ino), at(name(ino), ino));
            }
            table.add(rows, 0);
        }
        long[] scanned = {0};
        table.forEach(_ -> scanned[0]++);
        assertThat(scanned[0]).isEqualTo(count);

        TestStorage storage = new TestStorage(root);
        Table reader = storage.open().table();
        storage.requests.clear();
        reader.refresh();
        for (int ino = 50_000; ino < 50_100; ino++) {
            assertThat(reader.lookUp(name(ino))).isEqualTo(at(name(ino), ino));
        }
        assertThat(storage.requests).hasSizeLessThan(8);
    }
}
