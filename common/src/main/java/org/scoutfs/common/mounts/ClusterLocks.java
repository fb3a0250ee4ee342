package org.scoutfs.common.mounts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.filelock.LockReport;

/**
 * The file locks of all mounts of a volume, as far as one user may see them: the contents of {@link #FILE}.
 *
 * @param paths by inode, from the root of the volume and with a slash in front; users' text. Else {@link #UNLINKED},
 *     {@link #HIDDEN}, or none if it was not found in time
 */
public record ClusterLocks(List<Member> members, Map<Long, String> paths) {
    public static final String FILE = "file_lock_list";
    public static final String UNLINKED = "unlinked";
    public static final String HIDDEN = "hidden";

    private static final String PATHS = "paths";

    /** What became of the request for a mount's locks. */
    public enum Answer {
        LISTED,
        NO_ANSWER,
        /** It is of the kernel module. */
        UNSUPPORTED,
        /** Its leader is, and cannot ask it. */
        OLD_LEADER,
        NO_LEADER;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @param report empty unless it is listed */
    public record Member(long rid, String address, Answer answer, LockReport report) {
        public Member with(LockReport other) {
            return new Member(rid, address, answer, other);
        }

        /** The name of its host, or else its IP address; users' text. */
        public String host() {
            return report.host().isEmpty() ? address.replaceFirst(":\\d+$", "") : report.host();
        }

        /** Its host, with its mount point if that is known; users' text. */
        public String name() {
            return host() + (report.mountPoint().isEmpty() ? "" : ":" + report.mountPoint());
        }
    }

    public static Set<Long> inodes(List<Member> members) {
        return members.stream()
                .flatMap(member -> member.report.locks().stream())
                .map(ListedLock::ino)
                .collect(Collectors.toSet());
    }

    public String text() {
        StringBuilder text = new StringBuilder();
        for (Member member : members) {
            String name = "%016x,%s,%s".formatted(member.rid, member.address, member.answer.word());
            ClusterActivity.add(text, name, member.report.text());
        }
        StringBuilder lines = new StringBuilder();
        paths.forEach((ino, path) -> lines.append(Long.toUnsignedString(ino) + " " + ListedLock.hex(path) + "\n"));
        ClusterActivity.add(text, PATHS, lines.toString());
        return text.toString();
    }

    /** @throws IllegalArgumentException if it is damaged */
    public static ClusterLocks parse(String text) {
        Map<String, String> parts = ClusterActivity.read(text);
        String lines = parts.remove(PATHS);
        if (lines == null) {
            throw new IllegalArgumentException("the list of locks ends early");
        }
        List<Member> members = new ArrayList<>();
        parts.forEach((name, report) -> {
            String[] words = words(name, ",", 3);
            Answer answer = Answer.valueOf(words[2].toUpperCase(Locale.ROOT));
            members.add(new Member(Long.parseUnsignedLong(words[0], 16), words[1], answer, LockReport.parse(report)));
        });
        Map<Long, String> paths = new HashMap<>();
        lines.lines()
                .map(line -> words(line, " ", 2))
                .forEach(words -> paths.put(Long.parseUnsignedLong(words[0]), ListedLock.unhex(words[1])));
        return new ClusterLocks(members, paths);
    }

    private static String[] words(String text, String separator, int count) {
        String[] words = text.split(separator, -1);
        if (words.length < count) {
            throw new IllegalArgumentException("the list of locks has a damaged line");
        }
        return words;
    }
}
