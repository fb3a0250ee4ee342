package org.scoutfs.tape.device;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.scsi.Sense;

/** A command of a drive or changer that did not succeed. */
public final class TapeException extends IOException {
    private static final long serialVersionUID = 1;

    /** What callers tell apart. */
    public enum Kind {
        NO_MEDIUM("no cartridge is loaded; load one"),
        NOT_READY("the device is not ready; check its panel, and the library's door"),
        WRONG_MEDIUM("the drive cannot use this cartridge; take a data cartridge of the drive's generation"),
        WRITE_PROTECTED("the cartridge is protected; check its tab, and whether it is WORM or encrypted"),
        /** The physical end. What was written since the last synchronous filemark may be lost. */
        END_OF_MEDIUM("the cartridge is full; continue on another"),
        BEGINNING_OF_MEDIUM("the tape is at its beginning"),
        /** The tape stands where the next block would be appended. */
        END_OF_DATA("nothing more is recorded on the cartridge"),
        /** The tape stands behind that block. */
        BLOCK_TOO_LONG("the block on the cartridge is longer than expected"),
        MEDIUM_ERROR("the cartridge cannot be read or written here; clean the drive, or try another drive"),
        /** The cartridge may be another, and what was written since the last synchronous filemark may be lost. */
        POSITION_LOST("the position is lost, as after a reset or a change of cartridges; start again"),
        /** No answer came. For a drive, this means all that {@link #POSITION_LOST} means. */
        TRANSPORT("the device did not answer; check its power and cables, and the kernel's log"),
        BUSY("the device is busy or reserved; stop what else uses it, on any host"),
        /** The device does not have this command or one of its options, and did nothing. */
        REFUSED("the device does not support this"),
        SOURCE_EMPTY("there is no cartridge to take; take inventory again"),
        DESTINATION_FULL("another cartridge is there; take inventory again"),
        BAD_ANSWER("the answer is malformed; check the firmware of device and adapter"),
        FAILED("the device reports a failure; look up the sense code in its manual");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private final Kind kind;
    private final transient @Nullable Sense sense;

    /** @param where device and command */
    TapeException(Kind kind, String where, String detail, @Nullable Sense sense) {
        super(where + " (" + detail + "): " + kind.text);
        this.kind = kind;
        this.sense = sense;
    }

    TapeException(Kind kind, String where, String detail) {
        this(kind, where, detail, null);
    }

    static TapeException of(String where, Sense sense) {
        String detail = sense + (sense.deferred() ? "; an earlier command has failed" : "");
        return new TapeException(kindOf(sense), where, detail, sense);
    }

    private static Kind kindOf(Sense sense) {
        Kind kind = switch (sense.key()) {
            case NOT_READY ->
                sense.asc() == 0x3a || sense.code() == 0x0402
                        ? Kind.NO_MEDIUM
                        : sense.asc() == 0x30 ? Kind.WRONG_MEDIUM : Kind.NOT_READY;
            case MEDIUM_ERROR -> sense.asc() == 0x30 ? Kind.WRONG_MEDIUM : Kind.MEDIUM_ERROR;
            case UNIT_ATTENTION -> Kind.POSITION_LOST;
            case DATA_PROTECT -> Kind.WRITE_PROTECTED;
            case BLANK_CHECK -> Kind.END_OF_DATA;
            case VOLUME_OVERFLOW -> Kind.END_OF_MEDIUM;
            case ILLEGAL_REQUEST ->
                switch (sense.code()) {
                    case 0x2000, 0x2400, 0x2600 -> Kind.REFUSED;
                    case 0x3b0d -> Kind.DESTINATION_FULL;
                    case 0x3b0e -> Kind.SOURCE_EMPTY;
                    default -> Kind.FAILED;
                };
            default -> Kind.FAILED;
        };
        // A deferred error must not pass for one of the outcomes that callers expect and go on from.
        return !sense.deferred() || kind == Kind.MEDIUM_ERROR || kind == Kind.END_OF_MEDIUM ? kind : Kind.POSITION_LOST;
    }

    public Kind kind() {
        return kind;
    }

    public Optional<Sense> sense() {
        return Optional.ofNullable(sense);
    }
}
