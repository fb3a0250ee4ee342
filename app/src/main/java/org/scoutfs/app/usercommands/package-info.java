/**
 * The archive commands that users run without root and without a store. They list the states and checksums of files,
 * and leave requests and pins for the agent. The mount checks all permissions ({@link org.scoutfs.bulk.UserRequest}).
 * Requests are marks on the files, so a command keeps no state of its own and can be stopped at any moment.
 */
@NullMarked
package org.scoutfs.app.usercommands;

import org.jspecify.annotations.NullMarked;
