package org.scoutfs.fuse.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.fuse.linux.SystemCalls.PAGE_BYTES;
import static org.scoutfs.fuse.linux.SystemCalls.S_IFMT;
import static org.scoutfs.fuse.linux.SystemCalls.S_IFREG;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.scoutfs.counter.Counters;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.FuseOptions;
import org.scoutfs.fuse.MemoryVfs;
import org.scoutfs.fuse.Transport;
import org.scoutfs.fuse.mount.KernelMount;
import org.scoutfs.host.Host;
import org.scoutfs.host.Simulation;
import org.scoutfs.vfs.SimpleCredentials;

/**
 * One seed's program in front of the real module, on a real kernel or on the model, as a list of its calls with their
 * results and requests. Root and a user take turns, and each call begins when all that the last one caused is over.
 */
final class ComparedRun {
    private static final int USER = 1000;
    private static final int DAY_MS = 86_400_000;

    /** At most. A real kernel writes back by itself what was first made dirty 30 s ago and not unmapped since. */
    private static final int CALLS_WITH_A_MAPPING = 100;

    private static final List<String> CHANGED = List.of("f", "f", "g", "h");

    /** The inodes of a {@link MemoryVfs} lie in the groups of these. */
    private static final List<Long> GROUPS = List.of(1L, 2048L);

    /** No name or attribute runs out during a run, however slow it is: each is valid for a day or not at all. */
    enum Kind {
        /** Names are kept. */
        ALONE,
        /** Another mount takes locks away and changes files. Names are not kept, since it would wait for them. */
        SHARED;

        FuseOptions options(long seed) {
            return FuseOptions.of("compared")
                    .withTransport(Transport.DEVICE)
                    .withAllowOther(true)
                    // It matters in which order short READs are answered.
                    .withReaders(1, 2)
                    .withTransfers(seed % 2 == 0 ? 1 << 20 : 64 << 10, 256, seed % 3 == 0 ? 1024 : 128)
                    .withCalm(seed % 4 == 3 ? DAY_MS : 0)
                    .withNames(this == SHARED ? 0 : DAY_MS);
        }
    }

    private interface Threads {
        SystemCalls start(int uid) throws IOException;
    }

    private final Kind kind;
    private final long seed;
    private final int calls;

    ComparedRun(Kind kind, long seed, int calls) {
        this.kind = kind;
        this.seed = seed;
        this.calls = calls;
    }

    /** @param program from {@link RealThread#compile} */
    List<String> onThisMachine(Path program, Path mountPoint) throws Exception {
        try (QuietHost host = new QuietHost(Host.system(), true)) {
            RecordingKernel kernel = new RecordingKernel(
                    KernelMount.mount(mountPoint, kind.options(seed).toMount()), host);
            return run(kernel, host, mountPoint, uid -> new RealThread(program, mountPoint, uid));
        }
    }

    List<String> onModel(LinuxVersion version, Consumer<SimulatedKernel> settings) throws Exception {
        try (Simulation simulation = new Simulation(seed)) {
            QuietHost host = new QuietHost(simulation.host(1), false);
            SimulatedKernel model = new SimulatedKernel(version, host, seed, false);
            settings.accept(model);
            Threads threads = uid -> model.newThread("user " + uid, uid, uid);

            List<String> record = simulation.call(
                    TimeUnit.HOURS.toNanos(1),
                    () -> run(new RecordingKernel(model, host), host, Path.of("/model"), threads));
            // Threads of the daemon that look at something now and then have to see that it is over.
            simulation.advance(TimeUnit.MINUTES.toNanos(2));
            assertThat(model.violations()).isEmpty();
            return record;
        }
    }

    private List<String> run(RecordingKernel kernel, QuietHost host, Path mountPoint, Threads threads)
            throws Exception {
        MemoryVfs vfs = new MemoryVfs(true);
        List<String> record = new ArrayList<>();
        List<SystemCalls> users = new ArrayList<>();
        try (var _ = FuseMount.serve(kernel, vfs, mountPoint, kind.options(seed), _ -> {}, host, new Counters())) {
            try {
                users.add(threads.start(0));
                users.add(threads.start(USER));
                for (Iterator<RandomProgram.Step> steps = steps(users, vfs); steps.hasNext(); ) {
                    RandomProgram.Step step = steps.next();
                    // The times of files are those of the machine.
                    String result = step.run().replaceAll(", mtimeNanos=.*", "]");
                    host.awaitIdle(kernel.fd());
                    record.add(step.text() + " = " + result + " " + kernel.takeRequests());
                }
            } finally {
                users.forEach(SystemCalls::exit);
            }
        }
        return record;
    }

    /** Each step is chosen when the one before it has run. */
    private Iterator<RandomProgram.Step> steps(List<SystemCalls> users, MemoryVfs vfs) {
        SplittableRandom random = new SplittableRandom(seed);
        List<RandomProgram> programs = users.stream()
                .map(user -> new RandomProgram(user, random.nextLong()))
                .toList();
        ArrayDeque<RandomProgram.Step> setUp =
                new ArrayDeque<>(programs.getFirst().setUp());
        return IntStream.range(0, setUp.size() + calls)
                .mapToObj(number -> {
                    if (!setUp.isEmpty()) {
                        return setUp.remove();
                    } else if (number % CALLS_WITH_A_MAPPING < programs.size()) {
                        return programs.get(number % CALLS_WITH_A_MAPPING).unmapAll();
                    } else if (kind == Kind.SHARED && random.nextInt(20) == 0) {
                        return otherMount(vfs, random);
                    }
                    int user = random.nextInt(programs.size());
                    RandomProgram.Step step = programs.get(user).next();
                    return new RandomProgram.Step((user == 0 ? "root: " : "user: ") + step.text(), step.action());
                })
                .iterator();
    }

    /** It reads, or it resizes or removes a file in the root directory. */
    private static RandomProgram.Step otherMount(MemoryVfs vfs, SplittableRandom random) {
        String name = CHANGED.get(random.nextInt(CHANGED.size()));
        long size = random.nextInt(5 * PAGE_BYTES);
        String what =
                List.of("reads", "resizes", "resizes", "resizes", "removes").get(random.nextInt(5));
        return new RandomProgram.Step("another mount " + what + " " + name, () -> {
            for (long ino : GROUPS) {
                MemoryVfs.Revocation revocation = vfs.revoke(ino);
                revocation.tellOwner(what.equals("reads"));
                try {
                    revocation.drain();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
                revocation.finish();
            }
            byte[] bytes = name.getBytes(StandardCharsets.ISO_8859_1);
            var root = SimpleCredentials.root();
            var file = vfs.lookup(root, 1, bytes);
            if (what.equals("resizes") && (file.mode() & S_IFMT) == S_IFREG) {
                vfs.setattr(root, file.ino(), AttributeChanges.NONE.withSize(size));
            }
            vfs.forget(file.ino(), 1);
            if (what.equals("removes")) {
                vfs.unlink(root, 1, bytes);
            }
            return "ok";
        });
    }
}
