package org.scoutfs.archive.tape.jobs;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.scoutfs.archive.inventory.Inventory;
import org.scoutfs.archive.inventory.Need;
import org.scoutfs.archive.inventory.NeedReader;
import org.scoutfs.archive.inventory.Resolver;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.tape.layout.TapeObject;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.Address;

/**
 * Counts copies in the {@link Inventory} of a tape store by their origins. The indexes cannot tell what a cartridge is
 * needed for if they were never read, or were removed when it was retired.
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
        boolean counts(Named copy) throws IOException;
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
        try (Inventory inventory = new Inventory(Inventory.BY_LOCATION)) {
            read(job, origins, inventory);
            Inventory.Cursor cursor = inventory.cursor();
            long count = 0;
            for (Need need = cursor.next(); need != null; need = cursor.next()) {
                job.throwIfStopped();
                Address origin = Objects.requireNonNull(TapeObject.origin(need.location()));
                count += filter.counts(new Named(origin, need.record(), need.byFile())) ? 1 : 0;
            }
            return count;
        } catch (FsException e) {
            throw new IOException("it is not known which files need it: " + Failures.reason(e), e);
        }
    }

    private static void read(JobContext job, Predicate<Address> origins, Inventory into)
            throws FsException, IOException {
        NeedReader reader = new NeedReader(new Resolver(job.store()), job.host().clock(), need -> {
            job.throwIfStopped();
            Address origin = need.resolved() ? TapeObject.origin(need.location()) : null;
            if (origin != null && origins.test(origin)) {
                into.add(need);
            }
        });
        Staging staging = job.staging();
        if (staging != null) {
            reader.readFiles(staging.context());
        }
        List<String> gaps = reader.readStates();
        job.store().checkPresent();
        if (!gaps.isEmpty()) {
            throw new IOException("it is not known which files need it, because the catalog is damaged: "
                    + gaps.getFirst() + "; see 'scoutfs archive verify'");
        }
    }
}
