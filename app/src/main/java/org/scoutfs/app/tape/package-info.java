/**
 * The subcommands of {@code scoutfs tape}. The command classes must not refer to any type of the module tape, because
 * help and completion load all of them.
 */
@NullMarked
package org.scoutfs.app.tape;

import org.jspecify.annotations.NullMarked;
