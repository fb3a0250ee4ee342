package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.error.FsException;
import org.scoutfs.mount.MountOption;
import org.scoutfs.mount.MountOptions;
import picocli.CommandLine.ParseResult;

/** A leading zero means octal only in the commands that the kernel module's utilities have. */
class LeadingZeroTest {
    @ParameterizedTest
    @CsvSource({
        "archive settings, --high-water, 070, 70",
        "quota set --user root, --size, 010G, 10737418240",
        "umount /mnt, --timeout, 010, 10",
        "demo, --mounts, 010, 10",
        "mkfs m d, --max-meta-size, 010G, 8589934592",
        "mkfs m d, --data-alloc-zone-blocks, 010, 8",
        "release file, --data-version, 010, 8",
        "resize-devices, --data-size, 010T, 8796093022208",
        "get-allocated-inos, --ino, 010, 8"
    })
    void inCommands(String command, String option, String text, long value) {
        String[] words = (command + " " + option + " " + text).split(" ");
        ParseResult parsed = Main.commandLineFor(words).parseArgs(words);
        while (parsed.hasSubcommand()) {
            parsed = parsed.subcommand();
        }
        assertThat(parsed.matchedOption(option).<Number>getValue().longValue()).isEqualTo(value);
    }

    @Test
    void inMountOptions() throws FsException {
        MountOptions options = MountOptions.parse("quorum_slot_nr=010,meta_cache=080M,lock_idle_count=0x100");

        assertThat(options.get(MountOption.QUORUM_SLOT_NR)).isEqualTo(10);
        assertThat(options.get(MountOption.META_CACHE)).isEqualTo(80L << 20);
        assertThat(options.get(MountOption.LOCK_IDLE_COUNT)).isEqualTo(256);
    }
}
