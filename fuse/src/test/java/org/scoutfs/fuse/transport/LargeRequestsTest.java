package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Wire.InHeader;
import org.scoutfs.fuse.protocol.Wire.ReadIn;
import org.scoutfs.host.Host;
import org.scoutfs.testing.Needs;

class LargeRequestsTest {
    private static final int MIB = 1 << 20;
    private static final int ARGUMENTS = 128;

    private final RingMemory memory = RingMemory.reserve(1, MIB);
    private final RingQueue queue =
            new RingQueue(-1, new RingBudget(0, FuseDevice.of(-1), Host.system().clock()).addQueue(memory), null, null);
    private final LargeRequests large = new LargeRequests(queue.memory());
    private boolean unbound;

    @Test
    void aReaderLeavesItsProcessorOnlyForReadAhead() throws Exception {
        Needs.machine(Runtime.getRuntime().availableProcessors() > 1, "two processors");
        onOwnThread(() -> {
            assertThat(TransportCalls.bindToProcessor(0)).isZero();
            int[][] others = {
                {Opcode.READ, 128 << 10, 0},
                {Opcode.READ, MIB, ReadIn.LOCKOWNER},
                {Opcode.WRITE, MIB, 0},
                {Opcode.OPEN, MIB, 0}
            };
            for (int[] other : others) {
                receive(0, Opcode.READ, MIB, 0);
                assertThat(processors()).isNotEqualTo("0");
                receive(0, other[0], other[1], other[2]);
                assertThat(processors()).isEqualTo("0");
            }
            return null;
        });
    }

    /** Also at both ends of the memory, where a huge page may reach beyond it. */
    @Test
    void hugePagesKeepTheBytesOfAnEntryAndOfItsNeighbour() {
        for (int[] pair : new int[][] {{0, 1}, {7, 6}, {RingQueue.ENTRIES - 1, RingQueue.ENTRIES - 2}}) {
            byte[] bytes = new byte[MIB];
            new Random(pair[0]).nextBytes(bytes);
            payload(pair[0]).copyFrom(MemorySegment.ofArray(bytes));
            payload(pair[1]).copyFrom(MemorySegment.ofArray(bytes));
            for (int i = 0; i < 64; i++) {
                receive(pair[0], Opcode.WRITE, MIB, 0);
            }
            assertThat(payload(pair[0]).toArray(JAVA_BYTE)).isEqualTo(bytes);
            assertThat(payload(pair[1]).toArray(JAVA_BYTE)).isEqualTo(bytes);
        }
    }

    private MemorySegment payload(int index) {
        return memory.entry(0, index).asSlice(RingEntry.PAYLOAD);
    }

    private void receive(int index, int opcode, int bytes, int flags) {
        MemorySegment entry = memory.entry(0, index);
        entry.set(JAVA_INT, InHeader.LEN, InHeader.SIZE + ReadIn.SIZE);
        entry.set(JAVA_INT, InHeader.OPCODE, opcode);
        entry.set(JAVA_INT, ARGUMENTS + ReadIn.BYTES, bytes);
        entry.set(JAVA_INT, ARGUMENTS + ReadIn.READ_FLAGS, flags);
        queue.entry(index).received();
        unbound = large.received(queue.entry(index), unbound);
    }

    private static String processors() throws IOException {
        String key = "Cpus_allowed_list:";
        return Files.readAllLines(Path.of("/proc/thread-self/status")).stream()
                .filter(line -> line.startsWith(key))
                .map(line -> line.substring(key.length()).strip())
                .findFirst()
                .orElseThrow();
    }

    /** The thread of the tests must not stay bound. */
    private static void onOwnThread(Callable<Void> body) throws Exception {
        FutureTask<Void> task = new FutureTask<>(body);
        Thread.ofPlatform().start(task);
        task.get();
    }
}
