package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.bulk.EarlierFilesCommand;
import org.scoutfs.app.offline.MkfsCommand;
import org.scoutfs.app.offline.QuorumSlotText;
import org.scoutfs.app.offline.SuperBlockCommands;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.restore.VolumeFromStore;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.VolumeRestore;
import org.scoutfs.common.Advice;
import org.scoutfs.common.CommandWithHelp;
import org.scoutfs.common.Failures;
import org.scoutfs.common.log.LogSetup;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.MkfsParameters.QuorumSlot;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code scoutfs archive restore}. */
@Command(
        name = "restore",
        exitCodeList = {"1:The command failed.", "3:With --path: names that differ were kept, and all else is restored."
        },
        description = {
            "Make a lost volume anew from the store, or bring one file or directory back as it was.",
            "All files are there when the command ends, with their names and attributes. Their contents come from the"
                    + " store when they are read, so run an agent on the new mount."
        },
        footer = {
            "",
            "The store then belongs to the new volume. Agents of the former one refuse it.",
            "",
            "Examples:",
            "  scoutfs archive restore --store /mnt/tape /dev/vg/meta /dev/vg/data",
            "  scoutfs archive restore --store /mnt/tape --at '2026-03-01 18:30' /dev/vg/meta /dev/vg/data",
            "  scoutfs archive restore --store /mnt/tape --at 2d --path /projects/report --into /mnt/volume/projects",
            "  scoutfs archive restore --store /mnt/tape --drill meta.img data.img -Q 0,127.0.0.1,42000"
        })
final class RestoreCommand extends CommandWithHelp implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @Mixin
    private StoreOptions stores = new StoreOptions();

    @Parameters(
            arity = "0..2",
            paramLabel = "META-DEVICE DATA-DEVICE",
            description = "Make the new volume on these two devices.")
    private List<Path> devices = List.of();

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "Bring back only this file or directory, named from the root of the volume. What is in the"
                    + " way and differs is kept and named.")
    private @Nullable String path;

    @Option(names = "--into", paramLabel = "DIR", description = "With --path, make the copy in this directory.")
    private @Nullable String into;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = Moment.class,
            description =
                    "Restore the last state before this time, such as 2026-03-01 18:30, or 3h for three hours ago."
                            + " Default: the latest state.")
    private Moment.@Nullable At at;

    @Option(
            names = {"-Q", "--quorum-slot"},
            paramLabel = "NR,ADDR,PORT",
            description = "Give the new volume this quorum slot, as for mkfs. Default: the slots of the lost volume.")
    private List<String> slots = List.of();

    @Option(names = "--stage", description = "Also bring back the contents of all files before the command ends.")
    private boolean stage;

    @Option(
            names = "--drill",
            description = "Try a restore: the store stays with its volume, and the new volume only reads from it.")
    private boolean drill;

    @Option(
            names = {"-f", "--force"},
            description = "Overwrite devices that are not empty. With --path, replace files that differ, each once its"
                    + " old contents have been read whole, and reset the attributes of directories.")
    private boolean force;

    @Option(names = "--json", description = "With --path, print JSON lines: one for each kept name, then the sums.")
    private boolean json;

    @Option(
            names = {"-A", "--allow-small-size"},
            description = "Permit devices of less than 64 GiB.")
    private boolean allowSmall;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        if (!slots.isEmpty()) {
            // for what is wrong with them
            List<QuorumSlot> _ = QuorumSlotText.parseAll(spec.commandLine(), slots);
        }
        boolean one = path != null;
        if (one == devices.size() > 0 || one != (into != null) || !one && devices.size() != 2) {
            throw new ParameterException(
                    spec.commandLine(), "name two devices for a whole volume, or --path and --into for a part of it");
        }
        if (json && !one) {
            throw new ParameterException(spec.commandLine(), "--json needs --path");
        }
        LogSetup.onlyProblems();
        try (Host host = Host.system()) {
            List<ArchiveStore> opened = stores.open(host);
            Catalog catalog = new Catalog(opened.getFirst().storage(), host.clock());
            CatalogState state = state(catalog, opened.getFirst());
            if (path != null && into != null) {
                return restorePath(opened, catalog.lookup(state), path, into);
            }
            restoreVolume(host, opened, catalog, state);
        }
        return 0;
    }

    private int restorePath(List<ArchiveStore> opened, CatalogLookup state, String from, String to)
            throws FsException, IOException {
        List<byte[]> names = LogCommand.names(from);
        List<CatalogEntries.Entry> found = state.path(names);
        if (names.isEmpty() || found.size() < names.size()) {
            throw new FsException(
                    Errno.ENOENT,
                    "that state has no '" + from + "'",
                    new Advice(
                            "name a path from the root of the volume; 'scoutfs archive log' shows when it was there"));
        }
        CatalogEntries.Entry last = found.getLast();
        List<String> words = new ArrayList<>();
        if (force) {
            words.add("--force");
        }
        if (json) {
            words.add("--json");
        }
        words.addAll(List.of("--", to));
        return line(
                        new EarlierFilesCommand(new StateFiles(state, opened), last.name(), last.ino()),
                        spec.commandLine().getOut())
                .setExpandAtFiles(false)
                .execute(words.toArray(String[]::new));
    }

    private void restoreVolume(Host host, List<ArchiveStore> opened, Catalog catalog, CatalogState state)
            throws FsException, IOException, InterruptedException {
        AgentLog log = ArchiveTarget.log(spec);
        requireUnused(opened.getFirst());
        VolumeFromStore volume = new VolumeFromStore(catalog.source(state));
        SuperBlock former = catalog.lookup(state).superBlock();
        log.plain("restoring the volume with fsid %016x as it was at %s"
                .formatted(former.fsid(), LogRow.time(state.unixSeconds())));
        makeEmpty(former.formatVersion());
        VolumeFromStore.Filled filled = volume.fill(host, devices.getFirst(), devices.getLast(), opened, stage, log);
        run(new SuperBlockCommands.QuorumConfigChange(), quorumArguments(former));
        if (drill) {
            for (ArchiveStore store : opened) {
                store.lendTo(filled.fsid());
            }
        } else {
            VolumeFromStore.giveStores(opened, state, filled.fsid(), host.clock());
        }
        log.plain(summary(filled.result()));
    }

    /** Agents of a living volume would lose their store. */
    private void requireUnused(ArchiveStore store) throws FsException, IOException {
        if (!drill && store.isLocked()) {
            throw new FsException(
                    Errno.EBUSY,
                    "an agent archives into " + store.location() + ", so its volume is alive",
                    new Advice(
                            "to try a restore beside it use --drill; to replace that volume, stop its agents first"));
        }
    }

    private CatalogState state(Catalog catalog, ArchiveStore store) throws FsException {
        try {
            CatalogState state = at == null ? catalog.latest() : catalog.at(at.unixSeconds());
            if (state != null) {
                return state;
            }
            CatalogState oldest = catalog.states().stream().findFirst().orElse(null);
            throw new FsException(
                    Errno.ENOENT,
                    oldest == null
                            ? "the store " + store.location() + " has no catalog of names: no agent has kept one"
                            : "the oldest state in " + store.location() + " is of "
                                    + LogRow.time(oldest.unixSeconds()));
        } catch (IOException e) {
            throw new FsException(Failures.errno(e), "cannot read the catalog: " + Reason.of(e), e);
        }
    }

    private void makeEmpty(long formatVersion) throws FsException {
        List<String> words = new ArrayList<>(List.of(
                "-Q",
                VolumeFromStore.temporarySlot(),
                "-V",
                Long.toString(formatVersion),
                NameText.of(devices.getFirst()),
                NameText.of(devices.getLast())));
        if (force) {
            words.add("--force");
        }
        if (allowSmall) {
            words.add("--allow-small-size");
        }
        run(new MkfsCommand(), words);
    }

    private List<String> quorumArguments(SuperBlock former) {
        List<String> words = new ArrayList<>(List.of("--offline", NameText.of(devices.getFirst())));
        for (String slot : slots.isEmpty() ? VolumeFromStore.slots(former.quorumConfig()) : slots) {
            words.add("-Q");
            words.add(slot);
        }
        return words;
    }

    /** Another command as a part of this one: it says by itself what is wrong. */
    private void run(Callable<Integer> command, List<String> words) throws FsException {
        if (line(command, new PrintWriter(Writer.nullWriter())).execute(words.toArray(String[]::new)) != 0) {
            throw new FsException(Errno.ECANCELED, "the volume was not restored");
        }
    }

    private CommandLine line(Callable<Integer> command, PrintWriter out) {
        return new CommandLine(command)
                .setOut(out)
                .setErr(spec.commandLine().getErr())
                .setExecutionExceptionHandler(spec.commandLine().getExecutionExceptionHandler())
                .setParameterExceptionHandler(spec.commandLine().getParameterExceptionHandler());
    }

    private String summary(VolumeRestore.Result result) {
        return "restored %,d inodes with %,d names; %,d files are empty, since the store had none of their contents yet%s%n"
                        .formatted(
                                result.inodes(),
                                result.entries(),
                                result.emptied(),
                                result.leftOut() == 0
                                        ? ""
                                        : "; %,d damaged records were left out".formatted(result.leftOut()))
                + "mount it, and run 'scoutfs archive run' there: contents come when they are read";
    }
}
