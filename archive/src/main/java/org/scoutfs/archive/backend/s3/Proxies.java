package org.scoutfs.archive.backend.s3;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.stream.Stream;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/**
 * Chooses the HTTP proxy for a server from {@code https_proxy}, {@code http_proxy} and {@code no_proxy}. Amazon's
 * library would use {@code http_proxy} for everything; this class uses it for https only if {@code https_proxy} is not
 * set.
 */
final class Proxies {
    private static final int HTTP_PORT = 80;

    private Proxies() {}

    /**
     * Returns the proxy configuration for a server.
     *
     * @throws IllegalArgumentException if the proxy variable is malformed; the message is for the user
     */
    static ProxyConfiguration of(URI server, S3Environment environment) {
        ProxyConfiguration.Builder proxy = ProxyConfiguration.builder().useEnvironmentVariableValues(false);
        String named = server.getScheme().equals("https")
                ? environment.first("https_proxy", "HTTPS_PROXY", "http_proxy", "HTTP_PROXY")
                : environment.first("http_proxy", "HTTP_PROXY");
        String exempt = environment.first("no_proxy", "NO_PROXY");
        if (named == null || exempt != null && isExempt(server, exempt)) {
            return proxy.build();
        }
        URI uri = parse(named);
        proxy.endpoint(URI.create("http://" + uri.getHost() + ":" + (uri.getPort() < 0 ? HTTP_PORT : uri.getPort())));
        if (uri.getUserInfo() != null) {
            String[] login = uri.getUserInfo().split(":", 2);
            proxy.username(login[0])
                    .password(login.length > 1 ? login[1] : "")
                    .preemptiveBasicAuthenticationEnabled(true);
        }
        return proxy.build();
    }

    /** Builds a client that reaches a server through its proxy, if it has one. */
    static SdkHttpClient build(Apache5HttpClient.Builder client, URI server, S3Environment environment) {
        ProxyConfiguration proxy = of(server, environment);
        boolean direct = proxy.host() == null
                || proxy.nonProxyHosts().stream().anyMatch(server.getHost().toLowerCase(Locale.ROOT)::matches);
        return !direct && server.getScheme().equals("https")
                ? new Tunnel(client, proxy)
                : client.proxyConfiguration(proxy).build();
    }

    private static URI parse(String text) {
        try {
            URI uri = new URI(text.contains("://") ? text : "http://" + text);
            if (uri.getHost() != null && uri.getScheme().startsWith("http")) {
                return uri;
            }
        } catch (URISyntaxException e) {
            // The exception below leaves out the text, which may contain a password.
        }
        throw new IllegalArgumentException(
                "https_proxy or http_proxy is not of the form http://[USER:PASSWORD@]HOST:PORT: correct or unset it");
    }

    /**
     * Whether the {@code no_proxy} list covers a server. Its entries are hosts or domains, with or without a port, or a
     * star for all.
     */
    private static boolean isExempt(URI server, String list) {
        String host = "." + server.getHost().toLowerCase(Locale.ROOT);
        return Stream.of(list.toLowerCase(Locale.ROOT).split("[,|\\s]+")).anyMatch(entry -> {
            String domain = "." + entry.replaceFirst("^\\*?\\.", "");
            return entry.equals("*") || host.endsWith(domain) || (host + ":" + server.getPort()).endsWith(domain);
        });
    }
}
