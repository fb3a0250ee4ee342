package org.scoutfs.tape.device;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.scsi.Sense;

/** A command of a drive or changer that did not succeed. */
public final class TapeException extends IOException {
    private static final long serialVersionUID = 1;

    /** The kinds of failure that callers distinguish. */
    public enum Kind {
        NO_MEDIUM("no cartridge is loaded; load one"),
        NOT_READY("the device is not ready; check its panel, and the library's door"),
        WRONG_MEDIUM("the drive cannot use this cartridge; take a data cartridge of the drive's generation"),
        WRITE_PROTECTED("the cartridge is protected; check its tab, and whether it is WORM"),
        NO_KEY("the drive has no key for the library's encryption, or a wrong one; check the key server"),
        LOAD_FAILED("the cartridge does not load or unload; check its case and its leader pin"),
        /**
         * The physical end of the tape was reached. What was written since the last synchronous filemark may be lost.
         */
        END_OF_MEDIUM("the cartridge is full; continue on another"),
        BEGINNING_OF_MEDIUM("the tape is at its beginning"),
        /** There is no more data. The tape is positioned where the next block would be appended. */
        END_OF_DATA("nothing more is recorded on the cartridge"),
        /** The block did not fit into the buffer. The tape is positioned after that block. */
        BLOCK_TOO_LONG("the block on the cartridge is longer than expected"),
        MEDIUM_ERROR("the cartridge cannot be read or written here; clean the drive, or try another drive"),
        /**
         * The cartridge may have been changed, and what was written since the last synchronous filemark may be lost.
         */
        POSITION_LOST("the position is lost, as after a reset or a change of cartridges; start again"),
        /** The device did not answer. For a drive, this has the same consequences as {@link #POSITION_LOST}. */
        TRANSPORT("the device did not answer; check its power and cables, and the kernel's log"),
        BUSY("the device stays busy; stop any other program that uses it, on any host"),
        RESERVED("another host or port has reserved the drive. A library serves one volume: partition it for a second"
                + " one. If that host is dead, run 'scoutfs archive store set NAME --tape' here"),
        /** The device does not support this command or one of its options, and did nothing. */
        REFUSED("the device does not support this"),
        SOURCE_EMPTY("there is no cartridge at the source of the move; take inventory again"),
        DESTINATION_FULL("another cartridge is at the destination of the move; take inventory again"),
        BAD_ANSWER("the answer is malformed; check the firmware of device and adapter"),
        FAILED("the device reports a failure; look up the sense code in its manual");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private final Kind kind;
    private final Reaction reaction;
    private final transient @Nullable Sense sense;

    /** @param where the device and the command, for the message */
    private TapeException(SenseTable.Meaning meaning, String where, String detail, @Nullable Sense sense) {
        super(where + " (" + detail + "): " + meaning.kind().text);
        this.kind = meaning.kind();
        this.reaction = meaning.reaction();
        this.sense = sense;
    }

    TapeException(Kind kind, String where, String detail) {
        this(SenseTable.of(kind), where, detail, null);
    }

    static TapeException of(String where, Sense sense) {
        String detail = sense + (sense.deferred() ? "; an earlier command has failed" : "");
        return new TapeException(SenseTable.of(sense), where, detail, sense);
    }

    public Kind kind() {
        return kind;
    }

    public Reaction reaction() {
        return reaction;
    }

    public Optional<Sense> sense() {
        return Optional.ofNullable(sense);
    }
}
