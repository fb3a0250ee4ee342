package org.scoutfs.archive.stores;

import java.util.List;

/**
 * How an administrator has limited the traffic with one store.
 *
 * @param upBytesPerSecond the limit of each process for contents that go into the store; 0 for none
 * @param downBytesPerSecond the same for contents that come out of it
 * @param acceptsChecksum whether a release accepts the server's checksum of a copy instead of reading it back
 */
public record Traffic(long upBytesPerSecond, long downBytesPerSecond, boolean acceptsChecksum) {
    public static final Traffic UNLIMITED = new Traffic(0, 0, false);

    /** With less, a waiting program would get nothing for many seconds after each request of another one. */
    public static final long MIN_BYTES_PER_SECOND = 1 << 20;

    private static final String UP = "up=";
    private static final String DOWN = "down=";
    private static final String CHECKSUM = "check=checksum";

    /** Returns the words that follow the place in the line of a store, each after a blank. */
    String encode() {
        return (upBytesPerSecond == 0 ? "" : " " + UP + upBytesPerSecond)
                + (downBytesPerSecond == 0 ? "" : " " + DOWN + downBytesPerSecond)
                + (acceptsChecksum ? " " + CHECKSUM : "");
    }

    /** Unknown words are ignored. */
    static Traffic decode(List<String> words) {
        return new Traffic(number(words, UP), number(words, DOWN), words.contains(CHECKSUM));
    }

    private static long number(List<String> words, String name) {
        return words.stream()
                .filter(word -> word.startsWith(name))
                .mapToLong(word -> Long.parseLong(word.substring(name.length())))
                .findFirst()
                .orElse(0);
    }
}
