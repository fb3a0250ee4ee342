package org.scoutfs.archive.tape;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Copier;
import org.scoutfs.archive.copy.FileResults;
import org.scoutfs.archive.copy.Result;
import org.scoutfs.archive.copy.Result.Outcome;
import org.scoutfs.archive.copy.StoreWriter.Done;
import org.scoutfs.archive.copy.StoreWriter.Item;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;
import org.scoutfs.host.WallTime;
import org.scoutfs.libc.NameText;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.BytePath;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.cartridge.Transfer;

/**
 * Writes the files of a {@link TapeQueue}, grouped by directory, for as long as enough of them wait. A file gets its
 * result when the drive has confirmed its last piece; files without a result go back into the queue. Not thread-safe.
 */
final class TapeBatch implements AutoCloseable {
    /**
     * The number of files that are sorted by directory in one round. The drive's buffer lasts while that many names are
     * read.
     */
    private static final int ROUND_FILES = 20_000;

    private final Volume volume;
    private final ArchiveStore store;
    private final Staging staging;
    private final FileResults files;
    private final TapeQueue queue;
    private final ExecutorService threads;
    private final TapeCatalog.Keeper catalog;
    private final BooleanSupplier stop;
    private final Map<Long, Pieces> begun;
    private final Arena arena = Arena.ofConfined();
    private final MemorySegment buffer = arena.allocate(ArchiveStore.PART_BYTES, VolumeFile.BLOCK);

    /** The files that were taken from the queue and have no result yet. */
    private final Map<Long, Item> taken = new LinkedHashMap<>();

    /** The state of each written file at the time when it was read. */
    private final Map<Long, VolumeFile.State> written = new HashMap<>();

    /** The confirmed pieces of a file that is not completely written. They are kept when a batch fails. */
    record Pieces(Address origin, List<Member> members) {}

    /**
     * A queued file with its name.
     *
     * @param directory the path of its directory; null if it is not known
     */
    private record Named(Item item, @Nullable String directory, String name, FileStat stat) {
        boolean isSmall() {
            return stat.size() <= PackWriter.FILE_BYTES;
        }
    }

    TapeBatch(
            ArchiveStore store,
            Staging staging,
            FileResults files,
            TapeQueue queue,
            ExecutorService threads,
            TapeCatalog.Keeper catalog,
            Map<Long, Pieces> begun,
            BooleanSupplier stop) {
        this.volume = staging.volume();
        this.store = store;
        this.staging = staging;
        this.files = files;
        this.queue = queue;
        this.threads = threads;
        this.catalog = catalog;
        this.begun = begun;
        this.stop = stop;
    }

    /**
     * Takes the oldest files from the queue and adds them to the writer.
     *
     * @param drives the number of drives that may share the queue
     */
    void writeRound(CartridgeWriter writer, int drives) throws FsException, IOException {
        List<Item> items = queue.take(ROUND_FILES, drives);
        items.forEach(item -> taken.put(item.ino(), item));
        List<Named> round = sortByPath(items);
        List<Long> small = round.stream()
                .filter(Named::isSmall)
                .map(file -> file.item.ino())
                .toList();
        try (SmallReads reads = new SmallReads(volume, store.recordName(), threads, small)) {
            for (Named file : round) {
                if (stop.getAsBoolean()) {
                    return;
                }
                SmallFile read = file.isSmall() ? reads.next() : null;
                Result result = read == null
                        ? files.withFile(file.item.ino(), Volume.Access.READ_DEVICE, open -> write(writer, file, open))
                        : write(writer, file, read);
                if (result.outcome() != Outcome.IN_FLIGHT && result.outcome() != Outcome.STOPPED) {
                    end(new Done(file.item.ino(), result));
                }
            }
        }
    }

    private List<Named> sortByPath(List<Item> items) throws FsException {
        VolumeIndexes indexes = volume.indexes();
        FilePaths paths = new FilePaths();
        Map<Long, FileFacts> facts = new HashMap<>();
        List<FileFacts> found = indexes.facts(items.stream().map(Item::ino).toList(), true, (_, _) -> {});
        paths.read(indexes, found);
        found.forEach(file -> facts.put(file.ino(), file));
        List<Named> named = new ArrayList<>();
        for (Item item : items) {
            FileFacts file = facts.get(item.ino());
            if (file == null || file.links().isEmpty()) {
                named.add(new Named(item, null, "", file == null ? FileStat.NONE : file.stat()));
            } else {
                FileFacts.Link link = file.links().getFirst();
                named.add(new Named(item, paths.directory(link.directory()), link.name(), file.stat()));
            }
        }
        named.sort(Comparator.comparing((Named file) -> Objects.requireNonNullElse(file.directory, ""))
                .thenComparing(Named::name));
        return named;
    }

    private Result write(CartridgeWriter writer, Named file, SmallFile small) throws FsException, IOException {
        if (file.item.avoidsDevice()) {
            return files.withFile(file.item.ino(), Volume.Access.READ, open -> write(writer, file, open));
        }
        VolumeFile.State state = VolumeFile.State.of(small);
        return hasChanged(file, state)
                ? files.interrupted()
                : add(writer, file, state, TapeContents.of(small.contents()));
    }

    private static boolean hasChanged(Named file, VolumeFile.State state) {
        return state.size() == 0
                || file.item.unchanged() && state.version() != file.item.state().version();
    }

    private Result write(CartridgeWriter writer, Named file, VolumeFile open) throws FsException, IOException {
        long ino = file.item.ino();
        VolumeFile.State state = open.state();
        if (hasChanged(file, state)) {
            return files.interrupted();
        }
        if (!FileResults.isOffline(open, state) && !file.item.avoidsDevice()) {
            return add(
                    writer, file, state, TapeContents.of(staging.onlineReads(), open, state, file.item, buffer, stop));
        }
        CopyReader source;
        try {
            source = files.openElsewhere(ino, open, state);
        } catch (IOException e) {
            return files.unavailable(ino, e);
        }
        try (source) {
            return add(writer, file, state, TapeContents.of(source, buffer, stop));
        }
    }

    /**
     * Adds one file to the writer.
     *
     * @return {@link Outcome#IN_FLIGHT} if the file was added and now waits for its confirmation
     */
    private Result add(CartridgeWriter writer, Named file, VolumeFile.State state, TapeContents contents)
            throws FsException, IOException {
        long ino = file.item.ino();
        catalog.beforeFile(writer, stop);
        if (begun.containsKey(ino)) {
            // Loads a cartridge first. Resuming rereads all that is already on tape, which would be wasted if there is
            // no cartridge or drive.
            writer.cartridge();
        }
        Transfer transfer = transfer(describe(file, state), contents);
        written.put(ino, state);
        if (writer.add(transfer)) {
            return Result.of(Outcome.IN_FLIGHT);
        }
        written.remove(ino);
        begun.remove(ino);
        IOException why = transfer.failure().orElseThrow();
        if (why.getCause() instanceof FsException cause) {
            throw cause;
        }
        if (stop.getAsBoolean()) {
            return Result.of(Outcome.STOPPED);
        }
        return why instanceof TapeContents.ChangedException ? files.interrupted() : files.unavailable(ino, why);
    }

    private static SourceFile describe(Named file, VolumeFile.State state) {
        FileStat stat = file.stat;
        return new SourceFile(
                SourceFile.Kind.USER,
                BytePath.of(NameText.encode(file.directory == null ? "" : file.directory + file.name)),
                file.item.ino(),
                state.version(),
                state.size(),
                stat.uid(),
                stat.gid(),
                stat.mode() & 07777,
                new WallTime(state.mtime().seconds(), state.mtime().nanos()),
                new WallTime(stat.atime().seconds(), stat.atime().nanos()));
    }

    /**
     * Returns a transfer that resumes after the file's confirmed pieces, if possible. Otherwise a file that is larger
     * than what gets written between two failures would never finish.
     */
    private Transfer transfer(SourceFile file, TapeContents contents) {
        Pieces before = begun.get(file.inode());
        SourceFile then = before == null ? null : before.members.getFirst().file();
        if (before != null
                && then != null
                && then.dataVersion() == file.dataVersion()
                && then.sizeBytes() == file.sizeBytes()) {
            try {
                return Transfer.resume(contents, before.members, before.origin);
            } catch (IOException e) {
                // Resuming has failed, so the file is written again from its start.
            }
        }
        begun.remove(file.inode());
        return new Transfer(file, contents);
    }

    /**
     * Gives a result to each file whose last piece is in a confirmed tar file. Implements
     * {@link CartridgeWriter.Listener}.
     */
    void confirmed(Label label, TarFile tarFile) {
        for (Member member : tarFile.members()) {
            long ino = member.file().inode();
            VolumeFile.State state = written.get(ino);
            if (state == null || member.isVoid() || member.file().kind() != SourceFile.Kind.USER) {
                continue;
            }
            Pieces pieces = member.piece() == 0
                    ? new Pieces(Address.of(label, tarFile.location(), member.offset()), new ArrayList<>())
                    : Objects.requireNonNull(begun.get(ino), "pieces are confirmed in order");
            pieces.members.add(member);
            if (member.isLastPiece()) {
                Copier.Copied copy = new Copier.Copied(
                        new TapeObject(pieces.members).location(pieces.origin),
                        Objects.requireNonNullElse(member.sha256(), ""));
                end(new Done(ino, Result.written(ino, state, copy)));
            } else {
                begun.put(ino, pieces);
            }
        }
    }

    private void end(Done file) {
        taken.remove(file.ino());
        written.remove(file.ino());
        begun.remove(file.ino());
        queue.done(file);
    }

    @Override
    public void close() {
        queue.putBack(List.copyOf(taken.values()));
        arena.close();
    }
}
