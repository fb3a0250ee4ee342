package org.scoutfs.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.bulk.Entries.name;
import static org.scoutfs.fs.FsErrors.assertFails;

import java.io.ByteArrayInputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.scoutfs.bulk.FileRequest.Item;
import org.scoutfs.error.Errno;
import org.scoutfs.format.Le;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.TestClient;
import org.scoutfs.fs.TestVolume;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.PathFiles;
import org.scoutfs.vfs.SimpleCredentials;

/** What archive agents ask for many files at a time. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NumberedFilesTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final SimpleCredentials USER = SimpleCredentials.user(1000, 1000, Set.of(), 022);
    private static final byte[] ATTRIBUTE = name("scoutfs.hide.archive");

    private TestVolume volume;
    private TestClient mount;
    private PathFiles files;

    @BeforeAll
    void mount() throws Exception {
        volume = TestVolume.create();
        mount = volume.mountWithData();
        files = new PathFiles(mount.vfs, ROOT);
    }

    @AfterAll
    void unmount() throws Exception {
        mount.close();
        volume.close();
        assertThat(volume.check().problems()).isEmpty();
    }

    private Attributes file(String path, int size) throws Exception {
        files.copyIn(new ByteArrayInputStream(contents(size)), path);
        return mount.vfs.getVersions(files.stat(path).ino());
    }

    private static byte[] contents(int size) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) (i + size);
        }
        return bytes;
    }

    private SmallFile.Answer read(int room, long... inos) throws Exception {
        MemorySegment out = MemorySegment.ofArray(new byte[room]);
        run(
                BulkOrder.READ_FILES,
                ROOT,
                out,
                LongStream.of(inos).mapToObj(Item::new).toArray(Item[]::new));
        return SmallFile.Answer.read(out);
    }

    private int run(BulkOrder order, Credentials who, MemorySegment out, Item... items) throws Exception {
        try (Arena arena = Arena.ofConfined()) {
            return order.run(mount.vfs, who, 1, new FileRequest(ATTRIBUTE, List.of(items)).write(arena), out);
        }
    }

    private int replace(Attributes file, long version, String former, String value) throws Exception {
        MemorySegment out = MemorySegment.ofArray(new byte[Outcome.BYTES]);
        byte[] in = RecordChange.encode(
                List.of(new RecordChange(file.ino(), version, NameText.decode(ATTRIBUTE), former, value)));
        BulkOrder.REPLACE_RECORDS.run(mount.vfs, ROOT, 1, MemorySegment.ofArray(in), out);
        return Le.i32(out, 0);
    }

    @Test
    void aRecordIsReplacedOnlyIfItAndTheVersionAreUnchanged() throws Exception {
        Attributes file = file("/replaced", 10);
        long version = file.dataVersion();
        assertThat(replace(file, version, "", "empty is not missing")).isEqualTo(Outcome.DIFFERENT);
        assertThat(replace(file, version, null, "first")).isEqualTo(Outcome.DONE);
        assertThat(replace(file, version, null, "first")).as("a repeated call").isEqualTo(Outcome.DONE);
        assertThat(replace(file, version, null, "late")).isEqualTo(Outcome.DIFFERENT);
        assertThat(replace(file, version + 1, "first", "late")).isEqualTo(Outcome.DIFFERENT);
        assertThat(replace(file, RecordChange.ANY_VERSION, "first", "second")).isEqualTo(Outcome.DONE);
        assertThat(replace(file, version, "first", "late")).isEqualTo(Outcome.DIFFERENT);
        assertThat(mount.vfs.getxattr(ROOT, file.ino(), ATTRIBUTE)).isEqualTo(name("second"));
    }

    @Test
    void smallFilesComeWithTheirAttribute() throws Exception {
        Attributes one = file("/one", 5000);
        Attributes two = file("/two", 1);
        mount.vfs.setxattr(ROOT, two.ino(), ATTRIBUTE, name("there"), 0, false);
        SmallFile.Answer answer = read(1 << 20, one.ino(), two.ino());
        assertThat(answer.seen()).isEqualTo(2);
        assertThat(answer.small()).hasSize(2);
        SmallFile first = answer.small().getFirst();
        assertThat(List.of(first.ino(), first.version(), first.mtime(), first.ctime()))
                .containsExactly(one.ino(), one.dataVersion(), one.mtime(), one.ctime());
        assertThat(first.attribute()).isEmpty();
        assertThat(first.contents()).isEqualTo(contents(5000));
        assertThat(answer.small().getLast().attribute()).isEqualTo(name("there"));
        assertThat(answer.small().getLast().contents()).isEqualTo(contents(1));
    }

    @Test
    void whatIsNotSmallAndWholeIsLeftOut() throws Exception {
        long large = file("/large", BulkOrder.CONTENT_BYTES + 1).ino();
        long empty = file("/empty", 0).ino();
        long sparse = file("/sparse", 1).ino();
        mount.vfs.setattr(ROOT, sparse, AttributeChanges.NONE.withSize(100_000));
        Attributes offline = file("/offline", 5000);
        OpenFile file = mount.vfs.open(ROOT, offline.ino(), Modes.O_RDWR);
        mount.vfs.archiveFiles().release(file, 0, 8192, offline.dataVersion());
        mount.vfs.release(file);
        long removed = file("/removed", 1).ino();
        files.remove("/removed");
        SmallFile.Answer answer = read(1 << 20, large, empty, sparse, offline.ino(), removed, 1);
        assertThat(answer.seen()).isEqualTo(6);
        assertThat(answer.small()).isEmpty();
    }

    @Test
    void anAnswerHasTheFirstFilesIfItHasNoRoomForAll() throws Exception {
        long one = file("/room1", 3000).ino();
        long two = file("/room2", 3000).ino();
        SmallFile.Answer answer = read(5000, one, two);
        assertThat(answer.seen()).isOne();
        assertThat(answer.small()).extracting(SmallFile::ino).containsExactly(one);
    }

    @Test
    void onlyTheVersionThatIsNamedIsReleasedAndNoProgram() throws Exception {
        Attributes due = file("/due", 5000);
        Attributes changed = file("/changed", 5000);
        Attributes program = file("/program", 5000);
        mount.vfs.setattr(ROOT, program.ino(), AttributeChanges.NONE.withMode(0755));
        MemorySegment out = MemorySegment.ofArray(new byte[3 * Outcome.BYTES]);

        run(
                BulkOrder.RELEASE_FILES,
                ROOT,
                out,
                new Item(due.ino(), due.dataVersion()),
                new Item(changed.ino(), changed.dataVersion() - 1),
                new Item(program.ino(), program.dataVersion()));

        assertThat(List.of(Le.i32(out, 0), Le.i32(out, 4), Le.i32(out, 8)))
                .containsExactly(Outcome.DONE, -Errno.ESTALE.number(), Outcome.LEFT_OUT);
        assertThat(mount.vfs.getVersions(due.ino()).offlineBlocks()).isEqualTo(2);
        assertThat(mount.vfs.getVersions(changed.ino()).offlineBlocks()).isZero();
        assertThat(mount.vfs.getVersions(program.ino()).offlineBlocks()).isZero();
    }

    @Test
    void usersMayNotOpenFilesByNumber() throws Exception {
        Item item = new Item(file("/theirs", 1).ino());
        MemorySegment out = MemorySegment.ofArray(new byte[1 << 20]);
        for (int number = BulkOrder.READ_FILES.number(); number <= BulkOrder.OFFLINE_SIBLINGS.number(); number++) {
            BulkOrder order = BulkOrder.of(number);
            if (order != null) {
                assertFails(Errno.EPERM, () -> run(order, USER, out, item));
            }
        }
    }

    @Test
    void aRequestThatIsCutOffIsRefused() throws Exception {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment whole = new FileRequest(ATTRIBUTE, List.of(new Item(1, 2))).write(arena);
            MemorySegment out = MemorySegment.ofArray(new byte[1 << 20]);
            long attribute = Short.BYTES + ATTRIBUTE.length;
            for (long bytes = 0; bytes < whole.byteSize(); bytes++) {
                MemorySegment cut = whole.asSlice(0, bytes);
                if (bytes != attribute) {
                    assertFails(Errno.EINVAL, () -> BulkOrder.READ_FILES.run(mount.vfs, ROOT, 1, cut, out));
                }
            }
        }
    }
}
