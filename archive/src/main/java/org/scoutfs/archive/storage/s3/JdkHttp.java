package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;

/**
 * Sends the requests of Amazon's library over the JDK's connections. The library's own adapter writes bodies in such
 * small pieces that TLS records are half empty, which costs both sides processor time ({@code bench/run transfers
 * large}). Thread-safe.
 *
 * @param timeout of a read; {@link WriteTimeout} adds one for writes
 */
record JdkHttp(SSLSocketFactory tls, ProxyConfiguration proxy, Duration timeout) implements SdkHttpClient {
    private static final int CONNECT_TIMEOUT_MS = 2000;
    /** The JDK puts a little less than 16 KiB into a TLS record. This fills four. */
    private static final int WRITE_BYTES = 65_000;

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                try {
                    return exchange(request);
                } catch (RuntimeException e) {
                    // The JDK may throw this for a connection that has just been closed.
                    if (e instanceof NullPointerException || e.getCause() instanceof NullPointerException) {
                        throw new IOException("the connection has failed", e);
                    }
                    throw e;
                }
            }

            @Override
            public void abort() {
                // The library calls this only for its timeouts of whole calls, which are not set.
            }
        };
    }

    private HttpExecuteResponse exchange(HttpExecuteRequest request) throws IOException {
        HttpURLConnection connection = open(request.httpRequest());
        ContentStreamProvider body = request.contentStreamProvider().orElse(null);
        connection.setDoOutput(body != null);
        // After a failure to connect, getResponseCode would try again.
        connection.connect();
        boolean sent = body == null || send(body, connection);
        int status = connection.getResponseCode();
        if (!sent && status < HttpURLConnection.HTTP_MULT_CHOICE) {
            throw new IOException("the server has answered with status " + status + " before it got the contents");
        }
        SdkHttpResponse.Builder response =
                SdkHttpResponse.builder().statusCode(status).statusText(connection.getResponseMessage());
        connection.getHeaderFields().forEach((name, values) -> {
            if (name != null) {
                response.putHeader(name, values);
            }
        });
        InputStream answer = sent && status < HttpURLConnection.HTTP_BAD_REQUEST
                ? connection.getInputStream()
                : connection.getErrorStream();
        return HttpExecuteResponse.builder()
                .response(response.build())
                .responseBody(answer == null || isEmpty(connection) ? null : AbortableInputStream.create(answer))
                .build();
    }

    private static boolean isEmpty(HttpURLConnection connection) throws IOException {
        return connection.getContentLengthLong() == 0
                || connection.getRequestMethod().equals("HEAD")
                || connection.getResponseCode() == HttpURLConnection.HTTP_NO_CONTENT;
    }

    private HttpURLConnection open(SdkHttpRequest request) throws IOException {
        HttpURLConnection connection = Proxies.open(request.getUri(), proxy);
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls);
        }
        connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
        connection.setReadTimeout(Math.toIntExact(timeout.toMillis()));
        connection.setInstanceFollowRedirects(false);
        connection.setRequestMethod(request.method().name());
        request.forEachHeader((name, values) -> connection.setRequestProperty(name, String.join(",", values)));
        request.firstMatchingHeader("Content-Length")
                .ifPresent(bytes -> connection.setFixedLengthStreamingMode(Long.parseLong(bytes)));
        return connection;
    }

    /** Returns false if the server has answered {@code Expect: 100-continue} with a final status. */
    private static boolean send(ContentStreamProvider body, HttpURLConnection connection) throws IOException {
        boolean asksFirst = connection.getRequestProperty("Expect") != null;
        OutputStream to;
        try {
            to = connection.getOutputStream();
        } catch (ProtocolException e) {
            if (asksFirst) {
                return false;
            }
            throw e;
        }
        InputStream from = body.newStream();
        byte[] buffer = new byte[WRITE_BYTES];
        for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
            to.write(buffer, 0, count);
        }
        return true;
    }

    @Override
    public void close() {
        // The JDK closes idle connections.
    }
}
