package org.scoutfs.fuse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.scoutfs.counter.Counters;
import org.scoutfs.fuse.transport.RingSupport;
import org.scoutfs.host.Host;
import org.scoutfs.testing.Needs;

/** A {@link MemoryVfs} mounted for one test, with clients; everything is gone after close. */
public final class Mounted implements AutoCloseable {
    final Host host = Host.system();
    final Counters counters = new Counters();
    public final MemoryVfs vfs;
    public final Path directory;
    public final FuseMount mount;
    final AtomicReference<Boolean> ended = new AtomicReference<>();
    final AtomicReference<Throwable> failed = new AtomicReference<>();

    private final Path base;
    private final List<Client> clients = new ArrayList<>();

    public Mounted(FuseOptions options) throws IOException {
        this(options, true);
    }

    Mounted(FuseOptions options, boolean withLocks) throws IOException {
        Needs.fuse();
        if (options.transport() == Transport.IO_URING) {
            RingSupport.switchOn();
            Needs.machine(RingSupport.isOffered() && RingSupport.obstacle().isEmpty(), "FUSE over io_uring");
        }
        vfs = new MemoryVfs(withLocks);
        base = Files.createTempDirectory(Path.of("/tmp"), "fuse-test-");
        directory = Files.createDirectory(base.resolve("m"));
        mount = FuseMount.mount(vfs, directory, options, new End(), host, counters);
    }

    private final class End implements SessionEnd {
        @Override
        public void ended(boolean orderly) {
            ended.set(orderly);
        }

        @Override
        public void failed(Throwable failure) {
            failed.set(failure);
        }
    }

    public Client client() throws IOException, InterruptedException {
        Client client = new Client();
        clients.add(client);
        return client;
    }

    public String path(String name) {
        return directory + "/" + name;
    }

    public long count(String counter) {
        return counters.get(counter).get();
    }

    public long gauge(String name) {
        return counters.gauges().get(name);
    }

    @Override
    public void close() throws IOException {
        vfs.locks.grantAll();
        vfs.gates.openAll();
        clients.forEach(Client::close);
        mount.close();
        host.close();
        try (var files = Files.walk(base)) {
            for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
