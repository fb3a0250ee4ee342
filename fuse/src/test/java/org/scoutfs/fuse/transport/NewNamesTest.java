package org.scoutfs.fuse.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.fuse.protocol.KernelRequest;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire.CreateIn;
import org.scoutfs.fuse.protocol.Wire.InHeader;
import org.scoutfs.fuse.protocol.Wire.MkdirIn;
import org.scoutfs.fuse.protocol.Wire.MknodIn;
import org.scoutfs.host.Host;

/** Requests that make names of every length for a member of the directory's group, as they come over each transport. */
class NewNamesTest {
    private static final int MAX_WRITE = 1 << 16;
    private static final int GROUP = 70_033;

    /** @param fixed bytes before the name */
    private record Making(int opcode, int fixed) {}

    private static final List<Making> MAKING = List.of(
            new Making(Opcode.CREATE, CreateIn.SIZE),
            new Making(Opcode.TMPFILE, CreateIn.SIZE),
            new Making(Opcode.MKNOD, MknodIn.SIZE),
            new Making(Opcode.MKDIR, MkdirIn.SIZE),
            new Making(Opcode.SYMLINK, 0));

    private final MemorySource device = new MemorySource(MAX_WRITE);
    private final RingMemory memory = RingMemory.reserve(1, MAX_WRITE);
    private final RingEntry entry = new RingQueue(
                    -1, new RingBudget(0, FuseDevice.of(-1), Host.system().clock()).addQueue(memory), null, null)
            .entry(0);

    @Test
    void nameAndGroupArrive() throws Exception {
        for (Making making : MAKING) {
            for (int length = 1; length <= 255; length++) {
                String name = "n".repeat(length);
                KernelRequest made = new KernelRequest(making.opcode, new byte[making.fixed]).name(name);
                if (making.opcode == Opcode.SYMLINK) {
                    made.name("target");
                }
                made.group(GROUP);
                String text = "%s of %d bytes".formatted(Opcode.name(making.opcode), length);

                device.put(made.device());
                check(text, device.request(), device.receive(), making.fixed, name);
                MemorySegment both = memory.entry(0, 0);
                made.ring(both, both.asSlice(RingEntry.PAYLOAD));
                check(text + " over io_uring", entry.request(), entry.received(), making.fixed, name);
            }
        }
    }

    private static void check(String text, Request r, long bytes, int nameAt, String name) throws Exception {
        assertThat(r.received((int) bytes)).as(text).isTrue();
        assertThat(r.name(nameAt)).as(text).isEqualTo(name.getBytes(StandardCharsets.US_ASCII));
        assertThat(r.supplementaryGroup()).as(text).isEqualTo(GROUP);
        if (r.opcode() == Opcode.SYMLINK) {
            assertThat(r.name(name.length() + 1)).as(text).hasSize(6);
        }
        assertThat(r.argumentBytes()).as(text).isEqualTo((int) bytes - InHeader.SIZE - 16);
    }
}
