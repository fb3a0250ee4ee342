package org.scoutfs.archive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.scoutfs.error.Counted;
import org.scoutfs.libc.ShownText;

/**
 * The files and stores that currently keep an agent from its work, each with its reason, as {@code status} shows them.
 * Thread-safe.
 */
public final class AgentTroubles {
    /** The maximum number of files that a status names for each kind of trouble. */
    public static final int MAX_NAMED = 20;

    /** The maximum number of files that are remembered for each kind of trouble. */
    private static final int FILES_MAX = 10_000;

    @GuardedBy("this")
    private final Map<ArchiveTrouble, Map<Long, String>> now = new EnumMap<>(ArchiveTrouble.class);

    /** The reasons why tasks fail, by store id and then by task name. */
    @GuardedBy("this")
    private final Map<Long, Map<String, String>> stores = new LinkedHashMap<>();

    /** Files that wait for a restore from cold storage. That needs no administrator. */
    @GuardedBy("this")
    private final Map<Long, String> cold = new LinkedHashMap<>();

    /**
     * Records a trouble of one file.
     *
     * @param ino the file's inode number
     * @param what the file's name and the reason, as text for people
     */
    public synchronized void report(ArchiveTrouble trouble, long ino, String what) {
        put(now.computeIfAbsent(trouble, made -> new LinkedHashMap<>()), ino, what);
    }

    private static void put(Map<Long, String> files, long ino, String what) {
        if (files.size() < FILES_MAX || files.containsKey(ino)) {
            files.put(ino, ShownText.of(what));
        }
    }

    /**
     * Records that a task for a store fails.
     *
     * @param task the name of the task that has failed
     */
    public synchronized void reportStoreFailure(long store, String task, String why) {
        stores.computeIfAbsent(store, _ -> new LinkedHashMap<>()).put(task, ShownText.of(why));
    }

    public synchronized void clearStoreFailure(long store, String task) {
        Map<String, String> tasks = stores.get(store);
        if (tasks != null && tasks.remove(task) != null && tasks.isEmpty()) {
            stores.remove(store);
        }
    }

    /** Returns why a task for a store fails; empty if none does. */
    public synchronized String failureOf(long store) {
        return stores.getOrDefault(store, Map.of()).values().stream()
                .findFirst()
                .orElse("");
    }

    public synchronized void clear(ArchiveTrouble trouble, long ino) {
        Map<Long, String> files = now.get(trouble);
        if (files != null && files.remove(ino) != null && files.isEmpty()) {
            now.remove(trouble);
        }
    }

    public synchronized void clear(ArchiveTrouble trouble) {
        now.remove(trouble);
    }

    /** Returns the inode numbers of the files that have the given kind of trouble. */
    public synchronized List<Long> of(ArchiveTrouble trouble) {
        return List.copyOf(now.getOrDefault(trouble, Map.of()).keySet());
    }

    public synchronized void reportCold(long ino, String path) {
        put(cold, ino, path);
    }

    public synchronized void clearCold(long ino) {
        cold.remove(ino);
    }

    /** Returns the text of the first item, followed by the number of further items, as in "; and 3 more files". */
    public static String summary(String first, int count, String noun) {
        return first + (count == 1 ? "" : "; and " + Counted.of(count - 1, "more " + noun));
    }

    /**
     * Returns the troubles as {@code NAME text} lines: for each kind a summary, the number of files, and the first
     * {@link #MAX_NAMED} files.
     */
    public String lines() {
        return lines(_ -> true);
    }

    /**
     * Returns the lines like {@link #lines()}, but with the failures of only the selected stores. It is for the status
     * in one store.
     */
    public synchronized String lines(LongPredicate ofStore) {
        StringBuilder text = new StringBuilder();
        List<String> failures = stores.entrySet().stream()
                .filter(store -> ofStore.test(store.getKey()))
                .flatMap(store -> store.getValue().values().stream())
                .toList();
        if (!failures.isEmpty()) {
            text.append(ArchiveTrouble.STORE.line() + " " + summary(failures.getFirst(), failures.size(), "failure")
                    + "\n");
        }
        now.forEach((trouble, files) -> {
            text.append(trouble.line() + " " + summary(files.values().iterator().next(), files.size(), "file") + "\n");
            list(text, trouble.word(), files);
        });
        if (!cold.isEmpty()) {
            list(text, "cold", cold);
        }
        return text.toString();
    }

    private static void list(StringBuilder text, String kind, Map<Long, String> files) {
        text.append(kind).append("_files ").append(files.size()).append('\n');
        Iterator<String> next = files.values().iterator();
        for (int i = 1; i <= MAX_NAMED && next.hasNext(); i++) {
            text.append(kind)
                    .append("_file_")
                    .append(i)
                    .append(' ')
                    .append(next.next())
                    .append('\n');
        }
    }
}
