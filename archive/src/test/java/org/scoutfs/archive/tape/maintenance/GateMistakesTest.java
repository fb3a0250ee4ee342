package org.scoutfs.archive.tape.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.status.ArchiveProgress;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.host.Host;
import org.scoutfs.sim.Mistake;
import org.scoutfs.sim.Mistake.Edit;
import org.scoutfs.sim.MistakenEngine;

/**
 * Mistakes are planted in the inventory and the resolver, and in prune's use of them. The gate keeps all contents, and
 * raises its alert.
 */
@Tag("slow")
class GateMistakesTest {
    static Stream<Mistake> mistakes() {
        return Stream.of(
                mistake(
                        "a store does not know its own records",
                        "inventory/NeedReader.readInode",
                        "isOwn",
                        Edit.LEFT_OUT),
                mistake(
                        "each record counts as superseded",
                        "inventory/NeedReader.readInode",
                        "isSupersededInterim",
                        Edit.TRUE),
                mistake("the inherited past is forgotten", "inventory/Resolver.<init>", "forEach", Edit.LEFT_OUT),
                mistake("needed copies are not sorted in", "inventory/Inventory.add", "add", Edit.LEFT_OUT),
                mistake("moves are not followed", "inventory/Resolver.locate", "addMoves", Edit.LEFT_OUT),
                mistake("a pack is not taken for contents", "inventory/Resolver.locate", "isContents", Edit.LEFT_OUT),
                mistake("the stream ends early", "inventory/Inventory$Cursor.next", "next", Edit.LEFT_OUT),
                mistake(
                        "a record is not matched with its copy",
                        "inventory/Resolver.mayLeadTo",
                        "isInPack",
                        Edit.LEFT_OUT),
                mistake(
                        "large files are not looked up",
                        "inventory/Inventory$Cursor.needsObject",
                        "seek",
                        Edit.LEFT_OUT),
                mistake(
                        "packed files are not looked up",
                        "inventory/Inventory$Cursor.needsPart",
                        "seek",
                        Edit.LEFT_OUT),
                mistake("a file is taken for removed", "prune/FileNeeds.decide", "exists", Edit.LEFT_OUT),
                mistake("a file is taken for a FIFO", "prune/Sweep.isNeeded", "isNotRegularFile", Edit.TRUE));
    }

    private static Mistake mistake(String name, String where, String call, Edit edit) {
        return new Mistake(name, "archive/" + where, call, edit);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void losesNothing(Mistake mistake, @TempDir Path directory) throws Exception {
        AgedSite aged = new AgedSite(directory);
        aged.site.run(() -> {
            aged.build();
            aged.addFileWithoutState();
            aged.age();
            pruneWith(mistake, aged);
            assertThat(ArchiveProgress.of(aged.heir(), aged.site.host.clock())
                            .troubles()
                            .get(ArchiveTrouble.DAMAGED))
                    .contains("was about to be destroyed");
            assertThat(aged.prune(aged.heir(), AgedSite.DAY).problems())
                    .as("%s", aged.site.lines)
                    .isZero();
            assertThat(aged.heir().damage().inos()).isEmpty();
            aged.assertNothingIsLost();
        });
    }

    private static void pruneWith(Mistake mistake, AgedSite aged) throws Exception {
        MistakenEngine engine =
                new MistakenEngine(mistake, "org.scoutfs.archive.prune.", "org.scoutfs.archive.inventory.");
        Class<?> options = engine.loadClass(PruneOptions.class.getName());
        Class<?> prune = engine.loadClass(Prune.class.getName());
        Object keepsDay =
                options.getConstructor(long.class, long.class, boolean.class).newInstance(0, AgedSite.DAY, false);
        prune.getMethod("run")
                .invoke(prune.getConstructor(Volume.class, ArchiveStore.class, Host.class, AgentLog.class, options)
                        .newInstance(aged.site.volume, aged.heir(), aged.site.host, aged.site.log, keepsDay));
        assertThat(engine.isPlanted()).isTrue();
    }
}
