package org.scoutfs.archive.store;

/** What a caller is about to rely on, which decides what {@link ArchiveStore#check} has to prove. */
public enum Need {
    /**
     * A record is about to name a copy that was just written. Nothing else may have been mounted or put at the store's
     * place since it was opened. This needs no request.
     */
    RECORD,

    /** The caller is about to change what only the owner may change. The header must name the same store and owner. */
    WRITE,

    /**
     * The caller is about to believe that an object is missing, or that a failure concerns only one object. The store
     * must answer with the same header and the same place of contents, and must have the volume's latest stamp.
     */
    READ,

    /**
     * The caller is about to release a file because of its copy, or to destroy contents. It needs all the other proofs,
     * and no host may see a clone of the store.
     */
    FREE
}
