package org.scoutfs.fuse;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.scoutfs.counter.Counters;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.mount.KernelMount;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Wire.InHeader;
import org.scoutfs.fuse.protocol.Wire.InitIn;
import org.scoutfs.fuse.transport.FuseDevice;
import org.scoutfs.host.Host;
import org.scoutfs.vfs.Vfs;

/**
 * Makes any kernel open the files of an exclusive mount without asking, as kernels before 6.16 do, and mounts that an
 * earlier release has made. It hides the offer of ATOMIC_O_TRUNC from the daemon.
 */
public final class UnaskedOpens {
    private UnaskedOpens() {}

    /** As {@link FuseMount#mount}; the switch for io_uring is the caller's. */
    static FuseMount mount(Vfs vfs, Path directory, FuseOptions options, SessionEnd end, Host host, Counters counters)
            throws IOException {
        Path target = directory.toRealPath();
        return FuseMount.serve(
                of(KernelMount.mount(target, options.toMount())), vfs, target, options, end, host, counters);
    }

    public static Kernel of(Kernel kernel) {
        FuseDevice device = new Device(kernel.device());
        InvocationHandler calls =
                (_, method, arguments) -> method.getName().equals("device") ? device : method.invoke(kernel, arguments);
        return (Kernel) Proxy.newProxyInstance(Kernel.class.getClassLoader(), new Class<?>[] {Kernel.class}, calls);
    }

    private record Device(FuseDevice real) implements FuseDevice {
        @Override
        public long read(long address, long bytes) {
            long length = real.read(address, bytes);
            MemorySegment request = MemorySegment.ofAddress(address).reinterpret(bytes);
            if (length > 0 && request.get(JAVA_INT, InHeader.OPCODE) == Opcode.INIT) {
                long flags = InHeader.SIZE + InitIn.FLAGS;
                request.set(JAVA_INT, flags, request.get(JAVA_INT, flags) & ~(int) InitFlag.ATOMIC_O_TRUNC);
            }
            return length;
        }

        @Override
        public long write(long address, long bytes) {
            return real.write(address, bytes);
        }

        @Override
        public long writev(long vectors, int count) {
            return real.writev(vectors, count);
        }

        @Override
        public int fd() {
            return real.fd();
        }
    }
}
