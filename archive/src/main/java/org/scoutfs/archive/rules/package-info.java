/**
 * The rules that decide which stores a file is archived to, and when it is released. They are kept as TOML in a hidden
 * attribute of the root directory, which all hosts see. {@link org.scoutfs.archive.rules.RuleBook} finds the rule of a
 * file from the volume's current contents. Marks only help to find candidates: no file is released or left out because
 * of a mark alone.
 */
@NullMarked
package org.scoutfs.archive.rules;

import org.jspecify.annotations.NullMarked;
