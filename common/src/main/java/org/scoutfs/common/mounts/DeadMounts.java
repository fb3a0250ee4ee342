package org.scoutfs.common.mounts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.scoutfs.common.system.TimedCalls;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.mount.MountedDevice;
import org.scoutfs.libc.NameText;

/** Mounts of this host whose daemons have died: their runtime directories tell nothing, but mount tables do. */
public final class DeadMounts {
    private static final System.Logger LOG = System.getLogger(DeadMounts.class.getName());
    private static final long UMOUNT_SECONDS = 10;
    private static final long ANSWER_MS = 1_000;

    private DeadMounts() {}

    /** As {@link #clean(Path, Consumer)}, without a word. */
    public static Map<String, String> clean(Path run) {
        return clean(run, directory -> {});
    }

    /**
     * Where their volumes are still mounted, by the name of the runtime directory. What is left of one that was
     * unmounted since goes away, as far as this user may do that. Never fails, and waits for no daemon that hangs
     * longer than some seconds.
     *
     * @param run where runtime directories are
     * @param removing is told which directory goes
     * @return the directories; an empty one if the {@link ControlSource} does not name it
     */
    public static Map<String, String> clean(Path run, Consumer<Path> removing) {
        Map<String, String> found = new TreeMap<>();
        try {
            MountTable table = MountTable.read();
            Map<String, ControlSource> sources = new HashMap<>();
            Map<String, Callable<Boolean>> questions = new HashMap<>();
            for (MountTable.Entry entry : table.entries()) {
                Path directory = entry.directory();
                ControlSource source = ControlSource.parse(entry.source());
                if (source != null && run.equals(directory.getParent())) {
                    String ident = String.valueOf(directory.getFileName());
                    sources.put(ident, source);
                    questions.put(ident, () -> MountedDevice.isDead(directory));
                }
            }
            Map<String, Boolean> dead = new TimedCalls<Boolean>().ask(questions, ANSWER_MS);
            sources.forEach((ident, source) -> {
                if (!dead.getOrDefault(ident, false) || isRestarting(source, sources.values())) {
                    return;
                }
                if (isStillMounted(table, source, MountedDevice::isDead)) {
                    found.put(ident, source.mountPoint());
                } else {
                    remove(run.resolve(ident), removing);
                    remove(MountFacts.RUN_DEBUG.resolve(ident), removing);
                    forgetGivenUp(ident);
                }
            });
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "dead mounts cannot be looked for: {0}", Reason.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return found;
    }

    /** Whether another daemon is at work in the place of a dead one, and has no directory of its own yet. */
    private static boolean isRestarting(ControlSource dead, Collection<ControlSource> all) {
        if (dead.mountPoint().isEmpty()
                || all.stream()
                        .anyMatch(other ->
                                !other.equals(dead) && other.mountPoint().equals(dead.mountPoint()))) {
            return false;
        }
        ProcessHandle daemon = LocalMounts.daemonOf(NameText.path(dead.mountPoint()));
        return daemon != null && !daemon.equals(ProcessHandle.current());
    }

    /** Takes away what a predecessor of the caller's own mount has left on its runtime directory. */
    public static void removeOfPredecessor(Path directory) throws IOException {
        if (MountTable.read().at(directory) != null) {
            MountedDevice.detach(directory);
        }
    }

    /** A file beside the runtime directories. */
    private static Path givenUpFile(Path run, String ident) {
        return run.resolve("given-up." + ident);
    }

    /** Tells {@code scoutfs status} why a mount gets no further daemon, as far as this user may. */
    public static void reportGivenUp(String ident, String reason) {
        try {
            if (MountTable.read().at(MountFacts.RUN.resolve(ident)) != null) {
                Files.write(givenUpFile(MountFacts.RUN, ident), NameText.encode(reason));
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "only the log tells why the mount is given up: {0}", Reason.of(e));
        }
    }

    /** What {@link #reportGivenUp} has said; empty if nothing. */
    static String whyGivenUp(Path run, String ident) {
        try {
            return NameText.decode(Files.readAllBytes(givenUpFile(run, ident)));
        } catch (IOException e) {
            return "";
        }
    }

    private static void forgetGivenUp(String ident) {
        try {
            Files.deleteIfExists(givenUpFile(MountFacts.RUN, ident));
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "a file of {0} is left behind: {1}", ident, Reason.of(e));
        }
    }

    /**
     * Whether the volume of a dead daemon is still in its place, and no later mount; one whose place is not named may
     * be anywhere.
     *
     * @param isDead asks what is mounted on a directory
     */
    static boolean isStillMounted(MountTable table, ControlSource source, Predicate<Path> isDead) {
        return table.entries().stream()
                .anyMatch(entry -> LocalMounts.isOurs(entry)
                        && (source.mountPoint().isEmpty() || entry.mountPoint().equals(source.mountPoint()))
                        && isDead.test(entry.directory()));
    }

    private static void remove(Path directory, Consumer<Path> removing) {
        if (Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        removing.accept(directory);
        try {
            Process umount = new ProcessBuilder("umount", "-i", "-l", NameText.of(directory))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (umount.waitFor(UMOUNT_SECONDS, TimeUnit.SECONDS) && umount.exitValue() == 0) {
                Files.deleteIfExists(directory);
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "{0} is left behind: {1}", directory, Reason.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
