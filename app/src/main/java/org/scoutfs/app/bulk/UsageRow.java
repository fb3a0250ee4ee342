package org.scoutfs.app.bulk;

import java.util.List;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.libc.ShownText;

/**
 * Sums over files. One that has several names counts at each with its share, so that sums of sums are right and nobody
 * has to remember which files were seen.
 */
final class UsageRow implements Row {
    static final String HEADING = "%12s  %12s  %11s  %11s  %11s  %s%n";

    /** What sums are made for. */
    enum By {
        DIRECTORY,
        PROJECT,
        OWNER
    }

    /** What is summed up: the fields, and where each of them is in the sums. */
    private static final List<String> FIELDS =
            List.of("files", "directories", "bytes", "online_bytes", "offline_bytes");

    private static final int FILES = 0;
    private static final int DIRECTORIES = 1;
    private static final int BYTES = 2;
    private static final int ONLINE = 3;
    private static final int OFFLINE = 4;

    private static final long FIRST_TOO_WIDE = 1_000_000_000;

    private final By by;
    private final String what;
    private final long[] whole = new long[FIELDS.size()];

    /** What is left of shares. */
    private final double[] rest = new double[whole.length];

    /** @param what a path, or a number as text */
    UsageRow(By by, String what) {
        this.by = by;
        this.what = what;
    }

    void add(FileStat stat) {
        if (stat.isDirectory()) {
            add(DIRECTORIES, 1, 1);
            return;
        }
        add(FILES, 1, stat.nlink());
        add(BYTES, stat.size(), stat.nlink());
        add(ONLINE, stat.onlineBlocks() << VolumeLayout.SMALL_BLOCK_SHIFT, stat.nlink());
        add(OFFLINE, stat.offlineBlocks() << VolumeLayout.SMALL_BLOCK_SHIFT, stat.nlink());
    }

    private void add(int field, long amount, int names) {
        int shares = Math.max(1, names);
        whole[field] = sum(whole[field], Long.divideUnsigned(amount, shares));
        rest[field] += (double) Long.remainderUnsigned(amount, shares) / shares;
    }

    void add(UsageRow other) {
        for (int i = 0; i < whole.length; i++) {
            whole[i] = sum(whole[i], other.whole[i]);
            rest[i] += other.rest[i];
        }
    }

    private long get(int field) {
        return sum(whole[field], Math.round(rest[field]));
    }

    /** Unsigned. It ends at 16 EiB, which three sparse files can exceed. */
    private static long sum(long one, long other) {
        return Long.compareUnsigned(one + other, one) < 0 ? -1L : one + other;
    }

    /** Rows are printed as they are found, so a column cannot widen: what does not fit is shown in millions. */
    private static String countText(long count) {
        return count < FIRST_TOO_WIDE ? "%,d".formatted(count) : "%,d M".formatted(Math.round(count / 1e6));
    }

    @Override
    public String text() {
        return HEADING.formatted(
                countText(get(FILES)),
                countText(get(DIRECTORIES)),
                ByteSizes.humanSpaced(get(BYTES)),
                ByteSizes.humanSpaced(get(ONLINE)),
                ByteSizes.humanSpaced(get(OFFLINE)),
                ShownText.of(what));
    }

    @Override
    public void fields(FieldSink to) {
        switch (by) {
            case DIRECTORY -> to.text("path", what);
            case PROJECT -> to.unsigned("project", Long.parseUnsignedLong(what));
            case OWNER -> to.unsigned("uid", Long.parseUnsignedLong(what));
        }
        for (int i = 0; i < whole.length; i++) {
            to.unsigned(FIELDS.get(i), get(i));
        }
    }
}
