package org.scoutfs.archive.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** Finds the rule that applies to a file, from the volume's current rules and the file's current names. Thread-safe. */
public final class RuleBook {
    /** The inode number under which problems with the rules are reported as troubles. */
    public static final long TROUBLE = Volume.ROOT;

    private final Volume volume;
    private final VolumeIndexes indexes;
    private final ArchiveSettings settings;
    private final AgentLog log;
    private volatile Parsed last = new Parsed(null, Rules.NONE);

    private record Parsed(@Nullable String value, Rules rules) {}

    /** The rules that were found for a batch of inodes. Inodes that are gone or damaged are left out. */
    public record Batch(Rules rules, List<RuledFile> inodes, Directories directories) {}

    private RuleBook(Volume volume, VolumeIndexes indexes, ArchiveSettings settings, AgentLog log) {
        this.settings = settings;
        this.volume = volume;
        this.indexes = indexes;
        this.log = log;
    }

    /** Returns the volume's rule book for its present stores. */
    public static RuleBook of(Volume volume, AgentLog log) throws FsException {
        return of(volume, ArchiveSettings.read(volume), log);
    }

    /**
     * Returns the volume's rule book.
     *
     * @param settings say which stores the names in the rules mean
     */
    public static RuleBook of(Volume volume, ArchiveSettings settings, AgentLog log) throws FsException {
        return new RuleBook(volume, volume.indexes(), settings, log);
    }

    public VolumeIndexes indexes() {
        return indexes;
    }

    /** Returns the rules that act. If the stored ones cannot be parsed, returns rules by which all files wait. */
    public Rules rules() throws FsException {
        String value = StoredRules.read(volume);
        Parsed known = last;
        if (!Objects.equals(value, known.value)) {
            known = new Parsed(value, parse(value));
            last = known;
        }
        return known.rules;
    }

    private Rules parse(@Nullable String value) {
        try {
            Rules rules = value == null ? Rules.NONE : StoredRules.decode(new RuleStores(value, settings).acting());
            log.troubles().clear(ArchiveTrouble.RELEASING, TROUBLE);
            return rules;
        } catch (BadRulesException e) {
            String problem = "the volume's rules cannot be read (" + e.getMessage()
                    + "), so no file is archived or released: set them again with 'scoutfs archive rules --set'";
            log.problem(problem);
            log.troubles().report(ArchiveTrouble.RELEASING, TROUBLE, problem);
            return Rules.UNREADABLE;
        }
    }

    /**
     * Reports a trouble if a rule names a store that is not among the agent's stores, and clears the trouble otherwise.
     */
    void reportMissingStores(Rules rules, Set<Long> stores) {
        Rule lacking = rules.all().stream()
                .filter(rule -> !rule.equals(Rule.UNPLACED))
                .filter(rule -> rule.stores() != null && !stores.containsAll(rule.stores()))
                .findFirst()
                .orElse(null);
        if (lacking == null) {
            log.troubles().clear(ArchiveTrouble.ARCHIVING, TROUBLE);
        } else {
            log.troubles()
                    .report(
                            ArchiveTrouble.ARCHIVING,
                            TROUBLE,
                            "the rule '" + lacking.name()
                                    + "' names a store that the agent does not have: add it with 'scoutfs archive"
                                    + " store add', or change the rule");
        }
    }

    public Batch find(List<Long> inos) throws FsException {
        return find(inos, this::reportFailure);
    }

    /** Like {@link #find(List)}, for a caller that handles the inodes which cannot be read. */
    public Batch find(List<Long> inos, VolumeIndexes.Failed failed) throws FsException {
        Rules rules = rules();
        List<FileFacts> inodes = indexes.facts(inos, rules.needsNames(), failed);
        Directories directories = new Directories(indexes, rules, inodes, this::reportFailure);
        List<RuledFile> ruled = new ArrayList<>();
        for (FileFacts inode : inodes) {
            ruled.add(new RuledFile(inode, rules.of(inode, directories)));
        }
        return new Batch(rules, ruled, directories);
    }

    /**
     * Logs a failure of one inode, so that the others can still be processed. Rethrows it if the volume is full,
     * read-only or dead.
     */
    public void reportFailure(long ino, FsException why) throws FsException {
        if (why.errno() == Errno.ENOSPC || why.errno() == Errno.EROFS || !volume.isAlive()) {
            throw why;
        }
        log.problem("cannot read or mark " + volume.name(ino) + ": " + Failures.reason(why));
    }
}
