package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

/** Keeps the commands few and alike. */
class CommandModelTest {
    private static final List<String> OF_MODULE = CommandTable.Group.MODULE.commands().stream()
            .map(CommandTable::commandName)
            .toList();

    private final List<CommandSpec> commands =
            runnable(Main.commandLine().getCommandSpec()).toList();

    private static Stream<CommandSpec> runnable(CommandSpec from) {
        return from.subcommands().isEmpty()
                ? Stream.of(from)
                : from.subcommands().values().stream().flatMap(line -> runnable(line.getCommandSpec()));
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("scoutfs ".length());
    }

    @Test
    void theGroupOfTheModuleHasTheCommandsOfTheReference() throws IOException {
        assertThat(Files.readAllLines(Path.of("../docs/dev/spec/interfaces/commands.md")).stream()
                        .dropWhile(line -> !line.startsWith("| Command | Operands and options |"))
                        .skip(2)
                        .takeWhile(line -> line.startsWith("|"))
                        .flatMap(row ->
                                Stream.of(row.substring(2, row.indexOf(" |")).split(", "))))
                .containsExactlyInAnyOrderElementsOf(OF_MODULE);
    }

    @Test
    void atMost58CommandsStandBesideThoseOfTheModule() {
        assertThat(commands.stream().map(CommandModelTest::name).filter(name -> !OF_MODULE.contains(name)))
                .hasSizeLessThanOrEqualTo(58);
    }

    @Test
    void s3OptionsStandOnlyWhereABucketIsFirstNamed() {
        assertThat(commands.stream()
                        .filter(command -> command.findOption("--endpoint") != null)
                        .map(CommandModelTest::name))
                .containsExactlyInAnyOrder("archive store add", "archive restore", "tape rebuild");
    }

    @Test
    void theOptionForTheVolumeHasTheSameNamesEverywhere() {
        assertThat(commands.stream()
                        .filter(command -> !OF_MODULE.contains(name(command)))
                        .flatMap(command -> command.options().stream())
                        .filter(option -> Stream.of(option.names()).anyMatch(List.of("-p", "--path")::contains)))
                .allSatisfy(option ->
                        assertThat(option.names()).as(name(option.command())).containsExactly("-p", "--path"));
    }
}
