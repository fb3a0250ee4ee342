/**
 * The past of a user's own files, for {@code archive log}, {@code deleted} and {@code undelete} without a store.
 * Commands use {@link org.scoutfs.archive.past.HistoryQuestions}, the agent
 * {@link org.scoutfs.archive.past.HistoryAnswers}. The agent only reads: the command writes, with the user's rights and
 * quota.
 *
 * <p>A question names a path from the directory D on which it is asked. A state shows a file only if:
 *
 * <ul>
 *   <li>it is of the volume's present history, where an inode number means one file;
 *   <li>D had the parents that it has now: what was moved into a container shows nothing of its past outside;
 *   <li>the asker could search those parents, except for the ones that are closed to them now, as above a container;
 *   <li>the asker could search D and each directory below it on the way, and read those whose names are listed;
 *   <li>no name on the way is a symbolic link, or has a mount of the asker on it;
 *   <li>the file was the asker's own. Directories of others are listed, too, if the asker could read and search them.
 * </ul>
 *
 * <p>Contents are those of exactly that state: an earlier version may be of a time when the file was another user's.
 * What is not shown is as if it had never existed. Each question is checked by itself, and its answer is one page.
 *
 * <p>Of the histories before a restore or repair, an asker learns only that the archive has some, and when they ended.
 * That is the same for all askers and paths. The commands then send them to the administrator.
 */
@NullMarked
package org.scoutfs.archive.past;

import org.jspecify.annotations.NullMarked;
