package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.log.LogSetup;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive restore}: makes a new volume from the stores. */
@Command(
        name = "restore",
        exitCodeList = {
            "1:The command failed.",
            "3:Everything was restored except what is listed: files whose contents are not available."
        },
        description = {
            "Recreate a lost volume from its stores. For single files, see undelete and rollback.",
            "It formats META-DEVICE and DATA-DEVICE, which destroys everything on them; devices that are not empty"
                    + " need --force.",
            "When the command ends, the new volume has all files with their names and attributes."
                    + " Their contents are staged from the store when they are read, so run an agent on the new"
                    + " mount."
        },
        footer = {
            "",
            "It is enough to name one store, because it knows the others. Unless you use --drill,"
                    + " the new volume takes over all the stores, so the former volume must not be"
                    + " mounted. 'scoutfs archive store accept' gives them back. The command lists each file that gets"
                    + " earlier contents, or none.",
            "",
            "Examples:",
            "  scoutfs archive restore --store /mnt/cold /dev/vg/meta /dev/vg/data",
            "  scoutfs archive restore --store /mnt/cold --at '2026-03-01 18:30' /dev/vg/meta /dev/vg/data",
            "  scoutfs archive restore --store /srv/new --from-tape /dev/vg/meta /dev/vg/data",
            "  scoutfs archive restore --store /mnt/cold --drill meta.img data.img -Q 0,127.0.0.1,42000"
        })
final class RestoreCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Mixin
    private S3Options buckets = new S3Options();

    @Mixin
    private RestoreSources sources = new RestoreSources();

    @Mixin
    private RestoreDevices devices = new RestoreDevices();

    @Option(names = "--at", paramLabel = "TIME", converter = Moment.class, description = Moment.AT)
    private Moment.@Nullable At at;

    @Option(
            names = "--from-tape",
            arity = "0..1",
            fallbackValue = NewStoreOptions.ONLY_DEVICE,
            paramLabel = "DEVICE",
            description = "First rebuild each STORE, which must be an empty directory or bucket, from the"
                    + " cartridges in this changer or drive, as 'scoutfs tape rebuild' does. Default: the only"
                    + " device of this host.")
    private @Nullable String fromTape;

    @Mixin
    private RebuildOptions rebuild = new RebuildOptions();

    @Option(names = "--stage", description = "Also stage the contents of all files before the command ends.")
    private boolean stage;

    @Option(
            names = "--drill",
            description =
                    "Test a restore: the stores stay with their volume, and the new volume only reads from" + " them.")
    private boolean drill;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        if (fromTape != null && fromTape.isEmpty()) {
            throw mistake("--from-tape takes a device, or nothing");
        }
        if (devices.check(fromTape)) {
            fromTape = NewStoreOptions.ONLY_DEVICE;
        }
        if (fromTape == null && !rebuild.isEmpty()) {
            throw mistake("--id and --last need --from-tape");
        }
        target.stores().use(buckets);
        if (target.isEmpty()) {
            List<String> _ = target.stores().names();
        }
        LogSetup.onlyProblems();
        RestoreSteps steps =
                new RestoreSteps(devices, drill, stage, commandLine().getCommandSpec());
        Thread onSignal = new Thread(() -> steps.remark("interrupted; " + steps.advice()), "restore-signal");
        Runtime.getRuntime().addShutdownHook(onSignal);
        try (Host host = Host.system()) {
            if (fromTape != null) {
                String device = fromTape.equals(NewStoreOptions.ONLY_DEVICE) ? null : fromTape;
                rebuild.rebuild(commandLine(), target.stores(), device, false, host);
            }
            StoreSet stores = sources.open(target.stores(), target.settings(), host, steps::remark)
                    .stores();
            return steps.run(host, stores, Moment.seconds(at), sources.isOnly());
        } finally {
            if (tryRemoveHook(onSignal) && steps.isFilling()) {
                steps.remark(steps.advice());
            }
        }
    }

    /**
     * Removes a shutdown hook.
     *
     * @return false if the JVM is already shutting down
     */
    static boolean tryRemoveHook(Thread hook) {
        try {
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return false;
        }
    }
}
