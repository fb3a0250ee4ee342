package org.scoutfs.app.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.CatalogUpdate;
import org.scoutfs.archive.catalog.TestCatalogs;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;

/** {@code scoutfs archive log} on a store that has a catalog of a few states. */
class LogCommandTest {
    private static final long TIME = 1_800_000_000;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path store;

    @SuppressWarnings("NullAway.Init")
    private Catalog catalog;

    private @Nullable CatalogState latest;
    private int states;

    @BeforeEach
    void makeStore() throws IOException {
        TestStores.createPacked(store, 7, 77);
        catalog = new Catalog(new DirectoryStorage(store, 1));
    }

    /** Publishes a state in which the root has one file, or none if it has no name. */
    private void publish(byte[] name, int change, long size, boolean archived) throws FsException, IOException {
        states++;
        InodeItem root = new InodeItem();
        root.setMode(DirentType.DIRECTORY.modeBits() | 0755);
        root.setMetaSeq(states);
        root.setNextReaddirPos(2 + states);
        InodeItem file = new InodeItem();
        file.setMode(DirentType.REGULAR.modeBits() | 04750);
        file.setUid(1000);
        file.setGid(100);
        file.setNlink(1);
        file.setSize(size);
        file.setMtime(new Timespec(TIME, 5));
        file.setMetaSeq(change);
        file.setVersion(change);
        List<CatalogInode.Xattr> xattrs = new ArrayList<>();
        if (archived) {
            ArchiveRecord record = new ArchiveRecord(
                    7, new CopyLocation(new ObjectName(2000, 0, "ab".repeat(32)), null), size, file.mtime(), TIME);
            xattrs.add(new CatalogInode.Xattr(
                    ArchiveStore.RECORD.getBytes(UTF_8), record.text().getBytes(UTF_8)));
        }
        List<CatalogEntries.Entry> entries = name.length == 0
                ? List.of()
                : List.of(new CatalogEntries.Entry(2 + change, 2000, DirentType.REGULAR.code(), name));
        try (CatalogUpdate update = catalog.update(TestCatalogs.HISTORY, latest)) {
            List<CatalogInode.Run> runs = List.of(new CatalogInode.Run(0, 1));
            update.add(new CatalogRecord(1, Kind.INODE, 0, new CatalogInode(root, List.of(), null, runs).encode(2)));
            update.add(new CatalogRecord(1, Kind.ENTRIES, 0, new CatalogEntries(entries).encode()));
            update.add(new CatalogRecord(2000, Kind.INODE, 0, new CatalogInode(file, xattrs, null, null).encode(2)));
            latest = TestCatalogs.merge(catalog, update.publish(states, TIME + 60 * states));
        }
    }

    private InProcess.Result log(String... words) {
        List<String> all = new ArrayList<>(List.of("archive", "log", "--store", store.toString()));
        all.addAll(List.of(words));
        return InProcess.run(all.toArray(String[]::new));
    }

    @Test
    void showsWhatAFileWas() throws FsException, IOException {
        byte[] name = {'r', (byte) 0xe9, 's'};
        publish(new byte[0], 0, 0, false);
        publish(name, 1, 5, false);
        publish(name, 2, 5, true);
        publish(name, 2, 5, true);
        publish(new byte[] {'b'}, 3, 5, true);
        publish(new byte[0], 3, 5, true);

        InProcess.Result result = log("/r\udce9s");
        assertThat(result.err()).isEmpty();
        assertThat(result.out().lines()).hasSize(3);
        assertThat(result.out().lines().toList().get(0))
                .contains("-rwsr-x---  1000   100")
                .endsWith("  not archived");
        assertThat(result.out().lines().toList().get(1))
                .contains("            5  ")
                .endsWith("  archived");
        assertThat(result.out().lines().toList().get(2)).endsWith("  renamed to b");

        assertThat(log("--json", "./b").out()).isEqualTo("""
            {"time":1800000300,"change":"there","ino":2000,"type":"regular","mode":2536,"uid":1000,"gid":100,"size":5,"mtime":1800000000,"archived":true}
            {"time":1800000360,"change":"removed","ino":2000}
            """);
        assertThat(log("/").out().lines().skip(1))
                .containsExactly(
                        "2027-01-15 08:02:00  files: 0 changed, 0 removed, 1 added since 2027-01-15 08:01:00",
                        "2027-01-15 08:03:00  files: 0 changed, 1 removed, 1 added since 2027-01-15 08:02:00",
                        "2027-01-15 08:05:00  files: 0 changed, 1 removed, 0 added since 2027-01-15 08:04:00");
    }

    @Test
    void saysWhatIsMissing() throws FsException, IOException {
        assertThat(log("/a").err()).contains("there is no catalog in", "name a store whose agent keeps one");
        publish(new byte[0], 0, 0, false);
        InProcess.Result result = log("/a");
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains("no state in the catalog has '/a'");
    }
}
