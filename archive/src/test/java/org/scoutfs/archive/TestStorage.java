package org.scoutfs.archive;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.archive.backend.StoreLinks;
import org.scoutfs.archive.store.ArchiveStore;

/** A directory that can act as a bucket with a cold class, refuse large objects, and fail at single ones. */
public final class TestStorage {
    /** Names of the objects whose restore was ordered. */
    public final Set<String> ordered = ConcurrentHashMap.newKeySet();

    /** Names of the objects of which contents were read, once for each request. */
    public final List<String> reads = new CopyOnWriteArrayList<>();

    /** Names of the objects with contents that were asked for without reading them, once for each request. */
    public final List<String> inspected = new CopyOnWriteArrayList<>();

    /** Names of the small objects that were written, once for each time. */
    public final List<String> puts = new CopyOnWriteArrayList<>();

    /** All calls that name an object or a folder, as {@code METHOD NAME}. */
    public final List<String> requests = Collections.synchronizedList(new ArrayList<>());

    public final ObjectStorage storage;

    /** Which contents are cold. */
    public volatile Predicate<String> cold = _ -> false;

    /** If false, only the refusal of a read shows that an object is cold. */
    public volatile boolean tellsCold = true;

    public volatile Predicate<String> unreadable = _ -> false;
    /** Goes into the checksums: with another value, all objects seem to have been copied by the server. */
    public volatile String key = "";

    public volatile long maxBytes = Long.MAX_VALUE;
    public volatile boolean durable = true;

    /** Is called before each read and each write of contents. */
    public volatile Delay delay = _ -> {};

    /** Makes it a bucket whose contents were all written at this Unix time; 0 leaves it a directory. */
    public volatile long writtenSeconds;

    public final AtomicLong readBytes = new AtomicLong();

    private final DirectoryStorage directory;

    /** Lets a request take time. */
    @FunctionalInterface
    public interface Delay {
        void of(long bytes) throws InterruptedException;
    }

    public TestStorage(Path root) {
        this.directory = new DirectoryStorage(root, 1);
        this.storage = (ObjectStorage) Proxy.newProxyInstance(
                ObjectStorage.class.getClassLoader(), new Class<?>[] {ObjectStorage.class}, (_, method, arguments) -> {
                    try {
                        return call(method, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    public ArchiveStore open() throws IOException {
        return open(StoreLinks.serial());
    }

    public ArchiveStore open(StoreLinks links) throws IOException {
        return ArchiveStore.open(storage, _ -> storage, 1, links);
    }

    private @Nullable Object call(Method method, Object[] arguments) throws Exception {
        if (writtenSeconds != 0 && method.getName().equals("isRemote")) {
            return true;
        }
        if (arguments != null && arguments[0] instanceof String object) {
            requests.add(method.getName() + " " + object);
        }
        if (method.getName().equals("put")) {
            puts.add((String) arguments[0]);
        }
        if (arguments == null
                || !(arguments[0] instanceof String name)
                || ObjectStorage.CONTENTS.stream().noneMatch(name::startsWith)) {
            return method.invoke(directory, arguments);
        }
        switch (method.getName()) {
            case "read" -> {
                if (cold.test(name)) {
                    throw new ColdObjectException(name, 0, 0);
                }
                if (unreadable.test(name)) {
                    throw new IOException("Input/output error");
                }
                reads.add(name);
                List<?> buffers = arguments[2] instanceof List<?> several ? several : List.of(arguments[2]);
                int bytes = buffers.stream()
                        .mapToInt(buffer -> ((ByteBuffer) buffer).remaining())
                        .sum();
                readBytes.addAndGet(bytes);
                delay.of(bytes);
            }
            case "orderRestore" -> ordered.add(name);
            case "makeDurable" -> {
                if (!durable) {
                    throw new RejectedObjectException("it is only in a cache");
                }
            }
            case "create" -> {
                if ((long) arguments[1] > maxBytes) {
                    throw new IOException("No space left on device");
                }
                delay.of(0);
                return withChecksum(name, directory.create(name, 0));
            }
            case "info" -> {
                inspected.add(name);
                ObjectStorage.Info info = directory.info(name);
                return info == null
                        ? null
                        : new ObjectStorage.Info(
                                name,
                                info.bytes(),
                                writtenSeconds == 0 ? info.modifiedSeconds() : writtenSeconds,
                                tellsCold && cold.test(name),
                                checksum(name));
            }
            case "forEach" -> {
                ObjectStorage.Visitor visitor = (ObjectStorage.Visitor) arguments[1];
                directory.forEach(
                        name,
                        info -> visitor.visit(new ObjectStorage.Info(
                                info.name(),
                                info.bytes(),
                                info.modifiedSeconds(),
                                tellsCold && cold.test(info.name()),
                                "")));
                return null;
            }
            default -> {}
        }
        return method.invoke(directory, arguments);
    }

    private String checksum(String name) throws IOException {
        return key + Integer.toHexString(Arrays.hashCode(directory.get(name)));
    }

    private Object withChecksum(String name, ObjectStorage.Upload upload) {
        return Proxy.newProxyInstance(
                ObjectStorage.class.getClassLoader(),
                new Class<?>[] {ObjectStorage.Upload.class},
                (_, method, arguments) ->
                        method.getName().equals("checksum") ? checksum(name) : method.invoke(upload, arguments));
    }
}
