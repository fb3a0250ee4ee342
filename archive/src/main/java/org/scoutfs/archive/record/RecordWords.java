package org.scoutfs.archive.record;

import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.TextRange;
import org.scoutfs.format.Timespec;

/** Parses the text of an {@link ArchiveRecord} in one pass. Of several words with one key, the last counts. */
final class RecordWords {
    private static final TextRange MISSING = new TextRange("");
    private static final long VERSION = word("v");
    private static final long STORE = word("store");
    private static final long OBJECT = word("object");
    private static final long SIZE = word("size");
    private static final long MTIME = word("mtime");
    private static final long ARCHIVED = word("archived");
    private static final long IN = word("in");
    private static final long SHA256 = word("sha256");
    private static final long EARLIER = word("earlier");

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
        for (int at = 0; at < all.length(); ) {
            TextRange word = all.slice(at, all.indexOf(' ', at));
            TextRange key = word.before('=');
            if (key.length() < word.length()) {
                set(key.toWord(), word.after(key));
            }
            at += word.length() + 1;
        }
    }

    private static long word(String text) {
        return new TextRange(text).toWord();
    }

    /** Unknown keys are ignored, because a later release may add some. */
    private void set(long key, TextRange value) {
        if (key == VERSION) {
            version = value;
        } else if (key == STORE) {
            store = value;
        } else if (key == OBJECT) {
            object = value;
        } else if (key == SIZE) {
            size = value;
        } else if (key == MTIME) {
            mtime = value;
        } else if (key == ARCHIVED) {
            archived = value;
        } else if (key == IN) {
            in = value;
        } else if (key == SHA256) {
            sha256 = value;
        } else if (key == EARLIER) {
            earlier = value;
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
        long id = store.hexToLong();
        ObjectName name = stores.test(id) && version.toWord() == '1' ? ObjectName.of(object) : null;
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
