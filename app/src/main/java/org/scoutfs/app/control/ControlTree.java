package org.scoutfs.app.control;

import static org.scoutfs.app.control.ControlNode.file;
import static org.scoutfs.app.control.ControlNode.line;
import static org.scoutfs.app.control.ControlNode.writable;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.scoutfs.common.command.BuildVersion;
import org.scoutfs.common.log.RecentLines;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.counter.ReferenceCounters;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.NumberText;
import org.scoutfs.format.VolumeOptions;
import org.scoutfs.host.Host;
import org.scoutfs.host.MountIdent;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOption;
import org.scoutfs.quorum.QuorumStatus;

/**
 * The files of one mount: names, modes, contents and errors of spec/interfaces/control-files.md#files-of-a-mount, and
 * those that only this implementation has.
 */
final class ControlTree {
    private static final System.Logger LOG = System.getLogger(ControlTree.class.getName());
    private static final int VOLUME_OPTION_BYTES_MAX = 31;

    private final Mount mount;
    private final Host host;
    private final Surroundings around;

    /** Of the daemon, which an upgrade leaves as it is. Looked up before one can replace the files that say it. */
    private final String version = BuildVersion.text();

    /** What the daemon knows of the mount that the mount itself does not. */
    record Surroundings(
            String mountPoint,
            Supplier<String> state,
            String metadevPath,
            FenceDirectory fences,
            Map<String, ControlNode> activity) {}

    private ControlTree(Mount mount, Host host, Surroundings around) {
        this.mount = mount;
        this.host = host;
        this.around = around;
    }

    static ControlNode.Directory of(Mount mount, Host host, Surroundings around) {
        return new ControlTree(mount, host, around).root();
    }

    private ControlNode.Directory root() {
        Map<String, ControlNode> files = new LinkedHashMap<>();
        files.put("data_device_maj_min", line(() -> deviceNumber(mount.dataDevice())));
        files.put("format_version", line(mount::formatVersion));
        files.put("fsid", line(() -> "%016x".formatted(mount.fsid())));
        files.put("rid", line(() -> "%016x".formatted(mount.rid())));
        files.put("counters", counters());
        files.put("mount_options", mountOptions());
        files.put("volume_options", volumeOptions());
        files.put("srch", srch());
        if (mount.options().isQuorumMember()) {
            files.put("quorum", quorum());
            files.put("fence", around.fences.node());
        }
        files.put("mountpoint", line(around::mountPoint));
        files.put("pid", line(() -> ProcessHandle.current().pid()));
        files.put("version", line(() -> version));
        files.put("state", line(around.state::get));
        files.put("waits_for", line(this::waitsFor));
        files.put("missing_leader", line(mount::missingLeader));
        files.put("mounted_secs", line(() -> seconds(mount.activity().mountedNanos())));
        files.put("last_commit_secs", line(() -> seconds(mount.activity().commitNanos())));
        files.put("locks_held", line(() -> mount.activity().heldLocks()));
        files.put("server", line(() -> Objects.toString(mount.activity().server(), "")));
        files.putAll(FigureFiles.of(mount, host));
        files.put(Roster.FILE, file(TimedRead.ofDevice(host, this::roster)::get));
        files.putAll(around.activity);
        files.put("log", file(RecentLines::text));
        files.put("options", line(() -> mount.options().shown(around.metadevPath)));
        return ControlNode.directory(files);
    }

    private String roster() throws FsException {
        return Roster.read(mount.metaDevice(), around.metadevPath, host).text();
    }

    private String waitsFor() {
        return around.state.get().equals("mounting") ? mount.openWaitsFor() : mount.closeWaitsFor();
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.3f", nanos / 1e9);
    }

    private static String deviceNumber(BlockDevice device) {
        return device instanceof FileDevice file
                ? file.deviceNumber().major() + ":" + file.deviceNumber().minor()
                : "0:0";
    }

    /** The reference's, and those that this implementation counts besides. */
    private ControlNode counters() {
        Map<String, ControlNode> known = new ConcurrentHashMap<>();
        return new ControlNode.Directory(() -> {
            SortedMap<String, ControlNode> now = new TreeMap<>();
            ReferenceCounters.ALL.forEach(name -> now.put(name, counter(known, name)));
            mount.counters().snapshot().keySet().forEach(name -> now.put(name, counter(known, name)));
            return now;
        });
    }

    private ControlNode counter(Map<String, ControlNode> known, String name) {
        return known.computeIfAbsent(
                name,
                made -> ControlNode.shownWritable(
                        () -> mount.counters().get(made).get() + "\n"));
    }

    private ControlNode mountOptions() {
        Map<String, ControlNode> files = new TreeMap<>();
        for (MountOption option : MountOption.values()) {
            if (option.writable()) {
                files.put(
                        option.optionName(),
                        writable(
                                () -> mount.options().get(option),
                                text -> logged(() -> mount.setOption(option, withoutNewline(text)))));
            }
        }
        files.put("metadev_path", file(around::metadevPath));
        files.put(
                "networks",
                writable(
                        () -> mount.options().networks(),
                        text -> logged(() -> mount.setNetworks(withoutNewline(text)))));
        files.put("quorum_slot_nr", line(() -> mount.options().get(MountOption.QUORUM_SLOT_NR)));
        return ControlNode.directory(files);
    }

    /** A change by an administrator. */
    private interface Change {
        void make() throws FsException;
    }

    /** One line says why it is refused. */
    private void logged(Change change) throws FsException {
        try {
            change.make();
        } catch (FsException e) {
            MountIdent.run(mount.ident(), () -> LOG.log(System.Logger.Level.ERROR, "{0}", e.getMessage()));
            throw e;
        }
    }

    private static String withoutNewline(String text) {
        return text.endsWith("\n") ? text.substring(0, text.length() - 1) : text;
    }

    private static OptionalLong number(String text) {
        return NumberText.parseTyped(withoutNewline(text));
    }

    private ControlNode volumeOptions() {
        ControlNode zoneBlocks = writable(
                () -> {
                    VolumeOptions options = mount.client().getVolumeOptions();
                    return options.isSet(VolumeOptions.DATA_ALLOC_ZONE_BLOCKS)
                            ? Long.toUnsignedString(options.dataAllocZoneBlocks())
                            : "";
                },
                this::setZoneBlocks);
        return ControlNode.directory(Map.of("data_alloc_zone_blocks", zoneBlocks));
    }

    private void setZoneBlocks(String text) throws FsException {
        if (text.startsWith("\n") || text.startsWith("\r")) {
            mount.client().clearVolumeOptions(VolumeOptions.NONE.with(VolumeOptions.DATA_ALLOC_ZONE_BLOCKS, 0));
            return;
        }
        if (text.length() > VOLUME_OPTION_BYTES_MAX) {
            throw new FsException(Errno.ERANGE);
        }
        long blocks = number(text).orElseThrow(() -> new FsException(Errno.EINVAL));
        mount.client().setVolumeOptions(VolumeOptions.NONE.with(VolumeOptions.DATA_ALLOC_ZONE_BLOCKS, blocks));
    }

    private ControlNode srch() {
        ControlNode delay = writable(mount::srchCompactDelayMs, text -> {
            long value = number(text).orElse(-1);
            // what does not fit an int is out of range as well
            logged(() -> mount.setSrchCompactDelayMs(value == (int) value ? (int) value : -1));
        });
        return ControlNode.directory(Map.of("compact_delay_ms", delay));
    }

    private ControlNode quorum() {
        Map<String, ControlNode> files = new LinkedHashMap<>();
        files.put("is_leader", file(() -> {
            QuorumStatus status = mount.quorumStatus();
            return status == null ? "0" : status.isLeaderText();
        }));
        files.put("status", file(() -> {
            QuorumStatus status = mount.quorumStatus();
            return status == null ? "" : status.text(host.clock().nanoTime());
        }));
        files.put("failure", line(() -> {
            FsException failure = mount.quorumFailure();
            return failure == null ? "" : String.valueOf(failure.getMessage());
        }));
        return ControlNode.directory(files);
    }
}
