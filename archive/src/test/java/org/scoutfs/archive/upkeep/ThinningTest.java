package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.upkeep.PruneFixture.DAY;
import static org.scoutfs.archive.upkeep.PruneFixture.HOUR;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.RandomTree;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;

/** Thinning drops only the states with which nothing ends. */
class ThinningTest {
    private static final long KEEP = 90 * DAY;

    private PruneFixture f;

    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new PruneFixture(dir, 4);
        f.awaitMidnight();
    }

    @Test
    void eachRemovedOrOverwrittenVersionKeepsItsLastState() throws Exception {
        long old = f.archived(100);
        f.publish();
        f.pass(HOUR);
        long brief = f.archived(200);
        List<CopyLocation> copies = new ArrayList<>(List.of(f.place(old), f.place(brief)));
        f.publish();
        f.rewrite(brief);
        copies.add(f.place(brief));
        f.publish();
        f.volume.unlink(old);
        f.publish();
        f.publish();
        f.volume.unlink(brief);
        f.publish();
        f.publish();

        for (long days : new long[] {2, 40, 47}) {
            f.pass(days * DAY);
            assertThat(f.prune(0, KEEP).problems()).as(f::output).isZero();
            assertThat(f.stateNumbers()).isEqualTo(days == 2 ? List.of(0, 1, 2, 4, 6) : List.of(1, 2, 4, 6));
            assertThat(f.catalog.missing()).isEmpty();
            for (CopyLocation copy : copies) {
                assertThat(f.contents(copy)).isNotEmpty();
            }
        }
        f.pass(2 * DAY);
        assertThat(f.prune(0, KEEP).objects()).isEqualTo(3);
    }

    @Test
    void theLastStateInWhichAFileHasItsArchivedContentsStays() throws Exception {
        long ino = f.archived(100);
        f.publish();
        f.publish();
        f.volume.write(ino, AgentFixture.bytes(1, 100));
        f.publish();
        f.publish();
        f.pass(2 * DAY);

        f.prune(0, KEEP);

        assertThat(f.stateNumbers()).containsExactly(1, 3);
    }

    @Test
    void theOldRecordOfAnotherStoreDoesNotStandInForThatOfThisOne() throws Exception {
        long ino = f.archived(100);
        ArchiveRecord first = f.agent.record(ino);
        ArchiveRecord ofRetired = new ArchiveRecord(8, first.location(), first.size(), first.mtime(), 0);
        f.volume.inode(ino).moreRecords.put(ArchiveRecord.name(8), ofRetired.text());
        f.volume.write(ino, AgentFixture.bytes(1, 100));
        f.publish();
        f.archive();
        f.publish();
        f.pass(2 * DAY);

        f.prune(0, KEEP);

        assertThat(f.stateNumbers()).containsExactly(0, 1);
    }

    @Test
    void theWitnessComparesStatesWithTheSameSeq() throws Exception {
        long ino = f.archived(100);
        f.publish();
        f.volume.unlink(ino);
        f.seq--;
        f.publish();
        CatalogState first = f.catalog.states().getFirst();
        CatalogState next = f.catalog.states().getLast();

        Witness witness = new Witness(f.volume, f.stores, f.agent.host);

        assertThat(witness.losesNothing(first, f.catalog.lookup(first), next, f.catalog.lookup(next)))
                .isFalse();
    }

    @Test
    void contentsGoInTheRunThatThinsOutTheFirstKeptStates() throws Exception {
        f.volume.unlink(f.archived(100));
        f.pass(10 * DAY);
        for (int i = 0; i < 3; i++) {
            f.publish();
        }
        f.pass(2 * DAY);

        assertThat(f.prune(0, 5 * DAY).summary(false)).matches("removed 1 objects, \\d+ bytes, and 2 states; kept 0");
    }

    @Test
    void noStateIsThinnedOutIfThatCannotBeNoted() throws Exception {
        f.publish();
        f.publish();
        f.pass(2 * DAY);
        f.storage.atQuota = true;

        assertThat(f.run(0, KEEP, false).states()).isZero();

        assertThat(f.catalog.missing()).isEmpty();
    }

    /** Prune reads only what differs between states. This test reads each one whole. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void noInodeOrArchivedVersionOfARandomTreeLosesItsLastState(long seed) throws Exception {
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        RandomTree tree = new RandomTree(random);
        tree.change(seed % 2 == 0 ? 500 : 10);
        for (int round = 0; round < 50; round++) {
            f.publish(tree.changes().stream().map(this::archived).toList(), f.catalog.latest());
            if (random.nextBoolean()) {
                f.merge();
            }
            f.pass(random.nextInt(300));
            tree.change(1 + random.nextInt(3));
        }
        f.pass(2 * DAY);
        Map<String, Long> before = lastMoments();

        Prune.Result result = f.prune(0, KEEP);

        assertThat(result.problems()).as(f::output).isZero();
        assertThat(result.states()).isGreaterThan(10);
        assertThat(lastMoments()).isEqualTo(before);
        assertThat(f.catalog.missing()).isEmpty();
    }

    /** Gives each even version of a file a record. Its copy is in another store. */
    private CatalogRecord archived(CatalogRecord record) {
        try {
            CatalogInode inode = record.kind() == CatalogRecord.Kind.INODE ? CatalogInode.decode(record.value()) : null;
            if (inode == null
                    || !Modes.isRegular(inode.item().mode())
                    || inode.item().dataVersion() % 2 != 0) {
                return record;
            }
            ObjectName name = new ObjectName(record.ino(), inode.item().dataVersion(), "ab".repeat(32));
            ArchiveRecord copy = new ArchiveRecord(
                    8, new CopyLocation(name, null), inode.item().size(), Timespec.ZERO, 0);
            CatalogInode.Xattr xattr =
                    new CatalogInode.Xattr(NameText.encode(ArchiveRecord.name(8)), NameText.encode(copy.text()));
            return new CatalogRecord(
                    record.ino(),
                    record.kind(),
                    0,
                    inode.withXattrs(List.of(xattr)).encode());
        } catch (FsException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the seq of the last state of each inode, and of each archived version. */
    private Map<String, Long> lastMoments() throws Exception {
        Map<String, Long> last = new TreeMap<>();
        for (CatalogState state : f.catalog.states()) {
            f.catalog.source(state).forEach(record -> {
                if (record.kind() == CatalogRecord.Kind.INODE) {
                    last.put("inode " + record.ino(), state.seq());
                    ArchiveRecord.all(record.ino(), CatalogInode.decode(record.value()))
                            .forEach((copy, _) -> last.put(copy.object().toString(), state.seq()));
                }
            });
        }
        assertThat(last.keySet()).anyMatch(name -> !name.startsWith("inode"));
        return last;
    }
}
