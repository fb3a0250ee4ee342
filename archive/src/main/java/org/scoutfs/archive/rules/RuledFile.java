package org.scoutfs.archive.rules;

import java.util.List;
import org.scoutfs.archive.store.ArchiveRecord;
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
        long last = later(0, facts.stat().mtime().seconds(), now);
        for (ArchiveRecord copy : ArchiveRecord.copies(facts)) {
            last = later(last, copy.archivedSeconds(), now);
        }
        for (IndexMark mark : facts.marks(IndexMark.Kind.ONLINE)) {
            last = later(last, mark.low(), now);
        }
        for (ArchiveStore store : stores) {
            last = later(last, store.uses().last(ino()), now);
        }
        return last;
    }

    private static long later(long last, long seconds, long now) {
        return seconds > now + SKEW_SECONDS ? last : Math.max(last, seconds);
    }
}
