package org.scoutfs.server;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.net.NoticeQueue;

/** The mounts of a leader and their sessions of file locks. Under {@link FileLockServer}'s lock. */
final class FileLockMounts {
    private static final class Member {
        /** Null before its HELLO. */
        @Nullable
        NoticeQueue queue;

        boolean local;

        /** The last that it was sent. */
        @Nullable
        FileLockNotice census;
    }

    private final long term;
    private final LongFunction<NoticeQueue.Sender> senders;
    private final Map<Long, Member> members = new LinkedHashMap<>();
    private final Set<Long> unreported = new LinkedHashSet<>();
    private final Set<NoticeQueue> unsent = new LinkedHashSet<>();

    FileLockMounts(long term, LongFunction<NoticeQueue.Sender> senders) {
        this.term = term;
        this.senders = senders;
    }

    /**
     * @param takesPart whether its greeting has announced file locks
     * @param recovers whether it may have locks from an earlier leader
     */
    void greeted(long rid, boolean takesPart, boolean recovers) {
        Member member = members.computeIfAbsent(rid, _ -> new Member());
        if (!takesPart) {
            member.queue = null;
            member.local = true;
            unreported.remove(rid);
        } else if (recovers) {
            unreported.add(rid);
        }
    }

    /** Begins the session of a batch that begins with HELLO. @return false if it is not a new one of a known mount */
    boolean begin(long rid, FileLockBatch batch) {
        Member member = members.get(rid);
        if (member == null
                || batch.term() != term
                || (member.queue != null && batch.session() <= member.queue.session())) {
            return false;
        }
        member.queue = new NoticeQueue(batch.session(), term, senders.apply(rid));
        member.local = batch.notices().getFirst().number() != 0;
        member.census = null;
        unreported.add(rid);
        return true;
    }

    boolean isCurrent(long rid, FileLockBatch batch) {
        Member member = members.get(rid);
        return member != null && member.queue != null && member.queue.matches(batch);
    }

    void ready(long rid) {
        unreported.remove(rid);
    }

    boolean isReporting(long rid) {
        return unreported.contains(rid);
    }

    /** The mounts that may have locks on files which the leader does not know of. */
    List<Long> unreported() {
        return List.copyOf(unreported);
    }

    /** The queues that are {@linkplain NoticeQueue#isFull full}, by their mounts. */
    Map<Long, NoticeQueue> fullQueues(long limit) {
        Map<Long, NoticeQueue> full = new LinkedHashMap<>();
        members.forEach((rid, member) -> {
            if (member.queue != null && member.queue.isFull(limit)) {
                full.put(rid, member.queue);
            }
        });
        return full;
    }

    boolean allReported() {
        return unreported.isEmpty();
    }

    void remove(long rid) {
        members.remove(rid);
        unreported.remove(rid);
    }

    /** Reports to each mount what the others are and the leader's limit, if that has changed. */
    void takeCensus(long limit) {
        long local = members.values().stream().filter(member -> member.local).count();
        members.forEach((rid, member) -> {
            long others = (members.size() > 1 ? FileLockNotice.OTHER_MOUNTS : 0)
                    | (local > (member.local ? 1 : 0) ? FileLockNotice.OTHER_LOCAL : 0);
            FileLockNotice census = new FileLockNotice(FileLockNotice.Kind.CENSUS, limit, others);
            if (!census.equals(member.census)) {
                member.census = census;
                send(rid, census);
            }
        });
    }

    /** It leaves with {@link #flush}. */
    void send(long rid, FileLockNotice notice) {
        Member member = members.get(rid);
        if (member != null && member.queue != null) {
            member.queue.add(notice);
            unsent.add(member.queue);
        }
    }

    void flush() {
        unsent.forEach(NoticeQueue::flush);
        unsent.clear();
    }
}
