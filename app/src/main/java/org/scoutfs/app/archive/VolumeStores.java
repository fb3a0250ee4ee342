package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.backend.StorageOptions;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.archive.hosts.Journal;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.space.LastingCopies;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.Timeouts;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountCalls;
import org.scoutfs.host.Host;

/** A mounted volume with its stores and archive settings, for the commands that change them. Only root can open it. */
final class VolumeStores implements AutoCloseable {
    /**
     * How long a command waits for the other stores to open once the first one is open. On a busy host, loading the
     * client for buckets alone may take more than ten seconds.
     */
    static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(60);

    /**
     * How long a change of the settings waits for the other stores to open. A store that is late gets the change from
     * its agent.
     */
    private static final long PUBLISH_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final String path;
    private final Host host;
    private final AgentLog log;
    private final Volume volume;

    VolumeStores(String path, Host host, AgentLog log) throws FsException {
        if (MountCalls.geteuid() != 0) {
            throw ArchiveTarget.noStore(path);
        }
        this.path = path;
        this.host = host;
        this.log = ArchiveTarget.ofCaller(log);
        this.volume = MountedVolume.supported(path);
    }

    Volume volume() {
        return volume;
    }

    ArchiveSettings settings() throws FsException {
        return ArchiveSettings.read(volume);
    }

    /** Finds a store by its name, its place or its id. */
    KnownStore find(String text) throws FsException {
        KnownStore known = settings().findStore(text);
        if (known == null) {
            throw new FsException(
                    Errno.ENOENT,
                    "the volume at " + path + " has no store '" + text + "'",
                    new Advice("'scoutfs status' shows its stores"));
        }
        return known;
    }

    /** Throws if a retired store may have last copies again. */
    void requireNotNeededAgain(KnownStore known) throws FsException {
        if (settings().isNeededAgain(known)) {
            throw new FsException(Errno.EBUSY, neededAgain(known), new Advice(known.takeBackAdvice()));
        }
    }

    static String neededAgain(KnownStore retired) {
        return "the retired store " + retired.shown() + " may have last copies, because its heir is no longer in use";
    }

    /** Returns a store of a set, or throws why it is missing. */
    static ArchiveStore require(StoreSet opened, KnownStore known) throws FsException {
        ArchiveStore store = opened.store(known.id());
        if (store == null) {
            IOException why = Objects.requireNonNull(opened.whyMissing(known.id()));
            String message = "the store " + known.shown() + " cannot be opened: " + Reason.of(why);
            throw Timeouts.isTimeout(why)
                    ? new FsException(Errno.ETIMEDOUT, message, new Advice(Timeouts.ADVICE))
                    : new FsException(
                            Errno.ENOENT,
                            message,
                            new Advice(
                                    "make it available again. If it has moved, give its new place to 'scoutfs archive"
                                            + " store add'; if it is gone, use 'scoutfs archive store lose'"));
        }
        return store;
    }

    /**
     * Throws if a store that is neither lost nor retired has this name, or is expected at this place. If the place of a
     * store in use is empty, its file system is usually just not mounted.
     */
    static void requireFree(ArchiveSettings settings, long id, String name, String place) throws FsException {
        for (KnownStore other : settings.stores()) {
            if (other.id() != id && other.state().isUsable() && other.isCalled(place)) {
                throw new FsException(
                        Errno.EEXIST,
                        "the store " + other.shown() + " should be in that place, and is not",
                        new Advice((Storages.isRemote(place)
                                        ? "if the bucket keeps versions, see 'Get a bucket back' in backup.md"
                                        : "mount its file system")
                                + "; only if the store is gone for good, run 'scoutfs archive store lose "
                                + other.name() + "' first"));
            }
            if (other.id() != id && other.name().equals(name) && other.state().isUsable()) {
                throw new FsException(
                        Errno.EEXIST,
                        "the volume has the store " + other.shown() + " already, which is "
                                + other.state().word(),
                        new Advice("choose another name"));
            }
        }
    }

    /** Throws if a store that exists must not get this entry in the volume's settings. */
    void requireUsable(KnownStore entry, ArchiveStore store, UnencryptedOption unencrypted)
            throws FsException, IOException {
        ArchiveSettings settings = settings();
        settings.requireKeyOf(store);
        if (store.publicKey().isEmpty()
                && entry.state().isUsable()
                && !settings.ids(KnownStore.State::isUsable).contains(store.id())) {
            unencrypted.checkAdded(settings, entry.name());
        }
        if (settings.store(store.id()) == null && !Handover.mayAdopt(volume, store)) {
            Ownership.requireReader(volume, path, store);
        }
        for (Path directory : store.directories()) {
            ArchiveTarget.requireOutside(volume, directory);
        }
        requireFree(settings, entry.id(), entry.name(), entry.place());
        if (store.recordName().equals(ArchiveStore.RECORD)) {
            // Opening fails if this would be the volume's second store of store version 1 or 2.
            open(settings.with(entry)).close();
        }
    }

    /** Returns a sentence that says what the volume does with one of its stores. */
    String use(String name, ArchiveStore store) throws FsException {
        KnownStore known = find(name);
        String accept = "'scoutfs archive store accept " + name + "'";
        return "the volume has the store " + name + "; "
                + (known.state().isEnded()
                        ? "it stays " + known.state().word() + " until you run " + accept
                        : Ownership.isOwner(volume, store)
                                ? "its agents archive into it"
                                : "it belongs to another volume, so files are only staged from it"
                                        + (Handover.mayAdopt(volume, store) ? " until you run " + accept : ""));
    }

    /** Opens the usable stores of some settings. Some or all may be missing. */
    StoreSet open(ArchiveSettings settings) throws FsException, IOException {
        return open(path, host, settings, OPEN_NANOS);
    }

    static StoreSet open(String path, Host host, ArchiveSettings settings, long timeoutNanos)
            throws FsException, IOException {
        StorageOptions options = new S3Options().forMount(ArchiveTarget.mountPoint(path));
        return new StoreOpener(place -> Storages.openStore(place, options, host), host, timeoutNanos)
                .openKnown(settings)
                .toSet(settings);
    }

    /** Changes the settings in the volume, writes them to the stores, and says if no file can be released now. */
    ArchiveSettings change(ArchiveSettings.Change change) throws FsException, IOException {
        ArchiveSettings before = settings();
        ArchiveSettings changed = ArchiveSettings.change(volume, host.clock(), change);
        try (StoreSet stores = open(path, host, changed, PUBLISH_NANOS)) {
            publish(stores);
            noteChanges(new Journal(volume, stores, log), before, changed);
            LastingCopies.Shortage shortage = new LastingCopies(stores, stores.wanted(volume)).shortage(Rule.DEFAULT);
            if (shortage != null
                    && stores.missing().isEmpty()
                    && changed.minCopies() != ArchiveSettings.MinCopies.EARLIER) {
                log.problem("files stay online unless a rule names their stores: " + shortage.text());
            }
        }
        return changed;
    }

    private static void noteChanges(Journal journal, ArchiveSettings before, ArchiveSettings after) {
        for (Setting setting : Setting.values()) {
            if (before.value(setting) != after.value(setting)) {
                String from = SettingValues.text(setting, before.value(setting));
                String to = SettingValues.text(setting, after.value(setting));
                journal.note(Event.Kind.POLICY, 0, 0, setting.word() + " from " + from + " to " + to);
            }
        }
        for (KnownStore store : after.stores()) {
            KnownStore was = before.store(store.id());
            if (!store.equals(was)) {
                String what = was == null
                        ? "added"
                        : was.state() == store.state()
                                ? "changed"
                                : store.state().word();
                journal.note(
                        Event.Kind.POLICY,
                        store.id(),
                        0,
                        "store " + what + ", at " + StorageKinds.withoutOptions(store.place()));
            }
        }
        journal.write();
    }

    /** Notes in the journal a change of the policy that is not one of the settings. */
    void note(String change) throws FsException, IOException {
        try (StoreSet stores = open(path, host, settings(), PUBLISH_NANOS)) {
            Journal journal = new Journal(volume, stores, log);
            journal.note(Event.Kind.POLICY, 0, 0, change);
            journal.write();
        }
    }

    /** Writes the settings of the volume to its stores. That may take minutes if a store hangs. */
    private void publish(StoreSet stores) throws FsException {
        stores.writeSettings(volume, log);
        stores.missing()
                .forEach(store -> log.problem("the volume has the change, and an agent will write it to the store "
                        + stores.shown(store.id()) + " later: " + Reason.of(store.why())));
    }

    @Override
    public void close() throws FsException {
        volume.close();
    }
}
