package org.scoutfs.app.bulk;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.format.VolumeLayout;

/**
 * Leaves out files whose contents are offline, if a copy is not to wait for them. What the copy has already and is the
 * same needs no contents, so it is kept as always. For one thread.
 */
final class OfflineFiles {
    /** The values of {@code --offline}. */
    enum Rule {
        WAIT,
        SKIP,
        FAIL
    }

    /** How many files are offline, and how much of them. A file counts once, however many names it has. */
    static final class Sum {
        private final HardLinks seen = new HardLinks();
        private long files;
        private long blocks;

        void add(Item item) {
            if (seen.find(item) == null) {
                files++;
                blocks += item.stat().offlineBlocks();
                seen.remember(item, () -> new byte[0], 0);
            }
        }

        long files() {
            return files;
        }

        /** In a form for people. */
        String size() {
            return ByteSizes.humanSpaced(blocks << VolumeLayout.SMALL_BLOCK_SHIFT);
        }
    }

    /** Files that are compared at a time. */
    private static final int CHUNK = 1024;

    private final Rule rule;
    private final Function<List<Item>, int[]> compare;
    private final Consumer<Item> kept;
    private final Report report;
    private final List<Item> found = new ArrayList<>();
    private final Sum leftOut = new Sum();

    /**
     * @param compare as {@link Target#compare}
     * @param kept as {@link Target#kept}
     */
    OfflineFiles(Rule rule, Function<List<Item>, int[]> compare, Consumer<Item> kept, Report report) {
        this.rule = rule;
        this.compare = compare;
        this.kept = kept;
        this.report = report;
    }

    /**
     * Takes a file that must not be waited for; all others are the caller's.
     *
     * @param item without contents
     * @param path of a name in the directory that the target is in, for messages
     */
    boolean take(Item item, Function<byte[], String> path) {
        if (rule == Rule.WAIT || item.stat().offlineBlocks() == 0) {
            return false;
        }
        found.add(item);
        if (found.size() == CHUNK) {
            settle(path);
        }
        return true;
    }

    /** To be called before the target goes to another directory. */
    void settle(Function<byte[], String> path) {
        if (!found.isEmpty() && !report.isStopped()) {
            int[] outcomes = compare.apply(found);
            for (int i = 0; i < outcomes.length; i++) {
                settle(found.get(i), outcomes[i], path);
            }
        }
        found.clear();
    }

    private void settle(Item item, int outcome, Function<byte[], String> path) {
        if (outcome == Outcome.SAME) {
            kept.accept(item);
        } else if (outcome < 0) {
            // what is in a directory that could not be made was told with it
            if (outcome != Outcome.LEFT_OUT) {
                report.failed(path.apply(item.name()), Errno.of(-outcome), "");
            }
        } else if (rule == Rule.FAIL) {
            report.failed(path.apply(item.name()), Errno.ENODATA, "it went offline meanwhile");
        } else {
            leftOut.add(item);
        }
    }

    /** What was left out; empty if that is nothing. */
    String text() {
        return leftOut.files() == 0
                ? ""
                : Counted.of(leftOut.files(), "offline file was", "offline files were") + " left out (" + leftOut.size()
                        + "). With --offline=wait they are copied when the archive brings them back";
    }
}
