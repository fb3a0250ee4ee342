package org.scoutfs.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.bulk.Entries.batch;
import static org.scoutfs.bulk.Entries.enter;
import static org.scoutfs.bulk.Entries.file;
import static org.scoutfs.bulk.Entries.link;
import static org.scoutfs.bulk.Entries.name;
import static org.scoutfs.bulk.Entries.run;
import static org.scoutfs.bulk.Entries.stat;
import static org.scoutfs.bulk.Entries.symlink;
import static org.scoutfs.bulk.Entries.walk;
import static org.scoutfs.fs.FsErrors.assertFails;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.bulk.BulkEntry.Kind;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.TestClient;
import org.scoutfs.fs.TestVolume;
import org.scoutfs.vfs.LocalVfs;
import org.scoutfs.vfs.PathFiles;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** No batch leaves the directory on which it is run, even with all permissions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CallerNamesTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final int EINVAL = -Errno.EINVAL.number();
    private static final int EXDEV = -Errno.EXDEV.number();
    private static final int ANSWER_BYTES = 1 << 20;
    private static final List<BulkOrder> WALKS = List.of(BulkOrder.SURVEY, BulkOrder.READ, BulkOrder.REMOVE);
    private static final BulkEntry LEAVE = BulkEntry.leave();

    private TestVolume volume;
    private TestClient mount;
    private LocalVfs vfs;
    private PathFiles files;
    private long jail;

    @BeforeAll
    void mount() throws Exception {
        volume = TestVolume.create();
        mount = volume.mountWithData();
        vfs = mount.vfs;
        files = new PathFiles(vfs, ROOT);
        write(Vfs.ROOT_INO, file("outside", "x"), enter("jail"), symlink("up", ".."), enter("d"), file("f", "x"));
        jail = files.stat("jail").ino();
    }

    @AfterAll
    void unmount() throws Exception {
        assertThat(files.stat("outside").nlink()).isOne();
        mount.close();
        volume.close();
        assertThat(volume.check().problems()).isEmpty();
    }

    private List<Integer> write(long dir, BulkEntry... entries) throws FsException {
        return run(BulkOrder.WRITE, vfs, ROOT, dir, entries);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "/", "d/f", "../outside", "..\0", "d\0"})
    void entriesAndPlacesTakeOnlyStepsDown(String bad) throws Exception {
        for (Kind kind : Kind.values()) {
            BulkEntry entry = BulkEntry.of(
                    kind,
                    name(bad),
                    stat(Modes.S_IFDIR | 0777, 0, 0, 0),
                    List.of(),
                    MemorySegment.ofArray(name("d/f")));
            if (kind != Kind.LEAVE) {
                assertThat(write(jail, entry)).as("%s", kind).containsExactly(EINVAL);
                assertThat(run(BulkOrder.VERIFY, vfs, ROOT, jail, entry))
                        .as("%s", kind)
                        .containsExactly(EINVAL);
            }
        }
        for (BulkOrder order : WALKS) {
            assertFails(Errno.EINVAL, () -> resume(order, "d", bad));
            if (!bad.isEmpty()) {
                assertFails(Errno.EINVAL, () -> resume(order, bad));
                assertFails(Errno.EINVAL, () -> walk(order, vfs, ROOT, jail, bad, ANSWER_BYTES));
            }
        }
    }

    private void resume(BulkOrder order, String... names) throws FsException {
        WalkPlace place = new WalkPlace(List.of(names).stream()
                .map(text -> new WalkPlace.Step(name(text), 2, false))
                .toList());
        MemorySegment in = MemorySegment.ofArray(new byte[(int) place.bytes()]);
        place.write(in, 0);
        order.run(vfs, ROOT, jail, in, MemorySegment.ofArray(new byte[ANSWER_BYTES]));
    }

    @ParameterizedTest
    @ValueSource(strings = {"../outside", "d/../../outside", "/outside", "./d/f", "d//f", "d/", "d/.", "..", ""})
    void pathsOfLinksTakeOnlyStepsDown(String path) throws Exception {
        assertThat(write(jail, link("l", path))).containsExactly(EINVAL);
    }

    @Test
    void otherNamesWithDotsAreOrdinary() throws Exception {
        assertThat(write(jail, file("...", "x"), file("..a", "x"), link(".a", "...")))
                .containsOnly(Outcome.DONE);
    }

    @Test
    void symbolicLinksAreNotFollowed() throws Exception {
        int notDirectory = -Errno.ENOTDIR.number();
        assertThat(write(jail, enter("up"), file("made", "x"), LEAVE, link("l", "up/outside")))
                .containsExactly(notDirectory, Outcome.LEFT_OUT, Outcome.DONE, notDirectory);
        for (BulkOrder order : WALKS) {
            assertFails(Errno.ENOTDIR, () -> walk(order, vfs, ROOT, jail, "up", ANSWER_BYTES));
        }
    }

    @Test
    void mountPointsHideWhatIsUnderThem() throws Exception {
        write(Vfs.ROOT_INO, enter("box"), enter("a"), enter("m"), file("hidden", "x"), LEAVE, LEAVE, file("m", "x"));
        long box = files.stat("box").ino();
        CallerNames names = CallerNames.without(vfs, List.of("/box/a/m"));

        assertThat(outcomes(
                        names, box, enter("a"), enter("m"), LEAVE, LEAVE, link("l", "a/m/hidden"), file("m", "other")))
                .containsExactly(Outcome.DIRECTORY, EXDEV, Outcome.DONE, Outcome.DONE, EXDEV, Outcome.DONE);
        assertThat(seen(BulkOrder.SURVEY, names, box)).containsExactly("ENTER a", "LEAVE ", "FILE m");
        assertThat(seen(BulkOrder.READ, names, box)).containsExactly("ENTER a", "FAILED m", "LEAVE ", "FILE m");
        assertThat(seen(BulkOrder.REMOVE, names, box)).containsExactly("FAILED m");
        assertThat(files.stat("box/a/m/hidden").nlink()).isOne();
    }

    @Test
    void mountPointWhoseDirectoryHasMovedHidesItsNameEverywhere() throws Exception {
        CallerNames names = CallerNames.without(vfs, List.of("/moved/d"));
        assertThat(outcomes(names, jail, enter("d"))).containsExactly(EXDEV);
    }

    private List<Integer> outcomes(CallerNames names, long dir, BulkEntry... entries) throws FsException {
        MemorySegment out = MemorySegment.ofArray(new byte[entries.length * Outcome.BYTES]);
        BulkOrder.WRITE.run(vfs, ROOT, names, dir, batch(entries), out);
        return IntStream.range(0, entries.length)
                .mapToObj(i -> Le.i32(out, (long) i * Outcome.BYTES))
                .toList();
    }

    private List<String> seen(BulkOrder order, CallerNames names, long dir) throws FsException {
        MemorySegment out = MemorySegment.ofArray(new byte[ANSWER_BYTES]);
        order.run(vfs, ROOT, names, dir, BulkOrder.start(name("")), out);
        return WalkReply.read(out).entries().stream()
                .map(entry -> entry.kind() + " " + new String(entry.name(), StandardCharsets.UTF_8))
                .toList();
    }
}
