package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.agent.CatalogSite.A;
import static org.scoutfs.archive.agent.CatalogSite.B;
import static org.scoutfs.archive.agent.CatalogSite.C;
import static org.scoutfs.archive.agent.CatalogSite.INTERVAL;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.agent.CatalogSite.Fault;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.catalog.CatalogInode;

/** Versions that do not live from one state to the next. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class BriefVersionsTest {
    private CatalogSite site;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        site = new CatalogSite(directory);
    }

    @AfterEach
    void close() {
        site.close();
    }

    private void start() throws Exception {
        site.add(A, B);
        site.first.start();
        site.save("first", A, B);
    }

    /** Writes a file, and returns some seconds after a store has archived it. */
    private void archive(String name, String text, long id, double seconds) throws Exception {
        long ino = site.write(name, text);
        site.volume().sync();
        for (long start = site.now(); !site.copies(ino).contains(id); site.pause(0.02)) {
            assertThat(site.now() - start).isLessThan(3 * INTERVAL);
        }
        site.pause(seconds);
    }

    /** Returns contents that are too large for a pack, so that they get their record without waiting for a state. */
    private static String large(String word) {
        return word + " ".repeat(2 * PackWriter.FILE_BYTES);
    }

    @Test
    void versionsThatEndRightAfterTheirCopyCanBeUndeleted() throws Exception {
        site.run(() -> {
            start();
            long start = site.now();
            archive("removed", large("removed"), A, 0.1);
            site.remove("removed");
            archive("replaced", large("replaced"), A, 0.1);
            long beforeRename = site.now();
            site.write("other", "other");
            site.rename("other", "replaced");
            archive("edited", large("first"), A, 0.1);
            long between = site.now();
            archive("edited", large("later"), A, 0.1);
            site.remove("edited");
            assertThat(site.now() - start).isLessThan(INTERVAL);
            site.save("last", A, B);

            site.assertSameStates(A, B);
            assertThat(site.undelete(A, "removed")).startsWith("removed");
            assertThat(site.undelete(A, "replaced", beforeRename)).startsWith("replaced");
            assertThat(site.undelete(A, "edited", between)).startsWith("first");
            assertThat(site.undelete(A, "edited")).startsWith("later");
        });
    }

    @Test
    void filesThatLiveOnCostNoFurtherState() throws Exception {
        site.run(() -> {
            start();
            CatalogMark before = site.mark();
            for (int i = 0; i < 4; i++) {
                archive("f" + i, large("text"), A, 1);
            }
            assertThat(site.mark()).isEqualTo(before);
        });
    }

    @Test
    void aStopKeepsAVersionThatHasJustEnded() throws Exception {
        site.run(() -> {
            site.add(B);
            site.first.start();
            site.save("first", B);
            site.add(A);
            site.save("second", A, B);
            assertThat(site.mark().writer()).isEqualTo(B);
            archive("removed", large("removed"), B, 1.5);
            site.remove("removed");
            site.volume().sync();
            site.first.stop();

            site.assertSameStates(A, B);
            assertThat(site.undelete(B, "removed")).startsWith("removed");
        });
    }

    @Test
    void aVersionThatOnlyAnotherAgentHasArchivedCanBeUndeleted() throws Exception {
        site.buckets.add(B);
        site.run(() -> {
            site.first.ownFaults.put(B, Fault.READ_ONLY);
            site.second.ownFaults.put(A, Fault.READ_ONLY);
            site.add(A, B);
            site.first.start();
            site.second.start();
            site.save("first", A, B);
            StoredRules.Names names = new StoredRules.Names(_ -> null, Map.of("b", B)::get);
            StoredRules.write(
                    site.volume(), StoredRules.encode("[[rule]]\nfiles = \"*.b\"\nstores = [\"b\"]\n", names, 1));
            site.save("second", A, B);

            archive("removed.b", large("removed"), B, 16);
            site.remove("removed.b");
            site.save("last", A, B);
            assertThat(site.mark().writer()).isEqualTo(A);
            assertThat(site.undelete(B, "removed.b")).startsWith("removed");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBusyNameGetsAnInterimCopyInEachStore(boolean twoAgents) throws Exception {
        site.buckets.add(B);
        site.run(() -> {
            site.add(A, B, C);
            if (twoAgents) {
                site.first.ownFaults.put(B, Fault.AWAY);
                site.second.ownFaults.putAll(Map.of(A, Fault.READ_ONLY, C, Fault.READ_ONLY));
                site.second.start();
                site.save("early", B);
                site.first.ownFaults.clear();
            }
            site.first.start();
            site.save("first", A, B, C);
            site.copySeconds = 0.5;
            for (long end = site.now() + 4 * INTERVAL; site.now() < end; site.pause(0.3)) {
                site.write("busy.new", "at " + site.now());
                site.rename("busy.new", "busy");
            }

            CatalogInode busy = Objects.requireNonNull(site.latestInode(B, "busy"));
            for (long id : List.of(A, B, C)) {
                assertThat(CatalogSite.hasAttribute(busy, ArchiveRecord.interimName(site.store(id))))
                        .as("the store %d%n%s", id, site.lines)
                        .isTrue();
            }
            assertThat(site.mark().writer()).isNotEqualTo(B);
        });
    }
}
