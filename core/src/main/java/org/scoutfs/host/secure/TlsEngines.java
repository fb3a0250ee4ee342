package org.scoutfs.host.secure;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/**
 * Makes TLS engines that show one key and accept only the same. Every choice is made here, so that the system
 * properties of an embedding JVM make none. Safe for all threads.
 */
final class TlsEngines {
    private static final String PROTOCOL = "TLSv1.3";

    private final SSLContext context;

    TlsEngines(KeyPair identity, SecureRandom random) throws GeneralSecurityException {
        X509Certificate certificate = SelfSigned.certificate(identity);
        context = SSLContext.getInstance(PROTOCOL, "SunJSSE");
        context.init(
                new KeyManager[] {new OwnKey(identity.getPrivate(), certificate)},
                new TrustManager[] {new SameKey(identity.getPublic())},
                random);
        // No resumption: a server gives no ticket that would outlast the seven days that TLS allows, and an engine
        // without a peer's name would offer none.
        context.getServerSessionContext().setSessionTimeout(Integer.MAX_VALUE);
        context.getServerSessionContext().setSessionCacheSize(1);
    }

    SSLEngine client() {
        return engine(true);
    }

    SSLEngine server() {
        return engine(false);
    }

    private SSLEngine engine(boolean client) {
        SSLParameters parameters = new SSLParameters(new String[] {"TLS_AES_128_GCM_SHA256"}, new String[] {PROTOCOL});
        parameters.setNamedGroups(new String[] {"x25519"});
        parameters.setSignatureSchemes(new String[] {"ed25519"});
        parameters.setNeedClientAuth(true);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(client);
        engine.setSSLParameters(parameters);
        return engine;
    }
}
