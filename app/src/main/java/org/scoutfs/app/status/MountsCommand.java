package org.scoutfs.app.status;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.Columns;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.FsException;
import org.scoutfs.format.MountedClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs mounts}. */
@Command(
        name = "mounts",
        description = {
            "Show every mount of the cluster with its address, quorum slot and role.",
            "For the mounts of this host, also show the directory, the age, the cluster locks and the last commit."
        },
        footer = {
            "",
            "A mount that is still waiting for a leader is shown once a leader knows it. A mount that crashed is shown"
                    + " until it was fenced.",
            "",
            "Examples:",
            "  scoutfs mounts                 all volumes that are mounted on this host",
            "  scoutfs mounts /dev/vg/meta    the volume of this metadata device"
        })
public final class MountsCommand extends ListingCommand {
    private static final List<String> HEADINGS =
            List.of("Rid", "Address", "Slot", "Role", "Locks", "Commit", "Mounted", "Directory");
    private static final String UNKNOWN = "-";

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "META-DEVICE",
            description = "Look at the volume of this metadata device only.")
    private @Nullable Path meta;

    /** One mount: {@code client} is null if no server knows it, {@code local} if it is on another host. */
    private record Entry(
            VolumeState state,
            long rid,
            @Nullable MountedClient client,
            @Nullable MountFacts local) implements Row {
        String role() {
            if (local != null && !local.get("state").equals("ready")) {
                return local.get("state");
            }
            return slot() < 0 ? "client" : state.leads(rid) ? "leader" : "member";
        }

        int slot() {
            return state.slotOf(rid);
        }

        /** Empty if it is not known. */
        String said(String file) {
            return local == null ? "" : local.get(file);
        }

        List<String> cells() {
            String commit = duration(said("last_commit_secs"));
            return List.of(
                    "%016x".formatted(rid),
                    client == null ? UNKNOWN : client.addr().dotted(),
                    slot() < 0 ? UNKNOWN : Integer.toString(slot()),
                    role(),
                    said("locks_held").isEmpty() ? UNKNOWN : said("locks_held"),
                    commit.equals(UNKNOWN) ? UNKNOWN : commit + " ago",
                    duration(said("mounted_secs")),
                    said("mountpoint").isEmpty() ? UNKNOWN : said("mountpoint"));
        }

        @Override
        public void fields(FieldSink to) {
            to.text("fsid", state.id());
            to.text("rid", "%016x".formatted(rid));
            to.text("role", role());
            if (client != null) {
                to.text("address", client.addr().dotted());
            }
            if (slot() >= 0) {
                to.unsigned("quorum_slot_nr", slot());
            }
            if (local != null) {
                to.text("mountpoint", local.mountPoint());
                to.text("ident", local.ident());
                number(to, "locks_held", "locks_held", 1);
                number(to, "mounted_ms", "mounted_secs", 1000);
                number(to, "last_commit_ms", "last_commit_secs", 1000);
            }
        }

        private void number(FieldSink to, String name, String file, int factor) {
            if (!said(file).isEmpty()) {
                to.unsigned(name, Math.round(Double.parseDouble(said(file)) * factor));
            }
        }
    }

    @Override
    protected void list(Output out) throws FsException {
        List<MountFacts> mounts = VolumeState.mounts();
        mounts.stream().filter(mount -> !mount.isUp()).forEach(mount -> err().println(silent(mount)));
        VolumeState.forEach(meta, mounts, volume -> {
            List<Entry> entries = entries(volume, volume.local(mounts));
            List<List<String>> table = new ArrayList<>(List.of(HEADINGS));
            entries.forEach(entry -> table.add(entry.cells()));
            out.decoration(volume.heading() + Columns.rightAligned(table));
            entries.forEach(out::row);
        });
    }

    private static String silent(MountFacts mount) {
        String directory = mount.mountPoint();
        return mount.isDead()
                ? "the daemon of '" + directory + "' has died: 'scoutfs umount " + directory + "' takes the mount away"
                : "the daemon of " + mount.ident() + " does not answer";
    }

    private static List<Entry> entries(VolumeState state, List<MountFacts> mounts) {
        Map<Long, MountFacts> local = new LinkedHashMap<>();
        mounts.forEach(mount -> local.put(Long.parseUnsignedLong(mount.rid(), 16), mount));
        List<Entry> entries = new ArrayList<>();
        state.clients().forEach((rid, client) -> entries.add(new Entry(state, rid, client, local.remove(rid))));
        local.forEach((rid, mount) -> entries.add(new Entry(state, rid, null, mount)));
        return entries;
    }

    /** @param seconds empty if they are not known */
    static String duration(String seconds) {
        return seconds.isEmpty() ? UNKNOWN : Amounts.shortDuration(Double.parseDouble(seconds));
    }
}
