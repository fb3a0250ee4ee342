package org.scoutfs.filelock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The holders and waiters of one mount (spec/cluster/requests.md#file_lock_list).
 *
 * @param host its name; empty if it is not known
 * @param mountPoint users' text; empty for an embedded mount
 * @param local whether the mount keeps all its locks to itself
 * @param cut whether it has more locks than these
 * @param locks those that matter most come first
 */
public record LockReport(String host, String mountPoint, boolean local, boolean cut, List<ListedLock> locks) {
    public static final int MAX_LOCKS = 10_000;
    public static final LockReport EMPTY = new LockReport("", "", false, false, List.of());

    private static final int MAX_LINE = 16 << 10;

    /** What is kept of one user's locks. */
    private static final class Share {
        private record Use(long ino, int pid) {}

        final List<ListedLock> waiters = new ArrayList<>();
        final List<ListedLock> firstRanges = new ArrayList<>();
        final List<ListedLock> moreRanges = new ArrayList<>();
        final Set<Use> uses = new HashSet<>();

        void add(ListedLock lock) {
            boolean first = !lock.waiting() && uses.size() < MAX_LOCKS && uses.add(new Use(lock.ino(), lock.pid()));
            List<ListedLock> list = lock.waiting() ? waiters : first ? firstRanges : moreRanges;
            if (list.size() < MAX_LOCKS) {
                list.add(lock);
            }
        }

        Iterator<ListedLock> inOrder() {
            return Stream.of(waiters, firstRanges, moreRanges)
                    .flatMap(List::stream)
                    .toList()
                    .iterator();
        }
    }

    /**
     * With at most {@link #MAX_LOCKS} of these. Users take turns, each with waiters first, then one range for each file
     * and process: a program with very many locks hides no other.
     */
    public static LockReport of(String host, String mountPoint, boolean local, Stream<ListedLock> all) {
        Map<Integer, Share> shares = new LinkedHashMap<>();
        long[] count = {0};
        all.forEachOrdered(lock -> {
            shares.computeIfAbsent(lock.uid(), _ -> new Share()).add(lock);
            count[0]++;
        });
        Deque<Iterator<ListedLock>> turns = new ArrayDeque<>();
        shares.values().forEach(share -> turns.add(share.inOrder()));
        List<ListedLock> chosen = new ArrayList<>();
        while (!turns.isEmpty() && chosen.size() < MAX_LOCKS) {
            Iterator<ListedLock> next = turns.removeFirst();
            chosen.add(next.next());
            if (next.hasNext()) {
                turns.addLast(next);
            }
        }
        return new LockReport(host, mountPoint, local, count[0] > chosen.size(), chosen);
    }

    /** Of a mount whose programs are all in this JVM. */
    public static LockReport ofEmbedded(FileLocks locks) {
        boolean local = locks.isLocal();
        return of(
                "",
                "",
                local,
                locks.list().stream()
                        .map(entry -> ListedLock.of(entry, local)
                                .withProcess(entry.locker().uid(), "java")));
    }

    public LockReport withLocks(List<ListedLock> others, boolean nowCut) {
        return new LockReport(host, mountPoint, local, nowCut, others);
    }

    /** With no more than so many. */
    public LockReport first(int count) {
        return locks.size() <= count ? this : withLocks(List.copyOf(locks.subList(0, count)), true);
    }

    public String text() {
        StringBuilder text = new StringBuilder("host " + ListedLock.hex(host) + "\n");
        text.append("mountpoint " + ListedLock.hex(mountPoint) + "\n");
        text.append(local ? "local\n" : "").append(cut ? "cut\n" : "");
        locks.forEach(lock -> text.append(lock.line()));
        return text.toString();
    }

    /**
     * Skips lines that it does not know.
     *
     * @throws IllegalArgumentException if it is damaged
     */
    public static LockReport parse(String text) {
        Map<String, String> head = new HashMap<>();
        List<ListedLock> locks = new ArrayList<>();
        text.lines().forEachOrdered(line -> {
            if (line.length() > MAX_LINE) {
                throw new IllegalArgumentException("a line of " + line.length() + " characters");
            }
            String[] words = line.split(" ", -1);
            switch (words[0]) {
                case "host", "mountpoint", "local", "cut" ->
                    head.put(words[0], words.length > 1 ? ListedLock.unhex(words[1]) : "");
                case "holds", "waits" -> {
                    if (locks.size() < MAX_LOCKS) {
                        locks.add(ListedLock.parse(words));
                    } else {
                        head.put("cut", "");
                    }
                }
                default -> {}
            }
        });
        if (!head.containsKey("host")) {
            throw new IllegalArgumentException("a list of locks without its host");
        }
        return new LockReport(
                head.get("host"),
                head.getOrDefault("mountpoint", ""),
                head.containsKey("local"),
                head.containsKey("cut"),
                locks);
    }
}
