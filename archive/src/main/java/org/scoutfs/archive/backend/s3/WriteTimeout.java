package org.scoutfs.archive.backend.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Ends a request whose body has stopped moving. The timeout of a socket covers only reads, so a server that keeps the
 * connection and reads no more would block the writer forever.
 *
 * <p>Closing the connection from another thread does not help with TLS, because the close waits for the blocked write.
 * So a request with a body is sent by a virtual thread: to interrupt one that is blocked in a socket closes that
 * socket. Like the timeout of the socket, this one runs in real time. Thread-safe.
 */
record WriteTimeout(SdkHttpClient http, Duration timeout) implements SdkHttpClient {
    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        ContentStreamProvider body = request.contentStreamProvider().orElse(null);
        return body == null ? http.prepareRequest(request) : new Watched(request, body);
    }

    @Override
    public String clientName() {
        return http.clientName();
    }

    @Override
    public void close() {
        http.close();
    }

    private final class Watched implements ExecutableHttpRequest {
        private final FutureTask<HttpExecuteResponse> exchange;
        private volatile long movedNanos;

        Watched(HttpExecuteRequest request, ContentStreamProvider body) {
            exchange = new FutureTask<>(http.prepareRequest(HttpExecuteRequest.builder()
                    .request(request.httpRequest())
                    .contentStreamProvider(() -> watch(body.newStream()))
                    .build()));
        }

        /** The client reads the next piece of a body when it has written the previous one. */
        private InputStream watch(InputStream body) {
            return new FilterInputStream(body) {
                @Override
                public int read(byte[] to, int offset, int length) throws IOException {
                    movedNanos = System.nanoTime();
                    return super.read(to, offset, length);
                }
            };
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            movedNanos = System.nanoTime();
            Thread.ofVirtual().name("s3-request").start(exchange);
            try {
                return await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while sending a request");
            } catch (ExecutionException e) {
                switch (e.getCause()) {
                    case IOException failure -> throw failure;
                    case RuntimeException failure -> throw failure;
                    case Error error -> throw error;
                    case null, default -> throw new IllegalStateException(e);
                }
            } finally {
                abort();
            }
        }

        private HttpExecuteResponse await() throws SocketTimeoutException, InterruptedException, ExecutionException {
            while (true) {
                long leftNanos = movedNanos + timeout.toNanos() - System.nanoTime();
                try {
                    return exchange.get(leftNanos, TimeUnit.NANOSECONDS);
                } catch (TimeoutException e) {
                    if (leftNanos <= 0) {
                        throw new SocketTimeoutException("the request has not moved for " + timeout.toSeconds() + " s");
                    }
                }
            }
        }

        @Override
        public void abort() {
            exchange.cancel(true);
        }
    }
}
