package org.scoutfs.app.status;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.Executors;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.ITypeConverter;

/** Answers GET and HEAD, on few threads: who sends or reads too slowly is cut off. */
public final class WebServer implements AutoCloseable {
    private static final int THREADS = 4;
    private static final String SECONDS = "20";
    private static final int PORT_MAX = 65_535;

    private final HttpServer server;

    /** What is at one path, and below it. */
    @FunctionalInterface
    public interface Page {
        /** Whoever closes the exchange is the server. */
        void answer(HttpExchange exchange) throws IOException, InterruptedException;
    }

    /** Where to serve, with the host's name as it was given; empty if none was. */
    public record Address(InetSocketAddress socket, String name) {}

    /** Of {@code [ADDR:]PORT}; the loopback address unless one is given. */
    public static final class AddressConverter implements ITypeConverter<Address> {
        @Override
        public Address convert(String text) {
            int colon = text.lastIndexOf(':');
            String port = text.substring(colon + 1);
            if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > PORT_MAX) {
                throw new BadValue("'" + text + "' is not [ADDR:]PORT", "such as 9843 or 10.0.0.1:9843");
            }
            String name = text.substring(0, Math.max(0, colon));
            try {
                InetAddress host = InetAddress.getByName(name.isEmpty() ? "127.0.0.1" : name);
                return new Address(new InetSocketAddress(host, Integer.parseInt(port)), name);
            } catch (UnknownHostException e) {
                throw new BadValue("'" + name + "' names no host", "an address of this host");
            }
        }
    }

    private WebServer(HttpServer server) {
        this.server = server;
    }

    /** Begins to serve these pages, by path. */
    public static WebServer start(Address address, Map<String, Page> pages) throws FsException {
        System.setProperty("sun.net.httpserver.maxReqTime", SECONDS);
        System.setProperty("sun.net.httpserver.maxRspTime", SECONDS);
        try {
            HttpServer server = HttpServer.create(address.socket, 0);
            server.setExecutor(Executors.newFixedThreadPool(
                    THREADS, Thread.ofPlatform().daemon().name("http-", 0).factory()));
            pages.forEach((path, page) -> server.createContext(path, exchange -> answer(exchange, page)));
            server.start();
            return new WebServer(server);
        } catch (IOException e) {
            throw new FsException(Errno.EADDRINUSE, "cannot serve at " + address.socket + ": " + Reason.of(e), e);
        }
    }

    private static void answer(HttpExchange exchange, Page page) throws IOException {
        try (exchange) {
            if (exchange.getRequestMethod().matches("GET|HEAD")) {
                page.answer(exchange);
            } else {
                exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                sendText(exchange, 405, "Only GET.\n");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** {@code http://ADDR:PORT}, with the port that was taken. */
    public String url() {
        return "http:/" + server.getAddress();
    }

    /** As {@link #send}, a plain text. */
    public static void sendText(HttpExchange exchange, int status, String text) throws IOException {
        send(exchange, status, "text/plain; charset=utf-8", text);
    }

    /** Bytes of names that are no part of UTF-8 go out as they are. */
    public static void send(HttpExchange exchange, int status, String type, String text) throws IOException {
        byte[] body = NameText.encode(text);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", Integer.toString(body.length));
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        exchange.sendResponseHeaders(status, body.length);
        try (OutputStream to = exchange.getResponseBody()) {
            to.write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
