package org.scoutfs.fs;

import org.jspecify.annotations.Nullable;

/**
 * One of several changes to the extended attributes of an inode.
 *
 * @param value null to remove the attribute, which is no error if it is missing
 * @param compares whether the attribute must have the expected or the new value before
 * @param expected null if the attribute must not exist
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
public record XattrEdit(byte[] name, byte @Nullable [] value, boolean compares, byte @Nullable [] expected) {
    /** The largest number of edits in one change, which keeps its transaction small. */
    public static final int MAX_EDITS = 8;

    /** Creates an edit that does not depend on the present value. */
    public XattrEdit(byte[] name, byte @Nullable [] value) {
        this(name, value, false, null);
    }
}
