package org.scoutfs.cli.command;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The order of the options in a command's help. The common options come first, in the order of their declarations.
 * Other options name their group, as in {@code @Option(order = HelpOrder.RARE)}.
 */
public final class HelpOrder {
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

    private HelpOrder() {}

    /** Sets this order for a command and all its subcommands. */
    static void apply(CommandLine line) {
        CommandSpec command = line.getCommandSpec();
        command.usageMessage().sortOptions(false);
        if (command.options().size() > MAX_IN_SYNOPSIS
                && command.requiredArgs().stream().noneMatch(ArgSpec::isOption)) {
            command.usageMessage().abbreviateSynopsis(true);
        }
        line.getSubcommands().values().forEach(HelpOrder::apply);
    }
}
