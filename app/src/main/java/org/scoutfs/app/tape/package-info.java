/**
 * {@code scoutfs tape}. The classes of the commands name no type of the module tape, since help and completion load
 * them all.
 */
@NullMarked
package org.scoutfs.app.tape;

import org.jspecify.annotations.NullMarked;
