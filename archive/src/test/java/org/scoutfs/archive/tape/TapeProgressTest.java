package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.agent.Explanation;
import org.scoutfs.archive.agent.Obstacles;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;

/** What a real agent reports of its library, and what users are told. */
class TapeProgressTest {
    private TapeFixture site;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        site = new TapeFixture(directory, Timing.LTO9, 2);
    }

    private ArchiveStore store() throws IOException {
        return site.stores().getFirst();
    }

    private @Nullable LibraryReport report() throws IOException {

        return TapeProgress.lastReported(store(), site.host.clock().wallTime().seconds())
                .library();
    }

    private String explain(long ino) throws Exception {
        ArchiveSettings settings = ArchiveSettings.read(site.volume);
        FileStatus file = new FileStatuses(TestContexts.of(site.volume, site.stores(), site.host, site.log)).read(ino);
        long now = site.host.clock().wallTime().seconds();
        Obstacles none = new Obstacles(Set.of(), Set.of(), Long.MAX_VALUE, Map.of(), false, null);
        return Explanation.of(file, site.stores(), none, settings, now).text();
    }

    private String command(String kind, String... arguments) throws Exception {
        List<ArchiveStore> stores = site.stores();
        List<String> lines = new ArrayList<>();
        try (Libraries libraries = new Libraries(stores, site.access(0), site.host, _ -> {})) {
            JobSite none = new JobSite(stores, libraries, site.host, null, Map.of(), _ -> {});
            new JobClient(none, stores.getFirst(), new JobClient.Listener() {
                        @Override
                        public void line(JobReport.Line line) {
                            lines.add(line.text());
                        }

                        @Override
                        public void progress(String text) {}

                        @Override
                        public void remark(String text) {}
                    })
                    .run(kind, List.of(arguments));
        }
        return String.join("\n", lines);
    }

    @Test
    void queuesAndTheWantedCartridgeAreReportedWhileTheAgentRuns() throws Exception {
        site.run(() -> {
            site.addStore("A", 2, 1 << 30, TapeFixture.SMALL);
            site.start(0);
            site.await("a report", () -> report() != null && report().drives().size() == 2);
            assertThat(report().counts().free()).isEqualTo(2);
            assertThat(report().failures()).isEmpty();

            long ino = site.create("file", 8192);
            site.volume.sync();
            site.await("it is queued", () -> report().queues().files() == 1);
            assertThat(report().queues().bytes()).isEqualTo(8192);
            assertThat(explain(ino)).startsWith("archived with a batch for tape that begins within");
            site.await(
                    "it is written",
                    () -> site.copies(ino) == 1 && report().queues().files() == 0);
            assertThat(report().queues().bytes()).isZero();
            assertThat(report().counts().free()).isEqualTo(1);

            String barcode = site.origin(ino, 0).barcode();
            site.release(List.of(ino));
            assertThat(command("export", barcode)).isEqualTo(barcode + " is in a mail slot");
            site.library.remove(site.cartridges.get(barcode));
            site.request(List.of(ino));
            site.await("it is wanted", () -> report().stock().wanted().equals(List.of(barcode)));
            assertThat(report().queues().recalls()).isEqualTo(1);
            assertThat(explain(ino)).startsWith("waits for the cartridge " + barcode);

            site.library.put(SimulatedLibrary.MAIL_SLOT, site.cartridges.get(barcode));
            site.await("it is staged", () -> report().queues().recalls() == 0 && !site.hasRequests());
            assertThat(report().stock().wanted()).isEmpty();
            site.stopAgents();
            assertThat(report()).isNull();
            assertThat(explain(site.create("later", 1))).startsWith("waits for the agent with the tape drives");
        });
    }

    @Test
    void anIdleAgentWritesNoMoreOftenAndNoticesALibraryThatIsGone() throws Exception {
        site.run(() -> {
            site.addStore("A", 2, 1 << 30, TapeFixture.SMALL);
            site.start(0);
            site.pause(150);
            Set<String> statuses = new HashSet<>();
            for (int second = 0; second < 200; second += 10) {
                statuses.add(store().statuses().reports().getFirst().toString());
                site.pause(10);
            }
            assertThat(statuses).hasSizeLessThanOrEqualTo(2);

            site.library.setPlugged(site.library, false);
            site.await("the failure", () -> !report().failures().isEmpty());
            assertThat(report().counts().free()).isEqualTo(1);
        });
    }
}
