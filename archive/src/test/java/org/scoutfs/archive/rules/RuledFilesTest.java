package org.scoutfs.archive.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.rules.RuledVolume.DISK;
import static org.scoutfs.archive.rules.RuledVolume.TAPE;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.rules.RulesPreview.Effect;
import org.scoutfs.archive.rules.RulesPreview.Tally;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.Simulation;
import org.scoutfs.vfs.SimpleCredentials;

/** Which rules the files of a volume have, and would have under new rules. No agent runs. */
class RuledFilesTest {
    private static final Credentials ROOT = SimpleCredentials.root();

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
            return true;
        };
        v.cluster.together(List.of(test), 3600);
    }

    private long create(String path, String... links) throws FsException {
        long ino = v.create(path, 100);
        for (String link : links) {
            v.vfs.link(ROOT, ino, v.parent(link), RuledVolume.name(link));
        }
        return ino;
    }

    /** The index ends where another mount has a transaction open. */
    private void awaitIndexed(long ino) throws Exception {
        v.await("the commits of both mounts", () -> v.volume.stableSeq() >= v.volume.changeSeq(ino));
    }

    private Rule rule(long ino) throws FsException {
        return RuleBook.of(v.volume, v.log)
                .find(List.of(ino))
                .inodes()
                .getFirst()
                .rule();
    }

    @Test
    void aSecondNameNeitherReleasesAFileNorTakesAStoreAway() throws Exception {
        run(() -> {
            v.setRules("[[rule]];name = 'soon';path = '/soon';release_after = 0;"
                    + "[[rule]];name = 'tape';path = '/tape';stores = 'tape';"
                    + "[[rule]];name = 'keep';path = '/keep';stores = 'disk';release = false;"
                    + "[[rule]];name = 'tmp';path = '/tmp';archive = false;"
                    + "[[rule]];name = 'both';path = '/both';archive = false;release = false");

            assertThat(rule(create("/keep/a", "/soon/a")))
                    .isEqualTo(new Rule("soon + keep", null, false, 0, false, Rule.UNSET, 0, Stub.NONE));
            assertThat(rule(create("/keep/b", "/tape/b")))
                    .isEqualTo(new Rule(
                            "tape + keep", Set.of(TAPE, DISK), false, 0, false, Rule.UNSET, Rule.UNSET, Stub.NONE));
            assertThat(rule(create("/both/c", "/soon/c")).releases()).isFalse();
            assertThat(rule(create("/tmp/d", "/d"))).isEqualTo(Rule.DEFAULT);

            String[] many = IntStream.range(0, FileFacts.MAX_LINKS + 1)
                    .mapToObj(i -> i < FileFacts.MAX_LINKS ? "/soon/e" + i : "/keep/e")
                    .toArray(String[]::new);
            assertThat(rule(create("/soon/e", many)).releases()).isFalse();
        });
    }

    @Test
    void aPreviewCountsTheFilesOfEachRuleAndWhatChangesForThem() throws Exception {
        run(() -> {
            v.setRules("[[rule]];path = '/old';stores = 'tape';release = false");
            create("/old/a");
            create("/src/a.c", "/src/b.h");
            long rewritten = create("/src/c.c");
            create("/one/a");
            create("/tmp/a");
            long last = create("/same");
            String text = "[[rule]];files = '*.[ch]';release = false;[[rule]];path = '/one';stores = 'disk';"
                    + "[[rule]];path = '/tmp';archive = false;[[rule]];path = '/none'";
            Rules next = StoredRules.decode(
                    StoredRules.encode(text.replace(';', '\n'), new StoredRules.Names(_ -> null, _ -> DISK), 9));
            Rules present = RuleBook.of(v.volume, v.log).rules();

            awaitIndexed(last);
            RulesPreview preview = new RulesPreview(v.volume, v.indexes(), present, next, Set.of(TAPE, DISK));
            assertThat(preview.step()).isEqualTo(6);
            OpenFile again = v.vfs.open(ROOT, rewritten, Modes.O_RDWR);
            v.vfs.write(again, 0, MemorySegment.ofArray(new byte[1]), false);
            v.vfs.release(again);
            awaitIndexed(rewritten);
            assertThat(preview.step()).isOne();
            assertThat(preview.step()).isZero();

            assertThat(IntStream.range(0, 5).mapToLong(i -> preview.of(i).files()))
                    .containsExactly(2L, 1L, 1L, 0L, 2L);
            assertThat(preview.of(0).bytes()).isEqualTo(200);
            assertThat(preview.of(Effect.OTHER_RULE).files()).isEqualTo(5);
            assertThat(preview.of(Effect.STAYS_ONLINE).files()).isEqualTo(3);
            assertThat(preview.of(Effect.LOSES_STORE)).isEqualTo(new Tally(1, 100, "/one/a"));
            assertThat(preview.of(Effect.NOT_ARCHIVED)).isEqualTo(new Tally(1, 100, "/tmp/a"));
            assertThat(preview.of(Effect.GAINS_STORE)).isEqualTo(new Tally(1, 100, "/old/a"));
            assertThat(preview.of(Effect.BECOMES_RELEASABLE)).isEqualTo(new Tally(1, 100, "/old/a"));
            assertThat(RuleBook.of(v.volume, v.log).rules().id()).isEqualTo(present.id());
        });
    }
}
