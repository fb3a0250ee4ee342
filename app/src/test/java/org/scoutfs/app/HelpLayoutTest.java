package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.scoutfs.common.command.Parsers;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class HelpLayoutTest {
    @Test
    void commonOptionsComeFirst() {
        assertThat(InProcess.run("archive", "run", "--help").out())
                .containsSubsequence("  -p, --path", "  --once", "  --poll-ms", "  -?, --help");
    }

    @Test
    void linesEndOnlyBetweenWords() {
        String word = "https://s3.example.org/a.conf";
        String text = (word + " ").repeat(10).strip();
        CommandSpec command = CommandSpec.create()
                .addOption(OptionSpec.builder("--far").description(text).build());
        command.usageMessage().description(text).footer(text);

        String help = Parsers.of(command).getUsageMessage(Help.Ansi.OFF);

        assertThat(help.split("\\s+", -1)).filteredOn(word::equals).hasSize(30);
        assertThat(help.lines()).allMatch(line -> line.length() <= 80);
        assertThat(help).contains("\n      --far   " + word, "\n" + " ".repeat(16) + word);
    }

    @Test
    void examplesStayOnOneLine() {
        assertThat(InProcess.run("archive", "settings", "--help").out())
                .contains("/mnt/volume --high-water 85 --low-water 75 --keep-past 90d\n");
    }
}
