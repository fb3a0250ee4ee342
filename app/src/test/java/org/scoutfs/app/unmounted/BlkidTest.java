package org.scoutfs.app.unmounted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlkidTest {
    @TempDir
    private Path dir;

    private @Nullable String answer(String script) throws IOException {
        Path program = dir.resolve("blkid");
        Files.writeString(program, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return Signatures.Blkid.contents(program.toString(), dir);
    }

    @ParameterizedTest
    @CsvSource({
        "'DEVNAME=x\nUUID=1\nTYPE=ocfs2\nPTTYPE=dos', 0, an existing ocfs2 superblock",
        "'DEVNAME=x\nPTUUID=1\nPTTYPE=gpt', 0, a partition table (gpt)",
        "'DEVNAME=x\nTYPE=scoutfs_meta', 0, ''",
        "'DEVNAME=x\nPART_ENTRY_SCHEME=gpt\nPART_ENTRY_TYPE=1', 0, ''",
        "'', 2, ''",
        "'', 8, the superblocks of several file systems",
        "'', 4, ",
        "'BusyBox v1.36.1 multi-call binary.', 1, ",
        "'/dev/vdb: UUID=\"1\" TYPE=\"ext4\"', 0, "
    })
    void isUnderstood(String output, int status, @Nullable String contents) throws Exception {
        assertThat(answer("cat << 'EOF'\n" + output + "\nEOF\nexit " + status)).isEqualTo(contents);
    }

    @Test
    void mayBeMissing() {
        assertThat(Signatures.Blkid.contents(dir.resolve("nothing").toString(), dir))
                .isNull();
    }
}
