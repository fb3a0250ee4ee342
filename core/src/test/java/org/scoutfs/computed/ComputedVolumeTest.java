package org.scoutfs.computed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.computed.FileSlot.bytes;
import static org.scoutfs.computed.Operation.ROOT;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.check.ScrubPlace;
import org.scoutfs.check.VolumeScrub;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Key;
import org.scoutfs.format.MkfsParameters;
import org.scoutfs.format.Zones;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.Host;
import org.scoutfs.host.Pace;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.Vfs;

/** A computed volume is sound, has what the engine makes of the same files, and can be used at any size. */
@Tag("slow")
class ComputedVolumeTest {
    private static final byte[] NEW = bytes("new");
    private static final byte[] TAPE = bytes("scoutfs.hide.srch.15.tape");

    /** The larger one has three levels in fs_root, and two search files with parents. */
    @ParameterizedTest
    @ValueSource(longs = {1000, 129_000})
    void checkFindsNothing(long files) throws Exception {
        ComputedVolume volume = new ComputedVolume(files);
        Shape shape = Shape.of(volume.newMeta(), volume.newData());
        assertThat(shape.findings()).isEmpty();
        assertThat(shape.items().get("16.4").count()).as("inodes").isEqualTo(files + files / 1000 + 1);
    }

    @Test
    void theEngineMakesAsManyItemsOfEachKindOfTheSameFiles() throws Exception {
        ComputedVolume volume = new ComputedVolume(3000);
        BlockDevice meta = MemoryDevice.create("meta", MkfsParameters.MIN_DEVICE_BYTES);
        BlockDevice data = MemoryDevice.create("data", MkfsParameters.MIN_DEVICE_BYTES);
        EngineVolume.make(volume.names, meta, data);
        assertThat(Shape.of(volume.newMeta(), volume.newData()).items())
                .isEqualTo(Shape.of(meta, data).items());
    }

    @Test
    void checkFindsNothingAfterChanges() throws Exception {
        ComputedVolume volume = new ComputedVolume(10_000);
        BlockDevice meta = volume.newMeta();
        BlockDevice data = volume.newData();
        change(meta, data, volume.names);
        assertThat(Shape.of(meta, data).findings()).isEmpty();
    }

    @Test
    void aTrillionFilesAreRead() throws Exception {
        ComputedVolume volume = new ComputedVolume(Namespace.MAX_FILES);
        try (TwoMounts mounts = new TwoMounts(volume.newMeta(), volume.newData())) {
            mounts.run(() -> {
                mounts.mount();
                Vfs vfs = mounts.vfs();
                long ino = resolve(vfs, "dir999/dir999/dir999/link903");
                assertThat(ino).isGreaterThan(Namespace.MAX_FILES);
                assertThat(vfs.getattr(ino).nlink()).isEqualTo(2);
                assertThat(vfs.getattr(ino).offlineBlocks()).isEqualTo(FileSlot.OFFLINE_BLOCKS);
                assertThat(vfs.archiveQueries().inoPath(ROOT, ino, 0, 0).path())
                        .isEqualTo(bytes("dir999/dir999/dir999/file903"));
                assertThat(vfs.readlink(ROOT, resolve(vfs, "dir123/dir456/dir789/file099")))
                        .isEqualTo(FileSlot.TARGET);
                assertThat(read(vfs, resolve(vfs, "dir500/dir000/dir001/file010")))
                        .isEqualTo(new byte[4096]);
            });
        }
    }

    /** Where directories of two levels meet, where the files begin, and at the end. */
    @Test
    void aScrubFindsNothingInPiecesOfATrillionFiles() throws Exception {
        ComputedVolume volume = new ComputedVolume(Namespace.MAX_FILES);
        Namespace names = volume.names;
        try (Host host = Host.system()) {
            Pace pace = new Pace(host.clock(), 1L << 40);
            try (VolumeScrub scrub = new VolumeScrub(host, volume.newMeta(), volume.newData(), pace)) {
                for (long ino : List.of(
                        names.directoryIno(0, 0), names.directoryIno(0, names.directories()), names.nextIno() - 2000)) {
                    ScrubPlace place = new ScrubPlace(ScrubPlace.Stage.ITEMS, new Key(Zones.FS, ino - 2, 0, 0, 0, 0));
                    assertThat(scrub.read(place).problems()).isEmpty();
                }
            }
            assertThat(pace.bytes()).isGreaterThan(16 << 20);
        }
    }

    @Test
    void changesOfATrillionFilesAreThereAtTheNextMount() throws Exception {
        ComputedVolume volume = new ComputedVolume(Namespace.MAX_FILES);
        Namespace names = volume.names;
        BlockDevice meta = volume.newMeta();
        BlockDevice data = volume.newData();
        change(meta, data, names);
        try (TwoMounts mounts = new TwoMounts(meta, data)) {
            mounts.run(() -> {
                mounts.mount();
                Vfs vfs = mounts.vfs();
                ArchiveQueries queries = vfs.archiveQueries();
                long last = names.directories() - 1;
                long created = resolve(vfs, "dir999/dir999/dir999/new");
                assertThat(read(vfs, created)).isEqualTo(NEW);
                assertThat(resolve(vfs, "new")).isEqualTo(names.fileIno(last, 0));
                assertThat(vfs.lookupOrNull(ROOT, names.directoryIno(0, last), bytes("file991")))
                        .isNull();
                assertThat(queries.searchXattrs(ROOT, TAPE, names.fileIno(last, 989), names.fileIno(last, 992), 9)
                                .inos())
                        .containsExactly(names.fileIno(last, 989), names.fileIno(last, 992));
                assertThat(queries.xattrTotals(ROOT, 1, 0, 9, 1).getFirst().count())
                        .isEqualTo(Namespace.MAX_FILES / 100 - 1);
                SeqEntry after = new SeqEntry(names.lastSeq() + 1, 0);
                assertThat(queries.walkInodes(ArchiveQueries.INDEX_DATA_SEQ, after, new SeqEntry(-1, -1), 9)
                                .inos())
                        .contains(created);
                assertThat(vfs.statfs().files() - vfs.statfs().freeFiles()).isEqualTo(names.inodes() - 1);
            });
        }
    }

    /** In the last directory: one file more, one moved into the root, two less. */
    private static void change(BlockDevice meta, BlockDevice data, Namespace names) throws Exception {
        try (TwoMounts mounts = new TwoMounts(meta, data)) {
            mounts.run(() -> {
                mounts.mount();
                Vfs vfs = mounts.vfs();
                long dir = names.directoryIno(0, names.directories() - 1);
                OpenFile file = vfs.create(ROOT, dir, NEW, 0644, Modes.O_WRONLY).file();
                vfs.write(file, 0, MemorySegment.ofArray(NEW), false);
                vfs.release(file);
                vfs.rename(ROOT, dir, bytes("file000"), Vfs.ROOT_INO, NEW, 0);
                vfs.unlink(ROOT, dir, bytes("file990"));
                vfs.unlink(ROOT, dir, bytes("file991"));
                mounts.merge();
            });
        }
    }

    private static long resolve(Vfs vfs, String path) throws FsException {
        long ino = Vfs.ROOT_INO;
        for (String name : path.split("/")) {
            ino = vfs.lookup(ROOT, ino, bytes(name)).ino();
        }
        return ino;
    }

    private static byte[] read(Vfs vfs, long ino) throws FsException {
        byte[] contents = new byte[(int) vfs.getattr(ino).size()];
        OpenFile file = vfs.open(ROOT, ino, 0);
        assertThat(vfs.read(file, 0, MemorySegment.ofArray(contents))).isEqualTo(contents.length);
        vfs.release(file);
        return contents;
    }
}
