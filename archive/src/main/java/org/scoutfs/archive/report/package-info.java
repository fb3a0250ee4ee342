/** What an agent or a command counts, logs, and reports as being in its way. */
@NullMarked
package org.scoutfs.archive.report;

import org.jspecify.annotations.NullMarked;
