package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.common.PastedText;

/**
 * What the file {@code store} says, one line. A version that is not known is refused, also by an agent that runs
 * already: it looks again before anything counts as damaged.
 *
 * @param version what objects it may have
 * @param id random, of the store: records in files name it
 * @param fsid the volume whose files are in it
 * @param readers other volumes that may bring files back from it, the latest ones last
 */
record StoreMark(int version, long id, long fsid, List<Long> readers) {
    /** Objects with all their contents. */
    static final int FULL = 1;
    /** Also objects without their holes. */
    static final int SPARSE = 2;
    /** Small files share objects, and the records of files say where. */
    static final int PACKED = 3;

    /** Of drills, mostly forgotten ones. */
    static final int MOST_READERS = 16;

    private static final String NAME = "store";

    private static final Pattern LINE = Pattern.compile(
            "scoutfs-archive (\\d{1,9}) (?:id=([0-9a-f]{16}) fsid=([0-9a-f]{16}))?(?: readers=([0-9a-f,]+))?.*",
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    StoreMark(int version, long id, long fsid) {
        this(version, id, fsid, List.of());
    }

    StoreMark {
        readers = List.copyOf(readers);
    }

    /** Earlier releases read over what they do not know. */
    String text() {
        HexFormat hex = HexFormat.of();
        return "scoutfs-archive " + version + " id=" + hex.toHexDigits(id) + " fsid=" + hex.toHexDigits(fsid)
                + (readers.isEmpty()
                        ? ""
                        : readers.stream().map(hex::toHexDigits).collect(Collectors.joining(",", " readers=", "")))
                + "\n";
    }

    StoreMark withVersion(int other) {
        return new StoreMark(other, id, fsid, readers);
    }

    StoreMark withReader(long reader) {
        List<Long> all = new ArrayList<>(readers);
        all.remove(reader);
        all.add(reader);
        return new StoreMark(version, id, fsid, all.subList(Math.max(0, all.size() - MOST_READERS), all.size()));
    }

    static StoreMark read(ObjectStorage storage) throws IOException {
        String text;
        try {
            text = PastedText.strip(PastedText.decode(storage.get(NAME)));
        } catch (NoSuchFileException e) {
            throw new IOException(
                    storage.location()
                            + " is no archive store, or the store is not mounted there: it has no file 'store'"
                            + " (`scoutfs archive init' makes a new one)",
                    e);
        } catch (AccessDeniedException e) {
            throw StoreAccess.refused(storage.location(), e);
        }
        Matcher m = LINE.matcher(text);
        boolean known = m.matches() && Integer.parseInt(m.group(1)) <= PACKED;
        if (!known || m.group(2) == null) {
            throw new IOException(storage.location() + "/" + NAME
                    + " is not the mark of a store that this version knows"
                    + (m.matches() && !known ? ": it is of version " + m.group(1) + ", use a newer scoutfs" : ""));
        }
        return new StoreMark(
                Integer.parseInt(m.group(1)),
                Long.parseUnsignedLong(m.group(2), 16),
                Long.parseUnsignedLong(m.group(3), 16),
                m.group(4) == null
                        ? List.of()
                        : Arrays.stream(m.group(4).split(",", -1))
                                .filter(word -> word.length() == 16)
                                .map(HexFormat::fromHexDigitsToLong)
                                .toList());
    }
}
