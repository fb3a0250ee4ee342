package org.scoutfs.archive.past;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AdjustableClock;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.past.WrittenStates.Node;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Cluster;

/** Which contents and records the files of a restored volume get. */
class VolumeFromStoreTest {
    @TempDir
    private Path dir;

    private WrittenStates states;
    private ArchiveStore one;
    private ArchiveStore two;
    private final Map<String, Outcome> listed = new HashMap<>();
    private final Map<String, Restored> files = new HashMap<>();

    /** @param records which attributes it has: the store's number, with an i if it is an interim copy */
    private record Restored(long ino, int uid, String contents, List<String> records) {}

    @BeforeEach
    void makeStores() throws IOException {
        states = new WrittenStates(dir.resolve("one"), dir.resolve("two"));
        one = states.stores.getFirst();
        two = states.stores.getLast();
    }

    /** Restores the latest state, and reads some files of the root directory. */
    private VolumeFromStore.Result restore(List<ArchiveStore> from, String... names) throws Exception {
        Catalog catalog = WrittenStates.catalog(from.getFirst());
        RestorePlan plan = RestorePlan.ofVolume(
                StoreSet.of(from, TestContexts.host(new AdjustableClock())),
                catalog,
                Objects.requireNonNull(catalog.latest()));
        listed.clear();
        try (Cluster cluster = new Cluster(1, 1)) {
            Cluster.Node node = cluster.member(0);
            cluster.run(node::mount);
            VolumeFromStore.Result result = cluster.call(() -> {
                Volume volume = new EmbeddedVolume(node.host, node.get(), () -> {
                    throw new IOException("no catalog is kept");
                });
                VolumeFromStore.Result made = VolumeFromStore.fill(
                        plan, node.get().vfs(), volume, (_, _) -> {}, file -> listed.put(file.path(), file.outcome()));
                Ownership.requireReader(volume, "the test", from.getFirst());
                for (String name : names) {
                    files.put(name, read(volume, volume.lookup(Volume.ROOT, name.getBytes(UTF_8))));
                }
                return made;
            });
            cluster.run(node::unmount);
            assertThat(cluster.check().problems()).isEmpty();
            assertThat(result.leftOut()).isZero();
            return result;
        }
    }

    private Restored read(Volume volume, long ino) throws FsException, IOException {
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            String contents = "";
            List<String> records = new ArrayList<>();
            for (ArchiveStore store : states.stores) {
                ArchiveRecord record = ArchiveRecord.of(ino, file, store);
                if (record != null) {
                    assertThat(record.covers(file.state())).isTrue();
                    records.add(Long.toString(store.id()));
                    try (StoredObject object = store.open(record.location())) {
                        MemorySegment part = object.readPart(0, MemorySegment.ofArray(new byte[100]));
                        contents = new String(part.toArray(ValueLayout.JAVA_BYTE), UTF_8);
                    }
                }
                if (file.record(ArchiveRecord.interimName(store)) != null) {
                    records.add(store.id() + "i");
                }
            }
            assertThat(file.state().size()).isEqualTo(contents.length());
            return new Restored(ino, file.owner().uid(), contents, records);
        }
    }

    private void assertFile(String name, Node node, String contents, String... records) {
        assertThat(files.get(name)).isEqualTo(new Restored(node.ino, node.item.uid(), contents, List.of(records)));
    }

    @Test
    void listsAFileWhoseOnlyCopyAnotherStoreHasPruned() throws Exception {
        Files.delete(TestStores.path(two, states.create("/pruned", "text").archive(two)));
        states.publish();
        restore(states.stores);
        assertThat(listed).containsExactly(entry("/pruned", Outcome.DAMAGED));
    }

    @Test
    void keepsOnlyRecordsOfTheChosenContents() throws Exception {
        Node both = states.create("/both", "same");
        both.archive(one);
        both.archive(two);
        Node lags = states.create("/lags", "old");
        lags.archive(one);
        lags.write("newer").archive(two);
        Node busy = states.create("/busy", "old");
        busy.archive(two);
        busy.write("torn").interim(one);
        busy.write("unsaved");
        Node settled = states.create("/settled", "whole");
        settled.interim(one);
        settled.archive(two);
        Node emptied = states.create("/emptied", "old");
        emptied.archive(one);
        emptied.write("");
        Node other = states.create("/other", "only in two");
        other.archive(two);
        states.publish();

        restore(states.stores, "both", "lags", "busy", "settled", "emptied");
        assertFile("both", both, "same", "1", "2");
        assertFile("lags", lags, "newer", "2");
        assertFile("busy", busy, "torn", "1");
        assertFile("settled", settled, "whole", "2");
        assertFile("emptied", emptied, "");
        assertThat(listed).containsOnly(entry("/busy", Outcome.INTERIM));

        restore(List.of(one), "both", "lags", "settled", "other");
        assertFile("both", both, "same", "1", "2");
        assertFile("lags", lags, "old", "1");
        assertFile("settled", settled, "whole", "1");
        assertFile("other", other, "");
        assertThat(listed).contains(entry("/lags", Outcome.EARLIER_VERSION), entry("/other", Outcome.UNFILLED));
    }

    @Test
    void takesNoObjectThatNoRecordNames() throws Exception {
        Node file = states.create("/file", "of another history");
        file.archive(one);
        file.xattrs.clear();
        states.publish();

        assertThat(restore(states.stores, "file").empty()).isEqualTo(1);
        assertFile("file", file, "");
    }

    @Test
    void prefersWhatCanBeRead() throws Exception {
        Node missing = states.create("/missing", "old");
        missing.archive(two);
        Files.delete(TestStores.path(one, missing.write("newer").archive(one)));
        Node interim = states.create("/interim", "torn");
        Files.delete(TestStores.path(one, interim.interim(one)));
        Node noted = states.create("/noted", "flipped");
        CopyLocation location = noted.archive(one);
        one.damage().add(new DamageNotes.Note(noted.ino, location.toString(), "a bit has flipped"));
        states.publish();

        restore(states.stores, "missing", "interim", "noted");
        assertFile("missing", missing, "old", "2");
        assertFile("interim", interim, "");
        assertFile("noted", noted, "flipped", "1");
        assertThat(listed)
                .containsOnly(
                        entry("/missing", Outcome.EARLIER_VERSION),
                        entry("/interim", Outcome.UNFILLED),
                        entry("/noted", Outcome.DAMAGED));
    }

    @Test
    void nameGetsItsPredecessorAsThatWas() throws Exception {
        Node saved = states.create("/saved", "alice's");
        saved.item.setUid(1000);
        saved.archive(one);
        Node linked = states.create("/linked", "before");
        linked.archive(one);
        states.create("/gap", "before the gap").archive(one);
        Node rotated = states.create("/log", "rotated");
        rotated.archive(one);
        states.publish();
        states.create("/saved", "never archived");
        states.remove("/gap");
        states.publish();
        states.create("/saved", "bob's").item.setUid(1001);
        Node twice = states.link("/second", states.create("/linked", "new"));
        Node gap = states.create("/gap", "new");
        states.link("/log.1", rotated);
        Node log = states.create("/log", "new");
        states.publish();

        VolumeFromStore.Result result = restore(states.stores, "saved", "linked", "second", "gap", "log", "log.1");
        assertFile("saved", saved, "alice's", "1");
        assertFile("linked", linked, "before", "1");
        assertFile("second", twice, "");
        assertFile("gap", gap, "");
        assertFile("log", log, "");
        assertFile("log.1", rotated, "rotated", "1");
        assertThat(listed).contains(entry("/saved", Outcome.EARLIER_FILE), entry("/log", Outcome.UNFILLED));
        assertThat(List.of(result.earlier(), result.empty())).containsExactly(2L, 3L);
    }

    @Test
    void predecessorIsOfTheSameHistory() throws Exception {
        states.create("/pad", "").archive(one);
        states.create("/file", "of another history").archive(one);
        states.publish();
        states.goBack();
        states.create("/file", "new");
        states.publish();

        restore(states.stores);
        assertThat(listed).containsOnly(entry("/file", Outcome.UNFILLED));
    }

    @Test
    void predecessorComesOnlyFromADirectoryOfTheSameOwner() throws Exception {
        for (String name : List.of("/same", "/other")) {
            states.mkdir(name);
            states.create(name + "/file", "private").archive(one);
        }
        states.publish();
        states.mkdir("/same");
        states.mkdir("/other").item.setUid(1001);
        states.create("/same/file", "new");
        states.create("/other/file", "new");
        states.publish();

        restore(states.stores);
        assertThat(listed)
                .containsOnly(entry("/same/file", Outcome.EARLIER_FILE), entry("/other/file", Outcome.UNFILLED));
    }

    @Test
    void volumeThatIsLostBeforeItsFirstStateComesBackAlike() throws Exception {
        Node first = states.create("/saved", "first");
        first.archive(one);
        states.publish();
        states.create("/saved", "unsaved");
        CatalogState early = states.publish();
        states.create("/saved", "of a later time").archive(one);
        states.publish();
        try (Host host = Host.system()) {
            Handover.giveToRestored(host, one, early, new HistoryId(2, 0), List.of(WrittenStates.catalog(one)), 78);
        }

        restore(List.of(one), "saved");
        assertFile("saved", first, "first", "1");
        assertThat(WrittenStates.catalog(one).histories())
                .extracting(List::size)
                .containsExactly(3, 1);
    }
}
