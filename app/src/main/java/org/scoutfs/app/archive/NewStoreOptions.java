package org.scoutfs.app.archive;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.backend.StorageOptions;
import org.scoutfs.archive.backend.s3.S3Kind;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.PlaceInUseException;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.tape.Attachment;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.archive.tape.TapeSettings;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that decide how a new store keeps file contents. */
final class NewStoreOptions {
    static final String ONLY_DEVICE = "auto";

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets this field before call().
    private CommandSpec spec;

    @Option(
            names = "--packed",
            description = "Combine small files into packs of 64 MiB. Use it for tape gateways and for millions of"
                    + " small files. Buckets are always packed.")
    private boolean packed;

    @Option(
            order = HelpLayout.RARE,
            names = "--contents",
            paramLabel = "PLACE",
            description = "Keep the contents of files in this separate, empty directory or bucket, such as a bucket"
                    + " that allows only a cold storage class. The store itself keeps everything else, and"
                    + " remembers this place with its options.")
    private @Nullable String contents;

    @Option(
            names = "--tape",
            paramLabel = "DEVICE",
            arity = "0..1",
            fallbackValue = ONLY_DEVICE,
            description = "Keep the contents of files on tape (experimental). DEVICE is a changer or single drive,"
                    + " as /dev/sgN; default: the only one. The directory or bucket of the store keeps"
                    + " everything else.")
    private @Nullable String tape;

    @Option(
            order = HelpLayout.RARE,
            names = "--insecure-http",
            description = "Allow an endpoint with http:// on another host. The network can then read all files, unless"
                    + " the store is encrypted, and can forge answers.")
    private boolean insecureHttp;

    @Mixin
    PublicOption exposure = new PublicOption();

    @Mixin
    private BatchOptions batches = new BatchOptions();

    @Nullable
    String contents() {
        return contents;
    }

    boolean isTape() {
        return tape != null;
    }

    boolean isEmpty() {
        return !packed && contents == null && tape == null;
    }

    /** Rejects options that cannot be combined. */
    void check() {
        if (tape != null && (packed || contents != null)) {
            throw new ParameterException(spec.commandLine(), "--tape goes with neither --packed nor --contents");
        }
        if (tape != null && tape.isBlank()) {
            throw new ParameterException(spec.commandLine(), "--tape takes a device such as /dev/sg4, or nothing");
        }
        if (tape == null && !batches.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--batch and --wait need --tape");
        }
        Attachment _ = attachment();
    }

    /** Refuses plain HTTP beyond loopback, unless the user has asked for it or the volume has this place already. */
    void requireTls(String fullPlace, ArchiveSettings settings) throws FsException {
        String server = S3Kind.plainServer(fullPlace);
        if (!server.isEmpty()
                && !insecureHttp
                && settings.stores().stream()
                        .noneMatch(known -> S3Kind.plainServer(known.place()).equals(server)
                                && StorageKinds.withoutOptions(known.place())
                                        .equals(StorageKinds.withoutOptions(fullPlace)))) {
            throw new FsException(
                    Errno.EPERM,
                    server + " is reached without TLS, so the network could read the store and forge answers",
                    new Advice("use an endpoint with https://, or give --insecure-http if you trust that network"));
        }
    }

    private @Nullable Attachment attachment() {
        return tape == null ? null : batches.with(tape.equals(ONLY_DEVICE) ? null : tape);
    }

    /** Creates a store for a volume in an empty place, and prints a confirmation. */
    void make(String place, KnownKey key, StorageOptions options, Volume volume, Host host, AgentLog log)
            throws FsException {
        boolean packs = packed || Storages.isRemote(contents == null ? place : contents);
        NewStore made = new NewStore(host.random().nextNonZeroLong(), volume.fsid(), packs, key.publicKey());
        try (ObjectStorage control = open(place, options, volume, host)) {
            TapeSettings settings = tapeSettings(volume, host);
            exposure.requirePrivate(control, key);
            if (settings != null) {
                made.create(control, settings);
            } else if (contents == null) {
                made.create(control);
            } else {
                try (ObjectStorage other = open(Storages.fullPlace(contents, options), options, volume, host)) {
                    exposure.requirePrivate(other, key);
                    made.create(control, other);
                    warnOfServer(other, log);
                }
            }
            warnOfServer(control, log);
            ArchiveStore store = ArchiveStore.openControl(control, made.id());
            // An empty store needs no verification yet.
            VerifyState.begunAt(host.clock().wallTime().seconds()).write(store.storage());
            String exposure = store.exposure();
            if (!exposure.isEmpty()) {
                log.problem(ArchiveTrouble.exposed(exposure));
            }
            log.plain("%s is %s archive store of the volume with fsid %016x"
                    .formatted(
                            Storages.displayName(place),
                            ArchiveSettings.read(volume).stores().isEmpty() ? "the" : "a further",
                            volume.fsid()));
            if (settings != null) {
                log.plain("it " + Attachment.text(settings) + "; give it cartridges with "
                        + TapeStores.command("label", Storages.displayName(place), "--blank COUNT"));
            }
        } catch (IOException e) {
            Errno errno = e instanceof PlaceInUseException ? Errno.EEXIST : Failures.errno(e);
            throw new FsException(errno, "cannot make a store: " + Reason.of(e), e);
        }
    }

    private static void warnOfServer(ObjectStorage storage, AgentLog log) throws IOException {
        String warning = storage.durabilityWarning();
        if (!warning.isEmpty()) {
            log.problem("warning: " + warning);
        }
    }

    private @Nullable TapeSettings tapeSettings(Volume volume, Host host) throws FsException, IOException {
        Attachment attachment = attachment();
        if (attachment == null) {
            return null;
        }
        TapeSettings settings = attachment.settings(TapeAccess.ofHost(), host);
        if (!TapeAccess.isSimulated()) {
            LibraryOwners.requireNoOther(settings.library(), volume.fsid());
        }
        return settings;
    }

    private ObjectStorage open(String place, StorageOptions options, Volume volume, Host host)
            throws FsException, IOException {
        if (Storages.isRemote(place)) {
            requireTls(Storages.fullPlace(place, options), ArchiveSettings.read(volume));
        } else {
            ArchiveTarget.requireOutside(volume, NameText.path(place));
        }
        return Storages.open(place, options, host);
    }
}
