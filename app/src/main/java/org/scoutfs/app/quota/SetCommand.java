package org.scoutfs.app.quota;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.QuotaReport;
import org.scoutfs.bulk.QuotaRules;
import org.scoutfs.bulk.QuotaSum;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaOwner;
import org.scoutfs.format.QuotaOwner.Kind;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.libc.Accounts;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs quota set}. */
@Command(
        name = "set",
        description = {
            "Set or lift the limits of a user, a group or a project.%n",
            "A limit that is not given stays as it is. A write fails when its file's user, group or project has reached"
                    + " a limit. Limits need the service scoutfs@MOUNT on one host.%n"
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs quota set -p /mnt/archive --user alice --size 1T --files 1M",
            "  scoutfs quota set -p /mnt/archive --project 42 --size none"
        })
final class SetCommand extends CommandWithHelp implements Callable<Integer> {
    private static final String NONE = "none";

    @Mixin
    private VolumePath path = new VolumePath();

    @Option(
            names = "--user",
            paramLabel = "USER",
            converter = UserConverter.class,
            description = "Limit this user, a name or a number.")
    private @Nullable QuotaOwner user;

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            converter = GroupConverter.class,
            description = "Limit this group, a name or a number.")
    private @Nullable QuotaOwner group;

    @Option(
            names = "--project",
            paramLabel = "ID",
            converter = ProjectConverter.class,
            description = "Limit the project with this number.")
    private @Nullable Long project;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            converter = SizeConverter.class,
            description = "Allow so many bytes, offline ones included; none lifts the limit.")
    private @Nullable Long size;

    @Option(
            names = "--files",
            paramLabel = "N",
            converter = CountConverter.class,
            description = "Allow so many files and directories; K, M, G are powers of 1000; none lifts the limit.")
    private @Nullable Long files;

    @Override
    public Integer call() throws FsException {
        QuotaOwner owner = owner();
        if (size == null && files == null) {
            throw mistake("give --size, --files or both");
        }
        try (IoctlFile mount = path.open()) {
            RuleStore store = RuleStore.of(mount);
            QuotaRules rules = QuotaRules.read(store);
            Limits limits = new Limits(store, rules, QuotaSum.read(mount::xattrTotals));
            boolean limited = set(limits, rules, owner, QuotaRule.OP_DATA, size);
            limited |= set(limits, rules, owner, QuotaRule.OP_INODE, files);
            if (limited) {
                warnOfSums(mount);
            }
        }
        return 0;
    }

    private QuotaOwner owner() {
        List<QuotaOwner> given = Stream.of(user, group, project == null ? null : new QuotaOwner(Kind.PROJECT, project))
                .filter(Objects::nonNull)
                .toList();
        if (given.size() != 1) {
            throw mistake("give one of --user, --group and --project");
        }
        return given.getFirst();
    }

    /** @return whether it has set a limit */
    private boolean set(Limits limits, QuotaRules rules, QuotaOwner owner, int op, @Nullable Long limit)
            throws FsException {
        if (limit == null) {
            return false;
        }
        limits.set(owner, op, limit);
        long other = rules.usageLimit(owner, op);
        if (Long.compareUnsigned(other, limit) < 0) {
            warn("a rule of quota-add still limits this " + owner.kind().word() + " to " + Long.toUnsignedString(other)
                    + (op == QuotaRule.OP_DATA ? " bytes" : " files") + "; 'scoutfs quota-list' shows it");
        }
        return limit != QuotaRules.NO_LIMIT;
    }

    private void warnOfSums(IoctlFile mount) throws FsException {
        QuotaReport report;
        try {
            report = ReportCommand.ask(mount);
        } catch (FsException e) {
            if (!IoctlFile.UNKNOWN.contains(e.errno())) {
                throw e;
            }
            warn("this mount cannot say whether a service keeps the sums; the limit needs scoutfs@MOUNT");
            return;
        }
        if (!ReportCommand.isKept(report)) {
            warn("no service keeps the sums, so the limit does not hold yet. A running one begins within seconds;"
                    + " else run: systemctl enable --now"
                    + " \"scoutfs@$(systemd-escape -p MOUNTPOINT)\"");
        }
    }

    private void warn(String text) {
        err().println("scoutfs quota set: warning: " + text);
    }

    private static QuotaOwner account(Kind kind, Accounts accounts, String text) {
        Integer id = accounts.id(PastedText.strip(text));
        if (id == null) {
            throw new BadValue(
                    "no such " + kind.word() + ": '" + text + "'", "a name that this host knows, or a number");
        }
        return new QuotaOwner(kind, Integer.toUnsignedLong(id));
    }

    /** A rule with the limit 0 would not hold for an owner without files, and other tools take 0 for no limit. */
    private static long limit(String text, ITypeConverter<Long> number) throws Exception {
        if (PastedText.strip(text).equalsIgnoreCase(NONE)) {
            return QuotaRules.NO_LIMIT;
        }
        long limit = number.convert(text);
        if (limit <= 0) {
            throw new BadValue("invalid limit '" + text + "'", "at least 1 and less than 2^63, or none for no limit");
        }
        return limit;
    }

    static final class UserConverter implements ITypeConverter<QuotaOwner> {
        @Override
        public QuotaOwner convert(String text) {
            return account(Kind.USER, Accounts.USERS, text);
        }
    }

    static final class GroupConverter implements ITypeConverter<QuotaOwner> {
        @Override
        public QuotaOwner convert(String text) {
            return account(Kind.GROUP, Accounts.GROUPS, text);
        }
    }

    static final class ProjectConverter extends ByteSizes.NumberConverter {
        ProjectConverter() {
            super("a number above 0", id -> id != 0, "invalid project '%s': 0 stands for no project");
        }
    }

    static final class SizeConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) throws Exception {
            return limit(text, new ByteSizes.SizeConverter());
        }
    }

    static final class CountConverter implements ITypeConverter<Long> {
        private static final Pattern COUNT = Pattern.compile("(\\d{1,18})|(\\d{1,9})([KMG])");

        @Override
        public Long convert(String text) throws Exception {
            return limit(text, CountConverter::count);
        }

        private static long count(String text) {
            Matcher count = COUNT.matcher(PastedText.strip(text).toUpperCase(Locale.ROOT));
            if (!count.matches()) {
                throw new BadValue("invalid number '" + text + "'", "a number such as 5000, 5K or 1M, or none");
            }
            return Long.parseLong(
                    count.group(1) != null
                            ? count.group(1)
                            : count.group(2) + "000".repeat("KMG".indexOf(count.group(3)) + 1));
        }
    }
}
