package org.scoutfs.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.FileLockNotice.Kind;

/** The notices that wait for a peer that does not answer. */
class NoticeQueueTest {
    private final List<Runnable> answers = new ArrayList<>();
    private final List<Kind> sent = new ArrayList<>();
    private final NoticeQueue queue = new NoticeQueue(1, 1, (payload, answered) -> {
        FileLockBatch.of(payload).notices().forEach(notice -> sent.add(notice.kind()));
        answers.add(answered);
    });

    private void add(Kind kind) {
        queue.add(new FileLockNotice(kind, 7, 0));
        queue.flush();
    }

    @Test
    void aReleaseIsRepeatedOnlyAfterOtherNewsOfItsFile() {
        List.of(Kind.RELEASED, Kind.RELEASED, Kind.RELEASED, Kind.RELEASED, Kind.ANSWER, Kind.RELEASED, Kind.RELEASED)
                .forEach(this::add);
        answers.removeFirst().run();
        assertThat(sent).containsExactly(Kind.RELEASED, Kind.RELEASED, Kind.ANSWER, Kind.RELEASED);
    }

    @Test
    void itIsFullUntilThePeerAnswers() {
        for (int i = 0; i < NoticeQueue.SPARE_NOTICES + 10; i++) {
            add(Kind.CANCEL);
        }
        assertThat(queue.isFull(10)).isFalse();
        add(Kind.CANCEL);
        assertThat(queue.isFull(10)).isTrue();
        answers.removeFirst().run();
        assertThat(queue.isFull(10)).isFalse();
    }
}
