package org.scoutfs.app.facts;

import java.util.List;
import java.util.stream.Stream;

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
        List<String> place = values(text, "place");
        try {
            long began = number(text, "began");
            return place.isEmpty() || began <= 0
                    ? NONE
                    : new ScrubRecord(
                            began,
                            number(text, "ended"),
                            number(text, "bytes"),
                            place.getLast(),
                            values(text, "problem"),
                            number(text, "restless"));
        } catch (NumberFormatException e) {
            return NONE;
        }
    }

    private static List<String> values(String text, String name) {
        Stream<String> lines = Stream.of(text.split("\n")).filter(line -> line.startsWith(name + " "));
        return lines.map(line -> line.substring(name.length() + 1)).toList();
    }

    private static long number(String text, String name) {
        return values(text, name).stream()
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(0);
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
