/**
 * Functions of the C library, on floor 0: how to call one and how it takes names, and nothing about what it is called
 * for. {@link org.scoutfs.libc.ProcessFiles} reads the files of processes in {@code /proc}.
 */
@NullMarked
package org.scoutfs.libc;

import org.jspecify.annotations.NullMarked;
