package org.scoutfs.tape.device;

import java.util.List;
import org.scoutfs.tape.device.TapeException.Kind;
import org.scoutfs.tape.scsi.Sense;

/**
 * Maps sense codes to their meanings. The codes come from the LTO references of IBM, HP and Seagate, from Oracle's
 * reference for the SL150, and, for encryption, from IBM's LTFS. A pattern is {@code KEY/ASC/ASCQ} or a prefix of that,
 * and the first matching row applies.
 */
final class SenseTable {
    /** What a sense code means. */
    record Meaning(Kind kind, Reaction reaction) {}

    private record Row(List<String> patterns, Meaning meaning) {}

    private static final List<Row> ROWS = List.of(
            // Logs, the clock, encryption keys or the list of units have changed, or a TapeAlert flag was set.
            row(
                    "6/2A/02 6/2A/0D 6/2A/10 6/2A/11 6/2A/12 6/2A/13 6/3F/0E 6/5B 6/5D 6/EE/18 6/EE/19",
                    Kind.POSITION_LOST,
                    Reaction.REPEAT),
            // An encrypted block has failed its integrity check, or the cartridge is broken.
            row("7/74/04 7/52/00", Kind.MEDIUM_ERROR, Reaction.CARTRIDGE),
            // Too many wrong keys were tried, or the key has changed.
            row("7/26/10 7/2A/13", Kind.NO_KEY, Reaction.OUTAGE),
            // The drive gets no key from the key server, or cannot use it. A wrong key (7/74/03) is no damage.
            row(
                    "2/74 2/EE 2/EF 3/EE 3/EF 4/EE 4/EF 5/74 5/EE 5/EF 6/EE 6/EF 7/74 7/EE 7/EF",
                    Kind.NO_KEY,
                    Reaction.OUTAGE),
            row("6", Kind.POSITION_LOST, Reaction.NONE),
            // The device starts, loads, calibrates, formats or is being cleaned.
            row("2/04/00 2/04/01 2/04/04 2/04/07 2/3E/00 2/30/03", Kind.NOT_READY, Reaction.WAIT),
            row("2/3A 2/04/02", Kind.NO_MEDIUM, Reaction.NONE),
            // A cleaning has failed.
            row("2/30/07 3/30/07", Kind.FAILED, Reaction.DRIVE),
            row("2/30 3/30 5/30 7/30/00 7/30/05 8/30", Kind.WRONG_MEDIUM, Reaction.CARTRIDGE),
            // With sense key 4, the same codes blame the drive.
            row("2/53/00 3/53/00 3/53/04", Kind.LOAD_FAILED, Reaction.CARTRIDGE),
            row("2", Kind.NOT_READY, Reaction.DRIVE),
            row("3", Kind.MEDIUM_ERROR, Reaction.CARTRIDGE),
            row("5/20/00 5/24/00 5/26/00", Kind.REFUSED, Reaction.NONE),
            row("5/3B/0D", Kind.DESTINATION_FULL, Reaction.NONE),
            row("5/3B/0E", Kind.SOURCE_EMPTY, Reaction.NONE),
            row("7", Kind.WRITE_PROTECTED, Reaction.NONE),
            row("8", Kind.END_OF_DATA, Reaction.NONE),
            row("D", Kind.END_OF_MEDIUM, Reaction.NONE));

    private SenseTable() {}

    private static Row row(String patterns, Kind kind, Reaction reaction) {
        return new Row(List.of(patterns.split(" ")), new Meaning(kind, reaction));
    }

    static Meaning of(Sense sense) {
        String number = sense.number();
        Meaning meaning = ROWS.stream()
                .filter(row -> row.patterns.stream().anyMatch(number::startsWith))
                .map(Row::meaning)
                .findFirst()
                .orElse(new Meaning(Kind.FAILED, Reaction.DRIVE));
        // Most deferred errors become a lost position, so that they are not mistaken for the normal outcomes that
        // callers handle themselves.
        return switch (meaning.kind) {
            case MEDIUM_ERROR, END_OF_MEDIUM, NO_KEY -> meaning;
            default -> sense.deferred() ? new Meaning(Kind.POSITION_LOST, Reaction.NONE) : meaning;
        };
    }

    /** Returns the meaning of a failure that has no sense data. */
    static Meaning of(Kind kind) {
        return new Meaning(
                kind,
                switch (kind) {
                    case TRANSPORT, BUSY, BAD_ANSWER, FAILED -> Reaction.DRIVE;
                    case RESERVED -> Reaction.OUTAGE;
                    case WRONG_MEDIUM -> Reaction.CARTRIDGE;
                    default -> Reaction.NONE;
                });
    }
}
