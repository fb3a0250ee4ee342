/** What an agent does with the drives of its host: it writes, recalls, and runs the jobs of commands. */
@NullMarked
package org.scoutfs.archive.tape.agent;

import org.jspecify.annotations.NullMarked;
