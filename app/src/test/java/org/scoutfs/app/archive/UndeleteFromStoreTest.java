package org.scoutfs.app.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.io.Writer;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.bulk.Destination;
import org.scoutfs.app.bulk.RestoreMode;
import org.scoutfs.app.bulk.RestoringCommand;
import org.scoutfs.archive.AdjustableClock;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.past.Catalogs;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.past.Past;
import org.scoutfs.archive.past.WholePast;
import org.scoutfs.archive.past.WrittenStates;
import org.scoutfs.archive.past.WrittenStates.Node;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.catalog.CatalogInode.Run;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;
import picocli.CommandLine;

/** {@code archive undelete} from two stores of a lost volume. */
class UndeleteFromStoreTest {
    private static final int PART = ArchiveStore.PART_BYTES;

    @TempDir
    private Path dir;

    private Path into;
    private WrittenStates states;
    private ArchiveStore one;
    private ArchiveStore two;

    @BeforeEach
    void makeStores() throws IOException {
        into = Files.createDirectory(dir.resolve("into"));
        states = new WrittenStates(dir.resolve("one"), dir.resolve("two"));
        one = states.stores.getFirst();
        two = states.stores.getLast();
    }

    private InProcess.Result restore(String path, String... more) {
        List<String> words =
                new ArrayList<>(List.of("archive", "undelete", "-s", one.location(), "-s", two.location()));
        words.addAll(List.of(path, "--into", into.toString()));
        words.addAll(List.of(more));
        return InProcess.run(words.toArray(String[]::new));
    }

    @Test
    void namesEachFileThatGetsOtherContentsOrNone() throws FsException, IOException {
        states.mkdir("/d");
        states.create("/d/saved", "before").archive(one);
        Node rotated = states.create("/log", "rotated");
        rotated.archive(one);
        states.publish();
        states.create("/d/saved", "unsaved");
        states.link("/d/log.1", rotated);
        states.create("/log", "new");
        states.create("/busy", "torn").interim(two);
        Files.delete(TestStores.path(one, states.create("/missing", "gone").archive(one)));
        Node retained = states.create("/retained", "for ever");
        retained.archive(one);
        retained.item.setFlags(InodeItem.FLAG_RETENTION);
        states.publish();

        InProcess.Result result = restore("/");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(into.toFile().list()).containsExactlyInAnyOrder("d", "busy", "retained");
        assertThat(into.resolve("d/saved")).hasContent("before");
        assertThat(into.resolve("busy")).hasContent("torn");
        assertThat(result.out())
                .contains("d/saved': the store has nothing of it", "busy': the store has only an interim copy")
                .contains("retained': it was under retention");
        assertThat(result.err())
                .contains("log': it was not archived yet", "missing': object ")
                .doesNotContain("daemon");

        Files.delete(into.resolve("d/saved"));
        assertThat(restore("/d/saved").exitCode()).isZero();
        assertThat(into.resolve("saved")).hasContent("before");
    }

    @Test
    void aGivenSumOfAnEarlierVersionDoesNotComeBack() throws FsException, IOException {
        Node file = states.create("/file", "changed");
        file.archive(one);
        file.xattrs.put("user.checksum.sha256", "a".repeat(64));
        file.xattrs.put("user.other", "1");
        file.xattrs.merge(one.recordName(), " earlier=" + "a".repeat(64), String::concat);
        states.publish();

        assertThat(find(states.stores, "file").getLast().version().inode().xattrs())
                .map(xattr -> NameText.decode(xattr.name()))
                .containsExactly("user.other");
    }

    @Test
    void takesTheLastStateWithTheFileAlsoBeforeARestore() throws FsException, IOException {
        Node file = states.create("/file", "complete");
        file.archive(one);
        states.publish();
        file.write("torn").interim(two);
        states.publish();
        states.goBack();
        states.publish();

        assertThat(restore("/file").exitCode()).isZero();
        assertThat(into.resolve("file")).hasContent("complete");
        assertThat(restore("/file", "--at", "@" + (WrittenStates.TIME + 600)).exitCode())
                .isEqualTo(RestoringCommand.KEPT);
        assertThat(into.resolve("file")).hasContent("complete");

        Files.delete(into.resolve("file"));
        assertThat(restore("/file", "--at", "@" + (WrittenStates.TIME + 600)).out())
                .contains("interim copy");
        assertThat(into.resolve("file")).hasContent("torn");
        assertThat(restore("/never").err()).contains("no state of the catalog has it");
    }

    @Test
    void findsTheCopyThatAStoreGotOnlyAfterTheState() throws FsException, IOException {
        states.publish();
        Node file = states.create("/file", "first");
        file.archive(one);
        long then = states.publish().unixSeconds();
        file.archive(two);
        states.publish();
        file.write("second").archive(two);
        states.publish();

        InProcess.Result result = InProcess.run(
                "archive", "undelete", "-s", two.location(), "--only", "/file", "--at=@" + then, "--into=" + into);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(into.resolve("file")).hasContent("first");
    }

    @Test
    void aPathOfALostVolumeIsNeverWrittenInPlace() throws FsException, IOException {
        states.create("/file", "lost").archive(one);
        states.publish();

        InProcess.Result result = InProcess.run("archive", "undelete", "-s", one.location(), "/file");
        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("not on a mounted ScoutFS volume", "--into");
        assertThat(restore("/file", "-p", dir.toString()).err()).contains("leave out -p");
        assertThat(restore("/file", "--dry-run").out()).contains("would restore");
        assertThat(into).isEmptyDirectory();
    }

    @Test
    void aFileThatFailsIsNotCalledRestored() throws FsException, IOException {
        Files.delete(TestStores.path(one, states.create("/missing", "gone").archive(one)));
        states.publish();

        assertThat(restore("/missing").out()).contains("could not restore '").doesNotContain("0 files");
    }

    private static void flip(ArchiveStore store, CopyLocation location, long at) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(TestStores.path(store, location).toFile(), "rw")) {
            file.seek(at);
            file.write(0);
        }
    }

    @Test
    void damagedPartComesFromAnotherStore() throws FsException, IOException {
        byte[] contents = new byte[PART + 5000];
        Arrays.fill(contents, (byte) 7);
        Node file = states.create("/file", "").write(contents);
        flip(one, file.archive(one), PART + 1);
        flip(two, file.archive(two), 1);
        states.publish();

        assertThat(restore("/file").exitCode()).isZero();
        assertThat(Arrays.mismatch(Files.readAllBytes(into.resolve("file")), contents))
                .isEqualTo(-1);
    }

    @Test
    void holesAreKeptByTheBlock() throws FsException, IOException {
        byte[] contents = new byte[2 * PART + 100];
        contents[5 * 4096] = 1;
        contents[2 * PART + 99] = 2;
        Node file = states.create("/sparse", "").write(contents);
        file.runs = List.of(new Run(5, 2), new Run(2 * PART / 4096, 1));
        file.archive(one);
        states.publish();

        assertThat(restore("/sparse").exitCode()).isZero();
        assertThat(Arrays.mismatch(Files.readAllBytes(into.resolve("sparse")), contents))
                .isEqualTo(-1);
        try (EarlierFile.Bytes bytes =
                find(states.stores, "sparse").getLast().version().contents().open()) {
            assertThat(bytes.nextData(0)).isEqualTo(5 * 4096);
            assertThat(bytes.read(5 * 4096, MemorySegment.ofArray(new byte[PART])))
                    .isEqualTo(2 * 4096);
            assertThat(bytes.nextData(7 * 4096)).isEqualTo(2 * PART);
        }
    }

    @Test
    void ordersAllColdObjectsBeforeItWaits() throws FsException, IOException {
        states.mkdir("/d").item.setMtime(new Timespec(1000, 0));
        Node linked = states.create("/d/a", "cold a");
        Set<String> cold = new HashSet<>(Set.of(linked.archive(one).object()));
        states.link("/d/link", linked);
        cold.add(states.create("/b", "cold b").archive(one).object());
        states.create("/warm", "warm").archive(one);
        states.publish();
        Set<String> ordered = new HashSet<>();
        AtomicInteger seconds = new AtomicInteger();
        HostClock clock = proxy(HostClock.class, (_, _, _) -> {
            assertThat(into.resolve("warm")).hasContent("warm");
            assertThat(ordered).hasSize(2);
            if (seconds.incrementAndGet() == 100) {
                cold.clear();
            }
            return null;
        });
        ArchiveStore store = ArchiveStore.open(coldStorage(cold, ordered), 2);
        Destination to = new Destination(into.toString(), new byte[0], find(List.of(store)));
        RestoringCommand command = new RestoringCommand() {
            @Override
            protected void restoreAll() throws FsException {
                restore(to, new RestoreMode(false, true, false, null, 0), clock);
            }
        };
        StringWriter said = new StringWriter();

        int code = new CommandLine(command)
                .setOut(new PrintWriter(said))
                .setErr(new PrintWriter(said))
                .execute();

        assertThat(code).as("%s", said).isZero();
        assertThat(said.toString()).contains("waiting for 3 files in 2 objects");
        assertThat(into.resolve("b")).hasContent("cold b");
        assertThat(Files.isSameFile(into.resolve("d/a"), into.resolve("d/link")))
                .isTrue();
        assertThat(Files.getLastModifiedTime(into.resolve("d")).toMillis()).isEqualTo(1_000_000);
    }

    private ObjectStorage coldStorage(Set<String> cold, Set<String> ordered) {
        return proxy(ObjectStorage.class, (_, method, arguments) -> {
            if (method.getName().equals("orderRestore")) {
                ordered.add((String) arguments[0]);
            } else if (method.getName().equals("read") && cold.contains((String) arguments[0])) {
                throw new ColdObjectException((String) arguments[0], 0, 0);
            }
            try {
                return method.invoke(one.storage(), arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static List<EarlierFile> find(List<ArchiveStore> stores, String... names) throws FsException {
        StoreSet set = setOf(stores);
        return new WholePast(
                        Catalogs.of(set, _ -> {}),
                        set,
                        null,
                        new AgentLog(new PrintWriter(Writer.nullWriter()), new PrintWriter(Writer.nullWriter()), false),
                        _ -> {})
                .find(Arrays.stream(names).map(NameText::encode).toList(), null, Past.Purpose.UNDELETE)
                .way();
    }

    private static StoreSet setOf(List<ArchiveStore> stores) {
        return StoreSet.of(stores, TestContexts.host(new AdjustableClock()));
    }
}
