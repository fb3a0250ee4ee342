package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.MemoryStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.host.Host;
import org.scoutfs.host.Simulation;
import org.scoutfs.tape.sim.SimulatedBus;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;

/**
 * Tape stores and a simulated library on host0, without a volume. Each agent and each command is a process of its own.
 */
final class JobBench {
    final Simulation simulation = new Simulation(1);
    final Host host = simulation.host(1);
    final SimulatedLibrary library;
    final Map<String, TapeJob> kinds = new HashMap<>(JobKinds.ALL);
    final List<String> calls = new ArrayList<>();

    private final Map<String, MemoryStorage> places = new LinkedHashMap<>();
    private final Map<String, Program> holders = new HashMap<>();
    private final List<Program> processes = new ArrayList<>();

    /** Without a robot if there are no drives. */
    JobBench(int drives) {
        library = drives == 0
                ? SimulatedLibrary.withoutRobot(host, Timing.LTO9)
                : new SimulatedLibrary(host, Timing.LTO9, drives, 12, 2);
    }

    /** @param names of the stores; jobs go to the first */
    void run(List<String> names, Simulation.Body test) throws Exception {
        try (simulation) {
            simulation.call(TimeUnit.DAYS.toNanos(30), () -> {
                for (String name : names) {
                    places.put(
                            name,
                            new MemoryStorage(() -> host.clock().wallTime().seconds()));
                    TapeSettings settings =
                            new Attachment(null, null, null).settings(new TapeAccess(() -> "host0", library::bus));
                    new NewStore(places.size(), 7, false).create(places.get(name), settings);
                }
                try {
                    test.run();
                } finally {
                    processes.forEach(Program::kill);
                    pause(5);
                }
                return null;
            });
            assertThat(simulation.failures()).isEmpty();
        }
    }

    void run(Simulation.Body test) throws Exception {
        run(List.of("warm"), test);
    }

    ObjectStorage place() {
        return places.values().iterator().next();
    }

    ArchiveStore store() throws IOException {
        return new Program("host1").stores.getFirst();
    }

    SimulatedCartridge insert(String barcode) {
        SimulatedCartridge cartridge = new SimulatedCartridge(barcode);
        library.insert(cartridge);
        return cartridge;
    }

    void pause(long seconds) throws InterruptedException {
        host.clock().sleep(TimeUnit.SECONDS.toNanos(seconds));
    }

    /** What an agent does for jobs. */
    Program agent() throws IOException {
        Program agent = new Program("host0");
        assertThat(agent.stores.getFirst().tryLock()).isNotNull();
        JobRunner runner = new JobRunner(agent.site, agent.stores.getFirst(), () -> agent.killed);
        agent.start(() -> {
            while (!agent.killed) {
                runner.poll();
                pause(1);
            }
        });
        return agent;
    }

    /** Starts a command. */
    Program start(String hostName, String kind, String... arguments) throws IOException {
        Program command = new Program(hostName);
        command.start(() -> command.client.run(kind, List.of(arguments)));
        return command;
    }

    /** Runs a command on the host with the drives. */
    String command(String kind, String... arguments) throws Exception {
        return start("host0", kind, arguments).result();
    }

    final class Program implements JobClient.Listener {
        final SimulatedBus bus = library.bus();
        final List<ArchiveStore> stores = new ArrayList<>();
        final List<String> shown = new ArrayList<>();
        final TapeAccess access;
        final JobSite site;
        final JobClient client;
        boolean killed;
        boolean ended;

        Program(String hostName) throws IOException {
            for (String name : places.keySet()) {
                stores.add(ArchiveStore.open(storage(name), 1));
            }
            access = new TapeAccess(() -> hostName, () -> bus);
            site = new JobSite(stores, new Libraries(stores, access, host, _ -> {}), host, null, kinds, _ -> {});
            client = new JobClient(site, stores.getFirst(), this);
            processes.add(this);
        }

        private ObjectStorage storage(String name) {
            InvocationHandler handler = (_, method, arguments) -> {
                if (method.getName().equals("location") || method.getName().equals("directory")) {
                    return method.getName().equals("location") ? name : null;
                }
                if (killed || bus.isKilled()) {
                    throw new IOException("the process is killed");
                }
                calls.add(method.getName());
                try {
                    return switch (method.getName()) {
                        case "isLocked" -> holders.containsKey(name);
                        case "tryLock" -> holders.putIfAbsent(name, this) == null ? held(name) : null;
                        default -> method.invoke(places.get(name), arguments);
                    };
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            };
            return (ObjectStorage)
                    Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ObjectStorage.class}, handler);
        }

        private ObjectStorage.Held held(String name) {
            return new ObjectStorage.Held() {
                @Override
                public boolean isHeld() {
                    return !killed;
                }

                @Override
                public void close() {
                    holders.remove(name, Program.this);
                }
            };
        }

        private void start(Simulation.Body body) {
            host.threads().platform("process", () -> {
                try {
                    body.run();
                } catch (Exception e) {
                    shown.add((e instanceof BadArgumentException ? "refused: " : "failed: ") + e.getMessage());
                }
                ended = true;
            });
        }

        void kill() {
            killed = true;
            client.cancel();
            client.cancel();
            holders.values().removeIf(this::equals);
            bus.kill();
            site.libraries().close();
        }

        /** All that it has shown, once it has ended. */
        String result() throws InterruptedException {
            for (int seconds = 0; !ended; seconds += 5) {
                assertThat(seconds).as("%s", shown).isLessThan(7200);
                pause(5);
            }
            return String.join("\n", shown);
        }

        @Override
        public void line(JobReport.Line line) {
            shown.add((line.problem() ? "! " : "") + line.text());
        }

        @Override
        public void progress(String text) {}

        @Override
        public void remark(String text) {
            shown.add("(" + text + ")");
        }
    }
}
