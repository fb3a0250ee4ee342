package org.scoutfs.host;

import java.io.IOException;

/**
 * The ends of a connection of a secure volume do not have the same secret. What the other end has said is not
 * authenticated: any process on its port can cause this.
 */
public final class SecretRefusedException extends IOException {
    private static final long serialVersionUID = 1;

    private final String reason;

    /** @param reason about the other end: {@code it has another secret} */
    public SecretRefusedException(String reason) {
        super(reason);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }
}
