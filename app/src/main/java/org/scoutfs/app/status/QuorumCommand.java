package org.scoutfs.app.status;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.output.Columns;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.quorum.LeaderFinder;
import org.scoutfs.quorum.SlotUse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs quorum}: what concerns elections. */
@Command(
        name = "quorum",
        description = "Show the state of elections.",
        footer = {"", "Example:", "  scoutfs quorum status /dev/vg/meta"},
        subcommands = QuorumCommand.Status.class)
public final class QuorumCommand extends CommandWithHelp implements Runnable {
    @Override
    public void run() {
        throw mistake("name what to do: status");
    }

    /** {@code scoutfs quorum status}. */
    @Command(
            name = "status",
            description = {
                "Show the leader of a volume, and each quorum slot as the metadata device has it.",
                "Also show what the members of this host say: the contents of their files quorum/status."
            },
            footer = {
                "",
                "Event: what the slot's mount recorded last. begin: takes part; term: has seen this term; elect: was"
                    + " elected; fence: leads, earlier leaders are fenced; stop: its server has stopped; end: left the"
                    + " quorum. A slot whose mount has crashed looks as it was left; Server is 'fenced' once it was"
                    + " fenced.",
                "",
                "Examples:",
                "  scoutfs quorum status                 all volumes mounted on this host",
                "  scoutfs quorum status /dev/vg/meta    the volume of this metadata device"
            })
    static final class Status extends ListingCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "META-DEVICE",
                description = "Look at the volume of this metadata device only.")
        private @Nullable Path meta;

        @Override
        protected void list(Output out) throws FsException {
            List<MountFacts> mounts = VolumeState.mounts();
            VolumeState.forEach(meta, mounts, volume -> {
                List<Slot> slots = new ArrayList<>();
                volume.slots().forEach((nr, block) -> slots.add(Slot.of(volume, nr, block)));
                List<MountFacts> members = volume.local(mounts).stream()
                        .filter(mount -> !mount.get("quorum/status").isEmpty())
                        .toList();
                out.row(new VolumeRow(volume, slots, members));
            });
        }
    }

    /** @param members of this host */
    private record VolumeRow(VolumeState volume, List<Slot> slots, List<MountFacts> members) implements Row {
        @Override
        public String text() {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("Slot", "Address", "Rid", "Event", "Term", "Server"));
            slots.forEach(slot -> rows.add(slot.cells()));
            StringBuilder text = new StringBuilder(volume.heading()).append(Columns.rightAligned(rows));
            slots.forEach(slot -> text.append(slot.note()));
            if (volume.secure()) {
                text.append("the volume is secure: only hosts that can read its metadata device take part\n");
            }
            members.forEach(mount -> text.append(
                    "\n" + mount.ident() + " on " + mount.mountPoint() + "\n" + mount.get("quorum/status") + "\n"));
            return text.toString();
        }

        @Override
        public void fields(FieldSink to) {
            to.text("fsid", volume.id());
            LeaderFinder.Leader leader = volume.leader();
            if (leader != null) {
                to.unsigned("leader_slot", leader.slot());
                to.text("leader_address", leader.address().toString());
                to.unsigned("leader_term", leader.term());
            }
            to.unsigned("quorum_config_version", volume.config().version());
            to.flag("secure", volume.secure());
            to.rows("slots", slots);
            to.rows("members", members.stream().map(VolumeRow::member).toList());
        }

        /** The lines of its status file. */
        private static Row member(MountFacts mount) {
            return to -> {
                to.text("ident", mount.ident());
                to.text("mountpoint", mount.mountPoint());
                to.flag("is_leader", mount.isLeader());
                to.texts("status", List.of(mount.get("quorum/status").split("\n")));
            };
        }
    }

    /** A quorum slot: what its mount recorded last, and whether it may have a server, in words. */
    private record Slot(
            int nr,
            String address,
            QuorumBlock block,
            QuorumBlockEvent last,
            String server,
            boolean mayLead,
            SlotUse use)
            implements Row {
        static Slot of(VolumeState state, int nr, QuorumBlock block) {
            QuorumBlockEvent last = Arrays.stream(QuorumBlockEvent.values())
                    .max(Comparator.comparing(kind -> block.event(kind).writeNr(), Long::compareUnsigned))
                    .orElseThrow();
            boolean leads = state.leader() != null && state.leader().slot() == nr;
            boolean mayLead = block.mayStillLead(state.slots().values());
            SlotUse use = SlotUse.of(block, state.slots().values(), state.clients()::containsKey);
            String server = leads ? "leads" : mayLead ? "not stopped" : use == SlotUse.FENCED ? "fenced" : "-";
            return new Slot(nr, Objects.toString(state.config().slot(nr)), block, last, server, mayLead, use);
        }

        /** A line below the table; mostly empty. */
        String note() {
            return use == SlotUse.UNKNOWN && !mayLead
                    ? "slot " + nr + " is not mounted: its mount was fenced, has died, or waits for a leader\n"
                    : "";
        }

        /** Whether any mount has used it. */
        private boolean isUsed() {
            return block.event(last).writeNr() != 0;
        }

        private String rid() {
            return "%016x".formatted(block.event(last).rid());
        }

        private String event() {
            return last.name().toLowerCase(Locale.ROOT);
        }

        List<String> cells() {
            return List.of(
                    Integer.toString(nr),
                    address,
                    isUsed() ? rid() : "-",
                    isUsed() ? event() : "-",
                    isUsed() ? Long.toUnsignedString(block.event(last).term()) : "-",
                    server);
        }

        @Override
        public void fields(FieldSink to) {
            to.unsigned("quorum_slot_nr", nr);
            to.text("address", address);
            if (isUsed()) {
                to.text("rid", rid());
                to.text("event", event());
                to.unsigned("term", block.event(last).term());
            }
            to.flag("may_have_server", mayLead);
            to.text("use", use.name().toLowerCase(Locale.ROOT));
        }
    }
}
