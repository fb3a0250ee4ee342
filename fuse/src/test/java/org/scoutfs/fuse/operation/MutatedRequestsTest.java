package org.scoutfs.fuse.operation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.counter.Counters;
import org.scoutfs.device.Seeds;
import org.scoutfs.fuse.MemoryVolume;
import org.scoutfs.fuse.cache.DirectoryNodes;
import org.scoutfs.fuse.cache.KernelCache;
import org.scoutfs.fuse.cache.KernelGroups;
import org.scoutfs.fuse.caller.CallerState;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.MemorySource;
import org.scoutfs.fuse.transport.ParkedRequests;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.Vfs;

/**
 * Requests that no kernel sends: each is answered once, with an error or something that fits into a reply, and none is
 * unexpected. A few fields come out of earlier answers, so that they lead somewhere.
 */
@Timeout(120)
@Tag("slow")
class MutatedRequestsTest {
    private static final Logger LOG = Logger.getLogger(Dispatcher.class.getName());
    private static final int PORT = 26165;
    private static final int ROUNDS = 30_000;
    private static final int MAX_BYTES = 256 << 10;
    private static final int LONGEST_ARGUMENTS = 300;
    private static final int[] SIZES = {0, 1, 4, 8, 16, 24, 40, 64, 80, 88, 104, 128};
    private static final long[] VALUES = {
        0, 1, 2, 7, 255, 4096, 65_536, 1L << 31, (1L << 31) - 1, 1L << 32, Long.MAX_VALUE, Long.MIN_VALUE, -8, -1
    };

    /** Those that a process waits with, or that end the connection. */
    private static final List<Integer> LEFT_OUT = List.of(Opcode.DESTROY);

    private final long seed = Seeds.next("MutatedRequestsTest");
    private final SplittableRandom random = new SplittableRandom(seed);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private final List<Long> known = new ArrayList<>(List.of(Vfs.ROOT_INO));

    private final class Life implements Lifecycle {
        @Override
        public boolean interrupt(long unique) {
            return false;
        }

        @Override
        public void waits() {}

        @Override
        public void destroyed(Exchange x) {}

        @Override
        public void disconnected(boolean aborted) {}

        @Override
        public void failed(Throwable reason) {
            failure.set(reason);
        }

        @Override
        public void broken() {}
    }

    /** There are thousands of those. */
    @BeforeAll
    static void saysNothingOfMalformedRequests() {
        LOG.setFilter(line -> !line.getMessage().contains("a request that is none"));
    }

    @AfterAll
    static void saysEverything() {
        LOG.setFilter(null);
    }

    @Test
    void eachIsAnsweredOnce() throws Exception {
        Counters counters = new Counters();
        try (Host host = Host.system();
                Mount mount = MemoryVolume.mount(host, PORT)) {
            long flags =
                    InitFlag.DONT_MASK | InitFlag.SETXATTR_EXT | InitFlag.CREATE_SUPP_GROUP | InitFlag.ATOMIC_O_TRUNC;
            Terms terms = new Terms(45, flags, 256, true, true);
            Kernel kernel = new DeafKernel();
            KernelGroups groups = new KernelGroups(host.clock(), 100, 10);
            OpenFiles files = new OpenFiles(mount.vfs(), host);
            ParkedRequests parked =
                    new ParkedRequests(host.clock(), new CallerState(kernel.processes()), 16, counters, 0);
            DirectoryNodes directories = new DirectoryNodes(counters);
            Notifier notifier = new Notifier(kernel.device(), directories::of, host.threads(), counters);
            KernelCache cache = new KernelCache(
                    kernel, terms, mount.vfs(), groups, directories, notifier, files, List::of, parked, host, counters);
            Session session = new Session(
                    mount.vfs(), terms, files, groups, directories, cache, RequestWatch.NONE, host, counters);
            Dispatcher dispatcher = new Dispatcher(session, parked, new Life(), "", counters);
            MemorySource source = new MemorySource(MAX_BYTES);
            int served = 0;
            for (int round = 0; round < ROUNDS; round++) {
                byte[] request = request(round + 1);
                source.put(request);
                int opcode =
                        ByteBuffer.wrap(request).order(ByteOrder.nativeOrder()).getInt(Wire.InHeader.OPCODE);
                String text =
                        "seed %d, round %d: %s, %d bytes".formatted(seed, round, Opcode.name(opcode), request.length);
                assertThat(dispatcher.next(source)).as(text).isTrue();
                assertThat(counters.get("fuse_unexpected_failures").get())
                        .as(text)
                        .isZero();
                assertThat(failure.get()).as(text).isNull();
                boolean silent = opcode == Opcode.FORGET
                        || opcode == Opcode.BATCH_FORGET
                        || opcode == Opcode.NOTIFY_REPLY
                        || opcode == Opcode.INTERRUPT;
                assertThat(source.answers()).as(text).isBetween(silent ? 0 : 1, 1);
                assertThat(source.error()).as(text).isBetween(-4095, 0);
                if (source.error() == 0) {
                    served++;
                    learn(source.body());
                }
            }
            assertThat(served).isGreaterThan(ROUNDS / 100);
            notifier.close();
            parked.close();
        }
    }

    /** Node ids and handles are the first field of most answers. */
    private void learn(byte[] body) {
        if (body.length >= Long.BYTES) {
            long value = ByteBuffer.wrap(body).order(ByteOrder.nativeOrder()).getLong(0);
            if (known.size() < 100) {
                known.add(value);
            } else {
                known.set(1 + random.nextInt(known.size() - 1), value);
            }
        }
    }

    private byte[] request(long unique) {
        int arguments =
                random.nextInt(3) == 0 ? random.nextInt(LONGEST_ARGUMENTS) : SIZES[random.nextInt(SIZES.length)];
        byte[] name = random.nextBoolean() ? name() : new byte[0];
        ByteBuffer bytes = ByteBuffer.allocate(Wire.InHeader.SIZE + arguments + name.length)
                .order(ByteOrder.nativeOrder());
        for (int at = Wire.InHeader.SIZE; at + Long.BYTES <= Wire.InHeader.SIZE + arguments; at += Long.BYTES) {
            bytes.putLong(at, value());
        }
        bytes.put(Wire.InHeader.SIZE + arguments, name);
        int opcode;
        do {
            opcode = random.nextInt(Opcode.LIMIT + 1);
        } while (LEFT_OUT.contains(opcode));
        bytes.putInt(Wire.InHeader.LEN, random.nextInt(50) == 0 ? random.nextInt() : bytes.capacity());
        bytes.putInt(Wire.InHeader.OPCODE, opcode);
        bytes.putLong(Wire.InHeader.UNIQUE, unique);
        bytes.putLong(Wire.InHeader.NODEID, known.get(random.nextInt(known.size())));
        if (random.nextInt(20) == 0) {
            bytes.putShort(Wire.InHeader.TOTAL_EXTLEN, (short) random.nextInt(1 << random.nextInt(17)));
        }
        return bytes.array();
    }

    private long value() {
        return switch (random.nextInt(4)) {
            case 0 -> random.nextLong();
            case 1 -> known.get(random.nextInt(known.size()));
            case 2 -> random.nextInt(5000);
            default -> VALUES[random.nextInt(VALUES.length)];
        };
    }

    /** One of a few, with its NUL most of the time; sometimes a second one behind it. */
    private byte[] name() {
        String first = "n" + random.nextInt(20);
        String text = random.nextInt(3) == 0 ? first + "\0n" + random.nextInt(20) : first;
        return (random.nextInt(10) == 0 ? text : text + "\0").getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    }
}
