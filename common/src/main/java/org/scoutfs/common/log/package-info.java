/**
 * Log lines as the reference's (spec/interfaces/log-lines.md): {@code scoutfs IDENT: text}, {@code scoutfs IDENT
 * warning: text}, {@code scoutfs IDENT error: text}. They go to standard error, which is the daemon's log file, a
 * daemon's also to the kernel log if that may be written, and the last ones are kept for the control file {@code log}.
 * Logback finds {@link org.scoutfs.common.log.LogSetup}.
 */
@NullMarked
package org.scoutfs.common.log;

import org.jspecify.annotations.NullMarked;
