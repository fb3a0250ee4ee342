package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import picocli.CommandLine;

/** The last line of a failed command has an errno only where that is the cause. */
class FailureLinesTest {
    private static String failure(Exception e, String... command) {
        CommandLine line = Main.commandLineFor(command);
        for (String word : command) {
            line = line.getSubcommands().get(word);
        }
        StringWriter err = new StringWriter();
        line.setErr(new PrintWriter(err, true));
        assertThat(Failures.failed(e, line, null)).isOne();
        return err.toString();
    }

    @Test
    void refusalsOfTheArchiveHaveNoErrno() {
        assertThat(failure(new FsException(Errno.ERANGE, "a pin must end sooner"), "archive", "pin"))
                .isEqualTo("a pin must end sooner\nscoutfs: archive pin failed\n");
        assertThat(failure(new FsException(Errno.EIO, "it is not blank"), "tape", "label"))
                .isEqualTo("it is not blank\nscoutfs: tape label failed\n");
        assertThat(failure(new FsException(Errno.EIO, "", new IOException("shown already")), "tape", "repack"))
                .isEqualTo("scoutfs: tape repack failed\n");
        assertThat(Failures.reason(new FsException(Errno.ESTALE, "the store is behind")))
                .isEqualTo("the store is behind");
    }

    @Test
    void failuresWithoutAnErrnoGetNone() {
        assertThat(failure(new IOException("the port is taken"), "metrics")).endsWith("scoutfs: metrics failed\n");
    }

    @Test
    void trueCausesStay() {
        assertThat(failure(new FsException(Errno.EIO), "archive", "stage")).endsWith(": Input/output error (5)\n");
        assertThat(failure(new FsException(Errno.ENOSPC, "cannot stage /a"), "archive", "stage"))
                .endsWith(": No space left on device (28)\n");
        assertThat(failure(new NoSuchFileException("/a"), "archive", "rules"))
                .endsWith(": No such file or directory (2)\n");
        assertThat(failure(new FsException(Errno.EIO, "cannot read"), "release"))
                .endsWith(": Input/output error (5)\n");
    }
}
