package org.scoutfs.fuse.sim;

import static org.scoutfs.fuse.linux.SystemCalls.O_APPEND;
import static org.scoutfs.fuse.linux.SystemCalls.O_RDWR;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.CacheMode;
import org.scoutfs.fuse.linux.BusError;
import org.scoutfs.fuse.linux.SystemCalls;
import org.scoutfs.sim.Finding;

/** A descriptor of a regular file, perhaps with a mapping of it. Each call is judged. */
final class OpenFile {
    private final Caller caller;
    private final SystemCalls calls;
    private final Truth truth;
    private final Node file;
    private final int fd;
    private final int flags;
    private SystemCalls.@Nullable Mapping mapping;

    OpenFile(Caller caller, Looks.Opened opened, int flags) {
        this.caller = caller;
        this.calls = caller.calls();
        this.truth = caller.truth();
        this.file = opened.node();
        this.fd = opened.fd();
        this.flags = flags;
    }

    void stat() throws FsException, Finding {
        long asked = truth.now();
        new Looks(caller).judge(file, calls.fstat(fd), asked);
    }

    void read(int first, int cells) throws FsException, Finding {
        long start = truth.now();
        byte[] bytes = pread(Cells.offset(first), cells * Cells.BYTES);
        int got = bytes.length / Cells.BYTES;
        List<Integer> sizes = file.size.since(start);
        boolean isShort = got < cells && first + got < Collections.min(sizes);
        if (isShort && caller.machine().hasNotBelieved(file, start)) {
            truth.met(Limit.OLD_SIZE);
        } else if (isShort || bytes.length % Cells.BYTES != 0) {
            throw new Finding("stale size: a read of cells %d to %d of %s gives %d bytes; its size is one of %s cells"
                    .formatted(first, first + cells - 1, file, bytes.length, sizes));
        }
        for (int i = 0; i < got; i++) {
            int value = Cells.value(bytes, i);
            List<Integer> values = file.values(first + i, start);
            if (!values.contains(value)) {
                throw staleByte("a read", first + i, value, values);
            }
        }
    }

    /** Goes on after a read that the daemon has interrupted, as libraries do. */
    private byte[] pread(long offset, int length) throws FsException {
        Machine machine = caller.machine();
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (true) {
            long refused = machine.refusedReads();
            boolean ended;
            try {
                byte[] part = calls.pread(fd, offset + bytes.position(), bytes.remaining());
                ended = part.length == 0 || !bytes.put(part).hasRemaining() || machine.refusedReads() == refused;
            } catch (FsException e) {
                if (e.errno() != Errno.EINTR || machine.setup.version().since(6, 6)) {
                    throw e;
                }
                truth.met(Limit.INTERRUPTED_READ);
                ended = false;
            }
            if (ended || machine.setup.version().since(6, 6)) {
                return Arrays.copyOf(bytes.array(), bytes.position());
            }
        }
    }

    void write(int first, int cells) throws Finding {
        int serial = truth.serial();
        byte[] bytes = Cells.bytes(serial, cells);
        change("write", change -> {
            int at = (flags & O_APPEND) != 0 ? change.keep(file.size) : first;
            Contents.write(change, file, at, cells, serial);
            return at + cells > Cells.MOST
                    ? null
                    : () -> KernelDoor.whole(calls.pwrite(fd, Cells.offset(first), bytes), bytes);
        });
    }

    void truncate(int cells) throws Finding {
        change("ftruncate", change -> {
            Contents.resize(change, file, cells);
            return () -> calls.ftruncate(fd, Cells.offset(cells));
        });
    }

    void load(int cell) throws FsException, Finding {
        SystemCalls.Mapping mapped = mapped();
        if (mapped == null) {
            return;
        }
        long start = truth.now();
        int value;
        try {
            value = Cells.value(mapped.load(Cells.offset(cell), Cells.BYTES), 0);
        } catch (BusError e) {
            judgeBusError(cell, start);
            return;
        }
        List<Integer> values = file.values(cell, start);
        if (!values.contains(value) && (value != 0 || !values.contains(Cells.BEHIND_END))) {
            throw staleByte("a load", cell, value, values);
        }
        if (Collections.max(file.size.since(start)) <= pageStart(cell)) {
            throw new Finding("stale size: a load of cell " + cell + " behind the end of " + file + " succeeds");
        }
    }

    /** Stores into a cell within the file. */
    void store(int anyCell) throws FsException, Finding {
        SystemCalls.Mapping mapped = mapped();
        if (mapped == null) {
            return;
        }
        int serial = truth.serial();
        change("store", change -> {
            int cell = anyCell % Math.max(1, file.size.latest());
            if (change.keep(file.cell(cell)) == Cells.BEHIND_END) {
                return null;
            }
            change.set(file.cell(cell), Cells.of(serial, 0));
            return () -> {
                long start = truth.now();
                try {
                    mapped.store(Cells.offset(cell), Cells.bytes(serial, 1));
                } catch (BusError e) {
                    judgeBusError(cell, start);
                    change.isUndone();
                }
            };
        });
    }

    private void judgeBusError(int cell, long start) throws Finding {
        if (Collections.min(file.size.since(start)) > pageStart(cell)) {
            throw new Finding("stale size: SIGBUS in cell %d of %s, whose size has been %s cells since the access began"
                    .formatted(cell, file, file.size.since(start)));
        }
    }

    void sync() throws FsException {
        if (mapping != null) {
            mapping.msync();
        } else {
            calls.fsync(fd);
        }
    }

    void close() throws FsException {
        if (mapping != null) {
            mapping.munmap();
        }
        calls.close(fd);
    }

    private SystemCalls.@Nullable Mapping mapped() throws FsException {
        try {
            if (mapping == null) {
                mapping = calls.mmap(fd, 0, Cells.MOST * Cells.BYTES, (flags & O_RDWR) != 0);
            }
        } catch (FsException e) {
            Setup.Host host = caller.machine().setup;
            if (e.errno() != Errno.ENODEV
                    || host.cacheMode() != CacheMode.NONE
                    || host.version().since(6, 6)) {
                throw e;
            }
            truth.met(Limit.NO_MAPPING_WITHOUT_CACHE);
        }
        return mapping;
    }

    private static int pageStart(int cell) {
        return cell - cell % Cells.PER_PAGE;
    }

    private void change(String call, Change.Description description) throws Finding {
        Change.make(caller, caller.kernelDoor(), call + " of " + file, description);
    }

    private Finding staleByte(String call, int cell, int value, List<Integer> values) {
        return new Finding("stale byte: %s finds %d in cell %d of %s, expected one of %s; it has held %s"
                .formatted(call, value, cell, file, values, file.cell(cell).since(0)));
    }
}
