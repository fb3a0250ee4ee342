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
    DEMO(Group.VOLUME, "demo", DemoCommand.class),
    MOUNT(Group.VOLUME, "mount", MountCommand.class),
    UMOUNT(Group.VOLUME, "umount", UmountCommand.class),
    RESTART(Group.VOLUME, "restart", RestartCommand.class),
    SECURE(Group.VOLUME, "secure", SecureCommand.class),
    QUOTA(Group.VOLUME, "quota", QuotaCommand.class),

    ARCHIVE(Group.FILES, "archive", ArchiveCommand.class),
    TAPE(Group.FILES, "tape", TapeCommand.class),
    COPY(Group.FILES, "copy", CopyCommand.class),
    REMOVE(Group.FILES, "remove", RemoveCommand.class),
    USAGE(Group.FILES, "usage", UsageCommand.class),

    STATUS(Group.WATCHING, "status", StatusCommand.class),
    TOP(Group.WATCHING, "top", TopCommand.class),
    LOCKS(Group.WATCHING, "locks", LocksCommand.class),
    METRICS(Group.WATCHING, "metrics", MetricsCommand.class),

    FENCED(Group.TROUBLE, "fenced", FencedCommand.class),
    CHECK(Group.TROUBLE, "check", CheckCommands.Check.class),
    SCRUB(Group.TROUBLE, "scrub", ScrubCommand.class),
    REPAIR(Group.TROUBLE, "repair", CheckCommands.Repair.class),
    SUPPORT(Group.TROUBLE, "support", SupportCommand.class),
    IMAGE(Group.TROUBLE, "image", ImageCommand.class),

    HELP(Group.INFORMATION, "help", HelpCommand.class),
    COMPLETION(Group.INFORMATION, "completion", CompletionCommand.class),

    CHANGE_FORMAT_VERSION(Group.MODULE, "change-format-version", SuperBlockCommands.FormatVersionChange.class),
    CHANGE_QUORUM_CONFIG(Group.MODULE, "change-quorum-config", SuperBlockCommands.QuorumConfigChange.class),
    COUNTERS(Group.MODULE, "counters", VolumeCommands.Counters.class),
    DATA_WAIT_ERR(Group.MODULE, "data-wait-err", DataWaitCommands.EndWaits.class),
    DATA_WAITING(Group.MODULE, "data-waiting", DataWaitCommands.Waits.class),
    DF(Group.MODULE, "df", VolumeCommands.Df.class),
    GET_ALLOCATED_INOS(Group.MODULE, "get-allocated-inos", InodeCommands.AllocatedInos.class),
    GET_ATTR_X(Group.MODULE, "get-attr-x", AttributeCommands.GetAttrX.class),
    GET_FIEMAP(Group.MODULE, "get-fiemap", ContentsCommands.GetFiemap.class),
    GET_REFERRING_ENTRIES(Group.MODULE, "get-referring-entries", InodeCommands.ReferringEntries.class),
    INO_PATH(Group.MODULE, "ino-path", InodeCommands.InoPaths.class),
    LIST_HIDDEN_XATTRS(Group.MODULE, "list-hidden-xattrs", AttributeCommands.HiddenXattrs.class),
    MKFS(Group.MODULE, "mkfs", MkfsCommand.class),
    MOVE_BLOCKS(Group.MODULE, "move-blocks", ContentsCommands.MoveBlocks.class),
    PREPARE_EMPTY_DATA_DEVICE(Group.MODULE, "prepare-empty-data-device", SuperBlockCommands.EmptyDataDevice.class),
    PRINT(Group.MODULE, "print", PrintCommand.class),
    PUNCH_OFFLINE(Group.MODULE, "punch-offline", ContentsCommands.PunchOffline.class),
    QUOTA_ADD(Group.MODULE, "quota-add", QuotaCommands.Add.class),
    QUOTA_DEL(Group.MODULE, "quota-del", QuotaCommands.Delete.class),
    QUOTA_LIST(Group.MODULE, "quota-list", QuotaCommands.Listing.class),
    QUOTA_RESTORE(Group.MODULE, "quota-restore", QuotaCommands.Restore.class),
    QUOTA_WIPE(Group.MODULE, "quota-wipe", QuotaCommands.Wipe.class),
    READ_XATTR_INDEX(Group.MODULE, "read-xattr-index", InodeCommands.ReadXattrIndex.class),
    READ_XATTR_TOTALS(Group.MODULE, "read-xattr-totals", InodeCommands.ReadXattrTotals.class),
    RELEASE(Group.MODULE, "release", ContentsCommands.Release.class),
    RESIZE_DEVICES(Group.MODULE, "resize-devices", VolumeCommands.ResizeDevices.class),
    SEARCH_XATTRS(Group.MODULE, "search-xattrs", InodeCommands.SearchXattrs.class),
    SET_ATTR_X(Group.MODULE, "set-attr-x", AttributeCommands.SetAttrX.class),
    SETATTR(Group.MODULE, "setattr", AttributeCommands.Setattr.class),
    STAGE(Group.MODULE, "stage", ContentsCommands.Stage.class),
    STAT(Group.MODULE, "stat", AttributeCommands.Stat.class),
    STATFS(Group.MODULE, "statfs", VolumeCommands.Statfs.class),
    WALK_INODES(Group.MODULE, "walk-inodes", InodeCommands.WalkInodes.class);

    /** Those that most people need. */
    static final List<CommandTable> MAIN = List.of(MKFS, MOUNT, UMOUNT, STATUS, TOP, DF, CHECK, ARCHIVE, COPY, DEMO);

    /** A heading of the usage. */
    enum Group {
        VOLUME("Mounts and volumes"),
        FILES("Files and their archive"),
        WATCHING("Watching"),
        TROUBLE("Faults"),
        INFORMATION("Help"),
        MODULE("Commands of the kernel module's utilities");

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
        return this == HELP || this == COMPLETION;
    }

    static @Nullable CommandTable of(String name) {
        return Arrays.stream(values())
                .filter(command -> command.commandName.equals(name))
                .findFirst()
                .orElse(null);
    }
}
