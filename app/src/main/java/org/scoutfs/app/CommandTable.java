package org.scoutfs.app;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.archive.ArchiveCommand;
import org.scoutfs.app.bulk.CopyCommand;
import org.scoutfs.app.bulk.RemoveCommand;
import org.scoutfs.app.bulk.UsageCommand;
import org.scoutfs.app.demo.DemoCommand;
import org.scoutfs.app.fenced.FencedCommand;
import org.scoutfs.app.locks.LocksCommand;
import org.scoutfs.app.man.CompletionCommand;
import org.scoutfs.app.man.ManPageCommand;
import org.scoutfs.app.metrics.MetricsCommand;
import org.scoutfs.app.mount.MountCommand;
import org.scoutfs.app.mount.RestartCommand;
import org.scoutfs.app.mount.UmountCommand;
import org.scoutfs.app.mounted.AttributeCommands;
import org.scoutfs.app.mounted.ContentsCommands;
import org.scoutfs.app.mounted.DataWaitCommands;
import org.scoutfs.app.mounted.InodeCommands;
import org.scoutfs.app.mounted.QuotaCommands;
import org.scoutfs.app.mounted.VolumeCommands;
import org.scoutfs.app.print.PrintCommand;
import org.scoutfs.app.quota.QuotaCommand;
import org.scoutfs.app.scrub.ScrubCommand;
import org.scoutfs.app.status.MountsCommand;
import org.scoutfs.app.status.QuorumCommand;
import org.scoutfs.app.status.StatusCommand;
import org.scoutfs.app.support.SupportCommand;
import org.scoutfs.app.tape.TapeCommand;
import org.scoutfs.app.top.TopCommand;
import org.scoutfs.app.unmounted.CheckCommands;
import org.scoutfs.app.unmounted.ImageCommand;
import org.scoutfs.app.unmounted.MkfsCommand;
import org.scoutfs.app.unmounted.SecureCommand;
import org.scoutfs.app.unmounted.SuperBlockCommands;

/**
 * Every command, in the groups in which the usage shows them. A new command is a line here.
 *
 * <p>The names stand here although each class has its own, so that a run can build the model of the one command that it
 * needs: all of them cost a tenth of a second.
 */
enum CommandTable {
    DEMO(Group.CORE, "demo", DemoCommand.class),
    MKFS(Group.CORE, "mkfs", MkfsCommand.class),
    MOUNT(Group.CORE, "mount", MountCommand.class),
    UMOUNT(Group.CORE, "umount", UmountCommand.class),
    RESTART(Group.CORE, "restart", RestartCommand.class),
    DF(Group.CORE, "df", VolumeCommands.Df.class),
    STATUS(Group.CORE, "status", StatusCommand.class),
    MOUNTS(Group.CORE, "mounts", MountsCommand.class),
    QUORUM(Group.CORE, "quorum", QuorumCommand.class),
    FENCED(Group.CORE, "fenced", FencedCommand.class),
    CHECK(Group.CORE, "check", CheckCommands.Check.class),
    SCRUB(Group.CORE, "scrub", ScrubCommand.class),
    REPAIR(Group.CORE, "repair", CheckCommands.Repair.class),
    SECURE(Group.CORE, "secure", SecureCommand.class),
    CHANGE_FORMAT_VERSION(Group.CORE, "change-format-version", SuperBlockCommands.FormatVersionChange.class),
    CHANGE_QUORUM_CONFIG(Group.CORE, "change-quorum-config", SuperBlockCommands.QuorumConfigChange.class),
    PREPARE_EMPTY_DATA_DEVICE(Group.CORE, "prepare-empty-data-device", SuperBlockCommands.EmptyDataDevice.class),
    COPY(Group.CORE, "copy", CopyCommand.class),
    REMOVE(Group.CORE, "remove", RemoveCommand.class),
    USAGE(Group.CORE, "usage", UsageCommand.class),
    COUNTERS(Group.CORE, "counters", VolumeCommands.Counters.class),
    TOP(Group.CORE, "top", TopCommand.class),
    LOCKS(Group.CORE, "locks", LocksCommand.class),
    METRICS(Group.CORE, "metrics", MetricsCommand.class),
    SUPPORT(Group.CORE, "support", SupportCommand.class),
    RESIZE_DEVICES(Group.CORE, "resize-devices", VolumeCommands.ResizeDevices.class),
    QUOTA(Group.CORE, "quota", QuotaCommand.class),
    QUOTA_ADD(Group.CORE, "quota-add", QuotaCommands.Add.class),
    QUOTA_DEL(Group.CORE, "quota-del", QuotaCommands.Delete.class),
    QUOTA_LIST(Group.CORE, "quota-list", QuotaCommands.Listing.class),
    QUOTA_WIPE(Group.CORE, "quota-wipe", QuotaCommands.Wipe.class),
    QUOTA_RESTORE(Group.CORE, "quota-restore", QuotaCommands.Restore.class),

    HELP(Group.INFORMATION, "help", HelpCommand.class),
    COMPLETION(Group.INFORMATION, "completion", CompletionCommand.class),
    MAN_PAGE(Group.INFORMATION, "man-page", ManPageCommand.class),
    STAT(Group.INFORMATION, "stat", AttributeCommands.Stat.class),
    STATFS(Group.INFORMATION, "statfs", VolumeCommands.Statfs.class),
    GET_ATTR_X(Group.INFORMATION, "get-attr-x", AttributeCommands.GetAttrX.class),
    SET_ATTR_X(Group.INFORMATION, "set-attr-x", AttributeCommands.SetAttrX.class),
    GET_FIEMAP(Group.INFORMATION, "get-fiemap", ContentsCommands.GetFiemap.class),
    INO_PATH(Group.INFORMATION, "ino-path", InodeCommands.InoPaths.class),
    GET_REFERRING_ENTRIES(Group.INFORMATION, "get-referring-entries", InodeCommands.ReferringEntries.class),
    LIST_HIDDEN_XATTRS(Group.INFORMATION, "list-hidden-xattrs", AttributeCommands.HiddenXattrs.class),

    SEARCH_XATTRS(Group.SEARCH, "search-xattrs", InodeCommands.SearchXattrs.class),
    READ_XATTR_INDEX(Group.SEARCH, "read-xattr-index", InodeCommands.ReadXattrIndex.class),
    READ_XATTR_TOTALS(Group.SEARCH, "read-xattr-totals", InodeCommands.ReadXattrTotals.class),
    WALK_INODES(Group.SEARCH, "walk-inodes", InodeCommands.WalkInodes.class),

    ARCHIVE(Group.ARCHIVE, "archive", ArchiveCommand.class),
    TAPE(Group.ARCHIVE, "tape", TapeCommand.class),
    DATA_WAITING(Group.ARCHIVE, "data-waiting", DataWaitCommands.Waits.class),
    DATA_WAIT_ERR(Group.ARCHIVE, "data-wait-err", DataWaitCommands.EndWaits.class),
    RELEASE(Group.ARCHIVE, "release", ContentsCommands.Release.class),
    STAGE(Group.ARCHIVE, "stage", ContentsCommands.Stage.class),
    MOVE_BLOCKS(Group.ARCHIVE, "move-blocks", ContentsCommands.MoveBlocks.class),
    PUNCH_OFFLINE(Group.ARCHIVE, "punch-offline", ContentsCommands.PunchOffline.class),
    SETATTR(Group.ARCHIVE, "setattr", AttributeCommands.Setattr.class),

    IMAGE(Group.DEBUGGING, "image", ImageCommand.class),
    GET_ALLOCATED_INOS(Group.DEBUGGING, "get-allocated-inos", InodeCommands.AllocatedInos.class),
    PRINT(Group.DEBUGGING, "print", PrintCommand.class);

    /** Those that most people need. */
    static final List<CommandTable> MAIN = List.of(MKFS, MOUNT, UMOUNT, STATUS, TOP, DF, CHECK, ARCHIVE, COPY, DEMO);

    /** A heading of the usage. */
    enum Group {
        CORE("Core admin"),
        INFORMATION("Additional Information"),
        SEARCH("Search Acceleration"),
        ARCHIVE("Archival Agent Support"),
        DEBUGGING("Debugging commands");

        private final String title;

        Group(String title) {
            this.title = title;
        }

        String title() {
            return title;
        }

        List<CommandTable> commands() {
            List<CommandTable> commands = new ArrayList<>();
            for (CommandTable command : CommandTable.values()) {
                if (command.group == this) {
                    commands.add(command);
                }
            }
            return commands;
        }
    }

    private final Group group;
    private final String commandName;
    private final Class<?> type;

    CommandTable(Group group, String commandName, Class<?> type) {
        this.group = group;
        this.commandName = commandName;
        this.type = type;
    }

    String commandName() {
        return commandName;
    }

    Class<?> type() {
        return type;
    }

    /** Its answer is about all commands. */
    boolean needsAll() {
        return this == HELP || this == COMPLETION || this == MAN_PAGE;
    }

    static @Nullable CommandTable of(String name) {
        return Arrays.stream(values())
                .filter(command -> command.commandName.equals(name))
                .findFirst()
                .orElse(null);
    }
}
