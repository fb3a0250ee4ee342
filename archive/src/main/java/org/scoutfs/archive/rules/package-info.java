/**
 * The rules that decide which stores a file is archived to, and when it is released. They are kept as TOML in a hidden
 * attribute of the root directory, which all hosts see. {@link org.scoutfs.archive.rules.RuleBook} finds the rule of a
 * file from the volume's current contents. Marks only help to find candidates: no file is released or left out because
 * of a mark alone.
 *
 * <h2>Which copies a file needs</h2>
 *
 * <p>Which copies a file has in the stores, and which it still needs. Archiving, releasing, and the commands
 * {@code state}, {@code explain} and {@code status} all use {@link org.scoutfs.archive.rules.FileStatus}, so they
 * cannot disagree.
 *
 * <h2>The review</h2>
 *
 * <p>The review, which keeps the marks of files up to date (docs/dev/archive-store.md#marks). It follows the index of
 * all changes, so its cost depends on the number of changes. After new rules, it also visits every file that has marks.
 */
@NullMarked
package org.scoutfs.archive.rules;

import org.jspecify.annotations.NullMarked;
