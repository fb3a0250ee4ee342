package org.scoutfs.app.status;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.scoutfs.common.mounts.ClusterLocks;
import org.scoutfs.common.mounts.ClusterLocks.Member;
import org.scoutfs.common.mounts.LockReach;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.system.TimedCalls;
import org.scoutfs.libc.NameText;

/** Names the mounts of a volume whose file locks hold on their own host only. The daemon asks all hosts for that. */
final class LocalLockHosts {
    /** The daemon waits three seconds for other hosts. */
    private static final long TIMEOUT_MS = 4_000;

    private static final List<String> UNKNOWN =
            List.of("the mounts with local locks were not found in time;" + " 'scoutfs locks' waits longer");

    private LocalLockHosts() {}

    /** Returns lines for people, by the id of the volume. Volumes whose locks hold as chosen are not asked. */
    static Map<String, List<String>> ask(Path run, List<MountFacts> mounts) throws InterruptedException {
        Map<String, Callable<List<String>>> questions = new HashMap<>();
        for (MountFacts mount : mounts) {
            if (mount.isUp() && LockReach.of(mount).missesMounts()) {
                questions.putIfAbsent(mount.fsid(), () -> read(run.resolve(mount.ident())));
            }
        }
        Map<String, List<String>> lines = new HashMap<>(new TimedCalls<List<String>>().ask(questions, TIMEOUT_MS));
        questions.keySet().forEach(fsid -> lines.putIfAbsent(fsid, UNKNOWN));
        return lines;
    }

    private static List<String> read(Path directory) {
        try {
            String list = NameText.decode(Files.readAllBytes(directory.resolve(ClusterLocks.FILE)));
            return ClusterLocks.parse(list).members().stream()
                    .flatMap(LocalLockHosts::line)
                    .sorted()
                    .toList();
        } catch (IOException | IllegalArgumentException e) {
            return UNKNOWN;
        }
    }

    private static Stream<String> line(Member member) {
        return switch (member.answer()) {
            case LISTED ->
                member.report().local()
                        ? Stream.of(member.name() + " has local locks until it mounts again without file_locks=local")
                        : Stream.empty();
            case UNSUPPORTED -> Stream.of(member.name() + " has local locks: it runs the kernel module");
            case NO_ANSWER, NO_LEADER, OLD_LEADER -> Stream.of(member.name() + " has not said whether its locks hold");
        };
    }
}
