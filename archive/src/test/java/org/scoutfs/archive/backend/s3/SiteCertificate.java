package org.scoutfs.archive.backend.s3;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * A self-signed certificate for 127.0.0.1.
 *
 * @param bundle the file for the option ca-bundle
 * @param sockets makes servers that speak TLS with this certificate
 */
record SiteCertificate(Path bundle, ServerSocketFactory sockets) {
    static SiteCertificate make(Path dir) throws IOException, InterruptedException, GeneralSecurityException {
        Path keys = dir.resolve("keys.p12");
        Path bundle = dir.resolve("site.pem");
        keytool(keys, "-genkeypair", "-alias", "s", "-keyalg", "EC", "-dname", "CN=s3", "-ext", "san=ip:127.0.0.1");
        keytool(keys, "-exportcert", "-rfc", "-alias", "s", "-file", bundle.toString());
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(KeyStore.getInstance(keys.toFile(), "secret".toCharArray()), "secret".toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return new SiteCertificate(bundle, context.getServerSocketFactory());
    }

    private static void keytool(Path keys, String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of(words));
        command.addAll(List.of("-keystore", keys.toString(), "-storepass", "secret"));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
