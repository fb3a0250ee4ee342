package org.scoutfs.archive.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RewritesTest {
    private static final int SECONDS = 45 * 60;

    /** Files arrive, are released and are read all the time. */
    @Test
    void aBusyAgentRewritesNoObjectOfABucketMoreThan2000TimesADay(@TempDir Path directory) throws Exception {
        try (RosterSite site = new RosterSite(directory, true)) {
            site.run(() -> {
                site.releaseEverything();
                site.first.start();
                long read = site.archived("/read");
                site.v.pause(5);
                site.first.written.clear();

                for (long end = site.v.now() + SECONDS; site.v.now() < end; site.v.pause(10)) {
                    site.v.create("/f" + site.v.now(), 5000);
                    site.first.read(read);
                }

                Map<String, Long> writes =
                        site.first.written.stream().collect(Collectors.groupingBy(name -> name, Collectors.counting()));
                writes.values().removeIf(count -> count <= 2);
                System.out.println(writes);
                assertThat(writes).containsKeys("lock", "position", "history", "expected/latest-state");
                assertThat(writes)
                        .allSatisfy((_, count) ->
                                assertThat(count * 86_400 / SECONDS).isLessThanOrEqualTo(2000));
            });
        }
    }
}
