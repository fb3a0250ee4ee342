package org.scoutfs.fuse.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ProcessFiles;

/** How the room for waiting requests is shared, and what happens where the kernel's limit cannot be raised. */
class WaitRoomTest {
    private final WaitRoom room = new WaitRoom(ParkedRequests.MAX_REQUESTS, "calls");

    @Test
    void eachUserGetsHalfOfWhatTheOthersLeave() {
        assertThat(IntStream.of(1, 2, 3).map(this::takeAll)).containsExactly(16_384, 8192, 4096);
        room.take(1, -16_384);
        assertThat(takeAll(4)).isEqualTo(10_240);
    }

    @Test
    void twoJobArraysFit() {
        room.take(1, 10_000);
        assertThat(takeAll(2)).isGreaterThan(10_000);
    }

    @Test
    void pageFillsKeepToHalfOfAFixedLimit() {
        BackgroundRoom background = new BackgroundRoom(16);
        for (int i = 0; i < 8; i++) {
            assertThat(background.lackForFill()).isEmpty();
            background.count(true, 1);
        }
        assertThat(background.lackForFill()).contains("cannot raise max_background");
    }

    @Test
    void waitsOnReadersLeaveReadersToTheAgent() throws FsException {
        try (Host host = Host.system()) {
            ParkedRequests parked =
                    new ParkedRequests(host.clock(), new CallerState(ProcessFiles.PROC), 16, new Counters(), 0);
            Exchange last = exchange();
            for (int i = 0; i < ParkedRequests.MAX_THREADS / 2; i++) {
                last = exchange();
                parked.beginOnReader(last);
            }
            parked.beginOnReader(last);
            assertThatThrownBy(() -> parked.beginOnReader(exchange()))
                    .isInstanceOfSatisfying(
                            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EIO));
            parked.executed(last);
            parked.beginOnReader(exchange());
        }
    }

    private static Exchange exchange() {
        return new MemorySource(4096).exchange();
    }

    private int takeAll(int uid) {
        int taken = 0;
        for (; room.lack(uid, 1).isEmpty(); taken++) {
            room.take(uid, 1);
        }
        return taken;
    }
}
