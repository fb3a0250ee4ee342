package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.host.WallTime;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.cartridge.TarLocation;

/**
 * What a store knows about one of its cartridges.
 *
 * @param last the location of the last tar file that is confirmed and recorded, or of the label if there is none
 * @param bytes the total size of all tar files
 * @param writtenSeconds when the last tar file was begun; 0 if there is none, or if the record lacks the time
 * @param states all states that the cartridge is in; empty if it is open
 * @param errors the number of read and write errors
 * @param verifiedSeconds when the whole cartridge was last read; 0 if never
 * @param problem the most recent problem; empty if there was none
 * @param origins for each labelling, the range of tape files on this cartridge that hold pieces whose origin has that
 *     labelling. After a rebuild, these ranges show where to search for such a piece
 * @param readFiles the tape files up to this number were read back, and were sound
 */
public record CartridgeRecord(
        Label label,
        TarLocation last,
        long bytes,
        long writtenSeconds,
        Set<State> states,
        int errors,
        long verifiedSeconds,
        String problem,
        Map<Long, Span> origins,
        int readFiles) {
    private static final Pattern BARCODE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,31}");

    private static final Pattern SPAN = Pattern.compile("(\\p{XDigit}{16}):(\\d{1,9}):(\\d{1,9})");

    public CartridgeRecord {
        states = Set.copyOf(states);
    }

    /** A range of tape file numbers, including both ends. */
    public record Span(int first, int last) {
        Span with(Span other) {
            return new Span(Math.min(first, other.first), Math.max(last, other.last));
        }
    }

    /**
     * The states of a cartridge, ordered from best to worst. They are independent facts: entering or leaving one state
     * does not end another.
     */
    public enum State {
        /** The cartridge is in none of the other states, so it can be written. */
        OPEN,
        /** No more tar files are written to the cartridge. */
        FULL,
        /**
         * A read has failed, or the cartridge was lost for a time. Other copies are preferred, and a copy on this
         * cartridge does not allow a file to be released.
         */
        SUSPECT,
        /**
         * An operator has taken the cartridge out of use. It is not loaded, and a copy on it does not allow a file to
         * be released.
         */
        DISABLED,
        /** The cartridge has not been read to its end since its record was made anew, so its contents are not known. */
        UNSEEN,
        /** An administrator has declared the cartridge lost. The copies on it count as damaged. */
        LOST;

        /** Whether a file may have its only copy on such a cartridge. */
        public boolean isTrusted() {
            return compareTo(SUSPECT) < 0;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns whether a text is a valid barcode, and therefore safe as part of an object name. */
    public static boolean isBarcode(String text) {
        return BARCODE.matcher(text).matches();
    }

    /** Returns the record of a newly labelled, empty cartridge. */
    public static CartridgeRecord of(Label label) {
        return new CartridgeRecord(label, label.location(), 0, 0, Set.of(), 0, 0, "", Map.of(), 0);
    }

    /** Returns what is shown of a cartridge whose record is damaged. */
    public static CartridgeRecord inPlaceOfDamaged(String barcode) {
        Label label = new Label("unknown", barcode, 0, Label.DEFAULT_BLOCK_BYTES, new WallTime(0, 0));
        return new CartridgeRecord(
                label, label.location(), 0, 0, Set.of(State.SUSPECT), 0, 0, "its record is damaged", Map.of(), 0);
    }

    /** Returns the barcodes of the cartridges that are in the given state. A lost cartridge is listed only as lost. */
    public static List<String> barcodes(List<CartridgeRecord> records, State state) {
        return records.stream()
                .filter(record -> record.is(state) && (state == State.LOST || !record.is(State.LOST)))
                .map(CartridgeRecord::barcode)
                .toList();
    }

    public String barcode() {
        return label.barcode();
    }

    public boolean is(State state) {
        return state == State.OPEN ? states.isEmpty() : states.contains(state);
    }

    /** Returns the worst state of the cartridge. It hides the others, for which there is {@link #is}. */
    public State state() {
        return states.isEmpty() ? State.OPEN : Collections.max(states);
    }

    /** Returns the words for all states, the worst first. "full" is left out beside others. */
    public List<String> words() {
        return state().isTrusted()
                ? List.of(state().word())
                : states.stream()
                        .filter(state -> !state.isTrusted())
                        .sorted(Collections.reverseOrder())
                        .map(State::word)
                        .toList();
    }

    /**
     * Says what keeps the cartridge from normal use, and what ends that, in the order of the steps. Empty if nothing
     * does.
     */
    public String obstacles() {
        List<String> steps = new ArrayList<>();
        if (is(State.LOST)) {
            steps.add("it was given up as lost; if it is back, run 'scoutfs tape set --state found'");
        }
        if (is(State.DISABLED)) {
            steps.add("it is disabled until 'scoutfs tape set --state open' or 'closed'");
        }
        if (is(State.UNSEEN)) {
            steps.add("its contents are not known until 'scoutfs tape rebuild' or 'archive verify --cartridge' has read"
                    + " it");
        }
        if (is(State.SUSPECT)) {
            steps.add("it is suspect until 'scoutfs archive verify --cartridge' has read it");
        }
        return String.join("; ", steps);
    }

    /** Returns the labellings in the origins of all copies of which the cartridge is known to have pieces. */
    public Set<Long> labellings() {
        Set<Long> all = new HashSet<>(origins.keySet());
        all.add(label.labelling());
        return all;
    }

    /** Returns whether a piece of the copy with this origin may follow the last recorded tar file. */
    public boolean mayHaveUnread(Address origin) {
        Span span = origins.get(origin.labelling());
        return is(State.UNSEEN)
                || (origin.labelling() == label.labelling() && origin.fileNumber() > last.fileNumber())
                || (span != null && span.last > last.fileNumber());
    }

    /** Returns whether the cartridge is known to hold no tar file. */
    public boolean isEmpty() {
        return last.fileNumber() == 0 && !is(State.UNSEEN);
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
                states,
                errors,
                verifiedSeconds,
                problem,
                spans,
                readFiles);
    }

    /**
     * Returns this record for a store that has no index of the cartridge. The result keeps {@link #origins} and all
     * states.
     */
    public CartridgeRecord unseen() {
        boolean suspect = is(State.SUSPECT);
        return new CartridgeRecord(
                label,
                label.location(),
                0,
                writtenSeconds,
                with(State.UNSEEN).states,
                suspect ? errors : 0,
                0,
                suspect ? problem : "",
                origins,
                0);
    }

    /** Returns this record with what another record of the same cartridge knows of its contents and its damage. */
    public CartridgeRecord withFindingsOf(CartridgeRecord other) {
        Map<Long, Span> spans = new TreeMap<>(origins);
        other.origins.forEach((labelling, span) -> spans.merge(labelling, span, Span::with));
        CartridgeRecord worse = other.is(State.SUSPECT) && !is(State.SUSPECT) ? other : this;
        return new CartridgeRecord(
                        label,
                        last,
                        bytes,
                        writtenSeconds,
                        states,
                        worse.errors,
                        verifiedSeconds,
                        worse.problem,
                        spans,
                        readFiles)
                .with(State.SUSPECT, worse.is(State.SUSPECT));
    }

    public CartridgeRecord with(State state) {
        return with(state, true);
    }

    /** Returns this record in or out of one state. The other states stay. */
    public CartridgeRecord with(State state, boolean in) {
        assert state != State.OPEN : "cartridge " + barcode() + " is opened by leaving " + states;
        Set<State> next = EnumSet.of(state);
        next.addAll(states);
        if (!in) {
            next.remove(state);
        }
        return new CartridgeRecord(
                label, last, bytes, writtenSeconds, next, errors, verifiedSeconds, problem, origins, readFiles);
    }

    public CartridgeRecord without(State state) {
        return with(state, false);
    }

    /** Returns whether a file may have its only copy on this cartridge. */
    public boolean isTrusted() {
        return !is(State.SUSPECT) && !is(State.DISABLED) && !is(State.LOST);
    }

    /**
     * Returns this record after a scan has reached its end. If it was unseen and is not empty, {@code close} closes it
     * for writing.
     */
    public CartridgeRecord seen(boolean close) {
        return (close && is(State.UNSEEN) && last.fileNumber() > 0 ? with(State.FULL) : this).without(State.UNSEEN);
    }

    /**
     * Returns this record after the whole cartridge was read. A suspect cartridge that proved sound becomes full, so it
     * stays closed for writing.
     */
    public CartridgeRecord verified(long seconds, boolean sound) {
        CartridgeRecord next =
                sound && is(State.SUSPECT) ? without(State.SUSPECT).with(State.FULL) : this;
        return new CartridgeRecord(
                label,
                last,
                bytes,
                writtenSeconds,
                next.seen(true).states,
                errors,
                seconds,
                problem,
                origins,
                readFiles);
    }

    /** Returns this record after the tape files up to this number have proved sound. */
    public CartridgeRecord readUpTo(int fileNumber) {
        int read = Math.max(readFiles, fileNumber);
        return new CartridgeRecord(
                label, last, bytes, writtenSeconds, states, errors, verifiedSeconds, problem, origins, read);
    }

    /** Returns this record for a lost cartridge that has turned up again: it becomes suspect. Other states stay. */
    public CartridgeRecord found() {
        return is(State.LOST) ? without(State.LOST).with(State.SUSPECT) : this;
    }

    public CartridgeRecord failed(String why) {
        return new CartridgeRecord(
                label, last, bytes, writtenSeconds, states, errors + 1, verifiedSeconds, why, origins, readFiles);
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
                .withList("states", states.stream().sorted().map(State::word).toList())
                .with("error_count", errors)
                .with("verified", verifiedSeconds)
                .with("read_files", readFiles)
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
        boolean singleState = !fields.has("error_count");
        CartridgeRecord record = new CartridgeRecord(
                label,
                new TarLocation(
                        label.labelling(),
                        (int) fields.number("last_file"),
                        HexFormat.fromHexDigitsToLong(fields.text("last_id")),
                        fields.number("last_position"),
                        fields.number("last_blocks")),
                fields.number("bytes"),
                fields.has("written") ? fields.number("written") : 0,
                fields.list("states").stream().map(CartridgeRecord::parseState).collect(Collectors.toSet()),
                (int) fields.number(singleState ? "errors" : "error_count"),
                fields.number("verified"),
                fields.text("problem"),
                origins(fields.has("origins") ? fields.text("origins") : ""),
                readFiles(fields));
        return singleState ? record.withSingleState(parseState(fields.text("state"))) : record;
    }

    /** Of a record without {@code read_files}, only the times of the last write and verification tell. */
    private static int readFiles(Fields fields) {
        if (fields.has("read_files")) {
            return (int) fields.number("read_files");
        }
        boolean verifiedSince = fields.has("written") && fields.number("verified") > fields.number("written");
        return verifiedSince ? (int) fields.number("last_file") : 0;
    }

    private static State parseState(String word) {
        return State.valueOf(word.toUpperCase(Locale.ROOT));
    }

    /** Adds the one state of a record without {@code error_count}, and those that this state may have replaced. */
    private CartridgeRecord withSingleState(State state) {
        if (state == State.OPEN) {
            return this;
        }
        boolean unread = last.fileNumber() == 0 && (state == State.LOST || (!state.isTrusted() && writtenSeconds > 0));
        return with(State.UNSEEN, unread)
                .with(State.SUSPECT, !state.isTrusted() && errors > 0)
                .with(state);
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
