package org.scoutfs.archive.store;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Timespec;

/** Parses the text of an {@link ArchiveRecord}. Of several words with one key, the last counts. */
final class RecordWords {
    private final Map<String, String> values = new HashMap<>();

    private RecordWords(String text) {
        for (String word : text.split(" ", -1)) {
            int equals = word.indexOf('=');
            if (equals >= 0) {
                values.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
    }

    /** Returns null if the text has an unknown form. */
    static @Nullable ArchiveRecord parse(String text) {
        try {
            return new RecordWords(text).toRecord();
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private String value(String key) {
        return values.getOrDefault(key, "");
    }

    private @Nullable ArchiveRecord toRecord() {
        long id = HexFormat.fromHexDigitsToLong(value("store"));
        ObjectName name = value("v").equals("1") ? ObjectName.parse(value("object")) : null;
        String[] mtime = value("mtime").split("\\.", -1);
        if (name == null || mtime.length < 2) {
            return null;
        }
        return new ArchiveRecord(
                id,
                new CopyLocation(name, CopyLocation.Part.parse(value("in"))),
                Long.parseLong(value("size")),
                new Timespec(Long.parseLong(mtime[0]), Integer.parseInt(mtime[1])),
                Long.parseLong(value("archived")),
                value("sha256"),
                value("earlier"));
    }
}
