package org.scoutfs.archive.record;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;

/**
 * What an attribute of a file says ({@link ArchiveStore#recordName}): where which version of it is archived. One line
 * of {@code key=value} words; unknown ones are left out of account.
 *
 * @param store id of the store
 * @param place which object, and where it is
 * @param size of the file at that version
 * @param mtime of the file then
 * @param archivedSeconds time of day, since 1970
 * @param sha256 of the contents, as sha256sum prints it; empty if it is not known
 * @param earlierSum the {@link GivenSum} of the file if that is of an earlier version; else empty
 */
public record ArchiveRecord(
        long store,
        CopyLocation place,
        long size,
        Timespec mtime,
        long archivedSeconds,
        String sha256,
        String earlierSum) {
    private static final String INTERIM = ".interim";
    private static final Pattern RECORD_NAME =
            Pattern.compile(Pattern.quote(ArchiveStore.RECORD) + "(\\.\\p{XDigit}{16})?");

    /** Without a sum. */
    public ArchiveRecord(long store, CopyLocation place, long size, Timespec mtime, long archivedSeconds) {
        this(store, place, size, mtime, archivedSeconds, "", "");
    }

    /** Of contents that were put into a store just now. */
    public ArchiveRecord(ArchiveStore store, CopyLocation place, VolumeFile.State state, HostClock clock) {
        this(store.id(), place, state.size(), state.mtime(), clock.wallTime().seconds());
    }

    /**
     * The attribute with an <i>interim copy</i>: contents that were read from a file that has changed since, perhaps
     * even meanwhile. Only a restore uses it, and only if it is of a later version than the record.
     */
    public static String interimName(ArchiveStore store) {
        return store.recordName() + INTERIM;
    }

    /** The interim copy of a file in one store; null if it has none, or if its record has superseded it. */
    public static @Nullable ArchiveRecord interim(long ino, VolumeFile file, ArchiveStore store) throws FsException {
        return later(own(file.record(interimName(store)), ino, store), of(ino, file, store));
    }

    /** As {@link #of(long, VolumeFile, ArchiveStore)}, in the catalog. */
    public static @Nullable ArchiveRecord of(long ino, CatalogInode inode, ArchiveStore store) {
        return own(attribute(inode, store.recordName()), ino, store);
    }

    /** As {@link #interim(long, VolumeFile, ArchiveStore)}, in the catalog. */
    public static @Nullable ArchiveRecord interim(long ino, CatalogInode inode, ArchiveStore store) {
        return later(own(attribute(inode, interimName(store)), ino, store), of(ino, inode, store));
    }

    private static @Nullable ArchiveRecord later(@Nullable ArchiveRecord one, @Nullable ArchiveRecord than) {
        return one != null && (than == null || Long.compareUnsigned(one.version(), than.version()) > 0) ? one : null;
    }

    private static @Nullable String attribute(CatalogInode inode, String name) {
        byte[] wanted = NameText.encode(name);
        for (CatalogInode.Xattr xattr : inode.xattrs()) {
            if (Arrays.equals(xattr.name(), wanted)) {
                return NameText.decode(xattr.value());
            }
        }
        return null;
    }

    /** Null if the text is no record, or is that of another file or store. */
    public static @Nullable ArchiveRecord own(@Nullable String text, long ino, ArchiveStore store) {
        ArchiveRecord record = parse(text);
        return record != null && record.isFor(ino, store.id()) ? record : null;
    }

    /**
     * Gives a file this record unless its version is no longer the one given. Where the mount compares and sets with
     * one call, an agent that was suspended cannot put it over the later record of another agent.
     *
     * @return whether it was set
     */
    public boolean setIn(Volume volume, VolumeFile file, ArchiveStore in, long fileVersion) throws FsException {
        long ino = object().ino();
        FileRequest.Item item = new FileRequest.Item(ino, fileVersion, NameText.encode(text()));
        if (volume.setRecords(in.recordName(), List.of(item)).contains(ino)) {
            return true;
        }
        if (file.state().version() != fileVersion) {
            return false;
        }
        file.setRecord(in.recordName(), text());
        return true;
    }

    /** The version of the file that was archived. */
    public long version() {
        return object().version();
    }

    public ObjectName object() {
        return place.name();
    }

    /** The record of one file in one store; null if it has none, or one that was copied from another file. */
    public static @Nullable ArchiveRecord of(long ino, VolumeFile file, ArchiveStore store) throws FsException {
        return own(file.record(store.recordName()), ino, store);
    }

    /** As the other, from facts. */
    public static @Nullable ArchiveRecord of(FileFacts file, ArchiveStore store) {
        return own(file.attribute(store.recordName()), file.ino(), store);
    }

    /** Returns the name of the attribute with the record of a store from version 3 on. */
    public static String name(long store) {
        return ArchiveStore.RECORD + "." + HexFormat.of().toHexDigits(store);
    }

    /** Returns the records of a file in any stores, of any versions, ordered by store. */
    public static List<ArchiveRecord> all(FileFacts file) {
        List<ArchiveRecord> records = new ArrayList<>();
        file.attributes().forEach((name, value) -> {
            ArchiveRecord record = name.startsWith(ArchiveStore.RECORD)
                            && RECORD_NAME.matcher(name).matches()
                    ? parse(value)
                    : null;
            if (record != null && record.object().ino() == file.ino()) {
                records.add(record);
            }
        });
        records.sort(Comparator.comparingLong(ArchiveRecord::store));
        return records;
    }

    /** Returns the records and interim copies of an inode in any stores; the value says which are interim. */
    public static Map<ArchiveRecord, Boolean> all(long ino, CatalogInode inode) {
        Map<ArchiveRecord, Boolean> records = new LinkedHashMap<>();
        for (CatalogInode.Xattr xattr : inode.xattrs()) {
            String name = NameText.decode(xattr.name());
            boolean interim = name.endsWith(INTERIM);
            String plain = interim ? name.substring(0, name.length() - INTERIM.length()) : name;
            ArchiveRecord record = RECORD_NAME.matcher(plain).matches() ? parse(NameText.decode(xattr.value())) : null;
            if (record != null && record.object().ino() == ino) {
                records.merge(record, interim, Boolean::logicalAnd);
            }
        }
        return records;
    }

    /** Returns the records that cover what a file holds now. Which of them count is for {@code FileStatus} to say. */
    public static List<ArchiveRecord> copies(FileFacts file) {
        VolumeFile.State state = VolumeFile.State.of(file);
        return all(file).stream().filter(record -> record.covers(state)).toList();
    }

    public String text() {
        CopyLocation.Part in = place.in();
        return String.format(
                Locale.ROOT,
                "v=1 store=%s object=%s size=%d mtime=%d.%09d archived=%d%s%s%s",
                HexFormat.of().toHexDigits(store),
                object(),
                size,
                mtime.seconds(),
                mtime.nanos(),
                archivedSeconds,
                in == null ? "" : " in=" + in,
                sha256.isEmpty() ? "" : " sha256=" + sha256,
                earlierSum.isEmpty() ? "" : " earlier=" + earlierSum);
    }

    /** Null if there is none, or not of a form that this version knows. */
    public static @Nullable ArchiveRecord parse(@Nullable String text) {
        return text == null ? null : ParsedRecords.get(text, ArchiveRecord::parseWords);
    }

    private static @Nullable ArchiveRecord parseWords(String text) {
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
                    new CopyLocation(object, in == null ? null : CopyLocation.Part.parse(in)),
                    Long.parseLong(words.getOrDefault("size", "")),
                    new Timespec(Long.parseLong(mtime[0]), Integer.parseInt(mtime[1])),
                    Long.parseLong(words.getOrDefault("archived", "")),
                    words.getOrDefault("sha256", ""),
                    words.getOrDefault("earlier", ""));
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            return null;
        }
    }

    /** The same contents at another place. */
    public ArchiveRecord at(CopyLocation other) {
        return new ArchiveRecord(store, other, size, mtime, archivedSeconds, sha256, earlierSum);
    }

    /** The same copy with these sums. */
    public ArchiveRecord withSums(String ofContents, String earlier) {
        return new ArchiveRecord(store, place, size, mtime, archivedSeconds, ofContents, earlier);
    }

    /** Whether it was written for this inode and this store: attributes can be copied from file to file. */
    public boolean isFor(long ino, long storeId) {
        return object().ino() == ino && store == storeId;
    }

    /** As the other, in the catalog. */
    public boolean covers(InodeItem item) {
        return version() == item.dataVersion() && size == item.size();
    }

    /** Whether all that the file holds now is in the archive. */
    public boolean covers(VolumeFile.State state) {
        return object().version() == state.version() && size == state.size();
    }
}
