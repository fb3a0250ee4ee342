package org.scoutfs.app.top;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.QueueLength;
import org.scoutfs.common.mounts.MountFacts;

/**
 * What the daemon of a mount said at one moment: {@code activity}, {@code members}, {@code lock_moves},
 * {@code stage_queue}.
 */
final class Activity {
    static final List<String> FILES = List.of("activity", "members", "lock_moves", "stage_queue");

    /** @param name fit to be shown */
    record Caller(int pid, int uid, String name) {}

    record Sum(long requests, long nanos) {
        static final Sum NONE = new Sum(0, 0);
    }

    /** An operation that waits; its cause is one word. The user is known of those that wait for the archive. */
    record Waiting(
            long nanos,
            String ino,
            String operation,
            String cause,
            int pid,
            String name,
            @Nullable Integer uid) {
        Waiting of(int user) {
            return new Waiting(nanos, ino, operation, cause, pid, name, user);
        }
    }

    /** A mount of the cluster, and how many cluster locks it holds, wants and is leaving, if a leader is here. */
    record Member(String rid, String role, String address, long commitSeq, long[] locks) {}

    /** @param from the mount from which it was taken last */
    record Move(long count, String from) {}

    /** Of the counts of operations; none if the daemon has not answered. */
    final long[] boundsNanos;
    /** By name: the sum of nanoseconds, then counts. */
    final Map<String, long[]> operations = new HashMap<>();
    /** Sums since the daemon was first asked. */
    final Map<Caller, Sum> processes = new HashMap<>();

    final List<Waiting> waits = new ArrayList<>();
    /** Of the whole volume. */
    final List<QueueLength> stageQueue = new ArrayList<>();

    final List<Member> members = new ArrayList<>();
    /** How often each cluster lock was taken from a mount; only of a leader. */
    final Map<String, Move> moves = new HashMap<>();

    Activity(MountFacts mount) {
        String bounds = mount.files().lines("activity").getOrDefault("bounds", "");
        boundsNanos = bounds.isEmpty() ? new long[0] : numbers(bounds.split(" "), 0);
        mount.get("activity").lines().forEach(this::add);
        mount.get("members")
                .lines()
                .map(line -> line.split(" "))
                .forEach(words -> members.add(
                        new Member(words[0], words[1], words[2], Long.parseLong(words[3]), numbers(words, 4))));
        mount.get("stage_queue")
                .lines()
                .map(line -> numbers(line.split(" "), 0))
                .forEach(user -> stageQueue.add(new QueueLength((int) user[0], user[1], user[2] != 0)));
        mount.get("lock_moves")
                .lines()
                .map(line -> line.split(" ", 3))
                .forEach(words -> moves.put(words[2], new Move(Long.parseLong(words[0]), words[1])));
    }

    private void add(String line) {
        String[] words = line.split(" ");
        switch (words[0]) {
            case "operation" -> operations.put(words[1], numbers(words, 2));
            case "process" -> {
                String name = line.split(" ", 6)[5];
                Caller caller = new Caller(Integer.parseInt(words[1]), Integer.parseUnsignedInt(words[2]), name);
                processes.put(caller, new Sum(Long.parseLong(words[3]), Long.parseLong(words[4])));
            }
            case "wait" -> {
                String name = line.split(" ", 7)[6];
                long nanos = Long.parseLong(words[1]);
                waits.add(new Waiting(nanos, words[2], words[3], words[4], Integer.parseInt(words[5]), name, null));
            }
            case "user" -> waits.add(waits.removeLast().of(Integer.parseUnsignedInt(words[1])));
            default -> {
                // The bounds were read before.
            }
        }
    }

    private static long[] numbers(String[] words, int from) {
        return Arrays.stream(words, from, words.length)
                .mapToLong(Long::parseLong)
                .toArray();
    }
}
