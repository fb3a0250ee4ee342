package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.FuseOptions;
import org.scoutfs.fuse.Mounted;
import org.scoutfs.fuse.Transport;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Wire.InHeader;
import org.scoutfs.fuse.protocol.Wire.ReadIn;
import org.scoutfs.host.Host;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.LedgerFile;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.Platform;
import org.scoutfs.libc.ProcessFiles;

/** The memory for requests has one limit, however many processors a host has. */
class RingBudgetTest {
    private static final int MIB = 1 << 20;
    private static final int PROCESSORS = 48;
    private static final long LIMIT = 16L * MIB;
    private static final int ARGUMENTS = 128;
    private static final CFunction MINCORE = CFunction.ofInt("mincore");

    private final Host host = Host.system();
    private final RingMemory memory = RingMemory.in(Ledger.create(LedgerFile.create()), PROCESSORS, MIB);
    private final RingBudget budget = new RingBudget(LIMIT, new Calls(), host.clock());
    private final List<Processor> processors =
            IntStream.range(0, PROCESSORS).mapToObj(_ -> new Processor()).toList();
    private Processor current = processors.getFirst();

    RingBudgetTest() throws FsException {}

    @AfterEach
    void close() {
        memory.discard(memory.all());
        host.close();
    }

    @Test
    void manyProcessorsKeepNoMoreThanTheLimit() {
        for (Processor processor : processors) {
            for (int round = processors.indexOf(processor) % 16 == 0 ? 8 : 1; round > 0; round--) {
                List<RingEntry> readAhead = IntStream.range(0, 3)
                        .mapToObj(_ -> processor.receive(Opcode.READ, 0))
                        .toList();
                readAhead.forEach(entry -> processor.answer(entry, MIB));
            }
            trim();
            assertThat(budget.usedBytes()).isLessThanOrEqualTo(LIMIT);
        }
        // Each entry that was used keeps three small pages.
        assertThat(residentBytes()).isBetween(LIMIT / 2, LIMIT + PROCESSORS * 8L * 3 * Platform.pageBytes());
        assertThat(processors.getLast().queue.memory().idleBytes()).isGreaterThan(2L * MIB);
    }

    @Test
    void waitingWritesKeepTheirBytesAndOthersAreServed() throws FsException {
        ParkedRequests parked = parkedRequests();
        List<RingEntry> waiting = new ArrayList<>();
        for (Processor processor : processors) {
            processor.answer(processor.receive(Opcode.READ, 0), MIB);
            RingEntry write = processor.receive(Opcode.WRITE, MIB / 2);
            parked.begin(write.exchange(), () -> {}).leaveReader();
            waiting.add(write);
            processor.answer(processor.receive(Opcode.READ, 0), MIB);
        }
        trim();
        assertThat(residentBytes()).isLessThan(PROCESSORS * (MIB / 2 + 8L * Platform.pageBytes()));
        MemorySegment written = MemorySegment.ofArray(new byte[MIB / 2]).fill((byte) 7);
        for (RingEntry write : waiting) {
            MemorySegment payload = write.reply().body().asSlice(0, MIB / 2);
            assertThat(payload.mismatch(written)).isEqualTo(-1);
        }
    }

    @Test
    void waitingWritesOfAllProcessorsHaveOneLimit() throws FsException {
        ParkedRequests parked = parkedRequests();
        int most = (int) (ParkedRequests.MAX_BYTES / 2 / (MIB + InHeader.SIZE + ReadIn.SIZE));
        for (int i = 0; i < most; i++) {
            parked.begin(
                    processors.get(i % PROCESSORS).announce(Opcode.WRITE, MIB).exchange(), () -> {});
        }
        Exchange oneMore = current.announce(Opcode.WRITE, MIB).exchange();
        assertThatThrownBy(() -> parked.begin(oneMore, () -> {})).hasMessageContaining("bytes of writes");
        assertThat(parked.begin(current.announce(Opcode.READ, 0).exchange(), () -> {}))
                .isNotNull();
    }

    /** The real kernel answers calls in idle entries, and no byte is lost while these give their memory back. */
    @Test
    @Tag("slow")
    void aMountGivesMemoryBackAmidReadsAndWrites() throws Exception {
        FuseOptions options =
                FuseOptions.of("memory").withTransport(Transport.IO_URING).withTransfers(MIB, 2, 4096);
        try (Mounted m = new Mounted(options);
                ExecutorService programs = Executors.newFixedThreadPool(4)) {
            List<Callable<Void>> copies = IntStream.range(0, 4)
                    .<Callable<Void>>mapToObj(seed -> () -> writeAndRead(m, seed))
                    .toList();
            for (Future<Void> copy : programs.invokeAll(copies)) {
                copy.get();
            }
            await().until(() -> m.gauge("fuse_ring_bytes") <= 2 * MIB);
            assertThat(m.count("fuse_unexpected_failures")).isZero();
        }
    }

    private static Void writeAndRead(Mounted m, int seed) throws IOException {
        Path file = Path.of(m.path("f" + seed));
        byte[] bytes = new byte[8 * MIB];
        new Random(seed).nextBytes(bytes);
        for (int round = 0; m.count("fuse_op_notify_reply") < 100; round++) {
            assertThat(round).as("rounds without enough calls").isLessThan(2000);
            try (FileOutputStream out = new FileOutputStream(file.toFile())) {
                out.write(bytes);
            }
            assertThat(Arrays.mismatch(Files.readAllBytes(file), bytes)).isEqualTo(-1);
        }
        return null;
    }

    private ParkedRequests parkedRequests() {
        return new ParkedRequests(host.clock(), new CallerState(ProcessFiles.PROC), 16, new Counters(), 0);
    }

    /** Does what the budget's thread and then the readers do. */
    private void trim() {
        budget.trim(number -> {
            current = processors.get(number);
            return true;
        });
        for (Processor processor : processors) {
            current = processor;
            while (!processor.called.isEmpty()) {
                RingEntry entry = processor.called.remove();
                processor.serve(entry);
                processor.answer(entry, 0);
            }
        }
    }

    private long residentBytes() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment pages = arena.allocate(memory.all().byteSize() / Platform.pageBytes());
            assertThat(MINCORE.call(memory.all().address(), memory.all().byteSize(), pages.address()))
                    .isZero();
            long resident = 0;
            for (byte page : pages.toArray(JAVA_BYTE)) {
                resident += page & 1;
            }
            return resident * Platform.pageBytes();
        }
    }

    /** A queue with the kernel's side of it, which takes the entry that was offered last. */
    private final class Processor {
        final RingQueue queue = new RingQueue(-1, budget.addQueue(memory), null, null);
        final ArrayDeque<RingEntry> idle = new ArrayDeque<>();
        final ArrayDeque<RingEntry> called = new ArrayDeque<>();

        Processor() {
            IntStream.range(0, RingQueue.ENTRIES).forEach(index -> offer(queue.entry(index)));
        }

        private void offer(RingEntry entry) {
            idle.push(entry);
            queue.memory().offered(entry.index());
        }

        /** Puts the header of a request into an idle entry. */
        RingEntry announce(int opcode, int payloadBytes) {
            RingEntry entry = idle.pop();
            MemorySegment header = queue.memory().entry(entry.index());
            header.set(JAVA_INT, InHeader.LEN, InHeader.SIZE + ReadIn.SIZE + payloadBytes);
            header.set(JAVA_INT, InHeader.OPCODE, opcode);
            header.set(JAVA_INT, ARGUMENTS + ReadIn.BYTES, MIB);
            // The reader stays on its processor.
            header.set(JAVA_INT, ARGUMENTS + ReadIn.READ_FLAGS, ReadIn.LOCKOWNER);
            header.set(JAVA_INT, RingEntry.PAYLOAD_BYTES, payloadBytes);
            assertThatNoException().isThrownBy(() -> entry.request().received(entry.received()));
            return entry;
        }

        RingEntry receive(int opcode, int payloadBytes) {
            RingEntry entry = announce(opcode, payloadBytes);
            entry.reply().body().asSlice(0, payloadBytes).fill((byte) 7);
            serve(entry);
            return entry;
        }

        void serve(RingEntry entry) {
            queue.memory().received(entry);
        }

        void answer(RingEntry entry, int bytes) {
            entry.reply().body().asSlice(0, bytes).fill((byte) 1);
            queue.memory().touched(entry, bytes);
            offer(entry);
        }
    }

    private final class Calls implements FuseDevice {
        @Override
        public long write(long address, long bytes) {
            current.called.add(current.announce(Opcode.NOTIFY_REPLY, 40));
            return bytes;
        }

        @Override
        public long read(long address, long bytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long writev(long vectors, int count) {
            throw new UnsupportedOperationException();
        }
    }
}
