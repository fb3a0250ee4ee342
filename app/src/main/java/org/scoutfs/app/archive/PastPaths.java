package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.mount.FuseAccess;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.past.Catalogs;
import org.scoutfs.archive.past.Past;
import org.scoutfs.archive.past.WholePast;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.tape.OwnFetcher;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.archive.volume.AgentQuestions;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.log.LogSetup;
import org.scoutfs.common.progress.WaitLine;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.NameText;
import picocli.CommandLine;

/**
 * Finds the volume of each path that a command names, and the way to its past. Root, and whoever names stores, reads
 * the stores in this process. All others ask the agent. Not thread-safe.
 */
final class PastPaths implements AutoCloseable {
    /** The help text that all commands about the past share. */
    static final String HELP = "Users see their own files, and need an archive agent on this host. Root needs no agent,"
            + " and sees all files by the paths that they had. If a path is on no mounted volume and --store names a"
            + " place, the path begins at the root of the lost volume.";

    private final Host host = Host.system();
    private final AgentQuestions questions = new AgentQuestions(host.clock());
    private final StoreOptions stores;
    private final @Nullable String namedVolume;
    private final @Nullable RestoreSources sources;
    private final Consumer<String> remarks;
    private final AgentLog log;
    private final MountTable mounts;

    /** The pasts that this process reads itself, by mount point. The empty text stands for a lost volume. */
    private final Map<String, Optional<Past>> pasts = new HashMap<>();

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** @param sources null if the command reads no contents, and so opens only catalogs */
    PastPaths(CommandLine command, ArchiveTarget target, @Nullable RestoreSources sources) throws IOException {
        LogSetup.onlyProblems();
        this.stores = target.stores();
        this.namedVolume = command.getParseResult().matchedOptionValue("--path", null);
        this.sources = sources;
        this.log = ArchiveTarget.ofCaller(target.log());
        this.mounts = MountTable.read();
        Set<String> said = new HashSet<>();
        this.remarks = text -> {
            if (said.add(text)) {
                WaitLine.println(command.getErr(), command.getCommandName() + ": " + text);
            }
        };
        if (sources != null) {
            questions.expectingAgent();
        }
    }

    HostClock clock() {
        return host.clock();
    }

    /** @param follows whether a symbolic link to a directory is followed in the last name too */
    UserPath resolve(String given, boolean follows) throws FsException, IOException {
        UserPath path = UserPath.of(given, follows, questions);
        MountTable.Entry mount = mounts.around(path.path());
        // After a chroot into a volume, the table does not have its mount.
        if (stores.isEmpty() && (mount == null || !FuseAccess.isRoot())) {
            return path;
        }
        if (mount != null && mount.type().endsWith("scoutfs")) {
            if (!pasts.containsKey(mount.mountPoint())) {
                pasts.put(mount.mountPoint(), openMounted(mount.mountPoint()));
            }
            Path inside = NameText.path(mount.root()).resolve(mount.directory().relativize(path.path()));
            return Objects.requireNonNull(pasts.get(mount.mountPoint()))
                    .map(past -> path.in(past, inside, mount.directory().equals(path.path())))
                    .orElse(path);
        }
        if (stores.isEmpty() || stores.hasNames() || namedVolume != null) {
            throw new FsException(
                    Errno.EINVAL,
                    "it is not on a mounted ScoutFS volume; if the volume is lost, give --store the place of a store,"
                            + " and leave out -p");
        }
        if (!pasts.containsKey("")) {
            pasts.put("", Optional.of(open(ArchiveSettings.NONE, null)));
        }
        return UserPath.ofLostVolume(
                given, Objects.requireNonNull(pasts.get("")).orElseThrow(), questions);
    }

    /** Returns nothing if the stores are hidden from this process, as from the root of a container. */
    private Optional<Past> openMounted(String mountPoint) throws FsException, IOException {
        Volume volume = null;
        ArchiveSettings settings = ArchiveSettings.NONE;
        try {
            volume = new MountedVolume(mountPoint);
            opened.push(volume);
            settings = ArchiveSettings.read(volume);
        } catch (FsException e) {
            if (e.errno() != Errno.EPERM && e.errno() != Errno.EACCES) {
                throw e;
            }
        }
        if (namedVolume != null && volume != null) {
            try (Volume named = new MountedVolume(namedVolume)) {
                if (named.fsid() != volume.fsid()) {
                    throw new FsException(Errno.EXDEV, "it is not on the volume at " + namedVolume);
                }
            }
        }
        if (stores.isEmpty() && settings.ids(KnownStore.State::isUsable).isEmpty()) {
            return Optional.empty();
        }
        stores.forMount(mountPoint);
        return Optional.of(open(settings, volume));
    }

    private Past open(ArchiveSettings settings, @Nullable Volume volume) throws FsException, IOException {
        if (sources == null) {
            return new WholePast(catalogs(settings), StoreSet.of(List.of(), host), volume, log, remarks);
        }
        RestoreSources.Opened found = sources.open(stores, settings, host, remarks);
        StoreSet set = found.stores();
        opened.push(set);
        if (set.all().stream().anyMatch(TapeStores::isTapeStore)) {
            opened.push(new OwnFetcher(set.all(), TapeAccess.ofHost(), host, remarks));
        }
        // A store that was not named may hold the states of another volume.
        List<Long> fsids = found.namedFsids();
        Catalogs catalogs = Catalogs.of(set, store -> fsids.isEmpty() || fsids.contains(store.fsid()), remarks);
        WholePast past = new WholePast(catalogs, set, volume, log, remarks);
        opened.push(past::writeJournal);
        return past;
    }

    /** Opens the catalogs of the named stores, or else of the volume's, but not the places of their contents. */
    private Catalogs catalogs(ArchiveSettings settings) {
        Catalogs catalogs = new Catalogs(host, remarks);
        List<String> places = stores.isEmpty()
                ? settings.stores().stream()
                        .filter(store -> store.state().isUsable())
                        .map(KnownStore::place)
                        .toList()
                : stores.places(settings);
        for (String place : places) {
            try {
                ObjectStorage storage = stores.storage(place, host);
                opened.push(storage);
                ArchiveStore store =
                        ArchiveStore.openControl(storage, host.random().nextLong());
                settings.requireKeyOf(store);
                catalogs.add(store);
            } catch (IOException e) {
                catalogs.addFailed(place, e);
            }
        }
        return catalogs;
    }

    @Override
    public void close() {
        for (AutoCloseable each : opened) {
            try {
                each.close();
            } catch (Exception e) {
                remarks.accept(Reason.of(e));
            }
        }
        host.close();
    }
}
