package org.scoutfs.archive.tape.cartridges;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.scoutfs.archive.store.Fields;
import org.scoutfs.host.WallTime;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.cartridge.TarLocation;

/**
 * What a store knows of one of its cartridges.
 *
 * @param last the last archive that is confirmed and recorded, or the label
 * @param bytes of all archives
 * @param writtenSeconds when the last archive was begun; 0 if it has none, or an earlier release has written them
 * @param errors of reading and writing
 * @param verifiedSeconds when all of it was last read; 0 if never
 * @param problem the last one; empty if there was none
 * @param origins for each labelling, the tape files of this cartridge with pieces whose origin has that labelling.
 *     After a rebuild they show where to search for such a piece
 */
public record CartridgeRecord(
        Label label,
        TarLocation last,
        long bytes,
        long writtenSeconds,
        State state,
        int errors,
        long verifiedSeconds,
        String problem,
        Map<Long, Span> origins) {
    private static final Pattern BARCODE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,31}");

    private static final Pattern SPAN = Pattern.compile("(\\p{XDigit}{16}):(\\d{1,9}):(\\d{1,9})");

    /** The tape files from one to another. */
    public record Span(int first, int last) {
        Span with(Span other) {
            return new Span(Math.min(first, other.first), Math.max(last, other.last));
        }
    }

    /** From better to worse. */
    public enum State {
        OPEN,
        /** It takes no more archives. */
        FULL,
        /** A read has failed. Other copies are preferred, and no file is released by a copy on it. */
        SUSPECT,
        /** An operator has taken it out of use: it is not loaded, and no file is released by a copy on it. */
        DISABLED,
        /** After a rebuild of the warm place: it was not read to its end, so what it has is not known. */
        UNSEEN,
        /** An administrator has given it up: its copies count as damaged. */
        LOST;

        /** Whether a file may have its only copy on such a cartridge. */
        public boolean isTrusted() {
            return compareTo(SUSPECT) < 0;
        }
    }

    /** Whether it can be part of the names of objects. */
    public static boolean isBarcode(String text) {
        return BARCODE.matcher(text).matches();
    }

    /** Of a cartridge that was labelled just now. */
    public static CartridgeRecord of(Label label) {
        return new CartridgeRecord(label, label.place(), 0, 0, State.OPEN, 0, 0, "", Map.of());
    }

    /** Of those that are in a state. */
    public static List<String> barcodes(List<CartridgeRecord> records, State state) {
        return records.stream()
                .filter(record -> record.state == state)
                .map(CartridgeRecord::barcode)
                .toList();
    }

    public String barcode() {
        return label.barcode();
    }

    /** Whether it is known to have no archive. */
    public boolean isEmpty() {
        return last.fileNumber() == 0 && state != State.UNSEEN;
    }

    /** Unchanged for an archive that is not behind the last. */
    CartridgeRecord appended(TarFile archive) {
        TarLocation place = archive.place();
        if (place.fileNumber() <= last.fileNumber()) {
            return this;
        }
        Map<Long, Span> spans = new TreeMap<>(origins);
        for (Member member : archive.members()) {
            if (member.origin() != null) {
                spans.merge(member.origin().labelling(), new Span(place.fileNumber(), place.fileNumber()), Span::with);
            }
        }
        return new CartridgeRecord(
                label,
                place,
                bytes + place.blocks() * label.blockBytes(),
                Math.max(writtenSeconds, archive.written().seconds()),
                state,
                errors,
                verifiedSeconds,
                problem,
                spans);
    }

    /**
     * For a rebuild that has not read it. It keeps what shows where pieces are, and whether the cartridge was trusted.
     */
    public CartridgeRecord unseen() {
        return new CartridgeRecord(
                label,
                label.place(),
                0,
                writtenSeconds,
                state == State.LOST ? State.LOST : State.UNSEEN,
                isTrusted() ? 0 : Math.max(1, errors),
                0,
                isTrusted() ? "" : problem,
                origins);
    }

    public CartridgeRecord in(State other) {
        return new CartridgeRecord(
                label, last, bytes, writtenSeconds, other, errors, verifiedSeconds, problem, origins);
    }

    /** Never to a better state. */
    public CartridgeRecord atLeast(State other) {
        return other.compareTo(state) > 0 ? in(other) : this;
    }

    /** Whether a file may have its only copy on it. */
    public boolean isTrusted() {
        return state.isTrusted() || state == State.UNSEEN && errors == 0;
    }

    /** After all of it was read. One that was suspect and is sound stays closed for writing. */
    public CartridgeRecord verified(long seconds, boolean sound) {
        State next = sound && state == State.SUSPECT ? State.FULL : state;
        return new CartridgeRecord(label, last, bytes, writtenSeconds, next, errors, seconds, problem, origins);
    }

    /** It is not lost after all. */
    public CartridgeRecord found() {
        return state == State.LOST ? in(State.SUSPECT) : this;
    }

    public CartridgeRecord failed(String why) {
        return new CartridgeRecord(
                label, last, bytes, writtenSeconds, state, errors + 1, verifiedSeconds, why, origins);
    }

    /** With an empty line behind each. */
    public static byte[] encodeAll(List<CartridgeRecord> records) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (CartridgeRecord record : records) {
            all.writeBytes(record.encode());
            all.write('\n');
        }
        return all.toByteArray();
    }

    /** Leaves out those that it does not understand. */
    public static List<CartridgeRecord> decodeAll(byte[] bytes) {
        List<CartridgeRecord> records = new ArrayList<>();
        for (String one : new String(bytes, UTF_8).split("(?<=\n)\n", -1)) {
            try {
                records.add(decode(one.getBytes(UTF_8)));
            } catch (IllegalArgumentException e) {
                // also what is behind the last
            }
        }
        return records;
    }

    byte[] encode() {
        return new Fields()
                .with("store", label.store())
                .with("barcode", label.barcode())
                .with("labelling", HexFormat.of().toHexDigits(label.labelling()))
                .with("block_bytes", label.blockBytes())
                .with("labelled_seconds", label.labelled().seconds())
                .with("labelled_nanos", label.labelled().nanos())
                .with("last_file", last.fileNumber())
                .with("last_id", HexFormat.of().toHexDigits(last.id()))
                .with("last_position", last.position())
                .with("last_blocks", last.blocks())
                .with("bytes", bytes)
                .with("written", writtenSeconds)
                .with("state", state.name().toLowerCase(Locale.ROOT))
                .with("errors", errors)
                .with("verified", verifiedSeconds)
                .with("problem", problem)
                .with(
                        "origins",
                        origins.entrySet().stream()
                                .map(span -> "%016x:%d:%d"
                                        .formatted(span.getKey(), span.getValue().first, span.getValue().last))
                                .collect(Collectors.joining(" ")))
                .encode();
    }

    /** @throws IllegalArgumentException if it is damaged */
    static CartridgeRecord decode(byte[] bytes) {
        Fields fields = Fields.decode(bytes);
        Label label = new Label(
                fields.text("store"),
                fields.text("barcode"),
                HexFormat.fromHexDigitsToLong(fields.text("labelling")),
                (int) fields.number("block_bytes"),
                new WallTime(fields.number("labelled_seconds"), (int) fields.number("labelled_nanos")));
        return new CartridgeRecord(
                label,
                new TarLocation(
                        label.labelling(),
                        (int) fields.number("last_file"),
                        HexFormat.fromHexDigitsToLong(fields.text("last_id")),
                        fields.number("last_position"),
                        fields.number("last_blocks")),
                fields.number("bytes"),
                fields.has("written") ? fields.number("written") : 0,
                State.valueOf(fields.text("state").toUpperCase(Locale.ROOT)),
                (int) fields.number("errors"),
                fields.number("verified"),
                fields.text("problem"),
                origins(fields.has("origins") ? fields.text("origins") : ""));
    }

    private static Map<Long, Span> origins(String text) {
        Map<Long, Span> origins = new TreeMap<>();
        for (Matcher span = SPAN.matcher(text); span.find(); ) {
            origins.put(
                    HexFormat.fromHexDigitsToLong(span.group(1)),
                    new Span(Integer.parseInt(span.group(2)), Integer.parseInt(span.group(3))));
        }
        return origins;
    }
}
