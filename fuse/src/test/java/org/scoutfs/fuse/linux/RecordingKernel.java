package org.scoutfs.fuse.linux;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.transport.FuseDevice;
import org.scoutfs.libc.ProcessFiles;

/** A real kernel or the model, with a record of the requests that the daemon reads from it. Safe for all threads. */
final class RecordingKernel implements Kernel, FuseDevice {
    private static final Pattern HANDLE = Pattern.compile("fh (\\w+)");

    /** Of the header of a reply, and of a {@code struct fuse_open_out}. */
    private static final int OUT_BYTES = 16;

    private final Kernel kernel;
    private final FuseDevice device;
    private final QuietHost host;

    /** By their numbers, which is the order in which the kernel has sent them. */
    private final Map<Long, String> requests = new TreeMap<>();

    /** A handle depends on which reader has given it, so the record counts the opens instead. */
    private final Map<String, Integer> handles = new HashMap<>();

    private int opens;

    RecordingKernel(Kernel kernel, QuietHost host) {
        this.host = host;
        this.kernel = kernel;
        device = kernel.device();
    }

    /** The requests since the last call, without FORGETs. RELEASEs come last: they wait for replies to others. */
    synchronized List<String> takeRequests() {
        List<String> taken = new ArrayList<>(requests.values());
        requests.clear();
        taken.sort(Comparator.comparing(text -> text.startsWith("RELEASE") ? text : ""));
        return taken;
    }

    @Override
    public long read(long address, long bytes) {
        long length = device.read(address, bytes);
        if (length > 0) {
            byte[] request = copy(address, length);
            ByteBuffer header = Message.littleEndian(request);
            int opcode = header.getInt(4);
            if (opcode != Opcode.INIT && opcode != Opcode.FORGET && opcode != Opcode.BATCH_FORGET) {
                record(header.getLong(8), MessageText.ofRequest(request));
            }
            // A caller goes on while its READs are in the background. It is let do so before each of them is answered.
            if (opcode == Opcode.READ) {
                host.awaitAsleep(header.getInt(32));
            }
        }
        return length;
    }

    private synchronized void record(long unique, String request) {
        requests.put(unique, HANDLE.matcher(request).replaceAll(fh -> "open " + handles.get(fh.group(1))));
    }

    @Override
    public long write(long address, long bytes) {
        if (bytes > OUT_BYTES) {
            long unique = Message.littleEndian(copy(address, OUT_BYTES)).getLong(8);
            answered(
                    unique,
                    Message.littleEndian(copy(address + bytes - OUT_BYTES, OUT_BYTES))
                            .getLong(0));
        }
        return device.write(address, bytes);
    }

    private synchronized void answered(long unique, long handleIfOpened) {
        String request = requests.getOrDefault(unique, "");
        if (request.startsWith("OPEN") || request.startsWith("CREATE")) {
            handles.put(Long.toHexString(handleIfOpened), ++opens);
        }
    }

    private static byte[] copy(long address, long bytes) {
        return MemorySegment.ofAddress(address).reinterpret(bytes).toArray(ValueLayout.JAVA_BYTE);
    }

    @Override
    public long writev(long vectors, int count) {
        return device.writev(vectors, count);
    }

    @Override
    public FuseDevice device() {
        return this;
    }

    @Override
    public int fd() {
        return device.fd();
    }

    @Override
    public ProcessFiles processes() {
        return kernel.processes();
    }

    @Override
    public long tickLagNanos() {
        return kernel.tickLagNanos();
    }

    @Override
    public MountTable.@Nullable Entry entry() {
        return kernel.entry();
    }

    @Override
    public boolean isBlockDevice() {
        return kernel.isBlockDevice();
    }

    @Override
    public boolean isInPlace() {
        return kernel.isInPlace();
    }

    @Override
    public int unmount(boolean lazy) {
        return kernel.unmount(lazy);
    }

    @Override
    public void force() {
        kernel.force();
    }

    @Override
    public void setReadahead(int kiB) {
        kernel.setReadahead(kiB);
    }

    @Override
    public void closeDevice() {
        kernel.closeDevice();
    }
}
