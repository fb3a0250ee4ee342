package org.scoutfs.app.mounted;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlErrors;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.progress.Progress;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.common.value.LimitedInput;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.vfs.ArchiveQueries.RulePosition;
import org.scoutfs.vfs.ArchiveQueries.Rules;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands on quota rules, {@code scoutfs quota-...}. */
public final class QuotaCommands {
    private QuotaCommands() {}

    @Command(name = "quota-add", description = "Add a quota rule.")
    public static final class Add extends OneRule {
        @Override
        void change(IoctlFile mount, QuotaRule rule) throws FsException {
            mount.addQuotaRule(rule);
        }
    }

    @Command(name = "quota-del", description = "Delete the quota rule that is the same in all fields.")
    public static final class Delete extends OneRule {
        @Override
        void change(IoctlFile mount, QuotaRule rule) throws FsException {
            mount.deleteQuotaRule(rule);
        }
    }

    @Command(
            name = "quota-list",
            description =
                    "List all quota rules, those that decide first in front, in the form that quota-restore takes.",
            footer = {"", "Example:", "  scoutfs quota-list -p /mnt/archive > rules"})
    public static final class Listing extends ListingCommand {
        @Mixin
        private final QuotaMount mount = new QuotaMount();

        @Mixin
        private final Order order = new Order();

        @Override
        protected void list(Output out) throws FsException {
            try (IoctlFile file = mount.open()) {
                order.rules(file).forEach(rule -> out.row(RuleText.row(rule)));
            }
        }
    }

    @Command(
            name = "quota-wipe",
            description = "Delete all quota rules.",
            footer = {"", "Example:", "  scoutfs quota-wipe -p /mnt/archive"})
    public static final class Wipe extends ManyRules {
        @Override
        public Integer call() throws FsException {
            try (IoctlFile file = mount.open()) {
                each("delete", order.rules(file), file::deleteQuotaRule);
            }
            return 0;
        }
    }

    @Command(
            name = "quota-restore",
            description = "Add the quota rules that standard input has, one a line, in the form of quota-list.",
            footer = {
                "",
                "All lines are read and checked before the first rule is added.",
                "",
                "Example:",
                "  scoutfs quota-restore -p /mnt/archive < rules"
            })
    public static final class Restore extends ManyRules {
        /** Enough for half a million rules. */
        private static final int MAX_INPUT_BYTES = 32 << 20;

        @Override
        public Integer call() throws FsException, IOException {
            List<QuotaRule> rules;
            try {
                byte[] text = LimitedInput.read(System.in, "standard input", MAX_INPUT_BYTES);
                rules = order.sorted(RuleText.parseAll(PastedText.decode(text)));
            } catch (FsException e) {
                throw shown(e);
            }
            try (IoctlFile file = mount.open()) {
                each("add", rules, file::addQuotaRule);
            }
            return 0;
        }
    }

    /** The mount whose rules a command is about. */
    static final class QuotaMount {
        @Option(
                names = {"-p", "--path"},
                required = true,
                paramLabel = "PATH",
                description = "Name any path within the mount.")
        @SuppressWarnings("NullAway.Init") // picocli sets it before the command runs
        private String path;

        IoctlFile open() throws FsException {
            return IoctlFile.open(path, OpenFlags.O_RDONLY);
        }
    }

    /** In which order a command takes all rules. */
    static final class Order {
        private static final int BATCH = 1024;

        @Option(
                names = {"-U", "--unsorted"},
                description = "Take the rules in the order in which they come, not those first that decide first.")
        private boolean unsorted;

        /** Those of a mount. */
        List<QuotaRule> rules(IoctlFile mount) throws FsException {
            List<QuotaRule> rules = new ArrayList<>();
            Rules found = new Rules(List.of(), new RulePosition(0, 0));
            do {
                RulePosition from = found.next();
                found = IoctlErrors.ask("GET_QUOTA_RULES ioctl failed", () -> mount.quotaRules(from, BATCH));
                rules.addAll(found.rules());
            } while (!found.rules().isEmpty());
            return sorted(rules);
        }

        List<QuotaRule> sorted(List<QuotaRule> rules) {
            return unsorted
                    ? rules
                    : rules.stream().sorted(Comparator.reverseOrder()).toList();
        }
    }

    /** A command that changes rules. */
    abstract static class Change extends CommandWithHelp implements Callable<Integer> {
        @Mixin
        final QuotaMount mount = new QuotaMount();

        /**
         * Says what is wrong with the text of a rule: on standard output, where the reference's commands say it. What
         * would be right is for people only, since scripts know the lines.
         *
         * @return what the command ends with
         */
        final FsException shown(FsException e) {
            out().println(PastedText.explained(String.valueOf(e.getMessage())));
            return ProgressOption.isTerminal(ProgressOption.STDERR)
                    ? new FsException(e.errno(), "", e)
                    : new FsException(e.errno(), "");
        }
    }

    /** A command that changes one rule. */
    @Command(
            footer = {
                "%nA rule is: PRIO V1,S1,F1 V2,S2,F2 V3,S3,F3 OP LIMIT FLAG",
                "The three V,S,F name a total of the totl tag: S is L to take V itself, P, U, G to take the project,"
                        + " user or group of the inode; with F = S instead of - the rule is only for inodes where that"
                        + " is V.",
                "OP is I for the creation of inodes, D for data. It fails when the total, or with FLAG = C instead of -"
                        + " the number of its attributes, has reached LIMIT.",
                "Of the rules that apply the one with the highest PRIO, 0..255, decides.",
                "",
                "Example:",
                "  scoutfs ${COMMAND-NAME} -p /mnt/archive -r '7 13,L,- 15,P,S 0,U,- I 1000 C'",
                "With this rule, creation in project 15 fails once 1000 attributes make up the total 13.15.UID."
            })
    abstract static class OneRule extends Change {
        @Option(
                names = {"-r", "--rule"},
                required = true,
                paramLabel = "RULE",
                description = "Take this rule, in quotes.")
        @SuppressWarnings("NullAway.Init") // picocli sets it before call
        private String text;

        abstract void change(IoctlFile mount, QuotaRule rule) throws FsException;

        @Override
        public final Integer call() throws FsException {
            QuotaRule rule;
            try {
                rule = RuleText.parse(text);
            } catch (FsException e) {
                throw shown(e);
            }
            try (IoctlFile file = mount.open()) {
                IoctlErrors.order("MOD_QUOTA_RULE ioctl failed", () -> change(file, rule), OneRule::why);
            }
            return 0;
        }

        private static String why(Errno errno) {
            return switch (errno) {
                case EEXIST -> "there is such a --rule already";
                case ENOENT -> "there is no such --rule; quota-list shows those that there are";
                case EINVAL ->
                    "two names of the --rule select different values of one attribute, or one selects a literal";
                default -> "";
            };
        }
    }

    /** A command that changes one rule after another; it stops at the first that fails and shows that one. */
    abstract static class ManyRules extends Change {
        @Mixin
        final Order order = new Order();

        @Mixin
        private final ProgressOption progressOption = new ProgressOption();

        interface Step {
            void apply(QuotaRule rule) throws FsException;
        }

        /** @param verb what the step does to a rule, for the message */
        final void each(String verb, List<QuotaRule> rules, Step step) throws FsException {
            String name = commandLine().getCommandName();
            try (Progress progress = progressOption.start(err(), name, Progress.Unit.RULES, rules.size(), false)) {
                for (QuotaRule rule : rules) {
                    try {
                        step.apply(rule);
                    } catch (FsException e) {
                        out().println("Failed to " + verb + " following rule:");
                        out().println("    " + RuleText.format(rule));
                        throw new FsException(e.errno(), "Error: " + Failures.text(e.errno()), e);
                    }
                    progress.add(1);
                }
            }
        }
    }
}
