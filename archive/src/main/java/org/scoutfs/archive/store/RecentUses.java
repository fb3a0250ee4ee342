package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * Remembers when files were staged or read by programs, so that they are not released soon. Each agent keeps its latest
 * {@link #MAX_ENTRIES} entries and shares them through the store, in {@code uses/AGENT} and {@code reads/AGENT}. Each
 * line has an inode number and a Unix time. Thread-safe.
 */
public final class RecentUses {
    static final int MAX_ENTRIES = 100_000;

    /** The name under which commands, as opposed to agents, save their list. */
    private static final String COMMANDS = "commands";

    private static final Pattern LINE = Pattern.compile("(\\d{1,19}) (\\d{1,18})");

    private final ObjectStorage storage;
    private final String folder;
    private final int maxEntries;

    @GuardedBy("this")
    private final Map<Long, Long> own = new TreeMap<>();

    @GuardedBy("this")
    private boolean changed;

    private volatile Map<Long, Long> others = Map.of();

    RecentUses(ObjectStorage storage, String folder) {
        this(storage, folder, MAX_ENTRIES);
    }

    RecentUses(ObjectStorage storage, String folder, int maxEntries) {
        this.maxEntries = maxEntries;
        this.folder = folder;
        this.storage = storage;
    }

    public synchronized void add(long ino, long seconds) {
        own.put(ino, seconds);
        // Finding the oldest entries takes a pass, so many go at once.
        if (own.size() > maxEntries + maxEntries / 4) {
            keepLatest();
        }
        changed = true;
    }

    @GuardedBy("this")
    private void keepLatest() {
        List<Long> oldest = own.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .limit(Math.max(0, own.size() - maxEntries))
                .map(Map.Entry::getKey)
                .toList();
        for (long ino : oldest) {
            own.remove(ino);
        }
    }

    /** Returns the Unix time of a file's last use, or 0 if none is known. */
    public synchronized long last(long ino) {
        return Math.max(own.getOrDefault(ino, 0L), others.getOrDefault(ino, 0L));
    }

    /** Whether this process has entries that it has not saved. */
    public synchronized boolean isChanged() {
        return changed;
    }

    /**
     * Merges this process's entries into the list that all commands share. A command that has staged files calls it
     * before it ends.
     */
    public void saveForCommand() throws IOException {
        if (isChanged()) {
            merge(List.of(COMMANDS));
            save(COMMANDS);
        }
    }

    /** Merges the lists of agents that have ended into the list of {@code agent}, and deletes them. */
    void takeOver(List<String> former, String agent) throws IOException {
        merge(former);
        save(agent);
        storage.delete(former.stream().map(name -> folder + name).toList());
    }

    private void merge(List<String> agents) throws IOException {
        for (String agent : agents) {
            Map<Long, Long> saved = new HashMap<>();
            read(folder + agent, saved);
            synchronized (this) {
                saved.forEach((ino, seconds) -> own.merge(ino, seconds, Math::max));
                changed |= !saved.isEmpty();
                keepLatest();
            }
        }
    }

    public void save(String agent) throws IOException {
        StringBuilder text = new StringBuilder();
        synchronized (this) {
            if (!changed) {
                return;
            }
            changed = false;
            keepLatest();
            own.forEach((ino, seconds) -> text.append(Long.toUnsignedString(ino) + " " + seconds + "\n"));
        }
        try {
            storage.put(folder + agent, text.toString().getBytes(US_ASCII));
        } catch (IOException e) {
            synchronized (this) {
                changed = true;
            }
            throw e;
        }
    }

    /** Loads the lists that other agents have saved, and the list that this agent saved before it was restarted. */
    public void load() throws IOException {
        load(Long.MIN_VALUE);
    }

    /** Loads the saved lists, except those that were last written before {@code sinceSeconds}. */
    void load(long sinceSeconds) throws IOException {
        Map<Long, Long> saved = new HashMap<>();
        storage.forEach(folder, object -> {
            if (object.modifiedSeconds() >= sinceSeconds) {
                read(object.name(), saved);
            }
            return true;
        });
        others = saved;
    }

    private void read(String object, Map<Long, Long> into) throws IOException {
        try {
            new String(storage.get(object), US_ASCII)
                    .lines()
                    .map(LINE::matcher)
                    .filter(Matcher::matches)
                    .forEach(line -> into.merge(
                            Long.parseUnsignedLong(line.group(1)), Long.parseLong(line.group(2)), Math::max));
        } catch (NoSuchFileException e) {
            // That agent has saved no list.
        }
    }
}
