package org.scoutfs.archive.backend.s3;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLServerSocketFactory;

/** Stands before a real server, hears all requests, and answers some of them otherwise. Ports 24621 to 24640. */
final class FaultyServer implements AutoCloseable {
    private static final int FIRST_PORT = 24_621;
    private static final int COUNT = 20;

    private final ServerSocket socket;
    private final String scheme;
    private final S3Server server;
    private final List<HttpMessage> requests = new CopyOnWriteArrayList<>();
    private final List<Answer> filters = new CopyOnWriteArrayList<>();
    private final List<Fault> faults = new CopyOnWriteArrayList<>();
    private volatile BodyReader bodies = (_, _, body) -> body;

    /** Runs between the head and the body of a request, and returns the stream from which the body is then read. */
    @FunctionalInterface
    interface BodyReader {
        InputStream read(HttpMessage head, Socket client, InputStream body) throws IOException;
    }

    /** What happens instead. Null: the connection ends without an answer. */
    @FunctionalInterface
    interface Answer {
        HttpMessage to(HttpMessage request) throws IOException;
    }

    private record Fault(Predicate<HttpMessage> when, AtomicInteger left, Answer answer) {
        boolean applies(HttpMessage request) {
            return when.test(request) && left.getAndUpdate(count -> Math.max(0, count - 1)) > 0;
        }
    }

    /** @param sockets may speak TLS */
    FaultyServer(S3Server server, ServerSocketFactory sockets) throws IOException {
        this.server = server;
        this.socket = bind(sockets);
        this.scheme = sockets instanceof SSLServerSocketFactory ? "https" : "http";
        Thread.ofVirtual().start(this::accept);
    }

    private static ServerSocket bind(ServerSocketFactory sockets) throws IOException {
        for (int port = FIRST_PORT; port < FIRST_PORT + COUNT; port++) {
            try {
                return sockets.createServerSocket(port, 0, InetAddress.getLoopbackAddress());
            } catch (BindException e) {
                // another test has it
            }
        }
        throw new IOException("all ports from " + FIRST_PORT + " are in use");
    }

    URI endpoint() {
        return URI.create(scheme + "://127.0.0.1:" + socket.getLocalPort());
    }

    /** The first lines of all requests since the last call. */
    List<String> heard() {
        List<String> lines = requests.stream()
                .map(request -> request.first().replace(" HTTP/1.1", ""))
                .toList();
        requests.clear();
        return lines;
    }

    /** The storage classes that all writes since the last call wanted; empty for the usual one. */
    List<String> classes() {
        List<String> classes = requests.stream()
                .filter(request -> request.is("PUT", "") || request.is("POST", "?uploads"))
                .map(request -> request.header("x-amz-storage-class"))
                .toList();
        requests.clear();
        return classes;
    }

    /** The next requests of a kind are answered so. */
    void answer(int times, String method, String part, Answer answer) {
        faults.add(new Fault(request -> request.is(method, part), new AtomicInteger(times), answer));
    }

    void readBodies(BodyReader reader) {
        bodies = reader;
    }

    private void accept() {
        while (!socket.isClosed()) {
            try {
                Socket client = socket.accept();
                Thread.ofVirtual().start(() -> serve(client));
            } catch (IOException e) {
                // closed, or the client has hung up
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            BufferedInputStream input = new BufferedInputStream(client.getInputStream());
            OutputStream output = client.getOutputStream();
            HttpMessage head = HttpMessage.readHead(input);
            if (head == null) {
                return;
            }
            if (!head.header("Expect").isEmpty()) {
                output.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                output.flush();
            }
            HttpMessage request = head.withBodyOf(bodies.read(head, client, input));
            requests.add(request);
            HttpMessage answer = answer(request);
            if (answer != null) {
                send(request, answer, output);
            }
        } catch (IOException e) {
            // the client does not want to hear more
        }
    }

    /** Requests of a kind are answered so, unless the answer is null. Comes before all faults. */
    void filter(String method, String part, Answer answer) {
        filters.add(request -> request.is(method, part) ? answer.to(request) : null);
    }

    private HttpMessage answer(HttpMessage request) throws IOException {
        for (Answer filter : filters) {
            HttpMessage answer = filter.to(request);
            if (answer != null) {
                return answer;
            }
        }
        for (Fault fault : faults) {
            if (fault.applies(request)) {
                return fault.answer.to(request);
            }
        }
        return forward(request);
    }

    /** An answer that has a length keeps it: it may be wrong. */
    private static void send(HttpMessage request, HttpMessage answer, OutputStream output) throws IOException {
        HttpMessage whole = answer.header("Content-Length").isEmpty()
                        && answer.header("X-Keep-Chunks").isEmpty()
                ? answer.without("Transfer-Encoding").with("Content-Length: " + answer.body().length)
                : answer;
        output.write(whole.with("Connection: close").head());
        if (!request.is("HEAD", "")) {
            output.write(answer.body());
        }
        output.flush();
    }

    /** What the real server says. */
    HttpMessage forward(HttpMessage request) throws IOException {
        try (Socket real =
                new Socket(InetAddress.getLoopbackAddress(), server.endpoint().getPort())) {
            OutputStream output = real.getOutputStream();
            output.write(request.without("Expect").with("Connection: close").head());
            output.write(request.body());
            output.flush();
            BufferedInputStream input = new BufferedInputStream(real.getInputStream());
            HttpMessage head = HttpMessage.readHead(input);
            return request.is("HEAD", "") ? head : head.withBodyOf(input);
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
