package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.upkeep.Past;
import org.scoutfs.archive.upkeep.Want;
import org.scoutfs.archive.upkeep.Wants;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.Address;

/**
 * Counts the wanted copies of a tape store by their origins. The indexes cannot tell what a cartridge is needed for if
 * they were never read, or were removed when it was retired.
 */
public final class NamedCopies {
    /**
     * One copy.
     *
     * @param present whether a file of the volume needs it, and not only a kept state
     */
    public record Named(Address origin, ArchiveRecord record, boolean present) {
        /** Returns the name of the copy's file for a message. */
        public String text(JobContext job) {
            Staging staging = job.staging();
            long ino = record.object().ino();
            return present && staging != null
                    ? staging.volume().name(ino)
                    : "inode " + Long.toUnsignedString(ino) + " (version " + Long.toUnsignedString(record.version())
                            + ") of a kept state";
        }
    }

    /** Decides whether a copy is counted. */
    @FunctionalInterface
    public interface Filter {
        boolean counts(Named copy) throws FsException, IOException;
    }

    private NamedCopies() {}

    /**
     * Shows each copy with one of the selected origins to a filter, and returns how many it has accepted. Reads all
     * states, and the records of all files if the job has a volume.
     *
     * @throws IOException also if a state is damaged, because it may name any copy
     */
    public static long count(JobContext job, Predicate<Address> origins, Filter filter) throws IOException {
        job.progress("searching the files and the kept states for the copies that they need");
        Staging staging = job.staging();
        try (Wants wants = new Wants(_ -> true, () -> {})) {
            if (staging != null) {
                wants.readFiles(staging.volume(), VolumeIndexes.Failed.THROW, _ -> {});
            }
            String lost = readPast(job, wants);
            if (!lost.isEmpty()) {
                throw new IOException("it is not known which files need it, because the catalog is damaged: " + lost
                        + "; see 'scoutfs archive verify'");
            }
            long[] count = {0};
            wants.forEach(version -> {
                job.throwIfStopped();
                Set<Address> seen = new HashSet<>();
                for (Want want : version) {
                    Address origin = want.record().store() == job.store().id()
                            ? TapeObject.origin(want.record().location())
                            : null;
                    if (origin != null
                            && origins.test(origin)
                            && seen.add(origin)
                            && filter.counts(new Named(origin, want.record(), want.isPresent()))) {
                        count[0]++;
                    }
                }
            });
            return count[0];
        } catch (FsException e) {
            throw new IOException("it is not known which files need it: " + Failures.reason(e), e);
        }
    }

    /** Adds what the states in a tape store want. Returns a sentence about those that are lost; empty if none is. */
    public static String readPast(JobContext job, Wants into) throws FsException, IOException {
        Past past = new Past(
                null,
                List.of(job.store()),
                job.host(),
                job.host().clock().wallTime().seconds());
        long horizon =
                KeepPast.horizon(ArchiveSettings.read(job.store()), job.store().id());
        past.read(horizon, into);
        return past.lost(horizon);
    }
}
