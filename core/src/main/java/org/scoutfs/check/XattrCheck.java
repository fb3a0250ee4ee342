package org.scoutfs.check;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.IndxName;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Key;
import org.scoutfs.format.Le;
import org.scoutfs.format.NumberText;
import org.scoutfs.format.SrchEntry;
import org.scoutfs.format.TotlName;
import org.scoutfs.format.XattrHeader;
import org.scoutfs.format.XattrTags;

/** Attributes put together from their parts, fed in key order, and what their tags say must exist elsewhere. */
final class XattrCheck {
    private final CheckReport report;
    private final long formatVersion;
    private final CrossReferences references;

    /** Of the inode that is being fed. */
    private final Set<ByteBuffer> names = new HashSet<>();

    private long greatestId;
    private boolean any;

    /** Its first attribute, if that lacks its first parts. */
    private @Nullable Key partlyDeleted;

    /** The attribute that is being fed: its first item, its last one, and the bytes of all. */
    private @Nullable Key first;

    private long lastPart;
    private int lastBytes;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    XattrCheck(CheckReport report, long formatVersion, CrossReferences references) {
        this.report = report;
        this.formatVersion = formatVersion;
        this.references = references;
    }

    void part(Key key, MemorySegment block, long off, int len) {
        Key start = first;
        boolean continues = start != null
                && start.first() == key.first()
                && start.second() == key.second()
                && start.third() == key.third();
        if (!continues) {
            finish();
            first = key;
        } else if (key.fourth() != lastPart + 1 || lastBytes != XattrHeader.PART_SIZE) {
            report.problem("xattr %s: this part follows part %d of %d bytes", key, lastPart, lastBytes);
        }
        if (len == 0) {
            report.problem("xattr %s: a part without bytes", key);
        }
        lastPart = key.fourth();
        lastBytes = len;
        bytes.writeBytes(Le.bytes(block, off, len));
    }

    /** The attribute that was fed last is complete. */
    void finish() {
        Key key = first;
        if (key == null) {
            return;
        }
        byte[] all = bytes.toByteArray();
        first = null;
        bytes.reset();
        boolean firstOfInode = !any;
        any = true;
        if (Long.compareUnsigned(key.third(), greatestId) > 0) {
            greatestId = key.third();
        }
        if (key.fourth() == 0) {
            attribute(key, all);
        } else if (firstOfInode) {
            partlyDeleted = key;
        } else {
            // A deletion goes in key order, so it has not come this far.
            report.problem("xattr %s: the parts before it are missing", key);
        }
    }

    private void attribute(Key key, byte[] all) {
        if (all.length < XattrHeader.SIZE) {
            report.problem("xattr %s has only %d bytes", key, all.length);
            return;
        }
        XattrHeader header = XattrHeader.read(MemorySegment.ofArray(all), 0);
        if (header.totalBytes() != all.length || header.nameLen() == 0) {
            report.problem("xattr %s has %d bytes, its header says %d", key, all.length, header.totalBytes());
            return;
        }
        byte[] name = Arrays.copyOfRange(all, XattrHeader.SIZE, XattrHeader.SIZE + header.nameLen());
        byte[] value = Arrays.copyOfRange(all, XattrHeader.SIZE + header.nameLen(), all.length);
        if (Hashes.xattrNameHash(name) != key.second()) {
            report.separate("xattr %s: hash is not that of its name", key);
            report.repairable(new Damage.XattrHash(key));
        }
        if (!names.add(ByteBuffer.wrap(name))) {
            report.problem("xattr %s: the inode has this name twice", key);
        }
        tags(key, name, value);
    }

    private void tags(Key key, byte[] name, byte[] value) {
        XattrTags tags = XattrTags.parse(name).orElse(null);
        if (tags == null || tags.isConflicting()) {
            report.problem("xattr %s: its name has wrong tags", key);
            return;
        }
        if (tags.srch()) {
            references.srchWanted(new SrchEntry(Hashes.srchHash(name), key.first(), key.third()));
        }
        if (tags.totl()) {
            var totl = TotlName.parse(name);
            var number = NumberText.parse(value);
            if (totl.isEmpty() || number.isEmpty()) {
                report.problem("xattr %s: totl name or value is no number", key);
            } else {
                references.totalWanted(totl.get().key(), number.getAsLong());
            }
        }
        if (tags.indx()) {
            var indx = IndxName.parse(name);
            if (indx.isEmpty() || value.length != 0 || formatVersion < 2) {
                report.problem("xattr %s: wrong indx name or value", key);
            } else {
                references.indxWanted(indx.get().key(key.first(), key.third()));
            }
        }
    }

    /**
     * Holds an inode against its attributes. Without links it may be partly deleted: the deletion goes on at the next
     * mount.
     */
    void inode(long ino, InodeItem inode) {
        if (any && Long.compareUnsigned(greatestId, inode.nextXattrId()) >= 0) {
            report.separate("inode %d: xattr id %d, next_xattr_id is %d", ino, greatestId, inode.nextXattrId());
            report.repairable(new Damage.InodeField(ino, Damage.Field.NEXT_XATTR_ID, greatestId + 1));
        }
        if (partlyDeleted != null && inode.nlink() != 0) {
            report.problem("xattr %s: the parts before it are missing", partlyDeleted);
        }
    }

    /** The next inode's attributes come. */
    void clear() {
        if (any) {
            names.clear();
            greatestId = 0;
            partlyDeleted = null;
            any = false;
        }
    }
}
