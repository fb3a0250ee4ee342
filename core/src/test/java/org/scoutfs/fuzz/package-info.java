/**
 * Fuzzing of all that decodes messages of other hosts, with Jazzer.
 *
 * <p>Input that cannot be decoded must end in an error answer, a closed connection or a dropped message, and move a
 * counter. No input may cause an unchecked exception, a failed thread, a hang or a large allocation.
 *
 * <p>A new target implements {@link org.scoutfs.fuzz.FuzzTarget} and gets a row in
 * {@link org.scoutfs.fuzz.FuzzTargets}. An input that has found a mistake gets a line in {@code findings.txt}.
 */
@NullMarked
package org.scoutfs.fuzz;

import org.jspecify.annotations.NullMarked;
