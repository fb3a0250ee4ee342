package org.scoutfs.archive.backend.s3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.value.LimitedInput;

/** The certificates that are trusted to sign those of servers: the JDK's well-known ones, and a site's own. */
final class TrustedCertificates {
    private TrustedCertificates() {}

    /**
     * Returns trust managers for the well-known certificates and those in a file.
     *
     * @param bundle a file of certificates in PEM form
     */
    static TrustManager[] with(Path bundle) throws IOException {
        try {
            List<Certificate> all = new ArrayList<>(wellKnown());
            byte[] pem = LimitedInput.read(bundle, LimitedInput.SETTINGS_BYTES);
            all.addAll(CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem)));
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate certificate : all) {
                store.setCertificateEntry(Integer.toString(store.size()), certificate);
            }
            return managers(store);
        } catch (NoSuchFileException e) {
            throw new IOException("the certificate file " + bundle + " does not exist", e);
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificate file " + bundle + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> wellKnown() throws GeneralSecurityException {
        for (TrustManager manager : managers(null)) {
            if (manager instanceof X509TrustManager known) {
                return List.of(known.getAcceptedIssuers());
            }
        }
        return List.of();
    }

    private static TrustManager[] managers(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }
}
