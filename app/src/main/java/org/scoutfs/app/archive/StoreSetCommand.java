package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Traffic;
import org.scoutfs.archive.tape.Attachment;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive store set}: shows or changes how a store is used. */
@Command(
        name = "set",
        description = {
            "Show or change the traffic limits and the release check of a store, confirm its key, or attach its tape"
                    + " library.",
            "A limit applies separately to each agent and each command. Running agents follow a"
                    + " change within seconds. Programs that wait for their files have priority.",
            "Agents read the options of tape when they start. These need no volume if STORE is a directory or bucket."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive store set -p /mnt/volume far --upload-limit 50M --download-limit 200M",
            "  scoutfs archive store set -p /mnt/volume far --key-copy /media/stick/far.key",
            "  scoutfs archive store set -p /mnt/volume tape --tape /dev/sg4"
        })
final class StoreSetCommand extends ListingCommand {
    private static final String READ = "read";
    private static final String CHECKSUM = "checksum";

    @Mixin
    private VolumePath mount = new VolumePath();

    @Parameters(arity = "0..1", paramLabel = "STORE", description = "The name of the store.")
    private String name = "";

    @Option(
            names = "--upload-limit",
            paramLabel = "BYTES",
            converter = SettingValues.Limit.class,
            preprocessor = SettingValues.WithUnit.class,
            description = "Upload at most BYTES of contents per second: 1M or more. 0 or 'none' removes the limit.")
    private @Nullable Long up;

    @Option(
            names = "--download-limit",
            paramLabel = "BYTES",
            converter = SettingValues.Limit.class,
            preprocessor = SettingValues.WithUnit.class,
            description = "Download at most BYTES of contents per second: 1M or more. 0 or 'none' removes the limit.")
    private @Nullable Long down;

    @Option(
            names = "--release-check",
            paramLabel = "HOW",
            description = "How a copy in a bucket is checked before its file is released. 'read', the default,"
                    + " downloads the copy. 'checksum' trusts the server's checksum that it is unchanged.")
    private @Nullable String check;

    @Option(
            names = "--key-copy",
            paramLabel = "FILE",
            description = "Show a second copy of the key of an encrypted store, on a medium that you keep away from"
                    + " the hosts; - is standard input. Until then no file that needs the store is released, and no"
                    + " store is retired into it. Repeat it to test the copy.")
    private @Nullable String keyCopy;

    @Option(
            names = "--tape",
            paramLabel = "DEVICE",
            arity = "0..1",
            fallbackValue = NewStoreOptions.ONLY_DEVICE,
            description = "Make a tape store use this changer or single drive of this host, as /dev/sgN; default: the"
                    + " only one. It ends the former host's reservations of the drives.")
    private @Nullable String tape;

    @Option(
            order = HelpLayout.RARE,
            names = "--drives-only",
            description = "Only end the other host's reservations. It needs no STORE: use it before a restore from"
                    + " tape.")
    private boolean drivesOnly;

    @Mixin
    private BatchOptions batches = new BatchOptions();

    @Override
    protected void list(Output out) throws FsException, IOException {
        boolean ofTape = tape != null || drivesOnly || !batches.isEmpty();
        boolean ofTraffic = up != null || down != null || check != null;
        if (ofTape && (ofTraffic || keyCopy != null)) {
            throw mistake("give the options of tape in a command of their own");
        }
        requireLimit("--upload-limit", up);
        requireLimit("--download-limit", down);
        if (check != null && !check.equalsIgnoreCase(READ) && !check.equalsIgnoreCase(CHECKSUM)) {
            throw mistake("--release-check is 'read' or 'checksum', not '" + ShownText.of(check) + "'");
        }
        if (tape != null && tape.isBlank()) {
            throw mistake("--tape takes a device such as /dev/sg4, or nothing");
        }
        if (name.isEmpty() && !drivesOnly) {
            throw mistake("name a store");
        }
        AgentLog log = ArchiveTarget.log(commandLine().getCommandSpec());
        try (Host host = Host.system()) {
            if (ofTape) {
                attach(host).forEach(line -> out.decoration(line + "\n"));
                return;
            }
            try (VolumeStores stores = new VolumeStores(mount.get(), host, log)) {
                KnownStore known = stores.find(name);
                if (keyCopy != null) {
                    Path copy = NameText.path(keyCopy.equals("-") ? "/dev/stdin" : keyCopy);
                    KeyFiles.requireCopy(copy, NameText.path(mount.get()), known);
                }
                if (ofTraffic || keyCopy != null) {
                    stores.change(present -> change(present, known));
                }
                if (keyCopy != null) {
                    out.decoration("that is the key of the store " + known.name()
                            + ", so files can be released; keep the copy away from the hosts\n");
                }
                if (ofTraffic || keyCopy == null) {
                    show(stores.settings().traffic(known.id()), out);
                }
            }
        }
    }

    private List<String> attach(Host host) throws FsException, IOException {
        // To an attachment, no device means the only one, unless it has a batch size or a waiting time.
        if (NewStoreOptions.ONLY_DEVICE.equals(tape) && !batches.isEmpty()) {
            throw mistake("with --batch or --wait, name the device after --tape");
        }
        Attachment attachment = batches.with(NewStoreOptions.ONLY_DEVICE.equals(tape) ? null : tape);
        if (drivesOnly) {
            return List.of("this host can use the drives of " + attachment.takeOver(TapeAccess.ofHost(), host));
        }
        try (ArchiveStore store =
                ArchiveTarget.of(commandLine(), mount.get(), name).openTape(host)) {
            return attachment.attach(store, TapeAccess.ofHost(), host);
        }
    }

    private static void show(Traffic traffic, Output out) {
        String how = traffic.acceptsChecksum() ? CHECKSUM : READ;
        String text = "upload-limit:   %s\ndownload-limit: %s\nrelease-check:  %s\n"
                .formatted(
                        SettingValues.limitText(traffic.upBytesPerSecond()),
                        SettingValues.limitText(traffic.downBytesPerSecond()),
                        how);
        out.row(NamedValues.shownAs(text)
                .unsigned("upload_limit", traffic.upBytesPerSecond())
                .unsigned("download_limit", traffic.downBytesPerSecond())
                .text("release_check", how));
    }

    private void requireLimit(String option, @Nullable Long limit) {
        if (limit != null && limit != 0 && limit < Traffic.MIN_BYTES_PER_SECOND) {
            throw mistake(option + " is in bytes per second, and must be 1M or more, or 0 for no limit");
        }
    }

    private ArchiveSettings change(ArchiveSettings present, KnownStore examined) {
        KnownStore store = Objects.requireNonNull(present.store(examined.id()));
        if (keyCopy != null) {
            store = store.withKey(new KnownKey(examined.key().publicKey(), true));
        }
        Traffic before = store.traffic();
        return present.with(store.withTraffic(new Traffic(
                Objects.requireNonNullElse(up, before.upBytesPerSecond()),
                Objects.requireNonNullElse(down, before.downBytesPerSecond()),
                check == null ? before.acceptsChecksum() : check.equalsIgnoreCase(CHECKSUM))));
    }
}
