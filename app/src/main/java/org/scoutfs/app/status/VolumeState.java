package org.scoutfs.app.status;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.DeviceErrors;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.DeviceException;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.MountedClient;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.fuse.mount.MountedDevice;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.quorum.EarlierLeaders;
import org.scoutfs.quorum.LeaderFinder;
import org.scoutfs.quorum.MissingLeader;

/**
 * What a metadata device says of its mounts. Others may write while it is read, so parts may be a moment apart.
 *
 * @param slots quorum blocks of the slots that are configured, by number
 * @param clients all mounts that have not left, by rid
 * @param leader where a server may be running; null if nobody was elected since the last one stopped
 */
public record VolumeState(
        long fsid,
        QuorumConfig config,
        Map<Integer, QuorumBlock> slots,
        Map<Long, MountedClient> clients,
        LeaderFinder.@Nullable Leader leader,
        boolean secure) {
    private static final long TIMEOUT_MS = 2_000;

    /** All mounts of this host. */
    static List<MountFacts> mounts() throws FsException {
        try {
            return MountReader.withRosters(MountFacts.RUN, TIMEOUT_MS).read();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FsException(Errno.EINTR, "interrupted while the mounts were asked", e);
        }
    }

    /** Shows one volume. */
    interface Visitor {
        void visit(VolumeState volume) throws FsException;
    }

    /**
     * Visits the volume of one metadata device, or all volumes that are mounted on this host.
     *
     * @throws FsException ENOENT if there is none; after all others were visited, why some cannot be read
     */
    static void forEach(@Nullable Path meta, List<MountFacts> mounts, Visitor visitor) throws FsException {
        Map<String, Path> devices = new LinkedHashMap<>();
        if (meta != null) {
            devices.put("", meta);
        } else {
            mounts.stream()
                    .filter(MountFacts::isUp)
                    .forEach(mount -> devices.putIfAbsent(mount.fsid(), NameText.path(mount.metaDevice())));
        }
        if (devices.isEmpty()) {
            throw new FsException(
                    Errno.ENOENT,
                    "no volume is mounted on this host" + (mounts.isEmpty() ? "" : " by a daemon that answers")
                            + "; give the metadata device of the one to look at");
        }
        List<FsException> failures = new ArrayList<>();
        for (Map.Entry<String, Path> device : devices.entrySet()) {
            VolumeState volume;
            try {
                List<MountFacts> users = mounts.stream()
                        .filter(mount -> mount.isUp() && uses(mount, device.getKey(), device.getValue()))
                        .toList();
                volume = users.isEmpty() ? read(device.getValue()) : of(users);
            } catch (FsException e) {
                failures.add(e);
                continue;
            }
            visitor.visit(volume);
        }
        if (failures.size() == 1) {
            throw failures.getFirst();
        }
        if (!failures.isEmpty()) {
            throw Failures.ofLines(
                    failures.getFirst().errno(),
                    failures.stream().map(Failures::line).toList(),
                    null);
        }
    }

    /** @param fsid empty if only the device is known */
    private static boolean uses(MountFacts mount, String fsid, Path device) {
        return fsid.isEmpty()
                ? MountedDevice.isSame(NameText.path(mount.metaDevice()), device)
                : mount.fsid().equals(fsid);
    }

    /** Those of these mounts that answer and have this volume. */
    List<MountFacts> local(List<MountFacts> mounts) {
        return mounts.stream()
                .filter(mount -> mount.isUp() && mount.fsid().equals(id()))
                .toList();
    }

    /** As control files have it. */
    String id() {
        return "%016x".formatted(fsid);
    }

    /** {@code volume FSID: who leads}. */
    String heading() {
        if (config.hasOnlyIpv6()) {
            return "volume " + id() + ": " + QuorumConfig.ONLY_IPV6 + "\n";
        }
        MissingLeader missing = MissingLeader.of(slots, config);
        String leads = leader == null
                ? "no leader"
                : missing.state() == MissingLeader.State.FENCES
                        ? missing.reason()
                        : "slot " + leader.slot() + " at " + leader.address() + " leads in term "
                                + Long.toUnsignedString(leader.term());
        return "volume " + id() + ": " + leads + "\n";
    }

    public static VolumeState read(Path meta) throws FsException {
        try (Host host = Host.system();
                BlockDevice device = FileDevice.open(meta, Access.READ_ONLY, Sharing.SHARED)) {
            if (device.sizeBytes() < VolumeLayout.SUPER_OFFSET + VolumeLayout.SMALL_BLOCK_SIZE) {
                throw new FsException(
                        Errno.EINVAL,
                        "'" + NameText.of(meta) + "' has only " + device.sizeBytes()
                                + " bytes: no scoutfs volume; give the metadata device of one");
            }
            return of(Roster.read(device, NameText.of(meta), host));
        } catch (DeviceException e) {
            throw new FsException(
                    e.errno(), "cannot read '" + NameText.of(meta) + "': " + e.getMessage(), DeviceErrors.advice(e));
        } catch (java.io.IOException e) {
            throw new FsException(Errno.EIO, "cannot read '" + NameText.of(meta) + "': " + e.getMessage(), e);
        }
    }

    private static VolumeState of(Roster roster) {
        return new VolumeState(
                roster.fsid(), roster.config(), roster.slots(), roster.clients(), roster.leader(), roster.secure());
    }

    /** Returns the state as the daemons of these mounts of one volume have read it. */
    static VolumeState of(List<MountFacts> mounts) throws FsException {
        for (MountFacts mount : mounts) {
            if (mount.files().has(Roster.FILE)) {
                return of(Roster.parse(mount.get(Roster.FILE)));
            }
        }
        throw new FsException(
                Errno.EIO,
                "cannot read '" + mounts.getFirst().metaDevice()
                        + "': it hangs, fails or is damaged; 'scoutfs status' says more");
    }

    /** The slot that a mount uses; -1 if it has none. */
    public int slotOf(long rid) {
        for (Map.Entry<Integer, QuorumBlock> entry : slots.entrySet()) {
            if (entry.getValue().isInUse()
                    && entry.getValue().event(QuorumBlockEvent.BEGIN).rid() == rid) {
                return entry.getKey();
            }
        }
        return -1;
    }

    /** Mounts that led, have not stopped, and keep the member from leading that was elected after them. */
    public Set<Long> unfenced() {
        return MissingLeader.unfenced(slots, config).stream()
                .map(EarlierLeaders.Leader::rid)
                .collect(Collectors.toSet());
    }

    public boolean leads(long rid) {
        return leader != null && slotOf(rid) == leader.slot();
    }
}
