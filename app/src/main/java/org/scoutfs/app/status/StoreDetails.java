package org.scoutfs.app.status;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.StoreFacts;
import org.scoutfs.app.facts.VolumeArchive;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.KnownKey;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.upkeep.ProtectionCheck;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;

/**
 * A store of a volume in any state, with all that the table of stores has no room for.
 *
 * @param facts null if the store was not examined
 */
record StoreDetails(
        KnownStore store,
        ProtectionCheck protection,
        @Nullable StoreFacts facts) implements Row {
    static List<StoreDetails> of(VolumeArchive volume, List<StoreFacts> examined) {
        return volume.settings().stores().stream()
                .map(store -> new StoreDetails(
                        store,
                        volume.marksOf(store.id()).protection(),
                        examined.stream()
                                .filter(facts -> new StoreFacts.Owner(volume.mountPoint(), store).equals(facts.owner()))
                                .findFirst()
                                .orElse(null)))
                .toList();
    }

    /** Returns the lines for {@code status --long}. */
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(store.name() + "  " + store.state().word() + " since " + LocalTimes.text(store.sinceSeconds()) + "  "
                + store.place());
        KnownKey key = store.key();
        if (!key.publicKey().isEmpty()) {
            lines.add("  encrypted with the key %s; %s second copy was shown"
                    .formatted(key.publicKey(), key.confirmed() ? "a" : "no"));
        }
        if (protection.seconds() != 0) {
            lines.add("  " + protection.found().text() + " (tested " + LocalTimes.text(protection.seconds()) + ")");
        }
        if (facts != null) {
            facts.progress().ifKnown(progress -> {
                upkeep(progress, lines);
                progress.reports().current().forEach(agent -> lines.add("  " + traffic(agent)));
            });
            facts.details().forEach(text -> lines.add("  " + text));
        }
        return lines;
    }

    private static void upkeep(ArchiveProgress progress, List<String> lines) {
        VerifyState verified = progress.verification();
        if (verified != null) {
            round("last verification", verified.run(), lines);
            round("present round", verified.reading(), lines);
            round("complete round", verified.complete(), lines);
        }
        long pruned = progress.pruned().doneSeconds();
        lines.add("  last prune: " + (pruned == 0 ? "never" : LocalTimes.text(pruned)));
    }

    private static void round(String what, VerifyState.@Nullable Round round, List<String> lines) {
        if (round != null) {
            lines.add("  %s: begun %s, %d sound (%s), %d cold, %d damaged"
                    .formatted(
                            what,
                            LocalTimes.text(round.beganSeconds()),
                            round.copies(),
                            Amounts.bytes(round.bytes()),
                            round.cold(),
                            round.damaged()));
        }
    }

    private static String traffic(AgentStatus agent) {
        return "agent on %s (%d) at %s: %ssends %s/s, receives %s/s"
                .formatted(
                        agent.origin().host(),
                        agent.origin().pid(),
                        LocalTimes.text(agent.seconds()),
                        agent.archives() ? "archives, " : "",
                        Amounts.bytes(agent.rates().sent()),
                        Amounts.bytes(agent.rates().received()));
    }

    @Override
    public void fields(FieldSink to) {
        to.text("name", store.name());
        to.text("store", HexFormat.of().toHexDigits(store.id()));
        to.text("state", store.state().word());
        to.unsigned("since", store.sinceSeconds());
        to.text("place", store.place());
        if (!store.key().publicKey().isEmpty()) {
            to.text("key", store.key().publicKey());
            to.text("key_copy", store.key().confirmed() ? "confirmed" : "unconfirmed");
        }
        if (protection.seconds() != 0) {
            to.text("versions", protection.found().word());
            to.unsigned("versions_tested", protection.seconds());
        }
    }
}
