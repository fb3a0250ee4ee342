package org.scoutfs.app.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.app.quota.QuotaHost.ROOT;
import static org.scoutfs.format.QuotaRule.OP_DATA;
import static org.scoutfs.format.QuotaRule.OP_INODE;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.bulk.QuotaReport;
import org.scoutfs.bulk.QuotaRules;
import org.scoutfs.bulk.QuotaSum;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaOwner;
import org.scoutfs.format.QuotaOwner.Kind;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.RepairMark;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.RulePosition;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** The service and the limits, on two mounts in simulated time. */
@Tag("slow")
class QuotaServiceTest {
    private static final SimpleCredentials ALICE = SimpleCredentials.user(4711, 100, Set.of(101), 0);
    private static final SimpleCredentials BOB = SimpleCredentials.user(4712, 102, Set.of(), 0);
    private static final QuotaOwner OF_ALICE = new QuotaOwner(Kind.USER, 4711);
    private static final QuotaOwner PROJECT = new QuotaOwner(Kind.PROJECT, 42);

    /** In which a change has been counted, and all mounts know. */
    private static final int LAG_SECONDS = 30;

    private static long directory(Vfs vfs, String name, long project) throws FsException {
        long ino = vfs.mkdir(ROOT, Vfs.ROOT_INO, NameText.encode(name), 0777).ino();
        RandomSumsTest.setProject(vfs, ino, project);
        return ino;
    }

    private static OpenFile create(Vfs vfs, SimpleCredentials who, long directory, String name, long size)
            throws FsException {
        OpenFile file = vfs.create(who, directory, NameText.encode(name), 0666, Modes.O_RDWR)
                .file();
        resize(vfs, file, size);
        return file;
    }

    private static void resize(Vfs vfs, OpenFile file, long size) throws FsException {
        vfs.setattr(ROOT, file.ino(), AttributeChanges.NONE.withSize(size));
    }

    private static boolean writes(Vfs vfs, OpenFile file, long offset) throws FsException {
        try {
            return vfs.write(file, offset, MemorySegment.ofArray(new byte[1]), false) == 1;
        } catch (FsException e) {
            assertThat(e.errno()).isEqualTo(Errno.EDQUOT);
            return false;
        }
    }

    private static void setAttribute(Vfs vfs, long ino, String name, String value) throws FsException {
        vfs.setxattr(ROOT, ino, NameText.encode(name), NameText.encode(value), 0, false);
    }

    /** As the manual gave it: {@code 2 1,L,- 4711,U,S 0,L,- D LIMIT -}. */
    private static QuotaRule usageRule(long limit) {
        return new QuotaRule(
                2,
                List.of(
                        new QuotaRule.Name(1, QuotaRule.SOURCE_LITERAL, 0),
                        new QuotaRule.Name(4711, QuotaRule.SOURCE_UID, QuotaRule.NAME_FLAG_SELECT),
                        new QuotaRule.Name(0, QuotaRule.SOURCE_LITERAL, 0)),
                OP_DATA,
                limit,
                0);
    }

    @Test
    void aFileThatIsWrittenAllTheTimeReachesTheLimit() throws Exception {
        QuotaHost.simulate((a, b) -> {
            QuotaService service = a.service();
            a.setLimit(OF_ALICE, OP_DATA, 10_000);
            OpenFile endless = create(b.vfs, ALICE, directory(b.vfs, "d", 0), "f", 0);
            int polls = 0;
            for (; polls < 50 && writes(b.vfs, endless, polls * 1000L); polls++) {
                service.poll();
                a.serve(QuotaService.POLL_SECONDS);
            }
            assertThat(polls).isBetween(10, 16);
        });
    }

    @Test
    void filesWithoutANameCountOnceWhileTheyAreOpen() throws Exception {
        QuotaHost.simulate((a, b) -> {
            QuotaService service = a.service();
            a.setLimit(OF_ALICE, OP_DATA, 1000);
            long directory = directory(b.vfs, "d", 0);
            OpenFile removed = create(b.vfs, ALICE, directory, "f", 600);
            a.serve(LAG_SECONDS, service);
            b.vfs.unlink(ROOT, directory, NameText.encode("f"));
            resize(b.vfs, removed, 900);
            a.serve(LAG_SECONDS, service);
            assertThat(writes(b.vfs, removed, 0)).isTrue();

            OpenFile temporary =
                    b.vfs.tmpfile(ALICE, directory, 0600, Modes.O_RDWR).file();
            resize(b.vfs, temporary, 100);
            a.serve(LAG_SECONDS, service);
            assertThat(writes(b.vfs, temporary, 0)).isFalse();

            b.vfs.release(removed);
            b.vfs.forget(removed.ino(), 1);
            a.serve(LAG_SECONDS, service);
            assertThat(writes(b.vfs, temporary, 0)).isTrue();
            assertThat(a.sums()).doesNotContainKey(OF_ALICE);
        });
    }

    @Test
    void offlineAndRetainedFilesCountAndStayAsTheyAre() throws Exception {
        QuotaHost.simulate((a, b) -> {
            OpenFile file = create(b.vfs, ALICE, directory(b.vfs, "d", 0), "f", 0);
            assertThat(writes(b.vfs, file, 4095)).isTrue();
            ArchiveFiles files = b.vfs.archiveFiles();
            long version = files.getAttrX(file.ino(), ArchiveFiles.ATTR_DATA_VERSION, 0)
                    .dataVersion();
            files.release(file, 0, 4096, version);
            files.setAttrX(
                    ROOT,
                    file.ino(),
                    new ArchiveFiles.AttrX(
                            ArchiveFiles.ATTR_RETENTION, 0, 0, 0, 0, 0, 0, Timespec.ZERO, Timespec.ZERO, 0, true, 0));
            long mask = ArchiveFiles.ATTR_DATA_SEQ
                    | ArchiveFiles.ATTR_DATA_VERSION
                    | ArchiveFiles.ATTR_OFFLINE_BLOCKS
                    | ArchiveFiles.ATTR_CTIME;
            ArchiveFiles.AttrX before = files.getAttrX(file.ino(), mask, 0);
            assertThat(before.offlineBlocks()).isOne();

            a.serve(LAG_SECONDS, a.service());
            assertThat(a.sums()).containsEntry(OF_ALICE, new QuotaSum(4096, 1));
            assertThat(files.getAttrX(file.ino(), mask, 0)).isEqualTo(before);
        });
    }

    @Test
    void theLimitsOfUserAndProjectBothHold() throws Exception {
        QuotaHost.simulate((a, b) -> {
            QuotaService service = a.service();
            a.setLimit(OF_ALICE, OP_DATA, 1000);
            a.setLimit(PROJECT, OP_DATA, 5000);
            long shared = directory(b.vfs, "shared", 42);
            OpenFile alices = create(b.vfs, ALICE, shared, "a", 1000);
            OpenFile bobs = create(b.vfs, BOB, shared, "b", 1);
            a.serve(LAG_SECONDS, service);
            assertThat(writes(b.vfs, alices, 0)).as("at her limit").isFalse();
            assertThat(writes(b.vfs, bobs, 0)).isTrue();

            resize(b.vfs, alices, 1);
            resize(b.vfs, bobs, 4999);
            a.serve(LAG_SECONDS, service);
            assertThat(writes(b.vfs, alices, 0)).as("at the project's limit").isFalse();

            a.setLimit(PROJECT, OP_DATA, QuotaRules.NO_LIMIT);
            assertThat(writes(b.vfs, alices, 0)).isTrue();
            assertThat(a.rules(new RulePosition(0, 0), 10).rules()).hasSize(1);
        });
    }

    @Test
    void aChangedLimitHoldsAfterEachStep() throws Exception {
        QuotaHost.simulate((a, b) -> {
            OpenFile file = create(a.vfs, ALICE, directory(a.vfs, "d", 42), "a", 1000);
            a.service().once();
            a.setLimit(PROJECT, OP_DATA, 1 << 20);
            a.setLimit(OF_ALICE, OP_DATA, 500);
            RuleStore watched = new RuleStore() {
                @Override
                public ArchiveQueries.Rules rules(RulePosition from, int limit) throws FsException {
                    return a.rules(from, limit);
                }

                @Override
                public void add(QuotaRule rule) throws FsException {
                    a.add(rule);
                    assertThat(writes(a.vfs, file, 0)).isFalse();
                }

                @Override
                public void delete(QuotaRule rule) throws FsException {
                    a.delete(rule);
                    assertThat(writes(a.vfs, file, 0)).isFalse();
                }
            };
            new Limits(watched, QuotaRules.read(a), a.sums()).set(OF_ALICE, OP_DATA, 400);
            assertThat(QuotaRules.read(b).limits(OF_ALICE, OP_DATA)).hasSize(2).allMatch(limit -> limit.limit() == 400);
        });
    }

    @Test
    void rulesOnTheOldTotalsHoldAndNothingCountsTwice() throws Exception {
        QuotaHost.simulate((a, b) -> {
            long directory = directory(b.vfs, "d", 0);
            OpenFile file = create(b.vfs, ALICE, directory, "a", 600);
            setAttribute(b.vfs, Vfs.ROOT_INO, "scoutfs.hide.totl.usage.1.4711.0", "600");
            a.add(usageRule(1000));
            QuotaService service = a.service();
            a.serve(LAG_SECONDS, service);
            assertThat(writes(b.vfs, file, 0)).isTrue();

            resize(b.vfs, file, 1000);
            a.serve(LAG_SECONDS, service);
            assertThat(writes(b.vfs, file, 0)).isFalse();
            assertThat(a.indexes.totals(1, 4711, 0, 1))
                    .containsExactly(new ArchiveQueries.XattrTotal(1, 4711, 0, 1000, 1));

            // A walk that keeps the total on another directory takes over.
            setAttribute(b.vfs, directory, "scoutfs.hide.totl.usage.1.4711.0", "1000");
            a.serve(LAG_SECONDS, service);
            assertThat(a.indexes.totals(1, 4711, 0, 1))
                    .containsExactly(new ArchiveQueries.XattrTotal(1, 4711, 0, 1000, 1));
        });
    }

    @Test
    void anIdleVolumeIsNotWrittenTo() throws Exception {
        QuotaHost.simulate((a, b) -> {
            create(b.vfs, ALICE, directory(b.vfs, "d", 42), "a", 600);
            a.add(usageRule(1000));
            QuotaService[] both = {a.service(), b.service()};
            a.serve(3 * QuotaService.SAVE_SECONDS, both);
            List<SeqEntry> index = a.indexes.changedInodes(new SeqEntry(0, 0), 2000);

            a.serve(2 * QuotaService.TAKEOVER_SECONDS, both);
            assertThat(a.indexes.changedInodes(new SeqEntry(0, 0), 2000)).isEqualTo(index);
            assertThat(b.log).singleElement().asString().startsWith("standing by");
            assertThat(QuotaReport.of(b.vfs, ROOT, Vfs.ROOT_INO).current()).isTrue();
        });
    }

    @Test
    void anotherServiceTakesOverFromOneThatWasKilledOrStopped() throws Exception {
        QuotaHost.simulate((a, b) -> {
            a.serve(LAG_SECONDS, a.service());
            OpenFile file = create(a.vfs, ALICE, directory(a.vfs, "d", 0), "a", 600);
            QuotaService second = b.service();
            b.serve(QuotaService.TAKEOVER_SECONDS + LAG_SECONDS, second);
            assertThat(b.sums()).containsEntry(OF_ALICE, new QuotaSum(600, 1));

            second.stop();
            assertThat(QuotaReport.of(a.vfs, ROOT, Vfs.ROOT_INO).kept()).isFalse();
            resize(a.vfs, file, 700);
            a.serve(LAG_SECONDS, a.service());
            assertThat(b.sums()).containsEntry(OF_ALICE, new QuotaSum(700, 1));
        });
    }

    @Test
    void aRepairMakesTheSumsIncompleteUntilAllIsCountedAgain() throws Exception {
        QuotaHost.simulate((a, _) -> {
            a.service().once();
            assertThat(QuotaReport.of(a.vfs, ROOT, Vfs.ROOT_INO).seconds()).isPositive();
            setAttribute(a.vfs, Vfs.ROOT_INO, RepairMark.NAME, "0123456789abcdef");
            assertThat(QuotaReport.of(a.vfs, ROOT, Vfs.ROOT_INO).seconds()).isZero();

            a.serve(LAG_SECONDS, a.service());
            assertThat(a.log).containsExactly("counting all files", "all files are counted");
        });
    }

    @Test
    void usersSeeThemselvesTheirGroupsAndTheProjectOfTheirDirectory() throws Exception {
        QuotaHost.simulate((a, _) -> {
            long shared = directory(a.vfs, "shared", 42);
            create(a.vfs, ALICE, shared, "a", 600);
            OpenFile bobs = create(a.vfs, BOB, directory(a.vfs, "other", 43), "b", 1);
            a.setLimit(new QuotaOwner(Kind.GROUP, 101), OP_INODE, 7);
            a.add(usageRule(1000));
            a.service().once();

            long none = QuotaRules.NO_LIMIT;
            assertThat(QuotaReport.of(a.vfs, ALICE, shared).rows())
                    .containsExactly(
                            new QuotaReport.Row(OF_ALICE, new QuotaSum(600, 1), 1000, none),
                            new QuotaReport.Row(new QuotaOwner(Kind.GROUP, 100), new QuotaSum(600, 1), none, none),
                            new QuotaReport.Row(new QuotaOwner(Kind.GROUP, 101), QuotaSum.ZERO, none, 7),
                            new QuotaReport.Row(PROJECT, new QuotaSum(600, 2), none, none));
            assertThat(QuotaReport.of(a.vfs, ALICE, bobs.ino()).rows())
                    .noneMatch(row -> row.owner().kind() == Kind.PROJECT);
            a.vfs.setattr(ROOT, shared, AttributeChanges.NONE.withMode(0755));
            assertThat(QuotaReport.of(a.vfs, BOB, shared).rows())
                    .extracting(QuotaReport.Row::owner)
                    .containsExactly(new QuotaOwner(Kind.USER, 4712), new QuotaOwner(Kind.GROUP, 102));
            assertThat(QuotaReport.of(a.vfs, ROOT, Vfs.ROOT_INO).rows())
                    .extracting(QuotaReport.Row::owner)
                    .contains(OF_ALICE, new QuotaOwner(Kind.USER, 4712), new QuotaOwner(Kind.PROJECT, 43));
        });
    }
}
