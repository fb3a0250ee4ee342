package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.scoutfs.common.command.BuildVersion;
import org.scoutfs.common.command.Failures;
import org.scoutfs.testing.Needs;
import picocli.CommandLine;

class MainTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final CommandLine scoutfs =
            Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));

    @Test
    void printsVersion() {
        assertThat(scoutfs.execute("--version")).isZero();
        assertThat(out.toString()).startsWith("scoutfs ");
    }

    /** Two builds of one version have to be told apart. */
    @Test
    void theVersionNamesTheCommitThatWasBuilt() {
        Needs.programs("git");
        Needs.that(Files.exists(Path.of("../.git")), "a git clone");
        assertThat(BuildVersion.text()).matches(".* \\([0-9a-f]{7,} of \\d{4}-\\d\\d-\\d\\d\\)");
    }

    @Test
    void aLoneHyphenIsAnOperand() {
        assertThat(InProcess.run("stat", "-").err()).contains("'-'", "No such file or directory");
    }

    @Test
    void printsHelp() {
        assertThat(scoutfs.execute("--help")).isZero();
        assertThat(out.toString()).contains("usage: scoutfs <command> [<args>]");
    }

    @Test
    void refusesToRunWithoutCommand() {
        assertThat(scoutfs.execute()).isEqualTo(Failures.FAILED);
        assertThat(err.toString()).startsWith("usage: scoutfs <command> [<args>]");
    }
}
