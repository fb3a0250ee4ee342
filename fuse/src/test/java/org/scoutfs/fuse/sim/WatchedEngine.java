package org.scoutfs.fuse.sim;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.vfs.CacheOwner;
import org.scoutfs.vfs.Vfs;

/**
 * Stands between the FUSE module and the engine of one host. Threads of the daemon can lose their processor here, which
 * in the simulation they do nowhere else between a request and its reply.
 */
final class WatchedEngine implements InvocationHandler {
    /** Where a script has readers lose their processor. */
    @FunctionalInterface
    interface Stalls {
        /** For how long after this call of the engine; 0 for not at all. */
        long nanosAfter(String operation, Object[] arguments);
    }

    /** After these a reader has something in flight that may get old. */
    private static final Set<String> OPERATIONS = Set.of(
            "lookupOrNull",
            "getattr",
            "setattr",
            "readdir",
            "open",
            "create",
            "mkdir",
            "link",
            "unlink",
            "rename",
            "readPages",
            "writeBeforeSync");

    private static final long SHORT_NANOS = 3_000_000;

    /** Longer than a host keeps a lock that another one wants. */
    private static final long LONG_NANOS = 150_000_000;

    private final Machine machine;
    private final Vfs vfs;
    private final Truth truth;
    private final Watch watch;
    private final Echoes echoes;
    private final SplittableRandom random;
    private final LongConsumer preempt;

    /** One of so many operations is followed by a pause. */
    private final int odds;

    /** @param preempt takes the processor from the calling thread for so many nanoseconds */
    WatchedEngine(
            Machine machine,
            Vfs vfs,
            Truth truth,
            Watch watch,
            Echoes echoes,
            SplittableRandom random,
            LongConsumer preempt) {
        this.machine = machine;
        this.vfs = vfs;
        this.truth = truth;
        this.watch = watch;
        this.echoes = echoes;
        this.random = random;
        this.preempt = preempt;
        this.odds = Draw.of(random, 10, 30, 300);
    }

    Vfs asVfs() {
        return (Vfs) Proxy.newProxyInstance(Vfs.class.getClassLoader(), new Class<?>[] {Vfs.class}, this);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("setCacheOwner")) {
            arguments[0] = watch.around(CacheOwner.class, new Owner((CacheOwner) arguments[0]), machine.name());
        }
        if (method.getName().equals("writeMapped")) {
            pauseByChance();
        }
        Object result = Watch.invoke(vfs, method, arguments);
        if (OPERATIONS.contains(method.getName())) {
            pauseByChance();
            long nanos = machine.engineStalls.nanosAfter(method.getName(), arguments);
            if (nanos > 0) {
                preempt.accept(nanos);
            }
        }
        return result;
    }

    private void pauseByChance() {
        if (random.nextInt(odds) == 0) {
            preempt.accept(random.nextLong(random.nextInt(3) == 0 ? LONG_NANOS : SHORT_NANOS));
        }
    }

    /** Has programs look during revocations, and notes where {@link Limit#WRITE_BACK_TOO_LATE} is met. */
    private final class Owner implements CacheOwner {
        private final CacheOwner real;

        Owner(CacheOwner real) {
            this.real = real;
        }

        /** A revocation has to be right without this step, too. */
        @Override
        public void expire(long firstIno) {
            if (random.nextBoolean()) {
                real.expire(firstIno);
            }
        }

        @Override
        public void revoke(long firstIno, long lastIno, boolean keepReadable) {
            preempt.accept(echoes.during(machine, firstIno, lastIno));
            real.revoke(firstIno, lastIno, keepReadable);
            noteLate(firstIno, lastIno);
            preempt.accept(echoes.during(machine, firstIno, lastIno));
        }

        @Override
        public void revoked(long firstIno, long lastIno, boolean keepReadable) {
            real.revoked(firstIno, lastIno, keepReadable);
        }

        @Override
        public long[] grown(long ino, long sizeBytes) {
            long nanos = machine.engineStalls.nanosAfter("grown", new Object[] {ino, sizeBytes});
            if (nanos > 0) {
                preempt.accept(nanos);
            }
            return real.grown(ino, sizeBytes);
        }

        @Override
        public Withheld withhold(long ino) {
            Withheld withheld = real.withhold(ino);
            noteLate(ino, ino);
            return withheld;
        }

        @Override
        public Withheld withholdAll(long ino) {
            Withheld withheld = real.withholdAll(ino);
            noteLate(ino, ino);
            return withheld;
        }

        @Override
        public void changed(long ino, boolean contents) {
            real.changed(ino, contents);
        }

        private void noteLate(long firstIno, long lastIno) {
            if (!machine.setup.version().since(6, 16)) {
                machine.kernel.suspendedWriteBacks().stream()
                        .filter(ino -> firstIno <= ino && ino <= lastIno)
                        .forEach(ino -> truth.rollBack(ino, Limit.WRITE_BACK_TOO_LATE));
            }
        }
    }
}
