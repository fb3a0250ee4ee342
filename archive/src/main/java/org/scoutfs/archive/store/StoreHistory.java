package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * Which history of its volume a store follows: the object {@code history}.
 *
 * <pre>
 * scoutfs-history 1
 * token HEX.SEQ.TIME   random, and when it was made; the volume had it durably before this was written
 * repair TEXT          the volume's mark of its last repair, or "none"
 * begins N N ...       the last number changes with each history; one below 2^30 is the first state of one that the store wrote for itself
 * checks SEQ           up to which seq the objects of records have to be checked; 0 for none
 * SEQ INO ...          the position when the volume got the token, as in the object "position"
 * crc32c HEX           of all lines before
 * </pre>
 */
public record StoreHistory(String token, String repair, List<Integer> begins, long checksSeq, StorePosition position) {
    /** Stands for a {@code history} object that cannot be parsed. It matches no volume, so a new history begins. */
    public static final StoreHistory DAMAGED = new StoreHistory("damaged", "none", List.of(), StorePosition.START);

    /**
     * The history token of a store that was rebuilt from its cartridges and has not been used since. It matches no
     * volume, so a new history begins.
     */
    public static final String REBUILT = "rebuilt";

    public static final String NAME = "history";

    private static final int COUNTED = 1 << 30;
    private static final Pattern TEXT = Pattern.compile("""
        (scoutfs-history 1
        token (\\S+)
        repair (\\S+)
        begins([ \\d]*)
        checks (\\d{1,18})
        (.*\n))crc32c (\\p{XDigit}{8})
        """, Pattern.DOTALL);

    public StoreHistory {
        begins = List.copyOf(begins);
    }

    public StoreHistory(String token, String repair, List<Integer> begins, StorePosition position) {
        this(token, repair, begins, 0, position);
    }

    /** Returns the number of the first state of the current history. Lower numbers belong to earlier histories. */
    public int firstState() {
        return begins.isEmpty() ? 0 : begins.getLast();
    }

    /** Returns the {@link #begins} with which a further history begins. Its number is above those of all states. */
    public static List<Integer> nextBegins(@Nullable StoreHistory before) {
        List<Integer> begins = new ArrayList<>(before == null ? List.of() : before.begins);
        begins.removeIf(begin -> begin >= COUNTED);
        begins.add(Math.max(COUNTED, before == null ? 0 : before.firstState() + 1));
        return begins;
    }

    /** Reads the store's history. Returns null if it has none. */
    public static @Nullable StoreHistory read(ObjectStorage storage) throws IOException {
        try {
            return parse(storage.get(NAME));
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    public static boolean isRebuilt(ObjectStorage storage) throws IOException {
        StoreHistory history = read(storage);
        return history != null && history.token.equals(REBUILT);
    }

    /** Parses the object {@code history}. Returns {@link #DAMAGED} if its form or checksum is wrong. */
    public static StoreHistory parse(byte[] object) {
        Matcher m = TEXT.matcher(new String(object, US_ASCII));
        if (!m.matches() || !checksum(m.group(1)).equals(m.group(7))) {
            return DAMAGED;
        }
        List<Integer> begins = Arrays.stream(m.group(4).split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(Integer::valueOf)
                .toList();
        return new StoreHistory(
                m.group(2), m.group(3), begins, Long.parseLong(m.group(5)), StorePosition.parse(m.group(6)));
    }

    public void write(ObjectStorage storage) throws IOException {
        String lines = "scoutfs-history 1\ntoken " + token + "\nrepair " + repair + "\nbegins"
                + begins.stream().map(number -> " " + number).collect(Collectors.joining()) + "\nchecks " + checksSeq
                + "\n" + position.text();
        storage.put(NAME, (lines + "crc32c " + checksum(lines) + "\n").getBytes(US_ASCII));
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(US_ASCII));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
