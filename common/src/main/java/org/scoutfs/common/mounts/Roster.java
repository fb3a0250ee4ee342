package org.scoutfs.common.mounts;

import java.lang.foreign.MemorySegment;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.AcceptanceBlock;
import org.scoutfs.block.BlockCache;
import org.scoutfs.block.CacheLimits;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.block.QuorumBlockFile;
import org.scoutfs.block.SuperBlockFile;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.StaleException;
import org.scoutfs.format.Keys;
import org.scoutfs.format.MountedClient;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.Host;
import org.scoutfs.quorum.LeaderFinder;

/**
 * The quorum slots and the mounts that a metadata device records. A daemon offers them as a control file, so that
 * commands need not read the device: a process cannot end while one of its threads waits for a device that hangs.
 *
 * @param slots quorum blocks of the slots that are configured, by number
 * @param clients all mounts that have not left, by rid
 * @param leader where a server may be running; null if there is none
 * @param secure whether the volume is
 * @param acceptedOpen whether the volume is open, and an administrator has accepted that
 */
public record Roster(
        long fsid,
        QuorumConfig config,
        Map<Integer, QuorumBlock> slots,
        Map<Long, MountedClient> clients,
        LeaderFinder.@Nullable Leader leader,
        boolean secure,
        boolean acceptedOpen) {
    /** The control file with {@link #text}. */
    public static final String FILE = "roster";

    static final String SECURE = "secure";
    static final String ACCEPTED_OPEN = "accepted_open";

    private static final long CACHE_BYTES = 16L << 20;

    /** Each attempt begins with a newer super block; servers write some per second. */
    private static final int ATTEMPTS = 10;

    /** Of an open volume. */
    public Roster(
            long fsid,
            QuorumConfig config,
            Map<Integer, QuorumBlock> slots,
            Map<Long, MountedClient> clients,
            LeaderFinder.@Nullable Leader leader) {
        this(fsid, config, slots, clients, leader, false, false);
    }

    /**
     * Reads past the caches of any mount, so it also works for one that was forced down. The device stays open.
     *
     * @param name of the device, for messages
     */
    public static Roster read(BlockDevice device, String name, Host host) throws FsException {
        try (MetaDevice metaDevice = new MetaDevice(device, host, 1)) {
            SuperBlockFile superBlocks = new SuperBlockFile(metaDevice);
            for (int attempt = 1; ; attempt++) {
                SuperBlock found = superBlocks.read();
                if (!found.isMetaDevice()) {
                    throw new FsException(Errno.EINVAL, "'" + name + "' is a data device: give the metadata device");
                }
                try (BlockCache blocks = new BlockCache(
                        metaDevice,
                        found.fsid(),
                        found.totalMetaBlocks(),
                        CacheLimits.of(CACHE_BYTES),
                        new Counters(),
                        new Triggers())) {
                    boolean accepted = !found.isSecure() && AcceptanceBlock.isPresent(device, found.fsid());
                    return of(found, new QuorumBlockFile(metaDevice, found.fsid()), blocks, accepted);
                } catch (StaleException e) {
                    if (attempt == ATTEMPTS) {
                        throw e;
                    }
                }
            }
        }
    }

    private static Roster of(SuperBlock found, QuorumBlockFile quorum, BlockCache blocks, boolean acceptedOpen)
            throws FsException {
        Map<Integer, QuorumBlock> slots = new TreeMap<>();
        for (int slot = 0; slot < QuorumConfig.SLOTS; slot++) {
            if (found.quorumConfig().isPresent(slot)) {
                slots.put(slot, quorum.read(slot));
            }
        }
        Map<Long, MountedClient> clients = new TreeMap<>(Long::compareUnsigned);
        new BtreeReader(blocks)
                .forEach(
                        found.mountedClients(),
                        Keys.mountedClient(0),
                        Keys.mountedClient(-1),
                        (key, seq, flags, block, offset, length) -> {
                            clients.put(key.first(), MountedClient.read(block, offset));
                            return true;
                        });
        return new Roster(
                found.fsid(),
                found.quorumConfig(),
                slots,
                clients,
                new LeaderFinder(quorum, found.quorumConfig()).find(),
                found.isSecure(),
                acceptedOpen);
    }

    /**
     * Lines {@code volume FSID CONFIG}, {@code slot NR BLOCK}, {@code mount RID ITEM} and {@code leader NR TERM}, all
     * hexadecimal; the structures have the bytes that they have on the device. A secure volume has a line
     * {@code secure}, and an open one that was accepted has a line {@code accepted_open}.
     */
    public String text() {
        StringBuilder text = new StringBuilder("volume %x %s\n".formatted(fsid, hex(QuorumConfig.SIZE, config::write)));
        slots.forEach((nr, block) -> text.append("slot %x %s\n".formatted(nr, hex(QuorumBlock.SIZE, block::write))));
        clients.forEach((rid, client) ->
                text.append("mount %x %s\n".formatted(rid, hex(MountedClient.SIZE, client::write))));
        if (leader != null) {
            text.append("leader %x %x\n".formatted(leader.slot(), leader.term()));
        }
        if (secure) {
            text.append(SECURE).append('\n');
        }
        if (acceptedOpen) {
            text.append(ACCEPTED_OPEN).append('\n');
        }
        return text.toString();
    }

    /**
     * The reverse of {@link #text}. Skips other lines.
     *
     * @throws FsException EINVAL if it is no such text
     */
    public static Roster parse(String text) throws FsException {
        long fsid = 0;
        QuorumConfig config = QuorumConfig.EMPTY;
        Map<Integer, QuorumBlock> slots = new TreeMap<>();
        Map<Long, MountedClient> clients = new TreeMap<>(Long::compareUnsigned);
        LeaderFinder.Leader leader = null;
        boolean secure = false;
        boolean acceptedOpen = false;
        for (String line : text.split("\n")) {
            String[] words = line.split(" ");
            try {
                switch (words[0]) {
                    case "volume" -> {
                        fsid = number(words[1]);
                        config = QuorumConfig.read(bytes(words[2]), 0);
                    }
                    case "slot" -> slots.put((int) number(words[1]), QuorumBlock.read(bytes(words[2]), 0));
                    case "mount" -> clients.put(number(words[1]), MountedClient.read(bytes(words[2]), 0));
                    case "leader" -> {
                        int slot = (int) number(words[1]);
                        leader = new LeaderFinder.Leader(slot, number(words[2]), config.slot(slot));
                    }
                    case SECURE -> secure = true;
                    case ACCEPTED_OPEN -> acceptedOpen = true;
                    default -> {}
                }
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw new FsException(Errno.EINVAL, "the control file " + FILE + " has a malformed line: " + line, e);
            }
        }
        return new Roster(fsid, config, slots, clients, leader, secure, acceptedOpen);
    }

    private static String hex(int sizeBytes, ObjLongConsumer<MemorySegment> write) {
        byte[] bytes = new byte[sizeBytes];
        write.accept(MemorySegment.ofArray(bytes), 0);
        return HexFormat.of().formatHex(bytes);
    }

    private static MemorySegment bytes(String hex) {
        return MemorySegment.ofArray(HexFormat.of().parseHex(hex));
    }

    private static long number(String hex) {
        return Long.parseUnsignedLong(hex, 16);
    }
}
