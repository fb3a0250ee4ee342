package org.scoutfs.archive.backend;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.scoutfs.archive.backend.TaggedObjects.Tagged;
import org.scoutfs.host.Host;

/** The kind {@code mem://SERVER}. This file and one line in the resources are all that it needs. */
public final class MemoryKind implements StorageKind {
    private static final Map<String, Server> SERVERS = new ConcurrentHashMap<>();

    static final class Server {
        final NavigableMap<String, Tagged> objects = new ConcurrentSkipListMap<>();
        final AtomicInteger requests = new AtomicInteger();

        /** So many of the next requests fail. */
        final AtomicInteger failures = new AtomicInteger();

        private String put(String name, byte[] bytes) {
            String tag = "v" + requests.get();
            objects.put(name, new Tagged(bytes.clone(), tag, null));
            return tag;
        }

        private synchronized <T> T answer(RetriedRequests.Request<T> request) throws IOException {
            requests.incrementAndGet();
            if (failures.getAndDecrement() > 0) {
                throw new ConnectException("the server is down");
            }
            return request.send();
        }
    }

    static Server server(String place) {
        return SERVERS.computeIfAbsent(place, _ -> new Server());
    }

    static void forget(String place) {
        SERVERS.remove(place);
    }

    @Override
    public String scheme() {
        return "mem";
    }

    @Override
    public ObjectStorage open(String place, StorageOptions options, Host host) {
        RetriedRequests requests = new RetriedRequests(MemoryKind::classify, host.clock(), host.random());
        Server server = server(place);
        Leases leases = new Leases(new Locks(server, requests.withFewTries()), host.clock(), host.random());
        return new Storage(place, server, requests, leases);
    }

    private static RetriedRequests.Failure classify(String what, Exception thrown) {
        if (thrown instanceof IOException failure) {
            return new RetriedRequests.Failure(failure, failure instanceof ConnectException, 0);
        }
        throw (RuntimeException) thrown;
    }

    private record Locks(Server server, RetriedRequests requests) implements TaggedObjects {
        @Override
        public Tagged read(String name) throws IOException {
            return requests.send("read " + name, () -> server.answer(() -> server.objects.get(name)));
        }

        @Override
        public String write(String name, byte[] bytes, String expectedTag) throws IOException {
            return requests.send(
                    "write " + name,
                    () -> server.answer(() -> {
                        Tagged there = server.objects.get(name);
                        return Objects.equals(there == null ? null : there.tag(), expectedTag)
                                ? server.put(name, bytes)
                                : null;
                    }));
        }
    }

    private record Storage(String location, Server server, RetriedRequests requests, Leases leases)
            implements ObjectStorage {
        private <T> T send(RetriedRequests.Request<T> request) throws IOException {
            return requests.send("reach " + location, () -> server.answer(request));
        }

        @Override
        public Upload create(String name, long expectedBytes) {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            return new Upload() {
                @Override
                public void write(ByteBuffer bytes) {
                    byte[] more = new byte[bytes.remaining()];
                    bytes.get(more);
                    all.writeBytes(more);
                }

                @Override
                public void finish() throws IOException {
                    put(name, all.toByteArray());
                }

                @Override
                public void close() {
                    // nothing was sent before the end
                }
            };
        }

        @Override
        public void put(String name, byte[] contents) throws IOException {
            String _ = send(() -> server.put(name, contents));
        }

        @Override
        public byte[] get(String name) throws IOException {
            Tagged object = send(() -> server.objects.get(name));
            if (object == null) {
                throw new NoSuchFileException(name);
            }
            return object.bytes().clone();
        }

        @Override
        public void read(String name, long position, ByteBuffer to) throws IOException {
            byte[] bytes = get(name);
            if (position + to.remaining() > bytes.length) {
                throw new EOFException(name);
            }
            to.put(bytes, (int) position, to.remaining());
        }

        @Override
        public Info info(String name) throws IOException {
            Tagged object = send(() -> server.objects.get(name));
            return object == null ? null : new Info(name, object.bytes().length, 0);
        }

        @Override
        public void forEach(String prefix, Visitor visitor) throws IOException {
            for (Map.Entry<String, Tagged> object :
                    send(() -> server.objects.tailMap(prefix).entrySet())) {
                if (!object.getKey().startsWith(prefix)
                        || !visitor.visit(
                                new Info(object.getKey(), object.getValue().bytes().length, 0))) {
                    return;
                }
            }
        }

        @Override
        public void delete(Collection<String> names) throws IOException {
            boolean _ = send(() -> server.objects.keySet().removeAll(names));
        }

        @Override
        public Held tryLock(String name) throws IOException {
            return leases.tryLock(name);
        }

        @Override
        public boolean isLocked(String name) throws IOException {
            return leases.isLocked(name);
        }

        @Override
        public long removeLeftovers() {
            return 0;
        }

        @Override
        public void close() {
            // there is no connection
        }
    }
}
