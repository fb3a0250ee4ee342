package org.scoutfs.fuse.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.scoutfs.fuse.protocol.RequestKind;

/** What other threads conclude from the request of a reader. */
class InFlightTest {
    private static final RequestKind FLUSH = new RequestKind(
            25, "flush", RequestKind.Mutex.FREE, RequestKind.Effect.CHANGES, RequestKind.Anew.NEVER, Set.of());

    /** Otherwise an unmount right after a close counts as forced, and the mount does not write its last changes. */
    @Test
    void aRequestThatIsBeingAnsweredDoesNotKeepTheMountBusy() {
        InFlight request = new InFlight(new MemorySource(4096));
        request.begin(2, FLUSH, 1, 1);
        assertThat(request.keepsMountBusy()).isTrue();

        request.beginAnswer();
        assertThat(request.unique()).isEqualTo(2);
        assertThat(request.keepsMountBusy()).isFalse();

        request.end();
        request.begin(4, FLUSH, 1, 1);
        assertThat(request.keepsMountBusy()).isTrue();
    }
}
