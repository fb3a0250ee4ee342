package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.PlaceInUseException;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.tape.cartridges.TapeSettings;
import org.scoutfs.archive.tape.drives.Attachment;
import org.scoutfs.archive.tape.drives.TapeAccess;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.CommandWithHelp;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive init}. */
@Command(
        name = "init",
        description = {
            "Make an empty directory or bucket the store of a volume.",
            "An agent works only on a directory that was made so. If the file system of the store is not mounted, the"
                    + " agent notices that and waits."
        },
        footer = {"", "Example:", "  scoutfs archive init -p /mnt/volume --store /mnt/cold"})
public final class InitCommand extends CommandWithHelp implements Callable<Integer> {
    static final String ONLY_DEVICE = "auto";

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(
            names = "--packed",
            description = "Put small files together into objects of 64 MiB, for tape gateways and for millions of small"
                    + " files. Buckets are always packed.")
    private boolean packed;

    @Option(
            names = "--contents",
            paramLabel = "PLACE",
            description = "Keep the contents of files in this empty directory or bucket, such as one that takes only"
                    + " a cold class. The store has all else, and remembers the place with its options.")
    private @Nullable String contents;

    @Option(
            names = "--tape",
            paramLabel = "DEVICE",
            arity = "0..1",
            fallbackValue = ONLY_DEVICE,
            description = "Keep the contents of files on tape (experimental), with this changer or single drive, as"
                    + " /dev/sgN; default: the only one. The store has all else.")
    private @Nullable String tape;

    @Mixin
    private BatchOptions batches = new BatchOptions();

    @Override
    public Integer call() throws FsException {
        if (tape != null && (packed || contents != null)) {
            throw mistake("--tape goes with neither --packed nor --contents");
        }
        if (tape != null && tape.isBlank()) {
            throw mistake("--tape takes a device such as /dev/sg4, or nothing");
        }
        if (tape == null && !batches.isEmpty()) {
            throw mistake("--batch and --wait need --tape");
        }
        Attachment attachment = tape == null ? null : batches.with(tape.equals(ONLY_DEVICE) ? null : tape);
        if (contents != null && target.stores().names().size() > 1) {
            throw new FsException(Errno.EINVAL, "--contents is for one store: make each with a command of its own");
        }
        try (Host host = Host.system();
                Volume volume = new MountedVolume(target.mountPath())) {
            List<String> stores = target.stores().names();
            TapeSettings settings = attachment == null ? null : settings(attachment, volume);
            for (String store : stores) {
                make(store, settings, host, volume);
                target.log()
                        .plain("%s is the archive store of the volume with fsid %016x"
                                .formatted(Storages.shown(store), volume.fsid()));
                if (settings != null) {
                    target.log()
                            .plain("it " + Attachment.text(settings)
                                    + "; give it cartridges with 'scoutfs tape label'");
                }
            }
        } catch (IOException e) {
            Errno errno = e instanceof PlaceInUseException ? Errno.EEXIST : Failures.errno(e);
            throw new FsException(errno, "cannot make a store: " + Reason.of(e), e);
        }
        return 0;
    }

    private static TapeSettings settings(Attachment attachment, Volume volume) throws FsException, IOException {
        if (volume.indexes() == null) {
            throw new FsException(
                    Errno.EOPNOTSUPP,
                    "a tape store needs format version 2: unmount, and run 'scoutfs change-format-version'");
        }
        return attachment.settings(TapeAccess.ofHost());
    }

    private void make(String store, @Nullable TapeSettings settings, Host host, Volume volume)
            throws FsException, IOException {
        boolean packs = packed || Storages.isRemote(contents == null ? store : contents);
        NewStore made = new NewStore(host.random().nextNonZeroLong(), volume.fsid(), packs);
        try (ObjectStorage control = place(store, host, volume)) {
            if (settings != null) {
                made.create(control, settings);
            } else if (contents == null) {
                made.create(control);
            } else {
                try (ObjectStorage other = place(contents, host, volume)) {
                    made.create(control, other);
                }
            }
            if (control.directory() != null) {
                String exposure = ArchiveStore.openControl(control, made.id()).exposure();
                if (!exposure.isEmpty()) {
                    target.log().problem(ArchiveTrouble.exposed(exposure));
                }
            }
        }
    }

    private ObjectStorage place(String name, Host host, Volume volume) throws FsException, IOException {
        if (!Storages.isRemote(name)) {
            ArchiveTarget.requireOutside(volume, NameText.path(name));
        }
        return target.stores().storage(name, host);
    }
}
