package org.scoutfs.archive.backend;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a lock object in a remote storage.
 *
 * <pre>
 * scoutfs-lock 1
 * holder HEX             random, new for each acquisition; "none" if nobody has the lock
 * turn N                 differs each time the holder writes, so that others see that it is alive
 * process BOOT/NS PID START
 * agent N          the holder's number in the roster of its volume, if it is an agent
 * </pre>
 *
 * @param process the holder's process; null if nobody holds the lock, or the process is not known
 */
record LockText(String holder, long turn, @Nullable ProcessIdentity process, int agent) {
    private static final String FIRST_LINE = "scoutfs-lock 1";
    private static final String NONE = "none";

    static final LockText FREE = new LockText(NONE, 0, null, 0);

    boolean isFree() {
        return holder.equals(NONE);
    }

    LockText next() {
        return new LockText(holder, turn + 1, process, agent);
    }

    byte[] bytes() {
        String text = FIRST_LINE + "\nholder " + holder + "\nturn " + turn + "\n"
                + (process == null ? "" : "process " + process.text() + "\n")
                + (agent == 0 ? "" : "agent " + agent + "\n");
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Parses a lock object. Text of an unknown form counts as a lock with an unknown holder. */
    static LockText parse(byte[] bytes) {
        Map<String, String> values = new HashMap<>();
        new String(bytes, StandardCharsets.US_ASCII).lines().forEach(line -> {
            String[] words = line.split(" ", 2);
            values.put(words[0], words[words.length - 1]);
        });
        String turn = values.getOrDefault("turn", "");
        String process = values.get("process");
        String agent = values.getOrDefault("agent", "");
        return new LockText(
                values.getOrDefault("holder", ""),
                turn.matches("[0-9]{1,18}") ? Long.parseLong(turn) : 0,
                process == null ? null : ProcessIdentity.parse(process),
                agent.matches("[0-9]{1,10}") ? (int) Long.parseLong(agent) : 0);
    }
}
