package org.scoutfs.archive.record;

import java.util.HexFormat;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.format.Timespec;

/** Parses the text of an {@link ArchiveRecord} in one pass. Of several words with one key, the last counts. */
final class RecordWords {
    private String version = "";
    private String store = "";
    private String object = "";
    private String size = "";
    private String mtime = "";
    private String archived = "";
    private String in = "";
    private String sha256 = "";
    private String earlier = "";

    private RecordWords(String text) {
        for (int from = 0; from < text.length(); ) {
            int blank = text.indexOf(' ', from);
            int end = blank < 0 ? text.length() : blank;
            int equals = text.indexOf('=', from, end);
            if (equals >= 0) {
                set(text.substring(from, equals), text.substring(equals + 1, end));
            }
            from = end + 1;
        }
    }

    private void set(String key, String value) {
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
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            return null;
        }
    }

    private @Nullable ArchiveRecord toRecord(LongPredicate stores) {
        long id = HexFormat.fromHexDigitsToLong(store);
        ObjectName name = stores.test(id) && version.equals("1") ? ObjectName.parse(object) : null;
        if (name == null) {
            return null;
        }
        String[] time = mtime.split("\\.", -1);
        return new ArchiveRecord(
                id,
                new CopyLocation(name, in.isEmpty() ? null : CopyLocation.Part.parse(in)),
                Long.parseLong(size),
                new Timespec(Long.parseLong(time[0]), Integer.parseInt(time[1])),
                Long.parseLong(archived),
                sha256,
                earlier);
    }
}
