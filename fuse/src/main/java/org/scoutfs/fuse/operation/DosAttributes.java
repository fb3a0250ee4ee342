package org.scoutfs.fuse.operation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Credentials;
import org.scoutfs.vfs.Vfs;

/**
 * The extended attribute in which Samba keeps the Windows attributes of a file. Samba reads it with the bit OFFLINE set
 * while the file has offline contents, so that file managers do not read the file for a preview. The bit is never
 * stored, and no other program sees it, so no copy gets it.
 *
 * <p>A value begins with the attributes as hexadecimal text and a NUL. If a binary part follows, that counts instead:
 * at the next even offset its version, twice, and at the next multiple of four the attributes, from version 2 on behind
 * a word of flags. The text is empty from version 4 on.
 */
final class DosAttributes {
    private static final byte[] NAME = "user.DOSATTRIB".getBytes(US_ASCII);
    private static final int OFFLINE = 0x1000;
    private static final int LAST_VERSION = 5;

    private DosAttributes() {}

    static boolean isName(byte[] name) {
        return Arrays.equals(name, NAME);
    }

    /** Returns the value for Samba. */
    static byte[] get(Vfs vfs, Credentials who, long ino) throws FsException {
        boolean offline = vfs.getVersions(ino).offlineBlocks() > 0;
        try {
            return with(vfs.getxattr(who, ino, NAME), offline);
        } catch (FsException e) {
            if (e.errno() != Errno.ENODATA || !offline) {
                throw e;
            }
            return text(OFFLINE);
        }
    }

    /** A value of an unknown form stays as it is. */
    static byte[] with(byte[] stored, boolean offline) {
        String text = new String(stored, ISO_8859_1).split("\0", 2)[0];
        int versionAt = text.length() + 2 & ~1;
        if (versionAt >= stored.length) {
            return text.matches("0x\\p{XDigit}{1,8}")
                    ? text(with(Integer.parseUnsignedInt(text.substring(2), 16), offline))
                    : stored;
        }
        ByteBuffer value = ByteBuffer.wrap(stored.clone()).order(ByteOrder.LITTLE_ENDIAN);
        int version = versionAt + Short.BYTES <= stored.length ? value.getShort(versionAt) : 0;
        int at = (versionAt + 2 * Short.BYTES + 3 & ~3) + (version == 1 ? 0 : Integer.BYTES);
        if (version >= 1 && version <= LAST_VERSION && at + Integer.BYTES <= stored.length) {
            value.putInt(at, with(value.getInt(at), offline));
        }
        return value.array();
    }

    private static int with(int attributes, boolean offline) {
        return offline ? attributes | OFFLINE : attributes & ~OFFLINE;
    }

    private static byte[] text(int attributes) {
        return ("0x" + Integer.toHexString(attributes) + "\0").getBytes(US_ASCII);
    }
}
