package org.scoutfs.fuse.mount;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;

/**
 * What {@code /proc/self/mountinfo} says: the only way for a daemon to learn about its own mount, since one that asks
 * its mount waits for itself (spec/fuse/life-cycle.md#what-a-daemon-must-never-do).
 *
 * <p>Anybody's mounts stand in it, with any bytes in their names: these are texts as {@link NameText} has them.
 */
public final class MountTable {
    /**
     * One place where a file system is mounted.
     *
     * @param device MAJ:MIN
     * @param root what of the file system is seen there: {@code /} is all
     * @param options of this place
     * @param source what it was mounted from
     * @param superOptions of the file system, wherever it is mounted
     */
    public record Entry(
            int id,
            int parentId,
            String device,
            String root,
            String mountPoint,
            String options,
            String type,
            String source,
            String superOptions) {
        public Path directory() {
            return NameText.path(mountPoint);
        }

        /** Whether it is in effect here: for this place, or wherever the file system is mounted. */
        public boolean has(MountFlag flag) {
            return flag.in(flags());
        }

        /** The flags of mount(2) that are in effect here. */
        public long flags() {
            return MountFlag.of(Arrays.asList(options.split(",", -1)), Arrays.asList(superOptions.split(",", -1)));
        }

        public DeviceNumber number() {
            return DeviceNumber.parse(device);
        }
    }

    private static final int MINOR_BITS = 20;
    static final Path MOUNTINFO = ProcessFiles.path(ProcessFiles.THREAD, "mountinfo");

    private final List<Entry> entries;

    private MountTable(List<Entry> entries) {
        this.entries = List.copyOf(entries);
    }

    public static MountTable read() throws IOException {
        return read(MOUNTINFO);
    }

    /** As a thread sees it, which may be in another mount namespace or have another root. */
    public static MountTable ofThread(long tid) throws IOException {
        return read(ProcessFiles.path(tid, "mountinfo"));
    }

    static MountTable read(Path file) throws IOException {
        return parse(Files.readAllBytes(file));
    }

    /**
     * {@code ID PARENT MAJ:MIN ROOT MOUNTPOINT OPTIONS [TAG...] - TYPE SOURCE SUPEROPTIONS} in each line; what has
     * another form is left out.
     */
    public static MountTable parse(byte[] table) {
        List<Entry> entries = new ArrayList<>();
        // A character for each byte; names become text when their escapes are gone.
        String text = new String(table, StandardCharsets.ISO_8859_1);
        // Only newlines end one: other signs that end lines elsewhere may stand in names.
        for (String line : text.split("\n", -1)) {
            String[] fields = line.split(" ", -1);
            int dash = 6;
            while (dash < fields.length && !fields[dash].equals("-")) {
                dash++;
            }
            if (dash + 2 < fields.length) {
                entries.add(new Entry(
                        Integer.parseInt(fields[0]),
                        Integer.parseInt(fields[1]),
                        fields[2],
                        unescape(fields[3]),
                        unescape(fields[4]),
                        fields[5],
                        fields[dash + 1],
                        unescape(fields[dash + 2]),
                        dash + 3 < fields.length ? fields[dash + 3] : ""));
            }
        }
        return new MountTable(entries);
    }

    /**
     * The number that the kernel gives the FUSE connection of a file system: its device as the kernel has it inside.
     */
    public static long connection(DeviceNumber device) {
        return Integer.toUnsignedLong(device.major()) << MINOR_BITS | Integer.toUnsignedLong(device.minor());
    }

    public List<Entry> entries() {
        return entries;
    }

    /** The topmost mount at this place, which is absolute and without symbolic links. */
    public @Nullable Entry at(Path directory) {
        return at(NameText.of(directory));
    }

    @Nullable
    Entry at(String mountPoint) {
        Entry found = null;
        for (Entry entry : entries) {
            if (entry.mountPoint.equals(mountPoint) && !isHidden(entry)) {
                found = entry;
            }
        }
        return found;
    }

    /**
     * Whether its path leads to another mount: one that lies on it, or on a directory above it. Parents say that, not
     * the order: newer kernels do not list mounts in the order in which they were made.
     */
    private boolean isHidden(Entry entry) {
        if (entries.stream()
                .anyMatch(other -> other.parentId == entry.id
                        && other.id != entry.id
                        && other.mountPoint.equals(entry.mountPoint))) {
            return true;
        }
        // Bounded: the first mount is its own parent, and a table that was read amid changes may have a cycle.
        Entry step = entry;
        for (int depth = 0; step != null && step.parentId != step.id && depth < entries.size(); depth++) {
            for (Entry other : entries) {
                if (other.parentId == step.parentId && step.mountPoint.startsWith(other.mountPoint + "/")) {
                    return true;
                }
            }
            step = withId(step.parentId);
        }
        return false;
    }

    /** The mount in which something lies whose path is absolute and without symbolic links. */
    public @Nullable Entry around(Path path) {
        for (Path at = path; at != null; at = at.getParent()) {
            Entry found = at(at);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    @Nullable
    public Entry withId(int id) {
        for (Entry entry : entries) {
            if (entry.id == id) {
                return entry;
            }
        }
        return null;
    }

    /** The place with this mount id; if it is gone, the oldest of those where the same file system is mounted. */
    @Nullable
    Entry place(int id, DeviceNumber device) {
        Entry found = withId(id);
        if (found != null) {
            return found;
        }
        String wanted = device.toString();
        return entries.stream()
                .filter(entry -> entry.device().equals(wanted))
                .findFirst()
                .orElse(null);
    }

    /** Blanks, tabs, newlines, backslashes and more are written as a backslash and three octal digits. */
    private static String unescape(String text) {
        if (text.chars().allMatch(c -> c < 0x80 && c != '\\')) {
            return text;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == '\\' && isOctal(text, i + 1)) {
                bytes.write(Integer.parseInt(text, i + 1, i + 4, 8));
                i += 3;
            } else {
                bytes.write(text.charAt(i));
            }
        }
        return NameText.decode(bytes.toByteArray());
    }

    private static boolean isOctal(String text, int at) {
        return at + 3 <= text.length()
                && text.charAt(at) >= '0'
                && text.charAt(at) <= '3'
                && Character.digit(text.charAt(at + 1), 8) >= 0
                && Character.digit(text.charAt(at + 2), 8) >= 0;
    }
}
