package org.scoutfs.format;

/** Block types as stored in {@link BlockHeader}, spec/format/common-structures.md#block-header. */
public final class Magic {
    public static final int SUPER = 0x103c428b;
    public static final int QUORUM = 0xbc310868;
    public static final int BTREE = 0xe597f96d;
    public static final int ALLOC_LIST = 0x8a93ac83;
    public static final int BLOOM = 0x31995604;
    public static final int SRCH_BLOCK = 0x897e4a7d;
    public static final int SRCH_PARENT = 0xb23a2a05;
    /** An addition of this project: {@link SecretBlock}. */
    public static final int SECRET = 0x6d1f52c7;
    /** An addition of this project: the record that an administrator has accepted the volume as open. */
    public static final int ACCEPTED_OPEN = 0x2c85e1a9;
    /** In the place of {@link #SUPER} on the data device, until a restore has finished. No volume has it. */
    public static final int UNFINISHED = 0x4f9b71e2;

    private Magic() {}

    /** The type's name for messages, or the number in hexadecimal. */
    public static String name(int magic) {
        return switch (magic) {
            case SUPER -> "super";
            case QUORUM -> "quorum";
            case BTREE -> "btree";
            case ALLOC_LIST -> "alloc list";
            case BLOOM -> "bloom";
            case SRCH_BLOCK -> "srch block";
            case SRCH_PARENT -> "srch parent";
            case SECRET -> "secret";
            case ACCEPTED_OPEN -> "accepted open";
            default -> "0x%08x".formatted(magic);
        };
    }
}
