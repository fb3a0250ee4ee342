package org.scoutfs.archive.volume;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Runs a command's action on many files, and handles their failures. A file that the volume refuses, or whose copy is
 * damaged, is reported and counted, and the command continues. A file whose copy is cold waits until all files have
 * been tried, so that all restores run at the same time. Only a store or a mount that is down ends the command.
 * Thread-safe.
 */
public final class FileRun {
    /**
     * The maximum number of files that wait for restores, which take about 100 MiB of memory. At this limit, the
     * command waits for them before it continues.
     */
    private static final int MAX_COLD = 2_000_000;

    private static final long FIRST_POLL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_POLL_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Volume volume;
    private final HostClock clock;
    private final AgentLog log;
    private final Action action;
    private final AtomicLong failed = new AtomicLong();

    /** The files that wait for a restore from cold storage, by the name of their object. */
    @GuardedBy("this")
    private Map<String, List<Long>> cold = new LinkedHashMap<>();

    @GuardedBy("this")
    private int coldFiles;

    /** The first of the waiting files that is on tape; null if none is. */
    @GuardedBy("this")
    private @Nullable OnMedium firstOnTape;

    private record OnMedium(long ino, String medium) {}

    /** What is done with each file. */
    @FunctionalInterface
    public interface Action {
        /**
         * Does the command's work on one file.
         *
         * @throws ColdObjectException if the copy is cold; the action must have ordered its restore
         */
        void on(long ino) throws FsException, IOException;
    }

    public FileRun(Volume volume, HostClock clock, AgentLog log, Action action) {
        this.volume = volume;
        this.clock = clock;
        this.log = log;
        this.action = action;
    }

    /** Returns the number of files that have failed. */
    public long failed() {
        return failed.get();
    }

    /**
     * Runs the action on a file.
     *
     * @param path the path by which the user has named the file; null to report its path from the root of the volume
     * @return whether the file is done
     */
    public boolean run(long ino, @Nullable String path) throws FsException, IOException {
        try {
            return attempt(ino, path);
        } catch (ColdObjectException e) {
            addCold(e, List.of(ino));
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
            why = Failures.reason(e);
        }
        fail(ino, path, why);
        return false;
    }

    /** Logs and counts a file that has failed. */
    public void fail(long ino, @Nullable String path, String why) {
        failed.incrementAndGet();
        log.problem((path == null ? volume.name(ino) : path) + ": " + why);
    }

    /** Notes files that wait for the restore of an object from cold storage. */
    public synchronized void addCold(String object, List<Long> inos) {
        cold.computeIfAbsent(object, _ -> new ArrayList<>()).addAll(inos);
        coldFiles += inos.size();
    }

    private synchronized void addCold(ColdObjectException cause, List<Long> inos) {
        addCold(cause.name(), inos);
        if (firstOnTape == null && !cause.medium().isEmpty()) {
            firstOnTape = new OnMedium(inos.getFirst(), cause.medium());
        }
    }

    private synchronized @Nullable OnMedium firstOnTape() {
        return firstOnTape;
    }

    private synchronized int coldFiles() {
        return coldFiles;
    }

    private synchronized Map<String, List<Long>> takeCold() {
        Map<String, List<Long>> all = cold;
        cold = new LinkedHashMap<>();
        coldFiles = 0;
        firstOnTape = null;
        return all;
    }

    /**
     * Whether too many files wait for restores, so that {@link #awaitCold} must be called before more files are run.
     */
    public boolean isFull() {
        return coldFiles() >= MAX_COLD;
    }

    /**
     * Waits for the restores, and runs the action on each file whose copy is restored. Only one thread may call it at a
     * time.
     *
     * @return the files that are done now
     */
    public List<Long> awaitCold() throws FsException, IOException, InterruptedException {
        return awaitCold(false);
    }

    /**
     * Waits for the restores like {@link #awaitCold()}, but runs the action on only one file of each object. The caller
     * handles the other files in a faster way.
     *
     * @return the files whose copies are restored
     */
    public List<Long> awaitRestores() throws FsException, IOException, InterruptedException {
        return awaitCold(true);
    }

    /**
     * Returns the line with which a command says that it waits for contents that it has ordered.
     *
     * @param where the phrase after the number of files, which says where they are
     */
    public static String waitingText(int files, String where) {
        return "waiting for " + Counted.of(files, "file") + where
                + "; the contents are ordered, and the order stays if this command is stopped";
    }

    private List<Long> awaitCold(boolean firstOnly) throws FsException, IOException, InterruptedException {
        List<Long> done = new ArrayList<>();
        int reported = 0;
        for (long pause = FIRST_POLL_NANOS; coldFiles() > 0; pause = Math.min(MAX_POLL_NANOS, pause + pause / 2)) {
            int files = coldFiles();
            OnMedium onTape = firstOnTape();
            Map<String, List<Long>> waiting = takeCold();
            if (files != reported) {
                reported = files;
                log.info(waitingText(files, where(waiting, onTape)));
            }
            clock.sleep(pause);
            for (List<Long> inos : waiting.values()) {
                poll(inos, done, firstOnly);
            }
        }
        return done;
    }

    private String where(Map<String, List<Long>> waiting, @Nullable OnMedium onTape) {
        if (onTape != null) {
            return ", such as " + volume.name(onTape.ino) + " on " + onTape.medium;
        }
        return " in " + Counted.of(waiting.size(), "object") + " of cold storage, such as "
                + volume.name(waiting.values().iterator().next().getFirst());
    }

    /**
     * Retries the files of one object. It stops at the first file that is still cold, because one request shows that
     * for the whole object.
     */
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
                addCold(e, inos.subList(i, inos.size()));
                return;
            }
        }
    }
}
