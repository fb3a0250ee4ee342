package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Traffic;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive store set}: shows or changes the traffic limits and the release check of a store. */
@Command(
        name = "set",
        description = {
            "Show or change the traffic limits and the release check of a store.",
            "A limit applies separately to each agent and each command. Running agents follow a"
                    + " change within seconds. Programs that wait for their files have priority."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive store set -p /mnt/volume far --upload-limit 50M --download-limit 200M",
            "  scoutfs archive store set -p /mnt/volume far --upload-limit 0",
            "  scoutfs archive store set -p /mnt/volume far --release-check checksum"
        })
final class StoreSetCommand extends ListingCommand {
    private static final String READ = "read";
    private static final String CHECKSUM = "checksum";

    @Mixin
    private VolumePath mount = new VolumePath();

    @Parameters(paramLabel = "STORE", description = "The name of the store, or its directory or bucket.")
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

    @Override
    protected void list(Output out) throws FsException, IOException {
        requireLimit("--upload-limit", up);
        requireLimit("--download-limit", down);
        if (check != null && !check.equalsIgnoreCase(READ) && !check.equalsIgnoreCase(CHECKSUM)) {
            throw mistake("--release-check is 'read' or 'checksum', not '" + ShownText.of(check) + "'");
        }
        try (Host host = Host.system();
                VolumeStores stores = new VolumeStores(
                        mount.get(), host, ArchiveTarget.log(commandLine().getCommandSpec()))) {
            KnownStore known = stores.find(name);
            Traffic traffic = known.traffic();
            if (up != null || down != null || check != null) {
                traffic = stores.change(present -> change(present, known.id())).traffic(known.id());
            }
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
    }

    private void requireLimit(String option, @Nullable Long limit) {
        if (limit != null && limit != 0 && limit < Traffic.MIN_BYTES_PER_SECOND) {
            throw mistake(option + " is in bytes per second, and must be 1M or more, or 0 for no limit");
        }
    }

    private ArchiveSettings change(ArchiveSettings present, long id) {
        KnownStore store = Objects.requireNonNull(present.store(id));
        Traffic before = store.traffic();
        return present.with(store.withTraffic(new Traffic(
                Objects.requireNonNullElse(up, before.upBytesPerSecond()),
                Objects.requireNonNullElse(down, before.downBytesPerSecond()),
                check == null ? before.acceptsChecksum() : check.equalsIgnoreCase(CHECKSUM))));
    }
}
