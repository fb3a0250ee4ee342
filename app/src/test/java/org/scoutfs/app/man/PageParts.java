package org.scoutfs.app.man;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.scoutfs.app.CommandList;
import org.scoutfs.app.Main;
import org.scoutfs.app.facts.Alert;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.man.PartTable.Row;
import org.scoutfs.app.metrics.Metric;
import org.scoutfs.app.mount.MountHelp;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** The parts of pages that are made of the code, by the names that their marks have. */
final class PageParts {
    private PageParts() {}

    /** @param manualPage whether it is for a manual page, which has more than the pages in Markdown */
    static List<PartTable> of(String name, boolean manualPage) throws IOException {
        return switch (name) {
            case "mount options" -> List.of(mountOptions(entry -> true));
            case "alerts" -> alerts(manualPage);
            case "metrics" -> allMetrics();
            case "log messages" -> allMessages();
            case "log lines of the kernel module" -> List.of(linesOfTheModule());
            case "commands" -> ownCommands();
            case "exit codes" -> List.of(exitCodes());
            case "fenced variables" -> List.of(fencedVariables());
            default -> throw new AssertionError("there is no generated part '" + name + "'");
        };
    }

    private static PartTable mountOptions(Predicate<MountHelp.Entry> which) throws IOException {
        Set<String> ofTheModule = ofTheModule("mounting.md", "## Mount options\n");
        List<Row> rows = new ArrayList<>();
        for (MountHelp.Entry entry : MountHelp.entries()) {
            if (which.test(entry)) {
                String value = entry.defaultText();
                rows.add(new Row(
                        List.of(entry.usage()),
                        entry.changeable() ? " *" : "",
                        List.of(value, entry.meaning()),
                        entry.meaning()
                                + (value.isEmpty() ? "" : " Default " + value + ".")
                                + (ofTheModule.contains(entry.name()) ? "" : " The kernel module does not know it.")));
            }
        }
        return new PartTable("", List.of("Option", "Default", "Meaning"), rows);
    }

    private static List<PartTable> alerts(boolean manualPage) {
        List<PartTable> tables = new ArrayList<>();
        for (Alert.Severity severity : Alert.Severity.values()) {
            String title = sentence(severity.name().toLowerCase(Locale.ROOT)).replace(".", "");
            List<Row> rows = new ArrayList<>();
            for (Alert alert : Alert.values()) {
                if (alert.severity() == severity) {
                    Problem problem = alert.problem();
                    String what = sentence(problem.what());
                    String advice = sentence(problem.advice());
                    String text =
                            String.join(" ", what, advice, alert.details()).strip();
                    rows.add(new Row(List.of(alert.alertName()), "", List.of(what), text));
                }
            }
            tables.add(new PartTable(manualPage ? title : "", List.of(title, "Means"), rows));
        }
        return tables;
    }

    static String sentence(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1) + ".";
    }

    private static List<PartTable> allMetrics() {
        return Arrays.stream(Metric.values())
                .map(Metric::subject)
                .distinct()
                .map(subject -> metrics(
                        "Labels of all: " + subject,
                        Arrays.stream(Metric.values())
                                .filter(metric -> metric.subject().equals(subject))
                                .toList()))
                .toList();
    }

    private static PartTable metrics(String heading, Iterable<Metric> which) {
        List<Row> rows = new ArrayList<>();
        for (Metric metric : which) {
            String labels = metric.labels();
            rows.add(new Row(
                    List.of(metric.sampleName()),
                    " (" + metric.type().name().toLowerCase(Locale.ROOT) + ")",
                    List.of(metric.help(), labels),
                    metric.help() + (labels.isEmpty() ? "" : " Also labelled " + labels + ".")));
        }
        return new PartTable(heading, List.of("Metric", "Meaning", "Labels"), rows);
    }

    private static List<PartTable> allMessages() throws IOException {
        Map<String, List<Row>> sections = new LinkedHashMap<>();
        for (Message message : Message.all()) {
            String text = (message.cause() + " " + message.advice()).strip();
            sections.computeIfAbsent(message.section(), made -> new ArrayList<>())
                    .add(new Row(message.texts(), "", List.of(), text));
        }
        return sections.entrySet().stream()
                .map(section -> new PartTable(section.getKey(), List.of(), section.getValue()))
                .toList();
    }

    private static PartTable linesOfTheModule() throws IOException {
        List<Row> rows = new ArrayList<>();
        for (Message message : Message.all()) {
            for (Message.Text text : message.patterns()) {
                if (text.ofTheModule()) {
                    rows.add(Row.of(text.text(), text.level(), message.cause()));
                }
            }
        }
        return new PartTable("", List.of("Line", "Level", "Meaning"), rows);
    }

    /** What the reference manual does not list among the kernel module's: commands and mount options. */
    private static List<PartTable> ownCommands() throws IOException {
        Set<String> commands = ofTheModule("commands.md", "## Command reference\n");
        Set<String> options = ofTheModule("mounting.md", "## Mount options\n");
        List<Row> rows = commands(Main.commandLine().getCommandSpec())
                .filter(command -> command.parent().parent() == null && !commands.contains(command.name()))
                .map(command -> Row.of(command.name(), CommandList.firstSentence(command)))
                .toList();
        return List.of(
                new PartTable("", List.of("Command", "Does"), rows),
                mountOptions(entry -> !options.contains(entry.name())));
    }

    /** The first column of the first table behind a heading. */
    private static Set<String> ofTheModule(String page, String heading) throws IOException {
        String text = Files.readString(GeneratedPagesTest.ROOT.resolve("docs/dev/spec/interfaces/" + page));
        String table = text.substring(text.indexOf("\n|---", text.indexOf(heading)) + 1)
                .split("\n\n")[0];
        Set<String> names = Pattern.compile("(?m)^\\| ([^|]+) \\|")
                .matcher(table)
                .results()
                .flatMap(cell -> Arrays.stream(cell.group(1).split(", | / ")))
                .collect(Collectors.toSet());
        assertThat(names).as(page).hasSizeGreaterThan(10);
        return names;
    }

    private static PartTable exitCodes() {
        Map<List<String>, List<String>> commands = new LinkedHashMap<>();
        commands(Main.commandLine().getCommandSpec())
                .forEach(command -> command.usageMessage()
                        .exitCodeList()
                        .forEach((code, meaning) -> commands.computeIfAbsent(
                                        List.of(code, meaning), made -> new ArrayList<>())
                                .add(command.qualifiedName().replaceFirst("scoutfs ", ""))));
        List<Row> rows = new ArrayList<>();
        commands.forEach((code, names) ->
                rows.add(new Row(names, " " + code.getFirst(), List.of(code.getLast()), code.getLast())));
        return new PartTable("", List.of("Command and exit code", "Meaning"), rows);
    }

    /** Those that the help of the fence agent explains, each on a line. */
    private static PartTable fencedVariables() {
        List<Row> rows = commands(Main.commandLineFor("fenced").getCommandSpec())
                .flatMap(fenced -> Arrays.stream(fenced.usageMessage().footer()))
                .filter(line -> line.matches("  SCOUTFS_FENCED_\\w+  .*"))
                .map(line -> line.strip().split(" +", 2))
                .map(line -> Row.of(line[0], sentence(line[1])))
                .toList();
        assertThat(rows).isNotEmpty();
        return new PartTable("", List.of("Variable", "Meaning"), rows);
    }

    /** All that are shown in help, with those within others. */
    static Stream<CommandSpec> commands(CommandSpec from) {
        return from.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden())
                .flatMap(command -> Stream.concat(Stream.of(command), commands(command)));
    }
}
