package org.scoutfs.app.bulk;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.space.BulkStage;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.host.HostClock;

/**
 * Files of a restore whose objects are cold. They wait until all others have had their turn, so that all restores run
 * at once. One thread.
 */
final class ColdFiles {
    /** Some 100 MiB. With more, the command waits for these first. */
    private static final int MAX_FILES = 1_000_000;

    private static final int FIRST_POLL_SECONDS = 2;
    private static final int MAX_POLL_SECONDS = 300;

    private final HostClock clock;
    private final Report report;
    private final Consumer<String> progress;
    private Map<String, List<Retry>> byObject = new LinkedHashMap<>();
    private int files;

    /** Another attempt at a file. */
    @FunctionalInterface
    interface Retry {
        /** @return the object that it still waits for; null if it is done or has failed */
        @Nullable
        String run();
    }

    ColdFiles(HostClock clock, Report report, Consumer<String> progress) {
        this.clock = clock;
        this.report = report;
        this.progress = progress;
    }

    /** @param object whose restore has been ordered */
    void add(String object, Retry file) {
        add(object, List.of(file));
        if (files >= MAX_FILES) {
            await();
        }
    }

    private void add(String object, List<Retry> more) {
        byObject.computeIfAbsent(object, _ -> new ArrayList<>()).addAll(more);
        files += more.size();
    }

    /** Returns when no file waits, or the command is to end. */
    void await() {
        int reported = 0;
        for (int pause = FIRST_POLL_SECONDS;
                files > 0 && !report.isStopped();
                pause = Math.min(MAX_POLL_SECONDS, pause + pause / 2)) {
            if (files != reported) {
                reported = files;
                progress.accept(BulkStage.waitingText(
                        files, " in " + Counted.of(byObject.size(), "object") + " of cold storage or tape"));
            }
            sleep(pause);
            Map<String, List<Retry>> waiting = byObject;
            byObject = new LinkedHashMap<>();
            files = 0;
            waiting.values().forEach(this::poll);
        }
    }

    private void sleep(int seconds) {
        try {
            for (int i = 0; i < seconds && !report.isStopped(); i++) {
                clock.sleep(TimeUnit.SECONDS.toNanos(1));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            report.hopeless("cold storage", Errno.EINTR);
        }
    }

    /** One attempt shows whether an object has come, however many files it has. */
    private void poll(List<Retry> ofObject) {
        for (int i = 0; i < ofObject.size() && !report.isStopped(); i++) {
            String object = ofObject.get(i).run();
            if (object != null) {
                add(object, ofObject.subList(i, ofObject.size()));
                return;
            }
        }
    }
}
