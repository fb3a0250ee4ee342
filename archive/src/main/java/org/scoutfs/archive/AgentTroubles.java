package org.scoutfs.archive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
     * One kind of trouble in an agent's status.
     *
     * @param count the number of files, or of failures of the store
     * @param first the texts of at most {@link #MAX_NAMED} of them; at least one
     */
    public record Trouble(ArchiveTrouble kind, int count, List<String> first) {
        public Trouble {
            Objects.requireNonNull(kind);
            Objects.requireNonNull(first.getFirst());
        }

        public String summary() {
            return AgentTroubles.summary(first.getFirst(), count, kind == ArchiveTrouble.STORE ? "failure" : "file");
        }
    }

    /** Returns the troubles of all files, and the failures of the selected stores. */
    public synchronized List<Trouble> list(LongPredicate ofStore) {
        List<Trouble> all = new ArrayList<>();
        List<String> failures = stores.entrySet().stream()
                .filter(store -> ofStore.test(store.getKey()))
                .flatMap(store -> store.getValue().values().stream())
                .toList();
        if (!failures.isEmpty()) {
            all.add(new Trouble(ArchiveTrouble.STORE, failures.size(), first(failures)));
        }
        now.forEach((kind, files) -> all.add(new Trouble(kind, files.size(), first(files.values()))));
        return all;
    }

    /** Returns the first files that wait for cold storage. */
    public synchronized List<String> coldFiles() {
        return first(cold.values());
    }

    private static List<String> first(Collection<String> texts) {
        return texts.stream().limit(MAX_NAMED).toList();
    }
}
