package org.scoutfs.app.facts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.regex.Matcher;
import org.scoutfs.app.control.ProcessPhrase;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.Timeouts;
import org.scoutfs.archive.tape.TapeProgress;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.OpenVolumeAcceptance;
import org.scoutfs.common.system.HostName;
import org.scoutfs.counter.Trouble;
import org.scoutfs.error.Counted;
import org.scoutfs.libc.ShownText;

/**
 * Something that somebody should do something about.
 *
 * @param alert name of the {@link Alert} that Prometheus gives for it
 * @param urgent whether programs suffer already
 * @param where the mount's directory or the volume's id; users' text
 * @param what is wrong
 * @param advice what to do
 * @param publicWhat what is wrong, for a page without a login: it names no user's file or program
 */
public record Problem(String alert, boolean urgent, String where, String what, String advice, String publicWhat) {
    /** A figure of leaders: how many dead mounts are to be fenced. */
    public static final String UNFENCED = "fence_requests_unanswered";

    private static final String AS_ROOT = "run the command as root";

    /** In place of a reason that is not for everybody. */
    static final String FOR_ROOT = "'scoutfs status' shows the details to root";

    /** A wait that no host holds up may be a sync of much data: it is urgent only after so long. */
    static final long SLOW_WAIT_SECONDS = 60;

    static final double META_LOW = 0.1;
    static final double DATA_LOW = 0.05;
    static final long ARCHIVE_LATE_SECONDS = 6 * 3600;

    /** Makes a problem that everybody may see. */
    public Problem(String alert, boolean urgent, String where, String what, String advice) {
        this(alert, urgent, where, what, advice, what);
    }

    /** Returns it as everybody may see it. */
    public Problem withoutFileNames() {
        return new Problem(alert, urgent, where, publicWhat, advice);
    }

    /** Adds a reason from an agent or a scrub, which may name the files of users. */
    Problem withPrivateReason(String reason) {
        return new Problem(alert, urgent, where, what + ": " + reason, advice, publicWhat + ": " + FOR_ROOT);
    }

    /** Adds a reason from a daemon. That names only inodes, but a process has the name of its program's file. */
    Problem withReasonOfDaemon(String reason) {
        return new Problem(
                alert,
                urgent,
                where,
                what + ": " + reason,
                advice,
                publicWhat + ": " + ProcessPhrase.removedFrom(reason));
    }

    Problem withAdvice(boolean nowUrgent, String other) {
        return new Problem(alert, nowUrgent, where, what, other, publicWhat);
    }

    /** Returns the problem with a mount point in the commands of its advice, so that they can be run as printed. */
    public Problem forMount(String mountPoint) {
        return withAdvice(
                urgent,
                advice.replaceAll("(?<=-p |--long )MOUNT", Matcher.quoteReplacement(ShownText.asArgument(mountPoint))));
    }

    /** Returns the problem with a store in the commands of its advice, by name if a volume has given it one. */
    Problem forStore(StoreFacts store) {
        StoreFacts.Owner owner = store.owner();
        String option = "--store " + ShownText.asArgument(store.name());
        return owner == null
                ? withAdvice(urgent, advice.replace("--store STORE", option))
                : withAdvice(
                                urgent,
                                advice.replace("--store STORE", "-p MOUNT " + option)
                                        .replace("-p MOUNT NAME", "-p MOUNT " + store.name()))
                        .forMount(owner.mountPoint());
    }

    /** Returns the problems of a tape store that a command has opened. */
    public static List<Problem> ofTapeStore(ArchiveStore store, ArchiveProgress progress, long nowSeconds)
            throws IOException {
        Comparison records = new Comparison(null, Map.of(), TapeProblems.Losses.read(store), null);
        return ofStore(
                new StoreFacts(
                        store.location(),
                        null,
                        new Fact.Known<>(progress),
                        new Fact.Known<>(records),
                        Fact.unavailable(""),
                        Fact.unavailable("")),
                nowSeconds);
    }

    /**
     * Of all mounts and volumes of this host, the urgent ones first. What shows only over time is not among them: a log
     * merge that stands still.
     */
    public static List<Problem> of(List<MountFacts> mounts) {
        return of(mounts, List.of(), 0);
    }

    /**
     * Also of archive stores.
     *
     * @param nowSeconds Unix time
     */
    public static List<Problem> of(List<MountFacts> mounts, List<StoreFacts> stores, long nowSeconds) {
        List<Problem> found = new ArrayList<>();
        SortedMap<String, MountFacts> volumes = new TreeMap<>();
        for (MountFacts mount : mounts) {
            if (mount.isUp()) {
                ofMount(mount, found);
                if (!mount.volume().isEmpty()) {
                    volumes.putIfAbsent(mount.fsid(), mount);
                }
            } else {
                found.add(MountTrouble.silent(mount));
            }
        }
        List<ArchiveFigures> archives = ArchiveFigures.of(stores);
        volumes.forEach((fsid, mount) -> ofVolume(
                "volume " + fsid,
                mount.volume(),
                archives.stream().anyMatch(archive -> archive.fsid().equals(fsid) && archive.makesRoom()),
                found));
        volumes.forEach((fsid, mount) -> {
            if (OpenVolumeAcceptance.of(mount) == OpenVolumeAcceptance.OPEN) {
                found.add(Alert.VOLUME_OPEN
                        .problem("volume " + fsid, "", ShownText.asArgument(mount.metaDevice()))
                        .forMount(mount.mountPoint()));
            }
        });
        for (ArchiveFigures archive : archives) {
            if (!archive.obstacle().isEmpty()) {
                found.add(Alert.NO_ROOM.problem("volume " + archive.fsid(), "").withPrivateReason(archive.obstacle()));
            }
        }
        stores.forEach(store -> found.addAll(ofStore(store, nowSeconds)));
        found.sort((a, b) -> Boolean.compare(b.urgent, a.urgent));
        return found;
    }

    /** Returns the warning that stands in the place of "All is well" while a question has no answer. */
    static Problem unexamined(String where, Unanswered why) {
        Problem problem = Alert.ARCHIVE_UNEXAMINED.problem(where, why.text());
        return switch (why.kind()) {
            case TIMEOUT -> problem.withAdvice(false, "check the load of this host, and " + problem.advice);
            case FORBIDDEN -> problem.withAdvice(false, AS_ROOT);
            case ERROR, OTHER_COPY, UNAVAILABLE ->
                problem.withPrivateReason(why.reason())
                        .withAdvice(
                                false,
                                "correct that cause. If the volume's devices are lost, see 'scoutfs archive restore'");
        };
    }

    /** Returns the warning for a volume that was not asked for its stores, because the request might hang. */
    static Problem notAsked(String fsid) {
        return Alert.ARCHIVE_UNEXAMINED
                .problem("volume " + fsid, "the volume cannot be asked for its stores now")
                .withAdvice(false, "run 'scoutfs status' again when the mount works");
    }

    /** Returns the warning for a volume that has lost a store, until an agent has searched all its files. */
    static Problem searching(String fsid) {
        return new Problem(
                Alert.ARCHIVE_STORE_DOWN.alertName(),
                false,
                "volume " + fsid,
                "a store is lost, and it is not known yet whether it had the only copy of a file",
                "wait for the agent's search, which needs a running agent and another store;"
                        + " 'scoutfs status --long MOUNT' shows the result");
    }

    private static void ofMount(MountFacts mount, List<Problem> found) {
        String where = mount.mountPoint();
        Map<String, String> troubles = mount.files().lines("troubles");
        for (Trouble trouble : Trouble.values()) {
            String reason = troubles.get(trouble.word());
            if (reason != null) {
                found.add(of(trouble, mount, reason));
            }
        }
        Problem waiting = MountTrouble.waiting(mount);
        if (waiting != null) {
            found.add(waiting);
        }
        found.addAll(MountTrouble.stalls(mount));
        String left = mount.files().get("quorum/failure");
        if (mount.files().get("state").equals("ready") && !left.isEmpty()) {
            found.add(Alert.QUORUM_LEFT.problem(where, left));
        }
        if (mount.figure("metadata_full") != 0) {
            found.add(Alert.METADATA_FULL.problem(where, ""));
        }
        if (mount.isDataFull() && !troubles.containsKey(Trouble.NO_SPACE.word())) {
            found.add(Alert.DATA_FULL.problem(where, ""));
        }
        if (mount.figure(UNFENCED) > 0) {
            found.add(unfenced(mount, "of this host"));
        }
        long offline = mount.figure("data_waiting");
        if (offline > 0) {
            found.add(offlineWaits(mount, offline, found).forMount(where));
        }
        new TreeMap<>(mount.figures()).forEach((name, count) -> {
            if (name.startsWith("corrupt_") && count > 0) {
                found.add(Alert.CORRUPTION.problem(where, name.substring("corrupt_".length())));
            }
        });
        // The device has only just stopped, or else the cause is reported above.
        if (mount.isUnreadable()
                && mount.get("state").equals("ready")
                && found.stream().noneMatch(problem -> problem.urgent && problem.where.equals(where))) {
            found.add(MountTrouble.unreadable(mount));
        }
    }

    /**
     * A wait for the archive is called normal only if the mount has no urgent problem among those {@code found}, and
     * has refused no wait lately.
     */
    private static Problem offlineWaits(MountFacts mount, long count, List<Problem> found) {
        String where = mount.mountPoint();
        String waits = Counted.of(count, "operation waits", "operations wait");
        if (mount.figure("metadata_full") != 0) {
            return Alert.OFFLINE_WAITS
                    .problem(where, "nothing can be staged while the metadata device is full", waits)
                    .withAdvice(true, Alert.METADATA_FULL.problem().advice);
        }
        if (mount.files().lines("troubles").containsKey(Trouble.WAITS_REFUSED.word())) {
            return Alert.OFFLINE_WAITS.problem(where, "", waits, "");
        }
        String first = found.stream().anyMatch(problem -> problem.urgent && problem.where.equals(where))
                ? "solve the urgent problems of this mount first"
                : "this is normal while an agent stages the files";
        return Alert.OFFLINE_WAITS.problem(where, "", waits, first + ". If it lasts, ");
    }

    /** What the daemon of a mount reports by itself. */
    private static Problem of(Trouble trouble, MountFacts mount, String reason) {
        String where = mount.mountPoint();
        return switch (trouble) {
            case DATA_DEVICE -> Alert.DATA_DEVICE_FAILS.problem(where, reason);
            case DATA_DEVICE_DIFFERS -> Alert.DATA_DEVICE_DIFFERS.problem(where, reason);
            case METADATA_DEVICE -> Alert.METADATA_DEVICE_FAILS.problem(where, reason);
            case COMMIT -> Alert.COMMITS_FAIL.problem(where, reason);
            case LEADER_COMMIT -> Alert.LEADER_COMMITS_FAIL.problem(where, reason);
            case FENCING -> Alert.FENCING_FAILS.problem(where, reason);
            case INPUT_OUTPUT_ERROR -> Alert.INPUT_OUTPUT_ERRORS.problem(where, reason, ", the last one");
            case LOST_CHANGES -> Alert.LOST_CHANGES.problem(where, reason);
            case RESTARTED -> Alert.DAEMON_RESTARTED.problem(where, reason);
            case FILE_LOCKS -> Alert.FILE_LOCKS_LOCAL.problem(where, "").withReasonOfDaemon(reason);
            case FILE_LOCKS_REFUSED -> Alert.FILE_LOCKS_REFUSED.problem(where, reason);
            case NO_SPACE ->
                Alert.DATA_FULL
                        .problem(where, "")
                        .withPrivateReason(reason)
                        .withAdvice(true, Alert.NO_ROOM.problem(where, "").advice());
            case WAITS_REFUSED -> Alert.WAITS_REFUSED.problem(where, reason).forMount(where);
            case FORCED_DOWN -> Alert.MOUNT_FORCED_DOWN.problem(where, reason);
        };
    }

    /**
     * Dead mounts that nobody has fenced yet.
     *
     * @param leader that waits for it
     * @param where its fence agent is
     */
    public static Problem unfenced(MountFacts leader, String where) {
        String mounts = Counted.of(leader.figure(UNFENCED), "dead mount is", "dead mounts are");
        return Alert.FENCING_UNANSWERED.problem(leader.mountPoint(), "", mounts, where);
    }

    private static void ofVolume(String where, Map<String, Long> volume, boolean makesRoom, List<Problem> found) {
        long slots = volume.getOrDefault("quorum_slots", 0L);
        long members = volume.getOrDefault("quorum_members", slots);
        if (members < slots) {
            found.add(Alert.MEMBER_MISSING.problem(where, "", members + " of " + slots));
        }
        double meta =
                (double) (volume.getOrDefault("free_meta_blocks", 0L) - volume.getOrDefault("reserved_meta_blocks", 0L))
                        / volume.getOrDefault("total_meta_blocks", 1L);
        if (meta < META_LOW) {
            found.add(Alert.METADATA_LOW.problem(where, "", percent(Math.max(0, meta))));
        }
        double data =
                (double) volume.getOrDefault("free_data_blocks", 0L) / volume.getOrDefault("total_data_blocks", 1L);
        if (data < DATA_LOW && !makesRoom) {
            found.add(Alert.DATA_LOW.problem(where, "", percent(data)));
        }
    }

    private static List<Problem> ofStore(StoreFacts store, long nowSeconds) {
        List<Problem> found = new ArrayList<>();
        String where = store.where();
        Unanswered unanswered = store.unanswered();
        ArchiveProgress progress = store.progress().orNull();
        store.hosts().ifKnown(hosts -> found.addAll(hosts.problems(where, store.name())));
        if (progress == null) {
            if (!store.isOtherCopy() && store.faults().equals(Map.of(HostName.now(), StoreHosts.Fault.UNREACHABLE))) {
                // The agent of this host only says the same.
                found.clear();
            }
            found.addAll(unreachedHere(store));
        } else if (progress.troubles().containsKey(ArchiveTrouble.UNADOPTED)) {
            // All else that it says is about the former volume.
            found.add(of(ArchiveTrouble.UNADOPTED, where, progress.troubles().get(ArchiveTrouble.UNADOPTED)));
        } else {
            List<Problem> tape = TapeProblems.of(where, progress, store.losses());
            boolean onTape = TapeProgress.of(progress) != null;
            progress.troubles().forEach((trouble, reason) -> {
                Problem problem = of(trouble, where, reason);
                if (onTape && trouble == ArchiveTrouble.STORE) {
                    found.add(problem.withAdvice(problem.urgent, TapeProblems.RETRIED));
                } else if (trouble == ArchiveTrouble.STORE && Timeouts.isTimeout(reason)) {
                    found.add(
                            problem.withAdvice(problem.urgent, Timeouts.ADVICE + ". The agent tries again by itself"));
                } else if (onTape && trouble == ArchiveTrouble.DAMAGED) {
                    found.add(problem.withAdvice(problem.urgent, TapeProblems.REPACK + problem.advice));
                } else if (trouble != ArchiveTrouble.TAPE || !TapeProblems.namesWanted(tape)) {
                    found.add(problem);
                }
            });
            if (store.isStopped()) {
                found.add(stopped(store));
            }
            found.addAll(tape);
            if (unanswered != null) {
                found.add(
                        store.hasTimedOut()
                                ? Alert.ARCHIVE_TIMEOUT.problem(where, "", unanswered.action())
                                : unexamined(where, unanswered));
            }
        }
        ArchiveBacklog backlog = store.backlog().orNull();
        long behind = backlog == null || backlog.oldestSeconds() == 0 ? 0 : nowSeconds - backlog.oldestSeconds();
        if (backlog != null && behind > ARCHIVE_LATE_SECONDS) {
            String files = backlog.qualifier() + Counted.of(backlog.files(), "changed file is", "changed files are");
            found.add(Alert.ARCHIVE_BEHIND.problem(where, "", files, behind / 3600));
        }
        if (backlog != null && backlog.lacksReleased()) {
            found.add(Alert.ARCHIVE_STORE_FILLING.problem(where, ""));
        }
        return found.stream().map(problem -> problem.forStore(store)).toList();
    }

    /** It does not help to start an agent that already runs and cannot use the store. */
    private static Problem stopped(StoreFacts store) {
        Problem problem = Alert.ARCHIVE_STOPPED.problem(store.where(), "");
        return store.faults().isEmpty()
                ? problem
                : problem.withAdvice(
                        problem.urgent,
                        "correct the other problems of this store. If no agent runs on a host without them, "
                                + problem.advice);
    }

    /** Returns why this host cannot read a store, unless the roster already says that it sees another copy. */
    private static List<Problem> unreachedHere(StoreFacts store) {
        String where = store.where();
        String host = HostName.now();
        Unanswered why = Objects.requireNonNull(store.progress().cause());
        StoreHosts hosts = store.hosts().orNull();
        return switch (why.kind()) {
            case TIMEOUT -> List.of(Alert.ARCHIVE_TIMEOUT.problem(where, "", why.action()));
            case FORBIDDEN ->
                List.of(Alert.ARCHIVE_STORE_DOWN.problem(where, "it is private").withAdvice(false, AS_ROOT));
            case OTHER_COPY ->
                hosts != null && hosts.faults().containsKey(host)
                        ? List.of()
                        : List.of(Alert.ARCHIVE_HOST_CUT_OFF.problem(where, why.text(), host));
            case ERROR, UNAVAILABLE -> {
                Problem down = Alert.ARCHIVE_STORE_DOWN.problem(where, "", " from " + host, lossAdvice(store));
                yield List.of((why.reason().contains(Keyring.NEEDS_KEY)
                                ? down.withAdvice(true, "install its key on this host: see encryption.md")
                                : down)
                        .withPrivateReason(why.reason()));
            }
        };
    }

    /** Only a store that no host is known to reach gets the advice on giving it up. */
    private static String lossAdvice(StoreFacts store) {
        SortedSet<String> reaching = store.hosts().flatMap(StoreHosts::reaching).orNull();
        if (reaching != null && !reaching.isEmpty()) {
            return ". It was last reached by " + StoreHosts.named(reaching);
        }
        return (Storages.isRemote(store.path())
                        ? ". If its objects were deleted, see 'Get a bucket back' in backup.md"
                        : "")
                + ". If it is destroyed, see 'scoutfs archive store lose'";
    }

    /** What the agents of a store tell of. */
    private static Problem of(ArchiveTrouble trouble, String where, String reason) {
        Alert alert = switch (trouble) {
            case STORE -> Alert.ARCHIVE_STORE_FAILS;
            case ARCHIVING -> Alert.ARCHIVE_FILES_FAIL;
            case STAGING -> Alert.STAGING_FAILS;
            case TAPE -> Alert.CARTRIDGE_WANTED;
            case EXPOSED -> Alert.ARCHIVE_STORE_EXPOSED;
            case LOST -> Alert.ARCHIVE_LACKS_CONTENTS;
            case DAMAGED -> Alert.ARCHIVE_COPIES_DAMAGED;
            case UNVERIFIED -> Alert.ARCHIVE_UNVERIFIED;
            case UNPRUNED -> Alert.ARCHIVE_UNPRUNED;
            case NEARLY_FULL -> Alert.ARCHIVE_STORE_LOW;
            case RELEASING -> Alert.RELEASES_REFUSED;
            case UNADOPTED -> Alert.ARCHIVE_STORE_UNADOPTED;
        };
        // These are found in the store itself, and are about no file.
        return trouble == ArchiveTrouble.EXPOSED
                        || trouble == ArchiveTrouble.NEARLY_FULL
                        || trouble == ArchiveTrouble.UNVERIFIED
                        || trouble == ArchiveTrouble.UNADOPTED
                ? alert.problem(where, reason)
                : alert.problem(where, "").withPrivateReason(reason);
    }

    private static String percent(double part) {
        return String.format(Locale.ROOT, "%.1f %%", 100 * part);
    }
}
