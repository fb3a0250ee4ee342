package org.scoutfs.cli.command;

import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The layout of a command's help. The common options come first, in the order of their declarations. Other options name
 * their group, as in {@code @Option(order = HelpLayout.RARE)}.
 */
public final class HelpLayout {
    /** The option that names the volume. */
    public static final int FIRST = -2;

    /** Options that many commands share, such as {@code --json}. */
    public static final int SHARED = 1;

    /** Options for tuning and for special cases. */
    public static final int RARE = 2;

    /** Options for S3 buckets. */
    public static final int BUCKET = 3;

    /** The option for the help itself. */
    public static final int LAST = 4;

    /** A synopsis with more options than this is too long to read. */
    private static final int MAX_IN_SYNOPSIS = 10;

    private HelpLayout() {}

    /** Sets this layout for a command and all its subcommands. */
    static void apply(CommandLine line) {
        CommandSpec command = line.getCommandSpec();
        command.usageMessage().sortOptions(false);
        if (command.options().size() > MAX_IN_SYNOPSIS
                && command.requiredArgs().stream().noneMatch(ArgSpec::isOption)) {
            command.usageMessage().abbreviateSynopsis(true);
        }
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_FOOTER, HelpLayout::footer);
        line.getSubcommands().values().forEach(HelpLayout::apply);
    }

    /** Wraps the text below the options, except for the examples, which would no longer work when pasted. */
    private static String footer(Help help) {
        UsageMessageSpec usage = help.commandSpec().usageMessage();
        StringBuilder text = new StringBuilder();
        for (String line : usage.footer()) {
            int width = line.startsWith("  scoutfs ") ? Math.max(usage.width(), line.length() + 1) : usage.width();
            Help.join(help.ansi(), width, false, new String[] {line}, text);
        }
        return text.toString();
    }
}
