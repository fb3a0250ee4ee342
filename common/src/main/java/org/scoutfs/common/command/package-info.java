/**
 * What every command has: help, the version, and failures as one line with advice and an exit code. Knows no particular
 * command.
 */
@NullMarked
package org.scoutfs.common.command;

import org.jspecify.annotations.NullMarked;
