package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.scoutfs.archive.JobProgress;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.space.LastingCopies;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Checked;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.error.FsException;

/**
 * Finds the files that a purge can take out of a store because their rule keeps them out of it. A file must have all
 * copies that its rule wants. Copies on tape are left, since a repack would keep them. Not thread-safe.
 */
final class MisplacedCopies {
    /** The files by store. Those without a record of that store are among them: a killed purge may have removed it. */
    final Map<Long, InodeSet> barred = new HashMap<>();

    /** The number of copies that stay although their rule allows none. */
    long staying;

    private final ArchiveContext context;
    private final LastingCopies lasting;

    MisplacedCopies(ArchiveContext context) throws FsException {
        this.context = context;
        this.lasting = new LastingCopies(context.stores(), context.stores().wanted(context.volume()));
    }

    /** @param removesRecords whether each file loses its record of such a store, once its other copies are read */
    void find(boolean removesRecords) throws FsException, IOException {
        FileStatuses statuses = new FileStatuses(context);
        JobProgress progress = new JobProgress(context.log(), context.clock());
        statuses.indexes().refresh();
        ChangeIndex index = new ChangeIndex(context.volume(), ChangeIndex.START);
        long seen = 0;
        for (List<Long> inos = index.nextInos(); !inos.isEmpty(); inos = index.nextInos()) {
            Verification.requireRunning(context);
            seen += inos.size();
            progress.at("files compared with their rules", seen, 0);
            List<FileStatus> files = statuses.read(inos);
            Set<Long> unsound = removesRecords ? withUnsoundCopies(files) : Set.of();
            List<AttributeChange> changes = new ArrayList<>();
            for (FileStatus file : files) {
                for (ArchiveStore store : context.stores().all()) {
                    if (!file.isBarredFrom(store.id())) {
                        continue;
                    }
                    if (!store.layout().needsDrives() && hasItsCopies(file) && !unsound.contains(file.ino())) {
                        barred.computeIfAbsent(store.id(), _ -> new InodeSet()).add(file.ino());
                        changes.addAll(removesRecords ? withoutRecords(file, store) : List.of());
                    } else if (file.misplaced().contains(store.id())) {
                        staying++;
                    }
                }
            }
            statuses.indexes().change(changes, VolumeIndexes.Failed.THROW);
        }
    }

    private boolean hasItsCopies(FileStatus file) {
        Set<Long> stores = file.copies().stream().map(ArchiveRecord::store).collect(Collectors.toSet());
        return !file.hasContents()
                || stores.containsAll(file.wanted())
                        && (file.state().offline() == 0 || file.rule().archives() && lasting.shortage(file) == null);
    }

    /** Reads the copies that the files with misplaced ones keep. One that is cold or on tape only has to be there. */
    private Set<Long> withUnsoundCopies(List<FileStatus> files) throws IOException {
        Set<Long> unsound = new HashSet<>();
        for (ArchiveStore store : context.stores().all()) {
            List<CopyLocation> copies = files.stream()
                    .filter(file -> file.wanted().contains(store.id())
                            && !file.misplaced().isEmpty())
                    .map(file -> file.current(store))
                    .filter(Objects::nonNull)
                    .map(ArchiveRecord::location)
                    .toList();
            Map<CopyLocation, Checked> read = store.layout().needsDrives()
                    ? Map.of()
                    : Checked.read(context.stores(), store, copies, CopyAccess.CHECK, _ -> false);
            for (CopyLocation copy : copies) {
                Checked result = read.get(copy);
                boolean unread = result == null || result.failure() instanceof ColdObjectException;
                if (unread ? store.isMissing(copy) : result != null && result.failure() != null) {
                    unsound.add(copy.name().ino());
                }
            }
        }
        return unsound;
    }

    /** The mark has the file copied again if a later rule allows the store. */
    private List<AttributeChange> withoutRecords(FileStatus file, ArchiveStore store) {
        List<AttributeChange> changes = new ArrayList<>();
        file.facts().attributes().forEach((name, value) -> {
            ArchiveRecord record = name.startsWith(ArchiveStore.RECORD) ? ArchiveRecord.parse(value) : null;
            if (record != null && isOf(context.stores().settings(), record, store.id())) {
                changes.add(AttributeChange.remove(file.ino(), name));
            }
        });
        if (!changes.isEmpty() && !Exclusion.isMarked(file.facts(), store.id())) {
            changes.addFirst(AttributeChange.add(file.ino(), Exclusion.mark(store.id(), false)));
        }
        return changes;
    }

    /** Returns whether a record is of a store, or of one whose heir that is. */
    static boolean isOf(ArchiveSettings settings, ArchiveRecord record, long store) {
        return record.store() == store || settings.isRetiredInto(record.store(), store);
    }
}
