package org.scoutfs.archive.report;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.scoutfs.error.Counted;

/** What keeps an agent from its work now, each file or store with its reason: for {@code status}. All threads. */
public final class AgentTroubles {
    /** How many of each kind a status names. */
    public static final int MAX_NAMED = 20;

    /** Of more files only these are remembered. */
    private static final int FILES_MAX = 10_000;

    @GuardedBy("this")
    private final Map<ArchiveTrouble, Map<Long, String>> now = new EnumMap<>(ArchiveTrouble.class);

    /** Files that wait for a restore from cold storage. That needs no administrator. */
    @GuardedBy("this")
    private final Map<Long, String> cold = new LinkedHashMap<>();

    /**
     * @param ino of the file, or id of the store
     * @param what the file's name, and why: a phrase for people
     */
    public synchronized void report(ArchiveTrouble trouble, long ino, String what) {
        put(now.computeIfAbsent(trouble, made -> new LinkedHashMap<>()), ino, what);
    }

    private static void put(Map<Long, String> files, long ino, String what) {
        if (files.size() < FILES_MAX || files.containsKey(ino)) {
            files.put(ino, what.replace('\n', ' ').replace('\r', ' '));
        }
    }

    public synchronized void storeFails(long store, String why) {
        report(ArchiveTrouble.STORE, store, why);
    }

    public synchronized void over(ArchiveTrouble trouble, long ino) {
        Map<Long, String> files = now.get(trouble);
        if (files != null && files.remove(ino) != null && files.isEmpty()) {
            now.remove(trouble);
        }
    }

    public synchronized void over(ArchiveTrouble trouble) {
        now.remove(trouble);
    }

    /** The files, or stores, that have a trouble. */
    public synchronized List<Long> of(ArchiveTrouble trouble) {
        return List.copyOf(now.getOrDefault(trouble, Map.of()).keySet());
    }

    public synchronized void waitsForCold(long ino, String path) {
        put(cold, ino, path);
    }

    public synchronized void coldIsOver(long ino) {
        cold.remove(ino);
    }

    /** The first of some, and how many more there are. */
    public static String summary(String first, int count, String noun) {
        return first + (count == 1 ? "" : "; and " + Counted.of(count - 1, "more " + noun));
    }

    /** {@code NAME text} lines: for each kind a summary, the count, and the first {@link #MAX_NAMED}. */
    public String lines() {
        return lines(_ -> true);
    }

    /** As the other, for the status in one store: without the failures of other stores. */
    public synchronized String lines(LongPredicate ofStore) {
        StringBuilder text = new StringBuilder();
        now.forEach((trouble, all) -> {
            boolean stores = trouble == ArchiveTrouble.STORE;
            Map<Long, String> files = new LinkedHashMap<>(all);
            files.keySet().removeIf(key -> stores && !ofStore.test(key));
            if (files.isEmpty()) {
                return;
            }
            String summary = summary(files.values().iterator().next(), files.size(), stores ? "failure" : "file");
            text.append(trouble.line()).append(' ').append(summary).append('\n');
            if (!stores) {
                list(text, trouble.word(), files);
            }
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
