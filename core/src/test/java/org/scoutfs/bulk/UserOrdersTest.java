package org.scoutfs.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.fs.FsErrors.assertFails;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.IndexMark.Kind;
import org.scoutfs.format.Le;
import org.scoutfs.format.PinLimits;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** What users may ask of the archive, and for which files. */
class UserOrdersTest {
    private static final long TOP = Vfs.ROOT_INO;
    private static final int BLOCK = 4096;
    private static final long DAY = 24 * 3600;
    private static final Credentials ROOT = SimpleCredentials.root().withUmask(0);
    private static final Credentials ALICE = SimpleCredentials.user(1000, 1000, Set.of(), 0);
    private static final Credentials BOB = SimpleCredentials.user(1001, 1001, Set.of(), 0);
    private static final List<BulkOrder> ORDERS = List.of(
            BulkOrder.USER_FACTS,
            BulkOrder.REQUEST_STAGE,
            BulkOrder.REQUEST_RELEASE,
            BulkOrder.CANCEL,
            BulkOrder.PIN,
            BulkOrder.UNPIN);

    private Cluster cluster;
    private Cluster.Node node;
    private Vfs vfs;
    private long tomorrow;

    @BeforeEach
    void mount() throws Exception {
        cluster = new Cluster(1, 1);
        node = cluster.member(0);
        cluster.mountAll(List.of(node));
        vfs = node.vfs();
        tomorrow = node.host.clock().wallTime().seconds() + DAY;
    }

    @AfterEach
    void end() throws Exception {
        cluster.close();
    }

    private long file(long dir, String name, Credentials owner, int mode) throws FsException {
        Vfs.Created created = vfs.create(ROOT, dir, NameText.encode(name), mode, Modes.O_WRONLY);
        vfs.write(created.file(), 0, MemorySegment.ofArray(new byte[BLOCK]), false);
        vfs.release(created.file());
        long ino = created.attributes().ino();
        vfs.setattr(ROOT, ino, AttributeChanges.NONE.withOwner(owner.uid(), owner.gid()));
        return ino;
    }

    private long directory(String name, int mode) throws FsException {
        return vfs.mkdir(ROOT, TOP, NameText.encode(name), mode).ino();
    }

    private long offline(long ino) throws FsException {
        OpenFile file = vfs.open(ROOT, ino, Modes.O_WRONLY);
        vfs.archiveFiles().release(file, 0, BLOCK, vfs.getVersions(ino).dataVersion());
        vfs.release(file);
        return ino;
    }

    private void set(long ino, String name, String value) throws FsException {
        new AttributeChange(ino, name, value).apply(vfs, ROOT);
    }

    private FileFacts facts(long ino) throws FsException {
        return FileFacts.of(vfs, vfs.getattr(ino), false);
    }

    private long argument(BulkOrder order) {
        return order == BulkOrder.CANCEL ? Kind.STAGE.major() : tomorrow;
    }

    private List<String> run(BulkOrder order, Credentials who, String... paths) throws FsException {
        return outcomes(UserRequest.list(argument(order), List.of(paths)).run(order, vfs, who, TOP));
    }

    private static List<String> outcomes(UserAnswer answer) {
        List<String> outcomes = new ArrayList<>();
        for (BulkEntry entry : answer.entries()) {
            String name = NameText.decode(entry.name());
            if (entry.kind() == BulkEntry.Kind.FAILED) {
                assertThat(entry.data().byteSize()).isZero();
                assertThat(entry.stat()).isEqualTo(FileStat.NONE);
            }
            String outcome = entry.errno() == 0
                    ? entry.kind().name()
                    : Errno.of(entry.errno()).name();
            outcomes.add(name.isEmpty() ? outcome : name + " " + outcome);
        }
        return outcomes;
    }

    @Test
    void aShortAnswerHasTheRequestsAndTheirFailure() throws Exception {
        cluster.simulation.run(() -> {
            long ino = offline(file(TOP, "f", ALICE, 0644));
            set(ino, "scoutfs.hide.archive", "v=1 archived=77");
            UserRequest request = UserRequest.list(UserRequest.ONLY_REQUESTS, List.of("f"));
            String mark = new IndexMark(Kind.STAGE, ALICE.uid(), 77).name();
            FileFacts requested = UserAnswer.facts(request.run(BulkOrder.REQUEST_STAGE, vfs, ALICE, TOP)
                    .entries()
                    .getFirst());
            assertThat(requested.attributes()).containsOnlyKeys(mark);
            assertThat(requested.stat().offlineBlocks()).isOne();

            set(ino, FailureMark.NAME, FailureMark.LOST.value());
            FileFacts polled = UserAnswer.facts(
                    request.run(BulkOrder.USER_FACTS, vfs, ALICE, TOP).entries().getFirst());
            assertThat(polled.attributes()).containsOnlyKeys(mark, FailureMark.NAME);
        });
    }

    @Test
    void aRequestEndsOnlyWithTheContentsOfItsFile() throws Exception {
        cluster.simulation.run(() -> {
            long right = offline(file(TOP, "right", ALICE, 0644));
            long wrong = offline(file(TOP, "wrong", ALICE, 0644));
            run(BulkOrder.REQUEST_STAGE, ALICE, "right", "wrong");
            IndexMark mark = facts(right).marks(Kind.STAGE).getFirst();
            MemorySegment contents = MemorySegment.ofArray(new byte[BLOCK]);
            MemorySegment in = StagedFile.write(
                    List.of(
                            new StagedFile(wrong, facts(wrong).version() + 1, contents),
                            new StagedFile(right, facts(right).version(), contents)),
                    List.of(AttributeChange.remove(right, mark), AttributeChange.remove(wrong, mark)),
                    Arena.ofAuto());
            MemorySegment out = MemorySegment.ofArray(new byte[2 * Outcome.BYTES]);
            for (long bytes : new long[] {0, 7, 20, in.byteSize() - 1}) {
                assertFails(
                        Errno.EINVAL, () -> BulkOrder.STAGE_AND_MARK.run(vfs, ROOT, TOP, in.asSlice(0, bytes), out));
            }

            Attributes before = vfs.getattr(right);
            BulkOrder.STAGE_AND_MARK.run(vfs, ROOT, TOP, in, out);

            assertThat(List.of(Le.i32(out, 0), Le.i32(out, Outcome.BYTES)))
                    .containsExactly(Outcome.DIFFERENT, Outcome.DONE);
            assertThat(facts(right).stat().offlineBlocks()).isZero();
            assertThat(facts(right).marks(Kind.STAGE)).isEmpty();
            assertThat(FileFacts.of(vfs, before, false)).isEqualTo(facts(right));
            assertThat(facts(wrong).marks(Kind.STAGE)).containsExactly(mark);
        });
    }

    @Test
    void ordersReachOnlyFilesThatTheCallerOwnsOrMayRead() throws Exception {
        cluster.simulation.run(() -> {
            long secret = offline(file(TOP, "secret", BOB, 0622));
            file(TOP, "own", ALICE, 0);
            file(directory("closed", 0744), "f", ALICE, 0666);
            file(directory("unlisted", 0711), "f", BOB, 0666);
            vfs.symlink(ROOT, TOP, NameText.encode("link"), NameText.encode("unlisted"));

            for (BulkOrder order : ORDERS) {
                assertThat(run(order, ALICE, "secret", "own", "closed/f", "closed/missing", "unlisted/f", "unlisted"))
                        .as("%s", order)
                        .containsExactly("EACCES", "FILE", "EACCES", "EACCES", "FILE", "EISDIR");
                assertThat(run(order, ALICE, "link", "link/f", "unlisted/../own", "/own", "own/"))
                        .as("%s", order)
                        .containsExactly("ELOOP", "ENOTDIR", "EINVAL", "EINVAL", "ENOTDIR");
                assertThat(outcomes(UserRequest.tree(argument(order)).run(order, vfs, ALICE, TOP)))
                        .as("%s", order)
                        .containsExactly(
                                "secret EACCES",
                                "own FILE",
                                "closed ENTER",
                                "EACCES",
                                "LEAVE",
                                "unlisted ENTER",
                                "EACCES",
                                "LEAVE");
                assertThat(outcomes(
                                UserRequest.list(argument(order), List.of("")).run(order, vfs, ALICE, secret)))
                        .containsExactly("EACCES");
            }
            assertThat(facts(secret).attributes()).isEmpty();
        });
    }

    @Test
    void eachPathOfAListIsFoundInItsOwnDirectory() throws Exception {
        cluster.simulation.run(() -> {
            long open = directory("open", 0777);
            long inner = file(open, "f", ALICE, 0666);
            long outer = file(TOP, "f", ALICE, 0666);
            file(directory("closed", 0700), "f", ALICE, 0666);
            List<String> paths = List.of(
                    "open/f", "open/f", "closed/f", "closed/f", "f", "open/f", "gone/f", "open/f", "open/f/f", "f");

            UserAnswer answer = UserRequest.list(0, paths).run(BulkOrder.USER_FACTS, vfs, ALICE, TOP);

            assertThat(answer.entries())
                    .map(entry -> entry.errno() == 0 ? UserAnswer.facts(entry).ino() : 0)
                    .containsExactly(inner, inner, 0L, 0L, outer, inner, 0L, inner, 0L, outer);
        });
    }

    @Test
    void namesUnderAMountPointAreNotReached() throws Exception {
        cluster.simulation.run(() -> {
            file(directory("covered", 0777), "f", ALICE, 0666);
            MemorySegment in = MemorySegment.ofArray(
                    UserRequest.list(0, List.of("covered/f")).encode());
            MemorySegment out = MemorySegment.ofArray(new byte[1 << 20]);

            BulkOrder.USER_FACTS.run(vfs, ALICE, CallerNames.without(vfs, List.of("/covered")), TOP, in, out);

            assertThat(outcomes(UserAnswer.read(out))).containsExactly("EXDEV");
        });
    }

    @Test
    void aStageRequestIsInTheIndexOnReturnAndReplacesFailureAndRelease() throws Exception {
        cluster.simulation.run(() -> {
            long ino = offline(file(TOP, "f", BOB, 0644));
            long online = file(TOP, "online", BOB, 0644);
            set(ino, "scoutfs.hide.archive", "v=1 size=4096 archived=1234 sha256=00");
            set(ino, FailureMark.NAME, FailureMark.LOST.value());
            set(ino, new IndexMark(Kind.RELEASE, 1001, 0).name(), "");
            run(BulkOrder.REQUEST_RELEASE, BOB, "online");

            run(BulkOrder.REQUEST_STAGE, ALICE, "f", "f", "online");

            IndexMark request = new IndexMark(Kind.STAGE, 1000, 1234);
            int major = Kind.STAGE.major();
            assertThat(vfs.archiveQueries()
                            .xattrIndex(ROOT, new XattrIndexEntry(major, 0, 0), new XattrIndexEntry(major, -1, -1), 9))
                    .containsExactly(new XattrIndexEntry(major, request.minor(), ino));
            assertThat(facts(ino).attributes()).containsOnlyKeys("scoutfs.hide.archive", request.name());
            assertThat(facts(online).attributes()).containsOnlyKeys(new IndexMark(Kind.RELEASE, 1001, 0).name());
        });
    }

    @Test
    void aReleaseNeedsOwnershipOrWritePermissionAndNoPin() throws Exception {
        cluster.simulation.run(() -> {
            file(TOP, "readable", BOB, 0644);
            file(TOP, "writable", BOB, 0666);
            file(TOP, "own", ALICE, 0400);
            file(TOP, "pinned", ALICE, 0644);
            run(BulkOrder.PIN, BOB, "pinned");

            assertThat(run(BulkOrder.REQUEST_RELEASE, ALICE, "readable", "writable", "own", "pinned"))
                    .containsExactly("EACCES", "FILE", "FILE", "EBUSY");
        });
    }

    @Test
    void onlyTheAdministratorRemovesRequestsAndPinsOfOthers() throws Exception {
        cluster.simulation.run(() -> {
            long ino = offline(file(TOP, "f", ALICE, 0644));
            Credentials rootOfContainer = SimpleCredentials.user(0, 0, Set.of(), 0);
            run(BulkOrder.PIN, ALICE, "f");
            run(BulkOrder.PIN, BOB, "f");

            for (Credentials who : List.of(ALICE, rootOfContainer)) {
                run(BulkOrder.CANCEL, who, "f");
                run(BulkOrder.UNPIN, who, "f");
            }
            assertThat(facts(ino).attributes())
                    .containsOnlyKeys(
                            new IndexMark(Kind.STAGE, 1001, 0).name(),
                            new IndexMark(Kind.PIN, tomorrow, 1001).name(),
                            PinLimits.totalMark(1001));

            run(BulkOrder.CANCEL, ROOT, "f");
            run(BulkOrder.UNPIN, ROOT, "f");
            assertThat(facts(ino).attributes()).isEmpty();
        });
    }

    @Test
    void pinsStayWithinTheLimitsOfEachUser() throws Exception {
        cluster.simulation.run(() -> {
            set(TOP, PinLimits.RULES, new PinLimits(2 * BLOCK, DAY).text());
            long a = file(TOP, "a", BOB, 0644);
            for (String name : List.of("b", "c", "d")) {
                file(TOP, name, BOB, 0644);
            }
            run(BulkOrder.PIN, ALICE, "a");

            UserAnswer answer =
                    UserRequest.list(tomorrow - 1, List.of("a", "b", "c", "d")).run(BulkOrder.PIN, vfs, ALICE, TOP);

            assertThat(outcomes(answer)).containsExactly("FILE", "FILE", "EDQUOT");
            assertThat(answer.pinnedBytes()).isEqualTo(2 * BLOCK);
            assertThat(answer.limits()).isEqualTo(new PinLimits(2 * BLOCK, DAY));
            assertThat(facts(a).marks(Kind.PIN)).containsExactly(new IndexMark(Kind.PIN, tomorrow - 1, 1000));
            assertThat(run(BulkOrder.PIN, BOB, "c", "d")).containsOnly("FILE");
            run(BulkOrder.UNPIN, ALICE, "a");
            assertThat(run(BulkOrder.PIN, ALICE, "c", "d")).containsExactly("FILE", "EDQUOT");

            tomorrow += DAY;
            assertThat(run(BulkOrder.PIN, ALICE, "c")).containsExactly("ERANGE");
            assertThat(run(BulkOrder.PIN, ROOT, "a", "b", "c", "d")).containsOnly("FILE");
        });
    }

    @Test
    void pinsOnTwoHostsAtOnceStayWithinTheLimit() throws Exception {
        List<Long> inos = new ArrayList<>();
        cluster.simulation.run(() -> {
            set(TOP, PinLimits.RULES, new PinLimits(BLOCK, DAY).text());
            for (int i = 0; i < 4; i++) {
                inos.add(file(directory("d" + i, 0755), "f", ALICE, 0644));
            }
        });
        Cluster.Node other = cluster.client();
        cluster.mountAll(List.of(other));
        List<Errno> refusals = new ArrayList<>();

        cluster.together(
                IntStream.range(0, 4)
                        .<Callable<?>>mapToObj(i -> () -> {
                            try {
                                return UserRequest.list(tomorrow, List.of("d" + i + "/f"))
                                        .run(BulkOrder.PIN, i % 2 == 0 ? vfs : other.vfs(), ALICE, TOP);
                            } catch (FsException e) {
                                return refusals.add(e.errno());
                            }
                        })
                        .toList(),
                600);

        assertThat(refusals).containsOnly(Errno.EAGAIN);
        cluster.simulation.run(() -> {
            int pinned = 0;
            for (long ino : inos) {
                pinned += facts(ino).marks(Kind.PIN).size();
            }
            assertThat(pinned).isLessThanOrEqualTo(1);
        });
    }

    @Test
    void batchesGoOnWhereTheAnswerWasFull() throws Exception {
        cluster.simulation.run(() -> {
            long dir = directory("d", 0755);
            List<Long> inos = new ArrayList<>();
            List<String> names = IntStream.range(0, 40).mapToObj(i -> "f" + i).toList();
            for (String name : names) {
                inos.add(file(dir, name, ALICE, 0644));
            }
            for (UserRequest first : List.of(UserRequest.tree(0), UserRequest.list(0, names))) {
                List<Long> seen = new ArrayList<>();
                for (UserRequest request = first; !request.isEmpty(); ) {
                    MemorySegment out = MemorySegment.ofArray(new byte[BLOCK]);
                    BulkOrder.REQUEST_RELEASE.run(vfs, ALICE, dir, MemorySegment.ofArray(request.encode()), out);
                    UserAnswer answer = UserAnswer.read(out);
                    assertThat(answer.entries()).hasSizeBetween(1, names.size() - 1);
                    answer.entries()
                            .forEach(entry -> seen.add(UserAnswer.facts(entry).ino()));
                    request = request.after(answer);
                }
                assertThat(seen).isEqualTo(inos);
            }
        });
    }

    @Test
    void aMountThatIsShownReadOnlyTakesNoRequests() throws Exception {
        cluster.simulation.run(() -> {
            offline(file(TOP, "f", ALICE, 0644));
            vfs.setShownReadOnly(() -> true);

            assertThat(run(BulkOrder.USER_FACTS, ALICE, "f")).containsExactly("FILE");
            assertThatThrownBy(() -> run(BulkOrder.REQUEST_STAGE, ALICE, "f"))
                    .isInstanceOfSatisfying(
                            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EROFS));
        });
    }
}
