package org.scoutfs.app.bulk;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkEntry.Kind;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * Counts what batches have made, as it is shown at the end, and tells of what has failed by its path. Of use to all
 * threads.
 */
final class BatchReport implements Row {
    private static final int MAX_KNOWN = 1000;

    private final String top;
    private final BulkOrder counted;
    private final Report report;
    private long copied;
    private long same;
    private long directories;
    private long bytes;
    private long failedBatches;

    /** What was told: each batch tries a directory again, and a large file has many pieces. */
    private final LinkedHashSet<String> known = new LinkedHashSet<>();

    /**
     * @param top the directory from which the batches go
     * @param counted the first order that each batch is run for
     */
    BatchReport(String top, BulkOrder counted, Report report) {
        this.top = top;
        this.counted = counted;
        this.report = report;
    }

    /** Hears of a batch that was run. */
    synchronized void ran(BulkOrder order, MemorySegment entries, MemorySegment outcomes) throws FsException {
        boolean failed = false;
        long done = 0;
        for (long at = 0, i = 0; at < entries.byteSize(); at += BulkEntry.bytesAt(entries, at), i += Outcome.BYTES) {
            int outcome = Le.i32(outcomes, i);
            Kind kind = BulkEntry.kindAt(entries, at);
            failed |= isFailure(kind, outcome);
            if (order == counted && outcome >= 0 && isLast(kind, outcome)) {
                done++;
                count(BulkEntry.statAt(entries, at), outcome == Outcome.SAME);
            }
        }
        report.done(done);
        if (failed) {
            failedBatches++;
            reportOutcome(entries, outcomes);
        }
    }

    /** Returns the size of the files that were made; -1 if there are none. */
    synchronized long copiedBytes() {
        return copied == 0 ? -1 : bytes;
    }

    /** How many batches had an entry that failed. */
    synchronized long failedBatches() {
        return failedBatches;
    }

    /** Whether no name was made or found unchanged. */
    synchronized boolean isEmpty() {
        return copied + same + directories == 0;
    }

    /** Counts a name that was made, or found unchanged, without a batch. */
    synchronized void add(FileStat stat, boolean unchanged) {
        count(stat, unchanged);
        report.done(1);
    }

    private void count(FileStat stat, boolean unchanged) {
        if (stat.isDirectory()) {
            directories++;
        } else if (unchanged) {
            same++;
        } else {
            copied++;
            bytes += stat.isRegular() ? stat.size() : 0;
        }
    }

    @Override
    public String text() {
        return text("", top, " copied");
    }

    /** A sentence for people, with words around what it is about. */
    synchronized String text(String before, String path, String after) {
        return "%s'%s': %,d files%s, %s, and %,d directories; %,d files were there already%n"
                .formatted(before, ShownText.of(path), copied, after, ByteSizes.humanSpaced(bytes), directories, same);
    }

    @Override
    public synchronized void fields(FieldSink to) {
        to.text("path", top);
        to.unsigned("files", copied);
        to.unsigned("bytes", bytes);
        to.unsigned("directories", directories);
        to.unsigned("unchanged", same);
    }

    private static boolean isFailure(Kind kind, int outcome) {
        return kind != Kind.COMPARE && (outcome < 0 && outcome != Outcome.LEFT_OUT || outcome == Outcome.DIFFERENT);
    }

    /** Whether that is the last that is done to something. */
    private static boolean isLast(Kind kind, int outcome) {
        return switch (kind) {
            case FILE, SYMLINK, SPECIAL, LINK, SET -> true;
            case COMPARE -> outcome == Outcome.SAME;
            default -> false;
        };
    }

    /** Goes through it again, with the way to each entry. */
    private void reportOutcome(MemorySegment entries, MemorySegment outcomes) throws FsException {
        Deque<String> way = new ArrayDeque<>();
        way.push(top.endsWith("/") ? top : top + "/");
        for (long at = 0, i = 0; at < entries.byteSize(); at += BulkEntry.bytesAt(entries, at), i += Outcome.BYTES) {
            BulkEntry entry = BulkEntry.read(entries, at);
            int outcome = Le.i32(outcomes, i);
            String path = way.element() + NameText.decode(entry.name());
            if (entry.kind() == Kind.ENTER) {
                way.push(path + "/");
            } else if (entry.kind() == Kind.LEAVE) {
                way.pop();
            }
            if (isFailure(entry.kind(), outcome) && known.add(path)) {
                reportOutcome(path, outcome);
                if (known.size() > MAX_KNOWN) {
                    known.removeFirst();
                }
            }
        }
    }

    private void reportOutcome(String path, int outcome) {
        Errno errno = outcome == Outcome.DIFFERENT ? Errno.EIO : Errno.of(-outcome);
        if (errno == Errno.ENOSPC || errno == Errno.EROFS) {
            report.hopeless(path, errno);
        } else {
            report.failed(path, errno, outcome == Outcome.DIFFERENT ? "the copy differs" : "");
        }
    }
}
