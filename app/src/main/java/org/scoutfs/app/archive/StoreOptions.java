package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.s3.S3Options;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The stores that a command of {@code scoutfs archive} works on. */
public final class StoreOptions {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @Option(
            names = {"-s", "--store"},
            paramLabel = "STORE",
            description = "Use this store: a directory, or s3://BUCKET/PREFIX. Repeat the option for several stores.")
    private List<String> stores = List.of();

    @Mixin
    private S3Options buckets = new S3Options();

    /** Whether none was named: some commands then ask the mount, as users do. */
    public boolean isEmpty() {
        return stores.isEmpty();
    }

    /** As the user named them: at least one. */
    List<String> names() {
        if (stores.isEmpty()) {
            throw new MissingParameterException(
                    spec.commandLine(), spec.findOption("--store"), "Missing required option: '--store=STORE'");
        }
        return stores;
    }

    ObjectStorage storage(String store, Host host) throws IOException {
        return Storages.open(store, buckets, host);
    }

    /** All stores that were named. */
    public List<ArchiveStore> open(Host host) throws FsException {
        List<ArchiveStore> opened = new ArrayList<>();
        for (String store : names()) {
            opened.add(open(store, host));
        }
        requireApart(opened);
        return opened;
    }

    /** The one store that was named, which must be a tape store. */
    public ArchiveStore openTape(Host host) throws FsException {
        if (names().size() > 1) {
            throw new ParameterException(spec.commandLine(), "name one store");
        }
        return requireTape(open(stores.getFirst(), host));
    }

    public static ArchiveStore requireTape(ArchiveStore store) throws FsException {
        if (!store.isTape()) {
            store.close();
            throw new FsException(
                    Errno.EINVAL, store.location() + " is no tape store: 'scoutfs archive init --tape' makes one");
        }
        return store;
    }

    /**
     * Those of the named stores that can be opened: at least one.
     *
     * @param problems gets a sentence for each other one
     */
    List<ArchiveStore> openAvailable(Host host, Consumer<String> problems) throws FsException {
        return openAvailable(host, problems, false);
    }

    /** As {@link #openAvailable(Host, Consumer)}. An agent also needs the settings of a tape store. */
    List<ArchiveStore> openAvailableToAgent(Host host, Consumer<String> problems) throws FsException {
        return openAvailable(host, problems, true);
    }

    private List<ArchiveStore> openAvailable(Host host, Consumer<String> problems, boolean needsSettings)
            throws FsException {
        List<ArchiveStore> opened = new ArrayList<>();
        for (int i = 0; i < names().size(); i++) {
            try {
                ArchiveStore store = open(stores.get(i), host);
                if (needsSettings && store.isTape()) {
                    requireSettings(store);
                }
                opened.add(store);
            } catch (FsException e) {
                if (opened.isEmpty() && i == stores.size() - 1) {
                    throw e;
                }
                problems.accept("going on without the store " + stores.get(i) + ": " + e.getMessage());
            }
        }
        requireApart(opened);
        return opened;
    }

    private ArchiveStore open(String store, Host host) throws FsException {
        try {
            return Storages.openStore(store, buckets, host);
        } catch (IOException e) {
            Errno errno = e.getCause() instanceof AccessDeniedException
                    ? Errno.EACCES
                    : e.getCause() instanceof ObjectException ? Errno.EIO : Errno.ENOENT;
            throw new FsException(errno, Reason.of(e), e);
        }
    }

    private static void requireSettings(ArchiveStore store) throws FsException {
        try {
            store.tape().settings();
        } catch (IOException e) {
            store.close();
            throw new FsException(Errno.EIO, Reason.of(e), e);
        }
    }

    /** Two stores that use the same attribute of files would take each other's records away. */
    private static void requireApart(List<ArchiveStore> stores) throws FsException {
        Map<String, ArchiveStore> records = new HashMap<>();
        for (ArchiveStore store : stores) {
            ArchiveStore other = records.put(store.recordName(), store);
            if (other != null) {
                throw new FsException(
                        Errno.EINVAL,
                        other.id() == store.id()
                                ? other.location() + " and " + store.location() + " are the same store"
                                : "of several stores only one can be of version 1 or 2: make " + store.location()
                                        + " anew with 'scoutfs archive init'");
            }
        }
    }
}
