package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;

/** Segments with small blocks, so that they have several levels. */
class SegmentTest {
    private static final List<Kind> KINDS = List.of(Kind.values());

    private record Bytes(byte[] all, AtomicInteger reads) implements SegmentBytes {
        Bytes(byte[] all) {
            this(all, new AtomicInteger());
        }

        @Override
        public String name() {
            return "segment";
        }

        @Override
        public String remedy() {
            return "none";
        }

        @Override
        public void read(long position, ByteBuffer to) {
            reads.incrementAndGet();
            to.put(all, (int) position, to.remaining());
        }
    }

    private static TreeMap<CatalogRecord, String> records(Random random, int count) {
        TreeMap<CatalogRecord, String> records = new TreeMap<>(CatalogRecord.ORDER);
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[random.nextInt(20) == 0 ? random.nextInt(5000) : random.nextInt(30)];
            random.nextBytes(value);
            long ino = random.nextInt(10) == 0 ? random.nextLong() : random.nextInt(count);
            CatalogRecord record = new CatalogRecord(
                    ino, KINDS.get(random.nextInt(3)), random.nextInt(3) == 0 ? random.nextLong() : 0, value);
            records.put(record, text(record));
        }
        // the map keeps the first object of a key, so the text is that of the last one only if the value is its own
        records.replaceAll((record, text) -> text(record));
        return records;
    }

    private static List<String> rest(RecordCursor cursor) throws IOException {
        List<String> rest = new ArrayList<>();
        for (CatalogRecord record = cursor.get(); record != null; record = cursor.get()) {
            rest.add(text(record));
            cursor.next();
        }
        return rest;
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 100, 6",
        "2, 7, 90, 0",
        "3, 3000, 300, 6",
        "4, 3000, 90, 1",
        "5, 20000, 500, 0",
        "6, 30000, 131072, 6"
    })
    void recordsAreReadInOrderAndOneByOne(long seed, int count, int blockBytes, int effort) throws IOException {
        Random random = new Random(seed);
        TreeMap<CatalogRecord, String> records = records(random, count);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SegmentWriter writer = new SegmentWriter(
                bytes -> out.write(bytes.array(), bytes.arrayOffset(), bytes.remaining()),
                seed,
                effort,
                blockBytes,
                seed % 2 == 0 ? Runnable::run : Thread::startVirtualThread);
        for (CatalogRecord record : records.keySet()) {
            writer.add(record);
        }
        Segment segment = writer.finish();
        assertThat(segment.bytes()).isEqualTo(out.size());
        assertThat(segment.records()).isEqualTo(records.size());
        SegmentReader reader = new SegmentReader(new Bytes(out.toByteArray()), segment, new BlockCache());

        assertThat(rest(new SegmentCursor(reader, 0, RecordKeys.first(0)))).containsExactlyElementsOf(records.values());
        Bytes counted = new Bytes(out.toByteArray());
        SegmentReader ascending = new SegmentReader(counted, segment, new BlockCache());
        for (CatalogRecord record : records.keySet()) {
            assertThat(text(Objects.requireNonNull(ascending.get(record)))).isEqualTo(records.get(record));
        }
        if (blockBytes > 100_000) {
            assertThat(counted.reads().get()).isLessThan(10);
        }
        for (int i = 0; i < 300; i++) {
            CatalogRecord key = RecordKeys.of(
                    random.nextInt(5) == 0 ? random.nextLong() : random.nextInt(count),
                    KINDS.get(random.nextInt(3)),
                    0);
            CatalogRecord found = reader.get(key);
            assertThat(found == null ? null : text(found)).isEqualTo(records.get(key));
        }
        for (int i = 0; i < 10; i++) {
            SegmentCursor cursor = new SegmentCursor(reader, 0, RecordKeys.first(0));
            CatalogRecord key = RecordKeys.first(0);
            while (key != null) {
                cursor.seek(key);
                CatalogRecord expected = records.ceilingKey(key);
                CatalogRecord found = cursor.get();
                assertThat(found == null ? "end" : text(found))
                        .isEqualTo(expected == null ? "end" : records.get(expected));
                for (int steps = random.nextInt(5); found != null && steps > 0; steps--) {
                    cursor.next();
                    found = cursor.get();
                }
                key = found == null ? null : RecordKeys.first(found.ino() + 1 + random.nextInt(count));
                if (key != null && Long.compareUnsigned(key.ino(), found.ino()) < 0) {
                    break;
                }
            }
        }
    }

    private static String text(CatalogRecord record) {
        return record.ino() + " " + record.kind() + " " + record.part() + " " + Arrays.hashCode(record.value());
    }
}
