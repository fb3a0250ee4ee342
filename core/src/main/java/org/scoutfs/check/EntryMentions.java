package org.scoutfs.check;

import java.util.Comparator;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.check.CrossReferences.Entry;
import org.scoutfs.check.CrossReferences.EntryItem;
import org.scoutfs.format.DirentType;

/** What the three items of some directory entries say. Safe for all threads. */
final class EntryMentions {
    private record Place(long dir, long pos) {}

    private static final class Mentions {
        /** The one that stands for all, and the bits of those that exist. */
        @Nullable
        Entry first;

        int seen;
        boolean differ;
        /** What the dirent item says its inode is. */
        int type = Entry.UNKNOWN;

        /** What the inode is, if its backref has said. */
        int target = Entry.UNKNOWN;
    }

    private final Map<Place, Mentions> entries =
            new TreeMap<>(Comparator.comparingLong(Place::dir).thenComparingLong(Place::pos));

    synchronized void add(Entry entry) {
        Mentions mentions = entries.computeIfAbsent(new Place(entry.dir(), entry.pos()), none -> new Mentions());
        Entry first = mentions.first;
        mentions.differ |= (mentions.seen & entry.item().bit) != 0 || (first != null && first.print() != entry.print());
        mentions.seen |= entry.item().bit;
        if (first == null || entry.item().compareTo(first.item()) < 0) {
            mentions.first = entry;
        }
        if (entry.item() == EntryItem.DIRENT) {
            mentions.type = entry.type();
        } else if (entry.item() == EntryItem.BACKREF) {
            mentions.target = entry.target();
        }
    }

    synchronized void report(CheckReport report, InodeLookup inodes) {
        long before = report.problemCount();
        entries.forEach((place, mentions) -> {
            Entry first = mentions.first;
            if (first != null) {
                report(place, mentions, first, report, inodes);
            }
        });
        report.entriesContradict(report.problemCount() - before);
    }

    private static void report(Place place, Mentions entry, Entry first, CheckReport report, InodeLookup inodes) {
        if (entry.differ) {
            report.problem("directory %d position %d: its items differ", place.dir(), place.pos());
        }
        int items = Integer.bitCount(entry.seen);
        if (items != EntryItem.values().length) {
            report.problem(
                    "directory %d position %d: of its three items only %d are there", place.dir(), place.pos(), items);
        } else if (!entry.differ && entry.target == entry.type) {
            return;
        }
        OptionalInt mode = inodes.mode(first.ino());
        if (mode.isEmpty()) {
            report.problem("directory %d position %d: inode %d does not exist", place.dir(), place.pos(), first.ino());
            if (!entry.differ) {
                report.repairable(new Damage.DeadEntry(place.dir(), place.pos(), first.ino()));
            }
            return;
        }
        int expected = DirentType.ofMode(mode.getAsInt()).map(DirentType::code).orElse(Entry.UNKNOWN);
        if (entry.type >= 0 && entry.type != expected) {
            report.problem(
                    "directory %d position %d: type %d, inode %d has mode %o",
                    place.dir(), place.pos(), entry.type, first.ino(), mode.getAsInt());
        } else if (!entry.differ && items == 2) {
            report.repairable(new Damage.PartialEntry(place.dir(), place.pos(), first.ino()));
        }
    }
}
