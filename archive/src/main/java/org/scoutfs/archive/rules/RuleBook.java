package org.scoutfs.archive.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** Finds the rules of files, by the rules and the names that the volume has now. All threads. */
public final class RuleBook {
    /** Under this number the rules are reported as a trouble. */
    public static final long TROUBLE = Volume.ROOT;

    private final Volume volume;
    private final VolumeIndexes indexes;
    private final Set<Long> ended;
    private final AgentLog log;
    private volatile Parsed last = new Parsed(null, Rules.NONE, false);

    private record Parsed(@Nullable String value, Rules rules, boolean sound) {}

    /** What was found for some inodes. Those that are gone or damaged are left out. */
    public record Batch(Rules rules, List<RuledFile> inodes, Directories directories) {}

    private RuleBook(Volume volume, VolumeIndexes indexes, Set<Long> ended, AgentLog log) {
        this.ended = ended;
        this.volume = volume;
        this.indexes = indexes;
        this.log = log;
    }

    /** As the other, with the rules as they were set. */
    public static @Nullable RuleBook of(Volume volume, AgentLog log) throws FsException {
        return of(volume, Set.of(), log);
    }

    /**
     * Returns null on a volume of format version 1: the agent's options hold for all its files.
     *
     * @param ended the ids of the stores that get no more copies; the files of rules that name them go to all others
     */
    public static @Nullable RuleBook of(Volume volume, Set<Long> ended, AgentLog log) throws FsException {
        VolumeIndexes indexes = volume.indexes();
        return indexes == null ? null : new RuleBook(volume, indexes, ended, log);
    }

    public VolumeIndexes indexes() {
        return indexes;
    }

    /** If they cannot be read, those before; if there are none, all is archived and nothing released. */
    public Rules rules() throws FsException {
        String value = StoredRules.read(volume);
        Parsed known = last;
        if (!Objects.equals(value, known.value)) {
            known = parse(value, known);
            last = known;
        }
        return known.rules;
    }

    private Parsed parse(@Nullable String value, Parsed before) {
        try {
            Parsed parsed = new Parsed(
                    value,
                    value == null ? Rules.NONE : StoredRules.decode(value).without(ended),
                    true);
            log.troubles().over(ArchiveTrouble.RELEASING, TROUBLE);
            return parsed;
        } catch (BadRulesException e) {
            String problem = "the volume's rules cannot be read (" + e.getMessage() + "), so "
                    + (before.sound ? "those before hold" : "nothing is released")
                    + ": set them anew with 'scoutfs archive rules --set'";
            log.problem(problem);
            log.troubles().report(ArchiveTrouble.RELEASING, TROUBLE, problem);
            return new Parsed(value, before.sound ? before.rules : Rules.UNREADABLE, before.sound);
        }
    }

    /** Reports rules whose files cannot get all their copies from an agent with these stores. */
    public void reportMissingStores(Rules rules, Set<Long> stores) {
        Rule lacking = rules.all().stream()
                .filter(rule -> rule.stores() != null && !stores.containsAll(rule.stores()))
                .findFirst()
                .orElse(null);
        if (lacking == null) {
            log.troubles().over(ArchiveTrouble.ARCHIVING, TROUBLE);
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
        Rules rules = rules();
        List<FileFacts> inodes = indexes.facts(inos, rules.needsNames(), this::failed);
        Directories directories = new Directories(indexes, rules, inodes, this::failed);
        List<RuledFile> ruled = new ArrayList<>();
        for (FileFacts inode : inodes) {
            ruled.add(new RuledFile(inode, rules.of(inode, directories)));
        }
        return new Batch(rules, ruled, directories);
    }

    /** Null if it is gone or damaged. */
    public @Nullable RuledFile find(long ino) throws FsException {
        List<RuledFile> found = find(List.of(ino)).inodes;
        return found.isEmpty() ? null : found.getFirst();
    }

    /** What is wrong with one inode does not stop the others. */
    public void failed(long ino, FsException why) throws FsException {
        if (why.errno() == Errno.ENOSPC || why.errno() == Errno.EROFS || !volume.isAlive()) {
            throw why;
        }
        log.problem("cannot read or mark " + volume.name(ino) + ": " + Failures.line(why));
    }
}
