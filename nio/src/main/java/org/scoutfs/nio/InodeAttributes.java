package org.scoutfs.nio;

import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;

/** The attributes of an inode at one moment. Names of users and groups are looked up when somebody asks. */
record InodeAttributes(FileKey key, Attributes inode) implements ScoutfsFileAttributes {
    /** Any user can give a file a time beyond those of {@link Instant}. */
    static FileTime time(Timespec time) {
        return time.seconds() < Instant.MIN.getEpochSecond() || time.seconds() >= Instant.MAX.getEpochSecond()
                ? FileTime.from(time.seconds(), TimeUnit.SECONDS)
                : FileTime.from(Instant.ofEpochSecond(time.seconds(), time.nanos()));
    }

    static Timespec time(FileTime time) {
        Instant instant = time.toInstant();
        return new Timespec(instant.getEpochSecond(), instant.getNano());
    }

    @Override
    public FileTime lastModifiedTime() {
        return time(inode.mtime());
    }

    @Override
    public FileTime lastAccessTime() {
        return time(inode.atime());
    }

    @Override
    public FileTime creationTime() {
        return time(inode.crtime());
    }

    /** When anything was changed last. */
    FileTime changeTime() {
        return time(inode.ctime());
    }

    @Override
    public boolean isRegularFile() {
        return Modes.isRegular(inode.mode());
    }

    @Override
    public boolean isDirectory() {
        return Modes.isDirectory(inode.mode());
    }

    @Override
    public boolean isSymbolicLink() {
        return Modes.isSymlink(inode.mode());
    }

    @Override
    public boolean isOther() {
        return !isRegularFile() && !isDirectory() && !isSymbolicLink();
    }

    @Override
    public long size() {
        return inode.size();
    }

    @Override
    public Object fileKey() {
        return key;
    }

    @Override
    public UserPrincipal owner() {
        return Principals.user(inode.uid());
    }

    @Override
    public GroupPrincipal group() {
        return Principals.group(inode.gid());
    }

    @Override
    public Set<PosixFilePermission> permissions() {
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        for (PosixFilePermission permission : PosixFilePermission.values()) {
            if ((inode.mode() & Options.bit(permission)) != 0) {
                permissions.add(permission);
            }
        }
        return permissions;
    }

    @Override
    public long ino() {
        return inode.ino();
    }

    @Override
    public int mode() {
        return inode.mode();
    }

    @Override
    public int uid() {
        return inode.uid();
    }

    @Override
    public int gid() {
        return inode.gid();
    }

    @Override
    public long dataVersion() {
        return inode.dataVersion();
    }

    @Override
    public long dataSequence() {
        return inode.dataSeq();
    }

    @Override
    public long metaSequence() {
        return inode.metaSeq();
    }

    @Override
    public long onlineBlocks() {
        return inode.onlineBlocks();
    }

    @Override
    public long offlineBlocks() {
        return inode.offlineBlocks();
    }

    @Override
    public long project() {
        return inode.project();
    }

    @Override
    public boolean isRetained() {
        return (inode.flags() & InodeItem.FLAG_RETENTION) != 0;
    }
}
