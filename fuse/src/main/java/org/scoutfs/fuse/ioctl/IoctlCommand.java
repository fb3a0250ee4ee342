package org.scoutfs.fuse.ioctl;

import com.google.errorprone.annotations.Immutable;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.host.CallerThread;
import org.scoutfs.ioctl.IoctlNumbers;

/** The commands, by the numbers of {@link IoctlNumbers}, and who executes each. */
public enum IoctlCommand {
    WALK_INODES(IoctlNumbers.WALK_INODES, Kind.LISTS, QueryIoctls::walkInodes),
    INO_PATH(IoctlNumbers.INO_PATH, Kind.ASKS, QueryIoctls::inoPath),
    RELEASE(IoctlNumbers.RELEASE, Kind.CHANGES, ContentIoctls::release),
    STAGE(IoctlNumbers.STAGE, Kind.CHANGES, ContentIoctls::stage),
    STAT_MORE(IoctlNumbers.STAT_MORE, Kind.ASKS, AttributeIoctls::statMore),
    DATA_WAITING(IoctlNumbers.DATA_WAITING, Kind.ASKS, ContentIoctls::dataWaiting),
    SETATTR_MORE(IoctlNumbers.SETATTR_MORE, Kind.CHANGES, AttributeIoctls::setattrMore),
    LISTXATTR_HIDDEN(IoctlNumbers.LISTXATTR_HIDDEN, Kind.ASKS, XattrIoctls::listHidden),
    SEARCH_XATTRS(IoctlNumbers.SEARCH_XATTRS, Kind.LISTS, XattrIoctls::search),
    STATFS_MORE(IoctlNumbers.STATFS_MORE, Kind.ASKS, VolumeIoctls::statfsMore),
    DATA_WAIT_ERR(IoctlNumbers.DATA_WAIT_ERR, Kind.CHANGES, ContentIoctls::dataWaitErr),
    ALLOC_DETAIL(IoctlNumbers.ALLOC_DETAIL, Kind.LISTS, VolumeIoctls::allocDetail),
    MOVE_BLOCKS(IoctlNumbers.MOVE_BLOCKS, Kind.CHANGES, ContentIoctls::moveBlocks),
    RESIZE_DEVICES(IoctlNumbers.RESIZE_DEVICES, Kind.CHANGES, VolumeIoctls::resizeDevices),
    READ_XATTR_TOTALS(IoctlNumbers.READ_XATTR_TOTALS, Kind.LISTS, XattrIoctls::totals),
    GET_ALLOCATED_INOS(IoctlNumbers.GET_ALLOCATED_INOS, Kind.ASKS, QueryIoctls::allocatedInos),
    GET_REFERRING_ENTRIES(IoctlNumbers.GET_REFERRING_ENTRIES, Kind.LISTS, QueryIoctls::referringEntries),
    GET_ATTR_X(IoctlNumbers.GET_ATTR_X, Kind.ASKS, AttributeIoctls::getAttrX),
    SET_ATTR_X(IoctlNumbers.SET_ATTR_X, Kind.CHANGES, AttributeIoctls::setAttrX),
    GET_QUOTA_RULES(IoctlNumbers.GET_QUOTA_RULES, Kind.LISTS, QuotaIoctls::rules),
    ADD_QUOTA_RULE(IoctlNumbers.ADD_QUOTA_RULE, Kind.CHANGES, QuotaIoctls::add),
    DEL_QUOTA_RULE(IoctlNumbers.DEL_QUOTA_RULE, Kind.CHANGES, QuotaIoctls::delete),
    READ_XATTR_INDEX(IoctlNumbers.READ_XATTR_INDEX, Kind.LISTS, XattrIoctls::index),
    PUNCH_OFFLINE(IoctlNumbers.PUNCH_OFFLINE, Kind.CHANGES, ContentIoctls::punchOffline),
    INJECT_TOTL_DELTA(IoctlNumbers.INJECT_TOTL_DELTA, Kind.CHANGES, XattrIoctls::injectTotal),
    GET_EXTENTS(IoctlNumbers.GET_EXTENTS, Kind.LISTS, ContentIoctls::extents),
    BULK(IoctlNumbers.BULK, Kind.CHANGES, BulkIoctls::run),
    MAILBOX(IoctlNumbers.MAILBOX, Kind.ASKS, MailboxIoctls::run);

    private enum Kind {
        /** Changes nothing and is soon done, unless it waits. */
        ASKS,
        /** Changes nothing and may take its time. */
        LISTS,
        /** Changes something, by which it may take its time. */
        CHANGES
    }

    @FunctionalInterface
    @Immutable
    private interface Handler {
        int run(IoctlCall call) throws FsException;
    }

    /** The caller writes, the kernel reads: _IOC_WRITE. */
    private static final int WRITTEN_BY_CALLER = 0x40000000;

    private static final Map<Integer, IoctlCommand> BY_NUMBER =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(c -> c.number, Function.identity()));

    private final int number;
    private final Kind kind;
    private final Handler handler;

    IoctlCommand(long number, Kind kind, Handler handler) {
        this.number = (int) number;
        this.kind = kind;
        this.handler = handler;
    }

    /** Null: ENOTTY. */
    public static @Nullable IoctlCommand of(int number) {
        return BY_NUMBER.get(number);
    }

    public int number() {
        return number;
    }

    /** Bytes of the caller's structure that come with the request. */
    public int argumentBytes() {
        return (number & WRITTEN_BY_CALLER) == 0 ? 0 : structureBytes();
    }

    /** Bytes of the caller's structure, 14 bits of the number. */
    public int structureBytes() {
        return number >>> 16 & 0x3fff;
    }

    /** Whether it can be given up while it waits for a lock. */
    public boolean changesNothing() {
        return kind != Kind.CHANGES;
    }

    /** Whether a crash can undo a change that this call has made (spec/fuse/restarts.md#lost-changes). */
    public boolean leavesChangeToLose(IoctlCall succeeded) {
        return switch (this) {
            // The file has the same bytes either way. They are still online, or a reader asks the archive again.
            case STAGE, RELEASE -> false;
            // Durable on return, or not a change of the volume.
            case PUNCH_OFFLINE, RESIZE_DEVICES, DATA_WAIT_ERR -> false;
            case BULK -> BulkIoctls.leavesChangeToLose(succeeded);
            default -> kind == Kind.CHANGES;
        };
    }

    /**
     * Executes one.
     *
     * @return the result of the ioctl, 0 or more
     */
    public int run(IoctlCall call) throws FsException {
        if (kind != Kind.ASKS) {
            // Whoever read this request reads no other until it is done.
            CallerThread.beforeBlocking();
        }
        return handler.run(call);
    }
}
