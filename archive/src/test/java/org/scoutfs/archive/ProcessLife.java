package org.scoutfs.archive;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.host.HostClock;

/**
 * One process of an agent in a simulation. All that it does to the world goes through objects that it has from
 * {@link #with}: so it can end before any of these calls, and does nothing afterwards.
 */
final class ProcessLife {
    private static final long LONGEST_CALL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final HostClock clock;
    private final Random random;
    private final List<ObjectStorage.Held> locks = new CopyOnWriteArrayList<>();
    private long callsLeft = Long.MAX_VALUE;
    private int failEvery;
    private volatile boolean ended;

    /** Unwinds the threads of a process that is no more. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;

        Killed() {
            super("the process was killed", null, false, false);
        }
    }

    ProcessLife(HostClock clock, Random random) {
        this.clock = clock;
        this.random = random;
    }

    /** One of so many calls of the store fails from now on, on average. */
    void failEvery(int calls) {
        failEvery = calls;
    }

    boolean isEnded() {
        return ended;
    }

    /** Ends it before one of the next calls. */
    void endAfter(long calls) {
        callsLeft = calls;
    }

    /** Ends it now. The kernel gives its locks back. */
    void end() {
        ended = true;
        for (ObjectStorage.Held lock : locks) {
            try {
                lock.close();
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
        locks.clear();
    }

    /** The same object for the use of this process. */
    <T> T with(Class<T> type, T object) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (_, method, arguments) -> call(object, method, arguments)));
    }

    private @Nullable Object call(Object object, Method method, Object @Nullable [] arguments) throws Throwable {
        boolean storage = object instanceof ObjectStorage || object instanceof ObjectStorage.Upload;
        if (method.getName().equals("close")) {
            // an upload of a dead process stays as it is, all else the kernel closes
            return ended && object instanceof ObjectStorage.Upload ? null : invoke(object, method, arguments);
        }
        if (!method.getName().equals("location") && !method.getName().equals("directory")) {
            beforeCall(storage);
        }
        Object result;
        try {
            result = invoke(object, method, arguments);
        } finally {
            requireAlive();
        }
        return switch (result) {
            case VolumeFile file -> with(VolumeFile.class, file);
            case ObjectStorage.Upload upload -> with(ObjectStorage.Upload.class, upload);
            case ObjectStorage.Held held -> {
                locks.add(held);
                yield held;
            }
            case null, default -> result;
        };
    }

    private static @Nullable Object invoke(Object object, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(object, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private void pause() {
        try {
            clock.sleep(random.nextLong(LONGEST_CALL_NANOS));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        requireAlive();
    }

    private void beforeCall(boolean storage) throws IOException {
        requireAlive();
        if (--callsLeft < 0) {
            end();
        }
        requireAlive();
        if (storage) {
            if (random.nextInt(4) == 0) {
                pause();
            }
            if (failEvery > 0 && random.nextInt(failEvery) == 0) {
                throw new IOException("as the test wants it");
            }
        }
    }

    private void requireAlive() {
        if (ended) {
            throw new Killed();
        }
    }
}
