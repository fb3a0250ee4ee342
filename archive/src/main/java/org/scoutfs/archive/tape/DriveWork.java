package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;

/** Spreads work on many cartridges over the drives of a library. */
public final class DriveWork {
    private DriveWork() {}

    /** The work on one cartridge. Several threads call it. */
    @FunctionalInterface
    public interface Step {
        void run(String barcode) throws IOException;
    }

    /**
     * Runs a step for each barcode, in order, with up to {@code together} steps in parallel. After a failure, starts no
     * more steps and throws that failure.
     */
    public static void forEach(Host host, int together, Collection<String> barcodes, Step step) throws IOException {
        Queue<String> left = new ConcurrentLinkedQueue<>(barcodes);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Runnable work = () -> {
            try {
                for (String barcode = left.poll(); barcode != null && failure.get() == null; barcode = left.poll()) {
                    step.run(barcode);
                }
            } catch (IOException | RuntimeException | Error e) {
                failure.compareAndSet(null, e);
            }
        };
        List<Thread> others = IntStream.range(1, Math.min(together, barcodes.size()))
                .mapToObj(_ -> host.threads().platform("archive-drive", work))
                .toList();
        work.run();
        others.forEach(thread -> Uninterruptibly.await(thread::join));
        switch (failure.get()) {
            case null -> {}
            case IOException e -> throw e;
            case RuntimeException e -> throw e;
            case Throwable e -> throw (Error) e;
        }
    }
}
