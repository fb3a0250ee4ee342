package org.scoutfs.app.status;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.system.HostName;

/** The status page, and the same for programs at {@code /status.json}. */
public final class StatusSite implements WebServer.Page {
    private static final Pattern IP_ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.%]+]");

    private final Watch watch;
    private final Set<String> names;

    /** @param address where it is served */
    public StatusSite(Watch watch, WebServer.Address address) {
        this.watch = watch;
        // An empty name is never one of them: a request has to say where it was sent.
        this.names = Stream.of("localhost", HostName.now(), address.name())
                .filter(name -> !name.isEmpty())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    @Override
    public void answer(HttpExchange exchange) throws IOException, InterruptedException {
        Headers headers = exchange.getResponseHeaders();
        headers.set("Cache-Control", "no-store");
        headers.set("Referrer-Policy", "no-referrer");
        headers.set("Cross-Origin-Resource-Policy", "same-origin");
        headers.set("Cross-Origin-Opener-Policy", "same-origin");
        headers.set("X-Frame-Options", "DENY");
        headers.set("Content-Security-Policy", StatusPage.POLICY);
        if (!isWelcome(exchange.getRequestHeaders())) {
            WebServer.sendText(
                    exchange,
                    403,
                    "Ask for this page by the IP address of its host, or by the name that --http was given.\n");
            return;
        }
        switch (exchange.getRequestURI().getPath()) {
            case "/" -> WebServer.send(exchange, 200, "text/html; charset=utf-8", StatusPage.of(watch.last()));
            case "/status.json" ->
                WebServer.send(
                        exchange, 200, "application/json", json(watch.last().overview()));
            default -> WebServer.sendText(exchange, 404, "The status page is at /.\n");
        }
    }

    /** A line with one object. */
    static String json(Overview overview) {
        StringWriter text = new StringWriter();
        Output out = Output.json(new PrintWriter(text));
        out.row(overview);
        out.end();
        return text.toString();
    }

    /**
     * Keeps pages of other sites from reading this one through somebody's browser. A name of such a site may have been
     * made to lead to this host, so the browser takes both for one site; but it still says which name it was sent to.
     */
    private boolean isWelcome(Headers request) {
        String host = Objects.requireNonNullElse(request.getFirst("Host"), "");
        String name = host.toLowerCase(Locale.ROOT).replaceFirst(":\\d*$", "");
        if (!names.contains(name) && !IP_ADDRESS.matcher(name).matches()) {
            return false;
        }
        if (!isHost(request.getFirst("Origin"), host)) {
            return false;
        }
        // Links from elsewhere are fine. What a page loads into itself is not.
        String from = Objects.requireNonNullElse(request.getFirst("Sec-Fetch-Site"), "none");
        return from.equals("none")
                || from.equals("same-origin")
                || "document".equals(request.getFirst("Sec-Fetch-Dest"));
    }

    /** @param origin null if the browser does not name one */
    private static boolean isHost(@Nullable String origin, String host) {
        try {
            return origin == null || host.equalsIgnoreCase(URI.create(origin).getRawAuthority());
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
