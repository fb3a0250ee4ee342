package org.scoutfs.archive.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.OfflineVersion;

/** Reads the {@link FileStatus} of many files at once, on a volume of any format version. Thread-safe. */
public final class FileStatuses {
    private final Volume volume;
    private final StoreSet stores;
    private final AgentLog log;
    private final Set<Long> wanted;
    private final Set<Long> unusable;

    private volatile @Nullable RuleBook book;
    private volatile boolean bookKnown;

    public FileStatuses(ArchiveContext context) throws FsException {
        this.volume = context.volume();
        this.stores = context.stores();
        this.log = context.log();
        this.wanted = stores.wanted(volume);
        this.unusable = stores.unusable();
    }

    /**
     * Returns the volume's rule book; null on a volume of format version 1, which has neither rules nor indexes of
     * marks.
     */
    public @Nullable RuleBook book() throws FsException {
        if (!bookKnown) {
            book = RuleBook.of(volume, stores.settings(), log);
            bookKnown = true;
        }
        return book;
    }

    /**
     * Returns the volume's indexes; null if it has none. The result of {@link Volume#indexes} does not change while the
     * volume is mounted.
     */
    public @Nullable VolumeIndexes indexes() throws FsException {
        RuleBook rules = book();
        return rules == null ? null : rules.indexes();
    }

    /**
     * Returns the statuses of files, in the order of the list. Inodes that have no name or cannot be read are left out.
     */
    public List<FileStatus> read(List<Long> inos) throws FsException {
        RuleBook rules = book();
        List<RuledFile> files = inos.isEmpty()
                ? List.of()
                : rules != null
                        ? rules.find(inos).inodes()
                        : facts(inos, (_, _) -> {}).stream()
                                .map(facts -> new RuledFile(facts, Rule.DEFAULT))
                                .toList();
        return files.stream().map(file -> FileStatus.of(file, wanted, unusable)).toList();
    }

    /** Returns the status of one file; null if the inode has no name or cannot be read. */
    public @Nullable FileStatus read(long ino) throws FsException {
        List<FileStatus> found = read(List.of(ino));
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Reads the facts of files, without their rules and names. Inodes that have no name are left out. */
    public List<FileFacts> facts(List<Long> inos, VolumeIndexes.Failed failed) throws FsException {
        return facts(volume, indexes(), stores.settings(), stores.all(), inos, failed);
    }

    /** Reads facts like {@link #facts(List, VolumeIndexes.Failed)}, for a caller that has only some stores open. */
    public static List<FileFacts> facts(
            Volume volume,
            @Nullable VolumeIndexes indexes,
            ArchiveSettings settings,
            List<ArchiveStore> open,
            List<Long> inos,
            VolumeIndexes.Failed failed)
            throws FsException {
        if (indexes != null) {
            return indexes.facts(inos, false, failed);
        }
        List<FileFacts> all = new ArrayList<>();
        for (long ino : inos) {
            try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
                all.add(facts(ino, file, settings, open));
            } catch (FsException e) {
                if (!volume.isAlive()) {
                    throw e;
                }
                if (!Volume.isGone(e)) {
                    failed.at(ino, e);
                }
            }
        }
        return all;
    }

    /**
     * Builds the facts of a file on a volume of format version 1, with one call for each attribute. Format version 2
     * returns them with a single call.
     */
    private static FileFacts facts(long ino, VolumeFile file, ArchiveSettings settings, List<ArchiveStore> open)
            throws FsException {
        VolumeFile.State state = file.state();
        Set<String> names = new TreeSet<>(Set.of(ArchiveStore.RECORD, FileFacts.GIVEN_SUM, OfflineVersion.NAME));
        open.forEach(store -> names.addAll(List.of(store.recordName(), ArchiveRecord.interimName(store))));
        settings.stores().forEach(store -> names.add(ArchiveRecord.name(store.id())));
        Map<String, String> attributes = new HashMap<>();
        for (String name : state.regular() ? names : Set.<String>of()) {
            String value = file.record(name);
            if (value != null) {
                attributes.put(name, value);
            }
        }
        return state.toFacts(ino, attributes);
    }
}
