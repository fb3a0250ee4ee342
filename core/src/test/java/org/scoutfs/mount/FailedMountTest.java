package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MkfsImage;
import org.scoutfs.format.MkfsParameters;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.DatagramPort;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.Host;
import org.scoutfs.testing.Needs;

/** Mounts that come to nothing. */
@Timeout(60)
class FailedMountTest {
    private static final long META_BYTES = 64L << 30;
    private static final long DATA_BYTES = 16L << 30;
    private static final int ADDRESS = InetAddr.parse("127.0.93.33", 1).addr();

    private final Host host = Host.system();
    private final MemoryDevice meta = MemoryDevice.create("meta", META_BYTES);
    private final MemoryDevice data = MemoryDevice.create("data", DATA_BYTES);

    private void mkfs(List<MkfsParameters.QuorumSlot> slots) throws Exception {
        MkfsImage image = MkfsImage.of(
                new MkfsParameters(META_BYTES, DATA_BYTES, 0x93330001L, new UUID(1, 2), Timespec.ZERO, 2, slots, 0));
        for (MkfsImage.Write write : image.writes()) {
            (write.device() == MkfsImage.Device.META ? meta : data).write(write.offsetBytes(), write.bytes());
        }
    }

    /** A mount without slot as well: it would wait for ever for a server at such an address. */
    @Test
    void slotsThatCannotBeUsedFailEveryMount() throws Exception {
        mkfs(List.of(new MkfsParameters.QuorumSlot(0, InetAddr.parse("224.0.0.7", 42000))));
        for (String options : List.of("", "quorum_slot_nr=0")) {
            assertThatThrownBy(() -> Mount.open(
                            host,
                            meta.open(Access.READ_WRITE),
                            data.open(Access.READ_WRITE),
                            MountOptions.parse(options)))
                    .isInstanceOfSatisfying(
                            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EINVAL))
                    .hasMessageContaining("224.0.0.7:42000");
        }
    }

    /** Counts what is open, and fails when the mount first writes to it. */
    private static BlockDevice watched(BlockDevice device, AtomicInteger open, String failing) {
        open.incrementAndGet();
        return (BlockDevice) Proxy.newProxyInstance(
                FailedMountTest.class.getClassLoader(), new Class<?>[] {BlockDevice.class}, (_, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        open.decrementAndGet();
                    }
                    if (method.getName().equals(failing)) {
                        throw new IllegalStateException(failing + " fails");
                    }
                    return method.invoke(device, arguments);
                });
    }

    /** Whether the devices do not fit, a part of the mount cannot be made, or there is no memory for it. */
    @Test
    void devicesAreClosedWhateverFails() throws Exception {
        mkfs(List.of(new MkfsParameters.QuorumSlot(0, InetAddr.ipv4(ADDRESS, 42000))));
        AtomicInteger open = new AtomicInteger();
        assertThatThrownBy(() -> Mount.open(
                        host,
                        watched(data.open(Access.READ_WRITE), open, ""),
                        watched(meta.open(Access.READ_WRITE), open, ""),
                        MountOptions.defaults()))
                .isInstanceOf(FsException.class)
                .hasMessageContaining("swapped");
        assertThat(open).hasValue(0);
        assertThatThrownBy(() -> Mount.open(
                        host,
                        watched(meta.open(Access.READ_WRITE), open, "markAlive"),
                        watched(data.open(Access.READ_WRITE), open, ""),
                        MountOptions.defaults()))
                .hasMessage("markAlive fails");
        assertThat(open).hasValue(0);
    }

    /** One array of the index of so large a cache is larger than the old generation of this heap. */
    @Test
    @Tag("slow")
    void cachesThatDoNotFitAreRefusedAndLeaveNoThread() throws Exception {
        Needs.that(Runtime.getRuntime().maxMemory() <= 3L << 30, "a heap of at most 3 GiB");
        mkfs(List.of(new MkfsParameters.QuorumSlot(0, InetAddr.ipv4(ADDRESS, 42000))));
        AtomicInteger open = new AtomicInteger();
        assertThatThrownBy(() -> Mount.open(
                        host,
                        watched(meta.open(Access.READ_WRITE), open, ""),
                        watched(data.open(Access.READ_WRITE), open, ""),
                        MountOptions.parse("data_cache=1T")))
                .isInstanceOfSatisfying(
                        FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOMEM))
                .hasMessageContaining("data_cache");
        assertThat(open).hasValue(0);
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("data-io")
                        || thread.getName().startsWith("meta-io"));
    }

    /**
     * A healthy mount must have noticed a dead server, and found the next one, before that has it fenced (race R35): it
     * notices within the keepalive time, counted from the death; the recovery clock starts when the next leader was
     * elected.
     */
    @Test
    void deadServerIsNoticedBeforeRecoveryOfTheNextOneEnds() throws Exception {
        MountOptions options = MountOptions.parse("");
        long recoveryMs = TimeUnit.SECONDS.toMillis(30);
        long marginMs = TimeUnit.SECONDS.toMillis(10);
        assertThat(options.get(MountOption.TCP_KEEPALIVE_TIMEOUT_MS) + marginMs)
                .isLessThanOrEqualTo(options.get(MountOption.QUORUM_HEARTBEAT_TIMEOUT_MS) + recoveryMs);
    }

    /**
     * One of three members alone is no quorum, so nobody answers: neither the mount itself nor its workers, which wait
     * without limit (race R37).
     */
    @Test
    void mountThatWaitsForAServerCanBeInterruptedAndLeavesNothingWaiting() throws Exception {
        try (DatagramPort second = host.network().bindDatagrams(new Endpoint(ADDRESS + 1, 0));
                DatagramPort third = host.network().bindDatagrams(new Endpoint(ADDRESS + 2, 0))) {
            int own;
            try (DatagramPort free = host.network().bindDatagrams(new Endpoint(ADDRESS, 0))) {
                own = free.local().port();
            }
            mkfs(List.of(
                    new MkfsParameters.QuorumSlot(0, InetAddr.ipv4(ADDRESS, own)),
                    new MkfsParameters.QuorumSlot(
                            1, InetAddr.ipv4(ADDRESS + 1, second.local().port())),
                    new MkfsParameters.QuorumSlot(
                            2, InetAddr.ipv4(ADDRESS + 2, third.local().port()))));
            AtomicReference<FsException> failure = new AtomicReference<>();
            Thread mounting = host.threads().platform("mounting", () -> {
                try {
                    Mount.open(
                                    host,
                                    meta.open(Access.READ_WRITE),
                                    data.open(Access.READ_WRITE),
                                    MountOptions.parse("quorum_slot_nr=0"))
                            .close();
                } catch (FsException e) {
                    failure.set(e);
                }
            });
            assertThat(second.receive(TimeUnit.SECONDS.toNanos(30)))
                    .as("it asks for votes")
                    .isNotNull();
            mounting.interrupt();
            mounting.join();
            assertThat(failure.get()).isNotNull();
            assertThat(failure.get().errno()).isEqualTo(Errno.EINTR);
            host.network().bindDatagrams(new Endpoint(ADDRESS, own)).close();
        }
        assertThat(host.threads().uncaught()).isZero();
    }
}
