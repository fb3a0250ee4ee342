package org.scoutfs.app.mounted;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.ioctl.IoctlErrors;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.Parts;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.InoPath;
import org.scoutfs.vfs.ArchiveQueries.ReferringEntry;
import org.scoutfs.vfs.ArchiveQueries.SearchResult;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The commands that find inodes and their names without a walk through the tree: by number, change or attribute. */
public final class InodeCommands {
    /** Entries of a list that are asked for at a time. */
    private static final int BATCH = 4096;

    private InodeCommands() {}

    @Command(
            name = "ino-path",
            description = "Show all paths of an inode, relative to the root of the volume.",
            footer = {"", "Example:", "  scoutfs ino-path -p /mnt/archive 11264"})
    public static final class InoPaths extends VolumeListing {
        @Parameters(
                index = "0",
                paramLabel = "INO",
                converter = ByteSizes.CNumberConverter.class,
                description = "Look for the inode of this number.")
        private long ino;

        @Override
        void list(IoctlFile volume, Output out) throws FsException {
            Parts.forEach(
                    new long[] {0, 0},
                    from -> next(volume, from),
                    last -> Parts.behind(last.dirIno(), last.dirPos()),
                    path -> out.row(row(path)));
        }

        /** One path or none. */
        private List<InoPath> next(IoctlFile volume, long[] from) throws FsException {
            try {
                return List.of(
                        IoctlErrors.ask("inodes_since ioctl failed", () -> volume.inoPath(ino, from[0], from[1])));
            } catch (FsException e) {
                if (e.errno() == Errno.ENOENT) {
                    return List.of();
                }
                throw e;
            }
        }

        static Row row(InoPath found) {
            return new NamedValues("%3$s\n")
                    .unsigned("dir_ino", found.dirIno())
                    .unsigned("dir_pos", found.dirPos())
                    .text("path", NameText.decode(found.path()));
        }
    }

    @Command(
            name = "get-referring-entries",
            description = {
                "List the directory entries that lead to an inode: directory, position in it, type, name.",
                "Types are those of readdir(3): 4 directory, 8 regular file, 10 symbolic link."
            },
            footer = {"", "Example:", "  scoutfs get-referring-entries -p /mnt/archive 11264"})
    public static final class ReferringEntries extends VolumeListing {
        @Parameters(
                index = "0",
                paramLabel = "INO",
                converter = InoConverter.class,
                description = "Look for the inode of this number.")
        private long ino;

        /** Not 0. */
        static final class InoConverter implements ITypeConverter<Long> {
            @Override
            public Long convert(String text) {
                long ino = new ByteSizes.CNumberConverter().convert(text);
                if (ino == 0) {
                    throw new BadValue(
                            "invalid inode number '" + text + "', must not be 0", "the number that ls -i shows");
                }
                return ino;
            }
        }

        @Override
        void list(IoctlFile volume, Output out) throws FsException {
            Parts.forEach(
                    new long[] {0, 0},
                    from -> IoctlErrors.ask("ioctl failed", () -> volume.referringEntries(ino, from[0], from[1])),
                    last -> last.last() ? Parts.END : Parts.behind(last.dirIno(), last.dirPos()),
                    entry -> out.row(row(entry)));
        }

        static Row row(ReferringEntry entry) {
            return new NamedValues("dir %s pos %s type %s name %s\n")
                    .unsigned("dir_ino", entry.dirIno())
                    .unsigned("dir_pos", entry.dirPos())
                    .unsigned("type", entry.type())
                    .text("name", NameText.decode(entry.name()));
        }
    }

    @Command(
            name = "get-allocated-inos",
            description = "List the inodes that exist from a number on to the end of its group of 1024.",
            footer = {"", "Example:", "  scoutfs get-allocated-inos -i 11264 -p /mnt/archive"})
    public static final class AllocatedInos extends VolumeListing {
        private static final int GROUP = 1024;

        @Option(
                names = {"-i", "--ino"},
                required = true,
                paramLabel = "INO",
                converter = ByteSizes.CNumberConverter.class,
                description = "Begin with this number.")
        private long ino;

        @Option(
                names = {"-s", "--single"},
                description = "List only that number, if it exists.")
        private boolean single;

        @Override
        void list(IoctlFile volume, Output out) throws FsException {
            long[] found = IoctlErrors.ask(
                    "get_allocated_inos ioctl failed", () -> volume.allocatedInos(ino, single ? 1 : GROUP));
            for (long each : found) {
                if (!single || each == ino) {
                    out.row(new NamedValues("%s\n").unsigned("ino", each));
                }
            }
        }
    }

    @Command(
            name = "walk-inodes",
            description = {
                "List inodes in the order of their last committed change: meta_seq of attributes or contents, data_seq"
                        + " of the contents of regular files.",
                "Positions are MAJOR.MINOR.INO, of which minor is always 0; what is left out is 0, and -1 is the last."
                        + " Write -- before a negative number."
            },
            footer = {"", "Example:", "  scoutfs walk-inodes -p /mnt/archive -- data_seq 0 -1"})
    public static final class WalkInodes extends VolumeListing {
        private static final int ROWS_PER_HEADING = 25;
        private static final String NUMBER = "%-20s ";
        private static final String POSITION = "%-20s %-10s %-20s\n";

        @Parameters(
                index = "0",
                paramLabel = "INDEX",
                converter = IndexConverter.class,
                description = "Follow this order, meta_seq or data_seq.")
        private int index;

        @Parameters(
                index = "1",
                paramLabel = "FIRST",
                converter = IndexPosition.First.class,
                description = "Begin at this position.")
        @SuppressWarnings("NullAway.Init") // picocli sets it before list
        private SeqEntry first;

        @Parameters(
                index = "2",
                paramLabel = "LAST",
                converter = IndexPosition.Last.class,
                description = "End at this position.")
        @SuppressWarnings("NullAway.Init")
        private SeqEntry last;

        /** The name of an index, in any case. */
        static final class IndexConverter implements ITypeConverter<Integer> {
            @Override
            public Integer convert(String text) {
                return switch (PastedText.strip(text).toLowerCase(Locale.ROOT)) {
                    case "meta_seq" -> ArchiveQueries.INDEX_META_SEQ;
                    case "data_seq" -> ArchiveQueries.INDEX_DATA_SEQ;
                    default ->
                        throw new BadValue(
                                "unknown index '" + text + "', try 'meta_seq' or 'data_seq'", "meta_seq or data_seq");
                };
            }
        }

        @Override
        void list(IoctlFile volume, Output out) throws FsException {
            long[] rows = {0};
            Parts.forEach(
                    new long[] {first.seq(), first.ino()},
                    from -> IoctlErrors.ask(
                            "walk_inodes ioctl failed",
                            () -> volume.walkInodes(index, new SeqEntry(from[0], from[1]), last, BATCH)),
                    found -> Parts.behind(found.seq(), found.ino()),
                    entry -> {
                        if (rows[0] % ROWS_PER_HEADING == 0) {
                            out.decoration((NUMBER + POSITION).formatted("#", "major", "minor", "ino"));
                        }
                        out.row(row(rows[0]++, entry));
                    });
        }

        /** @param number of rows before this one */
        static Row row(long number, SeqEntry entry) {
            return new NamedValues(NUMBER.formatted(number) + POSITION)
                    .unsigned("major", entry.seq())
                    .unsigned("minor", 0)
                    .unsigned("ino", entry.ino());
        }
    }

    @Command(
            name = "search-xattrs",
            description = {
                "List the inodes that have an extended attribute of exactly this name, which has the srch tag.",
                "Only committed changes count. Seldom an inode is listed that had the attribute before."
            },
            footer = {"", "Example:", "  scoutfs search-xattrs -p /mnt/archive scoutfs.srch.volume7"})
    public static final class SearchXattrs extends VolumeListing {
        @Parameters(index = "0", paramLabel = "NAME", description = "Look for this whole name, scoutfs.srch.SOMETHING.")
        @SuppressWarnings("NullAway.Init") // picocli sets it before list
        private String name;

        @Override
        void list(IoctlFile volume, Output out) throws FsException {
            byte[] bytes = NameText.encode(name);
            long rows = 0;
            for (long[] next = {0}; next.length > 0; ) {
                long from = next[0];
                SearchResult found = IoctlErrors.ask(
                        "search_xattrs ioctl failed",
                        () -> volume.searchXattrs(bytes, from, -1L, BATCH),
                        errno -> errno == Errno.EINVAL
                                ? "NAME has no srch tag, expected a name such as scoutfs.srch.volume7"
                                : "");
                long[] inos = found.inos();
                for (long ino : inos) {
                    out.row(new NamedValues("%s\n").unsigned("ino", ino));
                }
                rows += inos.length;
                next = found.complete() || inos.length == 0 ? Parts.END : Parts.behind(inos[inos.length - 1]);
            }
            String odd = PastedText.remark(name);
            if (rows == 0 && !odd.isEmpty()) {
                remark("no file has '" + name + "'; " + odd);
            }
        }
    }

    @Command(
            name = "read-xattr-index",
            description = {
                "List inodes that have an extended attribute with the indx tag, by the two numbers of its name.",
                "Only committed changes count, which are up to 5 seconds old."
            },
            footer = {"", "Example:", "  scoutfs read-xattr-index -p /mnt/archive 5.0.0 5.100.0"})
    public static final class ReadXattrIndex extends VolumeListing {
        private static final XattrIndexEntry START = new XattrIndexEntry(0, 0, 0);
        private static final XattrIndexEntry END = new XattrIndexEntry(IndexPosition.MAJOR_MAX, -1L, -1L);

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "FIRST",
                converter = IndexPosition.OfXattr.class,
                description = "Begin at this position, MAJOR.MINOR.INO (default: the first of all).")
        private @Nullable XattrIndexEntry first;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "LAST",
                converter = IndexPosition.OfXattr.class,
                description = "End at this position (default: the last of all).")
        private @Nullable XattrIndexEntry last;

        @Override
        void list(IoctlFile volume, Output out) throws FsException {
            XattrIndexEntry start = Objects.requireNonNullElse(first, START);
            XattrIndexEntry end = Objects.requireNonNullElse(last, END);
            if (Arrays.compareUnsigned(place(start), place(end)) > 0) {
                throw new FsException(
                        Errno.EINVAL,
                        "first index position " + text(start) + " must be less than last index position " + text(end));
            }
            Parts.forEach(
                    place(start),
                    from -> IoctlErrors.ask(
                            "read_xattr_index ioctl failed",
                            () -> volume.xattrIndex(new XattrIndexEntry((int) from[0], from[1], from[2]), end, BATCH)),
                    found -> found.equals(end) ? Parts.END : Parts.behind(place(found)),
                    entry -> out.row(row(entry)));
        }

        private static long[] place(XattrIndexEntry entry) {
            return new long[] {entry.major(), entry.minor(), entry.ino()};
        }

        private static String text(XattrIndexEntry entry) {
            return entry.major() + "." + Long.toUnsignedString(entry.minor()) + "."
                    + Long.toUnsignedString(entry.ino());
        }

        static Row row(XattrIndexEntry entry) {
            return new NamedValues("%s.%s = %s\n")
                    .unsigned("major", entry.major())
                    .unsigned("minor", entry.minor())
                    .unsigned("ino", entry.ino());
        }
    }

    @Command(
            name = "read-xattr-totals",
            description = {
                "List the totals of extended attributes with the totl tag: the three numbers of the name, the sum of"
                        + " the values, how many.",
                "Only committed changes count, which are up to 5 seconds old."
            },
            footer = {"", "Example:", "  scoutfs read-xattr-totals -p /mnt/archive"})
    public static final class ReadXattrTotals extends VolumeListing {
        @Override
        void list(IoctlFile volume, Output out) throws FsException {
            Parts.forEach(
                    new long[] {0, 0, 0},
                    from -> IoctlErrors.ask(
                            "read_xattr_totals ioctl failed",
                            () -> volume.xattrTotals(from[0], from[1], from[2], BATCH)),
                    last -> Parts.behind(last.a(), last.b(), last.c()),
                    total -> out.row(row(total)));
        }

        static Row row(XattrTotal total) {
            return new NamedValues("%s.%s.%s = %s, %s\n")
                    .unsigned("a", total.a())
                    .unsigned("b", total.b())
                    .unsigned("c", total.c())
                    .signed("total", total.total())
                    .signed("count", total.count());
        }
    }

    /** Positions in an index as text: numbers in C notation with dots between them. */
    static final class IndexPosition {
        static final int MAJOR_MAX = 255;

        private IndexPosition() {}

        static final class First implements ITypeConverter<SeqEntry> {
            @Override
            public SeqEntry convert(String text) {
                return parseSeq("first", text);
            }
        }

        static final class Last implements ITypeConverter<SeqEntry> {
            @Override
            public SeqEntry convert(String text) {
                return parseSeq("last", text);
            }
        }

        static final class OfXattr implements ITypeConverter<XattrIndexEntry> {
            @Override
            public XattrIndexEntry convert(String text) {
                return parseXattr(text);
            }
        }

        /**
         * {@code MAJOR[.MINOR[.INO]]}, or a negative number that stands for the very last position.
         *
         * @param which {@code first} or {@code last}, for the error
         */
        static SeqEntry parseSeq(String which, String text) {
            String[] parts = PastedText.strip(text).split("\\.", -1);
            long[] numbers = new long[3];
            for (int i = 0; i < parts.length; i++) {
                Long number = i < numbers.length ? number(parts[i]) : null;
                if (number == null) {
                    throw new BadValue(
                            List.of(
                                    "bad index pos at '" + rest(parts, i) + "'",
                                    "invalid " + which + " position '" + text + "', try '1.2.3' or '-1'"),
                            "MAJOR.MINOR.INO, MAJOR, or -1 for the end");
                }
                numbers[i] = number;
            }
            boolean isEnd = parts.length == 1 && numbers[0] == -1L;
            return new SeqEntry(numbers[0], isEnd ? -1L : numbers[2]);
        }

        /** {@code MAJOR.MINOR.INO} with a major number of at most {@link #MAJOR_MAX}. */
        static XattrIndexEntry parseXattr(String text) {
            String[] parts = PastedText.strip(text).split("\\.", -1);
            Long major = number(parts[0]);
            Long minor = parts.length == 3 ? number(parts[1]) : null;
            Long ino = parts.length == 3 ? number(parts[2]) : null;
            if (major == null || minor == null || ino == null) {
                throw new BadValue(
                        "bad index position entry argument '" + text
                                + "', it must be three numbers MAJOR.MINOR.INO with dots between them, try '1.2.3'",
                        "three numbers such as 1.2.3");
            }
            if (Long.compareUnsigned(major, MAJOR_MAX) > 0) {
                throw new BadValue(
                        "initial major index position '" + Long.toUnsignedString(major)
                                + "' must be between 0 and 255, inclusive.",
                        "three numbers such as 1.2.3");
            }
            return new XattrIndexEntry(major.intValue(), minor, ino);
        }

        private static @Nullable Long number(String text) {
            try {
                return new ByteSizes.CNumberConverter().convert(text);
            } catch (TypeConversionException _) {
                return null;
            }
        }

        private static String rest(String[] parts, int from) {
            return String.join(".", Arrays.copyOfRange(parts, from, parts.length));
        }
    }
}
