package org.scoutfs.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.fs.FsErrors.assertFails;

import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Le;
import org.scoutfs.format.Marks;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.XattrEdit;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** The record and the marks of a file change together. Each test ends with a check of the volume. */
class JoinedChangesTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final String RECORD = "scoutfs.hide.archive";
    private static final String TOTAL = Marks.TOTAL + "1.2.3";
    private static final IndexMark ONLINE = new IndexMark(IndexMark.Kind.ONLINE, 4, 5);
    private static final IndexMark STAGE = new IndexMark(IndexMark.Kind.STAGE, 6, 7);

    private Cluster cluster;
    private Cluster.Node node;
    private Vfs vfs;
    private long ino;

    @BeforeEach
    void mount() throws Exception {
        cluster = new Cluster(Seeds.next("JoinedChangesTest"), 1);
        node = cluster.member(0);
        cluster.mountAll(List.of(node));
        vfs = node.vfs();
        ino = cluster.call(() -> create("file"));
    }

    @AfterEach
    void check() throws Exception {
        try (Cluster ending = cluster) {
            ending.run(node::unmount);
            assertThat(ending.check().problems()).isEmpty();
        }
    }

    @Test
    void aRecordAndItsMarksWriteTheInodeOnce() throws Exception {
        cluster.run(() -> {
            List<AttributeChange> marks = List.of(AttributeChange.add(ino, ONLINE), set(TOTAL, "9"));
            byte[] request =
                    NewRecord.encode(List.of(new NewRecord(new RecordChange(ino, RECORD, null, "copy"), true, marks)));
            long before = updates();
            assertThat(run(BulkOrder.RECORD_COPIES, request, 1)).containsExactly(Outcome.DONE);
            assertThat(updates() - before).isEqualTo(1);
            assertThat(attributes()).isEqualTo(Map.of(RECORD, "copy", ONLINE.name(), "", TOTAL, "9"));
            assertThat(index()).containsExactly(entry(ONLINE));
            assertThat(vfs.archiveQueries().xattrTotals(ROOT, 0, 0, 0, 9))
                    .containsExactly(new XattrTotal(1, 2, 3, 9, 1));
        });
    }

    @Test
    void eachFileOfAListIsWrittenOnce() throws Exception {
        cluster.run(() -> {
            long other = create("other");
            change(AttributeChange.add(ino, STAGE));
            long before = updates();
            assertThat(change(
                            AttributeChange.add(ino, ONLINE),
                            AttributeChange.remove(ino, STAGE),
                            AttributeChange.remove(other, ONLINE),
                            AttributeChange.add(other, STAGE)))
                    .containsOnly(Outcome.DONE);
            assertThat(updates() - before).isEqualTo(2);
            assertThat(index())
                    .containsExactly(new XattrIndexEntry(STAGE.kind().major(), STAGE.minor(), other), entry(ONLINE));
        });
    }

    @Test
    void onlyTheChangeThatFailsGetsTheError() throws Exception {
        cluster.run(() -> {
            assertThat(change(AttributeChange.add(ino, ONLINE), set(TOTAL, "many"), AttributeChange.add(ino, STAGE)))
                    .containsExactly(Outcome.DONE, -Errno.EINVAL.number(), Outcome.DONE);
            assertThat(index()).containsExactly(entry(STAGE), entry(ONLINE));
            long missing = ino + 100;
            assertThat(change(AttributeChange.add(missing, ONLINE), AttributeChange.add(missing, STAGE)))
                    .allMatch(outcome -> outcome < 0);
        });
    }

    @Test
    void theEditsBeforeAFailureAreWhole() throws Exception {
        cluster.run(() -> {
            List<XattrEdit> edits = List.of(
                    AttributeChange.add(ino, ONLINE).edit(), set(TOTAL, "many").edit());
            assertFails(Errno.EINVAL, () -> vfs.changeXattrs(ROOT, ino, edits));
            assertThat(attributes()).containsOnlyKeys(ONLINE.name());
            assertThat(index()).containsExactly(entry(ONLINE));
        });
    }

    @Test
    void aComparisonThatFailsChangesNothing() throws Exception {
        cluster.run(() -> {
            change(set(RECORD, "newer"));
            List<XattrEdit> edits = List.of(
                    AttributeChange.add(ino, ONLINE).edit(), new RecordChange(ino, RECORD, "older", "late").edit());
            assertThat(vfs.changeXattrs(ROOT, ino, edits)).isFalse();
            assertThat(attributes()).isEqualTo(Map.of(RECORD, "newer"));
        });
    }

    @Test
    void theRightsAreCheckedForEachKindOfName() throws Exception {
        cluster.run(() -> {
            SimpleCredentials user = SimpleCredentials.user(1000, 1000, Collections.emptySet(), 0);
            XattrEdit own = set("user.note", "").edit();
            for (String name : List.of("trusted.note", RECORD)) {
                List<XattrEdit> edits = List.of(own, set(name, "").edit());
                assertFails(Errno.EPERM, () -> vfs.changeXattrs(user, ino, edits));
            }
            assertThat(vfs.listxattr(ROOT, ino)).isEmpty();
            assertThat(vfs.changeXattrs(user, ino, List.of(own))).isTrue();
        });
    }

    /** The cache hands over a few items at a time, and a long value has several. */
    @Test
    void manyChangesAndLongValuesAreAllThere() throws Exception {
        cluster.run(() -> {
            Map<String, String> wanted = new TreeMap<>();
            for (int i = 0; i < 5 * XattrEdit.MAX_EDITS; i++) {
                wanted.put(Marks.PLAIN + i, "x".repeat(100 * i));
            }
            vfs.setxattr(ROOT, ino, NameText.encode("user.long"), new byte[20_000], 0, false);
            AttributeChange[] changes = wanted.entrySet().stream()
                    .map(one -> set(one.getKey(), one.getValue()))
                    .toArray(AttributeChange[]::new);
            assertThat(change(changes)).containsOnly(Outcome.DONE);
            assertThat(attributes()).isEqualTo(wanted);
            assertThat(vfs.listxattr(ROOT, ino)).hasSize(1);
            List<XattrEdit> tooMany = Collections.nCopies(XattrEdit.MAX_EDITS + 1, changes[0].edit());
            assertFails(Errno.E2BIG, () -> vfs.changeXattrs(ROOT, ino, tooMany));
        });
    }

    private long create(String name) throws FsException {
        Vfs.Created file = vfs.create(ROOT.withUmask(0), Vfs.ROOT_INO, Entries.name(name), 0666, Modes.O_RDWR);
        vfs.release(file.file());
        return file.attributes().ino();
    }

    private AttributeChange set(String name, String value) {
        return new AttributeChange(ino, name, value);
    }

    private List<Integer> change(AttributeChange... changes) throws FsException {
        return run(BulkOrder.CHANGE_ATTRIBUTES, AttributeChange.encode(List.of(changes)), changes.length);
    }

    private List<Integer> run(BulkOrder order, byte[] request, int outcomes) throws FsException {
        MemorySegment out = MemorySegment.ofArray(new byte[outcomes * Outcome.BYTES]);
        assertThat(order.run(vfs, ROOT, Vfs.ROOT_INO, MemorySegment.ofArray(request), out))
                .isEqualTo(outcomes * Outcome.BYTES);
        return IntStream.range(0, outcomes)
                .mapToObj(i -> Le.i32(out, (long) i * Outcome.BYTES))
                .toList();
    }

    private long updates() {
        return node.get().counters().get("item_update").get();
    }

    private Map<String, String> attributes() throws FsException {
        return Objects.requireNonNull(new NumberedInodes(vfs, ROOT).facts(ino, false))
                .attributes();
    }

    private XattrIndexEntry entry(IndexMark mark) {
        return new XattrIndexEntry(mark.kind().major(), mark.minor(), ino);
    }

    private List<XattrIndexEntry> index() throws FsException {
        new NumberedInodes(vfs, ROOT).refreshIndexes();
        return vfs.archiveQueries().xattrIndex(ROOT, new XattrIndexEntry(0, 0, 0), new XattrIndexEntry(255, -1, -1), 9);
    }
}
