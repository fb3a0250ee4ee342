package org.scoutfs.archive.rules;

/**
 * One {@code [[rule]]} section of a rules file.
 *
 * @param keepsOnline whether it says {@code release = false}, which then applies to all names of a file
 * @param lines its line numbers in the file
 */
record Clause(Condition condition, Rule rule, boolean keepsOnline, Lines lines) {
    /**
     * The line numbers of a rule's header and of its {@code path} and {@code files} keys. A missing key has the line of
     * the header.
     */
    record Lines(int rule, int path, int files) {}
}
