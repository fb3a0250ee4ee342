package org.scoutfs.archive.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.scoutfs.archive.rules.RuledVolume.DISK;
import static org.scoutfs.archive.rules.RuledVolume.TAPE;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.Explanation;
import org.scoutfs.archive.agent.Obstacles;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.space.OnlineFiles;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Marks;
import org.scoutfs.format.PinLimits;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.host.Simulation;
import org.scoutfs.libc.NameText;

/** What an agent does by rules, pins, requests and the flags of versitygw, in simulated time. */
@Tag("slow")
class RulesInAgentTest {
    private static final int BLOCK = 4096;
    private static final ReleasePolicy AT_ONCE = new ReleasePolicy(0, 101, 101, 0);
    private static final String NO_TMP = "[[rule]];name = 'tmp';path = '/p/*/tmp';archive = false;";

    private RuledVolume v;

    @BeforeEach
    void mount(@TempDir Path directory) throws Exception {
        v = new RuledVolume(directory);
    }

    @AfterEach
    void close() {
        v.close();
    }

    private void run(Simulation.Body body) throws Exception {
        Callable<Boolean> test = () -> {
            body.run();
            v.stop();
            return true;
        };
        v.cluster.together(List.of(test), 3600);
    }

    @Test
    void eachFileGetsTheStoresTheAgeAndTheStubOfItsRule() throws Exception {
        run(() -> {
            v.setRules(NO_TMP + "[[rule]];path = '/one';stores = 'disk';release_after = '3min';"
                    + "[[rule]];path = '/hot';release = false;[[rule]];files = '*.mov';stub = '8K';stub_end = 1");
            long tmp = v.create("/p/a/tmp/x/f", 100);
            long one = v.create("/one/f", 100);
            long hot = v.create("/hot/f", 100);
            long movie = v.create("/a.mov", 10 * BLOCK + 5);
            long other = v.create("/other", 100);
            v.start(AT_ONCE);

            v.awaitReleased(other);
            v.await("the stub", () -> v.online(movie) == 3);
            assertThat(v.copies(other)).containsOnly(TAPE, DISK);
            assertThat(v.copies(one)).containsOnly(DISK);
            assertThat(v.explain(tmp).text()).contains("never archived");
            assertThat(v.explain(movie).text()).contains("its stub stays");
            Explanation planned = v.explain(one);
            assertThat(planned.next()).isEqualTo(Explanation.Step.RELEASE);
            v.awaitReleased(one);
            assertThat(v.now()).isBetween(planned.whenSeconds(), planned.whenSeconds() + 10);
            assertThat(v.copies(tmp)).isEmpty();
            assertThat(v.online(hot)).isOne();
            v.read(one);
            v.read(movie);
            v.await("the stub again", () -> v.online(movie) == 3);
        });
    }

    @Test
    void movedDirectoriesAndFilesGetTheirNewRules() throws Exception {
        run(() -> {
            v.setRules(NO_TMP + "[[rule]];path = '/hot';release = false");
            long deep = v.create("/p/a/tmp/x/y/z/f", 100);
            long renamed = v.create("/p/a/tmp/f", 100);
            long above = v.create("/p/b/tmp/f", 100);
            long hot = v.create("/hot/d/f", 100);
            v.start(AT_ONCE);
            v.awaitCopies(hot, TAPE, DISK);
            v.pause(90);
            v.stop();

            v.move("/p/a/tmp/x", "/kept");
            v.move("/p/a/tmp/f", "/p/a/f");
            v.move("/p/b", "/b");
            v.move("/hot/d", "/d");
            v.start(AT_ONCE);

            for (long ino : List.of(deep, renamed, above, hot)) {
                v.awaitReleased(ino);
                v.await(
                        "no marks",
                        () -> v.facts(ino).marks(IndexMark.Kind.EXCLUDED).isEmpty());
            }
        });
    }

    @Test
    void aMoveBetweenPlacesWithTheSameRulesListsNothing() throws Exception {
        run(() -> {
            v.setRules(NO_TMP);
            long file = v.create("/p/a/tmp/x/f", 100);
            long directory = v.directory("/p/a");
            v.start(ReleasePolicy.NEVER);
            v.pause(60);
            assertThat(v.facts(file).marks(IndexMark.Kind.EXCLUDED)).hasSize(2);

            v.move("/p/a", "/p/b");
            long seq = v.facts(directory).metaSeq();
            v.pause(60);

            assertThat(v.facts(directory).metaSeq()).isEqualTo(seq);
        });
    }

    @Test
    void newRulesReachFilesThatHaveNotChangedAlsoInOneRun() throws Exception {
        run(() -> {
            v.setRules(NO_TMP + "[[rule]];path = '/one';stores = 'disk';[[rule]];release = false");
            long tmp = v.create("/p/a/tmp/f", 100);
            long one = v.create("/one/f", 100);
            long hot = v.create("/f", 100);
            v.vfs.syncfs();
            assertThat(v.agent(AT_ONCE, v.stores, true, false).run()).isTrue();
            assertThat(List.of(v.online(tmp), v.online(one), v.online(hot))).containsExactly(1L, 0L, 1L);

            v.setRules("");
            assertThat(v.agent(AT_ONCE, v.stores, true, false).run()).isTrue();

            for (long ino : List.of(tmp, one, hot)) {
                assertThat(v.copies(ino)).containsOnly(TAPE, DISK);
                assertThat(v.online(ino)).isZero();
            }
        });
    }

    @Test
    void aLinkTakesNoCopyAway() throws Exception {
        run(() -> {
            v.setRules(NO_TMP);
            long file = v.create("/p/a/tmp/f", 100);
            v.vfs.link(CALLER, file, v.directory("/z"), RuledVolume.name("/f"));
            v.start(ReleasePolicy.NEVER);
            v.awaitCopies(file, TAPE, DISK);
        });
    }

    @Test
    void theSettlingTimeOfARuleHoldsForNewSmallFiles() throws Exception {
        run(() -> {
            v.setRules("[[rule]];path = '/slow';settle = '4m'");
            long start = v.now();
            long slow = v.create("/slow/f", 100);
            v.start(ReleasePolicy.NEVER);
            v.awaitCopies(v.create("/f", 100), TAPE, DISK);
            assertThat(v.explain(slow).whenSeconds()).isBetween(start + 240, start + 242);
            v.awaitCopies(slow, TAPE, DISK);
            assertThat(v.now()).isGreaterThanOrEqualTo(start + 240);
        });
    }

    @Test
    void nothingIsReleasedByRulesThatCannotBeReadOrWithoutAllStores() throws Exception {
        run(() -> {
            long file = v.create("/f", 100);
            v.set(Volume.ROOT, PinLimits.RULES, "by hand");
            v.start(AT_ONCE);
            v.pause(60);
            assertThat(v.copies(file)).isEmpty();
            assertThat(TestStatus.troubles(v.log)).contains("rules cannot be read");
            v.setRules("[[rule]];release = false");
            v.awaitCopies(file, TAPE, DISK);
            v.stop();

            v.setRules("[[rule]];release_after = 0");
            v.mark(file, IndexMark.Kind.RELEASE, 1000, 0);
            v.start(AT_ONCE, v.stores.subList(0, 1));
            v.pause(60);
            v.stop();
            assertThat(v.online(file)).isOne();
            ArchiveSettings.change(
                    v.volume,
                    v.clock(),
                    present -> new ArchiveSettings(present.stores().subList(0, 1), present.values(), 0));

            v.setRules("[[rule]];name = 'both';stores = ['tape', 'disk']");
            v.start(AT_ONCE, v.stores.subList(0, 1));
            v.pause(60);
            assertThat(TestStatus.troubles(v.log)).contains("the rule 'both' names a store");
            assertThat(v.online(file)).isOne();
        });
    }

    @Test
    void aStagedFileStaysForItsAgeAndKeepsItsCtime() throws Exception {
        run(() -> {
            long file = v.create("/f", 100);
            Timespec ctime = v.facts(file).ctime();
            v.start(new ReleasePolicy(120, 101, 101, 0));
            v.awaitReleased(file);
            v.pause(100);

            // by a process that notes no use in the stores
            try (VolumeFile open = v.volume.open(file, Volume.Access.WRITE)) {
                open.stage(open.state().version(), 0, MemorySegment.ofArray(AgentFixture.bytes(file, 100)));
            }
            long staged = v.now();
            v.awaitReleased(file);

            assertThat(v.now() - staged).isBetween(120L, 220L);
            assertThat(v.facts(file).ctime()).isEqualTo(ctime);
        });
    }

    @Test
    void spaceIsTakenFromTheLeastRecentlyUsedOfAllRulesAndADryRunSaysSo() throws Exception {
        run(() -> {
            v.setRules("[[rule]];path = '/a';release_after = '1d';[[rule]];path = '/b';release_after = 'never'");
            List<Long> files = new ArrayList<>();
            for (String path : List.of("/b/1", "/a/2", "/3", "/b/4")) {
                files.add(v.create(path, BLOCK));
                v.vfs.syncfs();
                v.agent(ReleasePolicy.NEVER, v.stores, true, false).run();
                v.pause(20);
            }
            v.agent(new ReleasePolicy(-1, 0, 0, 0), v.stores, false, true).run();
            assertThat(v.lines.toString().lines().filter(line -> line.startsWith("would release")))
                    .containsExactly(
                            "would release /b/1, 4096 bytes",
                            "would release /a/2, 4096 bytes",
                            "would release /3, 4096 bytes",
                            "would release /b/4, 4096 bytes");

            Releaser releaser = new Releaser(v.context(), _ -> false, false);
            OnlineFiles online = new OnlineFiles(
                    releaser, Objects.requireNonNull(releaser.statuses().book()), ReleasePolicy.NEVER, v.clock());
            assertThat(online.releaseForSpace(2 * BLOCK, 0)).isEqualTo(2 * BLOCK);
            for (int i = 0; i < files.size(); i++) {
                assertThat(v.online(files.get(i))).isEqualTo(i < 2 ? 0 : 1);
            }
        });
    }

    @Test
    void aPinHoldsUntilItsEndAndRefusesRequests() throws Exception {
        run(() -> {
            long file = v.create("/f", 100);
            long until = v.now() + 200;
            v.mark(file, IndexMark.Kind.PIN, until, 1000);
            v.mark(file, IndexMark.Kind.RELEASE, 1001, 0);
            v.start(AT_ONCE);

            v.await(
                    "the refusal",
                    () -> v.facts(file).marks(IndexMark.Kind.RELEASE).isEmpty());
            assertThat(v.facts(file).attribute(FailureMark.NAME)).isEqualTo(FailureMark.PINNED.value());
            v.awaitReleased(file);

            assertThat(v.now()).isBetween(until, until + 40);
            assertThat(v.facts(file).attributes().keySet()).noneMatch(name -> name.contains(".pin."));
        });
    }

    @Test
    void aPinnedFileCannotGrowBeyondTheLimit() throws Exception {
        run(() -> {
            v.setRules("[pins];size = '1M'");
            long file = v.create("/f", 100);
            v.mark(file, IndexMark.Kind.PIN, v.now() + 9999, 1000);
            v.start(ReleasePolicy.NEVER);
            v.vfs.setattr(CALLER, file, AttributeChanges.NONE.withSize(1 << 20));
            v.await("the new size", () -> "1048576".equals(v.facts(file).attribute(PinLimits.totalMark(1000))));

            v.vfs.setattr(CALLER, file, AttributeChanges.NONE.withSize(2 << 20));

            v.await(
                    "the end of the pin",
                    () -> v.facts(file).attributes().keySet().stream().noneMatch(name -> name.contains(".pin.")));
            assertThat(v.facts(file).attribute(FailureMark.NAME)).isEqualTo(FailureMark.PIN_TOO_LARGE.value());
        });
    }

    @Test
    void aRequestWaitsUntilItsFileIsArchivedUnlessTheGivenSumDiffers() throws Exception {
        run(() -> {
            long file = v.create("/f", 100);
            long wrong = v.create("/wrong", 100);
            v.mark(file, IndexMark.Kind.RELEASE, 1000, 0);
            v.start(ReleasePolicy.NEVER);
            v.awaitReleased(file);

            v.awaitCopies(wrong, TAPE, DISK);
            v.set(wrong, FileFacts.GIVEN_SUM, "0".repeat(64));
            v.mark(wrong, IndexMark.Kind.RELEASE, 1000, 0);
            v.await(
                    "the refusal",
                    () -> FailureMark.WRONG_SUM.value().equals(v.facts(wrong).attribute(FailureMark.NAME)));
            assertThat(v.facts(file).marks(IndexMark.Kind.RELEASE)).isEmpty();
            assertThat(v.online(wrong)).isOne();
        });
    }

    @Test
    void theFlagsOfTheGatewayAreObeyed() throws Exception {
        run(() -> {
            long part = v.create("/part", 100);
            v.set(part, FileFacts.GATEWAY_FLAGS, "4");
            long object = v.create("/object", 100);
            v.mark(object, IndexMark.Kind.RELEASE, 0, 0);
            v.start(ReleasePolicy.NEVER);
            v.awaitReleased(object);
            assertThat(v.copies(part)).isEmpty();

            v.set(object, FileFacts.GATEWAY_FLAGS, "17");
            v.set(part, FileFacts.GATEWAY_FLAGS, "0");

            v.awaitCopies(part, TAPE, DISK);
            v.await("the end of the restore", () -> "16".equals(v.facts(object).attribute(FileFacts.GATEWAY_FLAGS)));
            assertThat(v.online(object)).isOne();
            assertThat(v.facts(object).marks(IndexMark.Kind.PIN))
                    .singleElement()
                    .extracting(pin -> pin.high() - v.now())
                    .satisfies(left -> assertThat(left).isBetween(86_000L, 86_400L));
        });
    }

    @Test
    void explainNamesAStoreThatIsAwayAndCountsNoDamagedCopy() throws Exception {
        run(() -> {
            long file = v.create("/f", 100);
            v.vfs.syncfs();
            v.agent(AT_ONCE, v.stores, true, false).run();
            v.mark(file, IndexMark.Kind.STAGE, 1000, 0);
            damage(file, v.stores.getFirst());
            assertThat(v.explain(file).copies()).isOne();
            assertThat(v.explain(file).text()).contains("has its turn");

            Path disk = Path.of(v.stores.getLast().location());
            Files.move(disk, disk.resolveSibling("away"));
            assertThat(v.explain(file).text()).contains("a store that does not answer");

            Files.move(disk.resolveSibling("away"), disk);
            damage(file, v.stores.getLast());
            assertThat(v.explain(file).copies()).isZero();
            assertThat(v.explain(file).text()).contains("its contents are lost");
        });
    }

    private void damage(long file, ArchiveStore store) throws Exception {
        DamagedCopies.note(v.volume, store, ArchiveRecord.of(v.facts(file), store), new DamagedObjectException("cut"));
    }

    @Test
    void theCatalogHasTheRulesAndPinsButNoOtherMarks() throws Exception {
        run(() -> {
            v.setRules(NO_TMP);
            long file = v.create("/p/a/tmp/f", 100);
            v.mark(file, IndexMark.Kind.PIN, v.now() + 9999, 1000);
            v.vfs.syncfs();
            v.agent(ReleasePolicy.NEVER, v.stores, true, false).run();

            Catalog catalog = new Catalog(v.stores.getFirst().storage());
            CatalogLookup state = catalog.lookup(catalog.latest());
            assertThat(state.inode(file).xattrs())
                    .singleElement()
                    .matches(xattr -> IndexMark.Kind.PIN.parse(NameText.decode(xattr.name())) != null);
            assertThat(state.inode(Volume.ROOT).xattrs())
                    .map(xattr -> NameText.decode(xattr.name()))
                    .contains(PinLimits.RULES)
                    .noneMatch(Marks::isMark);
        });
    }

    @Test
    void anIdleAgentChangesNothing() throws Exception {
        run(() -> {
            v.setRules(NO_TMP);
            List<Long> inos =
                    List.of(Volume.ROOT, v.create("/p/a/tmp/f", 100), v.create("/d/f", 100), v.directory("/d"));
            v.start(new ReleasePolicy(86400, 90, 80, 600));
            v.pause(240);
            List<FileFacts> before = v.indexes().facts(inos, false, VolumeIndexes.Failed.THROW);
            v.pause(240);
            assertThat(v.indexes().facts(inos, false, VolumeIndexes.Failed.THROW))
                    .isEqualTo(before);
        });
    }

    @Test
    void aNewStoreLacksReleasedFilesUntilItIsFilled() throws Exception {
        run(() -> {
            ArchiveStore added = v.stores.getLast();
            long file = v.create("/f", 100);
            v.vfs.syncfs();
            v.indexes().refresh();
            assertThat(ArchiveBacklog.of(v.volume, added).lacksReleased()).isFalse();
            v.start(AT_ONCE, List.of(v.stores.getFirst()));
            v.awaitReleased(file);
            v.stop();
            v.indexes().refresh();
            assertThat(ArchiveBacklog.of(v.volume, added).lacksReleased()).isTrue();

            v.start(AT_ONCE);
            v.awaitCopies(file, TAPE, DISK);
            v.indexes().refresh();
            assertThat(ArchiveBacklog.of(v.volume, added).lacksReleased()).isFalse();
        });
    }

    @Test
    void aRequestAboveTheHighWatermarkWaitsForRoom() throws Exception {
        run(() -> {
            long file = v.create("/f", 100);
            v.vfs.syncfs();
            v.agent(AT_ONCE, v.stores, true, false).run();
            v.mark(file, IndexMark.Kind.STAGE, 1000, 0);
            FileStatus status = new FileStatuses(v.context()).read(file);
            Volume.Space real = v.volume.space();
            long total = real.totalBytes();
            Pressure pressure = new Pressure(v.clock(), () -> 85);
            long leftFree = pressure.leftFreeByRequest(real, BLOCK);
            assertThat(leftFree).isCloseTo(total * 15 / 100, within(100L));
            assertThat(pressure.leftFreeByRequest(real, total * 9 / 10)).isEqualTo(real.reserveBytes());

            ArchiveContext plain = v.context();
            ArchiveContext context = new ArchiveContext(v.volume, plain.stores(), plain.log(), () -> false, pressure);
            assertThat(Obstacles.of(context, status, _ -> false).roomBytes()).isEqualTo(real.freeBytes() - leftFree);

            Obstacles full = new Obstacles(Set.of(), Set.of(), 0, Map.of(), false, null);
            ArchiveSettings releasing = ArchiveSettings.NONE.with(Setting.HIGH_WATER, 85L);
            assertThat(Explanation.of(status, v.stores, full, releasing, v.now())
                            .text())
                    .startsWith("waits for room on the data device, until other files");
            assertThat(Explanation.of(status, v.stores, full, ArchiveSettings.NONE, v.now())
                            .text())
                    .isEqualTo("waits for room on the data device");
        });
    }
}
