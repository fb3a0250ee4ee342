package org.scoutfs.archive.status;

import java.io.IOException;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.KeptVersions.Protection;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * The last test of whether the hosts can destroy the versions in a store's bucket.
 *
 * @param seconds the Unix time of the test; 0 if there was none
 * @param best the strongest protection since the store was last added
 */
public record ProtectionCheck(long seconds, Protection found, Protection best) {
    public static final ProtectionCheck NONE = new ProtectionCheck(0, Protection.UNKNOWN, Protection.UNKNOWN);

    /** Whether versions were protected, and are now less so or not known to be. */
    public boolean hasFallen() {
        return best.compareTo(Protection.RETAINED) >= 0 && found.compareTo(best) < 0;
    }

    /** Tests a store that was just added, prints the result, and accepts it. */
    public static void begin(Volume volume, ArchiveStore store, long nowSeconds, AgentLog log) {
        ProtectionCheck check = NONE.next(volume, store, nowSeconds, log);
        if (check != null) {
            log.plain(check.found.text()
                    + (check.found == Protection.PROTECTED ? "" : ": see 'Versioned buckets' in archive-s3.md"));
        }
    }

    /** Tests a store again, and reports if its protection has fallen. */
    public static void repeat(Volume volume, ArchiveStore store, long nowSeconds, AgentLog log) throws FsException {
        ProtectionCheck check = StoreMarks.read(volume, Set.of(store.id()))
                .getOrDefault(store.id(), StoreMarks.NONE)
                .protection()
                .next(volume, store, nowSeconds, log);
        if (check != null && check.hasFallen()) {
            log.problem(Storages.withoutOptions(store.location()) + " is less protected than before: "
                    + check.found.text());
        }
    }

    private @Nullable ProtectionCheck next(Volume volume, ArchiveStore store, long nowSeconds, AgentLog log) {
        Protection now;
        try {
            now = Ownership.isOwner(volume, store) ? store.probeVersions() : null;
        } catch (IOException e) {
            log.problem("cannot test whether versions can be deleted: " + Reason.of(e));
            now = Protection.UNKNOWN;
        }
        if (now == null) {
            return null;
        }
        ProtectionCheck check = new ProtectionCheck(nowSeconds, now, now.compareTo(best) > 0 ? now : best);
        StoreMarks.setProtection(volume, store.id(), nowSeconds + " " + now.word() + " " + check.best.word());
        return check;
    }

    static ProtectionCheck parse(String text) {
        String[] words = text.split(" ", -1);
        return words.length < 3 || !words[0].matches("\\d{1,12}")
                ? NONE
                : new ProtectionCheck(Long.parseLong(words[0]), protection(words[1]), protection(words[2]));
    }

    private static Protection protection(String word) {
        return Stream.of(Protection.values())
                .filter(one -> one.word().equals(word))
                .findFirst()
                .orElse(Protection.UNKNOWN);
    }
}
