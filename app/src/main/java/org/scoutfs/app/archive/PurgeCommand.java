package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.upkeep.Purge;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.fuse.mount.MountCalls;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive purge}: erases the past of a removed path or of an owner. */
@Command(
        name = "purge",
        exitCodeList = {
            "1:Nothing was erased, or the purge has stopped. Repeat it to finish.",
            "3:All that the purge can reach is erased, and its receipt names what it cannot."
        },
        description = {
            "Erase the past of a removed path or of an owner from all stores, the catalog and the journal.",
            "Without --force, it only shows what would go. A file that still exists keeps its present contents. The"
                    + " copies that no file and no state names go too, since nobody knows whose they are. Agents may"
                    + " keep running. All stores have to answer."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive purge /mnt/volume/projects/ended",
            "  scoutfs archive purge -p /mnt/volume --owner alice --force",
            "  scoutfs archive purge -p /mnt/volume --misplaced --force"
        })
final class PurgeCommand extends CommandWithHelp implements Callable<Integer> {
    private static final int PARTLY = 3;

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Parameters(
            paramLabel = "PATH",
            arity = "0..1",
            description = "Erase each removed file that was ever at or below this path, which must be gone.")
    private @Nullable String path;

    @Option(
            names = "--owner",
            paramLabel = "USER",
            description = "Erase the removed files of this user, and the earlier versions of the user's present ones.")
    private @Nullable String owner;

    @Option(
            names = "--misplaced",
            description = "Erase all versions of each file from the stores that its rule does not allow.")
    private boolean misplaced;

    @Option(
            names = {"-f", "--force"},
            description = "Confirm the purge. What it erases cannot be brought back.")
    private boolean force;

    @Override
    public Integer call() throws FsException, IOException {
        if ((path == null ? 0 : 1) + (owner == null ? 0 : 1) + (misplaced ? 1 : 0) != 1) {
            throw mistake("give one of PATH, --owner and --misplaced");
        }
        if (!target.stores().isEmpty()) {
            throw mistake("a purge works on all stores, since each has all names: leave out --store");
        }
        if (MountCalls.geteuid() != 0) {
            throw ArchiveTarget.noStore(target.mountPath());
        }
        Purge.Target what = what();
        try (Host host = Host.system();
                ArchiveTarget.Opened opened = target.open(host, true)) {
            if (path != null) {
                target.requireOnVolume(path, opened.volume());
            }
            AgentLog log = opened.log();
            Purge purge = new Purge(opened.context(), what);
            if (!force) {
                show(log, purge.plan(), "would erase");
                purge.outOfReach().forEach(place -> log.plain("out of reach: " + place));
                throw new FsException(
                        Errno.EPERM,
                        "nothing is erased, since a purge needs a confirmation",
                        new Advice("add --force if you mean it. What it erases cannot be brought back"));
            }
            try (OwnAgent agent = new OwnAgent(IndexMark.Kind.RELEASE, err())) {
                return show(opened, purge.run(() -> agent.ensure(target.mountPath())));
            }
        }
    }

    private Purge.Target what() throws FsException, IOException {
        if (path == null) {
            return owner == null
                    ? Purge.Target.MISPLACED
                    : new Purge.Target(null, ArchiveTarget.uid(commandLine(), owner));
        }
        String inside = ArchiveTarget.inVolume(path, false);
        if (!Files.notExists(UserPath.absolute(path, false), LinkOption.NOFOLLOW_LINKS)) {
            throw new FsException(
                    Errno.EEXIST,
                    "nothing is erased, since '" + path + "' still exists",
                    new Advice("remove it first"));
        }
        return new Purge.Target(inside, Event.NOBODY);
    }

    private void show(AgentLog log, Purge.Plan plan, String verb) {
        if (misplaced) {
            log.plain(verb + " the misplaced copies of " + amount(plan.copies(), plan.copyBytes()));
            log.plain(verb + " " + amount(plan.versions(), plan.bytes()) + " that no other store has, all of the past");
            log.plain("removed files have no rule, and keep their copies: purge their paths to erase those");
            return;
        }
        log.plain(verb + " " + Counted.of(plan.files(), "removed file") + " and "
                + amount(plan.versions(), plan.bytes()));
        plan.paths().forEach(one -> log.plain("  " + ShownText.of(one)));
        if (plan.paths().isEmpty() && plan.versions() + plan.present() == 0) {
            log.plain("the catalog has nothing of it: either it is misspelled, or an earlier purge has taken it out");
        }
        if (plan.present() > 0) {
            log.plain((owner == null
                            ? "moved away, and kept with their past: "
                            : "still there, and kept with their names and present contents: ")
                    + Counted.of(plan.present(), "file or directory", "files and directories"));
        }
    }

    private static String amount(long versions, long bytes) {
        return Counted.of(versions, "version") + " with " + Amounts.bytes(bytes);
    }

    private int show(ArchiveTarget.Opened opened, Purge.Receipt receipt) {
        AgentLog log = opened.log();
        String what = path != null ? "'" + path + "'" : owner != null ? "the owner " + owner : "misplaced copies";
        log.plain("purge of " + ShownText.of(what) + " on "
                + LocalTimes.text(opened.context().nowSeconds()));
        show(log, receipt.plan(), "erased");
        log.plain("rewrote " + Counted.of(receipt.states(), "state") + " of the catalog, and "
                + Counted.of(receipt.events(), "event") + " of the journal");
        receipt.stores()
                .forEach((store, result) -> log.plain("store " + opened.stores().name(store.id()) + ": "
                        + (store.layout().needsDrives() ? "gave up " : "deleted ")
                        + Counted.of(result.objects(), "copy", "copies") + " with " + Amounts.bytes(result.bytes())
                        + (result.moved() == 0 ? "" : "; repacked " + Counted.of(result.moved(), "other"))));
        receipt.left().forEach(place -> log.plain("not reached: " + place));
        log.plain(
                "No purge reaches your own backups and snapshots, the logs of the hosts, or the free blocks of disks.");
        return receipt.left().isEmpty() ? 0 : PARTLY;
    }
}
