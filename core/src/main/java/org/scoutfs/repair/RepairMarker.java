package org.scoutfs.repair;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.scoutfs.format.VolumeLayout.ROOT_INO;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.scoutfs.check.CheckReport;
import org.scoutfs.check.Damage;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.RepairMark;
import org.scoutfs.format.XattrHeader;
import org.scoutfs.host.Host;

/** Sets the {@link RepairMark}, as an ordinary attribute (spec/format/xattrs.md#parts-of-an-attribute). One thread. */
final class RepairMarker {
    private static final byte[] NAME = RepairMark.NAME.getBytes(US_ASCII);
    private static final long HASH = Hashes.xattrNameHash(NAME);
    private static final int NAME_END = XattrHeader.SIZE + NAME.length;
    private static final int LAST_PART = 255;

    private final Host host;
    private final BlockDevice meta;
    private boolean done;
    private String failure = "";

    RepairMarker(Host host, BlockDevice meta) {
        this.host = host;
        this.meta = meta;
    }

    /** Whether the repair of this damage can change what a reader of files or of the change index sees. */
    static boolean isNeededFor(Damage damage) {
        return switch (damage) {
            case Damage.FreeCount _,
                    Damage.FreeBlock _,
                    Damage.FreeSpace _,
                    Damage.FreeData _,
                    Damage.LostBlocks _,
                    Damage.InodeCount _,
                    Damage.NextIno _,
                    Damage.Total _ -> false;
            default -> true;
        };
    }

    /** Whether an earlier mark may be among the damage: a second attribute of its name would block its repair. */
    static boolean mustWait(CheckReport report) {
        return report.mendable().stream()
                .flatMap(List::stream)
                .anyMatch(damage -> damage instanceof Damage.XattrHash(Key key) && key.first() == ROOT_INO);
    }

    /** Gives the mark a new value, once, in a transaction of its own. Returns whether this call has changed it. */
    boolean set() {
        if (done) {
            return false;
        }
        try (RepairTransaction volume = RepairTransaction.begin(meta, host)) {
            if (volume.isMerging()) {
                throw new FsException(Errno.EBUSY, "log trees are being merged");
            }
            if (!volume.hasRoom()) {
                throw new FsException(Errno.ENOSPC, "too few metadata blocks are free");
            }
            put(volume.items(), "%016x".formatted(host.random().nextLong()).getBytes(US_ASCII));
            volume.commit();
            done = true;
            failure = "";
        } catch (FsException e) {
            failure = String.valueOf(e.getMessage());
        }
        return done;
    }

    /** Why the last {@link #set} failed; else empty. */
    String failure() {
        return failure;
    }

    private static void put(ForestItems items, byte[] value) throws FsException {
        long id = id(items);
        for (Key part : items.keys(Keys.xattr(ROOT_INO, HASH, id, 1), Keys.xattr(ROOT_INO, HASH, id, LAST_PART))) {
            items.remove(part);
        }
        byte[] item = new byte[NAME_END + value.length];
        new XattrHeader(value.length, NAME.length).write(MemorySegment.ofArray(item), 0);
        System.arraycopy(NAME, 0, item, XattrHeader.SIZE, NAME.length);
        System.arraycopy(value, 0, item, NAME_END, value.length);
        items.put(Keys.xattr(ROOT_INO, HASH, id, 0), item);
    }

    /** That of an earlier mark, else a new one. */
    private static long id(ForestItems items) throws FsException {
        byte[] inode = items.value(Keys.inode(ROOT_INO));
        if (inode == null || !InodeItem.isSize(inode.length)) {
            throw new FsException(Errno.EIO, "the inode of the root directory is missing or damaged");
        }
        Set<Long> used = new HashSet<>();
        for (Key key : items.keys(Keys.xattr(ROOT_INO, 0, 0, 0), Keys.xattr(ROOT_INO, -1, -1, LAST_PART))) {
            byte[] item = items.value(key);
            if (key.second() == HASH && key.fourth() == 0 && item != null && isMark(item)) {
                return key.third();
            }
            used.add(key.third());
        }
        InodeItem root = InodeItem.read(MemorySegment.ofArray(inode), 0, inode.length);
        long id = root.nextXattrId();
        while (used.contains(id)) { // next_xattr_id may be damaged, too
            id++;
        }
        root.setNextXattrId(id + 1);
        InodeChanges.write(items, ROOT_INO, root, 0);
        return id;
    }

    private static boolean isMark(byte[] item) {
        return item.length >= NAME_END
                && XattrHeader.read(MemorySegment.ofArray(item), 0).nameLen() == NAME.length
                && Arrays.equals(item, XattrHeader.SIZE, NAME_END, NAME, 0, NAME.length);
    }
}
