package org.scoutfs.app.status;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.DeviceErrors;
import org.scoutfs.common.mounts.MountFacts;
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

    /** As control files have it. */
    String id() {
        return "%016x".formatted(fsid);
    }

    /** Says who leads, as the metadata device has it. */
    String leadership() {
        if (config.hasOnlyIpv6()) {
            return QuorumConfig.ONLY_IPV6;
        }
        if (leader == null) {
            return "no leader";
        }
        MissingLeader missing = MissingLeader.of(slots, config);
        return missing.state() == MissingLeader.State.FENCES
                ? missing.reason()
                : "slot " + leader.slot() + " at " + leader.address() + " leads in term "
                        + Long.toUnsignedString(leader.term());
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

    /**
     * Returns the state as the daemons of these mounts of one volume have read it; null if none could. A command that
     * read a hanging device itself could not end.
     */
    static @Nullable VolumeState of(List<MountFacts> mounts) {
        for (MountFacts mount : mounts) {
            try {
                if (mount.files().has(Roster.FILE)) {
                    return of(Roster.parse(mount.get(Roster.FILE)));
                }
            } catch (FsException e) {
                // Another daemon may have a sound roster.
            }
        }
        return null;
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
