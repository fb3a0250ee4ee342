package org.scoutfs.archive.report;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * The failure model of a command on many files. A file that the volume refuses, or whose copy is damaged, is named and
 * counted, and the others go on. A file whose copy is cold waits until all have had their turn, so that all restores
 * run at once. Only a store or a mount that is down ends the command. All threads.
 */
public final class FileRun {
    /** Some 100 MiB. With more, the command waits for these first. */
    private static final int MAX_COLD = 2_000_000;

    private static final long FIRST_POLL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_POLL_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Volume volume;
    private final HostClock clock;
    private final AgentLog log;
    private final Action action;
    private final AtomicLong failed = new AtomicLong();

    /** Files by the object that they wait for. */
    @GuardedBy("this")
    private Map<String, List<Long>> cold = new LinkedHashMap<>();

    @GuardedBy("this")
    private int coldFiles;

    /** What is done with each file. */
    @FunctionalInterface
    public interface Action {
        /** @throws ColdObjectException after it has ordered the restore */
        void on(long ino) throws FsException, IOException;
    }

    public FileRun(Volume volume, HostClock clock, AgentLog log, Action action) {
        this.volume = volume;
        this.clock = clock;
        this.log = log;
        this.action = action;
    }

    /** How many files have failed. */
    public long failed() {
        return failed.get();
    }

    /**
     * Runs the action on a file.
     *
     * @param path as the user has named it; null for that from the root of the volume
     * @return whether it is done
     */
    public boolean run(long ino, @Nullable String path) throws FsException, IOException {
        try {
            return attempt(ino, path);
        } catch (ColdObjectException e) {
            addCold(e.name(), List.of(ino));
            return false;
        }
    }

    private boolean attempt(long ino, @Nullable String path) throws FsException, IOException {
        String why;
        try {
            action.on(ino);
            return true;
        } catch (ColdObjectException e) {
            throw e;
        } catch (ObjectException e) {
            why = String.valueOf(e.getMessage());
        } catch (FsException e) {
            if (!volume.isAlive()) {
                throw e;
            }
            if (Volume.isGone(e) && !volume.isOpenable(ino)) {
                return true;
            }
            why = Failures.line(e);
        }
        fail(ino, path, why);
        return false;
    }

    /** Names and counts a file that has failed. */
    public void fail(long ino, @Nullable String path, String why) {
        failed.incrementAndGet();
        log.problem((path == null ? volume.name(ino) : path) + ": " + why);
    }

    /** Lets files wait for the restore of an object. */
    public synchronized void addCold(String object, List<Long> inos) {
        cold.computeIfAbsent(object, _ -> new ArrayList<>()).addAll(inos);
        coldFiles += inos.size();
    }

    private synchronized int coldFiles() {
        return coldFiles;
    }

    private synchronized Map<String, List<Long>> takeCold() {
        Map<String, List<Long>> all = cold;
        cold = new LinkedHashMap<>();
        coldFiles = 0;
        return all;
    }

    /** Whether {@link #awaitCold} has to come before more files. */
    public boolean isFull() {
        return coldFiles() >= MAX_COLD;
    }

    /**
     * Waits for the restores, and runs the action on each file whose copy has come. One thread.
     *
     * @return the files that are done now
     */
    public List<Long> awaitCold() throws FsException, IOException, InterruptedException {
        return awaitCold(false);
    }

    /**
     * As {@link #awaitCold()}, for a caller that has a faster way: the action runs on one file of each object.
     *
     * @return the files whose copies have come
     */
    public List<Long> awaitRestores() throws FsException, IOException, InterruptedException {
        return awaitCold(true);
    }

    private List<Long> awaitCold(boolean firstOnly) throws FsException, IOException, InterruptedException {
        List<Long> done = new ArrayList<>();
        int reported = 0;
        for (long pause = FIRST_POLL_NANOS; coldFiles() > 0; pause = Math.min(MAX_POLL_NANOS, pause + pause / 2)) {
            int files = coldFiles();
            Map<String, List<Long>> waiting = takeCold();
            if (files != reported) {
                reported = files;
                log.info("waiting for " + Counted.of(files, "file") + " in " + Counted.of(waiting.size(), "object")
                        + " of cold storage, such as "
                        + volume.name(waiting.values().iterator().next().getFirst())
                        + "; the restores are ordered, and go on if this command is ended");
            }
            clock.sleep(pause);
            for (List<Long> inos : waiting.values()) {
                poll(inos, done, firstOnly);
            }
        }
        return done;
    }

    /** One request shows whether an object has come, however many files it has. */
    private void poll(List<Long> inos, List<Long> done, boolean firstOnly) throws FsException, IOException {
        for (int i = 0; i < inos.size(); i++) {
            try {
                if (attempt(inos.get(i), null)) {
                    if (firstOnly) {
                        done.addAll(inos.subList(i, inos.size()));
                        return;
                    }
                    done.add(inos.get(i));
                }
            } catch (ColdObjectException e) {
                addCold(e.name(), inos.subList(i, inos.size()));
                return;
            }
        }
    }
}
