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
 * What a store knows about one of its cartridges.
 *
 * @param last the location of the last tar file that is confirmed and recorded, or of the label if there is none
 * @param bytes the total size of all tar files
 * @param writtenSeconds when the last tar file was begun; 0 if there is none, or if an older version of ScoutFS wrote
 *     them
 * @param errors the number of read and write errors
 * @param verifiedSeconds when the whole cartridge was last read; 0 if never
 * @param problem the most recent problem; empty if there was none
 * @param origins for each labelling, the range of tape files on this cartridge that hold pieces whose origin has that
 *     labelling. After a rebuild, these ranges show where to search for such a piece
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

    /** A range of tape file numbers, including both ends. */
    public record Span(int first, int last) {
        Span with(Span other) {
            return new Span(Math.min(first, other.first), Math.max(last, other.last));
        }
    }

    /** The states of a cartridge, ordered from best to worst. */
    public enum State {
        OPEN,
        /** No more tar files are written to the cartridge. */
        FULL,
        /**
         * A read has failed. Other copies are preferred, and a copy on this cartridge does not allow a file to be
         * released.
         */
        SUSPECT,
        /**
         * An operator has taken the cartridge out of use. It is not loaded, and a copy on it does not allow a file to
         * be released.
         */
        DISABLED,
        /**
         * The cartridge has not been read to its end since the warm place was rebuilt, so its contents are not known.
         */
        UNSEEN,
        /** An administrator has declared the cartridge lost. The copies on it count as damaged. */
        LOST;

        /** Whether a file may have its only copy on such a cartridge. */
        public boolean isTrusted() {
            return compareTo(SUSPECT) < 0;
        }
    }

    /** Returns whether a text is a valid barcode, and therefore safe as part of an object name. */
    public static boolean isBarcode(String text) {
        return BARCODE.matcher(text).matches();
    }

    /** Returns the record of a newly labelled, empty cartridge. */
    public static CartridgeRecord of(Label label) {
        return new CartridgeRecord(label, label.location(), 0, 0, State.OPEN, 0, 0, "", Map.of());
    }

    /** Returns the barcodes of the cartridges that are in the given state. */
    public static List<String> barcodes(List<CartridgeRecord> records, State state) {
        return records.stream()
                .filter(record -> record.state == state)
                .map(CartridgeRecord::barcode)
                .toList();
    }

    public String barcode() {
        return label.barcode();
    }

    /** Returns whether the cartridge is known to hold no tar file. */
    public boolean isEmpty() {
        return last.fileNumber() == 0 && state != State.UNSEEN;
    }

    /**
     * Returns this record with one more tar file, or unchanged if that tar file does not come after the last recorded
     * one.
     */
    CartridgeRecord appended(TarFile tarFile) {
        TarLocation location = tarFile.location();
        if (location.fileNumber() <= last.fileNumber()) {
            return this;
        }
        Map<Long, Span> spans = new TreeMap<>(origins);
        for (Member member : tarFile.members()) {
            if (member.origin() != null) {
                spans.merge(
                        member.origin().labelling(),
                        new Span(location.fileNumber(), location.fileNumber()),
                        Span::with);
            }
        }
        return new CartridgeRecord(
                label,
                location,
                bytes + location.blocks() * label.blockBytes(),
                Math.max(writtenSeconds, tarFile.written().seconds()),
                state,
                errors,
                verifiedSeconds,
                problem,
                spans);
    }

    /**
     * Returns this record for a rebuild that has not read the cartridge. The result keeps {@link #origins}, and whether
     * the cartridge was trusted.
     */
    public CartridgeRecord unseen() {
        return new CartridgeRecord(
                label,
                label.location(),
                0,
                writtenSeconds,
                state == State.LOST ? State.LOST : State.UNSEEN,
                isTrusted() ? 0 : Math.max(1, errors),
                0,
                isTrusted() ? "" : problem,
                origins);
    }

    public CartridgeRecord withState(State other) {
        return new CartridgeRecord(
                label, last, bytes, writtenSeconds, other, errors, verifiedSeconds, problem, origins);
    }

    /** Returns this record with the given state, unless its current state is already as bad or worse. */
    public CartridgeRecord worsenedTo(State other) {
        return other.compareTo(state) > 0 ? withState(other) : this;
    }

    /** Returns whether a file may have its only copy on this cartridge. */
    public boolean isTrusted() {
        return state.isTrusted() || state == State.UNSEEN && errors == 0;
    }

    /**
     * Returns this record after the whole cartridge was read. A suspect cartridge that proved sound becomes full, so it
     * stays closed for writing.
     */
    public CartridgeRecord verified(long seconds, boolean sound) {
        State next = sound && state == State.SUSPECT ? State.FULL : state;
        return new CartridgeRecord(label, last, bytes, writtenSeconds, next, errors, seconds, problem, origins);
    }

    /** Returns this record for a lost cartridge that has turned up again: it becomes suspect. Other states stay. */
    public CartridgeRecord found() {
        return state == State.LOST ? withState(State.SUSPECT) : this;
    }

    public CartridgeRecord failed(String why) {
        return new CartridgeRecord(
                label, last, bytes, writtenSeconds, state, errors + 1, verifiedSeconds, why, origins);
    }

    /** Encodes several records, with an empty line after each. */
    public static byte[] encodeAll(List<CartridgeRecord> records) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (CartridgeRecord record : records) {
            all.writeBytes(record.encode());
            all.write('\n');
        }
        return all.toByteArray();
    }

    /** Decodes the result of {@link #encodeAll}, and skips records that cannot be parsed. */
    public static List<CartridgeRecord> decodeAll(byte[] bytes) {
        List<CartridgeRecord> records = new ArrayList<>();
        for (String one : new String(bytes, UTF_8).split("(?<=\n)\n", -1)) {
            try {
                records.add(decode(one.getBytes(UTF_8)));
            } catch (IllegalArgumentException e) {
                // The record is skipped, as is the empty text after the last record.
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

    /**
     * Decodes one record.
     *
     * @throws IllegalArgumentException if the record is damaged
     */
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
