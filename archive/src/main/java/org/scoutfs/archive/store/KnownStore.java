package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.libc.NameText;

/**
 * The entry for one store in the settings of a volume.
 *
 * @param place the place as {@code archive store add} got it, with its options and without credentials
 * @param heir the id of the store that has the past of this retired store; 0 if there is none
 * @param sinceSeconds the Unix time at which the store got its present {@code state}
 * @param namesake the id of the store that has taken over the name of this one; 0 if there is none
 */
public record KnownStore(
        long id,
        String name,
        String place,
        State state,
        long heir,
        long sinceSeconds,
        Traffic traffic,
        KnownKey key,
        long namesake) {
    /** The pattern of a valid store name. A name has no slash, so that it cannot be mistaken for an absolute path. */
    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,31}");

    private static final String NAMESAKE = "namesake=";

    /** The life-cycle state of a store. */
    public enum State {
        /** The store gets new copies. */
        ACTIVE,
        /** The store gets no more copies, but is still read. */
        RETIRING,
        /** The store is no longer used, because other stores have all that it had. */
        RETIRED,
        /** An administrator has declared the store lost, or has left it out of a restore. */
        LOST;

        /** Whether the store is opened, and its copies count. */
        public boolean isUsable() {
            return this == ACTIVE || this == RETIRING;
        }

        /** Whether the store gets no more copies, so that its successor takes its place in rules. */
        public boolean isEnded() {
            return this != ACTIVE;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Creates the entry for a store without limits on its traffic, and whose key is not known. */
    public KnownStore(long id, String name, String place, State state, long heir, long sinceSeconds) {
        this(id, name, place, state, heir, sinceSeconds, Traffic.UNLIMITED, KnownKey.NONE, 0);
    }

    public KnownStore withKey(KnownKey other) {
        return new KnownStore(id, name, place, state, heir, sinceSeconds, traffic, other, namesake);
    }

    public KnownStore withTraffic(Traffic other) {
        return new KnownStore(id, name, place, state, heir, sinceSeconds, other, key, namesake);
    }

    public KnownStore withState(State other, long nowSeconds) {
        return other == state ? this : new KnownStore(id, name, place, other, heir, nowSeconds, traffic, key, namesake);
    }

    /** Returns the entry of this store once it is taken back, when no other store stands in for it any more. */
    public KnownStore activeAgain(long nowSeconds) {
        return withState(State.ACTIVE, nowSeconds).withHeir(0).withNamesake(0);
    }

    public KnownStore withName(String other) {
        return new KnownStore(id, other, place, state, heir, sinceSeconds, traffic, key, namesake);
    }

    public KnownStore withNamesake(long other) {
        return new KnownStore(id, name, place, state, heir, sinceSeconds, traffic, key, other);
    }

    public KnownStore withPlace(String other) {
        return new KnownStore(id, name, other, state, heir, sinceSeconds, traffic, key, namesake);
    }

    public KnownStore withHeir(long other) {
        return new KnownStore(id, name, place, state, other, sinceSeconds, traffic, key, namesake);
    }

    /** Whether a text is the name, id or place of this store. The options of a place are ignored. */
    public boolean isCalled(String text) {
        return text.equals(name)
                || text.equalsIgnoreCase(HexFormat.of().toHexDigits(id))
                || StorageKinds.withoutOptions(text).equals(StorageKinds.withoutOptions(place));
    }

    /** Returns the store's name and place, for messages. */
    public String shown() {
        return name + " (" + StorageKinds.withoutOptions(place) + ")";
    }

    /** Returns the advice for a store that is out of use, and may have last copies. */
    public String takeBackAdvice() {
        return "keep it, and take it back with 'scoutfs archive store accept " + name + "'";
    }

    String encode() {
        HexFormat hex = HexFormat.of();
        return String.join(
                        " ",
                        hex.toHexDigits(id),
                        name,
                        state.word(),
                        "added",
                        hex.toHexDigits(heir),
                        Long.toString(sinceSeconds),
                        URLEncoder.encode(new String(NameText.encode(place), ISO_8859_1), ISO_8859_1))
                + traffic.encode()
                + key.encode()
                + (namesake == 0 ? "" : " " + NAMESAKE + hex.toHexDigits(namesake));
    }

    /** Returns the words of a store's line that {@link #decode} ignores, each with a leading space. */
    static String unknownWords(String line) {
        return Stream.of(line.split(" ", -1))
                .skip(7)
                .filter(word -> !Traffic.isOwn(word) && !KnownKey.isOwn(word) && !word.startsWith(NAMESAKE))
                .map(word -> " " + word)
                .collect(Collectors.joining());
    }

    /**
     * Parses the line of a store in the settings. Its fourth word has no meaning. The copies in a store with the state
     * {@code omitted} do not count, so it is lost until it is taken back.
     *
     * @throws IllegalArgumentException if the line is not in the format of {@link #encode}
     */
    static KnownStore decode(String line) {
        String[] words = line.split(" ", -1);
        if (words.length < 7 || !NAME.matcher(words[1]).matches()) {
            throw new IllegalArgumentException("the line that describes a store is incomplete");
        }
        return new KnownStore(
                HexFormat.fromHexDigitsToLong(words[0]),
                words[1],
                NameText.decode(URLDecoder.decode(words[6], ISO_8859_1).getBytes(ISO_8859_1)),
                words[2].equals("omitted") ? State.LOST : State.valueOf(words[2].toUpperCase(Locale.ROOT)),
                HexFormat.fromHexDigitsToLong(words[4]),
                Long.parseLong(words[5]),
                Traffic.decode(List.of(words).subList(7, words.length)),
                KnownKey.decode(List.of(words).subList(7, words.length)),
                Stream.of(words)
                        .filter(word -> word.startsWith(NAMESAKE))
                        .mapToLong(word -> HexFormat.fromHexDigitsToLong(word.substring(NAMESAKE.length())))
                        .findFirst()
                        .orElse(0));
    }
}
