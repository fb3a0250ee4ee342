package org.scoutfs.app.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubFilesTest {
    private static final ScrubRecord HALF =
            new ScrubRecord(1000, 0, 5 << 20, "items 00ff", List.of("one thing", "a\u0000 name\ttoo"), 2);

    @TempDir
    private Path dir;

    private ScrubFiles files(boolean contents) {
        return new ScrubFiles(dir.resolve("new/scrub"), "0123", contents);
    }

    @Test
    void remembersWhatIsUnderWayUntilItHasEnded() throws Exception {
        ScrubFiles files = files(false);
        assertThat(files.running()).isEqualTo(ScrubRecord.NONE);
        assertThat(files.known()).isEqualTo(ScrubRecord.NONE);
        files.openLock().close();
        files.save(HALF);
        assertThat(files(false).running()).isEqualTo(HALF);
        assertThat(files(false).known()).as("has found something").isEqualTo(HALF);
        assertThat(files(true).running()).as("another subject").isEqualTo(ScrubRecord.NONE);

        ScrubRecord done = new ScrubRecord(1000, 2000, 9 << 20, "end", List.of(), 0);
        files.save(done);
        assertThat(files.running()).isEqualTo(ScrubRecord.NONE);
        assertThat(files.known()).isEqualTo(done);
        files.save(new ScrubRecord(3000, 0, 1, "items 00", List.of(), 0));
        assertThat(files.known()).as("nothing found so far").isEqualTo(done);
    }

    @Test
    void namesOfFilesAreForTheOwnerAlone() throws Exception {
        Path state = Files.createDirectories(dir.resolve("new/scrub"));
        ScrubFiles files = files(false);
        try (FileChannel _ = files.openLock()) {
            files.save(new ScrubRecord(1, 2, 3, "", HALF.problems(), 0));
            files.save(HALF);
            files.saveFailure("cannot look at one thing");
        }

        assertThat(files.running()).isEqualTo(HALF);
        for (String what : List.of("last", "running", "failed", "lock")) {
            assertThat(Files.getAttribute(state.resolve("0123." + what), "unix:mode"))
                    .as(what)
                    .isEqualTo(0100600);
        }
        for (String what : List.of("last", "running", "failed")) {
            assertThat(state.resolve("0123." + what + ".public")).content().doesNotContain("thing", "name");
        }
        assertThat(ScrubRecord.parse(Files.readString(state.resolve("0123.last.public")))
                        .problems())
                .hasSize(2);
        assertThat(new ScrubFacts("0123", true, HALF, "one thing").problems())
                .hasSize(2)
                .allSatisfy(problem -> {
                    assertThat(problem.what()).contains("one thing");
                    assertThat(problem.withoutFileNames().toString()).doesNotContain("one thing");
                });
    }

    @Test
    void beginsAnewAfterTextOfOtherForms() throws Exception {
        ScrubFiles files = files(false);
        Files.createDirectories(dir.resolve("new/scrub"));
        for (String text : List.of("", "began x\nplace y\n", "began 5\n", "place items 00\n")) {
            Files.writeString(dir.resolve("new/scrub/0123.running"), text);
            assertThat(files.running()).as(text).isEqualTo(ScrubRecord.NONE);
        }
        Files.writeString(dir.resolve("new/scrub/0123.running"), "later x\n" + HALF.text());
        assertThat(files.running()).isEqualTo(HALF);
    }
}
