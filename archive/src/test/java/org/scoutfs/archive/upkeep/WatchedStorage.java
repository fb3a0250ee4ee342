package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AdjustableClock;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;

/** A real directory with a clock of the test, cold objects, and a hook before each call. */
final class WatchedStorage implements ObjectStorage {
    /** Later times are those of this machine: the object has not been seen yet. */
    private static final long REAL_SECONDS = 1_500_000_000;

    private final DirectoryStorage files;
    private final AdjustableClock clock;

    /** Not those of the directory: a process that asks for its own file lock loses it. */
    final Set<String> locks = new HashSet<>();

    final Set<String> cold = new HashSet<>();

    /** The objects that a late listing does not show yet. */
    final Set<String> unlisted = new HashSet<>();

    String keepsDeleted = "";

    /** As in a bucket at its quota, only empty objects can be written. */
    boolean atQuota;

    boolean remote;

    Hook before = (_, _) -> {};

    @FunctionalInterface
    interface Hook {
        void call(String method, String name) throws IOException;
    }

    WatchedStorage(Path root, AdjustableClock clock) {
        this.files = new DirectoryStorage(root, 1);
        this.clock = clock;
    }

    private Info stamp(Info info) throws IOException {
        long seconds = info.modifiedSeconds();
        if (seconds > REAL_SECONDS) {
            seconds = clock.seconds();
            Files.setLastModifiedTime(directory().resolve(info.name()), FileTime.from(seconds, TimeUnit.SECONDS));
        }
        return new Info(info.name(), info.bytes(), seconds, cold.contains(info.name()), "");
    }

    @Override
    public String location() {
        return files.location();
    }

    @Override
    public Path directory() {
        return files.directory();
    }

    @Override
    public boolean isRemote() {
        return remote;
    }

    @Override
    public Upload create(String name, long expectedBytes) throws IOException {
        before.call("create", name);
        if (atQuota) {
            throw new IOException("the quota is exceeded");
        }
        return files.create(name, expectedBytes);
    }

    @Override
    public void put(String name, byte[] contents) throws IOException {
        before.call("put", name);
        if (atQuota && contents.length > 0) {
            throw new IOException("the quota is exceeded");
        }
        files.put(name, contents);
    }

    @Override
    public byte[] get(String name) throws IOException {
        before.call("get", name);
        assertThat(cold).doesNotContain(name);
        return files.get(name);
    }

    @Override
    public void read(String name, long position, ByteBuffer to) throws IOException {
        before.call("read", name);
        assertThat(cold).doesNotContain(name);
        files.read(name, position, to);
    }

    @Override
    public void orderRestore(String name) {
        throw new AssertionError("a restore of " + name + " is ordered");
    }

    @Override
    public void makeDurable(String name) throws IOException {
        before.call("makeDurable", name);
    }

    @Override
    public String whyDeleteFreesNothing() {
        return keepsDeleted;
    }

    @Override
    public @Nullable Info info(String name) throws IOException {
        before.call("info", name);
        Info info = files.info(name);
        return info == null ? null : stamp(info);
    }

    @Override
    public void forEach(String prefix, Visitor visitor) throws IOException {
        before.call("list", prefix);
        files.forEach(prefix, info -> unlisted.contains(info.name()) || visitor.visit(stamp(info)));
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        for (String name : names) {
            before.call("delete", name);
            files.delete(List.of(name));
        }
    }

    @Override
    public @Nullable Held tryLock(String name) throws IOException {
        before.call("lock", name);
        return !locks.add(name)
                ? null
                : new Held() {
                    @Override
                    public boolean isHeld() {
                        return locks.contains(name);
                    }

                    @Override
                    public void close() {
                        locks.remove(name);
                    }
                };
    }

    @Override
    public boolean isLocked(String name) {
        return locks.contains(name);
    }

    @Override
    public long removeLeftovers() {
        return 0;
    }

    @Override
    public void close() {}
}
