package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.Leftovers;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.device.Seeds;
import org.scoutfs.format.Timespec;

/** Objects are what was written or are seen not to be. */
class ArchiveStoreTest {
    private static final int PART = ArchiveStore.PART_BYTES;

    @TempDir
    private Path dir;

    private Path root = Path.of("");

    @BeforeEach
    void create() throws IOException {
        root = dir.resolve("store");
        TestStores.createVersion1(root, 7, 9);
    }

    private ArchiveStore open() throws IOException {
        return ArchiveStore.open(root, 1);
    }

    private static FileVersion file(long ino, long version, long holeBytes) {
        return new FileVersion(ino, version, 0, holeBytes, Timespec.ZERO);
    }

    private static CopyLocation write(ArchiveStore store, long ino, long version, byte[] contents) throws IOException {
        return write(store, 0, ino, version, contents);
    }

    private static CopyLocation write(ArchiveStore store, long holeBytes, long ino, long version, byte[] contents)
            throws IOException {
        try (ObjectWriter writer = store.write(file(ino, version, holeBytes))) {
            for (int at = 0; at < contents.length; at += PART) {
                writer.addPart(
                        MemorySegment.ofArray(Arrays.copyOfRange(contents, at, Math.min(contents.length, at + PART))));
            }
            return writer.finish();
        }
    }

    private static byte[] read(ArchiveStore store, CopyLocation name) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (StoredObject object = store.open(name);
                Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(PART);
            for (int i = 0; i < object.endPart(); i++) {
                all.writeBytes(object.readPart(i, buffer).toArray(ValueLayout.JAVA_BYTE));
            }
        }
        return all.toByteArray();
    }

    private static byte[] random(int bytes) {
        byte[] contents = new byte[bytes];
        new Random(Seeds.next("ArchiveStoreTest")).nextBytes(contents);
        return contents;
    }

    @Test
    void ofSeveralObjectsOfAVersionTheLatestIsFound() throws IOException {
        List<CopyLocation> names = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            names.add(write(ArchiveStore.open(root, i), 5, 3, new byte[] {(byte) i}));
            Files.setLastModifiedTime(
                    TestStores.path(open(), names.get(i)), FileTime.fromMillis(1000L * (1 + i * 7 % 5)));
        }
        assertThat(open().search(5, 3)).isEqualTo(names.get(2));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4096, PART - 1, PART, PART + 1, 2 * PART + 5})
    void givesBackWhatWasWritten(int bytes) throws IOException {
        byte[] contents = random(bytes);
        CopyLocation name = write(open(), -5, 3, contents);
        assertThat(read(open(), name)).isEqualTo(contents);
        assertThat(open().search(-5, 3)).isEqualTo(name);
        assertThat(open().search(-5, 4)).isNull();
        assertThat(open().search(5000, 3)).isNull();
        assertThat(Arrays.copyOf(Files.readAllBytes(TestStores.path(open(), name)), bytes))
                .isEqualTo(contents);
        assertThat(TestStores.temporaries(open())).isEmpty();
    }

    @Test
    void zerosTakeNoRoom() throws IOException {
        ArchiveStore store = open();
        CopyLocation name = write(store, 1, 1, new byte[3 * PART]);
        assertThat((long) Files.getAttribute(TestStores.path(store, name), "unix:size"))
                .isGreaterThan(3L * PART);
        assertThat(read(store, name)).isEqualTo(new byte[3 * PART]);
    }

    @Test
    void seesEveryChangedByteInItsPart() throws IOException {
        byte[] contents = random(PART + 100);
        ArchiveStore store = open();
        CopyLocation name = write(store, 1, 1, contents);
        byte[] stored = Files.readAllBytes(TestStores.path(store, name));
        Random random = new Random(Seeds.next("ArchiveStoreTest"));
        for (int i = 0; i < 40; i++) {
            // contents of both parts, and each byte of the table is as good as another
            int at = i % 2 == 0
                    ? random.nextInt(stored.length)
                    : contents.length + random.nextInt(stored.length - contents.length);
            byte[] damaged = stored.clone();
            damaged[at] ^= (byte) (1 << random.nextInt(8));
            Files.write(TestStores.path(store, name), damaged);
            assertThatThrownBy(() -> read(store, name))
                    .as("byte %d of %d", at, stored.length)
                    .isInstanceOf(DamagedObjectException.class);
        }
        Files.write(TestStores.path(store, name), stored);
        assertThat(read(store, name)).isEqualTo(contents);
    }

    @Test
    void oneDamagedPartDoesNotSpoilTheOther() throws IOException {
        ArchiveStore store = open();
        CopyLocation name = write(store, 1, 1, random(2 * PART));
        byte[] stored = Files.readAllBytes(TestStores.path(store, name));
        stored[3] ^= 1;
        Files.write(TestStores.path(store, name), stored);
        try (StoredObject object = store.open(name);
                Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(PART);
            assertThatThrownBy(() -> object.readPart(0, buffer)).hasMessageContaining("bytes 0 to 4194303");
            assertThat(object.readPart(1, buffer).byteSize()).isEqualTo(PART);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 100, 4096, 5000})
    void aCutObjectIsDamaged(int length) throws IOException {
        ArchiveStore store = open();
        CopyLocation name = write(store, 1, 1, random(5000));
        Files.write(
                TestStores.path(store, name), Arrays.copyOf(Files.readAllBytes(TestStores.path(store, name)), length));
        assertThatThrownBy(() -> store.open(name)).isInstanceOf(DamagedObjectException.class);
    }

    @Test
    void anObjectOfAnotherNameIsDamaged() throws IOException {
        ArchiveStore store = open();
        CopyLocation one = write(store, 1, 1, random(10));
        CopyLocation other = write(store, 2, 1, new byte[] {1});
        Files.copy(TestStores.path(store, other), dir.resolve("copy"));
        Files.move(dir.resolve("copy"), TestStores.path(store, one), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        assertThatThrownBy(() -> store.open(one)).isInstanceOf(DamagedObjectException.class);
    }

    @Test
    void aMissingObjectIsDamageButAMissingStoreIsNot() throws IOException {
        ArchiveStore store = open();
        CopyLocation name = new CopyLocation(new ObjectName(1, 1, "0".repeat(64)), null);
        assertThatThrownBy(() -> store.open(name))
                .isInstanceOf(DamagedObjectException.class)
                .hasMessageContaining("is missing");
        Files.delete(root.resolve("store"));
        assertThatThrownBy(() -> store.open(name))
                .isNotInstanceOf(DamagedObjectException.class)
                .hasMessageContaining("not mounted");
        assertThatThrownBy(() -> store.search(1, 1)).hasMessageContaining("not mounted");
    }

    @Test
    void aWriterThatGivesUpLeavesNothing() throws IOException {
        ArchiveStore store = open();
        try (ObjectWriter writer = store.write(file(1, 1, 0))) {
            writer.addPart(MemorySegment.ofArray(new byte[10]));
        }
        assertThat(TestStores.temporaries(store)).isEmpty();
        assertThat(store.search(1, 1)).isNull();
    }

    /** A writer on another host is known to be gone only after an hour. */
    @Test
    void whatARunningCommandOrAnotherHostWritesIsNoLeftover() throws IOException {
        ObjectWriter command = ArchiveStore.open(root, 2).write(file(1, 1, 0));
        command.addPart(MemorySegment.ofArray("0123456789".getBytes(StandardCharsets.US_ASCII)));
        ArchiveStore store = open();
        ObjectWriter own = store.write(file(1, 1, 0));
        Path young = Files.writeString(root.resolve("tmp/deadbeef0.1"), "of another host");
        Path old = Files.writeString(root.resolve("tmp/deadbeef0.2"), "of another host");
        FileTime now = Files.getLastModifiedTime(old);
        Files.setLastModifiedTime(
                old, FileTime.from(now.to(TimeUnit.SECONDS) - Leftovers.OTHERS_SECONDS - 1, TimeUnit.SECONDS));

        assertThat(store.storage().removeLeftovers()).isEqualTo("of another host".length());

        assertThat(TestStores.temporaries(store)).hasSize(3).contains(young);
        own.close();
        command.close();
        assertThat(TestStores.temporaries(store)).containsExactly(young);
    }

    @Test
    void refusesWhatIsNoStoreOrHoldsSomething() throws IOException {
        assertThatThrownBy(() -> ArchiveStore.open(dir.resolve("none"), 1))
                .hasMessageContaining("not an archive store");
        assertThatThrownBy(() -> TestStores.createVersion1(root, 1, 1)).hasMessageContaining("already");
        Path used = Files.createDirectories(dir.resolve("used"));
        Files.writeString(used.resolve("something"), "");
        assertThatThrownBy(() -> TestStores.createVersion1(used, 1, 1)).hasMessageContaining("empty directory");
        Files.writeString(root.resolve("store"), "scoutfs-archive 2 id=1\n");
        assertThatThrownBy(this::open).hasMessageContaining("not the header");
    }

    @Test
    void oneAgentHoldsTheLock() throws Exception {
        try (ObjectStorage.Held first = open().tryLock()) {
            assertThat(first).isNotNull();
            assertThat(open().tryLock()).isNull();
        }
        try (ObjectStorage.Held second = open().tryLock()) {
            assertThat(second).isNotNull();
        }
    }

    @Test
    void keepsThePosition() throws IOException {
        assertThat(open().position()).isEqualTo(StorePosition.START);
        StorePosition position = new StorePosition(-1L, 1L << 63, new TreeSet<>(List.of(5L, -3L)));
        open().savePosition(position);
        assertThat(open().position()).isEqualTo(position);
        Files.writeString(root.resolve("position"), "x\n");
        assertThat(open().position()).as("all files are checked again").isEqualTo(StorePosition.START);
    }

    @Test
    void anotherVolumeIsFollowedFromItsBeginning() throws IOException {
        open().savePosition(new StorePosition(5000, 6, new TreeSet<>(List.of(5L))));
        open().giveTo(99);
        assertThat(open().fsid()).isEqualTo(99);
        assertThat(open().position()).isEqualTo(StorePosition.START);
    }

    @Test
    void onlyTheLatestFormerOwnersMayRead() throws IOException {
        for (int owner = 101; owner <= 102 + StoreHeader.MAX_READERS; owner++) {
            open().giveTo(owner);
        }
        assertThat(open().allowsReader(101)).isFalse();
        assertThat(open().allowsReader(102)).isTrue();
        assertThat(open().allowsReader(101 + StoreHeader.MAX_READERS)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1.2", "01.2.D", "-1.2.D", "1.2.d", "1.2.D.x", "18446744073709551616.1.D", "../1.2.D"})
    void otherNamesAreNone(String text) {
        assertThat(ObjectName.parse(text.replace("D", "a".repeat(64)))).isNull();
    }

    @Test
    void namesReadBack() {
        ObjectName name = new ObjectName(-1L, 1L << 63, "0123456789abcdef".repeat(4));
        assertThat(ObjectName.parse(name.toString())).isEqualTo(name);
    }

    @Test
    void theDigestOfAHoleIsThatOfZeros() {
        assertThat(Digests.ofZeros()).isEqualTo(Digests.of(MemorySegment.ofArray(new byte[PART])));
    }

    private static final long HUGE = 256L << 30;

    /** Contents with holes at the beginning, in the middle and at the end. */
    private static byte[] withHoles(int end) {
        byte[] contents = new byte[5 * PART + end];
        System.arraycopy(random(PART), 0, contents, PART, PART);
        System.arraycopy(random(PART), 0, contents, 3 * PART, PART);
        return contents;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5000})
    void anObjectWithoutItsHolesGivesThemBack(int end) throws IOException {
        ArchiveStore store = open();
        byte[] contents = withHoles(end);
        CopyLocation name = write(store, HUGE, 1, 1, contents);
        assertThat(Files.size(TestStores.path(store, name))).isLessThan(2 * PART + 1000);
        assertThat(read(store, name)).isEqualTo(contents);
        assertThat(read(open(), name)).isEqualTo(contents);
        try (StoredObject object = store.open(name)) {
            assertThat(object.nextStored(0)).isEqualTo(1);
            assertThat(object.nextStored(2)).isEqualTo(3);
            assertThat(object.nextStored(4)).isEqualTo(object.endPart());
        }
        contents[contents.length - 1] = 1;
        assertThat(read(store, write(store, HUGE, 1, 2, contents))).isEqualTo(contents);
    }

    @Test
    void seesEveryChangedByteOfAnObjectWithoutItsHoles() throws IOException {
        ArchiveStore store = open();
        CopyLocation name = write(store, HUGE, 1, 1, withHoles(0));
        byte[] stored = Files.readAllBytes(TestStores.path(store, name));
        Random random = new Random(Seeds.next("ArchiveStoreTest"));
        for (int i = 0; i < 40; i++) {
            int at = i % 2 == 0 ? random.nextInt(stored.length) : stored.length - 1 - random.nextInt(128);
            byte[] damaged = stored.clone();
            damaged[at] ^= (byte) (1 << random.nextInt(8));
            Files.write(TestStores.path(store, name), damaged);
            assertThatThrownBy(() -> read(store, name))
                    .as("byte %d of %d", at, stored.length)
                    .isInstanceOf(DamagedObjectException.class);
        }
        for (int length : new int[] {0, 41, 48, 2 * PART, stored.length - 1}) {
            Files.write(TestStores.path(store, name), Arrays.copyOf(stored, length));
            assertThatThrownBy(() -> store.open(name))
                    .as("length %d", length)
                    .isInstanceOf(DamagedObjectException.class);
        }
    }

    /** As large as a file can be: nothing counts its parts one by one. */
    @Test
    void theLargestHoleTakesNoRoomAndNoTime() throws IOException {
        ArchiveStore store = open();
        long size = Long.MAX_VALUE;
        CopyLocation name;
        try (ObjectWriter writer = store.write(file(1, 1, size))) {
            writer.addHole(size / PART * PART);
            writer.addPart(MemorySegment.ofArray(new byte[] {7}));
            name = writer.finish();
        }
        assertThat(Files.size(TestStores.path(store, name))).isLessThan(200);
        try (StoredObject object = store.open(name);
                Arena arena = Arena.ofConfined()) {
            assertThat(object.nextStored(0)).isEqualTo(size / PART);
            MemorySegment last = object.readPart(size / PART, arena.allocate(PART));
            assertThat(last.toArray(ValueLayout.JAVA_BYTE)).containsExactly(7);
        }
    }

    @Test
    void aStoreThatWasGivenAwayIsReadButJustifiesNoRelease() throws IOException {
        ArchiveStore running = open();
        running.check(Need.FREE);

        open().giveTo(10);
        running.check(Need.READ);
        assertThatThrownBy(() -> running.check(Need.WRITE)).isInstanceOf(StoreGivenAwayException.class);
        assertThatThrownBy(() -> running.check(Need.FREE))
                .isInstanceOf(DisputedStoreException.class)
                .hasMessageContaining("belongs to the volume with fsid 000000000000000a");
    }

    @Test
    void theFirstObjectRaisesTheVersionAndTheStoreKeepsItsLayout() throws IOException {
        ArchiveStore running = open();
        assertThat(root.resolve("store")).hasContent("scoutfs-archive 1 id=0000000000000007 fsid=0000000000000009");
        CopyLocation full = write(open(), HUGE - 1, 1, 1, withHoles(0));
        assertThat(root.resolve("store"))
                .hasContent("scoutfs-archive 9 id=0000000000000007 fsid=0000000000000009 packs=no layout=files");
        CopyLocation sparse = write(open(), HUGE, 1, 2, withHoles(0));
        running.check(Need.READ);
        assertThat(read(running, full)).hasSize(5 * PART);
        assertThat(read(running, sparse)).hasSize(5 * PART);
    }

    @ParameterizedTest
    @CsvSource({
        "2,'',packs=no layout=files",
        "3,'',layout=objects",
        "4,packs=no contents=%2Fx,packs=no contents=%2Fx layout=objects",
        "5,packs=no,packs=no layout=tape",
        "6,readers=0000000000000003,readers=0000000000000003 layout=objects",
        "7,key=K,key=K layout=objects"
    })
    void aRaisedHeaderSaysAllThatItsVersionHasMeant(int version, String before, String after) throws IOException {
        String line = "scoutfs-archive %d id=0000000000000007 fsid=0000000000000009 %s\n";
        String key = "age1" + "q".repeat(58);
        StoreHeader raised = StoreHeader.parse(line.formatted(version, before.replace("K", key)), "header")
                .raised();
        assertThat(raised.text()).isEqualTo(line.formatted(9, after.replace("K", key)));
        assertThat(StoreHeader.parse(raised.text(), "header")).isEqualTo(raised);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " layout=other", " key=age1damaged layout=objects"})
    void aHeaderThatIsCutOrDamagedIsRefused(String end) throws IOException {
        Files.writeString(root.resolve("store"), "scoutfs-archive 8 id=0000000000000007 fsid=0000000000000009" + end);
        assertThatThrownBy(this::open).hasMessageContaining("not the header");
    }

    /**
     * {@code store-version-1.zip} is a store that {@code ArchiveStore} and {@code ObjectWriter} of commit 0bd92da
     * wrote, zipped: three objects of which two have whole parts of zeros, a position and a status.
     */
    @Test
    void aStoreOfTheFirstVersionIsReadWhole() throws IOException {
        Path old = dir.resolve("old");
        unzip("store-version-1.zip", old);
        ArchiveStore store = ArchiveStore.open(old, 1);
        assertThat(store.id()).isEqualTo(0x0123456789abcdefL);
        assertThat(store.fsid()).isEqualTo(0x1122334455667788L);
        assertThat(store.position()).isEqualTo(new StorePosition(12, 1026, new TreeSet<>(List.of(3000L))));
        assertThat(store.statuses().list()).hasSize(1);
        byte[] text = "what was archived before\n".repeat(PART / 25 + 1).getBytes(StandardCharsets.US_ASCII);
        byte[] holes = new byte[3 * PART + 5000];
        System.arraycopy(text, 0, holes, PART, PART);
        System.arraycopy(text, 0, holes, 3 * PART, 5000);
        Map<Long, byte[]> expected = Map.of(
                1025L, holes,
                1026L, Arrays.copyOf(Arrays.copyOf(text, PART), PART + 100),
                3000L, "small".getBytes(StandardCharsets.US_ASCII));
        List<ObjectName> names = new ArrayList<>();
        store.storage()
                .forEach(
                        "objects/",
                        object -> names.add(ObjectName.parse(
                                Path.of(object.name()).getFileName().toString())));
        assertThat(names).hasSize(3);
        for (ObjectName name : names) {
            assertThat(read(store, new CopyLocation(name, null))).as("%s", name).isEqualTo(expected.get(name.ino()));
            assertThat(store.search(name.ino(), name.version()))
                    .extracting(CopyLocation::name)
                    .isEqualTo(name);
        }
        // the same contents are the same object as ever
        assertThat(write(store, 1025, 3, holes).name()).isIn(names);
    }

    private static void unzip(String resource, Path to) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(Objects.requireNonNull(ArchiveStoreTest.class.getResourceAsStream(resource)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(to.resolve(entry.getName()));
                } else {
                    Files.copy(zip, to.resolve(entry.getName()));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufeffM\r\n", "M", " M \n\n", "\u00a0M\n"})
    void aMarkThatWasSavedByAnEditorIsTheMark(String saved) throws IOException {
        String mark = Files.readString(root.resolve("store")).strip();
        Files.writeString(root.resolve("store"), saved.replace("M", mark));
        Files.writeString(root.resolve("position"), saved.replace("M", "5 6\r\n7"));
        assertThat(open().id()).isEqualTo(7);
        assertThat(open().position()).isEqualTo(new StorePosition(5, 6, new TreeSet<>(List.of(7L))));
    }

    @Test
    void aStoreOfALaterVersionIsRefused() throws IOException {
        Files.writeString(root.resolve("store"), "scoutfs-archive 10 anything\n");
        assertThatThrownBy(this::open).hasMessageContaining("it is of version 10, use a newer scoutfs");
    }
}
