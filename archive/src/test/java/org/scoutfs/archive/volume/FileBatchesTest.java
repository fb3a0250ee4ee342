package org.scoutfs.archive.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.libc.OpenFlags;

class FileBatchesTest {
    @Test
    void aCallThatFailsLeavesAllFilesOut(@TempDir Path dir) throws Exception {
        try (IoctlFile other = IoctlFile.open(dir.toString(), OpenFlags.O_RDONLY)) {
            FileBatches batches = new FileBatches(other);
            assertThat(batches.read(List.of(1L, 2L), "scoutfs.hide.x")).isEmpty();
            assertThat(batches.replace(List.of(new RecordChange(1, "scoutfs.hide.x", null, "v"))))
                    .isEmpty();
        }
    }
}
