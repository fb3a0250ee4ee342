package org.scoutfs.tape.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.tape.library.Site.NEVER;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.scoutfs.tape.sim.SimulatedBus;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.SimulatedDrive.Fault;
import org.scoutfs.tape.sim.SimulatedLibrary;

/**
 * Four threads mount, export and import while all goes wrong. No mount has a wrong cartridge or shares its drive, no
 * call hangs, and afterwards all works again. {@code -Dscoutfs.seeds=1000} gives more seeds.
 */
class LibrarySimulationTest {
    @Test
    void mountsAreRightAndAllRecovers() throws Exception {
        long first = Long.getLong("scoutfs.seed", new Random().nextInt(1_000_000_000));
        int seeds = Integer.getInteger("scoutfs.seeds", 3);
        int mounts = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            System.out.println("-Dscoutfs.seed=" + seed);
            Run run = new Run(seed);
            try {
                run.site.run(run::all);
            } catch (Exception | AssertionError e) {
                throw new AssertionError("-Dscoutfs.seed=" + seed + "\n" + String.join("\n", run.site.log), e);
            }
            run.site.close();
            mounts += run.mounts;
        }
        System.out.println(mounts + " mounts amid faults");
        assertThat(mounts).isPositive();
    }

    private static final class Run {
        final Site site;
        int mounts;

        private final Random random;
        private final int drives;
        private final List<SimulatedCartridge> cartridges = new ArrayList<>();
        private final Set<List<Object>> held = new HashSet<>();
        private boolean calm;

        Run(long seed) throws IOException {
            random = new Random(seed);
            drives = 1 + random.nextInt(1000) % 3;
            site = new Site(seed, drives, 9);
            for (int i = 0; i < 6; i++) {
                cartridges.add(site.insert("T" + i));
            }
        }

        void all() throws Exception {
            List<Future<?>> users = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                users.add(site.spawn(() -> {
                    while (!calm) {
                        work();
                        site.pass(random.nextInt(60));
                    }
                    return null;
                }));
            }
            try {
                for (int i = 0; i < 40; i++) {
                    site.pass(random.nextInt(200));
                    disturb();
                }
            } finally {
                calm = true;
            }
            mend();
            for (Future<?> user : users) {
                user.get();
            }
            if (site.bus.isKilled()) {
                site.restart();
            }
            site.library.importAll();
            site.pass(1500);
            assertThat(site.library.drives()).isEqualTo(drives);
            assertThat(site.library.state().stuck()).isEmpty();
            for (SimulatedCartridge cartridge : cartridges) {
                assertThat(site.devices.addressOf(cartridge)).isGreaterThanOrEqualTo(SimulatedLibrary.FIRST_SLOT);
            }
            for (SimulatedCartridge cartridge : cartridges) {
                site.use(cartridge.barcode());
            }
        }

        private void work() throws InterruptedException {
            Library library = site.library;
            SimulatedBus bus = site.bus;
            int index = random.nextInt(6);
            String barcode = "T" + index;
            try {
                switch (random.nextInt(12)) {
                    case 0 -> library.export(barcode, NEVER);
                    case 1 -> library.importAll();
                    case 2, 3 -> hold(bus, library.mountBoth(barcode, "T" + (index + 1) % 6, NEVER));
                    case 4 -> hold(bus, List.of(library.mount(barcode, () -> random.nextInt(20) == 0)));
                    default -> hold(bus, List.of(library.mount(barcode, NEVER)));
                }
            } catch (AbsentException e) {
                library.want(e.barcode());
            } catch (IOException e) {
                assertThat(e).hasMessageContaining(" ");
            }
        }

        private void hold(SimulatedBus bus, List<Mount> taken) throws InterruptedException {
            for (Mount mount : taken) {
                assertThat(held.add(List.of(bus, mount.drive().name()))).isTrue();
            }
            site.pass(random.nextInt(60));
            for (Mount mount : taken) {
                try {
                    site.numberOf(mount);
                    mounts++;
                } catch (IOException e) {
                    mount.failed(e);
                }
                held.remove(List.of(bus, mount.drive().name()));
                mount.close();
            }
        }

        private void disturb() {
            if (site.bus.isKilled()) {
                site.restart();
            }
            SimulatedDrive drive = site.devices.drive(random.nextInt(drives));
            List<Fault> faults = List.of(Fault.values());
            Fault fault = faults.get(random.nextInt(faults.size()));
            switch (random.nextInt(14)) {
                case 0, 1, 2 -> drive.failAfter(random.nextInt(20), fault);
                case 3, 4, 5 -> site.devices.failAfter(random.nextInt(30), fault);
                case 6 -> cartridges.get(random.nextInt(6)).setStuck(true);
                case 7 -> site.devices.setPlugged(random.nextBoolean() ? drive : site.devices, false);
                case 8 -> site.devices.setDoorOpen(true);
                case 9 -> site.library.drain(Set.of(drive.serial()));
                case 10 -> site.restart();
                default -> mend();
            }
        }

        private void mend() {
            site.library.drain(Set.of());
            site.devices.setDoorOpen(false);
            site.devices.setPlugged(site.devices, true);
            site.devices.failAfter(0, null);
            cartridges.forEach(cartridge -> cartridge.setStuck(false));
            for (int i = 0; i < drives; i++) {
                site.devices.setPlugged(site.devices.drive(i), true);
                site.devices.drive(i).failAfter(0, null);
            }
        }
    }
}
