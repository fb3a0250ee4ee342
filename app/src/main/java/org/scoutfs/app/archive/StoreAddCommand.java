package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveSettings.MinCopies;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.upkeep.ProtectionCheck;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive store add}: creates a store if necessary, and adds it to a volume. */
@Command(
        name = "add",
        description = {
            "Add a store to a volume, under a name.",
            "An empty directory or bucket becomes a new store, and the agents copy all files into it."
                    + " PLACE must be the same on all hosts. The volume saves the options of the store, but no"
                    + " credentials.",
            "If PLACE already holds a store of this volume, that store is used. In this way you can"
                    + " rename a store, or record its new place or options."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive store add -p /mnt/volume cold /mnt/cold --packed",
            "  scoutfs archive store add -p /mnt/volume far s3://bucket/volume --endpoint https://s3.example.org"
        })
final class StoreAddCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private VolumePath mount = new VolumePath();

    @Parameters(
            index = "0",
            paramLabel = "NAME",
            description = "The name of the store in commands and rules: up to 32 letters, digits, dots, dashes and"
                    + " underscores.")
    private String name = "";

    @Parameters(index = "1", paramLabel = "PLACE", description = "A directory, or s3://BUCKET/PREFIX.")
    private String given = "";

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "Encrypt a new store with this key from age-keygen, which each host must have in"
                    + " /etc/scoutfs/keys. Without the key, nobody can read the store.")
    private @Nullable Path keyFile;

    @Mixin
    private NewStoreOptions layout = new NewStoreOptions();

    @Mixin
    private UnencryptedOption unencrypted = new UnencryptedOption();

    @Mixin
    private S3Options buckets = new S3Options();

    @Override
    public Integer call() throws FsException, IOException {
        if (!KnownStore.NAME.matcher(name).matches()) {
            throw mistake("'" + ShownText.of(name)
                    + "' is no name for a store: begin with a letter or a digit, and use up to 32 letters,"
                    + " digits, '.', '-' and '_'");
        }
        if (given.isBlank()) {
            throw mistake("PLACE is a directory, or s3://BUCKET/PREFIX");
        }
        layout.check();
        KnownKey key = key();
        AgentLog log = ArchiveTarget.log(commandLine().getCommandSpec());
        try (Host host = Host.system();
                VolumeStores stores = new VolumeStores(mount.get(), host, log)) {
            if (keyFile != null) {
                KeyFiles.requireOtherFileSystem(Keyring.ofHost().path(), NameText.path(mount.get()), "the volume");
            }
            String place = fullPlace(given);
            layout.requireTls(place, stores.settings());
            PlaceChecker places = new PlaceChecker(stores.settings(), buckets, host);
            boolean isNew = !places.hasStore(place);
            if (isNew) {
                create(place, key, places, stores, log);
            } else if (!layout.isEmpty()) {
                log.problem(StorageKinds.withoutOptions(place) + " is a store already, and keeps its layout");
            }
            try (ArchiveStore store = Storages.openStore(place, buckets, host)) {
                if (keyFile != null
                        && store.publicKey().isEmpty()
                        && stores.settings().key(store.id()).equals(KnownKey.NONE)) {
                    throw new FsException(
                            Errno.EEXIST,
                            StorageKinds.withoutOptions(place) + " is a store without encryption, and cannot get a key",
                            new Advice("add a new store with --key, and retire this one into it"));
                }
                key.requireOf(store);
                KnownStore before = stores.settings().store(store.id());
                if (before != null
                        && before.state().isEnded()
                        && before.name().equals(name)
                        && before.place().equals(place)) {
                    throw new FsException(
                            Errno.EEXIST,
                            "the store " + before.shown() + " is "
                                    + before.state().word(),
                            new Advice(before.takeBackAdvice()));
                }
                stores.requireUsable(entry(stores.settings(), store, place, 0), store, unencrypted);
                if (!isNew && before == null && Ownership.isOwner(stores.volume(), store)) {
                    layout.exposure.requirePrivate(store);
                }
                long now = host.clock().wallTime().seconds();
                KnownStore former = stores.settings().findStore(name);
                boolean used = Ownership.isOwner(stores.volume(), store)
                        && store.position().seq() != 0;
                ArchiveSettings changed = stores.change(present -> {
                    // A volume that has archived without knowing its stores may have released files onto one copy.
                    boolean unexamined = used
                            && present.stores().isEmpty()
                            && !present.values().containsKey(Setting.MIN_COPIES);
                    VolumeStores.requireFree(present, store.id(), name, place);
                    return (unexamined ? present.with(MinCopies.EARLIER) : present)
                            .withNameFree(name, store.id())
                            .with(entry(present, store, place, now));
                });
                if (former != null && former.id() != store.id()) {
                    log.plain("the " + former.state().word() + " store of that name is now called "
                            + Objects.requireNonNull(changed.store(former.id())).name());
                }
                log.plain(stores.use(name, store));
                if (changed.key(store.id()).lacksCopy()) {
                    log.plain("it is encrypted. Copy its key to all hosts, and to a safe place away from them: no file"
                            + " that needs this store is released before 'scoutfs archive store set " + name
                            + " --key-copy FILE' has"
                            + " seen that copy");
                }
                ProtectionCheck.begin(stores.volume(), store, layout.exposure.isAllowed(), now, log);
            }
        }
        return 0;
    }

    private KnownKey key() throws FsException, IOException {
        if (keyFile == null) {
            return KnownKey.NONE;
        }
        if (layout.isTape()) {
            throw mistake("--key does not go with --tape: let the tape library encrypt");
        }
        return KeyFiles.installed(keyFile);
    }

    private void create(String place, KnownKey key, PlaceChecker places, VolumeStores stores, AgentLog log)
            throws FsException, IOException {
        VolumeStores.requireFree(places.settings(), 0, name, place);
        if (keyFile == null) {
            unencrypted.checkAdded(places.settings(), name);
        }
        places.requireSuitable(place);
        String separate = layout.contents();
        String contents = separate == null ? place : fullPlace(separate);
        if (separate != null) {
            layout.requireTls(contents, places.settings());
            places.requireSuitable(contents);
        }
        layout.make(place, key, buckets, stores.volume(), places.host(), log);
    }

    private String fullPlace(String place) throws FsException {
        try {
            return Storages.fullPlace(place, buckets.forMount(ArchiveTarget.mountPoint(mount.get())));
        } catch (IOException e) {
            throw new FsException(Errno.EINVAL, Reason.of(e), e);
        }
    }

    /** Returns the entry of a store with its new name and place. A store that the volume knows keeps its state. */
    private KnownStore entry(ArchiveSettings present, ArchiveStore store, String place, long nowSeconds) {
        KnownStore entry = Objects.requireNonNullElse(
                present.store(store.id()),
                new KnownStore(store.id(), name, place, KnownStore.State.ACTIVE, 0, nowSeconds));
        return entry.withName(name).withPlace(place).withKey(entry.key().orThatOf(store));
    }
}
