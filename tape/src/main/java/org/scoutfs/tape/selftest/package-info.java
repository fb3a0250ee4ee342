/** Tests one drive with one scratch cartridge, using the same code that writes and reads all cartridges. */
@NullMarked
package org.scoutfs.tape.selftest;

import org.jspecify.annotations.NullMarked;
