package org.scoutfs.device;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.libc.PageMemory;

/**
 * A disk in memory for long simulations: pages of zeros take no memory, and of metadata blocks most pages are; what
 * others take is not on the heap and goes with {@link #close}. Each mount {@link #open}s it, and can be cut off from it
 * alone, which is what fencing does. Transfers fail on demand, and {@link #losePower} takes what nobody has flushed.
 */
public final class SharedDisk implements AutoCloseable {
    private static final int PAGE_BYTES = 4096;
    private static final long SLAB_BYTES = 2 << 20;
    private static final long STANDING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final String INJECTED = "as the test wants it";
    private static final byte[] NOTHING = new byte[PAGE_BYTES];
    private static final MemorySegment ZEROS = MemorySegment.ofArray(NOTHING);

    private final String name;
    private final Arena arena = Arena.ofShared();
    private final ConcurrentHashMap<Long, MemorySegment> pages = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<MemorySegment> unused = new ConcurrentLinkedQueue<>();
    /** Which open has declared which id alive. */
    private final ConcurrentHashMap<Long, Opened> alive = new ConcurrentHashMap<>();

    private final List<HungWrite> hungWrites = new CopyOnWriteArrayList<>();
    private final List<String> damage = new CopyOnWriteArrayList<>();

    private final UnstablePages unstable;
    private volatile long sizeBytes;

    public SharedDisk(String name, long sizeBytes) {
        this(name, sizeBytes, 0);
    }

    /** @param seed tells what a loss of power takes */
    public SharedDisk(String name, long sizeBytes, long seed) {
        this.name = name;
        this.sizeBytes = sizeBytes;
        this.unstable = new UnstablePages(seed ^ name.hashCode());
    }

    private record Failing(int every, AtomicLong seen) {}

    /** A write that was submitted and hangs. It can land until its mount is cut off, whatever else the mount does. */
    private static final class HungWrite {
        final Opened writer;
        final long offset;
        final MemorySegment contents;

        /** Whether another mount has written there since. */
        volatile boolean overtaken;

        HungWrite(Opened writer, long offset, MemorySegment src) {
            this.writer = writer;
            this.offset = offset;
            this.contents = MemorySegment.ofArray(src.toArray(ValueLayout.JAVA_BYTE));
        }

        boolean overlaps(long otherOffset, long lengthBytes) {
            return otherOffset < offset + contents.byteSize() && offset < otherOffset + lengthBytes;
        }
    }

    /** What can fail. */
    public enum Operation {
        READ,
        WRITE,
        FLUSH
    }

    public Opened open() {
        return new Opened();
    }

    /** The hung writes that have landed on what another mount had written meanwhile. */
    public List<String> damageByLateWrites() {
        return List.copyOf(damage);
    }

    private void landed(HungWrite write) {
        MemorySegment present = MemorySegment.ofArray(new byte[(int) write.contents.byteSize()]);
        read(write.offset, present);
        if (write.overtaken && present.mismatch(write.contents) >= 0) {
            damage.add("a late write of %d bytes at %d of %s has overwritten what another mount wrote meanwhile"
                    .formatted(write.contents.byteSize(), write.offset, name));
        }
    }

    /** As a disk that has grown. */
    public void grow(long newSizeBytes) {
        sizeBytes = newSizeBytes;
    }

    /**
     * Whatever was written since the last flush that succeeded is there or not, page by page. Nobody uses the disk
     * meanwhile.
     */
    public void losePower() {
        unstable.powerFailed((page, contents) -> put(page, 0, MemorySegment.ofArray(contents)));
    }

    /** @return sets the disk back to what readers see now; to be run after {@link #losePower} */
    public Runnable snapshot() {
        Map<Long, byte[]> copy = new HashMap<>();
        pages.keySet().forEach(page -> copy.put(page, contents(page)));
        return () -> {
            unused.addAll(pages.values());
            pages.clear();
            copy.forEach((page, contents) -> put(page, 0, MemorySegment.ofArray(contents)));
        };
    }

    /** Returns another disk with what readers see now. The caller closes it. */
    public SharedDisk copy() {
        SharedDisk copy = new SharedDisk(name + "-clone", sizeBytes);
        pages.forEach((page, contents) -> copy.put(page, 0, contents));
        return copy;
    }

    /** The contents are gone; nobody uses the disk any more. */
    @Override
    public void close() {
        arena.close();
    }

    private MemorySegment newPage() {
        MemorySegment page = unused.poll();
        while (page == null) {
            MemorySegment slab = PageMemory.allocateDense(arena, SLAB_BYTES);
            for (long at = 0; at < SLAB_BYTES; at += PAGE_BYTES) {
                unused.add(slab.asSlice(at, PAGE_BYTES));
            }
            page = unused.poll();
        }
        return page.fill((byte) 0);
    }

    private void read(long offset, MemorySegment dst) {
        for (long done = 0; done < dst.byteSize(); ) {
            long at = offset + done;
            int within = (int) (at % PAGE_BYTES);
            long length = Math.min(dst.byteSize() - done, PAGE_BYTES - within);
            MemorySegment page = pages.get(at / PAGE_BYTES);
            if (page == null) {
                dst.asSlice(done, length).fill((byte) 0);
            } else {
                MemorySegment.copy(page, within, dst, done, length);
            }
            done += length;
        }
    }

    private void write(Opened writer, long offset, MemorySegment src, boolean fails) {
        for (HungWrite hung : hungWrites) {
            if (hung.writer != writer && hung.overlaps(offset, src.byteSize())) {
                hung.overtaken = true;
            }
        }
        for (long done = 0; done < src.byteSize(); ) {
            long at = offset + done;
            int within = (int) (at % PAGE_BYTES);
            long length = Math.min(src.byteSize() - done, PAGE_BYTES - within);
            if (!fails || unstable.failedWriteReaches()) {
                long page = at / PAGE_BYTES;
                unstable.written(page, writer, () -> contents(page));
                put(page, within, src.asSlice(done, length));
            }
            done += length;
        }
    }

    private byte[] contents(long page) {
        MemorySegment present = pages.get(page);
        return present == null ? NOTHING : present.toArray(ValueLayout.JAVA_BYTE);
    }

    private void put(long page, int within, MemorySegment part) {
        if (part.byteSize() == PAGE_BYTES && part.mismatch(ZEROS) < 0) {
            MemorySegment freed = pages.remove(page);
            if (freed != null) {
                unused.add(freed);
            }
        } else {
            MemorySegment.copy(part, 0, pages.computeIfAbsent(page, number -> newPage()), within, part.byteSize());
        }
    }

    /** The disk as one mount has it. */
    public final class Opened implements BlockDevice {
        private volatile boolean cut;
        private final AtomicLong writes = new AtomicLong();
        private volatile @Nullable HostClock clock;
        private volatile long nanosPerTransfer;
        private volatile Set<Operation> hanging = Set.of();
        private volatile @Nullable Runnable last;
        private final AtomicLong untilLast = new AtomicLong();
        private final Map<Operation, Failing> failing = new ConcurrentHashMap<>();
        private volatile boolean silent;
        private volatile boolean readOnly;
        private final AtomicLong flushes = new AtomicLong();
        private volatile boolean skipsFlushes;

        /** From now on the flushes of this mount do not reach the disk. The kernel module sends none. */
        public void skipFlushes() {
            skipsFlushes = true;
        }

        /** Flushes of this mount that have succeeded. */
        public long flushes() {
            return flushes.get();
        }

        /** This open says that it takes no writes. */
        public void setReadOnly() {
            readOnly = true;
        }

        /** This mount shows nobody that it lives, as those of the kernel module. */
        public void hideLife() {
            silent = true;
        }

        /** From now on each transfer and flush of this mount takes so long. */
        public void slow(HostClock ofMount, long nanos) {
            nanosPerTransfer = nanos;
            clock = ofMount;
        }

        /**
         * Every so-many-th operation of this mount fails with EIO from now on. A write that fails leaves some of its
         * pages written, a flush some of them lost.
         */
        public void fail(Operation operation, int every) {
            failing.put(operation, new Failing(every, new AtomicLong()));
        }

        /** Whether this one fails. */
        private boolean fails(Operation operation) {
            Failing present = failing.get(operation);
            return present != null && present.seen.incrementAndGet() % present.every == 0;
        }

        /** Transfers and flushes of this mount wait until {@link #heal}. */
        public void standStill(HostClock ofMount) {
            hang(ofMount, Set.of(Operation.values()));
        }

        /** Such operations of this mount wait until {@link #heal}, and take effect then. No interrupt ends them. */
        public void hang(HostClock ofMount, Set<Operation> operations) {
            clock = ofMount;
            hanging = operations;
        }

        /** As {@link #cut}, but the writes that hang reach the disk in the last moment. */
        public void cutAfterLateWrites() {
            for (HungWrite write : hungWrites) {
                if (write.writer == this && !cut) {
                    landed(write);
                    SharedDisk.this.write(this, write.offset, write.contents, false);
                }
            }
            cut();
        }

        /** Takes back {@link #slow}, {@link #standStill}, {@link #hang} and {@link #fail}. */
        public void heal() {
            nanosPerTransfer = 0;
            hanging = Set.of();
            failing.clear();
        }

        /** Writes of this mount that were not refused. */
        public long writes() {
            return writes.get();
        }

        /** Runs something when this mount has done so many more writes, before anything else of it can happen. */
        public void afterWrites(long more, Runnable action) {
            untilLast.set(more);
            last = action;
        }

        /** Takes back {@link #afterWrites}. */
        public void forgetLast() {
            last = null;
        }

        public boolean isCut() {
            return cut;
        }

        /** From now on every transfer of this mount fails. */
        public void cut() {
            cut = true;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public long sizeBytes() {
            return sizeBytes;
        }

        @Override
        public boolean readOnly() {
            return readOnly;
        }

        @Override
        public boolean isBlockSpecial() {
            return false;
        }

        @Override
        public void read(long offset, MemorySegment dst) throws IOException {
            check(Operation.READ);
            if (fails(Operation.READ)) {
                throw new DeviceException(name, "read", offset, dst.byteSize(), Errno.EIO, INJECTED);
            }
            SharedDisk.this.read(offset, dst);
        }

        @Override
        public void write(long offset, MemorySegment src) throws IOException {
            if (hanging.contains(Operation.WRITE)) {
                awaitLanding(new HungWrite(this, offset, src));
            } else {
                check(Operation.WRITE);
            }
            writes.incrementAndGet();
            boolean fails = fails(Operation.WRITE);
            SharedDisk.this.write(this, offset, src, fails);
            Runnable action = last;
            if (action != null && untilLast.decrementAndGet() == 0) {
                action.run();
            }
            if (fails) {
                throw new DeviceException(name, "write", offset, src.byteSize(), Errno.EIO, INJECTED);
            }
        }

        @Override
        public void readScatter(long offset, MemorySegment... dsts) throws IOException {
            long at = offset;
            for (MemorySegment dst : dsts) {
                read(at, dst);
                at += dst.byteSize();
            }
        }

        @Override
        public void writeGather(long offset, MemorySegment... srcs) throws IOException {
            long at = offset;
            for (MemorySegment src : srcs) {
                write(at, src);
                at += src.byteSize();
            }
        }

        @Override
        public void flush() throws IOException {
            check(Operation.FLUSH);
            if (skipsFlushes) {
                return;
            }
            if (fails(Operation.FLUSH)) {
                unstable.flushFailed(this);
                throw new DeviceException(name, "flush", Errno.EIO, INJECTED);
            }
            unstable.flushed();
            flushes.incrementAndGet();
        }

        @Override
        public boolean markAlive(long id) {
            return !silent && alive.putIfAbsent(id, this) == null;
        }

        @Override
        public boolean isDead(long id) {
            return !alive.containsKey(id);
        }

        @Override
        public void close() {
            cut = true;
            alive.values().remove(this);
        }

        private void awaitLanding(HungWrite write) throws IOException {
            hungWrites.add(write);
            try {
                check(Operation.WRITE);
                landed(write);
            } finally {
                hungWrites.remove(write);
            }
        }

        private void check(Operation operation) throws IOException {
            HostClock passing = clock;
            if (passing != null) {
                try {
                    if (nanosPerTransfer > 0) {
                        passing.sleep(nanosPerTransfer);
                    }
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
                while (hanging.contains(operation) && !cut) {
                    Uninterruptibly.await(() -> passing.sleep(STANDING_NANOS));
                }
            }
            if (cut) {
                throw new IOException(name + " was taken away");
            }
        }
    }
}
