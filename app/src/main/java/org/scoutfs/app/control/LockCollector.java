package org.scoutfs.app.control;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.scoutfs.common.mounts.ClusterLocks.Answer;
import org.scoutfs.common.mounts.ClusterLocks.Member;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.LockReport;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.mount.ClusterMember;
import org.scoutfs.mount.Mount;

/** The reports of all mounts for one list of locks. The longest are cut as they come, so that all together fit. */
final class LockCollector {
    static final int MAX_LOCKS = 2 * LockReport.MAX_LOCKS;

    private static final System.Logger LOG = System.getLogger(LockCollector.class.getName());

    private final Map<Long, Member> members = new TreeMap<>(Long::compareUnsigned);
    private int share = LockReport.MAX_LOCKS;

    /** Asks all others at once, by way of the leader. */
    static List<Member> collect(Mount mount, FileLocks locks, Supplier<LockReport> own, Host host) throws FsException {
        LockCollector all = new LockCollector();
        List<Thread> asking = new ArrayList<>();
        String address = "";
        for (ClusterMember member : mount.clusterMembers()) {
            if (member.rid() == mount.rid()) {
                address = member.address();
            } else {
                asking.add(host.threads().virtual("lock-list", () -> all.add(ask(mount, locks, member))));
            }
        }
        all.add(new Member(mount.rid(), address, Answer.LISTED, own.get()));
        asking.forEach(thread -> Uninterruptibly.await(thread::join));
        return all.members();
    }

    private static Member ask(Mount mount, FileLocks locks, ClusterMember member) {
        Answer answer = Answer.NO_ANSWER;
        try {
            LockReport report = LockReport.parse(mount.client().fileLocksOf(member.rid()));
            return new Member(member.rid(), member.address(), Answer.LISTED, report);
        } catch (FsException e) {
            if (mount.activity().server() == null) {
                answer = Answer.NO_LEADER;
            } else if (e.errno() == Errno.EOPNOTSUPP) {
                boolean relayFails = locks.hasOldLeader();
                answer = relayFails && !member.role().equals("leader") ? Answer.OLD_LEADER : Answer.UNSUPPORTED;
            }
        } catch (IllegalArgumentException e) {
            mount.counters().get("file_lock_list_damaged").increment();
            LOG.log(System.Logger.Level.DEBUG, "the mount at {0} has sent a damaged list of locks", member.address());
        }
        return new Member(member.rid(), member.address(), answer, LockReport.EMPTY);
    }

    synchronized void add(Member member) {
        members.put(member.rid(), member);
        while (count() > MAX_LOCKS) {
            share = share * 9 / 10;
        }
        members.replaceAll((_, each) -> each.with(each.report().first(share)));
    }

    private int count() {
        return members.values().stream()
                .mapToInt(member -> Math.min(share, member.report().locks().size()))
                .sum();
    }

    synchronized List<Member> members() {
        return List.copyOf(members.values());
    }
}
