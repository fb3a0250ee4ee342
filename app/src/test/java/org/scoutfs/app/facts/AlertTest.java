package org.scoutfs.app.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class AlertTest {
    /** {@code scoutfs status}, Prometheus and the manual tell of it at the same time. */
    @Test
    void thresholdsAreThoseOfTheRules() throws IOException {
        String rules = Files.readString(Path.of("../packaging/monitoring/scoutfs.rules.yml"));

        assertThat(rules)
                .contains("scoutfs_metadata_size_bytes) < " + Problem.META_LOW + "\n")
                .contains("{kind=\"operation\"} >= " + Problem.SLOW_WAIT_SECONDS + "\n")
                .contains("scoutfs_data_size_bytes) < " + Problem.DATA_LOW + " unless ")
                .contains("scoutfs_archive_backlog_oldest_timestamp_seconds) > " + Problem.ARCHIVE_LATE_SECONDS / 3600
                        + " * 3600\n");
        assertThat(Alert.METADATA_LOW.problem().what())
                .contains("less than " + Math.round(100 * Problem.META_LOW) + " % ");
        assertThat(Alert.DATA_LOW.problem().what()).contains("less than " + Math.round(100 * Problem.DATA_LOW) + " % ");
        assertThat(Alert.ARCHIVE_BEHIND.problem().what())
                .contains("more than " + Problem.ARCHIVE_LATE_SECONDS / 3600 + " hours");
    }

    @Test
    void pageWithoutALoginNamesTheHostButNotTheProgram() {
        Problem problem = Alert.PROGRAMS_WAIT
                .problem("/mnt/a", "")
                .withReasonOfDaemon(
                        "fsync of inode 7 by secret.sh (process 9) has waited 5 s; held up by 10.0.0.2 (mount 1)");

        assertThat(problem.withoutFileNames().what())
                .isEqualTo("programs wait: fsync of inode 7 has waited 5 s; held up by 10.0.0.2 (mount 1)");
        assertThat(Alert.FILE_LOCKS_LOCAL
                        .problem("/mnt/a", "")
                        .withReasonOfDaemon("inode 7 was locked by secret.sh (process 9)")
                        .withoutFileNames()
                        .what())
                .endsWith("inode 7 was locked");
    }

    @Test
    void valuesComeInPlaceOfTheGeneralWords() {
        Problem problem = Alert.FENCING_UNANSWERED.problem("/mnt/a", "", "2 dead mounts are", "of this host");

        assertThat(problem.alert()).isEqualTo("ScoutfsFencingUnanswered");
        assertThat(problem.what()).isEqualTo("2 dead mounts are not fenced yet: all others wait until that is done");
        assertThat(problem.advice()).isEqualTo("check the fence agent of this host: journalctl -u scoutfs-fenced");
        assertThat(Alert.FENCING_UNANSWERED.problem().advice()).contains("agent of the leader's host:");
    }

    @Test
    void commandsInAdviceCanBeRunAsPrinted() {
        Problem low = Alert.CARTRIDGES_LOW.problem("", "");
        StoreFacts store = new StoreFacts("/srv/warm", null, null, null);
        assertThat(low.forStore(store).advice()).endsWith("'scoutfs tape label --store /srv/warm --blank 1'");
        assertThat(low.forStore(TestFacts.listed(store)).advice())
                .endsWith("'scoutfs tape label -p /mnt/a --store cold --blank 1'");
        assertThat(Alert.CARTRIDGE_SUSPECT
                        .problem("/srv/warm", "A1", "suspect", "A1", "A1")
                        .forStore(store)
                        .advice())
                .contains(
                        "'scoutfs archive verify --store /srv/warm --cartridge A1'",
                        "repack --store /srv/warm --retire A1'");
        assertThat(Alert.ARCHIVE_COPIES_DAMAGED
                        .problem("/s", "")
                        .forMount("/mnt/it's $HOME")
                        .advice())
                .contains("verify -p '/mnt/it'\"'\"'s $HOME' --all");
    }
}
