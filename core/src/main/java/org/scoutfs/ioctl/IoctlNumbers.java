package org.scoutfs.ioctl;

/**
 * The command numbers (spec/interfaces/ioctls.md#commands): magic 0xE8, direction and size as clients were compiled
 * with, also where they lie about the direction. Those from 0x80 on are of this implementation. Constants, so that
 * commands which only send them load nothing else.
 */
public final class IoctlNumbers {
    public static final long WALK_INODES = 0x4048E801L;
    public static final long INO_PATH = 0x4028E802L;
    public static final long RELEASE = 0x4018E803L;
    public static final long STAGE = 0x4020E804L;
    public static final long STAT_MORE = 0x8038E805L;
    public static final long DATA_WAITING = 0x4028E806L;
    public static final long SETATTR_MORE = 0x4030E807L;
    public static final long LISTXATTR_HIDDEN = 0xC018E808L;
    public static final long SEARCH_XATTRS = 0x4038E809L;
    public static final long STATFS_MORE = 0x8030E80AL;
    public static final long DATA_WAIT_ERR = 0x4030E80BL;
    public static final long ALLOC_DETAIL = 0x4010E80CL;
    public static final long MOVE_BLOCKS = 0x4030E80DL;
    public static final long RESIZE_DEVICES = 0x4010E80EL;
    public static final long READ_XATTR_TOTALS = 0x4028E80FL;
    public static final long GET_ALLOCATED_INOS = 0x4018E810L;
    public static final long GET_REFERRING_ENTRIES = 0x4028E811L;
    public static final long GET_ATTR_X = 0x4068E812L;
    public static final long SET_ATTR_X = 0x4068E813L;
    public static final long GET_QUOTA_RULES = 0x8020E814L;
    public static final long ADD_QUOTA_RULE = 0x4030E815L;
    public static final long DEL_QUOTA_RULE = 0x4030E816L;
    public static final long READ_XATTR_INDEX = 0x8048E817L;
    public static final long PUNCH_OFFLINE = 0x4020E818L;
    public static final long INJECT_TOTL_DELTA = 0x4028E819L;

    public static final long GET_EXTENTS = 0xC028E880L;
    public static final long BULK = 0x4028E881L;
    public static final long MAILBOX = 0x4030E882L;

    private IoctlNumbers() {}
}
