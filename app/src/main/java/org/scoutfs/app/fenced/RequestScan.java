package org.scoutfs.app.fenced;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.system.TimedCalls;

/**
 * The requests of all mounts below some directories. A mount's daemon answers the reads, and one that is stopped must
 * not delay the requests of the others, perhaps for its own fencing. So each mount is read on a thread of its own, and
 * a read that is late is left for a later poll. Used by one thread.
 */
final class RequestScan implements AutoCloseable {
    /** How long a poll waits for the reads that it has started, all together. */
    private static final long POLL_MS = 50;

    private static final long ANSWER_MS = 5_000;

    private final List<Path> roots;
    private final FencedService.FencedLog log;
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().daemon().name("requests").factory());

    /** By mount. A thread that reads from a stopped daemon cannot be ended, so each mount has at most one. */
    private final Map<Path, Read> reads = new TreeMap<>();

    private final Set<Path> reported = new HashSet<>();

    private record Read(Future<List<PendingFence>> requests, long lateAtNanos) {}

    /** @param roots directories that hold one directory for each mount; one that does not exist holds none */
    RequestScan(List<Path> roots, FencedService.FencedLog log) {
        this.roots = List.copyOf(roots);
        this.log = log;
    }

    /** What the mounts have shown since the last call: each request once, in the order of mounts and rids. */
    List<PendingFence> pending() throws InterruptedException {
        List<Future<?>> started = new ArrayList<>();
        for (Path root : roots) {
            for (Path mount : list(root)) {
                if (!reads.containsKey(mount)) {
                    Read read = new Read(threads.submit(() -> requestsOf(mount)), TimedCalls.deadline(ANSWER_MS));
                    reads.put(mount, read);
                    started.add(read.requests());
                }
            }
        }
        long deadline = TimedCalls.deadline(POLL_MS);
        for (Future<?> read : started) {
            await(read, deadline);
        }
        return collect();
    }

    private List<PendingFence> collect() {
        Map<String, PendingFence> found = new TreeMap<>();
        for (Path mount : List.copyOf(reads.keySet())) {
            Read read = Objects.requireNonNull(reads.get(mount));
            if (read.requests().isDone()) {
                reads.remove(mount);
                reported.remove(mount);
                for (PendingFence request : read.requests().resultNow()) {
                    found.putIfAbsent(request.ident() + " " + request.rid(), request);
                }
            } else if (System.nanoTime() - read.lateAtNanos() > 0 && reported.add(mount)) {
                log.error(mount + " does not answer; its requests wait until it does");
            }
        }
        return List.copyOf(found.values());
    }

    /**
     * Whether the request still stands. While the script ran for another one, its leader may have lost the majority and
     * withdrawn it.
     */
    boolean isPending(PendingFence request) throws InterruptedException {
        return ask(() -> read(request.ident(), request.directory()) != null);
    }

    /**
     * Writes the answer.
     *
     * @return false if the request has vanished, or its mount does not answer
     */
    boolean answer(PendingFence request, boolean fenced) throws InterruptedException {
        return ask(() -> write(request.directory().resolve(fenced ? "fenced" : "error")));
    }

    /** False if the mount does not answer. */
    private boolean ask(Callable<Boolean> question) throws InterruptedException {
        Future<Boolean> answer = threads.submit(question);
        await(answer, TimedCalls.deadline(ANSWER_MS));
        return answer.isDone() && answer.resultNow();
    }

    private static void await(Future<?> task, long deadlineNanos) throws InterruptedException {
        try {
            task.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            // the caller sees that it is not done
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }

    private static List<PendingFence> requestsOf(Path mount) {
        String ident = mount.getFileName().toString();
        return list(mount.resolve("fence")).stream()
                .flatMap(directory -> Stream.ofNullable(read(ident, directory)))
                .toList();
    }

    /** Null if it is answered or has vanished. */
    private static @Nullable PendingFence read(String ident, Path directory) {
        try {
            if (line(directory.resolve("fenced")).equals("1")
                    || line(directory.resolve("error")).equals("1")) {
                return null;
            }
            String address = line(directory.resolve("ipv4_addr"));
            String reason = line(directory.resolve("reason"));
            return new PendingFence(directory, ident, line(directory.resolve("rid")), address, reason);
        } catch (IOException e) {
            // it went while it was read
            return null;
        }
    }

    private static String line(Path file) throws IOException {
        return Files.readString(file).strip();
    }

    private static boolean write(Path flag) {
        try {
            Files.write(flag, new byte[] {'1'}, StandardOpenOption.WRITE);
            return true;
        } catch (IOException e) {
            // answered otherwise, or its server has stopped
            return false;
        }
    }

    /** Sorted; what cannot be listed has vanished or never was. */
    private static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    /**
     * A request that nobody has answered, as its directory shows it.
     *
     * @param directory {@code .../IDENT/fence/RID}
     * @param ident of the mount that leads and asks
     * @param rid 16 hex digits: the mount to fence
     * @param address where that mount was last seen, dotted
     * @param reason why
     */
    record PendingFence(Path directory, String ident, String rid, String address, String reason) {}
}
