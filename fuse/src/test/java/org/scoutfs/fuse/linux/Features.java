package org.scoutfs.fuse.linux;

import static org.scoutfs.fuse.linux.SystemCalls.PAGE_BYTES;

import java.nio.ByteBuffer;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.fuse.protocol.Opcode;

/** What INIT offers and settles (fuse_send_init, process_init_reply), and what the daemon has refused since. */
final class Features {
    /** Bits 0 to 25 but FILE_OPS. */
    private static final long OFFERED_BY_5_4 = (1L << 26) - 1 & ~(1L << 2);

    private static final long SECURITY_CTX = 1L << 32;

    /** PASSTHROUGH, NO_EXPORT_SUPPORT, HAS_RESEND and ALLOW_IDMAP. */
    private static final long BITS_37_TO_40 = 0xfL << 37;

    /** The model has no rules for a daemon that asks for AUTO_INVAL_DATA, WRITEBACK_CACHE and these. */
    private static final long NOT_MODELLED = 1L << 12 | 1L << 16 | SECURITY_CTX | BITS_37_TO_40;

    /** Nor for one that does without these. */
    private static final long TAKEN_FOR_GRANTED = InitFlag.ASYNC_READ
            | InitFlag.BIG_WRITES
            | InitFlag.PARALLEL_DIROPS
            | InitFlag.CACHE_SYMLINKS
            | InitFlag.EXPLICIT_INVAL_DATA;

    private static final int PAGES_LIMIT = 256;

    int maxPages = 32;
    int maxWriteBytes = PAGE_BYTES;
    int maxBackground = 12;
    int readaheadPages = 32;

    private final LinuxVersion version;
    private final boolean[] refused = new boolean[Opcode.LIMIT];
    private long flags;

    Features(LinuxVersion version) {
        this.version = version;
    }

    boolean has(long flag) {
        return (flags & flag) != 0;
    }

    /** The daemon has answered this opcode with ENOSYS, and is not sent it again ({@code fc->no_open} and the like). */
    void refuse(int opcode) {
        refused[opcode] = true;
    }

    boolean isRefused(int opcode) {
        return refused[opcode];
    }

    private long offered() {
        long offered = OFFERED_BY_5_4;
        if (version.since(6, 1)) {
            offered |= InitFlag.HANDLE_KILLPRIV_V2 | InitFlag.SETXATTR_EXT | InitFlag.INIT_EXT;
            offered |= SECURITY_CTX | InitFlag.HAS_EXPIRE_ONLY;
        }
        if (version.since(6, 18)) {
            offered |= InitFlag.CREATE_SUPP_GROUP | InitFlag.DIRECT_IO_ALLOW_MMAP;
            offered |= BITS_37_TO_40 | InitFlag.REQUEST_TIMEOUT;
        }
        return offered;
    }

    Message offer() {
        Message init = new Message(Opcode.INIT, 0)
                .int32(7)
                .int32(version.protocolMinor())
                .int32(readaheadPages * PAGE_BYTES)
                .int32((int) offered())
                .expectsUpTo(64);
        return version.since(5, 17) ? init.int32((int) (offered() >>> 32)).zeros(44) : init;
    }

    void settle(ByteBuffer reply, Journal journal) {
        ByteBuffer out = Message.littleEndian(new byte[64]).put(0, reply, 0, reply.limit());
        flags = Integer.toUnsignedLong(out.getInt(12));
        if (has(InitFlag.INIT_EXT)) {
            flags |= (long) out.getInt(32) << 32;
        }
        if (out.getInt(0) != 7 || has(NOT_MODELLED | ~offered()) || (~flags & TAKEN_FOR_GRANTED) != 0) {
            journal.violation("INIT is answered with flags 0x" + Long.toHexString(flags)
                    + " that were not offered, or for which the model has no rules");
        }
        readaheadPages = Math.min(readaheadPages, out.getInt(8) / PAGE_BYTES);
        if (out.getShort(16) != 0) {
            maxBackground = Short.toUnsignedInt(out.getShort(16));
        }
        maxWriteBytes = Math.max(PAGE_BYTES, out.getInt(20));
        if (has(InitFlag.MAX_PAGES)) {
            maxPages = Math.clamp(Short.toUnsignedInt(out.getShort(28)), 1, PAGES_LIMIT);
        }
    }
}
