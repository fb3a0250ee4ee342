package org.scoutfs.archive.tape;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.OfflineContents;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.upkeep.Want;
import org.scoutfs.archive.upkeep.Wants;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;

/**
 * Reads the parts of one member without its cartridge: from the file if it is online, otherwise from the other stores,
 * using the records in the file or in the catalogs. Only the member's checksums decide whether the bytes are the right
 * ones. Not thread-safe.
 */
final class OtherCopies implements MemberCopier.Source, AutoCloseable {
    private static final String NO_COPY = "no other store has a sound copy";

    private final Staging staging;
    private final ArchiveStore store;
    private final Member member;
    private final long ino;
    private final Wants earlier;
    private @Nullable CopyReader elsewhere;
    private @Nullable CopyReader former;
    private @Nullable VolumeFile file;

    OtherCopies(Staging staging, ArchiveStore store, Member member, Wants earlier) {
        this.earlier = earlier;
        this.staging = staging;
        this.store = store;
        this.member = member;
        this.ino = member.file().inode();
    }

    /**
     * Reads one part from any source that has it.
     *
     * @throws OnTapeException if staging the file would provide the part
     * @throws ColdObjectException if a restore was ordered and must be waited for
     * @throws ObjectException if there is no sound copy
     */
    @Override
    public void read(Member.Part part, MemorySegment to) throws IOException {
        try {
            readPresent(part, to);
        } catch (DamagedObjectException e) {
            List<Copy> copies = new ArrayList<>();
            for (Want want : earlier.of(ino, member.file().dataVersion())) {
                for (ArchiveRecord held : staging.stores().holders(want.record())) {
                    Copy copy = new Copy(Objects.requireNonNull(staging.stores().store(held.store())), held.location());
                    if (held.store() != store.id()
                            && held.size() == member.file().sizeBytes()
                            && !copies.contains(copy)) {
                        copies.add(copy);
                    }
                }
            }
            if (copies.isEmpty()) {
                throw e;
            }
            try {
                former = former != null ? former : staging.stores().read(copies, CopyAccess.EARLIER);
                readFrom(former, part, to);
            } catch (UnloadedException ordered) {
                // Reports the copy as cold, so that it is waited for: staging the file would not fetch this copy of its
                // earlier contents.
                throw new ColdObjectException(ordered.name(), 0, 0);
            }
        }
    }

    private void readFrom(CopyReader source, Member.Part part, MemorySegment to) throws IOException {
        if (part.number() >= source.endPart()
                || source.readPart(part.number(), to).byteSize() < member.bytesOf(part)
                || !matches(part, to)) {
            throw new DamagedObjectException(NO_COPY);
        }
    }

    private void readPresent(Member.Part part, MemorySegment to) throws IOException {
        try {
            VolumeFile open = open();
            long from = part.number() * member.partBytes();
            long end = from + member.bytesOf(part);
            long size = open.state().size();
            boolean offline = size >= end
                    && !open.offline(from, Math.min(size, VolumeFile.wholeBlocks(end)))
                            .isEmpty();
            if (size < end || offline || !isOnline(open, part, to)) {
                readFromStores(open, part, offline, to);
            }
        } catch (FsException e) {
            if (!staging.volume().isAlive()) {
                throw new IOException("the volume has failed: " + Failures.reason(e), e);
            }
            throw new DamagedObjectException(Failures.reason(e));
        }
    }

    private VolumeFile open() throws FsException, IOException {
        if (file == null) {
            VolumeIndexes indexes = staging.volume().indexes();
            // Opens only regular files: in another history the inode number may belong to a FIFO, and opening that
            // would block.
            if (indexes.facts(List.of(ino), false, (_, _) -> {}).stream()
                    .noneMatch(facts -> VolumeFile.State.of(facts).regular())) {
                throw new DamagedObjectException("the file is gone");
            }
            file = staging.volume().open(ino, Volume.Access.READ_DEVICE);
        }
        return file;
    }

    private boolean isOnline(VolumeFile open, Member.Part part, MemorySegment to) throws FsException {
        try {
            return staging.onlineReads()
                            .readFully(ino, open, part.number() * member.partBytes(), to, member.bytesOf(part))
                    && matches(part, to);
        } catch (FsException e) {
            if (e.errno() != Errno.EIO) {
                throw e;
            }
            return false;
        }
    }

    private void readFromStores(VolumeFile open, Member.Part part, boolean offline, MemorySegment to)
            throws FsException, IOException {
        try {
            readFrom(elsewhere(open), part, to);
        } catch (UnloadedException e) {
            // An online part counts as having no copy: another tape store can only be read by staging, which does not
            // replace online blocks.
            throw offline ? e : new DamagedObjectException(NO_COPY);
        }
    }

    private CopyReader elsewhere(VolumeFile open) throws FsException, IOException {
        if (elsewhere == null) {
            SourceFile source = member.file();
            OfflineContents contents = new OfflineContents(
                    source.dataVersion(),
                    source.sizeBytes(),
                    new Timespec(source.mtime().seconds(), source.mtime().nanos()));
            elsewhere = staging.openElsewhere(ino, open, contents, store);
        }
        return elsewhere;
    }

    private boolean matches(Member.Part part, MemorySegment bytes) {
        return member.matches(part, bytes.asSlice(0, member.bytesOf(part)));
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
        if (elsewhere != null) {
            elsewhere.close();
        }
        if (former != null) {
            former.close();
        }
    }
}
