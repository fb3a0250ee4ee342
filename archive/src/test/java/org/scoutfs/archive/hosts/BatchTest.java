package org.scoutfs.archive.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchTest {
    @Test
    void theLargestBatchFitsIntoAnAttributeAndReadsBack() {
        Batch batch = new Batch(
                new Job(Job.Kind.VERIFY, -1L), Collections.nCopies(Batch.MAX_FILES, new Batch.Entry(-1L, -1L)));

        assertThat(batch.text()).hasSizeLessThan(1 << 16);
        assertThat(Batch.parse(batch.text())).isEqualTo(batch);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "copy", "shred 0000000000000001 1:1", "copy 0000000000000001 1", "copy 0000000000000001 1:-"
            })
    void aBatchThatThisReleaseCannotReadIsNone(String text) {
        assertThat(Batch.parse(text)).isNull();
    }

    @Test
    void repliesReadBackAndAllOtherTextsAreRefusals() {
        BitSet files = new BitSet();
        files.set(Batch.MAX_FILES - 1);

        for (Reply reply : List.of(new Reply.Working(7), new Reply.Done(files), new Reply.Done(new BitSet()))) {
            assertThat(Reply.parse(reply.text())).isEqualTo(reply);
        }
        assertThat(Stream.of("", "done", "done 1", "working", "paused 3").map(Reply::parse))
                .containsOnly(new Reply.Refused());
    }
}
