package org.scoutfs.archive.record;

import java.util.HexFormat;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.TextRange;
import org.scoutfs.format.Timespec;

/** Parses the text of an {@link ArchiveRecord} in one pass. Of several words with one key, the last counts. */
final class RecordWords {
    private static final TextRange MISSING = new TextRange("");

    private TextRange version = MISSING;
    private TextRange store = MISSING;
    private TextRange object = MISSING;
    private TextRange size = MISSING;
    private TextRange mtime = MISSING;
    private TextRange archived = MISSING;
    private TextRange in = MISSING;
    private TextRange sha256 = MISSING;
    private TextRange earlier = MISSING;

    private RecordWords(String text) {
        TextRange all = new TextRange(text);
        for (int at = 0; at < text.length(); ) {
            int space = text.indexOf(' ', at);
            int end = space < 0 ? text.length() : space;
            int equals = text.indexOf('=', at, end);
            if (equals >= 0) {
                set(text.substring(at, equals), all.slice(equals + 1, end));
            }
            at = end + 1;
        }
    }

    private void set(String key, TextRange value) {
        switch (key) {
            case "v" -> version = value;
            case "store" -> store = value;
            case "object" -> object = value;
            case "size" -> size = value;
            case "mtime" -> mtime = value;
            case "archived" -> archived = value;
            case "in" -> in = value;
            case "sha256" -> sha256 = value;
            case "earlier" -> earlier = value;
            default -> {
                // A later release may add keys.
            }
        }
    }

    /** Returns null if the text has an unknown form, or belongs to none of the given stores. */
    static @Nullable ArchiveRecord parse(String text, LongPredicate stores) {
        try {
            return new RecordWords(text).toRecord(stores);
        } catch (IllegalArgumentException | ArithmeticException e) {
            return null;
        }
    }

    private @Nullable ArchiveRecord toRecord(LongPredicate stores) {
        long id = HexFormat.fromHexDigitsToLong(store.toString());
        ObjectName name = stores.test(id) && version.toString().equals("1") ? ObjectName.of(object) : null;
        if (name == null) {
            return null;
        }
        TextRange seconds = mtime.before('.');
        return new ArchiveRecord(
                id,
                new CopyLocation(name, CopyLocation.Part.of(in)),
                size.toLong(),
                new Timespec(
                        seconds.toLong(),
                        Math.toIntExact(mtime.after(seconds).before('.').toLong())),
                archived.toLong(),
                sha256.toString(),
                earlier.toString());
    }
}
