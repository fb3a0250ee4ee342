package org.scoutfs.app.facts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What is known of a scrub, under way or done. Its text has a line for each field and each problem.
 *
 * @param beganSeconds Unix time
 * @param endedSeconds Unix time; 0 while it is under way
 * @param bytes read so far
 * @param place where to go on
 * @param problems the first {@value #KEPT}, each once; users' text
 * @param restless pieces that changed faster than they could be read
 */
public record ScrubRecord(
        long beganSeconds, long endedSeconds, long bytes, String place, List<String> problems, long restless) {
    public static final int KEPT = 1000;

    /** Stands for one that there was not. */
    public static final ScrubRecord NONE = new ScrubRecord(0, 0, 0, "", List.of(), 0);

    public ScrubRecord {
        problems = List.copyOf(problems);
    }

    /** {@link #NONE} if the text is damaged. */
    static ScrubRecord parse(String text) {
        Map<String, String> values = new HashMap<>();
        List<String> problems = new ArrayList<>();
        for (String line : text.split("\n", -1)) {
            int blank = line.indexOf(' ');
            if (line.startsWith("problem ")) {
                problems.add(line.substring(blank + 1));
            } else if (blank > 0) {
                values.put(line.substring(0, blank), line.substring(blank + 1));
            }
        }
        String place = values.get("place");
        try {
            long began = number(values, "began");
            return place == null || began <= 0
                    ? NONE
                    : new ScrubRecord(
                            began,
                            number(values, "ended"),
                            number(values, "bytes"),
                            place,
                            problems,
                            number(values, "restless"));
        } catch (NumberFormatException e) {
            return NONE;
        }
    }

    private static long number(Map<String, String> values, String name) {
        return Long.parseLong(values.getOrDefault(name, "0"));
    }

    /** Whether it is about a scrub at all. */
    public boolean isKnown() {
        return beganSeconds != 0;
    }

    String text() {
        StringBuilder text = new StringBuilder("began %d\nended %d\nbytes %d\nrestless %d\nplace %s\n"
                .formatted(beganSeconds, endedSeconds, bytes, restless, place));
        problems.forEach(problem ->
                text.append("problem ").append(problem.replace('\n', ' ')).append('\n'));
        return text.toString();
    }
}
