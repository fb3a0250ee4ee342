package org.scoutfs.archive.rules;

import org.scoutfs.format.IndexMark;

/**
 * The age class of a file, which is the first number of its {@link IndexMark.Kind#ONLINE} mark. It is the release age
 * of the file's rule in seconds, or one of the constants below. In the index, the files that are due for release thus
 * come first within each class.
 */
public final class AgeClass {
    /** The rule sets no release age, so the volume's setting applies. */
    public static final long DEFAULT = IndexMark.MAX_NUMBER - 3;

    /** The file is released only to free space, never because of its age. */
    public static final long SPACE_ONLY = DEFAULT + 1;

    /** Only the file's stub is online, so a release would free nothing. */
    static final long STUB = DEFAULT + 2;

    /** The file is pinned, or its rule never releases it. */
    public static final long KEPT = DEFAULT + 3;

    private AgeClass() {}

    public static long of(RuledFile file, long now) {
        Rule rule = file.rule();
        if (!rule.releases() || file.pinnedUntil() > now) {
            return KEPT;
        }
        if (rule.stub().freedBlocks(file.state()) == 0) {
            return STUB;
        }
        long age = rule.releaseAfterSeconds();
        return age == Rule.UNSET ? DEFAULT : age >= DEFAULT ? SPACE_ONLY : age;
    }
}
