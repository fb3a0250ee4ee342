package org.scoutfs.ledger;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/**
 * What the daemons of one mount note for their successors (spec/fuse/restarts.md#the-ledger). The order of the
 * constants here is part of the format: new ones go to the end, and any other change needs another {@link #VERSION}.
 * Safe for all threads.
 *
 * <pre>
 * offset               what
 * 8 n                  {@link Word} n
 * 65536 (n + 1)        {@link Text} n: its length in 8 bytes, then its bytes
 * 2^40 (n + 1)         {@link Area} n
 * </pre>
 */
@SuppressWarnings("EnumOrdinal") // the order is the format
public final class Ledger {
    /** The one layout that there is. The numbers from 1 up to this one all stand for it. */
    public static final long VERSION = 4;

    /** The largest page of any machine. */
    public static final int ALIGNMENT = 64 << 10;

    public static final long AREA_BYTES = 1L << 40;

    static final long BYTES = 16 * AREA_BYTES;

    /** "SCOUTLDG". */
    private static final long MAGIC = 0x47444c54554f4353L;

    private static final long HEADER_BYTES = 16L * ALIGNMENT;
    private static final VarHandle LONG = JAVA_LONG.varHandle();

    /** Numbers. */
    public enum Word {
        MAGIC,
        VERSION,
        /** How many daemons have had the mount before the present one. */
        GENERATION,
        /** The process that has the mount, or had it last. */
        PID,
        /** A {@link Stage}. */
        STAGE,
        /** How many restarts were asked for. */
        RESTARTS_ASKED,
        /** How many of them have an {@link Text#OUTCOME}. */
        RESTARTS_ANSWERED,
        /** When the daemon was last known to have a leader, by the machine's monotonic clock. */
        IN_TOUCH_NANOS,
        /** When a daemon has died last, and the one before it; 0 for never. */
        LAST_DEATH_NANOS,
        EARLIER_DEATH_NANOS,
        FSID,
        RID,
        /** Of the last leader that has answered a greeting. */
        TERM,
        /** What INIT has settled with the kernel. */
        FUSE_MINOR,
        FUSE_FLAGS,
        FUSE_MAX_WRITE,
        FUSE_TIMEOUT_SECONDS,
        /** The number of the kernel's connection. */
        FUSE_CONNECTION,
        /** Where the kernel expects {@link Area#RINGS}; 0 without io_uring. */
        RING_ADDRESS,
        /** How many inodes have lost changes in a crash after which no daemon has served the mount yet. */
        LOST_INODES,
        /** The sum of those after which the mount went on. */
        ACCEPTED_LOST_INODES
    }

    /** Texts of up to 64 KiB. */
    public enum Text {
        /** The options that can change while mounted, as they are now. */
        OPTIONS,
        /** The command line of the daemon that is asked for, each word with a NUL behind it. */
        COMMAND,
        /** Why the last restart has failed; empty if it has not. */
        OUTCOME,
        /** Why the last daemon has ended, if it could still say so. */
        LAST_WORDS,
        /** Why a successor has ended the mount; empty if none has. */
        END_REASON
    }

    /** Parts with a format of their own. */
    public enum Area {
        CONVERSATION,
        LOCKS,
        LOOKUPS,
        HANDLES,
        CHANGES,
        REQUESTS,
        RINGS,
        NOTIFICATIONS,
        FILE_LOCKS,
        RING_BANKS;

        long offset() {
            return (ordinal() + 1) * AREA_BYTES;
        }
    }

    /** How far the last daemon has come. */
    public enum Stage {
        /** The first daemon does not serve yet. */
        MOUNTING,
        SERVING,
        /** It has committed every change that it has answered, and takes no more. */
        HANDED_OVER,
        /** The mount ends, and gets no further daemon. */
        ENDING
    }

    private final LedgerMemory memory;
    private final MemorySegment header;

    private Ledger(LedgerMemory memory) {
        this.memory = memory;
        this.header = memory.map(0, HEADER_BYTES, 0);
    }

    /** For the first daemon of a mount, in memory that is all zeros. */
    public static Ledger create(LedgerMemory memory) {
        Ledger ledger = new Ledger(memory);
        ledger.set(Word.VERSION, VERSION);
        ledger.set(Word.MAGIC, MAGIC);
        return ledger;
    }

    /**
     * One that another process has made. Changes nothing.
     *
     * @throws FsException EINVAL if it is none, EOPNOTSUPP if it has another layout
     */
    public static Ledger of(LedgerMemory memory) throws FsException {
        Ledger ledger = new Ledger(memory);
        if (ledger.get(Word.MAGIC) != MAGIC) {
            throw new FsException(Errno.EINVAL, "the ledger of the mount is damaged: unmount and mount again");
        }
        long version = ledger.get(Word.VERSION);
        if (version < 1 || version > VERSION) {
            throw new FsException(
                    Errno.EOPNOTSUPP,
                    "the running daemon hands over in format " + version + ", and this program needs format " + VERSION
                            + ": unmount and mount again");
        }
        return ledger;
    }

    /** The calling daemon has the mount from now on; no earlier one runs any more. */
    public void succeed() {
        set(Word.GENERATION, get(Word.GENERATION) + 1);
    }

    /** Whether another daemon has had the mount before. */
    public boolean isInherited() {
        return get(Word.GENERATION) != 0;
    }

    public long get(Word word) {
        return (long) LONG.getVolatile(header, (long) Long.BYTES * word.ordinal());
    }

    public void set(Word word, long value) {
        LONG.setVolatile(header, (long) Long.BYTES * word.ordinal(), value);
    }

    public Stage stage() {
        return Stage.values()[(int) get(Word.STAGE)];
    }

    public void enter(Stage stage) {
        set(Word.STAGE, stage.ordinal());
    }

    public String get(Text text) {
        MemorySegment place = place(text);
        long length = Math.clamp((long) LONG.getVolatile(place, 0L), 0, ALIGNMENT - Long.BYTES);
        return NameText.decode(place.asSlice(Long.BYTES, length).toArray(JAVA_BYTE));
    }

    /** One thread at a time for each text. What does not fit is cut off. */
    public void set(Text text, String value) {
        MemorySegment place = place(text);
        byte[] bytes = NameText.encode(value);
        int length = Math.min(bytes.length, ALIGNMENT - Long.BYTES);
        LONG.setVolatile(place, 0L, 0L);
        MemorySegment.copy(bytes, 0, place, JAVA_BYTE, Long.BYTES, length);
        LONG.setVolatile(place, 0L, (long) length);
    }

    private MemorySegment place(Text text) {
        return header.asSlice((text.ordinal() + 1L) * ALIGNMENT, ALIGNMENT);
    }

    /** An area as a table; once for each area. */
    public Records records(Area area, int recordBytes) {
        return new Records(memory, area.offset(), recordBytes);
    }

    /** A part of an area; see {@link LedgerMemory#map}. */
    public MemorySegment map(Area area, long offset, long bytes, long address) {
        return memory.map(area.offset() + offset, bytes, address);
    }

    /** Makes whole pages of what {@link #map} has returned zeros again, which take no memory. */
    public void discard(MemorySegment pages) {
        memory.discard(pages);
    }
}
