package org.scoutfs.app.mounted;

import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.TreeAttributes;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.ioctl.IoctlErrors;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.StatMore;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.common.value.Times;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveFiles.AttrX;
import org.scoutfs.vfs.ArchiveQueries.HiddenNames;
import org.scoutfs.vfs.ArchiveQueries.XattrPosition;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands on attributes of files that other programs do not know. */
public final class AttributeCommands {
    private AttributeCommands() {}

    @Command(
            name = "stat",
            description = "Show what stat(1) does not of a file or directory on a mounted volume.",
            footer = {"", "Example:", "  scoutfs stat -s data_version /mnt/archive/file"})
    public static final class Stat extends ListingCommand {
        private static final long MASK = ArchiveFiles.ATTR_META_SEQ
                | ArchiveFiles.ATTR_DATA_SEQ
                | ArchiveFiles.ATTR_DATA_VERSION
                | ArchiveFiles.ATTR_ONLINE_BLOCKS
                | ArchiveFiles.ATTR_OFFLINE_BLOCKS
                | ArchiveFiles.ATTR_CRTIME;

        @Parameters(arity = "1..*", paramLabel = "FILE", description = ManyFiles.FILES)
        private List<String> paths = List.of();

        @Option(
                names = {"-r", "-R", "--recursive"},
                description = ManyFiles.RECURSIVE)
        private boolean recursive;

        @Option(
                names = {"-s", "--single-field"},
                paramLabel = "FIELD",
                description = "Print only the value of this field.")
        private @Nullable String single;

        @Override
        protected void list(Output out) throws FsException {
            ManyFiles files = new ManyFiles(paths, recursive, err());
            files.forEach((path, file) -> {
                out.row(files.named(
                        path,
                        row(IoctlErrors.ask("ioctl failed", file::statMore)).only(single)));
                files.below(
                        path,
                        file,
                        BulkOrder.GET_TREE_ATTRIBUTES,
                        TreeAttributes.asking(MASK),
                        (name, found) ->
                                out.row(files.named(name, row(statMore(found)).only(single))));
            });
        }

        private static StatMore statMore(AttrX x) {
            return new StatMore(
                    x.metaSeq(), x.dataSeq(), x.dataVersion(), x.onlineBlocks(), x.offlineBlocks(), x.crtime());
        }

        static NamedValues row(StatMore stat) {
            Timespec crtime = stat.crtime();
            return new NamedValues(NamedValues.Style.PADDED)
                    .unsigned("meta_seq", stat.metaSeq())
                    .unsigned("data_seq", stat.dataSeq())
                    .unsigned("data_version", stat.dataVersion())
                    .unsigned("online_blocks", stat.onlineBlocks())
                    .unsigned("offline_blocks", stat.offlineBlocks())
                    .text("crtime", String.format(Locale.ROOT, "%d.%09d", crtime.seconds(), crtime.nanos()));
        }
    }

    @Command(
            name = "get-attr-x",
            modelTransformer = GetAttrX.Options.class,
            description = {
                "Show attributes of a file or directory beyond those of stat(1): all of them, or those asked for.",
                "A single one is shown without its name. Times are SECONDS.NANOSECONDS, the nanoseconds not padded."
            },
            footer = {"", "Example:", "  scoutfs get-attr-x --data_version --offline_blocks /mnt/archive/file"})
    public static final class GetAttrX extends ListingCommand {
        @Parameters(arity = "1..*", paramLabel = "FILE", description = ManyFiles.FILES)
        private List<String> paths = List.of();

        @Option(
                names = {"-R", "--recursive"},
                description = ManyFiles.RECURSIVE)
        private boolean recursive;

        /** An option for each attribute. */
        static final class Options implements IModelTransformer {
            @Override
            public CommandSpec transform(CommandSpec command) {
                for (Attribute attribute : Attribute.values()) {
                    command.addOption(OptionSpec.builder(attribute.letter, attribute.option())
                            .type(boolean.class)
                            .description("Show " + attribute.meaning + ".")
                            .build());
                }
                return command;
            }
        }

        @Override
        protected void list(Output out) throws FsException {
            Set<Attribute> asked = EnumSet.allOf(Attribute.class);
            asked.removeIf(attribute -> !commandLine().getParseResult().hasMatchedOption(attribute.option()));
            Set<Attribute> shown = asked.isEmpty() ? EnumSet.allOf(Attribute.class) : asked;
            long mask = shown.stream().mapToLong(attribute -> attribute.bit).sum();
            ManyFiles files = new ManyFiles(paths, recursive, err());
            files.forEach((path, file) -> {
                AttrX own = IoctlErrors.ask("attr_x ioctl failed on '" + path + "'", () -> file.getAttrX(mask));
                out.row(files.named(path, row(own, shown)));
                files.below(
                        path,
                        file,
                        BulkOrder.GET_TREE_ATTRIBUTES,
                        TreeAttributes.asking(mask),
                        (name, found) -> out.row(files.named(name, row(found, shown))));
            });
        }

        /** A single attribute is bare. */
        static NamedValues row(AttrX attributes, Set<Attribute> shown) throws FsException {
            NamedValues row = new NamedValues(NamedValues.Style.COLON);
            shown.forEach(attribute -> attribute.addTo(row, attributes));
            return shown.size() == 1 ? row.only(shown.iterator().next().label()) : row;
        }
    }

    @Command(
            name = "set-attr-x",
            modelTransformer = SetAttrX.Options.class,
            description = {
                "Set attributes of a file or directory beyond those of stat(1), all at once or none.",
                "A size or a data version can only be set on a file whose data version is 0. The new version is not 0,"
                        + " and a size above 0 needs one. In a tree, only regular files get these and retention."
            },
            footer = {"", "Example:", "  scoutfs set-attr-x -R --project_id 42 /mnt/archive/project"})
    public static final class SetAttrX extends CommandWithHelp implements Callable<Integer> {
        @Parameters(arity = "1..*", paramLabel = "FILE", description = ManyFiles.FILES)
        private List<String> paths = List.of();

        @Option(
                names = {"-R", "--recursive"},
                description = ManyFiles.RECURSIVE)
        private boolean recursive;

        /** An option for each attribute. */
        static final class Options implements IModelTransformer {
            @Override
            public CommandSpec transform(CommandSpec command) {
                for (Attribute attribute : Attribute.values()) {
                    String description =
                            isIgnored(attribute) ? "Accept a value, and ignore it." : "Set " + attribute.meaning + ".";
                    command.addOption(OptionSpec.builder(attribute.letter, attribute.option())
                            .paramLabel(attribute.form)
                            .type(attribute.isTime() ? Timespec.class : Long.class)
                            .converters(converter(attribute))
                            .description(description)
                            .build());
                }
                return command;
            }

            private static boolean isIgnored(Attribute attribute) {
                return attribute.form.equals("SEQ") || attribute.form.equals("BLOCKS");
            }

            private static ITypeConverter<?> converter(Attribute attribute) {
                return attribute.isTime()
                        ? new Times.TimeConverter()
                        : attribute == Attribute.RETENTION ? new BitConverter() : new ByteSizes.CNumberConverter();
            }
        }

        private static final class BitConverter extends ByteSizes.CNumberConverter {
            BitConverter() {
                super("0 or 1", value -> value == 0 || value == 1, "invalid retention value '%s', must be 0 or 1");
            }
        }

        @Override
        public Integer call() throws FsException {
            AttrX given = attributes();
            ManyFiles files = new ManyFiles(paths, recursive, err());
            files.forEach((path, file) -> {
                AttrX own = files.isTree(file) ? TreeAttributes.forOtherTypes(given) : given;
                IoctlErrors.order(
                        "attr_x ioctl failed on '" + path + "'",
                        () -> file.setAttrX(own),
                        errno -> errno == Errno.EINVAL ? why(file) : "");
                files.below(path, file, BulkOrder.SET_TREE_ATTRIBUTES, given, (_, _) -> {});
            });
            return 0;
        }

        private String why(IoctlFile file) throws FsException {
            boolean sized = isGiven(Attribute.SIZE);
            boolean versioned = isGiven(Attribute.DATA_VERSION);
            return Refused.first(
                    versioned && number(Attribute.DATA_VERSION) == 0 ? "--data_version must not be 0" : "",
                    isGiven(Attribute.RETENTION) || sized || versioned ? Refused.noRegularFile("FILE", file) : "",
                    sized || versioned ? Refused.written(file) : "",
                    number(Attribute.SIZE) != 0 && !versioned ? "--size needs --data_version" : "");
        }

        private AttrX attributes() {
            long mask = 0;
            for (Attribute attribute : Attribute.values()) {
                mask |= isGiven(attribute) ? attribute.bit : 0;
            }
            return new AttrX(
                    mask,
                    0,
                    number(Attribute.META_SEQ),
                    number(Attribute.DATA_SEQ),
                    number(Attribute.DATA_VERSION),
                    number(Attribute.ONLINE_BLOCKS),
                    number(Attribute.OFFLINE_BLOCKS),
                    value(Attribute.CTIME) instanceof Timespec time ? time : Timespec.ZERO,
                    value(Attribute.CRTIME) instanceof Timespec time ? time : Timespec.ZERO,
                    number(Attribute.SIZE),
                    number(Attribute.RETENTION) == 1,
                    number(Attribute.PROJECT_ID));
        }

        private boolean isGiven(Attribute attribute) {
            return value(attribute) != null;
        }

        /** 0 if it was not given. */
        private long number(Attribute attribute) {
            return value(attribute) instanceof Long number ? number : 0;
        }

        private @Nullable Object value(Attribute attribute) {
            return commandLine().getParseResult().matchedOptionValue(attribute.option(), null);
        }
    }

    @Command(
            name = "setattr",
            description = {
                "Give a new, empty file what a restored one had: size, data version, times.",
                "This works only on a file whose data version is still 0. Times that are not given become the epoch."
            },
            footer = {
                "",
                "Example:",
                "  scoutfs setattr -V 3 -s 10M -o /mnt/archive/file      10 MiB of version 3, all offline"
            })
    public static final class Setattr extends FileChange {
        @Option(
                names = {"-t", "--ctime"},
                paramLabel = "SECONDS.NANOSECONDS",
                converter = Times.TimeConverter.class,
                description = "Set the time of the last change of attributes.")
        private Timespec ctime = Timespec.ZERO;

        @Option(
                names = {"-r", "--crtime"},
                paramLabel = "SECONDS.NANOSECONDS",
                converter = Times.TimeConverter.class,
                description = "Set the time of creation.")
        private Timespec crtime = Timespec.ZERO;

        @Option(
                names = {"-V", "--data-version"},
                paramLabel = "VERSION",
                converter = ByteSizes.CNumberConverter.class,
                description = "Set the version of the contents, not 0.")
        private @Nullable Long dataVersion;

        @Option(
                names = {"-s", "--size"},
                paramLabel = "BYTES",
                converter = ByteSizes.CSizeConverter.class,
                description = "Set the size; above 0 it needs a data version.")
        private @Nullable Long size;

        @Option(
                names = {"-o", "--offline"},
                description = "Make all of the size offline, which is above 0.")
        private boolean offline;

        @Override
        int flags() {
            return OpenFlags.O_WRONLY;
        }

        @Override
        void check() {
            if (dataVersion != null && dataVersion == 0) {
                throw mistake("data version must not be 0");
            }
            // A size of 0 is what a new file has.
            if (size != null && size != 0 && dataVersion == null) {
                throw mistake("must provide a data version with a size");
            }
            if (offline && size == null) {
                throw mistake("must provide a size with offline");
            }
        }

        @Override
        void change(IoctlFile file) throws FsException {
            long newVersion = dataVersion == null ? 0 : dataVersion;
            long newSize = size == null ? 0 : size;
            IoctlErrors.order(
                    "setattr_more ioctl failed on '" + path() + "'",
                    () -> file.setattrMore(newVersion, newSize, offline ? 1 : 0, ctime, crtime),
                    errno -> errno == Errno.EINVAL
                            ? Refused.first(
                                    offline && newSize == 0 ? "--offline needs a size above 0" : "",
                                    Refused.noRegularFile("FILE", file),
                                    Refused.written(file))
                            : "");
        }
    }

    @Command(
            name = "list-hidden-xattrs",
            description =
                    "List the names of a file's extended attributes with the hide tag, which listxattr(2) leaves out.",
            footer = {"", "Example:", "  scoutfs list-hidden-xattrs /mnt/archive/file"})
    public static final class HiddenXattrs extends FileListing {
        private static final int BUFFER_BYTES = 64 << 10;

        @Override
        void list(IoctlFile file, Output out) throws FsException {
            HiddenNames found = new HiddenNames(List.of(), new XattrPosition(0, 0));
            do {
                XattrPosition from = found.next();
                found = IoctlErrors.ask("listxattr_hidden ioctl failed", () -> file.listHidden(from, BUFFER_BYTES));
                found.names().forEach(name -> out.row(row(name)));
            } while (!found.names().isEmpty());
        }

        /** Shows what does not print as question marks. */
        static Row row(byte[] name) {
            String shown = new String(name, StandardCharsets.ISO_8859_1).replaceAll("[^ -~]", "?");
            return NamedValues.shownAs(shown + "\n").text("name", NameText.decode(name));
        }
    }

    /**
     * The attributes of files beyond those of stat(1), in the order in which they are shown. Each is an option of
     * {@link GetAttrX} and of {@link SetAttrX}.
     */
    enum Attribute {
        META_SEQ(ArchiveFiles.ATTR_META_SEQ, "-m", "SEQ", "the seq of the last change of attributes or contents"),
        DATA_SEQ(ArchiveFiles.ATTR_DATA_SEQ, "-d", "SEQ", "the seq of the last change of contents"),
        DATA_VERSION(ArchiveFiles.ATTR_DATA_VERSION, "-v", "VERSION", "the version of the contents"),
        ONLINE_BLOCKS(ArchiveFiles.ATTR_ONLINE_BLOCKS, "-n", "BLOCKS", "the number of 4 KiB blocks on the data device"),
        OFFLINE_BLOCKS(ArchiveFiles.ATTR_OFFLINE_BLOCKS, "-f", "BLOCKS", "the number of released 4 KiB blocks"),
        CTIME(ArchiveFiles.ATTR_CTIME, "-c", "SECONDS.NANOSECONDS", "the time of the last change of attributes"),
        CRTIME(ArchiveFiles.ATTR_CRTIME, "-r", "SECONDS.NANOSECONDS", "the time of creation"),
        SIZE(ArchiveFiles.ATTR_SIZE, "-s", "BYTES", "the size"),
        RETENTION(ArchiveFiles.ATTR_RETENTION, "-t", "0|1", "whether the file is protected from change (1) or not (0)"),
        PROJECT_ID(ArchiveFiles.ATTR_PROJECT_ID, "-p", "ID", "the project id, 0 for none");

        final long bit;
        final String letter;
        final String form;
        final String meaning;

        /**
         * @param form of its values, for help
         * @param meaning with an article
         */
        Attribute(long bit, String letter, String form, String meaning) {
            this.bit = bit;
            this.letter = letter;
            this.form = form;
            this.meaning = meaning;
        }

        /** In outputs. */
        String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Its long option. */
        String option() {
            return "--" + label();
        }

        boolean isTime() {
            return this == CTIME || this == CRTIME;
        }

        void addTo(NamedValues row, AttrX from) {
            switch (this) {
                case META_SEQ -> row.unsigned(label(), from.metaSeq());
                case DATA_SEQ -> row.unsigned(label(), from.dataSeq());
                case DATA_VERSION -> row.unsigned(label(), from.dataVersion());
                case ONLINE_BLOCKS -> row.unsigned(label(), from.onlineBlocks());
                case OFFLINE_BLOCKS -> row.unsigned(label(), from.offlineBlocks());
                case CTIME -> row.text(label(), text(from.ctime()));
                case CRTIME -> row.text(label(), text(from.crtime()));
                case SIZE -> row.unsigned(label(), from.size());
                case RETENTION -> row.flag(label(), from.retention());
                case PROJECT_ID -> row.unsigned(label(), from.projectId());
            }
        }

        /** The nanoseconds are not padded: the reference's command does the same. */
        private static String text(Timespec time) {
            return time.seconds() + "." + time.nanos();
        }
    }
}
