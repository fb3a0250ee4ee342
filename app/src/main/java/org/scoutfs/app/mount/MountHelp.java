package org.scoutfs.app.mount;

import java.util.ArrayList;
import java.util.List;
import org.scoutfs.mount.MountOption;
import org.scoutfs.mount.MountOptions;

/**
 * The mount options as people read them. Defaults and ranges are those of {@link MountOption} and {@link MountOptions}.
 * What is written here is seen in the help of {@code scoutfs mount}, in the manual page scoutfs(5) and in pages of the
 * manual; {@code GeneratedPagesTest} renews the last two.
 */
public final class MountHelp {
    /**
     * One option.
     *
     * @param name without a value: {@code acl}
     * @param values as in {@code name=values}; empty if it takes none
     * @param defaultText empty if there is none: the option is off, or must be given
     * @param meaning one sentence that fits on a line of the help
     * @param changeable while mounted, through the control files
     */
    public record Entry(String name, String values, String defaultText, String meaning, boolean changeable) {
        /** As it is written after {@code -o}. */
        public String usage() {
            return values.isEmpty() ? name : name + "=" + values;
        }
    }

    private MountHelp() {}

    /** All options, those that most mounts need first. */
    public static List<Entry> entries() {
        MountOptions defaults = MountOptions.defaults();
        List<Entry> all = new ArrayList<>();
        all.add(new Entry("metadev_path", "PATH", "", "The metadata device. Must be given.", false));
        all.add(number(MountOption.QUORUM_SLOT_NR));
        all.add(new Entry("acl", "", defaults.acl() ? "on" : "off", "Check POSIX access control lists.", false));
        all.add(new Entry("noacl", "", "", "Do not check them, and do not let them be read or set.", false));
        all.add(new Entry("exclusive", "", "", "Let no other mount use the volume while this one lives.", false));
        all.add(new Entry(
                "file_locks",
                "cluster|local",
                "cluster",
                "Whether flock and fcntl locks hold across hosts, or on this one only.",
                false));
        all.add(new Entry("only_root", "", "", "Let only root use this mount.", false));
        all.add(new Entry("norestart", "", "", "Start no new daemon if the daemon dies.", false));
        all.add(new Entry(
                "restart_with_silent_data_loss",
                "",
                "",
                "Go on after a crash that lost changes. Programs then lose data in silence.",
                false));
        for (MountOption option : MountOption.values()) {
            if (option != MountOption.QUORUM_SLOT_NR) {
                all.add(number(option));
            }
        }
        all.add(new Entry(
                "cache",
                "leased|attributes|none",
                defaults.kernelCache(),
                "What the kernel may keep in memory.",
                false));
        all.add(new Entry(
                "networks",
                "all|10.0.0.0/24:10.8.0.7",
                defaults.networks().toString(),
                "Whose hosts a leader serves, and whose votes count.",
                true));
        all.add(new Entry(
                "transport",
                "auto|device|io_uring",
                defaults.transport(),
                "How requests come from the kernel.",
                false));
        return all;
    }

    private static Entry number(MountOption option) {
        return new Entry(
                option.optionName(), option.rangeText(), option.defaultText(), meaning(option), option.writable());
    }

    private static String meaning(MountOption option) {
        return switch (option) {
            case DATA_PREALLOC_BLOCKS -> "Blocks of 4 KiB that a growing file gets ahead.";
            case DATA_PREALLOC_CONTIG_ONLY -> "1: give blocks ahead only to files written without holes.";
            case DEVICE_TIMEOUT_MS -> "A host whose devices hang or fail so long is fenced.";
            case FENCE_SILENCE_TIMEOUT_MS -> "Silence before a host that holds others up is fenced.";
            case INO_ALLOC_PER_LOCK -> "Inode numbers to use of each 1024 that share a lock.";
            case LOCK_IDLE_COUNT -> "Unused cluster locks to keep.";
            case LOG_MERGE_WAIT_TIMEOUT_MS -> "How long a log merge waits for slow mounts.";
            case MAX_FILE_LOCKS -> "File locks of this mount, and locked files while it leads.";
            case ORPHAN_SCAN_DELAY_MS -> "Pause between searches for removed files.";
            case QUORUM_HEARTBEAT_TIMEOUT_MS -> "Silence of the leader before a new election.";
            case SCRUB_RATE -> "Bytes a second that the leader's scrub reads. 0: no scrub.";
            case SLOW_OPERATION_MS -> "Log operations that take so long, and why. 0: none.";
            case QUORUM_SLOT_NR -> "Take part in elections as this slot. Without it: a client only.";
            case TCP_KEEPALIVE_TIMEOUT_MS -> "Silence before a connection counts as broken.";
            case META_CACHE -> "Memory for metadata blocks.";
            case ITEM_CACHE -> "Memory for items: names, inodes, attributes.";
            case DATA_CACHE -> "Memory for contents of files.";
        };
    }

    /** What follows the operands in the help of the command. */
    static String[] footer() {
        List<String> lines = new ArrayList<>(List.of(
                "",
                "Options after -o, besides those of every file system (ro, noatime, nosuid, ...).",
                "Those with a star can be changed while mounted, see scoutfs(5)."));
        for (Entry entry : entries()) {
            String text = entry.defaultText();
            lines.add("  " + entry.usage() + (entry.changeable() ? " *" : "")
                    + (text.isEmpty() ? "" : "   default " + text));
            lines.add("      " + entry.meaning());
        }
        lines.addAll(List.of(
                "",
                "With block devices umount(8) returns when the mount has left the cluster.",
                "With regular files it returns at once and the daemon goes on for a moment:",
                "'scoutfs umount DIR' waits for its end in both cases.",
                "",
                "Examples:",
                "  scoutfs mount -o metadev_path=/dev/vg/meta,quorum_slot_nr=0 /dev/vg/data /mnt",
                "  scoutfs mount -f -o metadev_path=meta.img,quorum_slot_nr=0 data.img /mnt"));
        return lines.toArray(String[]::new);
    }
}
