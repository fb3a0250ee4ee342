package org.scoutfs.archive.upkeep;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * The list of what a prune has found spare in a store: the object {@code upkeep/condemned}. Each line has a name and
 * the Unix time since which it is spare. Each prune writes the list anew, so what was needed in between begins again.
 * Not thread-safe.
 *
 * <p>A mark of the volume has the list's checksum and the volume's history. A list that does not match the mark counts
 * as empty. So one that is damaged, outdated, or from before the volume went back only delays the deletions.
 */
final class Condemned implements AutoCloseable {
    /** How long something stays condemned before it is deleted. */
    static final long WAIT_SECONDS = TimeUnit.DAYS.toSeconds(3);

    static final String NAME = "upkeep/condemned";

    private static final int BUFFER_BYTES = 1 << 20;

    private final Volume volume;
    private final ObjectStorage storage;
    private final String markName;
    private final HistoryId history;
    private final long now;
    private final SortedLines before = new SortedLines(Wants.MEMORY_BYTES);
    private final SortedLines after = new SortedLines(Wants.MEMORY_BYTES);
    private long bytes;
    private boolean existed;
    private boolean isValid;
    private PruneState.Condemned amounts = PruneState.Condemned.NOTHING;

    Condemned(Volume volume, ArchiveStore store, HistoryId history, long now) {
        this.volume = volume;
        this.storage = store.storage();
        this.markName = CatalogKeeper.ROOT_MARKS + "condemned." + HexFormat.of().toHexDigits(store.id());
        this.history = history;
        this.now = now;
    }

    /** Reads the list of the last prune. */
    void read() throws FsException, IOException {
        ObjectStorage.Info list = storage.info(NAME);
        existed = list != null;
        MessageDigest digest = Digests.sha256();
        String rest = "";
        try {
            for (long at = 0; list != null && at < list.bytes(); at += BUFFER_BYTES) {
                ByteBuffer part = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, list.bytes() - at));
                storage.read(NAME, at, part);
                digest.update(part.array());
                List<String> lines = List.of((rest + new String(part.array(), US_ASCII)).split("\n", -1));
                for (String line : lines.subList(0, lines.size() - 1)) {
                    before.add(line);
                }
                rest = lines.getLast();
            }
        } catch (ObjectException | EOFException | NoSuchFileException e) {
            // The checksum of the part that was read does not match.
        }
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            isValid = mark(digest).equals(root.record(markName));
        }
    }

    private String mark(MessageDigest digest) {
        return history + " " + HexFormat.of().formatHex(digest.digest());
    }

    private long since(String name) throws IOException {
        List<String> lines = isValid ? before.startingWith(name + " ") : List.of();
        // A time in the future was that of a wrong clock.
        return lines.isEmpty()
                ? now
                : Math.min(now, Long.parseLong(lines.getFirst().substring(name.length() + 1)));
    }

    /** Returns whether something has been spare for long enough. */
    boolean isDue(String name) throws IOException {
        return now - since(name) >= WAIT_SECONDS;
    }

    /** Puts something on the new list. If it was due, it could not be deleted, and its wait begins again. */
    void add(String name, long states, long copies, long freedBytes) throws IOException {
        long since = isDue(name) ? now : since(name);
        String line = name + " " + since;
        after.add(line);
        bytes += line.length() + 1;
        amounts = amounts.plus(new PruneState.Condemned(states, copies, freedBytes, since + WAIT_SECONDS));
    }

    PruneState.Condemned amounts() {
        return amounts;
    }

    /** Replaces the list. The former one no longer counts, even if this fails. */
    void write() throws FsException, IOException {
        volume.setRootMark(markName, null);
        if (bytes == 0) {
            storage.delete(existed ? List.of(NAME) : List.of());
            return;
        }
        MessageDigest digest = Digests.sha256();
        try (ObjectStorage.Upload upload = storage.create(NAME, bytes)) {
            StringBuilder text = new StringBuilder();
            SortedLines.Cursor lines = after.cursor();
            for (String line = lines.next(); line != null; line = lines.next()) {
                text.append(line).append('\n');
                if (text.length() >= BUFFER_BYTES || lines.peek() == null) {
                    byte[] part = text.toString().getBytes(US_ASCII);
                    digest.update(part);
                    upload.write(ByteBuffer.wrap(part));
                    text.setLength(0);
                }
            }
            upload.finish();
        }
        volume.setRootMark(markName, mark(digest));
    }

    @Override
    public void close() throws IOException {
        try (before) {
            after.close();
        }
    }
}
