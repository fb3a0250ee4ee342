package org.scoutfs.tape.iscsi;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.libc.CFunction;
import org.scoutfs.tape.scsi.ScsiBus;
import org.scoutfs.tape.scsi.ScsiDevice;

/** The devices of a {@link TgtLibrary}, from any process of root. As with sg, a device has one user at a time. */
public final class TgtBus implements ScsiBus {
    /** The id of tgtd's process, a colon, and a directory for lock files. */
    static final String PROPERTY = "scoutfs.tgt";

    private static final List<String> NAMES = List.of("lun1", "lun2", "lun" + Tgt.CHANGER);

    /** Closing a second channel of a file would drop this process's lock. */
    private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

    private final long serverPid;
    private final Path locks;

    /** For {@link java.util.ServiceLoader}. */
    public TgtBus() {
        this(Long.parseLong(setting(0)), Path.of(setting(1)));
    }

    TgtBus(long serverPid, Path locks) {
        this.serverPid = serverPid;
        this.locks = locks;
    }

    /** Makes this class fit for {@code -javaagent}, which adds a jar to a class path that a launcher has fixed. */
    public static void premain(String arguments) {}

    @Override
    public List<String> names() {
        return NAMES;
    }

    @Override
    public ScsiDevice open(String name) throws IOException {
        if (!NAMES.contains(name)) {
            throw new IOException("'" + name + "' does not exist");
        }
        Path file = locks.resolve(name + ".lock");
        if (!LOCKED.add(file)) {
            throw new IOException("'" + name + "' is in use");
        }
        FileChannel lock = null;
        try {
            lock = FileChannel.open(file, CREATE, WRITE);
            if (lock.tryLock() == null) {
                throw new IOException("'" + name + "' is in use");
            }
            return new Locked(new Tgt(new IscsiDevice(connect(), Lab.TARGET, NAMES.indexOf(name) + 1)), lock, file);
        } catch (IOException e) {
            if (lock != null) {
                lock.close();
            }
            LOCKED.remove(file);
            throw e;
        }
    }

    private static String setting(int index) {
        return Objects.requireNonNull(System.getProperty(PROPERTY), PROPERTY).split(":", 2)[index];
    }

    /** A thread of its own enters tgtd's network namespace; the socket stays in it. */
    private Socket connect() throws IOException {
        FutureTask<Socket> task = new FutureTask<>(() -> {
            long process = CFunction.ofLong("syscall").call(434, serverPid, 0); // pidfd_open
            long entered = CFunction.ofInt("setns").call(process, Lab.CLONE_NEWNET);
            CFunction.ofInt("close").call(process);
            if (entered != 0) {
                throw new IOException("cannot enter the network namespace of process " + serverPid);
            }
            return new Socket(InetAddress.ofLiteral("127.0.0.1"), Lab.PORT);
        });
        Uninterruptibly.await(Thread.ofPlatform().start(task)::join);
        if (task.state() != Future.State.SUCCESS) {
            throw new IOException("tgt cannot be reached: " + task.exceptionNow(), task.exceptionNow());
        }
        return task.resultNow();
    }

    private record Locked(ScsiDevice device, FileChannel lock, Path file) implements ScsiDevice {
        @Override
        public String name() {
            return device.name();
        }

        @Override
        public int maxTransferBytes() {
            return device.maxTransferBytes();
        }

        @Override
        public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout)
                throws IOException {
            return device.execute(cdb, direction, data, timeout);
        }

        @Override
        public void close() throws IOException {
            try (lock) {
                device.close();
            } finally {
                LOCKED.remove(file);
            }
        }
    }
}
