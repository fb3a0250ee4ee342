package org.scoutfs.block;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SecretBlock;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.VolumeSecret;

/** What the two blocks for a volume's secret held when they were read. The first valid one counts. */
public final class SecretCopies {
    private final String deviceName;

    /** What is wrong with a copy, by block number. */
    private final Map<Long, String> faults = new LinkedHashMap<>();

    private @Nullable VolumeSecret secret;

    private SecretCopies(String deviceName) {
        this.deviceName = deviceName;
    }

    /** A block that cannot be read counts as a damaged copy. */
    public static SecretCopies read(BlockDevice meta, long fsid) {
        SecretCopies copies = new SecretCopies(meta.name());
        MemorySegment block = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        for (long blkno : SecretBlock.BLKNOS) {
            try {
                meta.read(VolumeLayout.smallOffset(blkno), block);
                copies.add(blkno, SecretBlock.read(block, fsid, blkno));
            } catch (IOException e) {
                copies.faults.put(blkno, "cannot be read (" + e.getMessage() + ")");
            }
        }
        return copies;
    }

    private void add(long blkno, @Nullable VolumeSecret found) {
        if (found == null) {
            faults.put(blkno, "is damaged");
        } else if (secret == null) {
            secret = found;
        } else if (!secret.equals(found)) {
            faults.put(blkno, "differs from the first");
        }
    }

    /** Null if no copy is valid. */
    public @Nullable VolumeSecret secret() {
        return secret;
    }

    /** @throws FsException EIO if no copy is valid */
    public VolumeSecret require() throws FsException {
        if (secret == null) {
            throw new FsException(Errno.EIO, problem());
        }
        return secret;
    }

    /** Whether both copies are valid and equal. */
    public boolean areSound() {
        return faults.isEmpty();
    }

    /** What is wrong and what to do, unless they {@link #areSound}. */
    public String problem() {
        List<String> parts = new ArrayList<>();
        faults.forEach((blkno, fault) -> parts.add("the copy in block " + blkno + " " + fault));
        String found = String.join(", ", parts);
        return secret == null
                ? "the secret of the secure volume on '" + deviceName + "' is lost: " + found
                        + "; unmount it everywhere and make another with 'scoutfs secure new-secret'"
                : "the secret of the secure volume on '" + deviceName + "' has only one copy left: " + found
                        + "; 'scoutfs secure on' writes it again while the volume is unmounted";
    }

    /** The blocks, faulty ones first: a write that is torn then never hits the only valid copy. */
    List<Long> inOrderOfWriting() {
        List<Long> order = new ArrayList<>(faults.keySet());
        SecretBlock.BLKNOS.stream().filter(blkno -> !faults.containsKey(blkno)).forEach(order::add);
        return order;
    }
}
