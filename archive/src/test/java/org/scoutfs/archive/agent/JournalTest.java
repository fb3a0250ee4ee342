package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.scoutfs.archive.agent.CatalogSite.A;
import static org.scoutfs.archive.agent.CatalogSite.B;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.JournalDays;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.format.IndexMark;

/** What the agents write into the journal, and what prune does with it. */
class JournalTest {
    private static final long DAY = TimeUnit.DAYS.toSeconds(1);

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

    @Test
    void eachStoreHasTheEventsOfAllWithAnyName() throws Exception {
        String name = "100% a+b\tc\n\u00e4";
        site.run(() -> {
            site.add(A, B);
            site.mkdir("dir", 7);
            site.write("dir/" + name, "five.", 8);
            site.first.runOnce();
            for (long id : List.of(A, B)) {
                assertThat(site.journal(id))
                        .extracting(Event::kind, Event::user, Event::owner, Event::path, Event::store, Event::bytes)
                        .containsExactlyInAnyOrder(
                                tuple(Event.Kind.ARCHIVE, Event.NOBODY, 8L, "/dir/" + name, "s1", 5L),
                                tuple(Event.Kind.ARCHIVE, Event.NOBODY, 8L, "/dir/" + name, "s2", 5L));
            }
        });
    }

    @Test
    void aRecallAndAReleaseNameTheUserWhoHasAsked() throws Exception {
        site.run(() -> {
            site.add(A);
            long ino = site.write("file", "five.", 8);
            site.first.start();
            site.save("other", A);
            for (IndexMark.Kind kind : List.of(IndexMark.Kind.RELEASE, IndexMark.Kind.STAGE)) {
                int before = site.journal(A).size();
                site.volume()
                        .indexes()
                        .change(
                                List.of(AttributeChange.add(ino, new IndexMark(kind, 9, 2))),
                                VolumeIndexes.Failed.THROW);
                site.await("the event", () -> site.journal(A).size() > before);
            }
            assertThat(site.journal(A))
                    .extracting(Event::kind, Event::user, Event::path, Event::store, Event::bytes)
                    .endsWith(
                            tuple(Event.Kind.RELEASE, 9L, "/file", "", 5L),
                            tuple(Event.Kind.RECALL, 9L, "/file", "s1", 5L));
        });
    }

    @Test
    void eventsWaitForAStoreAndThoseThatDoNotFitLeaveAGap() throws Exception {
        site.run(() -> {
            site.add(A);
            ArchiveContext context = site.context();
            site.faults.put(A, CatalogSite.Fault.READ_ONLY);
            for (int i = 0; i < 150_000; i++) {
                context.journal().note(Event.Kind.POLICY, 0, 0, "");
            }
            context.journal().write();
            assertThat(site.lines.toString()).containsOnlyOnce("the journal lacks the latest events");

            site.faults.clear();
            context.journal().write();

            List<Event> events = site.journal(A);
            assertThat(events.getLast().detail()).isEqualTo((150_001 - events.size()) + " events are missing");
        });
    }

    @Test
    void pruneLeavesADayWithADamagedObjectAsItIs() throws Exception {
        site.run(() -> {
            site.add(A);
            site.write("file", "text");
            site.first.runOnce();
            String day = JournalDays.day(site.now() - 2 * DAY);
            site.store(A).storage().put(JournalDays.name(day, "sound"), JournalDays.compress(""));
            site.store(A).storage().put(JournalDays.name(day, "damaged"), new byte[30]);
            ArchiveContext context = site.context();

            new Prune(context, Prune.Options.USUAL).run(context.stores().all());

            assertThat(site.path(A).resolve(JournalDays.name(day, "damaged"))).exists();
        });
    }

    @Test
    void pruneExpiresMergesAndCopiesTheDays() throws Exception {
        site.run(() -> {
            site.add(A, B);
            site.write("file", "text");
            site.first.runOnce();
            ArchiveSettings.change(site.volume(), site.host().clock(), now -> now.with(Setting.KEEP_JOURNAL, 5 * DAY));
            List<Event> kept = new ArrayList<>();
            for (int days : List.of(7, 3, 3, 2)) {
                long seconds = site.now() - days * DAY;
                Event event = new Event(
                        1000 * seconds, kept.size(), "h", Event.Kind.POLICY, 0, Event.NOBODY, 0, "", "", 0, "");
                site.store(A)
                        .storage()
                        .put(
                                JournalDays.name(JournalDays.day(seconds), "n" + kept.size()),
                                JournalDays.compress(event.encode()));
                kept.addAll(days < 5 ? List.of(event) : List.of());
            }
            kept.addAll(site.journal(B));
            ArchiveContext context = site.context();

            new Prune(context, Prune.Options.USUAL).run(context.stores().all());

            assertThat(site.journal(B)).isEqualTo(kept).isEqualTo(site.journal(A));
            assertThat(site.path(A)
                            .resolve(JournalDays.FOLDER + JournalDays.day(site.now() - 3 * DAY))
                            .toFile()
                            .list())
                    .hasSize(1);
        });
    }
}
