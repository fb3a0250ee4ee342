/**
 * Decides which stores a file is archived to, and when it is released.
 *
 * <p>The rules are TOML in a hidden attribute of the root directory, which all hosts see ({@code StoredRules}).
 * {@link org.scoutfs.archive.rules.RuleBook} finds the rule of a file from its present names.
 * {@link org.scoutfs.archive.rules.FileStatus} then says which copies the file has, and which it still needs.
 * Archiving, releasing and the commands all use that one class, so they cannot disagree.
 *
 * <p>Marks only help to find candidates: no file is released or left out because of a mark alone. The {@code Reviewer}
 * keeps them up to date (docs/dev/archive-store.md#marks). It follows the index of all changes, so its cost depends on
 * the number of changes. After new rules, it also visits every file that has marks.
 */
@NullMarked
package org.scoutfs.archive.rules;

import org.jspecify.annotations.NullMarked;
