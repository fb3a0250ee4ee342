package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.rules.StoredRules;

class LackingCopiesTest {
    @Test
    void aFileLacksOnlyTheCopiesThatItsRuleWants(@TempDir Path directory) throws Exception {
        try (RuledVolume v = new RuledVolume(directory)) {
            Callable<Boolean> test = () -> {
                v.setRules("[[rule]];name = 'tmp';path = '/tmp';archive = false;"
                        + "[[rule]];name = 'near';path = '/near';stores = 'disk'");
                InodeSet files = new InodeSet();
                for (String path : List.of("/all/a", "/near/b", "/tmp/c")) {
                    boolean _ = files.add(v.create(path, 100));
                }
                boolean _ = files.add(v.create("/all/empty", 0));

                assertThat(LackingCopies.report(v.context(), files)).isEqualTo(2);
                assertThat(v.lines.toString())
                        .containsPattern("/all/a has no copy in .*tape and .*disk\n")
                        .containsPattern("/near/b has no copy in \\S*disk\n");

                StoredRules.write(v.volume, "by hand");
                assertThat(LackingCopies.report(v.context(), files)).isEqualTo(3);
                assertThat(v.lines.toString()).contains("/tmp/c has no copy in any store, since its rule");
                return true;
            };
            v.cluster.together(List.of(test), 3600);
        }
    }
}
