package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.AgeClass;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Releases files by age and for space, and takes the candidates from the index of online files. Its cost depends only
 * on the number of files that are due. Not thread-safe.
 */
public final class OnlineFiles {
    private static final int BATCH = 1024;
    private static final Marked FIRST = Marked.first(IndexMark.Kind.ONLINE, 0);

    private final Releaser releaser;
    private final RuleBook book;
    private final ReleasePolicy policy;
    private final HostClock clock;

    /** The age classes that the current round of releases by age has not finished yet. */
    private final Deque<DueFiles> round = new ArrayDeque<>();

    private final RecentReads reads;
    private boolean usesLoaded;

    /** A file that a program has read after the time in its index entry, and that is therefore released later. */
    private record Read(long ino, long seconds) {}

    /**
     * Iterates over the index entries of one {@link AgeClass} whose last use is before a given time, or implausibly far
     * in the future.
     */
    private final class DueFiles {
        private final Deque<Marked> read = new ArrayDeque<>();
        private final long ageClass;
        private final long usedUntil;
        private final long wrongFrom = clock.wallTime().seconds() + RuledFile.SKEW_SECONDS + 1;
        private @Nullable Marked next;

        DueFiles(long ageClass, long keepSeconds) {
            this.ageClass = ageClass;
            this.usedUntil =
                    keepSeconds == 0 ? IndexMark.MAX_NUMBER : clock.wallTime().seconds() - keepSeconds;
            this.next = Marked.first(IndexMark.Kind.ONLINE, ageClass);
        }

        @Nullable
        Marked peek() throws FsException {
            while (read.isEmpty() && next != null) {
                List<Marked> batch = book.indexes().marked(next, BATCH);
                next = batch.isEmpty() ? null : batch.getLast().next();
                for (Marked entry : batch) {
                    IndexMark mark = entry.mark();
                    if (mark.high() != ageClass || mark.low() > usedUntil && mark.low() < wrongFrom) {
                        next = mark.high() != ageClass
                                ? null
                                : new Marked(new IndexMark(mark.kind(), ageClass, wrongFrom), 0);
                        break;
                    }
                    read.add(entry);
                }
            }
            return read.peek();
        }
    }

    public OnlineFiles(Releaser releaser, RuleBook book, ReleasePolicy policy, HostClock clock) {
        this.releaser = releaser;
        this.book = book;
        this.policy = policy;
        this.clock = clock;
        this.reads = new RecentReads(releaser.context());
    }

    /** Returns the age classes that have index entries and whose files may be released. */
    private List<Long> classes() throws FsException {
        List<Long> classes = new ArrayList<>();
        for (List<Marked> found = book.indexes().marked(FIRST, 1);
                !found.isEmpty() && found.getFirst().mark().high() <= AgeClass.SPACE_ONLY;
                found = book.indexes().marked(Marked.first(IndexMark.Kind.ONLINE, classes.getLast() + 1), 1)) {
            classes.add(found.getFirst().mark().high());
        }
        return classes;
    }

    /** Begins a round through all files that have reached their release age. */
    public void beginRound() throws FsException {
        round.clear();
        usesLoaded = false;
        for (long ageClass : classes()) {
            long age = ageClass == AgeClass.DEFAULT ? policy.afterSeconds() : ageClass;
            if (age >= 0 && ageClass != AgeClass.SPACE_ONLY) {
                round.add(new DueFiles(ageClass, age));
            }
        }
    }

    public boolean isInRound() {
        return !round.isEmpty();
    }

    /**
     * Releases the next batch of files that have reached their release age, in the round that {@link #beginRound} has
     * begun.
     */
    public void releaseAged() throws FsException, IOException {
        DueFiles due = round.element();
        if (due.peek() == null) {
            round.remove();
            return;
        }
        List<Long> inos = due.read.stream().map(Marked::ino).toList();
        due.read.clear();
        release(inos, this::age, Long.MAX_VALUE, _ -> true, false);
    }

    /**
     * Whether a file still has its online mark. The index may list a file that was released a moment ago, and is now
     * being staged for a reader.
     */
    private static boolean isMarked(FileStatus file) {
        return !file.facts().marks(IndexMark.Kind.ONLINE).isEmpty();
    }

    private long age(Rule rule) {
        return rule.releaseAfter(policy.afterSeconds());
    }

    /**
     * Releases the least recently used files until {@code bytes} are freed, or no candidate is left.
     *
     * @param keepSeconds files that were changed, archived or staged within this time stay online
     * @return the number of bytes freed
     */
    public long releaseForSpace(long bytes, long keepSeconds) throws FsException, IOException {
        return releaseForSpace(bytes, keepSeconds, false);
    }

    /** Releases like {@link #releaseForSpace}, but also the staged files that lack a copy in some store. */
    public long releaseLastResort(long bytes, long keepSeconds) throws FsException, IOException {
        return releaseForSpace(bytes, keepSeconds, true);
    }

    private long releaseForSpace(long bytes, long keepSeconds, boolean lastResort) throws FsException, IOException {
        usesLoaded = keepSeconds == 0;
        Queue<Read> later =
                new PriorityQueue<>(Comparator.comparingLong(Read::seconds).thenComparingLong(Read::ino));
        List<DueFiles> classes = classes().stream()
                .map(ageClass -> new DueFiles(ageClass, keepSeconds))
                .toList();
        long freed = 0;
        for (List<Long> inos = oldest(classes, later);
                !inos.isEmpty() && freed < bytes && !releaser.isStopped();
                inos = oldest(classes, later)) {
            freed += release(inos, _ -> keepSeconds, bytes - freed, OnlineFiles::isMarked, lastResort);
        }
        return freed;
    }

    private List<Long> oldest(List<DueFiles> classes, Queue<Read> later) throws FsException {
        List<Long> inos = new ArrayList<>();
        while (inos.size() < BATCH) {
            DueFiles oldest = null;
            long used = Long.MAX_VALUE;
            for (DueFiles each : classes) {
                Marked first = each.peek();
                if (first != null && first.mark().low() < used) {
                    oldest = each;
                    used = first.mark().low();
                }
            }
            if (!later.isEmpty() && later.element().seconds < used) {
                inos.add(later.remove().ino);
            } else if (oldest == null) {
                break;
            } else {
                long ino = oldest.read.remove().ino();
                reads.refresh();
                long read = reads.last(ino);
                if (read > used) {
                    later.add(new Read(ino, read));
                } else {
                    inos.add(ino);
                }
            }
        }
        return inos;
    }

    /**
     * Releases among the files that have changed since the last review, and so are not in the index yet. It is for a
     * dry run, which sets no marks. It releases by age if {@code bytes} is negative, and otherwise for space.
     */
    public long releaseUnreviewed(SeqEntry first, long bytes) throws FsException, IOException {
        long freed = 0;
        long wanted = bytes < 0 ? Long.MAX_VALUE : bytes;
        List<SeqEntry> batch = book.indexes().changedInodes(first, BATCH);
        while (!batch.isEmpty() && freed < wanted && !releaser.isStopped()) {
            freed += release(
                    batch.stream().map(SeqEntry::ino).toList(),
                    bytes < 0 ? this::age : _ -> policy.keepSeconds(),
                    wanted - freed,
                    file -> file.facts().marks(IndexMark.Kind.ONLINE).isEmpty(),
                    false);
            batch = book.indexes()
                    .changedInodes(
                            ChangeIndex.after(
                                    batch.getLast().seq(), batch.getLast().ino()),
                            BATCH);
        }
        return freed;
    }

    private long release(
            List<Long> inos, ToLongFunction<Rule> keep, long bytes, Predicate<FileStatus> wanted, boolean lastResort)
            throws FsException, IOException {
        List<FileStatus> files = releaser
                .statuses()
                .read(inos.stream().distinct().toList())
                .stream()
                .filter(file -> file.state().online() > 0 && wanted.test(file))
                .map(file -> lastResort ? file.forRelease(true) : file)
                .toList();
        // The mark of a wrong clock brings up a young file in each round, and a use can only make it younger.
        long now = clock.wallTime().seconds();
        if (!usesLoaded
                && files.stream()
                        .anyMatch(file -> file.ruled().lastUse(releaser.stores().all(), now)
                                <= now - keep.applyAsLong(file.rule()))) {
            releaser.loadUses();
            usesLoaded = true;
        }
        long freed = 0;
        while (!files.isEmpty() && freed < bytes) {
            List<Releaser.Result> results = releaser.releaseAll(files, keep, bytes - freed);
            freed += results.stream().mapToLong(Releaser.Result::blocks).sum() * VolumeFile.BLOCK;
            files = files.subList(results.size(), files.size());
        }
        return freed;
    }
}
