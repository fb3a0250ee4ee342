package org.scoutfs.app.archive;

import java.util.HexFormat;
import java.util.Map;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.agent.StrandedFiles;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.upkeep.ProtectionCheck;
import org.scoutfs.archive.upkeep.StoreMarks;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scoutfs archive store list}: lists the stores of a volume with their states. */
@Command(
        name = "list",
        description = {
            "List the stores of a volume, and the files whose contents are only in a store that it no" + " longer uses."
        },
        footer = {
            "",
            "States:",
            "  active    files are archived into it",
            "  retiring  it is only read; 'retire' has not ended",
            "  retired   another store has everything that it had",
            "  lost      it was given up with 'lose', or left out by 'restore --only'",
            "",
            "Example:",
            "  scoutfs archive store list -p /mnt/volume"
        })
final class StoreListCommand extends ListingCommand {
    private static final int MAX_NAMED = 20;

    @Mixin
    private VolumePath mount = new VolumePath();

    @Override
    protected void list(Output out) throws FsException {
        try (Host host = Host.system();
                VolumeStores stores = new VolumeStores(
                        mount.get(), host, ArchiveTarget.log(commandLine().getCommandSpec()))) {
            ArchiveSettings settings = stores.settings();
            if (settings.stores().isEmpty()) {
                remark("the volume has no store: 'scoutfs archive store add' gives it one");
                return;
            }
            int width = settings.stores().stream()
                    .mapToInt(store -> store.name().length())
                    .reduce(4, Math::max);
            String form = "%-" + width + "s  %-8s  %-19s  %s\n";
            out.decoration(form.formatted("NAME", "STATE", "SINCE", "PLACE"));
            Map<Long, StoreMarks> marks = StoreMarks.read(stores.volume(), settings.ids(KnownStore.State::isUsable));
            StringBuilder notes = new StringBuilder();
            for (KnownStore store : settings.stores()) {
                String line = form.formatted(
                        store.name(),
                        store.state().word(),
                        LocalTimes.text(store.sinceSeconds()),
                        ShownText.of(store.place()));
                NamedValues row = NamedValues.shownAs(line)
                        .text("name", store.name())
                        .text("store", HexFormat.of().toHexDigits(store.id()))
                        .text("state", store.state().word())
                        .unsigned("since", store.sinceSeconds())
                        .text("place", store.place());
                addSafety(store, marks.getOrDefault(store.id(), StoreMarks.NONE).protection(), row, notes);
                out.row(row);
            }
            out.decoration(notes.isEmpty() ? "" : "\n" + notes);
            NamedValues stranded = new NamedValues(NamedValues.Style.COLON);
            if (addStranded(stores.volume(), settings, stranded)) {
                out.decoration("\n");
                out.row(stranded);
            }
        }
    }

    private static void addSafety(KnownStore store, ProtectionCheck check, NamedValues row, StringBuilder notes) {
        KnownKey key = store.key();
        if (!key.publicKey().isEmpty()) {
            row.text("key", key.publicKey()).text("key_copy", key.confirmed() ? "confirmed" : "unconfirmed");
            notes.append("%s: encrypted with the key %s; %s second copy was shown\n"
                    .formatted(store.name(), key.publicKey(), key.confirmed() ? "a" : "no"));
        }
        if (check.seconds() != 0) {
            row.text("versions", check.found().word()).unsigned("versions_tested", check.seconds());
            notes.append("%s: %s (tested %s)\n"
                    .formatted(store.name(), check.found().text(), LocalTimes.text(check.seconds())));
        }
    }

    /**
     * Adds to the output the files whose contents are only in stores that are no longer used. Returns false if the
     * volume has no such stores.
     */
    static boolean addStranded(Volume volume, ArchiveSettings settings, NamedValues values) throws FsException {
        StrandedFiles found = StrandedFiles.read(volume, settings);
        if (found == null) {
            return false;
        }
        values.unsigned("only_in_unused_stores", found.count());
        if (found.next() != null) {
            values.text("search", "not complete; the agent searches for more such files");
        }
        int number = 0;
        for (long ino : found.first().stream().limit(MAX_NAMED).toList()) {
            values.text("only_in_unused_store_" + ++number, volume.name(ino));
        }
        return true;
    }
}
