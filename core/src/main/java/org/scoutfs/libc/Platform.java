package org.scoutfs.libc;

/**
 * What differs between the machines that this runs on: numbers of the kernel's interface that each processor has its
 * own of, and the size of its pages. Everything else here is written with the numbers that all 64-bit Linux systems
 * share.
 */
public final class Platform {
    private static final String PROCESSOR = System.getProperty("os.arch");

    /** Past the page cache; the kernel's own value, as it stands in the flags of requests. */
    public static final int O_DIRECT = direct(PROCESSOR);

    public static final int O_DIRECTORY = directory(PROCESSOR);
    public static final int O_NOFOLLOW = nofollow(PROCESSOR);
    public static final int O_TMPFILE = 020000000 | O_DIRECTORY;

    /** For {@code syscall}: C libraries before glibc 2.33 have no function for mknodat(2). */
    public static final int SYS_MKNODAT = mknodat(PROCESSOR);

    private Platform() {}

    /** Bytes of one page of memory and of the page cache: 4096, but 16384 or 65536 on some systems for arm64. */
    public static int pageBytes() {
        return PageBytes.VALUE;
    }

    /** Asked for only where it is used: a call has to be prepared for it. */
    private static final class PageBytes {
        static final int VALUE = (int) CFunction.ofInt("getpagesize").call(0);
    }

    static int direct(String processor) {
        return switch (processor) {
            case "aarch64", "arm" -> 0200000;
            case "ppc64", "ppc64le" -> 0400000;
            default -> 040000;
        };
    }

    static int mknodat(String processor) {
        return switch (processor) {
            case "amd64", "x86_64" -> 259;
            case "ppc64", "ppc64le" -> 288;
            case "s390x" -> 290;
            default -> 33;
        };
    }

    static int directory(String processor) {
        return hasOldNumbers(processor) ? 040000 : 0200000;
    }

    static int nofollow(String processor) {
        return hasOldNumbers(processor) ? 0100000 : 0400000;
    }

    private static boolean hasOldNumbers(String processor) {
        return switch (processor) {
            case "aarch64", "arm", "ppc64", "ppc64le" -> true;
            default -> false;
        };
    }
}
