/** A trial of one drive with one scratch cartridge, through the code that writes and reads all cartridges. */
@NullMarked
package org.scoutfs.tape.selftest;

import org.jspecify.annotations.NullMarked;
