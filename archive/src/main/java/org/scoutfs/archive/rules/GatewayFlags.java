package org.scoutfs.archive.rules;

import org.scoutfs.bulk.FileFacts;

/**
 * The flags with which versitygw makes requests of the archive: a decimal number in {@link FileFacts#GATEWAY_FLAGS}.
 * The bits are defined by its ScoutFS back end. Unknown bits are left unchanged.
 */
final class GatewayFlags {
    /**
     * Set by the S3 call RestoreObject. The gateway reports the restore as ongoing while this flag is set and the file
     * is offline.
     */
    static final long STAGING = 1;

    static final long STAGE_FAILED = 2;

    /** Keeps a file from being archived. The gateway sets it on the parts of uploads. */
    static final long NO_ARCHIVE = 4;

    private GatewayFlags() {}

    /** Returns the flags of a file; 0 if the attribute is missing or is not a number. */
    static long of(FileFacts file) {
        String text = file.attribute(FileFacts.GATEWAY_FLAGS);
        try {
            return text == null ? 0 : Long.parseUnsignedLong(text.strip());
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
