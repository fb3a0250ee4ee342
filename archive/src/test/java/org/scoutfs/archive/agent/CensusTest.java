package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.scoutfs.archive.agent.CatalogSite.A;
import static org.scoutfs.archive.agent.CatalogSite.B;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.FileChanges;
import org.scoutfs.archive.past.HistoryAnswers;
import org.scoutfs.archive.past.HistoryQuestions;
import org.scoutfs.archive.store.Trend;
import org.scoutfs.archive.upkeep.Census;
import org.scoutfs.archive.upkeep.Report;
import org.scoutfs.archive.volume.Answerer;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.Asker;

/** The figures of the report, and the counts of changes, against what was written. */
class CensusTest {
    private final List<String> faults = new ArrayList<>();

    @TempDir
    private Path dir;

    private CatalogSite site;

    @BeforeEach
    void makeSite() throws Exception {
        site = new CatalogSite(dir);
    }

    @AfterEach
    void closeSite() {
        site.close();
    }

    private Report count(String top) throws Exception {
        faults.clear();
        site.volume().indexes().refresh();
        return new Census(site.context(), top, (path, _, fault) -> faults.add(path + " " + fault)).count();
    }

    private void fill() throws Exception {
        site.add(A, B);
        site.setRules("[[rule]]\npath = '/b'\nstores = ['s1']");
        site.mkdir("a", 1);
        site.mkdir("b", 2);
        site.write("a/rewritten", "x".repeat(100), 1);
        site.write("a/removed", "x".repeat(20), 1);
        site.write("b/file", "x".repeat(3), 2);
        site.first.runOnce();
        site.pause(10);
        site.write("a/rewritten", "y".repeat(4000));
        site.remove("a/removed");
        site.first.runOnce();
    }

    @Test
    void countsEachByteOnceForItsOwnerAndItsStore() throws Exception {
        site.run(() -> {
            fill();

            Report report = count("");

            assertThat(report.rows()).containsOnlyKeys(new Report.Key(1, 0, "/a"), new Report.Key(2, 0, "/b"));
            assertThat(report.rows().get(new Report.Key(1, 0, "/a")))
                    .containsExactly(1, 4000, 4096, 120, 4120, 2, 2, 0, 0, 4000, 120, 4000, 120);
            assertThat(report.rows().get(new Report.Key(2, 0, "/b")))
                    .containsExactly(1, 3, 4096, 0, 3, 1, 1, 0, 0, 3, 0, 0, 0);
            assertThat(faults).isEmpty();
            assertThat(count("/b").rows()).containsOnlyKeys(new Report.Key(2, 0, "/b"));
        });
    }

    /** Returns a view of the volume in which one inode cannot be read together with its names. */
    private static <T> T withUnreadable(Class<T> type, T target, long ino) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, words) -> {
            if (method.getName().equals("facts") && words[1].equals(true) && ((List<?>) words[0]).contains(ino)) {
                ((VolumeIndexes.Failed) words[2]).at(ino, new FsException(Errno.EIO));
                words[0] = ((List<?>) words[0])
                        .stream().filter(other -> !other.equals(ino)).toList();
            }
            Object result = method.invoke(target, words);
            return method.getName().equals("indexes")
                    ? withUnreadable(VolumeIndexes.class, (VolumeIndexes) result, ino)
                    : result;
        }));
    }

    @Test
    void aDirectoryThatCannotBeReadLeavesAGap() throws Exception {
        site.run(() -> {
            fill();
            assertThat(count("").gap()).isEmpty();
            ArchiveContext whole = site.context();
            List<FileFacts> inside = whole.volume()
                    .indexes()
                    .facts(List.of(site.write("b/new", "text", 2)), true, VolumeIndexes.Failed.THROW);
            Volume volume = withUnreadable(
                    Volume.class,
                    whole.volume(),
                    inside.getFirst().links().getFirst().directory());

            Report report =
                    new Census(new ArchiveContext(volume, whole.stores(), whole.log()), "", (_, _, _) -> {}).count();

            assertThat(report.gap()).isEqualTo("some files could not be read");
        });
    }

    @Test
    void aMovedFileTakesItsPastAlongAndHasAMisplacedCopy() throws Exception {
        site.run(() -> {
            fill();
            site.rename("a/rewritten", "b/moved");

            assertThat(count("/a").total(Report.PAST_BYTES)).isEqualTo(20);
            assertThat(count("/b").total(Report.PAST_BYTES)).isEqualTo(100);
            assertThat(faults).containsExactly("/b/moved has a copy in s2, which its rule does not allow");
        });
    }

    @Test
    void findsTheFilesThatLackCopiesForAnyReason() throws Exception {
        site.run(() -> {
            fill();
            site.setRules("[[rule]]\npath = '/b'\nstores = ['s1']\n[[rule]]\nfiles = 'three'\ncopies = 3");
            site.write("three", "text");
            site.first.runOnce();
            site.lose(site.path(A).resolve("packs"));
            site.write("new", "text");

            assertThat(count("").total(Report.LACKING_FILES)).isEqualTo(4);
            assertThat(faults)
                    .containsExactlyInAnyOrder(
                            "/three has 1 lasting copy, and needs 3",
                            "/new has no sound copy in s1 and s2",
                            "/a/rewritten has no sound copy in s1",
                            "/b/file has no sound copy in s1");
        });
    }

    @Test
    void theAgentMakesTheReportAndShowsAUserOnlyTheOwnRows() throws Exception {
        site.run(() -> {
            fill();
            site.first.start();
            site.await("the report", () -> Report.saved(site.context()) != null);

            Asker user = new Asker(2, 2, Set.of(), false, 1, List.of(), Set.of(), List.of());
            Report own = Report.decode(Fields.decode(new OwnFigures(site.context()).answer(user, new byte[0])));

            assertThat(own.rows()).containsOnlyKeys(new Report.Key(2, 0, "/b"));
            assertThat(Trend.read(site.store(B).storage()).points())
                    .singleElement()
                    .matches(point -> point.holdsBytes() > 4120);
        });
    }

    @Test
    void aUserSeesTheChangesOfTheOwnFilesOnly() throws Exception {
        site.run(() -> {
            fill();
            for (int uid : List.of(1, 2)) {
                Asker user = new Asker(uid, uid, Set.of(), false, 1, List.of(), Set.of(), List.of());
                List<Answerer> agent = HistoryAnswers.of(site.context());
                List<FileChanges> changes = new ArrayList<>();
                new HistoryQuestions((kind, question) -> agent.stream()
                                .filter(one -> one.kind().equals(kind))
                                .findFirst()
                                .orElseThrow()
                                .answer(user, question))
                        .changes(List.of(), changes::add);

                assertThat(changes)
                        .extracting(FileChanges::changed, FileChanges::removed, FileChanges::added)
                        .isEqualTo(uid == 1 ? List.of(tuple(1L, 1L, 0L)) : List.of());
            }
        });
    }
}
