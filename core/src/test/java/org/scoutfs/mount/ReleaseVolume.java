package org.scoutfs.mount;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The volume and the archive store that commit 0bd92da wrote, and what its mount and its commands said about them. Part
 * of the contents is in the store only.
 */
public final class ReleaseVolume {
    private static final String NAME = "release-0bd92da-v2";

    /** Names may contain line ends. */
    private static final Pattern ROW = Pattern.compile("([^\t]+)\t([0-9]+)\t0o([0-7]+)\t([0-9]+)\t([0-9]+)\t([0-9]+)\t"
            + "([0-9]+)\t([0-9]+)\t([0-9]+)\t(\\S+)\t(\\S+)\n");

    /** A path with other characters than ASCII; none of the others has this form. */
    private static final Pattern HEX_PATH = Pattern.compile("([0-9a-f]{2})+");

    private static final Map<String, String> TYPES =
            Map.of("1", "fifo", "2", "chr", "4", "dir", "8", "reg", "10", "lnk");

    private static final long NANOS = 1_000_000_000;

    private ReleaseVolume() {}

    /** Unpacks {@code v.meta}, {@code v.data} and {@code store} into a directory. */
    public static void unpack(Path into) throws IOException, InterruptedException {
        StoredVolumes.unpack(NAME + ".tar.xz", into);
    }

    /** As {@link #unpack(Path)}, what another commit wrote of the same files. */
    public static void unpack(String commit, Path into) throws IOException, InterruptedException {
        StoredVolumes.unpack("release-" + commit + "-v2.tar.xz", into);
    }

    public static List<GoldenVolume.Row> manifest() throws IOException {
        String text = text(".manifest.txt", StandardCharsets.ISO_8859_1);
        List<GoldenVolume.Row> rows = new ArrayList<>();
        Matcher row = ROW.matcher(text);
        int end = 0;
        while (row.lookingAt()) {
            rows.add(parse(row));
            end = row.end();
            row.region(end, text.length());
        }
        if (end != text.length()) {
            throw new IOException("cannot read the manifest from character " + end + " on");
        }
        return rows;
    }

    /** What the commands that list and show printed, one after the other. */
    public static String printed() throws IOException {
        return text(".tools.txt", StandardCharsets.UTF_8);
    }

    private static String text(String suffix, java.nio.charset.Charset charset) throws IOException {
        try (InputStream stored = StoredVolumes.open(NAME + suffix)) {
            return new String(stored.readAllBytes(), charset);
        }
    }

    private static GoldenVolume.Row parse(Matcher row) {
        String path = row.group(1);
        if (HEX_PATH.matcher(path).matches()) {
            path = new String(HexFormat.of().parseHex(path), StandardCharsets.ISO_8859_1);
        }
        List<byte[]> names = new ArrayList<>();
        for (String name : path.split("/")) {
            names.add(name.getBytes(StandardCharsets.ISO_8859_1));
        }
        String type = TYPES.get(row.group(2));
        boolean link = "lnk".equals(type);
        long mtime = Long.parseLong(row.group(8));
        int device = Integer.parseInt(row.group(9));
        String content = row.group(10);
        Map<String, byte[]> xattrs = new TreeMap<>();
        if (!row.group(11).equals("-")) {
            for (String xattr : row.group(11).split(";")) {
                int equals = xattr.indexOf('=');
                xattrs.put(xattr.substring(0, equals), HexFormat.of().parseHex(xattr.substring(equals + 1)));
            }
        }
        return new GoldenVolume.Row(
                names,
                type,
                Integer.parseInt(row.group(3), 8),
                Integer.parseInt(row.group(4)),
                Integer.parseInt(row.group(5)),
                Integer.parseInt(row.group(6)),
                "dir".equals(type) ? -1 : Long.parseLong(row.group(7)),
                "%d.%09d".formatted(mtime / NANOS, mtime % NANOS),
                0,
                device == 0 ? null : (device >> 8) + ":" + (device & 0xff),
                link || content.equals("-") ? null : content,
                link ? HexFormat.of().parseHex(content) : null,
                xattrs);
    }
}
