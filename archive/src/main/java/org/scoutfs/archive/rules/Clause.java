package org.scoutfs.archive.rules;

/**
 * One {@code [[rule]]} of a text of rules.
 *
 * @param keepsOnline whether it says {@code release = false}, which then holds for all names of a file
 * @param lines where it stands in the text
 */
record Clause(Condition condition, Rule rule, boolean keepsOnline, Lines lines) {
    /** The lines of the rule's beginning and of two of its keys. A missing key has the line of the beginning. */
    record Lines(int rule, int path, int files) {}
}
