package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.value.TimeSpan;

/** Prune keeps the past that any store of the volume has, for the longest time that any of them was promised. */
class PastOfAllStoresTest {
    private static final long DAY = PruneFixture.DAY;

    private StoresFixture f;
    private RuledVolume v;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        f = new StoresFixture(directory);
        v = f.v;
    }

    @AfterEach
    void close() {
        f.close();
    }

    private Prune.Result prune(long id, long keepSeconds, boolean discardsLost) throws Exception {
        try (Stream<Path> all = Stream.concat(Files.walk(f.path(A)), Files.walk(f.path(B)))) {
            for (Path path : all.toList()) {
                Files.setLastModifiedTime(path, FileTime.fromMillis(1000));
            }
        }
        set(keepSeconds);
        confirm();
        ArchiveContext context = f.context();
        return TestUpkeep.prune(
                context, context.stores().store(id), new Prune.Options(0, 0, false, true, false, discardsLost));
    }

    @Test
    void aCopyThatOnlyTheStatesOfAnotherStoreNameStaysAsLongAsThey() throws Exception {
        f.run(() -> {
            f.add(A, B);
            v.setRules("[[rule]];stores = ['disk']");
            f.start();
            long file = v.create("/scan", PackWriter.FILE_BYTES + 1);
            v.awaitCopies(file, B);
            f.awaitState(A);
            v.create("/other", 0);
            v.move("/other", "/scan");
            v.vfs.forget(file, 1);
            f.awaitState(A);
            f.awaitState(B);
            v.stop();
            String latest = "-%08x-"
                    .formatted(new Catalog(f.store(B).storage()).latest().number());
            List<String> earlier = new ArrayList<>();
            f.store(B)
                    .storage()
                    .forEach("catalog/histories/", state -> state.name().contains(latest) || earlier.add(state.name()));
            f.store(B).storage().delete(earlier);

            assertThat(prune(B, TimeSpan.FOREVER, true).objects()).isZero();
            assertThat(v.lines.toString()).doesNotContain("giving up lost states");
            assertThat(prune(B, TimeSpan.FOREVER, false).objects()).isZero();
            assertThat(prune(B, 0, false).objects()).isOne();
        });
    }

    private long forPrune() throws Exception {
        return KeepPast.forPrune(ArchiveSettings.read(v.volume), List.of(f.store(A), f.store(B)));
    }

    private void set(long seconds) throws Exception {
        f.change(settings -> settings.with(Setting.KEEP_PAST, seconds));
    }

    private void confirm() throws Exception {
        f.change(settings -> KeepPast.confirm(settings, v.now()));
    }

    @Test
    void anUnsetKeepPastIsForeverAndNoDecision() throws Exception {
        f.run(() -> {
            f.add(A, B);
            ArchiveSettings.copy(v.volume, f.store(A));
            assertThat(forPrune()).isEqualTo(TimeSpan.FOREVER);
            set(90 * DAY);
            assertThat(forPrune()).isEqualTo(90 * DAY);
        });
    }

    @Test
    void aTimeBelowADayHoldsOnlyWhileItIsTheConfirmedOne() throws Exception {
        f.run(() -> {
            set(0);
            assertThatThrownBy(this::forPrune).hasMessageContaining("only 0 seconds");
            confirm();
            assertThat(forPrune()).isZero();
            set(90);
            assertThatThrownBy(this::forPrune).hasMessageContaining("only 90 seconds");
        });
    }

    /** Raises keep-past in one store, goes back to the settings from before that, and changes another setting. */
    private void goBackToAShorterPast() throws Exception {
        f.add(A, B);
        set(DAY);
        confirm();
        String snapshot = v.facts(Volume.ROOT).attribute(FileFacts.ARCHIVE_SETTINGS);
        set(90 * DAY);
        ArchiveSettings.copy(v.volume, f.store(B));
        v.set(Volume.ROOT, FileFacts.ARCHIVE_SETTINGS, snapshot);
        v.pause(60);
        f.change(settings -> settings.with(Setting.KEEP, 1L));
    }

    @Test
    void theLongerPastOfAStoreHoldsUntilAShorterOneIsConfirmed() throws Exception {
        f.run(() -> {
            goBackToAShorterPast();
            f.context().stores().writeSettings(v.volume, v.log);
            assertThat(v.lines.toString()).contains("it has a keep-past of 90 days");
            assertThat(forPrune()).isEqualTo(90 * DAY);
            confirm();
            assertThat(forPrune()).isEqualTo(DAY);
            ArchiveSettings.copy(v.volume, f.store(B));
            assertThat(KeepPast.decided(ArchiveSettings.read(f.store(B)))).isEqualTo(DAY);
        });
    }

    @Test
    void anAgentTakesTheLongerPastOfAStoreWithOlderSettings() throws Exception {
        f.run(() -> {
            goBackToAShorterPast();
            f.start();
            v.awaitCopies(v.create("/file", 100), A, B);
            assertThat(KeepPast.decided(ArchiveSettings.read(v.volume))).isEqualTo(90 * DAY);
        });
    }
}
