package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.JobProgress;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;

/** The versions that the files and the kept states name, sorted by name. Its memory use is bounded. Not thread-safe. */
public final class Wants implements AutoCloseable {
    /** The usual memory of a sorted set. What does not fit goes to a temporary file. */
    public static final long MEMORY_BYTES = 16 << 20;

    private static final int KEY_CHARS = 32;

    private final LongPredicate inos;
    private final Runnable onInode;

    /** Each line is a {@link #key}, and a want as {@link #encode} has it. */
    private final SortedLines lines = new SortedLines(MEMORY_BYTES);

    /** The {@link #key} of each file's present version that has no record. */
    private final SortedLines unrecorded = new SortedLines(MEMORY_BYTES);

    private final List<CatalogState> states = new ArrayList<>();
    private final Map<CatalogState, Integer> stateIndexes = new HashMap<>();

    /** Receives all wants of one data version of one inode. */
    @FunctionalInterface
    public interface Visitor {
        void version(List<Want> wants) throws FsException, IOException;
    }

    /** Receives a batch of the volume's files. */
    @FunctionalInterface
    public interface Files {
        void batch(List<FileFacts> files) throws FsException, IOException;
    }

    /**
     * @param inos selects the inodes whose wants are kept
     * @param onInode is called for each inode that is read, to show the progress
     */
    public Wants(LongPredicate inos, Runnable onInode) {
        this.inos = inos;
        this.onInode = onInode;
    }

    /** Creates the wants of all inodes, for a job that shows how many it has read. */
    static Wants of(ArchiveContext context, LongPredicate inos) {
        JobProgress progress = new JobProgress(context.log(), context.clock());
        long[] count = {0};
        return new Wants(inos, () -> {
            progress.at("inodes read", ++count[0], 0);
            if (context.isStopped()) {
                throw new CancellationException("the process is ending");
            }
        });
    }

    /** Adds what all files of the volume want, and shows them to a caller. */
    public void readFiles(Volume volume, VolumeIndexes.Failed failed, Files seen) throws FsException, IOException {
        readFiles(volume, failed, seen, _ -> {});
    }

    /** @param changed gets the inodes that have changed lately, some of which {@code seen} has got too */
    void readFiles(Volume volume, VolumeIndexes.Failed failed, Files seen, Files changed)
            throws FsException, IOException {
        volume.sync();
        long stable = volume.stableSeq();
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.START);
        for (List<Long> some = index.nextInos(); !some.isEmpty(); some = index.nextInos()) {
            seen.batch(readFiles(volume, some, failed));
        }
        // The index lacks the files that are being written, and the last transactions.
        readFiles(volume, changedSince(volume, stable), failed, changed);
    }

    private static InodeSet changedSince(Volume volume, long seq) throws FsException, IOException {
        InodeSet changed = new InodeSet();
        try (CommittedChanges changes = volume.changes()) {
            if (changes != null) {
                changes.read(seq, record -> {
                    if (record.kind() == CatalogRecord.Kind.INODE) {
                        changed.add(record.ino());
                    }
                });
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the last changes were read");
        }
        return changed;
    }

    void readFiles(Volume volume, InodeSet files, VolumeIndexes.Failed failed, Files seen)
            throws FsException, IOException {
        files.forEach(1024, some -> seen.batch(readFiles(volume, some, failed)));
    }

    private List<FileFacts> readFiles(Volume volume, List<Long> some, VolumeIndexes.Failed failed)
            throws FsException, IOException {
        List<FileFacts> files = volume.indexes().facts(some, false, failed);
        for (FileFacts file : files) {
            VolumeFile.State state = VolumeFile.State.of(file);
            List<ArchiveRecord> offline = FileStatus.seenByUser(file).offlineCopies();
            Map<ArchiveRecord, Boolean> records = ArchiveRecord.valid(file);
            if (state.regular()
                    && state.size() > 0
                    && records.keySet().stream().noneMatch(record -> record.version() == state.version())) {
                unrecorded.add(key(file.ino(), state.version()));
            }
            add(null, file.ino(), () -> records, record -> record.covers(state) || offline.contains(record));
        }
        return files;
    }

    void add(CatalogState state, long ino, CatalogInode inode) throws IOException {
        add(state, ino, () -> ArchiveRecord.valid(ino, inode), _ -> false);
    }

    private void add(
            @Nullable CatalogState state,
            long ino,
            Supplier<Map<ArchiveRecord, Boolean>> read,
            Predicate<ArchiveRecord> present)
            throws IOException {
        onInode.run();
        Map<ArchiveRecord, Boolean> records = inos.test(ino) ? read.get() : Map.of();
        for (Map.Entry<ArchiveRecord, Boolean> one : records.entrySet()) {
            ArchiveRecord record = one.getKey();
            boolean outdone = records.entrySet().stream()
                    .anyMatch(other -> !other.getValue()
                            && Long.compareUnsigned(other.getKey().version(), record.version()) > 0);
            Want.Kind kind = !one.getValue() && present.test(record)
                    ? Want.Kind.PRESENT
                    : outdone ? Want.Kind.OUTDONE : one.getValue() ? Want.Kind.INTERIM : Want.Kind.EARLIER;
            lines.add(key(ino, record.version()) + encode(new Want(record, kind, state)));
        }
    }

    /** Returns the text by which a version is sorted. */
    public static String key(long ino, long version) {
        return HexFormat.of().toHexDigits(ino) + HexFormat.of().toHexDigits(version);
    }

    /** Returns a want as text, which only this instance can {@link #decode}. */
    @SuppressWarnings("EnumOrdinal") // the lines sort by it, and no other process reads them
    String encode(Want want) {
        CatalogState state = want.state();
        if (state != null && stateIndexes.putIfAbsent(state, states.size()) == null) {
            states.add(state);
        }
        return want.kind().ordinal() + "," + (state == null ? "" : stateIndexes.get(state)) + ","
                + want.record().text();
    }

    @SuppressWarnings("EnumOrdinal")
    Want decode(String text) {
        String[] words = text.split(",", 3);
        return new Want(
                Objects.requireNonNull(ArchiveRecord.parse(words[2]), text),
                Want.Kind.values()[Integer.parseInt(words[0])],
                words[1].isEmpty() ? null : states.get(Integer.parseInt(words[1])));
    }

    /** Returns the wants of one version, the most important first. */
    public List<Want> of(long ino, long version) throws IOException {
        return lines.startingWith(key(ino, version)).stream()
                .map(line -> decode(line.substring(KEY_CHARS)))
                .toList();
    }

    /** Returns whether a file has this version now, and no record of it. Any copy of it may be the only one. */
    boolean isUnrecorded(ObjectName name) throws IOException {
        return !unrecorded.startingWith(key(name.ino(), name.version())).isEmpty();
    }

    /** Visits the versions in the order of their inodes. */
    public void forEach(Visitor visitor) throws FsException, IOException {
        lines.sort();
        SortedLines.Cursor cursor = lines.cursor();
        for (String first = cursor.peek(); first != null; first = cursor.peek()) {
            List<Want> wants = new ArrayList<>();
            while (cursor.seek(first.substring(0, KEY_CHARS))) {
                wants.add(decode(Objects.requireNonNull(cursor.next()).substring(KEY_CHARS)));
            }
            visitor.version(wants);
        }
    }

    @Override
    public void close() throws IOException {
        try (unrecorded) {
            lines.close();
        }
    }
}
