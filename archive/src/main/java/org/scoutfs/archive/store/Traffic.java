package org.scoutfs.archive.store;

import java.util.List;

/**
 * An administrator's limits on the traffic with one store.
 *
 * @param upBytesPerSecond the rate at which each process may write contents into the store; 0 for no limit
 * @param downBytesPerSecond the rate at which each process may read contents from the store; 0 for no limit
 * @param acceptsChecksum whether a file may be released on the server's checksum of its copy, without reading the copy
 *     back
 */
public record Traffic(long upBytesPerSecond, long downBytesPerSecond, boolean acceptsChecksum) {
    public static final Traffic UNLIMITED = new Traffic(0, 0, false);

    /**
     * The lowest limit that may be set. With a lower one, each request of one program would block other waiting
     * programs for many seconds.
     */
    public static final long MIN_BYTES_PER_SECOND = 1 << 20;

    private static final String UP = "up=";
    private static final String DOWN = "down=";
    private static final String CHECKSUM = "check=checksum";

    /** Returns the words that follow the place in a store's line of the settings, each with a leading space. */
    String encode() {
        return (upBytesPerSecond == 0 ? "" : " " + UP + upBytesPerSecond)
                + (downBytesPerSecond == 0 ? "" : " " + DOWN + downBytesPerSecond)
                + (acceptsChecksum ? " " + CHECKSUM : "");
    }

    /** Parses the words that {@link #encode} returns. Unknown words are ignored. */
    static Traffic decode(List<String> words) {
        return new Traffic(number(words, UP), number(words, DOWN), words.contains(CHECKSUM));
    }

    /** Whether {@link #decode} reads this word. */
    static boolean isOwn(String word) {
        return word.startsWith(UP) || word.startsWith(DOWN) || word.startsWith("check=");
    }

    private static long number(List<String> words, String name) {
        return words.stream()
                .filter(word -> word.startsWith(name))
                .mapToLong(word -> Long.parseLong(word.substring(name.length())))
                .findFirst()
                .orElse(0);
    }
}
