package org.scoutfs.archive.report;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.scoutfs.error.Counted;

/**
 * What keeps an agent from its work now, each file or store with its reason: for those who ask how the archive is. All
 * threads.
 */
public final class AgentTroubles {
    /** Of more files only these are remembered. */
    private static final int FILES_MAX = 10_000;

    @GuardedBy("this")
    private final Map<ArchiveTrouble, Map<Long, String>> now = new EnumMap<>(ArchiveTrouble.class);

    /**
     * @param ino of the file, or id of the store
     * @param what the file's name, and why: a phrase for people
     */
    public synchronized void report(ArchiveTrouble trouble, long ino, String what) {
        Map<Long, String> files = now.computeIfAbsent(trouble, made -> new LinkedHashMap<>());
        if (files.size() < FILES_MAX || files.containsKey(ino)) {
            files.put(ino, what);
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

    /** {@code NAME text} lines, one for each kind that there is. */
    public synchronized String lines() {
        StringBuilder text = new StringBuilder();
        now.forEach((trouble, files) -> {
            int more = files.size() - 1;
            text.append(trouble.line())
                    .append(' ')
                    .append(files.values().iterator().next().replace('\n', ' '))
                    .append(
                            more == 0
                                    ? ""
                                    : "; and "
                                            + Counted.of(
                                                    more, trouble == ArchiveTrouble.STORE ? "more store" : "more file"))
                    .append('\n');
        });
        return text.toString();
    }
}
