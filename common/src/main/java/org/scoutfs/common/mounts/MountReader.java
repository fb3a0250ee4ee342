package org.scoutfs.common.mounts;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.scoutfs.common.system.TimedCalls;

/**
 * Reads what the mounts of this host say in their runtime directories, again and again if need be. All daemons are
 * asked at once, and none of them asks the leader; one that hangs costs a thread and its own answer. All threads.
 */
public final class MountReader {
    /** A daemon on a busy host may take seconds. It counts as silent only after this time without an answer. */
    private static final long SILENCE_MS = 10_000;

    private static final List<String> STATE = names("""
        fsid rid pid state waits_for mountpoint mounted_secs last_commit_secs locks_held server
        mount_options/metadev_path quorum/is_leader quorum/status file_locks
        """);
    private static final List<String> FACTS = names("""
        version format_version missing_leader quorum/failure options figures troubles stalls latencies
        """);
    private static final String VOLUME = "volume_figures";
    private static final MountFiles SILENT = new MountFiles(Map.of(MountFacts.SILENT, ""));
    private static final MountFiles UNREADABLE = new MountFiles(Map.of(MountFacts.UNREADABLE, ""));

    private final Path run;
    private final List<String> files;
    private final List<String> ofVolume;
    private final long timeoutMs;
    private final TimedCalls<MountFiles> questions = new TimedCalls<>();

    /** The last answer of each daemon, also if it came too late for its poll. */
    private final Map<String, Answer> lastAnswers = new ConcurrentHashMap<>();

    private record Answer(MountFiles files, long expiresNanos) {}

    private MountReader(Path run, List<String> files, List<String> ofVolume, long timeoutMs) {
        this.run = run;
        this.files = files;
        this.ofVolume = ofVolume;
        this.timeoutMs = timeoutMs;
    }

    private static List<String> names(String text) {
        return List.of(text.strip().split("\\s+"));
    }

    /**
     * @param run where mounts have their directories
     * @param more files to read of each mount besides those that tell its state, its figures and its troubles
     * @param timeoutMs how long devices have for their answers, and daemons before their last answer is used
     */
    public MountReader(Path run, List<String> more, long timeoutMs) {
        this(run, Stream.of(STATE, FACTS, more).flatMap(List::stream).toList(), List.of(VOLUME), timeoutMs);
    }

    /** Also reads the {@link Roster} of each mount. */
    public static MountReader withRosters(Path run, long timeoutMs) {
        return new MountReader(
                run, Stream.concat(STATE.stream(), FACTS.stream()).toList(), List.of(VOLUME, Roster.FILE), timeoutMs);
    }

    /** Of states only: that is enough for who begins or ends mounts, and needs no device. */
    static MountReader ofStates(Path run) {
        return new MountReader(run, STATE, List.of(), SILENCE_MS);
    }

    /** The directories of mounts, by name. */
    public static List<Path> directories(Path run) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(run, "f.*.r.*")) {
            stream.forEach(found::add);
        } catch (IOException | DirectoryIteratorException e) {
            // nothing was ever mounted here
            return List.of();
        }
        found.sort(null);
        return found;
    }

    /** All mounts by name, also those whose daemons do not answer. */
    public List<MountFacts> read() throws InterruptedException {
        long begun = System.nanoTime();
        Map<String, MountFiles> daemons = askDaemons();
        // A daemon that was slow with those files needs longer for the next ones, too.
        long delayMs = daemons.containsValue(SILENT) ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        Map<String, Callable<MountFiles>> asked = new LinkedHashMap<>();
        // Apart from the others: a metadata device that hangs must not hide what the mounts say.
        daemons.forEach((ident, said) -> {
            if (!said.equals(SILENT)) {
                ofVolume.forEach(file -> asked.put(file + ident, () -> fromDevice(run.resolve(ident), file)));
            }
        });
        Map<String, MountFiles> answers = questions.ask(asked, timeoutMs + delayMs);
        List<MountFacts> found = new ArrayList<>();
        for (String ident : daemons.keySet()) {
            MountFiles said = daemons.getOrDefault(ident, SILENT);
            Map<String, String> contents = new HashMap<>(said.contents());
            ofVolume.forEach(file -> contents.putAll(
                    answers.getOrDefault(file + ident, UNREADABLE).contents()));
            MountFiles all = new MountFiles(contents);
            found.add(new MountFacts(ident, all, all.figures("figures"), all.figures(VOLUME)));
        }
        return found.stream().allMatch(MountFacts::isUp) ? found : withDead(found);
    }

    /** Returns the files that each daemon has in memory. The directory of a dead one fails at once. */
    private Map<String, MountFiles> askDaemons() throws InterruptedException {
        Map<String, Callable<MountFiles>> asked = new LinkedHashMap<>();
        for (Path directory : directories(run)) {
            String ident = directory.getFileName().toString();
            asked.put(ident, () -> {
                MountFiles said = MountFiles.read(directory, files);
                lastAnswers.put(ident, new Answer(said, TimedCalls.deadline(SILENCE_MS)));
                return said;
            });
        }
        long now = System.nanoTime();
        lastAnswers.values().removeIf(answer -> answer.expiresNanos - now < 0);
        boolean known = lastAnswers.keySet().containsAll(asked.keySet());
        var _ = questions.ask(asked, known ? timeoutMs : Math.max(timeoutMs, SILENCE_MS));
        Map<String, MountFiles> found = new LinkedHashMap<>();
        for (String ident : asked.keySet()) {
            Answer answer = lastAnswers.get(ident);
            found.put(ident, answer == null ? SILENT : answer.files);
        }
        return found;
    }

    /** A daemon that is still mounting lacks these files, which says nothing of its devices. */
    private static MountFiles fromDevice(Path directory, String file) {
        MountFiles read = MountFiles.read(directory, List.of(file));
        return read.has(file) || !Files.exists(directory.resolve(file)) ? read : UNREADABLE;
    }

    /** A dead daemon does not say where its mount is. Those that were unmounted are no mounts any more. */
    private List<MountFacts> withDead(List<MountFacts> mounts) {
        Map<String, String> dead = DeadMounts.clean(run);
        // Listed, not looked up one by one: that would ask the daemon, which may hang.
        Set<Path> left = Set.copyOf(directories(run));
        return mounts.stream()
                .filter(mount -> mount.isUp() || left.contains(run.resolve(mount.ident())))
                .map(mount -> {
                    String mountPoint = dead.get(mount.ident());
                    return mountPoint == null
                            ? mount
                            : MountFacts.dead(mount.ident(), mountPoint, DeadMounts.whyGivenUp(run, mount.ident()));
                })
                .toList();
    }
}
