package org.scoutfs.app.bulk;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.app.bulk.UsageRow.By;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs usage}. */
@Command(
        name = "usage",
        description = {
            "Sum up the files below a directory of a mounted volume.%n",
            "The command shows files, directories, their size, and how much of them is online and offline. A file with"
                    + " several names counts at each of them with its share. What you may not read does not count.%n"
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs usage --depth 2 /mnt/archive",
            "  scoutfs usage --by owner --json /mnt/archive/projects"
        })
public final class UsageCommand extends BulkCommand {
    @Parameters(paramLabel = "DIR", description = "Sum up this directory.")
    private String directory = "";

    @Option(
            names = {"-d", "--depth"},
            paramLabel = "N",
            description = "Show directories down to N levels below DIR, 0 for DIR alone. The default is 1.")
    private int depth = 1;

    @Option(
            names = "--by",
            paramLabel = "WHAT",
            description = "Show a sum for each directory, project or owner. The default is directory.")
    private By by = By.DIRECTORY;

    /** Of the directories on the way that are shown, or of DIR if others are asked for. */
    private final Deque<UsageRow> shown = new ArrayDeque<>();

    private final Map<Long, UsageRow> sums = new TreeMap<>(Long::compareUnsigned);

    /** From DIR to where the walk is. */
    private final Deque<byte[]> names = new ArrayDeque<>();

    @Override
    void run() throws FsException {
        decoration(UsageRow.HEADING.formatted("FILES", "DIRECTORIES", "SIZE", "ONLINE", "OFFLINE", by));
        shown.push(new UsageRow(by, directory));
        try (VolumeDirectory tree = new VolumeDirectory(directory)) {
            tree.walk(BulkOrder.SURVEY, new byte[0], this, answer -> {
                answer.entries().forEach(this::see);
                done(answer.entries().size());
            });
        }
        if (!isStopped()) {
            (by == By.DIRECTORY ? shown : sums.values()).forEach(this::row);
        }
    }

    private void see(BulkEntry entry) {
        switch (entry.kind()) {
            case ENTER -> {
                add(entry.stat());
                names.addLast(entry.name());
                if (hasOwnRow()) {
                    shown.push(new UsageRow(by, path()));
                }
            }
            case LEAVE -> {
                if (hasOwnRow()) {
                    UsageRow whole = shown.pop();
                    row(whole);
                    shown.element().add(whole);
                }
                names.removeLast();
            }
            case FAILED -> {
                String name = entry.name().length == 0 ? "" : "/" + NameText.decode(entry.name());
                failed(path() + name, Errno.of(entry.errno()), "");
            }
            default -> add(entry.stat());
        }
    }

    /** Of the directory where the walk is. */
    private boolean hasOwnRow() {
        return by == By.DIRECTORY && names.size() <= depth;
    }

    private void add(FileStat stat) {
        UsageRow row = switch (by) {
            case DIRECTORY -> shown.element();
            case PROJECT -> sum(stat.project());
            case OWNER -> sum(Integer.toUnsignedLong(stat.uid()));
        };
        row.add(stat);
    }

    private UsageRow sum(long number) {
        return sums.computeIfAbsent(number, _ -> new UsageRow(by, Long.toUnsignedString(number)));
    }

    private String path() {
        StringBuilder path = new StringBuilder(directory);
        for (byte[] name : names) {
            path.append(path.toString().endsWith("/") ? "" : "/").append(NameText.decode(name));
        }
        return path.toString();
    }
}
