package org.scoutfs.app.locks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.ClusterLocks;
import org.scoutfs.common.mounts.ClusterLocks.Answer;
import org.scoutfs.common.mounts.ClusterLocks.Member;
import org.scoutfs.common.output.Columns;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.system.Users;
import org.scoutfs.error.Counted;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.libc.ShownText;

/** The file locks in a part of one volume, for people and for programs. */
final class LockTable {
    private static final List<String> HEADINGS =
            List.of("State", "Host", "PID", "Program", "User", "Kind", "Mode", "Range", "Path");
    private static final String UNKNOWN = "unknown";

    private final String fsid;
    private final List<Member> members;
    private final List<Entry> entries = new ArrayList<>();
    private long withoutPath;

    /** @param whyNoPath counts if the path is null */
    private record Entry(
            Member member, ListedLock lock, @Nullable String path, String whyNoPath) implements Row {
        List<String> cells(Users users) {
            long end = lock.range().end();
            return List.of(
                    lock.state(),
                    ShownText.of(member.host()),
                    lock.pid() == 0 ? "-" : Integer.toString(lock.pid()),
                    lock.program().isEmpty() ? "-" : ShownText.of(lock.program()),
                    lock.uid() == ListedLock.NO_USER ? "-" : users.name(lock.uid()),
                    lock.kind() + (lock.local() ? ",local" : ""),
                    lock.mode(),
                    lock.range().start() + "-" + (end == Long.MAX_VALUE ? "end" : end),
                    path != null ? ShownText.of(path) : "inode " + Long.toUnsignedString(lock.ino()) + " " + note());
        }

        private String note() {
            return whyNoPath.equals(ClusterLocks.UNLINKED) ? "(unlinked)" : "(path " + whyNoPath + ")";
        }

        @Override
        public void fields(FieldSink to) {
            to.text("state", lock.state());
            if (lock.pid() != 0) {
                to.unsigned("pid", lock.pid());
            }
            if (!lock.program().isEmpty()) {
                to.text("program", lock.program());
            }
            if (lock.uid() != ListedLock.NO_USER) {
                to.unsigned("uid", Integer.toUnsignedLong(lock.uid()));
            }
            to.text("kind", lock.kind());
            to.flag("local", lock.local());
            to.text("mode", lock.mode());
            to.unsigned("start", lock.range().start());
            if (lock.range().end() != Long.MAX_VALUE) {
                to.unsigned("end", lock.range().end());
            }
            to.unsigned("ino", lock.ino());
            to.text(path == null ? "no_path" : "path", path == null ? whyNoPath : path);
        }
    }

    LockTable(String fsid, ClusterLocks list, Subtree part) {
        this.fsid = fsid;
        this.members = list.members();
        for (Member member : members) {
            for (ListedLock lock : member.report().locks()) {
                String found = list.paths().getOrDefault(lock.ino(), UNKNOWN);
                String path = part.place(lock.ino(), found);
                if (path != null || part.isAll()) {
                    entries.add(new Entry(member, lock, path, found));
                } else if (!found.startsWith("/") && !found.equals(ClusterLocks.UNLINKED)) {
                    withoutPath++;
                }
            }
        }
        entries.sort(Comparator.comparing((Entry entry) -> Objects.requireNonNullElse(entry.path, ""))
                .thenComparingLong(entry -> entry.lock.ino())
                .thenComparing(entry -> entry.lock.waiting())
                .thenComparingLong(entry -> entry.lock.range().start()));
    }

    /** The holders of each file stand before its waiters. */
    String text() {
        if (entries.isEmpty()) {
            return "no file locks are listed\n";
        }
        Users users = Users.read();
        List<List<String>> rows = new ArrayList<>(List.of(HEADINGS));
        entries.forEach(entry -> rows.add(entry.cells(users)));
        return String.join("\n", Columns.leftAligned(rows)) + "\n";
    }

    /** One for each mount. */
    List<Row> rows() {
        return members.stream().<Row>map(member -> to -> fields(member, to)).toList();
    }

    private void fields(Member member, FieldSink to) {
        to.text("fsid", fsid);
        to.text("rid", "%016x".formatted(member.rid()));
        to.text("host", member.host());
        to.text("address", member.address());
        to.text("answer", member.answer().word());
        if (member.answer() == Answer.LISTED) {
            to.text("mountpoint", member.report().mountPoint());
            to.flag("local", member.report().local());
            to.flag("cut", member.report().cut());
        }
        to.rows(
                "locks",
                entries.stream()
                        .filter(entry -> entry.member.rid() == member.rid())
                        .toList());
    }

    /** What the list lacks, and which mounts take no part. */
    List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        for (Member member : members) {
            String name = ShownText.of(member.name()) + " (mount %016x) ".formatted(member.rid());
            if (member.answer() != Answer.LISTED) {
                remarks.add(name + whyNotListed(member.answer()));
            }
            if (member.report().local() && members.size() > 1) {
                remarks.add(name + "has local locks: they hold on that mount only");
            }
            if (member.report().cut()) {
                remarks.add(name + "may have more locks than are listed: its list is cut");
            }
        }
        if (withoutPath > 0) {
            remarks.add(Counted.of(withoutPath, "lock is", "locks are") + " left out for lack of a path; name the"
                    + " mount point to see all");
        }
        return remarks;
    }

    private static String whyNotListed(Answer answer) {
        return switch (answer) {
            case UNSUPPORTED -> "is of the kernel module: its locks are local, and not listed";
            case OLD_LEADER -> "cannot be asked while the kernel module leads: its locks are not listed";
            case NO_LEADER -> "cannot be asked without a leader: its locks are not listed; see 'scoutfs status'";
            case LISTED, NO_ANSWER -> "does not answer: its locks are not listed, and hold until it is fenced";
        };
    }
}
