package org.scoutfs.app.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * A user of one mount: makes a small file and waits until it is durable, again and again, and remembers what was
 * promised and the longest time without service.
 */
final class ServiceProbe {
    private static final long PAUSE_NANOS = 10_000_000;

    final DemoMount mount;
    private final HostClock clock;

    /** The files that are promised, relative to any mount. Each holds its name. */
    final Set<String> synced = ConcurrentHashMap.newKeySet();

    private final Thread thread;
    private volatile boolean ending;
    private volatile long servedStartNanos;
    private volatile long longestNanos;
    private volatile String failure = "";

    ServiceProbe(DemoMount mount, HostClock clock) {
        this.mount = mount;
        this.clock = clock;
        this.servedStartNanos = clock.nanoTime();
        this.thread = Thread.ofPlatform()
                .name("scoutfs-demo-" + mount.name())
                .daemon()
                .start(this::run);
    }

    private void run() {
        long done = servedStartNanos;
        String directory = "probe-" + mount.name();
        try {
            Files.createDirectory(mount.directory().resolve(directory));
            for (int i = 0; !ending; i++) {
                long start = clock.nanoTime();
                String name = directory + "/" + mount.name() + "-" + i;
                Path file = mount.directory().resolve(name);
                Files.writeString(file, name, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
                synced.add(name);
                long now = clock.nanoTime();
                longestNanos = Math.max(longestNanos, now - done);
                done = now;
                servedStartNanos = start;
                clock.sleep(PAUSE_NANOS);
            }
        } catch (IOException e) {
            failure = Reason.of(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether something that was begun after a moment is done. */
    boolean servedSince(long nanos) {
        return servedStartNanos - nanos > 0;
    }

    /** Why it had to end; empty while it need not. */
    String failure() {
        return failure;
    }

    double longestSeconds() {
        return longestNanos / 1e9;
    }

    /** Ends it after what it does now. */
    void stop() throws InterruptedException {
        ending = true;
        thread.join();
    }
}
