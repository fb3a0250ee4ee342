package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.KeptVersions.Protection;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * The last test of whether the hosts can destroy the versions in a store's bucket, and whether anybody can read it.
 *
 * @param seconds the Unix time of the test; 0 if there was none
 * @param best the strongest protection since the store was last added
 */
public record ProtectionCheck(long seconds, Protection found, Protection best, Access access) {
    public static final ProtectionCheck NONE =
            new ProtectionCheck(0, Protection.UNKNOWN, Protection.UNKNOWN, Access.UNKNOWN);

    /** Who can read the files in a bucket. */
    public enum Access {
        UNKNOWN,
        /** The store is encrypted, or a read without keys has failed. */
        PRIVATE,
        PUBLIC,
        /** The administrator has allowed the store to be public, so it is not tested. */
        ALLOWED
    }

    /** Whether versions were protected, and are now less so or not known to be. */
    public boolean hasFallen() {
        return best.compareTo(Protection.RETAINED) >= 0 && found.compareTo(best) < 0;
    }

    /** Whether anybody can read the store's files, and the administrator has not allowed that. */
    public boolean isPublic() {
        return access == Access.PUBLIC;
    }

    /** Tests a store that was just added, prints the result, and accepts what it finds of versions. */
    public static void begin(Volume volume, ArchiveStore store, boolean allowsPublic, long nowSeconds, AgentLog log)
            throws FsException {
        Access access = allowsPublic ? Access.ALLOWED : last(volume, store).access;
        ProtectionCheck check =
                new ProtectionCheck(0, NONE.found, NONE.best, access).next(volume, store, nowSeconds, log);
        if (check != null) {
            log.plain(check.found.text()
                    + (check.found == Protection.PROTECTED ? "" : ": see 'Versioned buckets' in archive-s3.md"));
        }
    }

    /** Tests a store again, and reports if its protection has fallen. */
    public static void repeat(Volume volume, ArchiveStore store, long nowSeconds, AgentLog log) throws FsException {
        ProtectionCheck check = last(volume, store).next(volume, store, nowSeconds, log);
        if (check != null && check.hasFallen()) {
            log.problem(StorageKinds.withoutOptions(store.location()) + " is less protected than before: "
                    + check.found.text());
        }
    }

    private static ProtectionCheck last(Volume volume, ArchiveStore store) throws FsException {
        return StoreMarks.read(volume, Set.of(store.id()))
                .getOrDefault(store.id(), StoreMarks.NONE)
                .protection();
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
        ProtectionCheck check =
                new ProtectionCheck(nowSeconds, now, now.compareTo(best) > 0 ? now : best, testAccess(store, log));
        StoreMarks.setProtection(
                volume, store.id(), nowSeconds + " " + now.word() + " " + check.best.word() + " " + check.access);
        return check;
    }

    private Access testAccess(ArchiveStore store, AgentLog log) {
        if (access == Access.ALLOWED) {
            return access;
        }
        try {
            if (!store.isPublic()) {
                return Access.PRIVATE;
            }
            log.problem(StorageKinds.withoutOptions(store.location()) + " answers requests without keys, so anybody can"
                    + " read all files: remove the anonymous access from the bucket, or add the store again with"
                    + " --insecure-public");
            return Access.PUBLIC;
        } catch (IOException e) {
            log.problem("cannot test whether the bucket answers without keys: " + Reason.of(e));
            return isPublic() ? access : Access.UNKNOWN;
        }
    }

    static ProtectionCheck parse(String text) {
        String[] words = text.split(" ", -1);
        if (words.length < 3 || !words[0].matches("\\d{1,12}")) {
            return NONE;
        }
        Protection found = protection(words[1]);
        // A test that has written only three words has not tried MinIO's forced deletion.
        boolean proved = words.length > 3 || found.compareTo(Protection.RETAINED) < 0;
        Access access = Stream.of(Access.values())
                .filter(one -> words.length > 3 && one.name().equals(words[3]))
                .findFirst()
                .orElse(Access.UNKNOWN);
        return new ProtectionCheck(
                Long.parseLong(words[0]), proved ? found : Protection.UNKNOWN, protection(words[2]), access);
    }

    private static Protection protection(String word) {
        return Stream.of(Protection.values())
                .filter(one -> one.word().equals(word))
                .findFirst()
                .orElse(Protection.UNKNOWN);
    }
}
