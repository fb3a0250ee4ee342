package org.scoutfs.fs;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * When programs have last read files on this mount, for the order in which agents release them. It is only in memory,
 * so a read takes no lock and changes no inode. A file takes the place of an earlier one whose number has the same low
 * bits. Threads do not exclude each other: a race only leaves a time that is a little off.
 */
public final class ReadTimes {
    public static final int MAX_FILES = 1 << 16;

    private static final int PAGE_FILES = 256;

    /** Each page has pairs of an inode number and a Unix time, and is made when it is first needed. */
    private final AtomicReferenceArray<long[]> pages = new AtomicReferenceArray<>(MAX_FILES / PAGE_FILES);

    ReadTimes() {}

    public void add(long ino, long seconds) {
        int slot = (int) (ino & MAX_FILES - 1);
        long[] page = pages.get(slot / PAGE_FILES);
        if (page == null) {
            page = new long[2 * PAGE_FILES];
            pages.set(slot / PAGE_FILES, page);
        }
        int at = 2 * (slot % PAGE_FILES);
        if (page[at] != ino || page[at + 1] != seconds) {
            page[at] = ino;
            page[at + 1] = seconds;
        }
    }

    /** Returns the Unix times by inode number. */
    public Map<Long, Long> all() {
        Map<Long, Long> all = new HashMap<>();
        for (int i = 0; i < pages.length(); i++) {
            long[] page = pages.get(i);
            for (int at = 0; page != null && at < page.length; at += 2) {
                if (page[at] != 0) {
                    all.put(page[at], page[at + 1]);
                }
            }
        }
        return all;
    }
}
