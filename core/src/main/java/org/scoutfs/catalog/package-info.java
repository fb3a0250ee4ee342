/**
 * What a volume's files are, apart from their contents, in a form that can be kept outside of it and made into a volume
 * again; on floor 11.
 *
 * <p>A catalog is a set of {@link org.scoutfs.catalog.CatalogRecord}: one for each inode, and one for each part of a
 * directory's entries. A later record replaces an earlier one of the same key. Nothing says that an inode was removed:
 * those that no entry leads to from the root do not exist.
 *
 * <p><b>Reading a volume in use.</b> {@link org.scoutfs.catalog.CommittedCatalog} reads from the metadata device what
 * has changed since an earlier read, while mounts of any hosts go on:
 *
 * <pre>
 *   CommittedCatalog                     takes the present super block, and the next one if blocks were used again meanwhile
 *     -> Commit, ReadPlace               what that leads to; what was given already
 *     -> CommitReader                    all inodes in their order, or those that the change index names
 *          -> InodeReader, EntryReader   make records of items
 *               -> CommittedItems        the newest version of each item of all trees
 *                    -> CommittedTree    one tree, and what its bloom block says
 * </pre>
 *
 * <p>Two facts carry it. All that one super block leads to is what one commit has left, if each block is what its
 * reference says. And whatever changes an inode, its attributes, entries or extents, gives it another meta_seq
 * (spec/filesystem/inode-index.md#moving-an-inode): so one with the same meta_seq is the same in every commit, and a
 * read may go on in a later one.
 *
 * <p><b>Making a volume anew.</b> {@link org.scoutfs.catalog.VolumeRestore} reads a catalog twice:
 *
 * <pre>
 *   CatalogSource -> CatalogReader -> CatalogSurvey      first pass: numbers, quota rules, entries
 *                                  -> RestoredInodes     second pass -> fs.Restoration
 *   SortedEntries                                        entries by the inode that they name
 * </pre>
 *
 * <p>The items of all inodes are written in the order of their keys, so that the volume's trees only grow at their
 * ends. An entry belongs to two inodes: its directory, where the catalog has it, and the one that it names.
 * {@code SortedEntries} brings it there. Entries that do not fit into memory are sorted in a
 * {@link org.scoutfs.catalog.TemporaryFile}.
 */
@NullMarked
package org.scoutfs.catalog;

import org.jspecify.annotations.NullMarked;
