/**
 * What a volume notes of its stores, in hidden attributes: where each file's contents are, and which history a store
 * follows.
 */
@NullMarked
package org.scoutfs.archive.record;

import org.jspecify.annotations.NullMarked;
