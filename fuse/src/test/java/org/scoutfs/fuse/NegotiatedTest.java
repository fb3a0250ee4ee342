package org.scoutfs.fuse;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.ReplyBuffer;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.fuse.protocol.Wire.InHeader;
import org.scoutfs.fuse.protocol.Wire.InitIn;
import org.scoutfs.fuse.protocol.Wire.InitOut;
import org.scoutfs.fuse.transport.RingEntry;
import org.scoutfs.fuse.transport.RingMemory;
import org.scoutfs.fuse.transport.RingQueue;

/** INIT of kernels that this machine does not have. */
class NegotiatedTest {
    private static final FuseOptions OPTIONS = FuseOptions.of("source").withTransport(Transport.DEVICE);

    private static FuseOptions options(int maxWriteBytes) {
        return OPTIONS.withTransfers(maxWriteBytes, 256, 1024);
    }

    private static Request init(int minor, long flags) throws Exception {
        MemorySegment memory = Arena.ofAuto().allocate(InHeader.SIZE + InitIn.SIZE, 8);
        memory.set(JAVA_INT, InHeader.LEN, InHeader.SIZE + InitIn.SIZE);
        memory.set(JAVA_INT, InHeader.OPCODE, Opcode.INIT);
        memory.set(JAVA_INT, InHeader.SIZE + InitIn.MAJOR, Wire.MAJOR);
        memory.set(JAVA_INT, InHeader.SIZE + InitIn.MINOR, minor);
        memory.set(JAVA_INT, InHeader.SIZE + InitIn.FLAGS, (int) flags);
        memory.set(JAVA_INT, InHeader.SIZE + InitIn.FLAGS2, (int) (flags >>> 32));
        Request request = new Request(memory, 0);
        assertThat(request.received(InHeader.SIZE + InitIn.SIZE)).isTrue();
        return request;
    }

    /** The kernel asks for whole pages of its own size, and has to be allowed at least one. */
    @ParameterizedTest
    @CsvSource({
        "4096, 1048576, true, 1048576, 256",
        "16384, 1048576, true, 1048576, 64",
        "65536, 1048576, true, 1048576, 16",
        "65536, 4096, true, 65536, 1",
        "4096, 1048576, false, 131072, 32",
        "65536, 1048576, false, 1048576, 16",
        "65536, 4194304, false, 2097152, 32"
    })
    void requestsAreMeasuredInPagesOfTheKernel(
            int pageBytes, int wantedBytes, boolean maxPages, int writeBytes, int pages) throws Exception {
        FuseOptions options = options(wantedBytes);
        Negotiated negotiated = Negotiated.answer(
                init(45, maxPages ? InitFlag.MAX_PAGES : 0), options, false, pageBytes, RequestTimeout.NONE);
        assertThat(negotiated.maxWriteBytes()).isEqualTo(writeBytes);
        ReplyBuffer reply = new ReplyBuffer(Arena.ofAuto().allocate(ReplyBuffer.memoryFor(4096), 4096));
        negotiated.write(reply, options);
        assertThat(reply.body().get(JAVA_INT, InitOut.MAX_WRITE)).isEqualTo(writeBytes);
        assertThat(reply.body().get(JAVA_SHORT, InitOut.MAX_PAGES)).isEqualTo((short) pages);
    }

    @Test
    void namesAreKeptForAMomentOnEveryKernel() throws Exception {
        assertThat(answer(init(44, 0), OPTIONS).terms(OPTIONS).keepsNames()).isTrue();
        assertThat(answer(init(45, 0), OPTIONS).terms(OPTIONS).keepsNames()).isTrue();
    }

    @Test
    void aKernelThatIsTooOldIsToldWhatIsNeeded() throws Exception {
        Request old = init(26, 0);
        assertThatThrownBy(() -> answer(old, OPTIONS))
                .hasMessageContaining("7.26")
                .hasMessageContaining("7.31");
    }

    /** As with vm.overcommit_memory=2, where each address counts. */
    @Test
    void moreMemoryThanThereAreAddressesIsRefused() {
        assertThatThrownBy(() -> RingMemory.reserve(1 << 20, 1 << 20)).isInstanceOf(OutOfMemoryError.class);
        assertThat(RingMemory.reserve(2, 4096).entry(1, RingQueue.ENTRIES - 1).byteSize())
                .isEqualTo(RingEntry.memoryFor(4096));
    }

    private static Negotiated answer(Request init, FuseOptions options) throws FsException {
        return Negotiated.answer(init, options, false, 4096, RequestTimeout.NONE);
    }
}
