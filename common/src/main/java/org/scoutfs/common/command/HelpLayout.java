package org.scoutfs.common.command;

import java.util.function.Supplier;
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

    /** A width at which picocli wraps no paragraph. */
    private static final int UNWRAPPED_WIDTH = 4000;

    /** The indent of a continued description in picocli's tables, without the column of the long options. */
    private static final int TABLE_INDENT = 8;

    private HelpLayout() {}

    /** Sets this layout for a command and all its subcommands. */
    static void apply(CommandLine line) {
        CommandSpec command = line.getCommandSpec();
        command.usageMessage().sortOptions(false);
        if (command.options().size() > MAX_IN_SYNOPSIS
                && command.requiredArgs().stream().noneMatch(ArgSpec::isOption)) {
            command.usageMessage().abbreviateSynopsis(true);
        }
        var sections = line.getHelpSectionMap();
        sections.put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, help -> wrapped(help, help::description, 0));
        sections.put(UsageMessageSpec.SECTION_KEY_PARAMETER_LIST, help -> table(help, help::parameterList));
        sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, help -> table(help, help::optionList));
        sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, help -> wrapped(help, help::footer, 0));
        line.getSubcommands().values().forEach(HelpLayout::apply);
    }

    private static String table(Help help, Supplier<String> section) {
        CommandSpec command = help.commandSpec();
        int longOptions =
                help.calcLongOptionColumnWidth(command.options(), command.positionalParameters(), help.colorScheme());
        return wrapped(help, section, TABLE_INDENT + longOptions);
    }

    /**
     * Wraps a section only at blanks, since picocli would also cut paths and addresses at their dots and colons.
     * Examples stay on one line, so that they work when pasted.
     */
    private static String wrapped(Help help, Supplier<String> section, int indent) {
        UsageMessageSpec usage = help.commandSpec().usageMessage();
        int width = usage.width();
        usage.width(UNWRAPPED_WIDTH);
        try {
            StringBuilder text = new StringBuilder();
            for (String line : section.get().lines().toList()) {
                text.append(line.startsWith("  scoutfs ") ? line : wrappedLine(line, width, indent))
                        .append('\n');
            }
            return text.toString();
        } finally {
            usage.width(width);
        }
    }

    private static String wrappedLine(String line, int width, int indent) {
        StringBuilder text = new StringBuilder();
        int column = 0;
        // Each word comes with the blanks before it. Colours take no room.
        for (String word : line.split("(?<! )(?= )", -1)) {
            String visible = word.replaceAll("\\e\\[[0-9;]*m", "");
            if (column > indent && column + visible.length() >= width) {
                text.append('\n').append(" ".repeat(indent)).append(word.stripLeading());
                column = indent + visible.stripLeading().length();
            } else {
                text.append(word);
                column += visible.length();
            }
        }
        return text.toString();
    }
}
