package org.scoutfs.archive.rules;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.scoutfs.archive.Digests;

/**
 * How far the path of a directory matches the path of each rule. Files below two directories with equal states get the
 * same rules. Immutable.
 */
public final class PathState {
    private static final int NO = -1;

    private final List<Condition> conditions;

    /** For each condition, the number of names in its path that have matched, or {@link #NO} after a mismatch. */
    private final int[] steps;

    /** Creates the state of the root directory. */
    PathState(List<Condition> conditions) {
        this(conditions, new int[conditions.size()]);
    }

    private PathState(List<Condition> conditions, int[] steps) {
        this.conditions = conditions;
        this.steps = steps;
    }

    PathState below(String name) {
        return new PathState(
                conditions,
                IntStream.range(0, steps.length).map(i -> step(i, name)).toArray());
    }

    private int step(int condition, String name) {
        List<NamePattern> path = conditions.get(condition).path();
        int taken = steps[condition];
        return taken == NO || taken == path.size() ? taken : path.get(taken).matches(name) ? taken + 1 : NO;
    }

    /** Returns whether a name in this directory is at or below the path of a condition. */
    boolean matchesPath(int condition, String name) {
        return step(condition, name) == conditions.get(condition).path().size();
    }

    /** Returns a short hash of this state, in hexadecimal. */
    public String digest() {
        ByteBuffer bytes = ByteBuffer.allocate(steps.length * Integer.BYTES);
        bytes.asIntBuffer().put(steps);
        return HexFormat.of().formatHex(Digests.sha256().digest(bytes.array()), 0, Long.BYTES);
    }
}
