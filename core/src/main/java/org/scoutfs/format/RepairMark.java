package org.scoutfs.format;

/**
 * The extended attribute that {@code scoutfs repair} sets on the root directory when it changes files, names or
 * attributes. Those changes are not in the change index, so a reader of the index compares this attribute with the
 * value that it saw last. The value is 16 random hexadecimal digits. A volume that was never repaired has none.
 */
public final class RepairMark {
    public static final String NAME = "scoutfs.hide.repaired";

    private RepairMark() {}
}
