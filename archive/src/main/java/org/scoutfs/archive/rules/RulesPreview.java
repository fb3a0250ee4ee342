package org.scoutfs.archive.rules;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.scoutfs.archive.catalog.InodeSet;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;

/**
 * Counts what new rules would do to the regular files of a volume. It reads the index of changed contents, keeps one
 * bit in memory for each inode, and changes nothing. Not thread-safe.
 */
public final class RulesPreview {
    /** What new rules change for a file. Several effects may apply at once. */
    public enum Effect {
        OTHER_RULE,
        /** The old rule archived the file, and the new one does not. */
        NOT_ARCHIVED,
        LOSES_STORE,
        GAINS_STORE,
        BECOMES_RELEASABLE,
        STAYS_ONLINE,
        /** The new rule forbids releasing the file, but it is already released. */
        STAYS_OFFLINE,
        OTHER_TIMES_OR_STUB
    }

    /** The number and size of a group of files. The example is the path of the first file; empty if there is none. */
    public record Tally(long files, long bytes, String example) {
        static final Tally NONE = new Tally(0, 0, "");
    }

    private final Volume volume;
    private final VolumeIndexes indexes;
    private final Rules before;
    private final Rules after;
    private final Set<Long> stores;
    private final ChangeIndex index;

    /** The inodes that were counted already. A file that is written meanwhile appears in the index a second time. */
    private final InodeSet seen = new InodeSet();

    private final Map<Integer, Tally> byRule = new HashMap<>();
    private final Map<Effect, Tally> byEffect = new EnumMap<>(Effect.class);
    private long unknown;

    /** @param stores the ids of the volume's active stores */
    public RulesPreview(Volume volume, VolumeIndexes indexes, Rules before, Rules after, Set<Long> stores)
            throws FsException {
        this.volume = volume;
        this.indexes = indexes;
        this.before = before;
        this.after = after;
        this.stores = Set.copyOf(stores);
        this.index = new ChangeIndex(volume, ChangeIndex.START);
        // The volume is synced because the index of changed files has only committed changes. Even then it may lack the
        // last seconds if other hosts have mounts.
        volume.sync();
    }

    /** Counts the next batch of files. Returns the number of index entries that it has read, which is 0 at the end. */
    public int step() throws FsException, IOException {
        List<Long> entries = index.nextInos();
        List<Long> inos = new ArrayList<>();
        for (long ino : entries) {
            if (seen.add(ino)) {
                inos.add(ino);
            }
        }
        List<FileFacts> files = indexes.facts(inos, before.needsNames() || after.needsNames(), (_, why) -> {
            requireAlive(why);
            unknown++;
        });
        Directories then = new Directories(indexes, before, files, (_, why) -> requireAlive(why));
        Directories now = new Directories(indexes, after, files, (_, why) -> requireAlive(why));
        files.stream().filter(file -> file.stat().isRegular()).forEach(file -> count(file, then, now));
        return entries.size();
    }

    private void requireAlive(FsException why) throws FsException {
        if (!volume.isAlive()) {
            throw why;
        }
    }

    private void count(FileFacts file, Directories then, Directories now) {
        List<Integer> numbers = after.matchingRules(file, now);
        if (numbers.isEmpty()) {
            unknown++;
            return;
        }
        numbers.forEach(number -> add(byRule, number, file));
        effects(file, before.of(file, then), after.of(file, now)).forEach(effect -> add(byEffect, effect, file));
    }

    private <K> void add(Map<K, Tally> tallies, K key, FileFacts file) {
        Tally was = tallies.getOrDefault(key, Tally.NONE);
        // The sizes of a few sparse files can overflow a long.
        long bytes = was.bytes + Math.min(file.stat().size(), Long.MAX_VALUE - was.bytes);
        tallies.put(key, new Tally(was.files + 1, bytes, was.files == 0 ? volume.name(file.ino()) : was.example));
    }

    private Set<Effect> effects(FileFacts file, Rule old, Rule next) {
        Set<Effect> effects = EnumSet.noneOf(Effect.class);
        if (old.equals(next)) {
            return effects;
        }
        effects.add(Effect.OTHER_RULE);
        if (hasMoreStores(old, next)) {
            effects.add(next.archives() ? Effect.LOSES_STORE : Effect.NOT_ARCHIVED);
        }
        if (hasMoreStores(next, old)) {
            effects.add(Effect.GAINS_STORE);
        }
        if (next.releases() && !old.releases()) {
            effects.add(Effect.BECOMES_RELEASABLE);
        }
        if (old.releases() && !next.releases()) {
            effects.add(file.stat().offlineBlocks() > 0 ? Effect.STAYS_OFFLINE : Effect.STAYS_ONLINE);
        }
        boolean otherRelease = old.releaseAfterSeconds() != next.releaseAfterSeconds()
                || !old.stub().equals(next.stub());
        if (old.releases() && next.releases() && otherRelease
                || old.archives() && next.archives() && old.settleSeconds() != next.settleSeconds()) {
            effects.add(Effect.OTHER_TIMES_OR_STUB);
        }
        return effects;
    }

    /** Returns whether the first rule sends a file to a store that the other rule does not. */
    private boolean hasMoreStores(Rule one, Rule other) {
        Set<Long> named = other.stores();
        return named != null
                && (one.archives() && !other.archives()
                        || !named.containsAll(Objects.requireNonNullElse(one.stores(), stores)));
    }

    /**
     * Returns the tally of the files that get one of the new rules. A file with several names counts for the rule of
     * each name.
     *
     * @param number the rule's index in {@link Rules#all}; the index after the last stands for the default rule
     */
    public Tally of(int number) {
        return byRule.getOrDefault(number, Tally.NONE);
    }

    public Tally of(Effect effect) {
        return byEffect.getOrDefault(effect, Tally.NONE);
    }

    /** Returns how many files were skipped, because they are damaged or were moved while they were read. */
    public long unknownFiles() {
        return unknown;
    }
}
