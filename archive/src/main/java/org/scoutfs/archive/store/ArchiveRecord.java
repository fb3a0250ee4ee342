package org.scoutfs.archive.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;

/**
 * The record of a file for one store: an attribute ({@link ArchiveStore#recordName}) that says which data version is
 * archived there, and where. It is one line of {@code key=value} words; readers ignore unknown keys.
 *
 * @param store the id of the store
 * @param location the location of the copy
 * @param size the size of the file at that data version
 * @param mtime the modification time of the file at that data version
 * @param archivedSeconds the Unix time at which the copy was made
 * @param sha256 the SHA-256 of the contents, as sha256sum prints it; empty if it is not known
 * @param earlierSum the file's {@link GivenSum} if that belongs to an earlier data version; otherwise empty
 */
public record ArchiveRecord(
        long store,
        CopyLocation location,
        long size,
        Timespec mtime,
        long archivedSeconds,
        String sha256,
        String earlierSum) {
    private static final String INTERIM = ".interim";

    private static final int ID_DIGITS = 16;
    private static final int BILLION = 1_000_000_000;

    /**
     * The records that were parsed last, which take up to 3 MiB. A release and a review ask many times for the record
     * of each file of a batch. Without this, the agent spends two fifths of its time for small files on parsing
     * ({@code bench/run archive local}).
     */
    private static final AtomicReferenceArray<@Nullable Parsed> RECENT = new AtomicReferenceArray<>(4096);

    private record Parsed(String text, @Nullable ArchiveRecord record) {}

    /** Creates a record without sums. */
    public ArchiveRecord(long store, CopyLocation location, long size, Timespec mtime, long archivedSeconds) {
        this(store, location, size, mtime, archivedSeconds, "", "");
    }

    /** Creates the record for contents that were just written to a store. */
    public ArchiveRecord(ArchiveStore store, CopyLocation location, VolumeFile.State state, HostClock clock) {
        this(store.id(), location, state.size(), state.mtime(), clock.wallTime().seconds());
    }

    /**
     * Returns the name of the attribute for an <i>interim copy</i>: contents read from a file that has changed since,
     * perhaps even during the read. Only a restore uses such a copy, and only if its data version is later than that of
     * the record.
     */
    public static String interimName(ArchiveStore store) {
        return store.recordName() + INTERIM;
    }

    /** Returns the interim copy of a file in one store, or null if it has none or its record has superseded it. */
    public static @Nullable ArchiveRecord interim(long ino, VolumeFile file, ArchiveStore store) throws FsException {
        return later(parseIfOwn(file.record(interimName(store)), ino, store), of(ino, file, store));
    }

    /**
     * Returns the record for one store from an inode of the catalog, like {@link #of(long, VolumeFile, ArchiveStore)}.
     */
    public static @Nullable ArchiveRecord of(long ino, CatalogInode inode, ArchiveStore store) {
        return parseIfOwn(attribute(inode, store.recordName()), ino, store);
    }

    /** Returns the interim copy from an inode of the catalog, like {@link #interim(long, VolumeFile, ArchiveStore)}. */
    public static @Nullable ArchiveRecord interim(long ino, CatalogInode inode, ArchiveStore store) {
        ArchiveRecord interim = parseIfOwn(attribute(inode, interimName(store)), ino, store);
        return interim == null ? null : later(interim, of(ino, inode, store));
    }

    /** Whether this is the name of a record, with or without the id of its store. */
    private static boolean isRecordName(String name) {
        int dot = ArchiveStore.RECORD.length();
        boolean hasId = name.length() == dot + 1 + ID_DIGITS && name.charAt(dot) == '.';
        for (int i = dot + 1; hasId && i < name.length(); i++) {
            hasId = HexFormat.isHexDigit(name.charAt(i));
        }
        return (hasId || name.length() == dot) && name.startsWith(ArchiveStore.RECORD);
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

    /** Parses a record. Returns null if the text is not a record, or belongs to another file or store. */
    public static @Nullable ArchiveRecord parseIfOwn(@Nullable String text, long ino, ArchiveStore store) {
        ArchiveRecord record = parse(text);
        return record != null && record.isFor(ino, store.id()) ? record : null;
    }

    /**
     * Returns the change that gives a file this record, if it still has this data version and this former record.
     *
     * @param former the text of the record that the file had before this copy was made; null if it had none
     */
    public RecordChange replacing(@Nullable String former, ArchiveStore in, long fileVersion) {
        return new RecordChange(object().ino(), fileVersion, in.recordName(), former, text());
    }

    /** Returns the data version of the file that was archived. */
    public long version() {
        return object().version();
    }

    public ObjectName object() {
        return location.name();
    }

    /**
     * Returns the record of a file for one store, or null if it has none, or only one that was copied from another
     * file.
     */
    public static @Nullable ArchiveRecord of(long ino, VolumeFile file, ArchiveStore store) throws FsException {
        return parseIfOwn(file.record(store.recordName()), ino, store);
    }

    /** Returns the record for one store from a file's facts, like {@link #of(long, VolumeFile, ArchiveStore)}. */
    public static @Nullable ArchiveRecord of(FileFacts file, ArchiveStore store) {
        return parseIfOwn(file.attribute(store.recordName()), file.ino(), store);
    }

    /** Returns the name of the record attribute for a store of version 3 or later. */
    public static String name(long store) {
        return ArchiveStore.RECORD + "." + HexFormat.of().toHexDigits(store);
    }

    /** Returns the records of a file for all stores, whatever data version they cover, ordered by store id. */
    public static List<ArchiveRecord> all(FileFacts file) {
        List<ArchiveRecord> records = new ArrayList<>();
        file.attributes().forEach((name, value) -> {
            ArchiveRecord record = isRecordName(name) ? parse(value) : null;
            if (record != null && record.object().ino() == file.ino()) {
                records.add(record);
            }
        });
        records.sort(Comparator.comparingLong(ArchiveRecord::store));
        return records;
    }

    /**
     * Returns the records and interim copies of an inode for all stores. Each maps to true if it is only an interim
     * copy.
     */
    public static Map<ArchiveRecord, Boolean> all(long ino, CatalogInode inode) {
        Map<ArchiveRecord, Boolean> records = new LinkedHashMap<>();
        for (CatalogInode.Xattr xattr : inode.xattrs()) {
            add(ino, NameText.decode(xattr.name()), () -> NameText.decode(xattr.value()), records);
        }
        return records;
    }

    private static void add(long ino, String name, Supplier<String> value, Map<ArchiveRecord, Boolean> to) {
        boolean interim = name.endsWith(INTERIM);
        String plain = interim ? name.substring(0, name.length() - INTERIM.length()) : name;
        ArchiveRecord record = isRecordName(plain) ? parse(value.get()) : null;
        if (record != null && record.object().ino() == ino) {
            to.merge(record, interim, Boolean::logicalAnd);
        }
    }

    /** Returns {@link #all(long, CatalogInode)} without the interim copies that a record of their store supersedes. */
    public static Map<ArchiveRecord, Boolean> valid(long ino, CatalogInode inode) {
        return withoutSuperseded(all(ino, inode));
    }

    /** Returns the records and interim copies of a file, like {@link #valid(long, CatalogInode)}. */
    public static Map<ArchiveRecord, Boolean> valid(FileFacts file) {
        Map<ArchiveRecord, Boolean> records = new LinkedHashMap<>();
        file.attributes().forEach((name, value) -> add(file.ino(), name, () -> value, records));
        return withoutSuperseded(records);
    }

    private static Map<ArchiveRecord, Boolean> withoutSuperseded(Map<ArchiveRecord, Boolean> records) {
        for (ArchiveRecord record :
                records.containsValue(true) ? List.copyOf(records.keySet()) : List.<ArchiveRecord>of()) {
            if (Boolean.FALSE.equals(records.get(record))) {
                records.entrySet()
                        .removeIf(other -> other.getValue()
                                && other.getKey().store == record.store
                                && later(other.getKey(), record) == null);
            }
        }
        return records;
    }

    /**
     * Returns the records that cover the file's current contents. {@code FileStatus} decides which of these copies
     * count.
     */
    public static List<ArchiveRecord> copies(FileFacts file) {
        List<ArchiveRecord> records = all(file);
        records.removeIf(record ->
                record.version() != file.version() || record.size != file.stat().size());
        return records;
    }

    /** Whether another record, which the inode has at the same time, refers to the same contents. */
    public boolean isTwin(ArchiveRecord other) {
        return version() == other.version() && size == other.size && !contradicts(other);
    }

    /** Whether another record is of the same data version and size, and yet has another SHA-256. */
    public boolean contradicts(ArchiveRecord other) {
        return version() == other.version()
                && size == other.size
                && !sha256.isEmpty()
                && !other.sha256.isEmpty()
                && !sha256.equals(other.sha256);
    }

    public String text() {
        CopyLocation.Part in = location.in();

        return "v=1 store=" + HexFormat.of().toHexDigits(store) + " object=" + object() + " size=" + size + " mtime="
                + mtime.seconds() + "." + nineDigits(mtime.nanos()) + " archived=" + archivedSeconds
                + (in == null ? "" : " in=" + in)
                + (sha256.isEmpty() ? "" : " sha256=" + sha256)
                + (earlierSum.isEmpty() ? "" : " earlier=" + earlierSum);
    }

    private static String nineDigits(int nanos) {
        return nanos >= 0 && nanos < BILLION
                ? Integer.toString(BILLION + nanos).substring(1)
                : String.format(Locale.ROOT, "%09d", nanos);
    }

    /** Parses a record. Returns null if the text is null, or has a form that this version of ScoutFS does not know. */
    public static @Nullable ArchiveRecord parse(@Nullable String text) {
        if (text == null) {
            return null;
        }
        int slot = Math.floorMod(text.hashCode(), RECENT.length());
        Parsed known = RECENT.get(slot);
        if (known == null || !known.text.equals(text)) {
            known = new Parsed(text, parseWords(text));
            RECENT.set(slot, known);
        }
        return known.record;
    }

    /** Of several words with one key, the last counts. */
    private static @Nullable ArchiveRecord parseWords(String text) {
        Map<String, String> words = new HashMap<>();
        for (String word : text.split(" ", -1)) {
            int equals = word.indexOf('=');
            if (equals >= 0) {
                words.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        UnaryOperator<String> value = key -> words.getOrDefault(key, "");
        try {
            long id = HexFormat.fromHexDigitsToLong(value.apply("store"));
            ObjectName name = value.apply("v").equals("1") ? ObjectName.parse(value.apply("object")) : null;
            String[] mtime = value.apply("mtime").split("\\.", -1);
            if (name == null || mtime.length < 2) {
                return null;
            }
            return new ArchiveRecord(
                    id,
                    new CopyLocation(name, CopyLocation.Part.parse(value.apply("in"))),
                    Long.parseLong(value.apply("size")),
                    new Timespec(Long.parseLong(mtime[0]), Integer.parseInt(mtime[1])),
                    Long.parseLong(value.apply("archived")),
                    value.apply("sha256"),
                    value.apply("earlier"));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Leaves out the digests and names, whose hashes are slow to compute. */
    @Override
    public int hashCode() {
        return Long.hashCode(31 * (31 * store + object().ino()) + version());
    }

    /** Returns this record with another location of the same contents. */
    public ArchiveRecord at(CopyLocation other) {
        return new ArchiveRecord(store, other, size, mtime, archivedSeconds, sha256, earlierSum);
    }

    /** Returns the record of a copy of the same contents in another store. */
    public ArchiveRecord copiedTo(ArchiveStore other, CopyLocation copy, long copiedSeconds) {
        return new ArchiveRecord(other.id(), copy, size, mtime, copiedSeconds, sha256, earlierSum);
    }

    /**
     * Returns this record with another SHA-256 of its contents, and another user-supplied sum that belongs to an
     * earlier data version.
     */
    public ArchiveRecord withSums(String ofContents, String earlier) {
        return new ArchiveRecord(store, location, size, mtime, archivedSeconds, ofContents, earlier);
    }

    /**
     * Whether this record was written for the given inode and store. Attributes can be copied from one file to another.
     */
    public boolean isFor(long ino, long storeId) {
        return object().ino() == ino && store == storeId;
    }

    /** Whether this record's copy has the contents of an inode in the catalog: the same data version and size. */
    public boolean covers(InodeItem item) {
        return version() == item.dataVersion() && size == item.size();
    }

    /** Whether this record's copy has the file's current contents: the same data version and size. */
    public boolean covers(VolumeFile.State state) {
        return object().version() == state.version() && size == state.size();
    }
}
