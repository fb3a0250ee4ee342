package org.scoutfs.app.facts;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.agent.StrandedFiles;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.rules.RuleStores;
import org.scoutfs.archive.space.HeldUp;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.FailureDomain;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.upkeep.StoreMarks;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;

/**
 * What a volume knows of its archive, which is the same on all hosts. Only root can read it.
 *
 * @param mountPoint on this host; users' text
 * @param marks by the id of the store
 * @param stranded the files that only unused stores have; null if all stores are in use
 * @param searching whether a store is lost, and it is not known yet which files only that store had
 * @param gaps the rules that have no store
 * @param heldUp why files that are due are not released for lack of copies, and the remedy; else empty
 * @param named null unless details were asked for
 */
public record VolumeArchive(
        String mountPoint,
        ArchiveSettings settings,
        Roster roster,
        Map<Long, StoreMarks> marks,
        @Nullable StrandedFiles stranded,
        boolean searching,
        List<RuleStores.Gap> gaps,
        String heldUp,
        @Nullable NamedFiles named) {
    /** Something that waits for the administrator. */
    record Decision(String reason, String advice) {}

    VolumeArchive(String mountPoint, ArchiveSettings settings, Roster roster, Map<Long, StoreMarks> marks) {
        this(mountPoint, settings, roster, marks, null, false, List.of(), "", null);
    }

    static VolumeArchive none(String mountPoint) {
        return new VolumeArchive(mountPoint, ArchiveSettings.NONE, Roster.EMPTY, Map.of());
    }

    static VolumeArchive read(String mountPoint, boolean detailed) throws FsException {
        try (Volume volume = new MountedVolume(mountPoint)) {
            ArchiveSettings settings = ArchiveSettings.read(volume);
            StrandedFiles stranded = StrandedFiles.read(volume, settings);
            return new VolumeArchive(
                    mountPoint,
                    settings,
                    Roster.read(volume),
                    StoreMarks.read(volume, settings.ids(KnownStore.State::isUsable)),
                    stranded,
                    StrandedFiles.areUnknown(volume, settings),
                    RuleStores.read(volume, settings).gaps(),
                    HeldUp.read(volume, settings),
                    detailed ? NamedFiles.of(volume, stranded) : null);
        }
    }

    public StoreMarks marksOf(long store) {
        return marks.getOrDefault(store, StoreMarks.NONE);
    }

    List<Problem> problems(String fsid) {
        List<Problem> found = new ArrayList<>();
        for (RuleStores.Gap gap : gaps) {
            found.add(Alert.ARCHIVE_RULE_WITHOUT_STORE
                    .problem("volume " + fsid, "", gap.advice())
                    .withPrivateReason(gap.problem()));
        }
        for (Decision decision : decisions()) {
            found.add(Alert.ARCHIVE_UNDECIDED.problem("volume " + fsid, decision.reason, decision.advice));
        }
        if (searching) {
            found.add(Problem.searching(fsid));
        }
        if (settings.activeStores() < wantedStores()) {
            found.add(Alert.ARCHIVE_FEWER_COPIES.problem(
                    "volume " + fsid,
                    "min-copies is " + wantedStores() + ", but the volume has "
                            + Counted.of(settings.activeStores(), "active store")));
        }
        if (!withoutKeyCopy().isEmpty()) {
            found.add(Alert.ARCHIVE_KEY_UNCONFIRMED.problem(
                    "volume " + fsid, "store " + String.join(", ", withoutKeyCopy())));
        }
        if (!lessProtected().isEmpty()) {
            found.add(Alert.ARCHIVE_PROTECTION_LOST.problem(
                    "volume " + fsid, "store " + String.join(", ", lessProtected())));
        }
        return found.stream().map(problem -> problem.forMount(mountPoint)).toList();
    }

    private List<Decision> decisions() {
        List<Decision> open = new ArrayList<>();
        if (!heldUp.isEmpty()) {
            String[] parts = heldUp.split("; ", 2);
            open.add(new Decision("files are not released, since " + parts[0], parts[parts.length - 1]));
        }
        if (settings.wantsMinCopiesDecision()) {
            open.add(new Decision(
                    "files are released onto one copy, and nobody has confirmed that",
                    "add a store with 'scoutfs archive store add', or accept one copy with 'scoutfs archive settings"
                            + " -p MOUNT --min-copies 1'"));
        }
        for (String name : names(store -> FailureDomain.ofPlace(store.place()).equals(FailureDomain.MEMORY))) {
            open.add(new Decision(
                    "the store " + name + " is in memory, and the next boot destroys it",
                    "add a store with 'scoutfs archive store add', and run 'scoutfs archive store retire -p MOUNT "
                            + name + "'"));
        }
        if (KeepPast.needsConfirmation(settings)) {
            open.add(new Decision(
                    "prune does not run, since keep-past is only "
                            + TimeSpan.inWords(settings.value(Setting.KEEP_PAST)),
                    "set the time that you mean, as with 'scoutfs archive settings -p MOUNT --keep-past 90d'"));
        }
        if (settings.activeStores() > 0 && !KeepPast.letsAgentsPrune(settings)) {
            open.add(new Decision(
                    "the agents do not prune, since keep-past was not set after the upgrade",
                    "say how much of the past they must keep, as with 'scoutfs archive settings -p MOUNT --keep-past"
                            + " forever'"));
        }
        for (String name : names(store -> store.state() == KnownStore.State.RETIRING
                && marksOf(store.id()).retirement().isEmpty())) {
            open.add(new Decision(
                    "the retirement of " + name + " has stopped",
                    "finish it with 'scoutfs archive store retire -p MOUNT " + name
                            + "', or take the store back with 'scoutfs archive store accept -p MOUNT " + name + "'"));
        }
        return open;
    }

    /**
     * Returns how many active stores the volume should have. The default of min-copies counts only after a store was
     * lost or retired, because a new volume begins with one store.
     */
    public long wantedStores() {
        long copies = settings.value(Setting.MIN_COPIES);
        boolean chosen = settings.values().containsKey(Setting.MIN_COPIES) && copies > 1;
        return chosen || !settings.ids(KnownStore.State::isEnded).isEmpty()
                ? copies
                : Math.min(copies, settings.activeStores());
    }

    /** Returns how many things wait for the administrator. */
    public int openDecisions() {
        return decisions().size();
    }

    public List<String> withoutKeyCopy() {
        return names(store -> store.key().lacksCopy());
    }

    public List<String> lessProtected() {
        return names(store -> marksOf(store.id()).protection().hasFallen());
    }

    private List<String> names(Predicate<KnownStore> which) {
        return settings.stores().stream()
                .filter(store -> store.state().isUsable())
                .filter(which)
                .map(KnownStore::name)
                .toList();
    }
}
