package org.scoutfs.check;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What a check found. Problems contradict the format; warnings are harmless, like blocks that belong to nobody. */
public final class CheckReport {
    /** A volume that is broken everywhere must not fill the memory. */
    private static final int KEPT = 10_000;

    /**
     * More than sentences, which people read: to repair those that did not fit, all has to be read again. They take
     * less than 100 bytes each.
     */
    private static final int DAMAGES_KEPT = 200_000;

    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<Damage> damages = new ArrayList<>();
    private long problemCount;
    private long contentProblems;
    /** Of the problems with contents, those from which nothing else follows. */
    private long separateProblems;

    private long entryProblems;
    /** Of the problems, those in structures that can be made anew. */
    private long renewableProblems;

    /** Of the problems, those that are repairable on their own. */
    private long countedDamages;

    private boolean contested;
    private String dataObstacle = "";
    private boolean lostData;
    private boolean sharedData;
    /** Of blocks, trees and allocators; not known before all were looked at. */
    private long structureProblems = Long.MAX_VALUE;

    private long inodes;
    private long entries;
    private long leakedMetaBlocks;

    @FormatMethod
    void problem(String format, @Nullable Object... args) {
        found(String.format(format, args));
    }

    /** A problem in words. */
    void found(String sentence) {
        add(problems, sentence);
        problemCount++;
    }

    @FormatMethod
    void warning(String format, @Nullable Object... args) {
        add(warnings, String.format(format, args));
    }

    private static void add(List<String> list, String text) {
        if (list.size() < KEPT) {
            list.add(text);
        }
    }

    /** A problem with the contents of items that says nothing about other items. */
    @FormatMethod
    void separate(String format, @Nullable Object... args) {
        found(String.format(format, args));
        separateProblems++;
    }

    /** Some data blocks belong to nobody: a file may lack the extent that had them. */
    void lostData() {
        lostData = true;
    }

    /** Some data blocks belong to two: one of them may show contents of the other. */
    void sharedData() {
        sharedData = true;
    }

    /** So many of the last problems were about directory entries that contradict other items. */
    void entriesContradict(long problems) {
        entryProblems += problems;
    }

    /** The problem that was reported last, or a part of it, can be put right. */
    void repairable(Damage damage) {
        countedDamages++;
        keep(damage);
    }

    /**
     * Looks at a structure that can be made anew from the rest of the volume, if anything is wrong with it that cannot
     * be repaired on its own.
     *
     * @param damage what is wrong then
     */
    void renewable(Damage damage, Runnable check) {
        long problemsBefore = problemCount;
        long countedBefore = countedDamages;
        check.run();
        long found = problemCount - problemsBefore - (countedDamages - countedBefore);
        if (found > 0) {
            renewableProblems += found;
            keep(damage);
        }
    }

    /** A metadata block has two owners. What belongs to the second one was not followed. */
    void contested() {
        contested = true;
    }

    /** It is not certain which data blocks files have. */
    void dataIsUncertain(String why) {
        if (dataObstacle.isEmpty()) {
            dataObstacle = why;
        }
    }

    private void keep(Damage damage) {
        if (damages.size() < DAMAGES_KEPT) {
            damages.add(damage);
        }
    }

    void count(long inodeCount, long entryCount) {
        inodes += inodeCount;
        entries += entryCount;
    }

    /** Takes over what another one has. */
    void add(CheckReport part) {
        part.problems.forEach(problem -> add(problems, problem));
        part.warnings.forEach(warning -> add(warnings, warning));
        part.damages.forEach(this::keep);
        countedDamages += part.countedDamages;
        renewableProblems += part.renewableProblems;
        contested |= part.contested;
        dataIsUncertain(part.dataObstacle);
        problemCount += part.problemCount;
        contentProblems += part.contentProblems;
        separateProblems += part.separateProblems;
        entryProblems += part.entryProblems;
        inodes += part.inodes;
        entries += part.entries;
        leakedMetaBlocks += part.leakedMetaBlocks;
    }

    /** Takes over what was found in items that could be read. */
    void addContents(CheckReport part) {
        add(part);
        contentProblems += part.problemCount;
    }

    /**
     * All blocks and items were looked at. What comes later is about items that contradict each other, and about sums.
     */
    void structuresAreRead() {
        structureProblems = problemCount - contentProblems;
    }

    void leaked(long metaBlocks) {
        leakedMetaBlocks = metaBlocks;
    }

    /** Sentences naming structure, block or inode, what was expected and what was found; the first 10000. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    public long problemCount() {
        return problemCount;
    }

    public boolean isClean() {
        return problemCount == 0;
    }

    /** Whether an inode has links, but no name. */
    public boolean hasNamelessInodes() {
        return damages.stream().anyMatch(Damage.NamelessInode.class::isInstance);
    }

    /** Whether all metadata blocks can be read and have one owner. */
    public boolean hasSoundStructures() {
        return structureProblems == 0;
    }

    /**
     * What can be put right without a guess, in groups: what is in a later one may look different, or be gone, when an
     * earlier one was put right. Nothing that follows from something that is damaged itself.
     */
    public List<List<Damage>> mendable() {
        if (isClean()) {
            return damages.isEmpty() ? List.of() : List.of(List.copyOf(damages));
        }
        if (structureProblems != 0) {
            return repairableStructures();
        }
        boolean soundContents = contentProblems == separateProblems;
        List<List<Damage>> groups = new ArrayList<>();
        groups.add(some(damage -> damage instanceof Damage.FreeData));
        groups.add(some(damage ->
                damage instanceof Damage.PartialEntry || (soundContents && damage instanceof Damage.DeadEntry)));
        if (soundContents) {
            groups.add(some(this::followsFromSoundItems));
        }
        groups.removeIf(List::isEmpty);
        return groups;
    }

    /**
     * One group: lists of free blocks before all that takes blocks from them, and counts when all that is counted has
     * been seen.
     */
    private List<List<Damage>> repairableStructures() {
        List<Damage> counts = some(damage -> damage instanceof Damage.FreeCount);
        List<Damage> blocks = some(damage -> damage instanceof Damage.FreeBlock);
        if (renewableProblems != 0 || structureProblems != counts.size() + blocks.size()) {
            return List.of();
        }
        List<Damage> listed = some(damage -> damage instanceof Damage.FreeBlock block && block.listed());
        return List.of(!listed.isEmpty() ? listed : !blocks.isEmpty() ? blocks : counts);
    }

    /**
     * Structures to be made anew, which comes before all else: nothing can be changed without free blocks.
     *
     * @see #whyNotRenewable
     */
    public List<Damage> renewable() {
        return some(damage -> damage instanceof Damage.FreeSpace || damage instanceof Damage.Bloom).stream()
                .distinct()
                .toList();
    }

    /** Why it is not known which blocks are used, so that none may be taken for free; empty if it is. */
    public String whyNotRenewable() {
        long others = some(damage -> damage instanceof Damage.FreeCount || damage instanceof Damage.FreeBlock)
                .size();
        return structureProblems - renewableProblems <= others
                ? ""
                : "other metadata blocks are damaged, too, and it is not known which blocks those use";
    }

    /** Why it is not known which data blocks files use; empty if it is. */
    public String whyDataIsUncertain() {
        return dataObstacle;
    }

    /** Whether a metadata block has two owners: then some may only seem to have none. */
    public boolean isContested() {
        return contested;
    }

    /** Metadata blocks that are neither used nor free. */
    public BitSet lostMetaBlocks() {
        BitSet lost = new BitSet();
        for (Damage damage : damages) {
            if (damage instanceof Damage.LostBlocks(BitSet blocks)) {
                lost.or(blocks);
            }
        }
        return lost;
    }

    private boolean followsFromSoundItems(Damage damage) {
        return switch (damage) {
            case Damage.InodeField field when field.field() == Damage.Field.ONLINE_BLOCKS -> !lostData;
            case Damage.InodeField _, Damage.NamelessInode _, Damage.SymlinkTarget _ -> entryProblems == 0;
            case Damage.FileSize _ -> entryProblems == 0 && !lostData && !sharedData;
            case Damage.EmptyExtent _ -> !lostData;
            case Damage.StrayItem _, Damage.QuotaRuleHash _, Damage.XattrHash _ -> true;
            // While anything is wrong, they could hold what is missing elsewhere.
            case Damage.LostBlocks _ -> false;
            case Damage.PartialEntry _, Damage.DeadEntry _ -> false;
            case Damage.FreeCount _, Damage.FreeBlock _, Damage.FreeData _ -> false;
            case Damage.FreeSpace _, Damage.Bloom _ -> false;
            case Damage.InodeCount _, Damage.NextIno _, Damage.IndexItem _, Damage.Total _ -> true;
        };
    }

    private List<Damage> some(Predicate<Damage> which) {
        return damages.stream().filter(which).toList();
    }

    public long inodes() {
        return inodes;
    }

    /** Directory entries. */
    public long entries() {
        return entries;
    }

    /**
     * Large blocks that are neither used nor free: the known leaks of spec/format/log-merge-items.md#log-merge-items
     * and spec/format/search-files.md#items-in-srch_root.
     */
    public long leakedMetaBlocks() {
        return leakedMetaBlocks;
    }
}
