package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.past.Catalogs;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Selects the stores for a command that needs no mount: those given with {@code --store}, or else those of a mounted
 * volume.
 */
public final class StoresOrVolume {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets this field before call().
    private CommandSpec spec;

    @Mixin
    private StoreOptions stores = new StoreOptions();

    @Option(
            order = HelpLayout.FIRST,
            names = {"-p", "--volume"},
            paramLabel = "PATH",
            description = "Use the stores of the volume that is mounted here, instead of naming them.")
    private @Nullable String volume;

    private String defaultVolume = new VolumePath().get();

    /** Returns whether neither a store nor a volume was given. */
    public boolean isEmpty() {
        return stores.isEmpty() && volume == null;
    }

    StoreOptions named() {
        return stores;
    }

    /**
     * Makes the volume that contains a path the default, for the case that the user names none. Does nothing if the
     * path is not on a volume.
     */
    public void assumeVolume(String path) {
        try (Volume _ = new MountedVolume(path)) {
            defaultVolume = path;
        } catch (FsException e) {
            // The path is on another file system, so the default volume stays as it is.
        }
    }

    /**
     * Returns the settings of the volume; {@link ArchiveSettings#NONE} if stores were given, and no volume is needed or
     * available to resolve them.
     */
    ArchiveSettings settings() throws FsException {
        if (volume == null && !stores.isEmpty() && !stores.hasNames()) {
            return ArchiveSettings.NONE;
        }
        String path = Objects.requireNonNullElse(volume, defaultVolume);
        ArchiveSettings settings;
        try (Volume mounted = new MountedVolume(path)) {
            settings = ArchiveSettings.read(mounted);
        } catch (FsException e) {
            if (volume != null) {
                throw e;
            }
            if (stores.isEmpty()) {
                throw new ParameterException(
                        spec.commandLine(), "name a store with --store, or a mounted volume with -p");
            }
            return ArchiveSettings.NONE;
        }
        stores.forMount(path);
        if (stores.isEmpty() && settings.ids(KnownStore.State::isUsable).isEmpty()) {
            throw ArchiveTarget.noStore(path);
        }
        return settings;
    }

    /** Open catalogs, with the storages that must be closed after their use. */
    record OpenCatalogs(Catalogs catalogs, List<ObjectStorage> places) implements AutoCloseable {
        @Override
        public void close() {
            places.forEach(ObjectStorage::close);
        }
    }

    /** Opens only the catalogs of the stores, not their contents. */
    OpenCatalogs catalogs(Host host, Consumer<String> remarks) throws FsException {
        List<ObjectStorage> opened = new ArrayList<>();
        ArchiveSettings settings = settings();
        Catalogs catalogs = new Catalogs(host, remarks);
        List<String> places = stores.isEmpty()
                ? settings.stores().stream()
                        .filter(store -> store.state().isUsable())
                        .map(KnownStore::place)
                        .toList()
                : stores.places(settings);
        for (String place : places) {
            try {
                opened.add(stores.storage(place, host));
                ArchiveStore store =
                        ArchiveStore.openControl(opened.getLast(), host.random().nextLong());
                settings.requireKeyOf(store);
                catalogs.add(store);
            } catch (IOException e) {
                catalogs.addFailed(place, e);
            }
        }
        return new OpenCatalogs(catalogs, opened);
    }

    /** Opens the given stores, which must be tape stores, or else the tape stores of the volume. */
    public List<ArchiveStore> openTapes(Host host) throws FsException, IOException {
        StoreSet all = stores.open(host, settings(), false);
        List<ArchiveStore> tapes =
                all.all().stream().filter(TapeStores::isTapeStore).toList();
        if (!stores.isEmpty() || tapes.isEmpty()) {
            for (ArchiveStore store : all.requireAll().all()) {
                if (!TapeStores.isTapeStore(store)) {
                    all.close();
                    throw new FsException(
                            Errno.EINVAL,
                            store.location() + " is not a tape store: 'scoutfs archive store add --tape' creates one");
                }
            }
        }
        all.all().stream().filter(store -> !tapes.contains(store)).forEach(ArchiveStore::close);
        return tapes;
    }

    /** Opens a tape store like {@link #openTapes}, for a command that takes exactly one. */
    public ArchiveStore openTape(Host host) throws FsException, IOException {
        List<ArchiveStore> tapes = !stores.isEmpty() && stores.names().size() > 1 ? List.of() : openTapes(host);
        if (tapes.size() != 1) {
            tapes.forEach(ArchiveStore::close);
            throw new ParameterException(spec.commandLine(), "name one store with --store");
        }
        return tapes.getFirst();
    }
}
