package org.scoutfs.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;
import org.scoutfs.mount.GoldenVolume;
import org.scoutfs.mount.ReleaseVolume;

/** What the kernel module and the first release have stored. */
@Tag("slow")
class CatalogOfStoredVolumesTest {
    private static final String ARCHIVED = "scoutfs.hide.archive";

    private static void check(Path meta, List<GoldenVolume.Row> rows) throws Exception {
        List<String> differences = new ArrayList<>();
        try (Host host = Host.system();
                BlockDevice device = FileDevice.open(meta, Access.READ_ONLY, Sharing.SHARED)) {
            CatalogView view = CatalogVolume.read(host, device);
            for (GoldenVolume.Row row : rows) {
                long ino = 1;
                for (byte[] name : row.names()) {
                    ino = view.entries(ino).stream()
                            .filter(entry -> Arrays.equals(entry.name(), name))
                            .findFirst()
                            .orElseThrow(() -> new AssertionError("no " + row.path()))
                            .ino();
                }
                String difference = difference(row, ino, view.inode(ino));
                if (!difference.isEmpty()) {
                    differences.add(row.path() + difference);
                }
            }
            assertThat(differences).isEmpty();
            assertThat(view.tree()).hasSizeGreaterThanOrEqualTo(rows.size());
        }
    }

    private static String difference(GoldenVolume.Row row, long ino, CatalogInode inode) {
        StringBuilder found = new StringBuilder();
        InodeItem item = inode.item();
        compare(found, "ino", row.ino() == 0 ? ino : row.ino(), ino);
        compare(found, "mode", row.mode(), item.mode() & Modes.PERMISSIONS);
        compare(found, "uid", row.uid(), item.uid());
        compare(found, "gid", row.gid(), item.gid());
        compare(found, "nlink", row.nlink(), item.nlink());
        compare(
                found,
                "mtime",
                row.mtime(),
                "%d.%09d".formatted(item.mtime().seconds(), item.mtime().nanos()));
        byte[] target = inode.target();
        compare(found, "target", row.target() == null ? "" : text(row.target()), target == null ? "" : text(target));
        Map<String, String> xattrs = new TreeMap<>();
        row.xattrs().forEach((name, value) -> xattrs.put(name, text(value)));
        Map<String, String> ours = new TreeMap<>();
        inode.xattrs().forEach(xattr -> ours.put(text(xattr.name()), text(xattr.value())));
        if (!xattrs.containsKey(ARCHIVED)) {
            // Listings leave it out.
            ours.remove(ARCHIVED);
        }
        compare(found, "xattrs", xattrs, ours);
        return found.toString();
    }

    private static void compare(StringBuilder found, String what, Object expected, Object got) {
        if (!expected.equals(got)) {
            found.append(" %s: expected %s, found %s".formatted(what, expected, got));
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Test
    void givesWhatTheKernelModuleHasStored(@TempDir Path dir) throws Exception {
        GoldenVolume.unpack(dir);
        check(dir.resolve("meta.img"), GoldenVolume.manifest());
    }

    @Test
    void givesWhatTheFirstReleaseHasStored(@TempDir Path dir) throws Exception {
        ReleaseVolume.unpack(dir);
        check(dir.resolve("v.meta"), ReleaseVolume.manifest());
    }
}
