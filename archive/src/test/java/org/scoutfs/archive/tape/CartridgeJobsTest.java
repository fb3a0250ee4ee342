package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.library.Mount;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;

/** Labelling, import, export, draining and attaching. */
class CartridgeJobsTest {
    private JobBench bench = new JobBench(2);

    private List<String> recorded() throws IOException {
        return TapeStores.data(bench.store()).cartridges().all().stream()
                .map(CartridgeRecord::barcode)
                .toList();
    }

    /** As another program would write it. */
    private void prepare(String barcode, Use use) throws Exception {
        bench.kinds.put("prepare", job -> {
            try (Mount mount = job.library().mount(barcode, () -> false)) {
                mount.drive().useVariableBlocks();
                mount.drive().rewind();
                use.on(mount.drive());
            }
        });
        assertThat(bench.command("prepare")).isEmpty();
    }

    private interface Use {
        void on(Drive drive) throws IOException;
    }

    private static void writeFile(Drive drive) throws IOException {
        drive.write(MemorySegment.ofArray(new byte[4096]));
        drive.writeFilemark();
    }

    private Label label(String store, String barcode) {
        return Label.create(bench.host, store, barcode, 4096);
    }

    @Test
    void onlyBlankCartridgesAreWritten() throws Exception {
        bench.run(List.of("warm", "other"), () -> {
            List<SimulatedCartridge> unfit = Stream.of("A1", "A2", "A3", "A4", "A5", "CLN001L1")
                    .map(bench::insert)
                    .toList();
            Stream.of("D1", "D2", "D3").forEach(bench::insert);
            String own = TapeStores.data(bench.store()).store();
            prepare("A1", CartridgeJobsTest::writeFile);
            prepare("A2", drive -> Cartridge.label(drive, label("foreign", "A2")));
            prepare("A3", drive -> {
                Cartridge.label(drive, label(own, "A3"));
                writeFile(drive);
            });
            unfit.get(3).setWriteProtected(true);
            TapeStores.data(bench.new Program("host1").stores.getLast())
                    .cartridges()
                    .put(CartridgeRecord.of(label("other", "A5")));
            List<Integer> sizes = unfit.stream().map(SimulatedCartridge::size).toList();

            assertThat(bench.command("label", "a1", "A2", "A3", "A4", "A5", "CLN001L1", "NONE", "d3", "D3"))
                    .contains("! A1 is not labelled", "of store foreign", "lacks their record", "write protected")
                    .contains(
                            "belongs to the store other", "\nD3 is labelled\n", "\nfailed: A", "; and 6 more problems");
            assertThat(bench.command("label", "--blank", "1"))
                    .contains("A4 is skipped")
                    .endsWith("D1 is labelled");
            assertThat(bench.command("label", "--blank", "2")).contains("D2 is labelled", "failed: 1 of 2");

            assertThat(recorded()).containsExactly("D1", "D2", "D3");
            assertThat(unfit).map(SimulatedCartridge::size).isEqualTo(sizes);
            assertThat(unfit.subList(4, 6)).allMatch(cartridge -> cartridge.loads() == 0);
        });
    }

    @Test
    void aKillAtAnyCommandIsHealedByRepeating() throws Exception {
        Set<String> endings = new TreeSet<>();
        AtomicBoolean struck = new AtomicBoolean(true);
        for (int step = 0; struck.get(); step++) {
            int commands = step;
            bench = new JobBench(1);
            bench.run(() -> {
                SimulatedCartridge cartridge = bench.insert("A1");
                bench.library.drive(0).failAfter(commands, SimulatedDrive.Fault.KILL);
                JobBench.Program first = bench.start("host0", "label", "A1");
                while (!first.ended && !first.bus.isKilled()) {
                    bench.pause(5);
                }
                struck.set(first.bus.isKilled());
                bench.library.drive(0).failAfter(0, null);
                first.kill();
                endings.add(bench.command("label", "A1"));
                assertThat(recorded()).as("killed at %d", commands).containsExactly("A1");
                assertThat(cartridge.size()).isEqualTo(2);
            });
        }
        assertThat(endings)
                .containsExactlyInAnyOrder(
                        "A1 is labelled", "A1 had its label, and is now recorded", "A1 is labelled already");
    }

    @Test
    void withoutARobotTheInsertedCartridgeGetsABarcodeThatIsNotTaken() throws Exception {
        bench = new JobBench(0);
        bench.run(() -> {
            assertThat(bench.command("label", "one")).contains("has no cartridge; insert one");
            bench.library.drive(0).insert(new SimulatedCartridge("x"));
            assertThat(bench.command("label", "--blank", "1")).contains("no robot");
            assertThat(bench.command("label", "one", "two")).contains("name one barcode");
            assertThat(bench.command("label", "one")).isEqualTo("ONE is labelled");
            assertThat(bench.command("label", "two")).contains("labelled already, as ONE");
            assertThat(bench.command("export", "one")).isEqualTo("ONE is ejected");

            bench.library.drive(0).remove();
            bench.library.drive(0).insert(new SimulatedCartridge("y"));
            assertThat(bench.command("label", "one")).contains("the store has one with that barcode");
            assertThat(bench.command("label", "two")).isEqualTo("TWO is labelled");
            assertThat(recorded()).containsExactly("ONE", "TWO");
        });
    }

    @Test
    void cartridgesLeaveAndComeThroughMailSlots() throws Exception {
        bench.run(() -> {
            List<SimulatedCartridge> all =
                    Stream.of("A1", "A2", "A3").map(bench::insert).toList();
            bench.agent();
            assertThat(bench.command("export", "a1", "B9", "A2", "A3"))
                    .contains("A1 is in a mail slot", "! B9 is not exported: the barcode is unknown")
                    .contains("A2 is in a mail slot", "! A3 is not exported");
            assertThat(bench.library.addressOf(all.getFirst())).isEqualTo(SimulatedLibrary.MAIL_SLOT);
            assertThat(bench.command("import"))
                    .isEqualTo("A1 is imported\nA2 is imported\nthe library has 3 cartridges");
        });
    }

    @Test
    void unknownBarcodesAreRefusedAndOtherStoresAreNamed() throws Exception {
        bench.run(List.of("warm", "other"), () -> {
            bench.insert("A1");
            bench.insert("B1");
            TapeStores.data(bench.new Program("host1").stores.getLast())
                    .cartridges()
                    .put(CartridgeRecord.of(label("other", "B1")));
            TapeStores.data(bench.store())
                    .cartridges()
                    .put(CartridgeRecord.of(label(TapeStores.data(bench.store()).store(), "SHELF")));
            bench.agent();

            for (String kind : List.of("label", "verify", "lose", "export")) {
                assertThat(bench.command(kind, "Z9"))
                        .containsPattern("\nrefused: .*Z9.*: the barcode is unknown")
                        .doesNotContain("insert");
            }
            assertThat(bench.command("verify", "Z9", "SHELF")).contains("SHELF is absent; insert it", "\nfailed: ");
            assertThat(bench.command("lose", "B1"))
                    .contains("refused: cannot give up B1: it belongs to the store other");
            assertThat(bench.command("verify", "--older-than", "0")).isEqualTo("no cartridge is due");
            assertThat(bench.command("export", "A1", "B1"))
                    .isEqualTo("A1 is in a mail slot; it is not a cartridge of this store\n"
                            + "B1 is in a mail slot; it belongs to the store other");
        });
    }

    @Test
    void aDrainedDriveIsEmptiedAndStaysUnused() throws Exception {
        bench.run(() -> {
            bench.insert("A1");
            bench.insert("A2");
            bench.command("label", "A1");
            SimulatedDrive used = bench.library.drive(bench.library.drive(0).cartridge() != null ? 0 : 1);
            assertThat(bench.command("drain", "nothing"))
                    .contains("refused: the library has no drive with the serial number", used.serial());
            assertThat(bench.command("drain", used.serial().toLowerCase(Locale.ROOT)))
                    .endsWith("is drained and empty");
            assertThat(used.cartridge()).isNull();

            long writes = used.count(SimulatedDrive.WRITE);
            JobBench.Program agent = bench.agent();
            assertThat(bench.command("label", "A2")).isEqualTo("A2 is labelled");
            assertThat(used.count(SimulatedDrive.WRITE)).isEqualTo(writes);
            assertThat(bench.command("undrain", used.serial())).endsWith("is no longer drained");
            assertThat(bench.command("undrain", used.serial())).endsWith("was not drained");
            assertThat(agent.site.libraries().of(agent.stores.getFirst()).drives())
                    .isEqualTo(2);
            assertThat(TapeStores.data(bench.store()).settings().drained()).isEmpty();
        });
    }

    @Test
    void attachingKeepsWhatIsNotNamedAndAnAgentWithOldSettingsTakesNoJobs() throws Exception {
        bench.run(() -> {
            JobBench.Program agent = bench.agent();
            bench.command("drain", bench.library.drive(0).serial());
            TapeAccess elsewhere =
                    new TapeAccess(() -> "host1", new SimulatedLibrary(bench.host, Timing.LTO9, 1, 2)::bus);
            assertThat(new Attachment(null, 1L << 30, null).attach(bench.store(), elsewhere, bench.host))
                    .last()
                    .isEqualTo("an agent that runs on host0 keeps the former settings: restart it");
            assertThat(new Attachment(null, null, null).attach(bench.store(), elsewhere, bench.host))
                    .last()
                    .asString()
                    .contains("restart them on all hosts");
            TapeSettings settings = TapeStores.data(bench.store()).settings();
            assertThat(settings.host()).isEqualTo("host1");
            assertThat(settings.limits().batchBytes()).isEqualTo(1L << 30);
            assertThat(settings.drained()).hasSize(1);
            assertThat(bench.command("import")).contains("was attached to another library");

            agent.kill();
            bench.place().put("tape/settings", new byte[] {1});
            assertThat(new Attachment(null, null, 5L)
                            .attach(ArchiveStore.open(bench.place(), 1), elsewhere, bench.host))
                    .hasSize(2);
            assertThat(TapeStores.data(bench.store()).settings().waitSeconds()).isEqualTo(5);
        });
    }
}
