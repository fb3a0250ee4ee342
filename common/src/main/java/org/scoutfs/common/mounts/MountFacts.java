package org.scoutfs.common.mounts;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.alloc.AllocLevels;

/**
 * One mount, as the files in its runtime directory show it.
 *
 * @param ident name of its directory
 * @param files those that were read; none if the daemon does not answer
 * @param figures counters and present values by name, see {@code docs/running.md#files-of-a-mount}
 * @param volume the same for its volume; none if the metadata device does not answer
 */
public record MountFacts(String ident, MountFiles files, Map<String, Long> figures, Map<String, Long> volume) {
    /** Where mounts have their directories. */
    public static final Path RUN = Path.of("/run/scoutfs");
    /** Where root finds more of them. */
    public static final Path RUN_DEBUG = Path.of("/run/scoutfs-debug");

    /** Among the files if one that the daemon reads from the metadata device has failed or timed out. */
    static final String UNREADABLE = "unreadable";

    /** The only file of a daemon that has not answered in time. */
    static final String SILENT = "silent";

    private static final String DEAD = "dead";
    private static final String GIVEN_UP = "given_up";

    /** Of a mount whose daemon has died, and so says nothing itself. */
    static MountFacts dead(String ident, String mountPoint, String whyGivenUp) {
        MountFiles files = new MountFiles(Map.of("state", DEAD, "mountpoint", mountPoint, GIVEN_UP, whyGivenUp));
        return new MountFacts(ident, files, Map.of(), Map.of());
    }

    /** The state of all mounts of this host, without figures; see {@link MountReader}. */
    public static List<MountFacts> all(Path run) throws InterruptedException {
        return MountReader.ofStates(run).read();
    }

    /** Whether its daemon answers. */
    public boolean isUp() {
        return files.has("rid");
    }

    /** Whether its daemon lives and has not answered in time, and its name fits this volume. */
    public boolean isSilentMountOf(long fsid) {
        return files.has(SILENT) && ident.startsWith("f.%06x.".formatted(fsid >>> 40));
    }

    /** Whether its daemon answers, but could not read the metadata device just now. Then no command should try. */
    public boolean isUnreadable() {
        return isUp() && files.has(UNREADABLE);
    }

    /** Whether its daemon has died, and its volume is still mounted. */
    public boolean isDead() {
        return get("state").equals(DEAD);
    }

    /** Of a dead one: why it has got no further daemon; empty if that was not tried. */
    public String whyGivenUp() {
        return get(GIVEN_UP);
    }

    /** A file's contents; empty if there is none. */
    public String get(String file) {
        return files.get(file);
    }

    /** 16 hexadecimal digits, as {@link #rid}. */
    public String fsid() {
        return get("fsid");
    }

    public String rid() {
        return get("rid");
    }

    public String mountPoint() {
        return get("mountpoint");
    }

    public String metaDevice() {
        return get("mount_options/metadev_path");
    }

    /** Whether this mount serves its cluster. */
    public boolean isLeader() {
        return get("quorum/is_leader").equals("1");
    }

    /** A word of a line of {@code quorum/status}; null if there is none. */
    public @Nullable String quorum(String key, int word) {
        String[] words = files.lines("quorum/status").getOrDefault(key, "").split(" +");
        return words.length < word || words[word - 1].isEmpty() ? null : words[word - 1];
    }

    /** Whether it has the volume for itself. */
    public boolean isExclusive() {
        return List.of(get("options").split(",")).contains("exclusive");
    }

    /** Whether its volume is secure; false if the roster was not read. */
    public boolean isSecure() {
        return get(Roster.FILE).lines().anyMatch(Roster.SECURE::equals);
    }

    /** 0 if there is none of this name. */
    public long figure(String name) {
        return figures.getOrDefault(name, 0L);
    }

    /** All requests of the kernel since the daemon has begun. */
    public long requests() {
        return figures.entrySet().stream()
                .filter(figure -> figure.getKey().startsWith("fuse_op_"))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /**
     * Whether writes fail for want of data blocks, and do not wait. A mount that writes no more does not see what
     * others free since: the volume does. What a mount has is used up before the volume has none.
     */
    public boolean isDataFull() {
        return figure("data_full") != 0
                && figure("space_waiting") == 0
                && volume.getOrDefault("spare_data_blocks", 0L) < AllocLevels.DATA_REFILL;
    }
}
