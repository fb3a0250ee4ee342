package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.upkeep.Pauses;
import org.scoutfs.archive.upkeep.Wants;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.cartridge.Transfer;
import org.scoutfs.tape.library.AbsentException;

/**
 * Copies the needed members of one cartridge to other cartridges. Members that cannot be read are left without a copy.
 * Not thread-safe.
 */
final class MemberCopier {
    /**
     * The limit for consecutive failures with no tar file confirmed in between. It is high enough to get past a bad
     * cartridge and try the next.
     */
    private static final int MAX_FAILURES = 6;

    /** The number of damaged members after which the cartridge is not read any further. */
    private static final int MAX_DAMAGED = 100_000;

    private static final int MAX_AWAITED = 100_000;

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long to wait for other copies without any progress. The slowest restores from cold storage take two days. */
    private static final long TIMEOUT_NANOS = TimeUnit.DAYS.toNanos(3);

    private final JobContext job;
    private final Label label;
    private final NeededMembers members;
    private final Predicate<String> destinations;
    private final MemorySegment buffer = Arena.ofAuto().allocate(ArchiveStore.PART_BYTES, VolumeFile.BLOCK);
    private final Set<Address> damaged = new HashSet<>();

    /**
     * The inode numbers of the files whose contents this pass over the members waits for. The next field has those that
     * the agent could not stage.
     */
    private final Set<Long> awaited = new HashSet<>();

    private final Set<Long> givenUp = new HashSet<>();

    /** The files that are staged only for this repack. */
    private final Set<Long> requested = new LinkedHashSet<>();

    private long confirmed;

    /** The files whose records have led to no sound copy, so that the kept states are asked. */
    private InodeSet sought = new InodeSet();

    private boolean newlySought;

    private long bytes;

    /** Reads a part into the start of a buffer, and verifies its checksum. */
    @FunctionalInterface
    interface Source {
        void read(Member.Part part, MemorySegment to) throws IOException;
    }

    /** Copies one member, if it can. */
    @FunctionalInterface
    private interface Step {
        /** @return whether to continue with the next member */
        boolean copy(TapePiece piece, CartridgeWriter writer) throws IOException;
    }

    @FunctionalInterface
    private interface Writing {
        void to(CartridgeWriter writer) throws IOException;
    }

    MemberCopier(JobContext job, Label label, NeededMembers members, Predicate<String> destinations) {
        this.job = job;
        this.label = label;
        this.members = members;
        this.destinations = destinations;
    }

    /** Returns the total size of the copied members that were confirmed. */
    long bytes() {
        return bytes;
    }

    /** Copies the members from the source cartridge, in tape order. Needs two drives. */
    void fromCartridge() throws IOException {
        try (CartridgeTurns source = job.turns(label)) {
            pass(source, (piece, writer) -> {
                if (!damaged.contains(piece.address())) {
                    // Loads the destination and the source together.
                    writer.cartridge();
                    IOException why = copy(piece, (part, to) -> source.reader().read(piece, part, to), writer);
                    if (why instanceof DamagedObjectException) {
                        damaged.add(piece.address());
                    } else if (why != null) {
                        throw why;
                    }
                }
                return damaged.size() < MAX_DAMAGED;
            });
        }
    }

    /**
     * Copies the remaining members from the volume and the other stores. Holds no drive while it waits, because recalls
     * may need the drive.
     */
    void fromElsewhere(Staging staging) throws FsException, IOException {
        sought = new InodeSet();
        try (Wants earlier = new Wants(ino -> sought.contains(ino), () -> {})) {
            fromElsewhere(staging, earlier);
        }
    }

    private void fromElsewhere(Staging staging, Wants earlier) throws FsException, IOException {
        HostClock clock = job.host().clock();
        long since = clock.nanoTime();

        Pauses pauses = new Pauses(clock, job::isStopped);
        while (true) {
            long before = confirmed;
            awaited.clear();
            pass(null, (piece, writer) -> {
                fromElsewhere(staging, earlier, piece, writer);
                return awaited.size() < MAX_AWAITED;
            });
            since = confirmed > before ? clock.nanoTime() : since;
            boolean lacksRoom = releaseCopied(staging);
            if (newlySought) {
                newlySought = false;
                // A state that cannot be read only means fewer sources.
                String _ = NamedCopies.readPast(job, earlier);
                continue;
            }
            if (awaited.isEmpty()) {
                return;
            }
            String files = Counted.of(awaited.size(), "file") + " from other tapes or cold storage";
            if (clock.nanoTime() - since >= TIMEOUT_NANOS) {
                throw new IOException(files + " did not arrive in time: see 'scoutfs status', and repeat the command");
            }
            job.progress(label.barcode() + ": waiting for " + (lacksRoom ? "room on the data device, to stage " : "")
                    + files);
            pauses.next();
        }
    }

    private void fromElsewhere(Staging staging, Wants earlier, TapePiece piece, CartridgeWriter writer)
            throws IOException {
        long ino = piece.member().file().inode();
        IOException why;
        try (OtherCopies others = new OtherCopies(staging, job.store(), piece.member(), earlier)) {
            why = copy(piece, others, writer);
        }
        newlySought |= why instanceof DamagedObjectException && sought.add(ino);
        if (why instanceof OnTapeException) {
            if (!givenUp.contains(ino) && !awaited.contains(ino)) {
                (request(staging, ino) ? awaited : givenUp).add(ino);
            }
        } else if (why instanceof ColdObjectException) {
            awaited.add(ino);
        } else if (why != null && !(why instanceof ObjectException)) {
            throw why;
        }
    }

    /**
     * Has the files released that are not awaited any more. Returns whether the data device is too full for stage
     * requests.
     */
    private boolean releaseCopied(Staging staging) throws FsException {
        staging.requestRelease(
                requested.stream().filter(ino -> !awaited.contains(ino)).toList());
        requested.retainAll(awaited);
        return staging.volume().space().usedPercent()
                >= staging.context().pressure().requestPercent();
    }

    private boolean request(Staging staging, long ino) throws IOException {
        try {
            if (staging.requestLoad(ino)) {
                requested.add(ino);
            }
            return true;
        } catch (DamagedObjectException | FsException e) {
            return false;
        }
    }

    /**
     * Writes the catalog with all its kept states to a destination cartridge.
     *
     * @return the tar files that were written
     */
    List<Address> writeCatalog() throws IOException {
        List<Address> written = new ArrayList<>();
        write(null, (to, tarFile) -> written.add(Address.of(to, tarFile.location(), 0)), writer -> {
            written.clear();
            new CatalogOnTape(job.store(), job.host()).writeAllStates(writer, job::isStopped);
        });
        if (written.isEmpty()) {
            throw new IOException("it has a copy of the catalog, and the warm place has none: let the agent write one");
        }
        return written;
    }

    /**
     * Adds a copy of a piece to a writer. The first part is read beforehand, so that most failures leave no void member
     * on tape.
     *
     * @return why the bytes could not be read, or null if the copy was added
     * @throws IOException if the writer fails
     */
    private @Nullable IOException copy(TapePiece piece, Source source, CartridgeWriter writer) throws IOException {
        Member member = piece.member();
        Iterator<Member.Part> parts = member.parts().iterator();
        // The writer asks for the stored parts in order.
        TapeContents contents = new TapeContents(_ -> {
            Member.Part part = parts.next();
            source.read(part, buffer);
            return buffer.asSlice(0, member.bytesOf(part));
        });
        try {
            if (parts.hasNext()) {
                contents.load(member.parts().getFirst().number());
            }
        } catch (IOException e) {
            return e;
        }
        Transfer transfer = Transfer.copyOf(member, piece.address(), contents);
        return writer.add(transfer) ? null : transfer.failure().orElseThrow();
    }

    /** Runs a step for each member that has no copy yet. */
    private void pass(@Nullable CartridgeTurns source, Step step) throws IOException {
        write(
                source,
                this::confirmed,
                writer -> members.forEach(
                        (piece, copy) -> !job.isStopped() && (copy != null || step.copy(piece, writer))));
    }

    /**
     * Runs some writing with a new writer and confirms it. Starts again after a failure of a drive or of a destination
     * cartridge.
     */
    private void write(@Nullable CartridgeTurns source, CartridgeWriter.Listener listener, Writing writing)
            throws IOException {
        for (int failures = 0; ; ) {
            long before = confirmed;
            try (source;
                    CartridgeWriter writer = new CartridgeWriter(
                                    job.store(), job.libraries(), job.host(), job::isStopped, listener)
                            .copyingTo(destinations, source)) {
                writing.to(writer);
                writer.confirm();
                job.throwIfStopped();
                return;
            } catch (NoCartridgeException | AbsentException | InterruptedIOException e) {
                throw e;
            } catch (IOException e) {
                failures = confirmed > before ? 1 : failures + 1;
                if (failures == MAX_FAILURES) {
                    throw e;
                }
                job.line(label.barcode() + ": copying failed, will try again: " + Reason.of(e));
            }
            job.pause(RETRY_NANOS);
        }
    }

    private void confirmed(Label to, TarFile tarFile) {
        for (Member member : tarFile.members()) {
            confirmed += member.isVoid() ? 0 : 1;
            bytes += member.storedBytes();
        }
        job.progress(label.barcode() + ": copied " + ByteSizes.humanSpaced(bytes) + ", now to " + to.barcode());
    }
}
