package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

class VisitorThreadTest {
    private final List<Long> seen = new ArrayList<>();

    private static void pass(int records, CatalogSource.Visitor visitor) throws FsException, IOException {
        try (Host host = Host.system();
                VisitorThread thread = new VisitorThread(visitor, host.threads())) {
            for (long ino = 0; ino < records; ino++) {
                thread.record(new CatalogRecord(ino, CatalogRecord.Kind.INODE, 0, new byte[1000]));
            }
            thread.finish();
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "10, 1", "5000, 2"})
    void allRecordsArriveInOrderAndOnlyManyNeedAThread(int records, int threadCount) throws Exception {
        Set<Thread> threads = new HashSet<>();

        pass(records, record -> {
            seen.add(record.ino());
            threads.add(Thread.currentThread());
        });

        assertThat(seen).isEqualTo(LongStream.range(0, records).boxed().toList());
        assertThat(threads).hasSize(threadCount);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2000, 4900, 4999})
    void aFailureReachesTheReaderAndNoRecordFollowsIt(int failing) {
        IOException failure = new IOException("no space for a temporary file");

        assertThatThrownBy(() -> pass(5000, record -> {
                    if (record.ino() == failing) {
                        throw failure;
                    }
                    seen.add(record.ino());
                }))
                .isSameAs(failure);

        assertThat(seen).hasSize(failing);
    }
}
