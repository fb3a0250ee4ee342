package org.scoutfs.app.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which processes are agents, and what they name as their mount. */
class ArchiveAgentsTest {
    private static List<String> command(String words) {
        List<String> command =
                new ArrayList<>(List.of("java", "-p", "modules", "-cp", "x.jar", "org.scoutfs.app.Main"));
        command.addAll(List.of(words.split(" ")));
        return command;
    }

    @Test
    void onlyArchiveRunIsAnAgent() {
        assertThat(ArchiveAgents.isAgent(command("archive run --store s"))).isTrue();
        for (String other : List.of("archive verify --store run", "archive", "copy archive run", "mount -f a b")) {
            assertThat(ArchiveAgents.isAgent(command(other))).as(other).isFalse();
        }
        assertThat(ArchiveAgents.isAgent(List.of("sh", "-c", "scoutfs archive run")))
                .isFalse();
        assertThat(ArchiveAgents.isAgent(List.of())).isFalse();
    }

    @Test
    void theMountIsGivenInAnyForm() {
        for (String form : List.of("-p /mnt/a", "-p/mnt/a", "--path /mnt/a", "--path=/mnt/a")) {
            assertThat(ArchiveAgents.path(command("archive run --once " + form + " --store s")))
                    .as(form)
                    .isEqualTo("/mnt/a");
        }
        assertThat(ArchiveAgents.path(command("archive run --store s"))).isNull();
        assertThat(ArchiveAgents.path(command("archive run -p"))).isNull();
    }
}
