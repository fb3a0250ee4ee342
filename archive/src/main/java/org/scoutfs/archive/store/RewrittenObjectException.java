package org.scoutfs.archive.store;

import org.scoutfs.archive.storage.ObjectException;

/**
 * A cold object has the length with which it was written, but the server reports another checksum. Copying it to
 * another storage class or bucket changes that checksum, and so does damage: only reading it shows which happened.
 * Until then the object does not count as damaged, but must not be the only copy of a file.
 */
public final class RewrittenObjectException extends ObjectException {
    private static final long serialVersionUID = 1L;

    RewrittenObjectException(String where, String checksum, String written) {
        super("object " + where
                + " was rewritten, not verified: it is cold and has the right length, but the server's checksum is "
                + checksum + " instead of " + written
                + "; 'scoutfs archive verify --budget SIZE --restore-cold' restores and reads it");
    }
}
