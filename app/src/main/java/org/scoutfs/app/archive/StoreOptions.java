package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option {@code --store}. */
public final class StoreOptions {
    /** How long a command waits for the other stores to open once the first one is open. */
    private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(30);

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets this field before call().
    private CommandSpec spec;

    @Option(
            order = HelpLayout.SHARED,
            names = {"-s", "--store"},
            paramLabel = "STORE",
            description = "Use this store: its name, a directory, or s3://BUCKET/PREFIX. Repeat the option for several"
                    + " stores.")
    private List<String> stores = List.of();

    private S3Options buckets = new S3Options();

    /** Applies the S3 options of a command that may be the first to name a bucket. */
    public void use(S3Options given) {
        buckets = given;
    }

    void name(String store) {
        stores = List.of(store);
    }

    /** Returns whether no store was given. */
    public boolean isEmpty() {
        return stores.isEmpty();
    }

    /** Returns the stores as the user gave them. Throws a usage error if there are none. */
    List<String> names() {
        if (stores.isEmpty()) {
            throw new MissingParameterException(
                    spec.commandLine(), spec.findOption("--store"), "Missing required option: '--store=STORE'");
        }
        return stores;
    }

    /** Returns whether any store was given by its name, which only a volume can resolve to a place. */
    boolean hasNames() {
        return stores.stream().anyMatch(StoreOptions::isName);
    }

    /** Returns the buckets that were given without options, which a volume may remember. */
    List<String> bareBuckets() {
        return stores.stream().filter(store -> isBareBucket(store, buckets)).toList();
    }

    private static boolean isBareBucket(String store, S3Options buckets) {
        return Storages.isRemote(store)
                && !store.contains("?")
                && buckets.given().isEmpty();
    }

    private static boolean isName(String store) {
        return KnownStore.NAME.matcher(store).matches() && !Files.isDirectory(NameText.path(store));
    }

    /** Makes buckets use the credentials of the agent for a mount. */
    void forMount(String mountPath) {
        buckets.forMount(ArchiveTarget.mountPoint(mountPath));
    }

    ObjectStorage storage(String store, Host host) throws IOException {
        return Storages.open(store, buckets, host);
    }

    /**
     * Returns the places of the given stores, in a form that other hosts can open too. A name, or a bucket without
     * options, is looked up in the volume's settings. A directory with that name in the working directory is used only
     * if it holds a store.
     */
    List<String> places(ArchiveSettings settings) {
        return stores.stream().map(store -> place(store, buckets, settings)).toList();
    }

    static String place(String store, S3Options buckets, ArchiveSettings settings) {
        boolean bare =
                isBareBucket(store, buckets) || KnownStore.NAME.matcher(store).matches() && !Storages.holdsStore(store);
        KnownStore known = bare ? settings.findStore(store) : null;
        try {
            return known == null ? Storages.fullPlace(store, buckets) : known.place();
        } catch (IOException e) {
            // The error is reported later, when the store is opened.
            return store;
        }
    }

    /** Opens the given stores. The caller can use the result to open further ones. */
    StoreOpener openNamed(Host host, ArchiveSettings settings) throws FsException, IOException {
        return new StoreOpener(place -> Storages.openStore(place, buckets, host), host, OPEN_NANOS)
                .openNamed(places(settings), settings);
    }

    /**
     * Opens the given stores or, if none were given, those of a volume. Some or all may be missing.
     *
     * @param withOthers whether to open the volume's other stores in addition to the given ones
     */
    StoreSet open(Host host, ArchiveSettings settings, boolean withOthers) throws FsException, IOException {
        StoreOpener opener = openNamed(host, settings);
        return (withOthers || isEmpty() ? opener.openKnown(settings) : opener).toSet(settings);
    }
}
