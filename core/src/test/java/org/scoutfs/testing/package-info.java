/** What the tests of all modules share: how they are skipped, how long they wait, and what a failure shows. */
@NullMarked
package org.scoutfs.testing;

import org.jspecify.annotations.NullMarked;
