package org.scoutfs.sim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.mount.Cluster;

/** What has to hold at every moment, whatever happens. Looks while nothing runs. */
final class Watch {
    private static final Pattern LOCK = Pattern.compile("start (\\S+) .* mode (\\d) .*");

    private final Map<Long, String> leaders = new HashMap<>();

    private record Held(String node, LockMode mode) {}

    void look(List<Cluster.Node> nodes) throws Finding {
        Map<String, List<Held>> locks = new HashMap<>();
        for (Cluster.Node node : nodes) {
            if (!node.isMounted() || node.isCut() || node.isPaused()) {
                continue;
            }
            long term = node.leadingTerm();
            if (term != 0) {
                String before = leaders.putIfAbsent(term, node.name);
                if (before != null && !before.equals(node.name)) {
                    throw new Finding(before + " and " + node.name + " both lead in term " + term);
                }
            }
            for (String line : node.get().debug().clientLocks()) {
                Matcher lock = LOCK.matcher(line);
                if (lock.matches()) {
                    LockMode mode = LockMode.of(Integer.parseInt(lock.group(2)));
                    if (mode != null && mode != LockMode.NULL) {
                        add(locks.computeIfAbsent(lock.group(1), start -> new ArrayList<>()), node, mode, line);
                    }
                }
            }
        }
    }

    private static void add(List<Held> held, Cluster.Node node, LockMode mode, String line) throws Finding {
        for (Held other : held) {
            if (mode == LockMode.WRITE || other.mode != mode) {
                throw new Finding("%s has a lock for %s while %s has it for %s: %s"
                        .formatted(node.name, mode, other.node, other.mode, line));
            }
        }
        held.add(new Held(node.name, mode));
    }
}
