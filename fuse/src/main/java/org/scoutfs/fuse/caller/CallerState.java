package org.scoutfs.fuse.caller;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.libc.ProcessFiles;

/**
 * What {@code /proc} says of a caller: whether it has left the getdents(2) that a reply was for, or is being killed.
 */
public final class CallerState {
    /** Numbers of getdents and getdents64; only the older processors have the first. */
    private static final String GETDENTS = isAmd64() ? "78" : "61";

    private static final String GETDENTS64 = isAmd64() ? "217" : "61";

    private static final String FCNTL = isAmd64() ? "72" : "25";
    private static final String F_SETLKW = "0x7";

    /** Where a thread sleeps for the lock of a page, by the version of Linux and what its compiler has inlined. */
    private static final Set<String> PAGE_WAITS =
            Set.of("folio_wait_bit_common", "__folio_lock", "wait_on_page_bit_common", "__lock_page");

    private static final long KILL = 1L << 8;

    /** Signals that end a process with a core dump: QUIT, ILL, TRAP, ABRT, BUS, FPE, SEGV, XCPU, XFSZ, SYS. */
    private static final long DUMPS =
            1L << 2 | 1L << 3 | 1L << 4 | 1L << 5 | 1L << 6 | 1L << 7 | 1L << 10 | 1L << 23 | 1L << 24 | 1L << 30;

    /**
     * Signals after which a program expects to go on as before: USR1, USR2, PIPE, ALRM, CHLD, CONT, STOP, TSTP, TTIN,
     * TTOU, URG, the two of profilers, WINCH, IO, and the one by which the C library changes the ids of all threads.
     * One that ends the program, because it has no handler, makes a SIGKILL pending.
     */
    private static final long HARMLESS = 1L << 9 | 0x7L << 11 | 0x7fL << 16 | 0xfL << 25 | 1L << 32;

    /**
     * System calls that begin anew when the kernel is told ESTALE for any name on their path, by number. Those that
     * make a name are not among them: they take the answer for that name as final.
     */
    private static final Set<String> ANEW = !isAmd64()
            // faccessat, truncate, chdir, fchmodat, fchownat, openat, readlinkat, newfstatat, utimensat, execve,
            // unlinkat, renameat, renameat2, statx, openat2, faccessat2
            ? Set.of(
                    "48", "45", "49", "53", "54", "56", "78", "79", "88", "221", "35", "38", "276", "291", "437", "439")
            // open, stat, lstat, access, execve, truncate, chdir, rename, rmdir, creat, unlink, readlink, chmod,
            // chown, lchown, openat, fchownat, newfstatat, unlinkat, renameat, readlinkat, fchmodat, faccessat,
            // utimensat, renameat2, statx, openat2, faccessat2
            : Set.of(
                    "2", "4", "6", "21", "59", "76", "80", "82", "84", "85", "87", "89", "90", "92", "94", "257", "260",
                    "262", "263", "264", "267", "268", "269", "280", "316", "332", "437", "439");

    private final ProcessFiles files;

    public CallerState(ProcessFiles files) {
        this.files = files;
    }

    private static boolean isAmd64() {
        return System.getProperty("os.arch").equals("amd64");
    }

    /**
     * Whether the thread will do nothing any more but end. Any signal that ends it at once makes a SIGKILL pending for
     * it, unless it dumps core or a debugger has to be asked.
     */
    public boolean isKilled(int tid) {
        try {
            return isDying(files.read(tid, "status"));
        } catch (IOException | NumberFormatException e) {
            // Gone, or not for us to see: it has to wait.
            return false;
        }
    }

    /** @param status as in {@code /proc/TID/status} */
    static boolean isDying(String status) {
        long own = signals(status, "SigPnd");
        if ((own & KILL) != 0) {
            return true;
        }
        long dumps = (own | signals(status, "ShdPnd")) & DUMPS;
        return dumps != 0
                && (dumps & ~(signals(status, "SigBlk") | signals(status, "SigIgn") | signals(status, "SigCgt"))) != 0
                && status.contains("\nTracerPid:\t0\n");
    }

    /** Whether a thread that waits for a reply will handle a signal as soon as it has it. */
    public boolean hasSignal(int tid) {
        try {
            String status = files.read(tid, "status");
            // A signal of the process is for the thread that it has woken, whose further wait only a kill ends.
            long shared = status.contains("\nState:\tD") ? signals(status, "ShdPnd") : 0;
            return ((signals(status, "SigPnd") | shared) & ~signals(status, "SigBlk")) != 0;
        } catch (IOException | NumberFormatException e) {
            return false;
        }
    }

    /** Whether a signal is pending for the thread that is not {@link #HARMLESS}; true if that cannot be seen. */
    public boolean mayHaveEndingSignal(int tid) {
        try {
            return hasEndingSignal(files.read(tid, "status"));
        } catch (IOException | NumberFormatException e) {
            return true;
        }
    }

    /**
     * Whether the thread is known to have such a signal, and was woken by a signal before: a thread that runs, or
     * sleeps until any signal, is only about to handle it or leaves it to another.
     */
    public boolean sleepsWithEndingSignal(int tid) {
        try {
            String status = files.read(tid, "status");
            return status.contains("\nState:\tD") && hasEndingSignal(status);
        } catch (IOException | NumberFormatException e) {
            return false;
        }
    }

    private static boolean hasEndingSignal(String status) {
        long pending = signals(status, "SigPnd") | signals(status, "ShdPnd");
        return (pending & ~signals(status, "SigBlk") & ~HARMLESS) != 0;
    }

    /** Bit n - 1 for signal n. */
    private static long signals(String status, String name) {
        return Long.parseUnsignedLong("0" + ProcessFiles.field(status, name), 16);
    }

    /** Whether it is umount(8), or a program that is called like that. */
    public boolean isUnmounting(int tid) {
        try {
            return files.name(tid).equals("umount");
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Whether there is no such thread any more. Not known of 0, which stands for somebody who cannot be seen from here.
     */
    public boolean isGone(int tid) {
        return tid != 0 && state(tid) == 'X';
    }

    /**
     * Processor time the thread has spent outside the kernel, in clock ticks.
     *
     * @return -1 if unknown, {@link Long#MAX_VALUE} if the thread has ended
     */
    public long userTicks(int tid) {
        try {
            return Long.parseLong(files.stat(tid).get(ProcessFiles.USER_TICKS));
        } catch (NoSuchFileException e) {
            return Long.MAX_VALUE;
        } catch (IOException | RuntimeException e) {
            return -1;
        }
    }

    /**
     * The letter for what the thread does, {@code R} while it runs or could; {@code X} if it has ended, {@code ?} if
     * unknown.
     */
    public char state(int tid) {
        try {
            return files.stat(tid).get(ProcessFiles.STATE).charAt(0);
        } catch (NoSuchFileException e) {
            return 'X';
        } catch (IOException | RuntimeException e) {
            return '?';
        }
    }

    /** The system call in which the thread sleeps, with its arguments; null if it is in none or that is not known. */
    public @Nullable String systemCall(int tid) {
        try {
            String call = files.read(tid, "syscall");
            return Character.isDigit(call.charAt(0)) ? call : null;
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }

    /** Whether the thread waits for the lock of a page within a system call. */
    public boolean waitsForPage(int tid) {
        try {
            return PAGE_WAITS.contains(files.read(tid, "wchan")) && !isFaulting(tid);
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the thread sleeps outside of any system call, as it does in a page fault. */
    public boolean isFaulting(int tid) {
        try {
            return files.read(tid, "syscall").startsWith("-1 ");
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the thread sleeps in fcntl(F_SETLKW) on a descriptor that another thread has closed meanwhile. */
    public boolean locksClosedDescriptor(int tid) {
        String call = systemCall(tid);
        String[] words = call == null ? new String[0] : call.split(" ", 4);
        if (words.length < 4 || !words[0].equals(FCNTL) || !words[2].equals(F_SETLKW)) {
            return false;
        }
        try {
            return files.read(tid, "fdinfo/" + Integer.decode(words[1])).isEmpty();
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException | NumberFormatException e) {
            return false;
        }
    }

    /** Whether this {@link #systemCall} begins anew whatever name it is told ESTALE for. */
    public static boolean looksUpAnew(String systemCall) {
        return ANEW.contains(number(systemCall));
    }

    private static String number(String systemCall) {
        return systemCall.split(" ", 2)[0];
    }

    /** Processor time the thread has used in nanoseconds; -1 if unknown. */
    public long runNanos(int tid) {
        try {
            String stat = files.read(tid, "schedstat");
            return Long.parseLong(stat.split(" ", 2)[0]);
        } catch (IOException | RuntimeException e) {
            return -1;
        }
    }

    /**
     * True if the thread sleeps, and not in the middle of a listing: in another system call, or at the entry of the
     * next getdents, where it waits for the directory's mutex, or for the answer to its next request.
     */
    public boolean sleepsElsewhere(int tid) {

        try {
            String call = files.read(tid, "syscall").trim();
            if (call.equals("running") || call.startsWith("-1 ")) {
                return false;
            }
            String number = call.split(" ", 2)[0];
            if (!number.equals(GETDENTS) && !number.equals(GETDENTS64)) {
                return true;
            }
            String where = files.read(tid, "wchan");
            // Functions of the scheduler and of locks are left out there, so a wait for the mutex is one in their
            // caller.
            return where.equals("iterate_dir") || where.equals("request_wait_answer");
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            // Not allowed to look, or it ended this moment: not known.
            return false;
        }
    }
}
