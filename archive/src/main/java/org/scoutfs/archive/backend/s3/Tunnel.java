package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.hc.client5.http.impl.routing.DefaultProxyRoutePlanner;
import org.apache.hc.client5.http.routing.HttpRoutePlanner;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/**
 * Reaches an https server through a proxy. Apache's client returns a proxy's refusal of the tunnel as if it were the
 * server's answer, so a proxy's 404 would mean that an object is missing. This class fails each request whose answer
 * has not come over TLS. Thread-safe.
 */
final class Tunnel implements SdkHttpClient {
    /** Amazon's library shows the context of a request only to the planner of its route. */
    private static final ScopedValue<AtomicReference<HttpContext>> CONTEXT = ScopedValue.newInstance();

    private final HttpHost proxy;
    private final SdkHttpClient http;

    Tunnel(Apache5HttpClient.Builder client, ProxyConfiguration through) {
        proxy = new HttpHost(through.host(), through.port());
        HttpRoutePlanner routes = new DefaultProxyRoutePlanner(proxy);
        http = client.proxyConfiguration(ProxyConfiguration.builder()
                        .useEnvironmentVariableValues(false)
                        .useSystemPropertyValues(false)
                        .build())
                .httpRoutePlanner((server, context) -> {
                    CONTEXT.get().set(context);
                    return routes.determineRoute(server, context);
                })
                .build();
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        ExecutableHttpRequest exchange = http.prepareRequest(request);
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                AtomicReference<HttpContext> context = new AtomicReference<>();
                HttpExecuteResponse answer = ScopedValue.where(CONTEXT, context).call(exchange::call);
                if (HttpCoreContext.cast(context.get()).getSSLSession() == null) {
                    throw new IOException("the proxy " + proxy.toHostString() + " refuses the tunnel with status "
                            + answer.httpResponse().statusCode());
                }
                return answer;
            }

            @Override
            public void abort() {
                exchange.abort();
            }
        };
    }

    @Override
    public void close() {
        http.close();
    }
}
