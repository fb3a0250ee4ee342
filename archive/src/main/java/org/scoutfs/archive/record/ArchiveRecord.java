package org.scoutfs.archive.record;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.HostClock;

/**
 * What an attribute of a file says ({@link ArchiveStore#recordName}): where which version of it is archived. One line
 * of {@code key=value} words; unknown ones are left out of account.
 *
 * @param store id of the store
 * @param place which object, and where it is
 * @param size of the file at that version
 * @param mtime of the file then
 * @param archivedSeconds time of day, since 1970
 */
public record ArchiveRecord(long store, Place place, long size, Timespec mtime, long archivedSeconds) {
    /** Of contents that were put into a store just now. */
    public ArchiveRecord(ArchiveStore store, Place place, VolumeFile.State state, HostClock clock) {
        this(store.id(), place, state.size(), state.mtime(), clock.wallTime().seconds());
    }

    public ObjectName object() {
        return place.name();
    }

    /** The record of one file in one store; null if it has none, or one that was copied from another file. */
    public static @Nullable ArchiveRecord of(long ino, VolumeFile file, ArchiveStore store) throws FsException {
        ArchiveRecord record = parse(file.record(store.recordName()));
        return record != null && record.isFor(ino, store.id()) ? record : null;
    }

    public String text() {
        Place.Part in = place.in();
        return String.format(
                Locale.ROOT,
                "v=1 store=%s object=%s size=%d mtime=%d.%09d archived=%d%s",
                HexFormat.of().toHexDigits(store),
                object(),
                size,
                mtime.seconds(),
                mtime.nanos(),
                archivedSeconds,
                in == null ? "" : " in=" + in);
    }

    /** Null if there is none, or not of a form that this version knows. */
    public static @Nullable ArchiveRecord parse(@Nullable String text) {
        if (text == null) {
            return null;
        }
        Map<String, String> words = new HashMap<>();
        for (String word : text.split(" ", -1)) {
            int at = word.indexOf('=');
            if (at > 0) {
                words.put(word.substring(0, at), word.substring(at + 1));
            }
        }
        try {
            ObjectName object = ObjectName.parse(words.getOrDefault("object", ""));
            if (object == null || !"1".equals(words.get("v"))) {
                return null;
            }
            String in = words.get("in");
            String[] mtime = words.getOrDefault("mtime", "").split("\\.", -1);
            return new ArchiveRecord(
                    HexFormat.fromHexDigitsToLong(words.getOrDefault("store", "")),
                    new Place(object, in == null ? null : Place.Part.parse(in)),
                    Long.parseLong(words.getOrDefault("size", "")),
                    new Timespec(Long.parseLong(mtime[0]), Integer.parseInt(mtime[1])),
                    Long.parseLong(words.getOrDefault("archived", "")));
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            return null;
        }
    }

    /** The same contents at another place. */
    public ArchiveRecord at(Place other) {
        return new ArchiveRecord(store, other, size, mtime, archivedSeconds);
    }

    /** Whether it was written for this inode and this store: attributes can be copied from file to file. */
    public boolean isFor(long ino, long storeId) {
        return object().ino() == ino && store == storeId;
    }

    /** Whether all that the file holds now is in the archive. */
    public boolean covers(VolumeFile.State state) {
        return object().version() == state.version() && size == state.size();
    }
}
