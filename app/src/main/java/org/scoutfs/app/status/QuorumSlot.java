package org.scoutfs.app.status;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.quorum.SlotUse;

/** A quorum slot: what its mount recorded last, and whether it may have a server, in words. */
record QuorumSlot(
        int nr, String address, QuorumBlock block, QuorumBlockEvent last, String server, boolean mayLead, SlotUse use)
        implements Row {
    static final List<String> HEADINGS = List.of("Slot", "Address", "Rid", "Event", "Term", "Server");

    static List<QuorumSlot> of(VolumeState state) {
        return state.slots().entrySet().stream()
                .map(slot -> of(state, slot.getKey(), slot.getValue()))
                .toList();
    }

    private static QuorumSlot of(VolumeState state, int nr, QuorumBlock block) {
        QuorumBlockEvent last = Arrays.stream(QuorumBlockEvent.values())
                .max(Comparator.comparing(kind -> block.event(kind).writeNr(), Long::compareUnsigned))
                .orElseThrow();
        boolean leads = state.leader() != null && state.leader().slot() == nr;
        boolean mayLead = block.mayStillLead(state.slots().values());
        SlotUse use = SlotUse.of(block, state.slots().values(), state.clients()::containsKey);
        String server = leads ? "leads" : mayLead ? "not stopped" : use == SlotUse.FENCED ? "fenced" : "-";
        return new QuorumSlot(nr, Objects.toString(state.config().slot(nr)), block, last, server, mayLead, use);
    }

    /** A line below the table; mostly empty. */
    String note() {
        return use == SlotUse.UNKNOWN && !mayLead
                ? "slot " + nr + " is not mounted: its mount was fenced, has died, or waits for a leader"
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
