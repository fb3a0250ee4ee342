package org.scoutfs.app.status;

import java.io.PrintWriter;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.scoutfs.app.facts.Problem;

/**
 * A line when a problem begins, with what to do, and one when it has ended: {@code [YYYY-MM-DD HH:MM:SS] text}. Both
 * need two polls in a row that say so, as a mount that is just being unmounted may not answer. One thread.
 */
final class ProblemLog {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("'['yyyy-MM-dd HH:mm:ss'] '", Locale.ROOT);

    private final PrintWriter to;
    private final Map<Key, Problem> reported = new HashMap<>();
    private Set<Key> before = new HashSet<>();

    /** Numbers in its text may change while it lasts. */
    private record Key(String alert, String where) {}

    ProblemLog(PrintWriter to) {
        this.to = to;
    }

    /** @param problems of one poll */
    void update(List<Problem> problems) {
        Set<Key> now = new HashSet<>();
        for (Problem problem : problems) {
            Key key = new Key(problem.alert(), problem.where());
            if (now.add(key) && before.contains(key) && reported.putIfAbsent(key, problem) == null) {
                print((problem.urgent() ? "urgent: " : "warning: ") + problem.where() + ": " + problem.what()
                        + ". What to do: " + problem.advice());
            }
        }
        reported.entrySet().removeIf(entry -> {
            boolean over = !now.contains(entry.getKey()) && !before.contains(entry.getKey());
            if (over) {
                print("over: " + entry.getValue().where() + ": "
                        + entry.getValue().what());
            }
            return over;
        });
        before = now;
    }

    private void print(String line) {
        to.println(TIME.format(LocalDateTime.now(ZoneId.systemDefault())) + line);
        to.flush();
    }
}
