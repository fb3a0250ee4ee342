package org.scoutfs.fuse.caller;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.scoutfs.fs.Capability;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.ProcessFiles;

/**
 * A trick of {@code only_root}: remembers whether a caller is root with all its rights over files, so that there is
 * nothing to check. Most requests of a mount for root only need to know that, and a system call takes a twentieth of
 * the time of a whole request. So the answer holds for a moment, in which a process that has just given up rights may
 * still use them. Measured by {@code bench/run peers}, column {@code exclusive}. One object per reader thread.
 */
final class RootRights {
    private static final CFunction CAPGET = CFunction.ofInt("capget");
    private static final int VERSION_3 = 0x20080522;
    private static final int ALL =
            bit(Capability.CHOWN) | bit(Capability.DAC_OVERRIDE) | bit(Capability.FOWNER) | bit(Capability.FSETID);

    /** Moments are of 2^27 ns, an eighth of a second. */
    private static final int MOMENT_SHIFT = 27;

    /** Threads are remembered by the lower bits of their ids. */
    private static final int REMEMBERED = 256;

    /** Threads that had all rights, each with the moment in which that was found out. */
    private final long[] known = new long[REMEMBERED];

    /**
     * {@code struct __user_cap_header_struct}: version@0 pid@4; behind it two times effective@0 permitted@4
     * inheritable@8.
     */
    private final MemorySegment memory = Arena.ofAuto().allocate(32, 8);

    private static int bit(Capability capability) {
        return 1 << capability.number();
    }

    /**
     * @param tid 0: a process that cannot be seen from here. Nothing can be found out about it, and the kernel has let
     *     it in as root
     * @param nanos the time now
     */
    boolean hasAll(int uid, int tid, long nanos) {
        if (uid != 0 || tid == 0) {
            return uid == 0;
        }
        long now = (long) tid << 32 | nanos >> MOMENT_SHIFT & 0xffffffffL;
        int at = tid % REMEMBERED;
        if (known[at] == now) {
            return true;
        }
        boolean all = isCapable(tid) && ProcessFiles.PROC.sharesUserNamespace(tid);
        known[at] = all ? now : 0;
        return all;
    }

    private boolean isCapable(int tid) {
        memory.set(JAVA_INT, 0, VERSION_3);
        memory.set(JAVA_INT, 4, tid);
        return CAPGET.call(memory.address(), memory.address() + 8) == 0 && (memory.get(JAVA_INT, 8) & ALL) == ALL;
    }
}
