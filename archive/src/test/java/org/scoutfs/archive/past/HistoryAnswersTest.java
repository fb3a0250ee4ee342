package org.scoutfs.archive.past;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AdjustableClock;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.catalog.StateObjects;
import org.scoutfs.archive.catalog.TestCatalogs;
import org.scoutfs.archive.past.HistoryQuestions.DeletedPage;
import org.scoutfs.archive.past.HistoryQuestions.Found;
import org.scoutfs.archive.past.HistoryQuestions.Page;
import org.scoutfs.archive.past.HistoryQuestions.Piece;
import org.scoutfs.archive.past.ListedFile.Condition;
import org.scoutfs.archive.past.ListedFile.Step;
import org.scoutfs.archive.past.WrittenStates.Node;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Answerer;
import org.scoutfs.archive.volume.Answerer.Refusal;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.ioctl.Asker.MountPoint;
import org.scoutfs.libc.NameText;

/** What several users learn of written states. They ask on /home, which all may list. */
class HistoryAnswersTest {
    private static final int ALICE = 100;
    private static final int BOB = 101;
    private static final int STAFF = 50;

    @TempDir
    private Path dir;

    private final Host host = Host.system();
    private WrittenStates states;
    private ArchiveStore store;
    private List<Answerer> answerers;
    private boolean follows = true;
    private Node home;
    private final Set<Long> present = new HashSet<>();

    @BeforeEach
    void makeStore() throws IOException {
        states = new WrittenStates(dir.resolve("store"));
        store = states.stores.getFirst();
        answerers = new HistoryAnswers(
                        StoreSet.of(states.stores, host),
                        (_, catalog) -> follows ? lastHistory(catalog) : List.of(),
                        (_, _) -> present,
                        host.clock())
                .answerers();
        home = states.mkdir("/home");
    }

    private static List<CatalogState> lastHistory(Catalog catalog) throws IOException {
        List<List<CatalogState>> histories = catalog.histories();
        return histories.isEmpty() ? List.of() : histories.getLast();
    }

    @AfterEach
    void close() {
        host.close();
    }

    private Asker user(int uid, MountPoint... points) {
        return new Asker(uid, uid, Set.of(), false, home.ino, List.of(1L), Set.of(), List.of(points));
    }

    private Asker administrator() {
        return new Asker(0, 0, Set.of(), true, home.ino, List.of(1L), Set.of(), List.of());
    }

    private HistoryQuestions as(Asker asker) {
        return new HistoryQuestions((kind, question) -> answerers.stream()
                .filter(answerer -> answerer.kind().equals(kind))
                .findFirst()
                .orElseThrow()
                .answer(asker, question));
    }

    private static List<byte[]> names(String path) {
        return Arrays.stream(path.split("/", -1))
                .filter(name -> !name.isEmpty())
                .map(NameText::encode)
                .toList();
    }

    private Node file(String path, int uid, String text) throws IOException {
        Node node = states.create("/home/" + path, text);
        node.item.setUid(uid);
        node.archive(store);
        return node;
    }

    private Node directory(String path, int uid, int mode) {
        Node node = states.mkdir("/home/" + path);
        node.item.setUid(uid);
        node.item.setMode(Modes.S_IFDIR | mode);
        return node;
    }

    private static void change(Node node, Consumer<InodeItem> change) {
        change.accept(node.item);
        node.item.setVersion(node.item.version() + 1);
    }

    private List<String> log(Asker asker, String path) throws FsException, IOException {
        List<String> lines = new ArrayList<>();
        as(asker)
                .log(
                        names(path),
                        moment -> lines.add(
                                (moment.state().unixSeconds() - WrittenStates.TIME) / 60 + " " + moment.change()
                                        + (moment.name().length == 0 ? "" : " " + NameText.decode(moment.name()))));
        return lines;
    }

    private Found find(Asker asker, String path) throws FsException, IOException {
        return as(asker).find(names(path), Long.MAX_VALUE);
    }

    private static List<Step> steps(Found found) {
        return found.way().stream()
                .map(ListedFile::step)
                .filter(step -> step.name().length > 0)
                .toList();
    }

    private String contents(Asker asker, String path) throws FsException, IOException {
        Found found = find(asker, path);
        return new String(as(asker).read(found.state(), steps(found), 0).bytes(), UTF_8);
    }

    /** With the state and positions that an administrator finds, as a user could guess them. */
    private List<String> list(Asker asker, String path) throws FsException, IOException {
        Found found = find(administrator(), path);
        List<String> names = new ArrayList<>();
        for (long at = 0; at != -1; ) {
            Page page = as(asker).list(found.state(), steps(found), at, true);
            page.files().forEach(file -> names.add(NameText.decode(file.step().name())));
            at = page.next();
        }
        return names;
    }

    /** Returns the path and the last minute of each file. Pages of one entry have to give the same. */
    private List<String> deleted(Asker asker, String path) throws FsException, IOException {
        DeletedPage whole = as(asker).deleted(names(path), 0, List.of());
        assertThat(whole.next()).isEmpty();
        Catalog catalog = WrittenStates.catalog(store);
        List<DeletedFile> paged = new ArrayList<>();
        List<Long> from = List.of();
        do {
            StateRow row = new StateRow(catalog, lastHistory(catalog));
            DeletedPage page = new DeletedSearch(
                            row, asker, names(path), 0, (_, _) -> present, new DeletedSearch.Limits(1, 1, 1))
                    .page(from);
            assertThat(page.files()).hasSizeLessThanOrEqualTo(1);
            paged.addAll(page.files());
            from = page.next();
        } while (!from.isEmpty());
        assertThat(lines(paged)).isEqualTo(lines(whole.files()));
        return lines(paged);
    }

    private static List<String> lines(List<DeletedFile> files) {
        return files.stream()
                .map(file -> file.names().stream().map(NameText::decode).collect(Collectors.joining("/")) + " "
                        + (file.state().unixSeconds() - WrittenStates.TIME) / 60)
                .toList();
    }

    private static void isMissing(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(Refusal.class)
                .hasMessage(OpenState.notFound().getMessage());
    }

    /** Each kind of question gets what it gets for a name that never existed. */
    private void isHidden(Asker asker, String path) throws FsException, IOException {
        Found real = find(administrator(), path);
        assertThat(log(asker, path)).isEmpty();
        isMissing(() -> as(asker).findListed(names(path), real.state().unixSeconds()));
        isMissing(() -> find(asker, path));
        isMissing(() -> as(asker).read(real.state(), steps(real), 0));
        isMissing(() -> as(asker).list(real.state(), steps(real), 0, true));
        assertThat(deleted(asker, path)).isEmpty();
        assertThat(deleted(asker, "")).noneMatch(line -> line.startsWith(path + " "));
    }

    @Test
    void aReadWaitsAMinuteForTheStoreOfItsState() throws Exception {
        file("a", ALICE, "first");
        states.publish();
        Found found = find(user(ALICE), "a");
        WrittenStates other = new WrittenStates(dir.resolve("unused"), dir.resolve("other"));
        other.publish();
        AdjustableClock clock = new AdjustableClock();
        WrittenStates gone = new WrittenStates(dir.resolve("unused2"), dir.resolve("unused3"), dir.resolve("gone"));
        HistoryAnswers.OwnStates outage = (asked, catalog) -> {
            if (asked.id() == store.id() && !follows
                    || asked.id() == gone.stores.getLast().id()) {
                throw new IOException("no answer");
            }
            return lastHistory(catalog);
        };
        StoreSet all = StoreSet.of(List.of(store, other.stores.getLast(), gone.stores.getLast()), host);
        answerers = new HistoryAnswers(all, outage, (_, _) -> present, clock).answerers();
        ThrowingCallable read = () -> as(user(ALICE)).read(found.state(), steps(found), 0);
        // Another store has been away for long.
        find(user(ALICE), "a");
        clock.pass(3600);

        follows = false;
        assertThatThrownBy(read)
                .isInstanceOfSatisfying(
                        Refusal.class, e -> assertThat(e.errno()).isEqualTo(Errno.EAGAIN));
        clock.pass(60);
        assertThatThrownBy(read)
                .hasMessageContaining("in no store that answers")
                .isInstanceOfSatisfying(
                        Refusal.class, e -> assertThat(e.errno()).isEqualTo(Errno.ESTALE));
        follows = true;

        assertThat(as(user(ALICE)).read(found.state(), steps(found), 0).bytes())
                .asString(UTF_8)
                .isEqualTo("first");
    }

    @Test
    void onlyTheOwnerAndAnAdministratorGetAFile() throws Exception {
        states.publish();
        file("f", ALICE, "hers");
        states.publish();
        states.remove("/home/f");
        states.publish();

        assertThat(log(user(ALICE), "f")).containsExactly("1 THERE", "2 REMOVED");
        assertThat(contents(user(ALICE), "f")).isEqualTo("hers");
        assertThat(contents(administrator(), "f")).isEqualTo("hers");
        isHidden(user(BOB), "f");
        isHidden(user(0), "f");
        isMissing(() -> find(user(BOB), "never"));
    }

    @Test
    void aListingTakesTheStateOfItsTimeAndHidesWhatAFindHides() throws Exception {
        states.create("/home/f", "not archived").item.setUid(ALICE);
        states.publish();
        states.remove("/home/f");
        states.publish();

        assertThat(as(user(ALICE))
                        .findListed(names("f"), WrittenStates.TIME)
                        .way()
                        .getLast()
                        .stored())
                .isEqualTo(PathHistory.Stored.NOT);
        isMissing(() -> as(user(ALICE)).findListed(names("f"), Long.MAX_VALUE));
        isMissing(() -> as(user(BOB)).findListed(names("f"), WrittenStates.TIME));
    }

    @Test
    void eachStateCountsWithItsOwnOwner() throws Exception {
        Node file = file("f", BOB, "his secret");
        CatalogState his = states.publish();
        change(file.write("for her"), item -> item.setUid(ALICE));
        CatalogState unarchived = states.publish();
        List<Step> steps = steps(find(user(BOB), "f"));

        assertThat(log(user(ALICE), "f")).containsExactly("1 THERE");
        assertThat(log(user(BOB), "f")).containsExactly("0 THERE", "1 REMOVED");
        assertThatThrownBy(() -> find(user(ALICE), "f")).hasMessageContaining("not archived yet");
        isMissing(() -> as(user(ALICE)).read(his, steps, 0));
        isMissing(() -> as(user(ALICE)).read(unarchived, steps, 0));
        assertThat(as(user(ALICE)).list(unarchived, List.of(), 0, true).files())
                .singleElement()
                .satisfies(listed -> {
                    assertThat(listed.condition()).isEqualTo(Condition.NOT_ARCHIVED);
                    assertThat(listed.contents()).isEmpty();
                });
    }

    @Test
    void aDirectoryOnTheWayMustHaveLetThemSearch() throws Exception {
        Node closed = directory("d", BOB, 0750);
        closed.item.setGid(STAFF);
        file("d/f", ALICE, "old");
        states.publish();
        isHidden(user(ALICE), "d/f");
        Asker member = new Asker(ALICE, ALICE, Set.of(STAFF), false, home.ino, List.of(1L), Set.of(), List.of());
        assertThat(contents(member, "d/f")).isEqualTo("old");
        isHidden(user(ALICE), "d/f");

        change(closed, item -> item.setMode(Modes.S_IFDIR | 0711));
        states.publish();
        assertThat(log(user(ALICE), "d/f")).containsExactly("1 THERE");
        isMissing(() -> list(user(ALICE), "d"));
        assertThat(deleted(user(ALICE), "d")).isEmpty();
        assertThat(deleted(user(ALICE), "d/f")).containsExactly(" 1");
    }

    @Test
    void theAskersDirectoryMustHaveLetThemSearchToo() throws Exception {
        change(home, item -> item.setMode(Modes.S_IFDIR | 0700));
        file("f", ALICE, "x");
        states.publish();
        isHidden(user(ALICE), "f");
    }

    @Test
    void aParentThatWasOpenedLaterHidesThePastBelowIt() throws Exception {
        change(home, item -> item.setMode(Modes.S_IFDIR | 0700));
        Node open = directory("open", BOB, 0755);
        directory("open/plans", BOB, 0755);
        file("open/f", ALICE, "hers");
        CatalogState closed = states.publish();
        states.remove("/home/open/plans");
        states.remove("/home/open/f");
        change(home, item -> item.setMode(Modes.S_IFDIR | 0755));
        states.publish();

        List<Long> parents = List.of(1L, home.ino);
        Asker contained = new Asker(ALICE, ALICE, Set.of(), false, open.ino, parents, Set.of(home.ino), List.of());
        assertThat(contents(contained, "f")).isEqualTo("hers");
        List<Step> steps = steps(find(contained, "f"));
        Asker walked = new Asker(ALICE, ALICE, Set.of(), false, open.ino, parents, Set.of(), List.of());
        assertThat(log(walked, "f")).isEmpty();
        isMissing(() -> find(walked, "f"));
        isMissing(() -> as(walked).list(closed, List.of(), 0, true));
        isMissing(() -> as(walked).read(closed, steps, 0));
        assertThat(deleted(contained, "")).containsExactly("f 0");
        assertThat(deleted(walked, "")).isEmpty();
    }

    /** The permissions of one named user; all bytes are ASCII. */
    private static String acl(int uid, int permissions, int others) {
        return "\2\0\0\0" + "\1\0\7\0\0\0\0\0" + "\2\0" + (char) permissions + "\0" + (char) uid + "\0\0\0"
                + "\4\0\0\0\0\0\0\0" + "\20\0\5\0\0\0\0\0" + "\40\0" + (char) others + "\0\0\0\0\0";
    }

    @Test
    void aclsOfTheStateAllowAndForbid() throws Exception {
        directory("allows", 0, 0750).xattrs.put("system.posix_acl_access", acl(ALICE, 5, 0));
        directory("forbids", 0, 0755).xattrs.put("system.posix_acl_access", acl(ALICE, 0, 5));
        for (String name : List.of("allows", "forbids")) {
            file(name + "/a", ALICE, "a");
            file(name + "/b", BOB, "b");
        }
        states.publish();

        assertThat(list(user(ALICE), "allows")).containsExactly("a");
        assertThat(list(user(BOB), "forbids")).containsExactly("b");
        isHidden(user(BOB), "allows/b");
        isHidden(user(ALICE), "forbids/a");
    }

    @Test
    void aDirectoryThatWasMovedShowsNothingOfItsPastElsewhere() throws Exception {
        Node moved = states.mkdir("/outside");
        Node file = states.create("/outside/f", "before");
        file.item.setUid(ALICE);
        file.archive(store);
        CatalogState outside = states.publish();
        Asker before = new Asker(ALICE, ALICE, Set.of(), false, moved.ino, List.of(1L), Set.of(), List.of());
        List<Step> steps = steps(find(before, "f"));
        states.remove("/outside/f");
        states.link("/home/in", states.remove("/outside"));
        states.publish();

        Asker inside = new Asker(ALICE, ALICE, Set.of(), false, moved.ino, List.of(1L, home.ino), Set.of(), List.of());
        assertThat(log(inside, "f")).isEmpty();
        isMissing(() -> find(inside, "f"));
        isMissing(() -> find(user(ALICE), "in/f"));
        assertThat(as(before).read(outside, steps, 0).bytes()).isNotEmpty();
        isMissing(() -> as(inside).read(outside, steps, 0));
        isMissing(() -> as(inside).list(outside, List.of(), 0, true));
        assertThat(deleted(inside, "")).isEmpty();
        assertThat(deleted(user(ALICE), "")).isEmpty();
    }

    @Test
    void aDirectoryThatWasOnlyRenamedKeepsItsPast() throws Exception {
        file("f", ALICE, "x");
        states.publish();
        states.remove("/home/f");
        states.link("/people", states.remove("/home"));
        states.publish();
        assertThat(contents(user(ALICE), "f")).isEqualTo("x");
    }

    @Test
    void noNameLeadsUpOrThroughALink() throws Exception {
        states.create("/top", "x").item.setUid(ALICE);
        // with entries, as only a damaged catalog could have them
        Node link = directory("link", ALICE, 0777);
        file("link/f", ALICE, "x");
        states.publish();
        change(link, item -> item.setMode(Modes.S_IFLNK | 0777));
        states.publish();

        assertThat(log(user(ALICE), "link/f")).containsExactly("0 THERE", "1 REMOVED");
        assertThat(log(user(ALICE), "../top")).isEmpty();
        assertThatThrownBy(() -> list(user(ALICE), "link")).isInstanceOf(Refusal.class);
    }

    @Test
    void whatAMountCoversIsNotEnteredUnderAnyNameOrNumber() throws Exception {
        Node covered = directory("d", ALICE, 0755);
        file("d/f", ALICE, "x");
        file("other", ALICE, "y");
        states.publish();

        for (MountPoint point : List.of(
                new MountPoint(home.ino, "d", 7, ""),
                new MountPoint(0, "d", 0, ""),
                new MountPoint(7, "renamed", covered.ino, ""),
                new MountPoint(7, "d", 8, "d"))) {
            isHidden(user(ALICE, point), "d/f");
            assertThat(list(user(ALICE, point), "")).containsExactly("other");
        }
        assertThat(list(user(ALICE, new MountPoint(7, "d", 8, "sub/d")), "")).containsExactly("d", "other");
    }

    @Test
    void aNewNameIsShownOnlyWhereTheyCouldListIt() throws Exception {
        directory("blind", 0, 0733);
        for (String name : List.of("a", "blind/a", "given", "hidden")) {
            file(name, ALICE, "x");
        }
        states.publish();
        for (String name : List.of("a", "blind/a", "given", "hidden")) {
            Node node = states.link("/home/" + name + "2", states.remove("/home/" + name));
            node.item.setUid(name.equals("given") ? BOB : ALICE);
        }
        states.publish();

        assertThat(log(user(ALICE), "a")).endsWith("1 RENAMED a2");
        assertThat(log(user(ALICE), "blind/a")).endsWith("1 RENAMED");
        assertThat(log(user(ALICE), "given")).endsWith("1 REMOVED");
        assertThat(log(user(ALICE, new MountPoint(home.ino, "hidden2", 0, "")), "hidden"))
                .endsWith("1 RENAMED");
    }

    @Test
    void numbersOfAnEarlierHistoryMeanNothing() throws Exception {
        file("f", ALICE, "x");
        states.publish();
        Found found = find(user(ALICE), "f");
        assertThat(as(user(ALICE)).historyBegin()).isZero();
        follows = false;
        assertThatThrownBy(() -> find(user(ALICE), "f")).hasMessageContaining("no catalog");
        follows = true;
        states.goBack();
        assertThat(states.mkdir("/home").ino).isEqualTo(home.ino);
        states.publish();

        isMissing(() -> find(user(ALICE), "f"));
        assertThat(deleted(user(ALICE), "")).isEmpty();
        assertThat(as(user(BOB)).historyBegin()).isEqualTo(WrittenStates.TIME + 60);
        assertThatThrownBy(() -> as(user(ALICE)).read(found.state(), steps(found), 0))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void whatAUserCannotMakeDoesNotComeBack() throws Exception {
        Node file = file("f", ALICE, "x");
        file.item.setGid(STAFF);
        file.item.setMode(Modes.S_IFREG | 06755);
        for (String name : List.of("user.a", "trusted.a", "security.capability", "scoutfs.hide.a")) {
            file.xattrs.put(name, "1");
        }
        file("device", ALICE, "").item.setMode(Modes.S_IFBLK | 0600);
        directory("private", BOB, 0700);
        states.publish();

        CatalogInode got = find(user(ALICE), "f").way().getLast().inode();
        assertThat(got.xattrs()).map(xattr -> NameText.decode(xattr.name())).containsExactly("user.a");
        assertThat(got.item().mode()).isEqualTo(Modes.S_IFREG | 04755);
        assertThat(got.item().gid()).isEqualTo(ListedFile.ANY_ID);
        assertThat(list(user(ALICE), "")).containsExactly("f");
        isMissing(() -> find(user(ALICE), "device"));
    }

    @Test
    void findsTheLastStateWithContentsUpToATime() throws Exception {
        for (int minute = 0; minute < 20; minute++) {
            switch (minute) {
                case 2 -> file("f", ALICE, "first");
                case 7 -> file("f", ALICE, "second");
                case 12 -> states.create("/home/f", "never archived").item.setUid(ALICE);
                case 5, 15 -> states.remove("/home/f");
                default -> {}
            }
            states.publish();
        }
        for (int minute = 2; minute < 20; minute++) {
            Found found = as(user(ALICE)).find(names("f"), WrittenStates.TIME + 60L * minute);
            assertThat((found.state().unixSeconds() - WrittenStates.TIME) / 60)
                    .isEqualTo(minute < 7 ? Math.min(minute, 4) : Math.min(minute, 11));
        }
        isMissing(() -> as(user(ALICE)).find(names("f"), WrittenStates.TIME + 60));
    }

    @Test
    void onlyAGivenSumOfThePresentContentsComesBack() throws Exception {
        String sum = "a".repeat(64);
        for (String word : List.of("sha256", "earlier")) {
            Node file = file(word, ALICE, "x");
            file.xattrs.put("user.checksum.sha256", sum);
            file.xattrs.merge(store.recordName(), " " + word + "=" + sum, String::concat);
        }
        CatalogState state = states.publish();

        assertThat(find(user(ALICE), "sha256").way().getLast().inode().xattrs()).hasSize(1);
        assertThat(find(user(ALICE), "earlier").way().getLast().inode().xattrs())
                .isEmpty();
        assertThat(as(user(ALICE)).list(state, List.of(), 0, true).files())
                .map(file -> file.inode().xattrs().size())
                .containsExactly(1, 0);
    }

    @Test
    void deletedFilesAreListedWithTheLastStateThatHasThem() throws Exception {
        present.add(file("stays", ALICE, "x").ino);
        for (int minute = 0; minute < 9; minute++) {
            switch (minute) {
                case 1 -> {
                    directory("d", ALICE, 0755);
                    file("d/early", ALICE, "x");
                    file("his", BOB, "x");
                    present.add(file("moved", ALICE, "x").ino);
                }
                case 2, 3 -> file("saved", ALICE, "version " + minute);
                case 4 -> {
                    states.remove("/home/d/early");
                    file("d/late", ALICE, "x");
                    states.link("/elsewhere", states.remove("/home/moved"));
                }
                case 6 -> List.of("saved", "his", "d/late", "d").forEach(name -> states.remove("/home/" + name));
                case 7 -> {
                    present.add(directory("d", ALICE, 0755).ino);
                    states.create("/home/d/just", "not archived").item.setUid(ALICE);
                }
                default -> {}
            }
            states.publish();
        }

        assertThat(deleted(user(ALICE), "")).containsExactly("d 5", "d/early 3", "d/late 5", "saved 5", "d/just 8");
        assertThat(deleted(user(ALICE), "d")).containsExactly(" 5", "early 3", "late 5", "just 8");
        assertThat(deleted(user(BOB), "")).containsExactly("his 5");
        long presentDirectory = find(user(ALICE), "d").way().getLast().ino();
        assertThat(lines(as(user(ALICE))
                        .deleted(names("d"), presentDirectory, List.of())
                        .files()))
                .containsExactly(" 5", "early 3", "late 5");
        assertThat(as(user(ALICE)).deleted(names("d"), 0, List.of()).files())
                .map(DeletedFile::stored)
                .endsWith(PathHistory.Stored.ARCHIVED, PathHistory.Stored.NOT);
    }

    @Test
    void deletedFilesOfATimeWhenTheirDirectoryWasClosedAreNotListed() throws Exception {
        Node directory = directory("d", BOB, 0711);
        directory("d/sub", BOB, 0755);
        file("d/sub/early", ALICE, "x");
        file("d/sub/late", ALICE, "x");
        states.publish();
        states.remove("/home/d/sub/early");
        change(directory, item -> item.setMode(Modes.S_IFDIR | 0755));
        states.publish();

        assertThat(deleted(user(ALICE), "")).containsExactly("d/sub/late 1");
        assertThat(deleted(user(ALICE), "d/sub")).containsExactly("early 0", "late 1");
    }

    @Test
    void aLongLogComesInPages() throws Exception {
        Node file = file("f", ALICE, "x");
        for (int i = 0; i < 7; i++) {
            file.write("x".repeat(i));
            states.publish();
        }
        Catalog catalog = WrittenStates.catalog(store);
        PathHistory history = new PathHistory(catalog, new AskedPath(user(ALICE), names("f")), ContentsChoice::stored);
        List<Long> sizes = new ArrayList<>();
        for (long after = -1; ; ) {
            List<PathHistory.Moment> page = history.page(List.of(lastHistory(catalog)), after, 3);
            assertThat(page).hasSizeLessThanOrEqualTo(3);
            page.forEach(moment -> sizes.add(moment.inode().item().size()));
            if (page.isEmpty()) {
                break;
            }
            after = page.getLast().state().seq();
        }
        assertThat(sizes).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L);
    }

    @Test
    void largeFilesAndAttributesGiveAnswersOfBoundedSize() throws Exception {
        byte[] bytes = new byte[ArchiveStore.PART_BYTES + 5];
        new Random(1).nextBytes(bytes);
        file("large", ALICE, "").write(bytes).archive(store);
        file("laden", ALICE, "").xattrs.put("user.a", "x".repeat(Answerer.MAX_ANSWER_BYTES));
        states.publish();

        Found found = find(user(ALICE), "large");
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        while (read.size() < bytes.length) {
            Piece piece = as(user(ALICE)).read(found.state(), steps(found), read.size());
            assertThat(piece.bytes().length).isBetween(1, Answerer.MAX_ANSWER_BYTES - 100);
            read.write(piece.bytes());
        }
        assertThat(read.toByteArray()).isEqualTo(bytes);
        assertThat(find(user(ALICE), "laden").way().getLast().condition()).isEqualTo(Condition.TOO_MANY_ATTRIBUTES);
    }

    @Test
    void aQuestionThatIsCutOffOrClaimsMuchIsRefused() {
        byte[] huge = new byte[40];
        Arrays.fill(huge, (byte) 0x7f);
        for (Answerer answerer : answerers) {
            if (answerer.kind().equals(Messages.kind(HistoryQuestions.Begin.class))) {
                continue;
            }
            for (byte[] question : List.of(new byte[0], new byte[3], huge)) {
                assertThatThrownBy(() -> answerer.answer(user(ALICE), question))
                        .isInstanceOf(Refusal.class)
                        .hasMessageContaining("cannot read the question");
            }
        }
    }

    @Test
    void aThinnedStateShowsOnlyTheNamesThatHaveEndedWithIt() throws Exception {
        states.publish();
        Node directory = directory("d", ALICE, 0755);
        Node brief = file("d/brief", ALICE, "hers");
        Node lives = file("lives", ALICE, "on");
        present.add(lives.ino);
        states.link("/home/former", lives);
        Node edited = file("edited", ALICE, "old");
        states.publish();
        change(edited, item -> item.setDataVersion(item.dataVersion() + 1));
        states.remove("/home/d/brief");
        states.remove("/home/d");
        states.remove("/home/former");
        states.publish();
        states.remove("/home/edited");
        states.publish();
        Catalog catalog = WrittenStates.catalog(store);
        List<CatalogState> whole = catalog.states();
        StateObjects.delete(store.storage(), whole.subList(0, 1));
        TestCatalogs.thin(catalog, whole.get(1), directory.ino, brief.ino, edited.ino);
        TestCatalogs.thin(catalog, whole.get(2), edited.ino);

        assertThat(catalog.allStates()).extracting(CatalogState::thinned).containsExactly(true, true, false);
        assertThat(contents(user(ALICE), "edited")).isEqualTo("old");
        assertThat(deleted(user(ALICE), "")).containsExactly("d 1", "d/brief 1", "edited 2");
        assertThat(log(user(ALICE), "d/brief")).containsExactly("1 THERE", "3 REMOVED");
        assertThat(log(user(ALICE), "lives")).containsExactly("3 THERE");
        assertThat(contents(user(ALICE), "d/brief")).isEqualTo("hers");
        assertThat(list(user(ALICE), "d")).containsExactly("brief");
        isHidden(user(BOB), "d/brief");
        assertThat(catalog.at(WrittenStates.TIME + 90, names("home/d")))
                .isEqualTo(catalog.allStates().getFirst());
        assertThat(catalog.at(WrittenStates.TIME + 90, names("home/lives"))).isNull();
        assertThatThrownBy(() -> contents(user(ALICE), "former")).hasMessageContaining("only under its last name");
    }
}
