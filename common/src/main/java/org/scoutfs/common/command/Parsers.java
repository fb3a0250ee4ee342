package org.scoutfs.common.command;

import picocli.CommandLine;

/** Makes all parsers of command lines, so that each takes its arguments literally. */
public final class Parsers {
    private Parsers() {}

    /**
     * Returns a parser for a command and its subcommands. By default the library replaces {@code @NAME} with the words
     * in the file NAME, even after {@code --}; strips quotes if a system property says so; and loses the bytes of paths
     * that are not UTF-8.
     *
     * @param subcommands those that the command's annotation does not name; settings reach none that is added later
     */
    public static CommandLine of(Object command, Class<?>... subcommands) {
        CommandLine line = new CommandLine(command);
        for (Class<?> subcommand : subcommands) {
            line.addSubcommand(new CommandLine(subcommand));
        }
        EmptyWords.prepare(line);
        HelpLayout.apply(line);
        return line.setExpandAtFiles(false).setTrimQuotes(false);
    }
}
