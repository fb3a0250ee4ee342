package org.scoutfs.app;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.util.Arrays;
import org.scoutfs.app.requestfiles.CommandLines;
import org.scoutfs.common.command.BuildVersion;
import org.scoutfs.common.command.EmptyWords;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.command.Parsers;
import org.scoutfs.common.command.ShownWriter;
import org.scoutfs.common.output.ByteText;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.common.value.ByteSizes;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code scoutfs} command. Its subcommands stand in {@link CommandTable}. */
@Command(
        name = "scoutfs",
        description = {"A clustered POSIX file system for large archives.", "", "Supported format version: 1-2"},
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        synopsisHeading = "usage: ",
        customSynopsis = "scoutfs <command> [<args>]",
        commandListHeading = "")
public final class Main implements Runnable, CommandLines {
    private static final int BUFFER_BYTES = 64 << 10;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before run
    private CommandSpec spec;

    @Option(names = CommandList.ALL, description = "With --help: show all commands in their groups.")
    @SuppressWarnings("UnusedVariable") // the list of commands asks the model for it
    private boolean all;

    /** A successful command just returns: {@code System.exit} would first load the whole logging library (100 ms). */
    public static void main(String[] args) {
        if (args.length > 0 && args[0].equals("archive")) {
            HeapWatch.start();
        }
        String[] words = ProcessText.arguments(args);
        CommandLine line = commandLineFor(words);
        int exitCode = EmptyWords.execute(line, words);
        line.getOut().flush();
        line.getErr().flush();
        if (exitCode != ExitCode.OK) {
            System.exit(exitCode);
        }
    }

    /** With all commands. */
    public static CommandLine commandLine() {
        return build(CommandTable.values());
    }

    /** With the command that {@code args} begin with, or all if they begin with none. */
    public static CommandLine commandLineFor(String... args) {
        CommandTable command = args.length == 0 ? null : CommandTable.of(args[0]);
        if (command == null || command.needsAll()) {
            return commandLine();
        }
        // The models of the other archive commands would take a third of the time of a short one.
        for (Class<?> only : command.type().getAnnotation(Command.class).subcommands()) {
            if (command == CommandTable.ARCHIVE
                    && args.length > 1
                    && only.getAnnotation(Command.class).name().equals(args[1])) {
                CommandLine parent = Parsers.of(CommandSpec.create().name(args[0]), only);
                return configure(
                        Parsers.of(CommandSpec.forAnnotatedObject(new Main()).addSubcommand(args[0], parent)));
            }
        }
        return build(command);
    }

    @Override
    public CommandLine parserFor(String... words) {
        return commandLineFor(words);
    }

    private static CommandLine build(CommandTable... commands) {
        return configure(Parsers.of(
                new Main(), Arrays.stream(commands).map(CommandTable::type).toArray(Class<?>[]::new)));
    }

    private static CommandLine configure(CommandLine line) {
        addExitCodeHeadings(line);
        AuditLog.install(line);
        line.setOut(writer(FileDescriptor.out));
        line.setErr(writer(FileDescriptor.err));
        line.registerConverter(long.class, new ByteSizes.NumberConverter());
        line.registerConverter(Long.class, new ByteSizes.NumberConverter());
        line.registerConverter(int.class, new ByteSizes.IntConverter());
        line.registerConverter(Integer.class, new ByteSizes.IntConverter());
        line.setAbbreviatedOptionsAllowed(true);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setParameterExceptionHandler(Failures::usage);
        line.setExecutionExceptionHandler(Failures::failed);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandList::of);
        return line;
    }

    private static void addExitCodeHeadings(CommandLine line) {
        UsageMessageSpec usage = line.getCommandSpec().usageMessage();
        if (!usage.exitCodeList().isEmpty()) {
            usage.exitCodeListHeading("%nExit codes:%n");
        }
        line.getSubcommands().values().forEach(Main::addExitCodeHeadings);
    }

    private static PrintWriter writer(FileDescriptor to) {
        return new ShownWriter(new PrintWriter(
                ByteText.writer(new BufferedOutputStream(new FileOutputStream(to), BUFFER_BYTES)), true));
    }

    /** Reached only without a subcommand, which is a mistake in the call. */
    @Override
    public void run() {
        PrintWriter err = spec.commandLine().getErr();
        spec.commandLine().usage(ShownWriter.exact(err));
        throw new ParameterException(spec.commandLine(), "");
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"scoutfs " + BuildVersion.text()};
        }
    }
}
