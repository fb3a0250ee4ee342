package org.scoutfs.app.status;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.Stores;

/** Polls every five seconds on a thread of its own until it is closed, and keeps the last poll for all who ask. */
public final class Watch implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Watch.class.getName());
    private static final int PAUSE_SECONDS = 5;
    private static final long ARCHIVE_REST_MS = 10_000;
    private static final long END_SECONDS = 10;

    private final Stores stores;
    private final Observer observer;
    private final ProblemLog log;
    private final Map<String, History> histories = new HashMap<>();
    private final CountDownLatch firstSnapshot = new CountDownLatch(1);
    private final Thread thread;
    private volatile @Nullable Snapshot last;

    /** One poll, with the rates of the last hour by volume. It is served without a login. */
    record Snapshot(Overview overview, Map<String, Map<History.Flow, List<Double>>> rates) {}

    /** Begins to look, and tells {@code log} when problems begin and end. */
    public Watch(Path run, List<String> stores, PrintWriter log) {
        this.stores = new Stores(stores, Observer.TIMEOUT_MS, ARCHIVE_REST_MS, Stores.SERVICE_REST_MS);
        this.observer = new Observer(run, this.stores);
        this.log = new ProblemLog(log);
        // Who logs first sets logging up. If several threads do it at once, it complains.
        LOG.log(System.Logger.Level.DEBUG, "looks at {0}", run);
        this.thread = Thread.ofPlatform().daemon().name("status-watch").start(this::watch);
    }

    /** Returns the collector of the page, so that the metrics need not ask the stores a second time. */
    public Stores stores() {
        return stores;
    }

    private void watch() {
        try {
            while (true) {
                Overview overview = observer.observe();
                last = new Snapshot(overview.withoutFileNames(), rates(overview, System.nanoTime()));
                firstSnapshot.countDown();
                log.update(overview.problems());
                TimeUnit.SECONDS.sleep(PAUSE_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Map<String, Map<History.Flow, List<Double>>> rates(Overview overview, long nanos) {
        Map<String, Map<History.Flow, List<Double>>> rates = new HashMap<>();
        for (Overview.Volume volume : overview.volumes()) {
            History history = histories.computeIfAbsent(volume.fsid(), fsid -> new History());
            history.add(nanos, volume.local());
            rates.put(volume.fsid(), history.rates(nanos));
        }
        histories.values().removeIf(history -> history.isOver(nanos));
        return rates;
    }

    /** Waits only for the first one. */
    Snapshot last() throws InterruptedException {
        firstSnapshot.await();
        return Objects.requireNonNull(last);
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(TimeUnit.SECONDS.toMillis(END_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
