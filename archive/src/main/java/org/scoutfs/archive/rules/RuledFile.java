package org.scoutfs.archive.rules;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.format.IndexMark;

/** An inode, and the rule that applies to it if it is a regular file. */
public record RuledFile(FileFacts facts, Rule rule) {
    /**
     * The maximum difference between the clocks of hosts. A time that is further in the future is wrong, and does not
     * keep a file online.
     */
    public static final long SKEW_SECONDS = 300;

    public long ino() {
        return facts.ino();
    }

    public VolumeFile.State state() {
        return VolumeFile.State.of(facts);
    }

    /** Returns the Unix time until which the file is pinned; 0 if it has no pin. */
    public long pinnedUntil() {
        List<IndexMark> pins = facts.marks(IndexMark.Kind.PIN);
        return pins.isEmpty() ? 0 : pins.getLast().high();
    }

    /**
     * Returns the Unix time at which the file was last changed, archived or staged, as far as the volume and the stores
     * have recorded it.
     */
    public long lastUse(List<ArchiveStore> stores, long now) {
        List<Long> times = new ArrayList<>(List.of(facts.stat().mtime().seconds()));
        ArchiveRecord.copies(facts).forEach(copy -> times.add(copy.archivedSeconds()));
        facts.marks(IndexMark.Kind.ONLINE).forEach(mark -> times.add(mark.low()));
        stores.forEach(store -> times.add(store.uses().last(ino())));
        times.removeIf(seconds -> seconds > now + SKEW_SECONDS);
        times.add(0L);
        return Collections.max(times);
    }
}
