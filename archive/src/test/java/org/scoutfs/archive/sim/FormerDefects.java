package org.scoutfs.archive.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.NewRecord;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.error.FsException;

/** A defect that has destroyed data, as {@link ArchiveMistakesTest} plants it again. */
public final class FormerDefects {
    private FormerDefects() {}

    /** Sets records whatever records the files have got meanwhile. */
    public static Set<Long> recordCopies(Volume volume, List<NewRecord> records) throws FsException {
        List<NewRecord> blind = new ArrayList<>();
        for (NewRecord record : records) {
            RecordChange change = record.change();
            for (FileFacts file : volume.indexes().facts(List.of(change.ino()), false, (_, _) -> {})) {
                RecordChange unchecked = new RecordChange(
                        change.ino(), change.version(), change.name(), file.attribute(change.name()), change.value());
                blind.add(new NewRecord(unchecked, false, record.marks()));
            }
        }
        return volume.recordCopies(blind);
    }
}
