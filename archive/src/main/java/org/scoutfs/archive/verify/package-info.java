/**
 * Verifying: copies and the catalog are read back and compared with their checksums, and damaged copies are repaired.
 */
@NullMarked
package org.scoutfs.archive.verify;

import org.jspecify.annotations.NullMarked;
