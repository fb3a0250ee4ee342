/**
 * The review, which keeps the marks of files up to date (docs/dev/archive-store.md#marks). It follows the index of all
 * changes, so its cost depends on the number of changes. After new rules, it also visits every file that has marks.
 */
@NullMarked
package org.scoutfs.archive.review;

import org.jspecify.annotations.NullMarked;
