package org.scoutfs.app.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObscurerTest {
    private final Obscurer words =
            new Obscurer(Obscurer.key("x"), List.of("storage1", "/mnt/my data", "/dev/vg_acme/meta"));

    @Test
    void namesAndAddressesAreReplacedWhereverTheyStand() {
        String text = words.text("""
            storage1 kernel: scoutfs f.0a1b2c.r.3d4e5f: mounted on /mnt/my data from /dev/vg_acme/meta
            cannot archive /mnt/my data/plans/q3.odt: 'secret plans.txt' of 192.168.7.9:42000 and fe80::1c2d
            'scoutfs df -p /srv/acme' shows it
            """);
        assertThat(text)
                .doesNotContain("storage1", "my data", "acme", "plans", "q3", "192.168", "fe80")
                .contains("f.0a1b2c.r.3d4e5f: mounted on /mnt/name-", ":42000", "'scoutfs df -p /srv/name-", "/meta\n");
        assertThat(words.text("/srv/acme")).isEqualTo(words.text("'/srv/acme'").replace("'", ""));
    }

    @Test
    void namesAreFoundInTablesOfMounts() {
        Obscurer table = new Obscurer(Obscurer.key("x"), List.of("/mnt/acme's \"my\" data"));

        assertThat(table.text("36 27 0:76 / /mnt/acme's\\040\"my\"\\040data rw - fuse.scoutfs /dev/vdb rw"))
                .startsWith("36 27 0:76 / /mnt/name-")
                .endsWith(" rw - fuse.scoutfs /dev/vdb rw")
                .doesNotContain("acme", "my", "data");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "OPTIONS=\"--store s3://acme-vault/acme/x?profile=acme --endpoint https://s3.acme.example:9000\"",
                "--endpoint-url=acme.example --profile acme --region acme-1 --store 's3://b/my acme'",
                "the connection to https://s3.acme.example:9000 fails (Connect to s3.acme.example:9000 failed)",
                "cannot read s3://acme-vault/store: no route to acme-vault.s3.example",
                "[2026-03-01 18:30:00] cannot archive /my acme/plan (acme), a: acme.txt, will try again: no space",
                "[2026-03-01 18:30:00] /usr/my acme is not released: damaged",
                "files cannot be archived: /home/a b/the acme plan.txt: Input/output error",
                "the mount's log has 'the acme plan'",
                "mountpoint acme2:/mnt/acme"
            })
    void bucketsEndpointsAndFilesAreReplaced(String text) {
        assertThat(words.text(text)).doesNotContain("acme").contains("name-");
    }

    @Test
    void bucketHasOneWordEverywhere() {
        String bucket = words.text("'vault'").replace("'", "");

        assertThat(words.text("s3://vault/7 at http://127.0.0.1:9000."))
                .isEqualTo("s3://" + bucket + "/7 at http://127.0.0.1:9000.");
        assertThat(words.text("vault is full")).isEqualTo(bucket + " is full");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1:42000",
                "2026-12-20 16:40:12",
                "at java.base/java.lang.Thread.run(Thread.java:1474)",
                "/run/scoutfs/f.0a1b2c.r.3d4e5f/log",
                "/dev/nvme0n1p2",
                "/usr/lib/jvm/temurin",
                "read/write 5/7",
                "Java 25.0.1"
            })
    void whatSaysNothingAboutAnybodyStays(String text) {
        assertThat(words.text(text)).isEqualTo(text);
    }
}
