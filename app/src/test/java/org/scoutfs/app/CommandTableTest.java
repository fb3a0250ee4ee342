package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

class CommandTableTest {
    /** Texts that are no whole sentences yet, by command and argument. */
    private static final Set<String> UNFINISHED = Set.of();

    @ParameterizedTest
    @EnumSource(CommandTable.class)
    void nameIsThatOfTheClass(CommandTable command) {
        assertThat(new CommandLine(command.type()).getCommandName()).isEqualTo(command.commandName());
    }

    @ParameterizedTest
    @EnumSource(CommandTable.class)
    void helpShowsAnExample(CommandTable command) {
        for (String option : new String[] {"-?", "--help", "--usage"}) {
            InProcess.Result result = InProcess.run(command.commandName(), option);

            assertThat(result.exitCode()).isZero();
            assertThat(result.err()).isEmpty();
            assertThat(result.out())
                    .contains("Usage: scoutfs " + command.commandName())
                    .contains("Example");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "-h", "help", "no-such-command", "--help --all", "help --all"})
    void usageShowsTheMainCommandsUnlessItIsAskedForAll(String words) {
        InProcess.Result result = InProcess.run(words.split(" "));
        boolean all = words.endsWith("--all");

        assertThat(result.exitCode()).isEqualTo(words.startsWith("no") ? 1 : 0);
        String usage = result.out() + result.err();
        assertThat(usage.contains("Commands of the kernel module's utilities:\n"))
                .isEqualTo(all);
        assertThat(usage.contains("'scoutfs --help --all' shows")).isEqualTo(!all);
        for (CommandTable command : CommandTable.values()) {
            assertThat(usage.lines().anyMatch(line -> (line.strip() + " ").startsWith(command.commandName() + " ")))
                    .as(command.commandName())
                    .isEqualTo(all || CommandTable.MAIN.contains(command));
        }
    }

    @Test
    void helpNamesACommandThatIsNotThere() {
        assertThat(InProcess.run("help", "secure", "on").out()).startsWith("Usage: scoutfs secure on");
        InProcess.Result unknown = InProcess.run("help", "secure", "mkfs");
        assertThat(unknown.exitCode()).isEqualTo(1);
        assertThat(unknown.err()).isEqualTo("scoutfs: Unknown subcommand 'mkfs'.\n");
    }

    @Test
    void textsAreWholeSentences() {
        List<String> unfinished = new ArrayList<>();
        find(Main.commandLine().getCommandSpec(), unfinished);

        assertThat(unfinished).isSubsetOf(UNFINISHED);
    }

    /** Of a command the first line, which lists show by itself. */
    private static void find(CommandSpec command, List<String> unfinished) {
        if (!isSentence(command.usageMessage().description()[0])) {
            unfinished.add(command.qualifiedName());
        }
        for (ArgSpec argument : command.args()) {
            if (!argument.hidden() && !isSentence(String.join(" ", argument.description()))) {
                unfinished.add(command.qualifiedName() + " " + argument.paramLabel());
            }
        }
        command.subcommands().values().forEach(within -> find(within.getCommandSpec(), unfinished));
    }

    private static boolean isSentence(String text) {
        return text.replaceAll("%n$", "").endsWith(".");
    }

    @Test
    void namesAreTakenLiterally(@TempDir Path dir) throws IOException {
        Path list = Files.writeString(dir.resolve("list"), "other");
        List<String> names =
                List.of("@" + list, "@" + dir, "@@x", "\"a b\"", "${sys:user.home}", "a,b", "#a", "-f", "--", "help");
        for (String command : List.of("remove", "stat", "archive pin")) {
            String[] words = Stream.concat(Stream.of((command + " --").split(" ")), names.stream())
                    .toArray(String[]::new);
            CommandLine parsed = Main.commandLineFor(words)
                    .parseArgs(words)
                    .asCommandLineList()
                    .getLast();
            assertThat(parsed.getParseResult().matchedPositional(0).<List<?>>getValue())
                    .as(command)
                    .map(Object::toString)
                    .isEqualTo(names);
        }
    }
}
