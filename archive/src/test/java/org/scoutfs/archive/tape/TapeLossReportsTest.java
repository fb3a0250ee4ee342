package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.tape.RepackSite.LIMITS;
import static org.scoutfs.archive.tape.TapeFixture.MIB;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.Explainer;
import org.scoutfs.archive.agent.Explanation;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.format.IndexMark;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.tape.sim.Timing;

/** What is reported of copies on damaged and lost cartridges, and that it ends with a repack. */
@Tag("slow")
class TapeLossReportsTest {
    @TempDir
    private Path directory;

    private TapeFixture site;
    private RepackSite jobs;

    private void run(TapeFixture.Step test) throws Exception {
        site = new TapeFixture(directory, Timing.NONE, 2);
        jobs = new RepackSite(site);
        site.run(test);
    }

    private String explain(long ino) throws Exception {
        Explainer explainer =
                new Explainer(TestContexts.of(site.volume, site.stores(), site.host, site.log), _ -> false);
        Asker root = new Asker(0, 0, Set.of(), true, ino, List.of(), Set.of(), List.of());
        Explanation answer = Explanation.decode(explainer.answer(root, new byte[0]));
        return answer.copies() + " of " + answer.wanted() + ", " + answer.text();
    }

    private Map<ArchiveTrouble, String> troubles() throws Exception {
        return ArchiveProgress.of(jobs.store(), site.host.clock()).troubles();
    }

    /** The lines of the agent. */
    private boolean isReportedLost(String barcode) throws Exception {
        LibraryReport report = LibraryReport.of(status());
        return report != null && report.counts().lost().equals(List.of(barcode));
    }

    private AgentStatus status() throws Exception {
        return jobs.store().statuses().reports().getFirst();
    }

    @Test
    void damagedAndLostCopiesDoNotCountUntilTheyAreMadeAnew() throws Exception {
        run(() -> {
            site.addStore("A", 3, 40 * MIB, LIMITS);
            site.addDirectoryStore("disk");
            long damaged = site.create("damaged", MIB);
            long sound = site.create("sound", 100);
            site.archive();
            site.release(List.of(damaged));
            jobs.damage(damaged);

            assertThat(jobs.job("verify", "A0")).endsWith("failed");
            assertThat(explain(damaged)).startsWith("1 of 2, nothing: a copy is damaged");
            assertThat(explain(sound)).startsWith("2 of 2").contains("a copy is on a suspect cartridge");
            assertThat(troubles().get(ArchiveTrouble.DAMAGED)).contains("/damaged: cartridge A0");

            assertThat(jobs.job("repack", "A0", "--to=A1")).endsWith("ok");
            assertThat(troubles()).doesNotContainKey(ArchiveTrouble.DAMAGED);
            assertThat(explain(damaged)).startsWith("2 of 2").doesNotContain("cartridge");

            site.start(0);
            jobs.inAgent("lose", "A1");
            assertThat(explain(damaged)).startsWith("1 of 2").contains("a copy is on a lost cartridge");
            site.await("the loss is reported", () -> isReportedLost("A1"));
            jobs.inAgent("repack", "A1");
            assertThat(explain(sound)).startsWith("2 of 2").doesNotContain("cartridge");
            site.await("the report ends", () -> !isReportedLost("A1"));
        });
    }

    @Test
    void aFileIsLostWithTheCartridgeOfItsLastPiece() throws Exception {
        run(() -> {
            site.addStore("A", 3, 6 * MIB, LIMITS);
            long large = site.create("large", 9 * MIB);
            site.archive();
            site.release(List.of(large));
            assertThat(jobs.barcodes(large)).hasSizeGreaterThan(1);

            assertThat(jobs.job("lose", jobs.barcodes(large).getLast())).endsWith("ok");

            assertThat(explain(large)).startsWith("0 of 1, nothing: its cartridge is lost");
        });
    }

    @Test
    void whatARepackHasCopiedIsReleasedThoughTheCartridgeIsKept() throws Exception {
        run(() -> {
            site.addStore("A", 2, 40 * MIB, LIMITS);
            long lost = site.create("lost", MIB);
            long sound = site.create("sound", 100);
            site.archive();
            site.release(List.of(lost));
            jobs.damage(lost);
            assertThat(jobs.job("verify", "A0")).endsWith("failed");
            site.start(0);
            requestRelease(sound);
            site.await("the refusal", () -> troubles().containsKey(ArchiveTrouble.RELEASING));

            assertThatThrownBy(() -> jobs.inAgent("repack", "A0")).hasMessageContaining("could not be copied");

            site.await("the refusal ends", () -> !troubles().containsKey(ArchiveTrouble.RELEASING));
            requestRelease(sound);
            site.await("the release", () -> site.facts(sound).stat().onlineBlocks() == 0);
            site.assertRight(List.of(sound));
            assertThat(explain(lost)).startsWith("0 of 1, nothing: its contents are lost");
        });
    }

    private void requestRelease(long ino) throws Exception {
        IndexMark mark = new IndexMark(IndexMark.Kind.RELEASE, 1000, 1);
        site.indexes().change(List.of(AttributeChange.add(ino, mark)), VolumeIndexes.Failed.THROW);
        site.indexes().refresh();
    }
}
