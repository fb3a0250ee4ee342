package org.scoutfs.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Trouble;
import org.scoutfs.counter.Troubles;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.DeviceException;
import org.scoutfs.error.Errno;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostTimer;

/**
 * A device of a mount that reports its errors to {@link Troubles}, and when it works again, and its transfers to a
 * {@link StallMeter}. The end of a failure is found by reading the places anew that could not be read or written, at
 * first every few seconds, then less and less often, since a disk takes long over a bad sector. The owner closes it
 * before the device itself.
 */
final class WatchedDevice implements BlockDevice {
    static final long FIRST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final long LAST_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * Commits repeat a failed write every few seconds. Without an error for so long, it has succeeded, or its file is
     * gone.
     */
    static final long WRITES_QUIET_NANOS = TimeUnit.SECONDS.toNanos(15);

    /**
     * More places than these are not remembered: if they are still bad, the next program that needs them reports them.
     */
    private static final int PLACES_MAX = 16;

    private static final int PIECE_BYTES = 1 << 20;
    private static final System.Logger LOG = System.getLogger("org.scoutfs.mount");

    private final BlockDevice below;
    private final Trouble trouble;
    private final Troubles troubles;
    private final Counter errors;
    private final Host host;
    private final StallMeter meter;

    @GuardedBy("this")
    private final Set<Place> places = new LinkedHashSet<>();

    @GuardedBy("this")
    private long writeFailedNanos;

    @GuardedBy("this")
    private long pauseNanos;

    /** Null while nothing is wrong. */
    @GuardedBy("this")
    private @Nullable HostTimer check;

    @GuardedBy("this")
    private boolean closed;

    private record Place(long offset, long lengthBytes) {}

    private interface Transfer {
        void run() throws IOException;
    }

    /** @param trouble what an error of this device is */
    WatchedDevice(BlockDevice below, Trouble trouble, Host host, Counters counters) {
        this.below = below;
        this.trouble = trouble;
        this.troubles = counters.troubles();
        this.errors = counters.get(trouble.word() + "_errors");
        this.host = host;
        this.meter = new StallMeter(host.clock());
        this.writeFailedNanos = host.clock().nanoTime() - WRITES_QUIET_NANOS;
    }

    @Override
    public String name() {
        return below.name();
    }

    @Override
    public long sizeBytes() {
        return below.sizeBytes();
    }

    @Override
    public boolean isBlockSpecial() {
        return below.isBlockSpecial();
    }

    @Override
    public boolean readOnly() {
        return below.readOnly();
    }

    StallMeter meter() {
        return meter;
    }

    @Override
    public void read(long offset, MemorySegment dst) throws IOException {
        watch(kindOfRead(offset), offset, dst.byteSize(), () -> below.read(offset, dst));
    }

    @Override
    public void readScatter(long offset, MemorySegment... dsts) throws IOException {
        watch(kindOfRead(offset), offset, totalBytes(dsts), () -> below.readScatter(offset, dsts));
    }

    @Override
    public void write(long offset, MemorySegment src) throws IOException {
        watch(StallMeter.Kind.WRITE, offset, src.byteSize(), () -> below.write(offset, src));
    }

    /** A write that only tests the path. */
    void writeProbe(long offset, MemorySegment src) throws IOException {
        watch(StallMeter.Kind.WRITE_PROBE, offset, src.byteSize(), () -> below.write(offset, src));
    }

    @Override
    public void writeGather(long offset, MemorySegment... srcs) throws IOException {
        watch(StallMeter.Kind.WRITE, offset, totalBytes(srcs), () -> below.writeGather(offset, srcs));
    }

    @Override
    public void flush() throws IOException {
        watch(StallMeter.Kind.WRITE, 0, 0, below::flush);
    }

    private static StallMeter.Kind kindOfRead(long offset) {
        return offset < VolumeLayout.FIRST_META_BLKNO << VolumeLayout.LARGE_BLOCK_SHIFT
                ? StallMeter.Kind.POLL
                : StallMeter.Kind.READ;
    }

    private void watch(StallMeter.Kind kind, long offset, long lengthBytes, Transfer transfer) throws IOException {
        boolean succeeded = false;
        meter.begin(kind);
        try {
            transfer.run();
            succeeded = true;
        } catch (IOException e) {
            failed(e, kind == StallMeter.Kind.WRITE || kind == StallMeter.Kind.WRITE_PROBE, offset, lengthBytes);
            throw e;
        } finally {
            meter.end(kind, succeeded);
        }
    }

    @Override
    public boolean markAlive(long id) throws IOException {
        return below.markAlive(id);
    }

    @Override
    public boolean isDead(long id) throws IOException {
        return below.isDead(id);
    }

    private static long totalBytes(MemorySegment[] segments) {
        long sum = 0;
        for (MemorySegment segment : segments) {
            sum += segment.byteSize();
        }
        return sum;
    }

    private synchronized void failed(IOException failure, boolean write, long offset, long lengthBytes) {
        if (closed || failure instanceof DeviceException device && device.errno() == Errno.EBADF) {
            return;
        }
        errors.increment();
        troubles.report(trouble, String.valueOf(failure.getMessage()));
        if (write) {
            writeFailedNanos = host.clock().nanoTime();
        }
        if (lengthBytes > 0 && places.size() < PLACES_MAX) {
            places.add(new Place(offset, lengthBytes));
        }
        if (check == null) {
            pauseNanos = FIRST_PAUSE_NANOS;
            checkLater();
        }
    }

    /** On a platform thread, since the device may keep it for long. */
    @GuardedBy("this")
    private void checkLater() {
        try {
            check = host.clock()
                    .schedule(
                            "device-check",
                            pauseNanos,
                            () -> host.threads().platform("scoutfs-device-check", this::check));
        } catch (RejectedExecutionException e) {
            // the mount ends
        }
    }

    private void check() {
        boolean works = true;
        for (Place place = next(); works && place != null; place = next()) {
            works = canRead(place);
            if (works) {
                forget(place);
            }
        }
        settle(works);
    }

    private synchronized @Nullable Place next() {
        return closed || places.isEmpty() ? null : places.iterator().next();
    }

    private synchronized void forget(Place place) {
        places.remove(place);
    }

    private boolean canRead(Place place) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment piece = arena.allocate(Math.min(PIECE_BYTES, place.lengthBytes), ALIGNMENT);
            for (long done = 0; done < place.lengthBytes; done += piece.byteSize()) {
                long length = Math.min(piece.byteSize(), place.lengthBytes - done);
                below.read(place.offset + done, piece.asSlice(0, length));
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized void settle(boolean works) {
        if (closed) {
            return;
        }
        long quiet = host.clock().nanoTime() - writeFailedNanos;
        if (works && places.isEmpty() && quiet >= WRITES_QUIET_NANOS) {
            check = null;
            troubles.over(trouble);
            LOG.log(System.Logger.Level.INFO, "{0} works again", name());
            return;
        }
        pauseNanos = works ? FIRST_PAUSE_NANOS : Math.min(2 * pauseNanos, LAST_PAUSE_NANOS);
        checkLater();
    }

    /** Ends the checks. The device stays open. */
    @Override
    public synchronized void close() {
        closed = true;
        if (check != null) {
            check.cancel();
        }
    }
}
