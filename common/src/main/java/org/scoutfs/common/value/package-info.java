/** Values as people type and paste them: sizes, numbers, times and spans of time, and files up to a limit. */
@NullMarked
package org.scoutfs.common.value;

import org.jspecify.annotations.NullMarked;
