package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.SameThread;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.format.RepairMark;

/** A store notices that its volume is no longer the one that it has followed. */
class HistoryTest {
    @TempDir
    private Path dir;

    private AgentFixture f;
    private ArchiveStore store;

    @BeforeEach
    void make() throws IOException {
        f = new AgentFixture(dir, true);
        store = f.store();
    }

    private History begun(@Nullable String expectedReason) throws Exception {
        History history = new History(f.volume, store, f.host);
        assertThat(history.begin()).isEqualTo(expectedReason);
        return history;
    }

    private static StorePosition at(long seq) {
        return new StorePosition(seq, 0, new TreeSet<>());
    }

    private Map<String, String> snapshot() {
        return Map.copyOf(f.volume.root.moreRecords);
    }

    private void goBackTo(Map<String, String> snapshot) {
        f.volume.root.moreRecords.clear();
        f.volume.root.moreRecords.putAll(snapshot);
    }

    @Test
    void aVolumeThatWentBackIsNoticedAlthoughItsSeqIsAheadAgain() throws Exception {
        History first = begun(null);
        Map<String, String> snapshot = snapshot();
        first.save(at(1));
        first.confirm();
        assertThat(begun(null).position()).isEqualTo(at(1));

        goBackTo(snapshot);
        for (int i = 0; i < 5; i++) {
            f.volume.create(bytes(i, 10));
        }

        assertThat(History.position(f.volume, store)).isEqualTo(StorePosition.START);
        assertThat(begun("the volume went back to a snapshot, or was restored").position())
                .isEqualTo(StorePosition.START);
        assertThat(History.whyBroken(f.volume, store)).isNull();
    }

    @Test
    void aPositionThatNoTokenConfirmsIsNotBelieved() throws Exception {
        History first = begun(null);
        first.save(at(1));
        first.confirm();
        first.save(at(2));
        assertThat(begun(null).position()).isEqualTo(at(1));
    }

    @Test
    void agentsThatDieBetweenVolumeAndStoreBeginNoNewHistory() throws Exception {
        begun(null);
        byte[] stored = store.storage().get("history");
        for (int i = 0; i < 10; i++) {
            begun(null);
            store.storage().put("history", stored);
        }
    }

    @Test
    void eachRepairBeginsANewHistory() throws Exception {
        begun(null);
        for (String mark : List.of("one", "two")) {
            f.volume.root.moreRecords.put(RepairMark.NAME, mark);
            begun("the volume was repaired");
            begun(null);
        }
    }

    @Test
    void aDamagedHistoryNeedsNoAdministrator() throws Exception {
        begun(null);
        store.storage().put("history", new byte[100]);
        begun("the store's record of its history is damaged");
        begun(null);
    }

    @Test
    void aStoreThatLacksItsHistoryIsBlamedAndNotTheVolume() throws Exception {
        begun(null);
        begun(null);
        store.storage().delete(List.of("history"));
        begun("the store has no record of its history, so it probably lacks what was last written to it");
        begun(null);
    }

    @Test
    void aStoreOfAnEarlierReleaseIsFollowedOnUnlessItIsAhead() throws Exception {
        f.volume.create(bytes(1, 10));
        store.savePosition(at(1));
        assertThat(History.position(f.volume, store)).isEqualTo(at(1));
        store.savePosition(at(2));
        begun("the volume went back to a snapshot, or was restored");
    }

    @Test
    void copiesThatWerePrunedSinceASnapshotAreMadeAgainOrReported() throws Exception {
        long released = f.released(bytes(1, 100));
        long online = f.volume.create(bytes(2, 100));
        long kept = f.volume.create(bytes(3, 2 << 20));
        f.archiver().pass(false);
        for (long ino : List.of(released, online)) {
            Files.delete(TestStores.path(store, f.record(ino).location()));
        }
        ArchiveRecord before = f.record(kept);
        goBackTo(Map.of());

        History history = begun("the volume went back to a snapshot, or was restored");
        new Archiver(f.staging(), store, history, new CopyOptions(0, true, 1), new SameThread()).pass(false);

        assertThat(TestStores.path(store, f.record(online).location())).exists();
        assertThat(store.damage().inos()).containsExactly(released);
        assertThat(f.record(kept)).isEqualTo(before);
    }

    @Test
    void contentsWithTheSameNumberVersionSizeAndTimeReplaceNoObject() throws Exception {
        long ino = f.volume.create(bytes(1, 2 << 20));
        f.archiver().pass(false);
        ArchiveRecord before = f.record(ino);
        f.volume.inode(ino).bytes = bytes(2, 2 << 20);
        f.volume.inode(ino).moreRecords.clear();
        goBackTo(Map.of());

        History history = begun("the volume went back to a snapshot, or was restored");
        new Archiver(f.staging(), store, history, new CopyOptions(0, true, 1), new SameThread()).pass(false);

        assertThat(f.record(ino).object()).isNotEqualTo(before.object());
        for (ArchiveRecord record : List.of(before, f.record(ino))) {
            try (StoredObject object = store.open(record.location())) {
                assertThat(object.size()).isEqualTo(2 << 20);
            }
        }
    }
}
