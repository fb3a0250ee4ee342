package org.scoutfs.ioctl;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.scoutfs.libc.NameText;

/**
 * Who has put a question into the mount's mailbox, and on which inode. The mount has found out all of it, and has
 * checked that the asker may search that directory, or owns or may read that file.
 *
 * @param groups the supplementary ones
 * @param privileged with CAP_SYS_ADMIN and CAP_DAC_READ_SEARCH in the mount's user namespace; uid 0 alone means nothing
 * @param parents of a directory, from the root of the volume down; empty for the root and for other files
 * @param closedParents those that the asker neither owns nor may search: they have come another way, such as a bind
 *     mount
 * @param mountPoints where the asker has something mounted in the volume; empty if privileged
 */
public record Asker(
        int uid,
        int gid,
        Set<Integer> groups,
        boolean privileged,
        long ino,
        List<Long> parents,
        Set<Long> closedParents,
        List<MountPoint> mountPoints) {
    /**
     * A name that a mount hides from the asker.
     *
     * @param directory that has the name; 0 if it was not found, which stands for all
     * @param ino that is hidden; 0 if it was not found
     * @param path from the asker's directory; empty if it is not below that
     */
    public record MountPoint(long directory, String name, long ino, String path) {}

    public void write(DataOutputStream out) throws IOException {
        out.writeInt(uid);
        out.writeInt(gid);
        out.writeInt(groups.size());
        for (int group : groups) {
            out.writeInt(group);
        }
        out.writeBoolean(privileged);
        out.writeLong(ino);
        out.writeInt(parents.size());
        for (long parent : parents) {
            out.writeLong(parent);
            out.writeBoolean(closedParents.contains(parent));
        }
        out.writeInt(mountPoints.size());
        for (MountPoint point : mountPoints) {
            out.writeLong(point.directory);
            writeName(out, point.name);
            out.writeLong(point.ino);
            writeName(out, point.path);
        }
    }

    public static Asker read(DataInputStream in) throws IOException {
        int uid = in.readInt();
        int gid = in.readInt();
        Set<Integer> groups = new HashSet<>();
        for (int i = in.readInt(); i > 0; i--) {
            groups.add(in.readInt());
        }
        boolean privileged = in.readBoolean();
        long ino = in.readLong();
        List<Long> parents = new ArrayList<>();
        Set<Long> closed = new HashSet<>();
        for (int i = in.readInt(); i > 0; i--) {
            parents.add(in.readLong());
            if (in.readBoolean()) {
                closed.add(parents.getLast());
            }
        }
        List<MountPoint> points = new ArrayList<>();
        for (int i = in.readInt(); i > 0; i--) {
            points.add(new MountPoint(in.readLong(), readName(in), in.readLong(), readName(in)));
        }
        return new Asker(uid, gid, groups, privileged, ino, parents, closed, points);
    }

    private static void writeName(DataOutputStream out, String name) throws IOException {
        byte[] bytes = NameText.encode(name);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String readName(DataInputStream in) throws IOException {
        return NameText.decode(in.readNBytes(in.readInt()));
    }
}
