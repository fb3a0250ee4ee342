/**
 * Shows what a volume had earlier, and brings it back: single files and trees, or the whole volume.
 *
 * <h2>Files and trees</h2>
 *
 * <p>{@code archive log}, {@code ls}, {@code undelete} and {@code rollback} put their questions to a
 * {@link org.scoutfs.archive.past.Past}, and get {@link org.scoutfs.archive.past.EarlierFile}s to list or copy. Root's
 * command answers in its own process with {@link org.scoutfs.archive.past.WholePast}, which sees all histories. A
 * user's command sends {@link org.scoutfs.archive.past.HistoryQuestions} through the mailbox, and the agent gives
 * {@link org.scoutfs.archive.past.HistoryAnswers}. Both run the same searches. The agent only reads. The command
 * writes, with the user's rights and quota.
 *
 * <h2>Volumes</h2>
 *
 * <p>{@link org.scoutfs.archive.past.RestoreStores} finds all stores, starting from one of them, and
 * {@link org.scoutfs.archive.past.Catalogs} picks the newest sound state. A
 * {@link org.scoutfs.archive.past.RestorePlan} says which contents each file gets.
 * {@link org.scoutfs.archive.past.VolumeFromStore} creates a volume from the plan, and
 * {@link org.scoutfs.archive.past.Handover} makes that volume the owner of the stores. Only the handover writes to a
 * store, and a drill skips it.
 *
 * <p>A file whose contents are in a missing store keeps its size and its records, and stays offline. The contents that
 * a retired store had are found through the table of its heir.
 *
 * <h2>What a user may see</h2>
 *
 * <p>The user who asks is the <em>asker</em>. A question is asked on a directory D, and names a path from there. A
 * state of the catalog shows a file only if:
 *
 * <ul>
 *   <li>the state belongs to the volume's current history, in which an inode number means one file;
 *   <li>D had the parents that it has now, so a directory that was moved into a container shows nothing of its past
 *       outside;
 *   <li>the asker could search those parents, except for the ones that are closed to the asker now, such as those above
 *       a container;
 *   <li>the asker could search D and each directory below it on the path, and could read the directories whose names
 *       are listed;
 *   <li>no name on the path is a symbolic link, or is covered by one of the asker's mounts;
 *   <li>the file was the asker's own. Directories of other users are listed, too, if the asker could read and search
 *       them.
 * </ul>
 *
 * <p>Only the contents of exactly that state are returned, because an earlier data version may date from a time when
 * another user owned the file. A file that is not shown is treated as if it had never existed. Each question is checked
 * by itself, and its answer is one page.
 *
 * <p>An asker learns only two things about the histories before a restore or repair: that the archive has some, and
 * when they ended. This answer is the same for all askers and paths. The commands then refer the user to the
 * administrator.
 */
@NullMarked
package org.scoutfs.archive.past;

import org.jspecify.annotations.NullMarked;
