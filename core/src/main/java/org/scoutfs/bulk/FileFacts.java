package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Marks;
import org.scoutfs.format.OfflineVersion;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Credentials;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * What agents decide by about one inode. The parts are read one after the other, so they may be of different moments:
 * nothing is released or staged by them unless the volume compares the version.
 *
 * <pre>
 * little-endian: {@link FileStat} @0   version u64 @88   meta_seq u64 @96   ctime s64 @104   its nanoseconds u32 @112
 * attributes u32 @116   links u32 @120; for each attribute its name and its value, for each link its directory u64 and
 * its name; each text is a length u16 and bytes
 * </pre>
 *
 * @param version of the contents
 * @param attributes those that {@link #isIncluded}, by name
 * @param links its first {@link #MAX_LINKS} names, if they were asked for
 */
public record FileFacts(
        FileStat stat, long version, long metaSeq, Timespec ctime, Map<String, String> attributes, List<Link> links) {
    public static final int MAX_LINKS = 64;

    /** The SHA-256 that a user says the file has. */
    public static final String GIVEN_SUM = "user.checksum.sha256";

    /** The requests of versitygw. */
    public static final String GATEWAY_FLAGS = "scoutfs.hide.sam_flags";

    /**
     * The root directory's attribute with the stores of the archive. Its first line lists the stores whose copies do
     * not count. The facts that users get of a file have that line under the same name.
     */
    public static final String ARCHIVE_SETTINGS = "scoutfs.hide.archive_settings";

    private static final int MAX_VALUE_BYTES = 4096;

    private static final int HEADER = FileStat.SIZE + 36;

    /** A name in a directory. */
    public record Link(long directory, String name) {}

    /** Reads an attribute; null if there is none. */
    @FunctionalInterface
    public interface Values {
        @Nullable
        String of(String name) throws FsException;
    }

    public FileFacts {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
        links = List.copyOf(links);
    }

    /** Marks, the archive's records, and what others say to the archive. */
    static boolean isIncluded(String name) {
        return Marks.isMark(name)
                || name.startsWith("scoutfs.hide.archive")
                || name.equals(OfflineVersion.NAME)
                || name.equals(GATEWAY_FLAGS)
                || name.equals(GIVEN_SUM);
    }

    /** The {@link #attributes} of an inode with these hidden names. */
    public static Map<String, String> attributes(List<byte[]> hidden, Values values) throws FsException {
        List<String> names = new ArrayList<>(List.of(GIVEN_SUM));
        hidden.stream().map(NameText::decode).filter(FileFacts::isIncluded).forEach(names::add);
        Map<String, String> found = new TreeMap<>();
        for (String name : names) {
            String value = name.startsWith(Marks.INDEX) ? "" : values.of(name);
            if (value != null) {
                found.put(name, shortened(name, value));
            }
        }
        return found;
    }

    private static String shortened(String name, String value) {
        return value.substring(0, name.startsWith(Marks.INDEX) ? 0 : Math.min(value.length(), MAX_VALUE_BYTES));
    }

    /** Of an inode that is in use. Checks no rights. */
    public static FileFacts of(Vfs vfs, Attributes found, boolean withLinks) throws FsException {
        Credentials root = SimpleCredentials.root();
        ArchiveQueries queries = vfs.archiveQueries();

        List<Link> links = !withLinks
                ? List.of()
                : queries.referringEntries(root, found.ino(), 0, 0, MAX_LINKS).stream()
                        .map(entry -> new Link(entry.dirIno(), NameText.decode(entry.name())))
                        .toList();
        Map<String, String> attributes = queries.attributes(found.ino(), FileFacts::isIncluded);
        attributes.replaceAll(FileFacts::shortened);
        // A request ends right after its file is staged. That file must not seem to be offline without a request.
        Attributes later = found.offlineBlocks() > 0 ? vfs.getattr(found.ino()) : found;
        Attributes inode = later.offlineBlocks() == 0 && later.dataVersion() == found.dataVersion() ? later : found;
        return new FileFacts(
                FileStat.of(inode), inode.dataVersion(), inode.metaSeq(), inode.ctime(), attributes, links);
    }

    public long ino() {
        return stat.ino();
    }

    public @Nullable String attribute(String name) {
        return attributes.get(name);
    }

    /** Returns these facts with one more attribute. */
    public FileFacts with(String name, String value) {
        Map<String, String> more = new HashMap<>(attributes);
        more.put(name, value);
        return new FileFacts(stat, version, metaSeq, ctime, more, links);
    }

    /** Returns these facts as they will be when all offline blocks are staged. */
    public FileFacts staged() {
        return new FileFacts(stat.staged(), version, metaSeq, ctime, attributes, links);
    }

    /** Its places in one index. */
    public List<IndexMark> marks(IndexMark.Kind kind) {
        return attributes.keySet().stream()
                .map(kind::parse)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(IndexMark::minor, Long::compareUnsigned))
                .toList();
    }

    public byte[] encode() {
        List<byte[]> texts = new ArrayList<>();
        attributes.forEach((name, value) -> {
            texts.add(WireText.bytes(name));
            texts.add(WireText.bytes(value));
        });
        links.forEach(link -> texts.add(WireText.bytes(link.name)));
        int bytes = HEADER + links.size() * Long.BYTES;
        for (byte[] text : texts) {
            bytes += Short.BYTES + text.length;
        }
        ByteBuffer out = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
        stat.write(MemorySegment.ofArray(out.array()), 0);
        out.position(FileStat.SIZE)
                .putLong(version)
                .putLong(metaSeq)
                .putLong(ctime.seconds())
                .putInt(ctime.nanos());
        out.putInt(attributes.size()).putInt(links.size());
        int firstLink = 2 * attributes.size();
        for (int i = 0; i < texts.size(); i++) {
            if (i >= firstLink) {
                out.putLong(links.get(i - firstLink).directory);
            }
            out.putShort((short) texts.get(i).length).put(texts.get(i));
        }
        return out.array();
    }

    /**
     * Reads one, and moves the position behind it.
     *
     * @param from little-endian
     * @throws BufferUnderflowException if it is cut off
     */
    public static FileFacts decode(ByteBuffer from) {
        byte[] stat = new byte[FileStat.SIZE];
        from.get(stat);
        long version = from.getLong();
        long metaSeq = from.getLong();
        Timespec ctime = new Timespec(from.getLong(), from.getInt());
        int attributeCount = from.getInt();
        int linkCount = from.getInt();
        Map<String, String> attributes = new HashMap<>();
        for (int i = 0; i < attributeCount; i++) {
            attributes.put(WireText.read(from), WireText.read(from));
        }
        List<Link> links = new ArrayList<>();
        for (int i = 0; i < linkCount; i++) {
            links.add(new Link(from.getLong(), WireText.read(from)));
        }
        return new FileFacts(FileStat.read(MemorySegment.ofArray(stat), 0), version, metaSeq, ctime, attributes, links);
    }
}
