package org.scoutfs.app.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.app.facts.Problem;

class ProblemLogTest {
    private final StringWriter text = new StringWriter();
    private final ProblemLog log = new ProblemLog(new PrintWriter(text));

    private List<String> lines() {
        return text.toString()
                .lines()
                .map(line -> line.substring("[2026-01-01 00:00:00] ".length()))
                .toList();
    }

    @Test
    void tellsBeginAndEndOnceAndNothingOfAMoment() {
        Problem low = new Problem("Low", false, "volume 1", "4 % are free", "delete files");
        Problem lower = new Problem("Low", false, "volume 1", "3 % are free", "delete files");
        Problem moment = new Problem("Down", true, "f.1.r.2", "no answer", "look");

        log.update(List.of(low, moment));
        assertThat(lines()).isEmpty();
        log.update(List.of(lower));
        log.update(List.of(low));
        assertThat(lines()).containsExactly("warning: volume 1: 3 % are free. What to do: delete files");
        log.update(List.of());
        log.update(List.of(low));
        log.update(List.of());
        assertThat(lines()).hasSize(1);
        log.update(List.of());
        log.update(List.of());
        assertThat(lines()).hasSize(2).last().isEqualTo("over: volume 1: 3 % are free");
    }
}
