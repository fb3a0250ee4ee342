package org.scoutfs.archive.tape;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Limits;

/**
 * Where the drives of a tape store are, and how the store writes.
 *
 * @param host the name of the host that has the drives
 * @param library the id of the library, as returned by {@code Library.find}
 * @param limits the sizes for writing; a batch begins when the waiting files add up to {@code batchBytes}
 * @param waitSeconds a batch also begins when a file has waited this long
 * @param blockBytes the block size for newly labelled cartridges
 * @param drained the serial numbers of the drives that must not be used
 */
public record TapeSettings(
        String host, String library, Limits limits, long waitSeconds, int blockBytes, Set<String> drained)
        implements NewStore.DriveSettings {
    public static final long DEFAULT_WAIT_SECONDS = 1800;

    public static final String NAME = "tape/settings";

    public TapeSettings {
        drained = Collections.unmodifiableSet(new TreeSet<>(drained));
    }

    /** Creates settings with the default sizes and times. */
    public TapeSettings(String host, String library) {
        this(host, library, Limits.DEFAULT, DEFAULT_WAIT_SECONDS, Label.DEFAULT_BLOCK_BYTES, Set.of());
    }

    public TapeSettings at(String otherHost, String otherLibrary) {
        return new TapeSettings(otherHost, otherLibrary, limits, waitSeconds, blockBytes, drained);
    }

    public TapeSettings withBatches(long bytes, long seconds) {
        Limits next =
                new Limits(limits.partBytes(), limits.pieceBytes(), limits.archiveBytes(), bytes, limits.ringBlocks());
        return new TapeSettings(host, library, next, seconds, blockBytes, drained);
    }

    public TapeSettings withDrained(Set<String> serials) {
        return new TapeSettings(host, library, limits, waitSeconds, blockBytes, serials);
    }

    public static TapeSettings read(ObjectStorage storage) throws IOException {
        try {
            return decode(storage.get(NAME));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            throw new IOException(
                    Storages.where(storage.location(), NAME)
                            + " is missing or damaged: run 'scoutfs archive store set NAME --tape DEVICE' on the host"
                            + " that has the drives",
                    e);
        }
    }

    /**
     * Decodes stored settings.
     *
     * @throws IllegalArgumentException if they are damaged
     */
    public static TapeSettings decode(byte[] object) {
        Fields fields = Fields.decode(object);
        return new TapeSettings(
                fields.text("host"),
                fields.text("library"),
                new Limits(
                        Limits.DEFAULT.partBytes(),
                        fields.number("piece_bytes"),
                        fields.number("archive_bytes"),
                        fields.number("batch_bytes"),
                        (int) fields.number("ring_blocks")),
                fields.number("wait_seconds"),
                (int) fields.number("block_bytes"),
                Arrays.stream(fields.text("drained").split(",", -1))
                        .filter(serial -> !serial.isEmpty())
                        .collect(Collectors.toSet()));
    }

    @Override
    public void write(ObjectStorage storage) throws IOException {
        storage.put(
                NAME,
                new Fields()
                        .with("host", host)
                        .with("library", library)
                        .with("piece_bytes", limits.pieceBytes())
                        .with("archive_bytes", limits.archiveBytes())
                        .with("batch_bytes", limits.batchBytes())
                        .with("ring_blocks", limits.ringBlocks())
                        .with("wait_seconds", waitSeconds)
                        .with("block_bytes", blockBytes)
                        .with("drained", String.join(",", drained))
                        .encode());
    }
}
