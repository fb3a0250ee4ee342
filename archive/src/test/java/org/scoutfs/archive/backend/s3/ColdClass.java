package org.scoutfs.archive.backend.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Plays a server that has an object in a cold class: it is not read until it was asked for and has arrived. */
final class ColdClass {
    private enum State {
        AWAY,
        ASKED_FOR,
        THERE
    }

    private final FaultyServer server;
    private final String storageClass;
    private final Map<String, State> objects = new ConcurrentHashMap<>();
    private final AtomicInteger wishes = new AtomicInteger();
    private volatile String lastWish = "";

    ColdClass(FaultyServer server, String storageClass) {
        this(server, storageClass, "packs/");
    }

    /** @param prefix of the names of the objects that are cold */
    ColdClass(FaultyServer server, String storageClass, String prefix) {
        this.server = server;
        this.storageClass = storageClass;
        server.answer(Integer.MAX_VALUE, "GET", "/p/" + prefix, this::get);
        server.answer(Integer.MAX_VALUE, "HEAD", "/p/" + prefix, this::head);
        server.answer(Integer.MAX_VALUE, "POST", "restore", this::restore);
        server.answer(Integer.MAX_VALUE, "GET", "list-type", this::list);
    }

    private HttpMessage list(HttpMessage request) throws IOException {
        HttpMessage answer = server.forward(request).without("Content-Length");
        return answer.with(new String(answer.body(), UTF_8)
                .replace(">STANDARD<", ">" + storageClass + "<")
                .getBytes(UTF_8));
    }

    private State state(HttpMessage request) {
        return objects.getOrDefault(key(request), State.AWAY);
    }

    private static String key(HttpMessage request) {
        return request.first().split(" ", 3)[1].split("\\?", 2)[0];
    }

    private HttpMessage get(HttpMessage request) throws IOException {
        return state(request) == State.THERE
                ? server.forward(request)
                : HttpMessage.error(403, "InvalidObjectState", "<StorageClass>" + storageClass + "</StorageClass>");
    }

    private HttpMessage head(HttpMessage request) throws IOException {
        HttpMessage answer = server.forward(request).with("x-amz-storage-class: " + storageClass);
        if (storageClass.equals("INTELLIGENT_TIERING")) {
            if (state(request) == State.THERE) {
                return answer;
            }
            answer = answer.with("x-amz-archive-status: ARCHIVE_ACCESS");
        }
        return switch (state(request)) {
            case AWAY -> answer;
            case ASKED_FOR -> answer.with("x-amz-restore: ongoing-request=\"true\"");
            case THERE ->
                answer.with("x-amz-restore: ongoing-request=\"false\", expiry-date=\"Fri, 21 Dec 2040 00:00:00 GMT\"");
        };
    }

    private HttpMessage restore(HttpMessage request) {
        wishes.incrementAndGet();
        lastWish = new String(request.body(), UTF_8);
        if (storageClass.equals("DEEP_ARCHIVE") && lastWish.contains("Expedited")) {
            return HttpMessage.error(400, "InvalidArgument", "");
        }
        return objects.putIfAbsent(key(request), State.ASKED_FOR) == null
                ? HttpMessage.answer(202, "")
                : HttpMessage.error(409, "RestoreAlreadyInProgress", "");
    }

    void arrive() {
        objects.replaceAll((key, state) -> State.THERE);
    }

    int wishes() {
        return wishes.get();
    }

    String lastWish() {
        return lastWish;
    }
}
