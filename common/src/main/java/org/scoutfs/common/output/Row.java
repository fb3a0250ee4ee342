package org.scoutfs.common.output;

/** One record that a command shows. */
@FunctionalInterface
public interface Row {
    /** What the reference prints for it, with the end of its last line; empty if a table has it. */
    default String text() {
        return "";
    }

    /** Its fields, in the order in which they are read best. */
    void fields(FieldSink to);
}
