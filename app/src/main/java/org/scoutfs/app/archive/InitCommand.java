package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.PlaceInUseException;
import org.scoutfs.archive.store.Storages;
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
        footer = {"", "Example:", "  scoutfs archive init -p /mnt/volume --store /mnt/tape"})
public final class InitCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(
            names = "--packed",
            description = "Put small files together into objects of 64 MiB, for tapes and for millions of small files."
                    + " Buckets are always packed.")
    private boolean packed;

    @Option(
            names = "--contents",
            paramLabel = "PLACE",
            description = "Keep the contents of files in this empty directory or bucket, such as one that takes only"
                    + " a cold class. The store has all else, and remembers the place with its options.")
    private @Nullable String contents;

    @Override
    public Integer call() throws FsException {
        if (contents != null && target.stores().names().size() > 1) {
            throw new FsException(Errno.EINVAL, "--contents is for one store: make each with a command of its own");
        }
        try (Host host = Host.system();
                Volume volume = new MountedVolume(target.mountPath())) {
            for (String store : target.stores().names()) {
                make(store, host, volume);
                target.log()
                        .plain("%s is the archive store of the volume with fsid %016x"
                                .formatted(Storages.shown(store), volume.fsid()));
            }
        } catch (IOException e) {
            Errno errno = e instanceof PlaceInUseException ? Errno.EEXIST : Failures.errno(e);
            throw new FsException(errno, "cannot make a store: " + Reason.of(e), e);
        }
        return 0;
    }

    private void make(String store, Host host, Volume volume) throws FsException, IOException {
        boolean packs = packed || Storages.isBucket(contents == null ? store : contents);
        NewStore made = new NewStore(host.random().nextNonZeroLong(), volume.fsid(), packs);
        try (ObjectStorage control = place(store, host, volume)) {
            if (contents == null) {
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
        if (!Storages.isBucket(name)) {
            ArchiveTarget.requireOutside(volume, NameText.path(name));
        }
        return target.stores().storage(name, host);
    }
}
