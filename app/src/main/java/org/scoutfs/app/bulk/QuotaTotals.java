package org.scoutfs.app.bulk;

import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.UsageTotal;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.vfs.ArchiveQueries.HiddenNames;
import org.scoutfs.vfs.ArchiveQueries.XattrPosition;

/**
 * Totals for quota rules, kept as attributes of the directory that was summed up: 1.UID.0 and 1.UID.1 are the bytes and
 * the number of files and directories of a user, 2.PROJECT.0 and 2.PROJECT.1 those of a project. The volume itself
 * counts only what attributes say.
 */
final class QuotaTotals {
    private static final String PREFIX = UsageTotal.PREFIX;
    private static final int LIST_BYTES = 64 << 10;

    /** By {@code 1.UID} and {@code 2.PROJECT}. */
    private final Map<String, UsageRow> sums = new TreeMap<>();

    void add(FileStat stat) {
        sum("1." + Integer.toUnsignedString(stat.uid())).add(stat);
        sum("2." + Long.toUnsignedString(stat.project())).add(stat);
    }

    private UsageRow sum(String key) {
        return sums.computeIfAbsent(key, _ -> new UsageRow(UsageRow.By.DIRECTORY, key));
    }

    /** Replaces the totals of the last time; those of users and projects without files become 0. */
    void store(String directory) throws FsException {
        try (IoctlFile file = IoctlFile.open(directory, OpenFlags.O_RDONLY)) {
            Map<String, Long> values = earlier(file);
            sums.forEach((key, sum) -> {
                values.put(PREFIX + key + ".0", sum.bytes());
                values.put(PREFIX + key + ".1", sum.count());
            });
            for (Map.Entry<String, Long> value : values.entrySet()) {
                String text = value.getValue().toString();
                if (!text.equals(FileCalls.getXattr(file, value.getKey()))) {
                    FileCalls.setXattr(file, value.getKey(), text);
                }
            }
        }
    }

    private static Map<String, Long> earlier(IoctlFile file) throws FsException {
        Map<String, Long> zeros = new TreeMap<>();
        HiddenNames found = file.listHidden(new XattrPosition(0, 0), LIST_BYTES);
        while (!found.names().isEmpty()) {
            for (byte[] name : found.names()) {
                if (NameText.decode(name).startsWith(PREFIX)) {
                    zeros.put(NameText.decode(name), 0L);
                }
            }
            found = file.listHidden(found.next(), LIST_BYTES);
        }
        return zeros;
    }
}
