package org.scoutfs.archive.store;

import org.scoutfs.archive.backend.ObjectException;

/**
 * A cold object has the length with which it was written, but the server reports another checksum. Copying it to
 * another storage class or bucket changes that checksum, and so does damage: only reading it shows which happened.
 * Until then the object does not count as damaged, but must not be the only copy of a file.
 */
public final class RewrittenObjectException extends ObjectException {
    private static final long serialVersionUID = 1L;

    RewrittenObjectException(String where, String checksum, String written) {
        this(
                where,
                "was rewritten, not verified: it is cold and has the right length, but the server's checksum is "
                        + checksum + " instead of " + written);
    }

    /** For a cold object that has neither a length nor the checksum with which it was written. */
    RewrittenObjectException(String where) {
        this(where, "is not verified: it is cold, the server hides its length, and its checksum is new or unknown");
    }

    private RewrittenObjectException(String where, String how) {
        super("object " + where + " " + how
                + "; 'scoutfs archive verify --budget SIZE --restore-cold' restores and reads it");
    }
}
