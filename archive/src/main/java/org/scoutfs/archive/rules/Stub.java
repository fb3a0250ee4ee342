package org.scoutfs.archive.rules;

import org.scoutfs.archive.volume.VolumeFile;

/**
 * The part of a released file that stays online: a number of bytes at its beginning and at its end, rounded up to whole
 * blocks.
 */
public record Stub(long startBytes, long endBytes) {
    public static final Stub NONE = new Stub(0, 0);

    /** Returns the range that is released of a file with this size; empty if the stub covers the whole file. */
    public VolumeFile.Range released(long size) {
        long from = VolumeFile.wholeBlocks(startBytes);
        long to = endBytes == 0 ? VolumeFile.wholeBlocks(size) : size - endBytes & -VolumeFile.BLOCK;
        return new VolumeFile.Range(from, Math.max(from, to));
    }

    /** Returns the minimum number of blocks that releasing a file frees. */
    public long freedBlocks(VolumeFile.State file) {
        VolumeFile.Range released = released(file.size());
        long kept = VolumeFile.wholeBlocks(file.size()) - (released.to() - released.from());
        return Math.max(0, file.online() - kept / VolumeFile.BLOCK);
    }
}
