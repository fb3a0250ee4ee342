package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.StoreFacts;
import org.scoutfs.app.facts.TapeProblems;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentTroubles;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.status.ArchiveBacklog;
import org.scoutfs.archive.status.ArchiveProgress;
import org.scoutfs.archive.status.DiskState;
import org.scoutfs.archive.status.FormerOwners;
import org.scoutfs.archive.status.Rates;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.stores.KnownStore;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.archive.tape.status.LibraryReport;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.output.ListingCommand;
import org.scoutfs.cli.output.NamedValues;
import org.scoutfs.cli.output.Output;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scoutfs archive status}. */
@Command(
        name = "status",
        description = {
            "Show how far the archive is, who waits for which files, how full the data device is, and the last report"
                    + " of each agent."
        },
        footer = {
            "",
            "behind: changed files that were not looked at yet, at most 1000. to_try_again: files that settle, are"
                + " being copied, or have failed. Counts are since the start of the agent. waiter_N: the programs of"
                + " this host that have waited longest. request_N: the users with stage requests. The bytes on disk"
                + " only, archived and offline, the rates of the last minute and backlog_seconds are those of the"
                + " whole volume. sent_ and received_bytes_per_second of an agent are its traffic with the store.",
            "",
            "Example:",
            "  scoutfs archive status -p /mnt/volume "
        })
public final class StatusCommand extends ListingCommand {
    private static final int LIMIT = 1000;

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Override
    protected void list(Output out) throws FsException, IOException {
        try (Host host = Host.system();
                ArchiveTarget.Opened opened = target.open(host, false)) {
            List<ArchiveStore> stores = opened.stores().all();
            ArchiveFigures figures = figures(opened.volume(), opened.stores());
            for (ArchiveStore store : stores) {
                if (store != stores.getFirst()) {
                    out.decoration("\n");
                }
                show(opened.volume(), store, opened.stores(), figures, out);
            }
            opened.stores().requireAll();
        }
    }

    private static ArchiveFigures figures(Volume volume, StoreSet stores) throws FsException {
        List<StoreFacts> own = new ArrayList<>();
        for (ArchiveStore store : stores.targets(volume)) {
            try {
                own.add(new StoreFacts(
                        store.location(), ArchiveProgress.of(store, stores.clock()), ArchiveBacklog.of(volume, store)));
            } catch (FsException | IOException e) {
                // The other lines are of most use when something fails.
                own.add(new StoreFacts(store.location(), null, null));
            }
        }
        stores.missing().forEach(store -> own.add(new StoreFacts(store.place(), null, null)));
        return new ArchiveFigures(DiskState.of(volume), own);
    }

    private void show(Volume volume, ArchiveStore store, StoreSet stores, ArchiveFigures figures, Output out)
            throws FsException, IOException {
        NamedValues present = present(volume, target.mountPath(), store, stores.isRetiring(store));
        figures.numbers().forEach(present::unsigned);
        if (!figures.obstacle().isEmpty()) {
            present.text("no_room", figures.obstacle());
        }
        KnownStore known = stores.settings().store(store.id());
        if (known != null) {
            present.text("name", known.name()).text("state", known.state().word());
        }
        StoreListCommand.addStranded(volume, stores.settings(), present);
        if (TapeStores.is(store)) {
            int number = 0;
            List<Problem> reported = TapeProblems.of(store.location(), ArchiveProgress.of(store, stores.clock()));
            for (Problem problem : TapeProblems.withPresentLosses(reported, store)) {
                present.text("tape_problem_" + ++number, problem.what() + "; " + problem.advice());
            }
        }
        out.row(present);
        for (AgentStatuses.Status status : store.statuses().list()) {
            out.decoration("\n");
            out.row(agent(status, stores.clock().wallTime().seconds()));
        }
    }

    private static NamedValues present(Volume volume, String mountPath, ArchiveStore store, boolean retiring)
            throws FsException, IOException {
        StorePosition position = History.position(volume, store);
        List<Long> changed =
                new ChangeIndex(volume, ChangeIndex.after(position.seq(), position.ino()), LIMIT).nextInos();
        long behind = retiring
                ? 0
                : Stream.concat(changed.stream(), ArchiveBacklog.dueByRule(volume, store).stream())
                        .distinct()
                        .limit(LIMIT)
                        .count();
        NamedValues values = new NamedValues(NamedValues.Style.COLON)
                .text("store", "%016x".formatted(store.id()))
                .text("fsid", "%016x".formatted(store.fsid()))
                .unsigned("position", position.seq())
                .unsigned("behind", behind)
                .unsigned("to_try_again", position.left())
                .unsigned("data_used_percent", volume.space().usedPercent());
        RecallStatus.add(volume, values);
        if (Ownership.awaitsAdoption(volume, store)) {
            values.text("lent", Ownership.adoptionText(store));
        } else if (!Ownership.isOwner(volume, store)) {
            values.text(
                    "lent",
                    FormerOwners.is(volume, store)
                            ? FormerOwners.text(mountPath, store)
                            : "this volume only stages from it");
        }
        String broken = Ownership.isOwner(volume, store) ? History.whyBroken(volume, store) : null;
        if (broken != null) {
            values.text("history", broken + "; the next agent begins a new one");
        }
        SortedSet<Long> damaged = store.damage().inos();
        if (!damaged.isEmpty()) {
            values.unsigned("damaged_files", damaged.size());
        }
        int named = 0;
        for (long ino : damaged.stream().limit(AgentTroubles.MAX_NAMED).toList()) {
            DamageNotes.Note note = store.damage().get(ino);
            if (note != null) {
                values.text("damaged_file_" + ++named, note.text());
            }
        }
        String exposure = store.exposure();
        return exposure.isEmpty() ? values : values.text("warning", ArchiveTrouble.exposed(exposure));
    }

    /** What an agent wrote: lines of a name, a blank and a value. */
    private static NamedValues agent(AgentStatuses.Status status, long nowSeconds) {
        NamedValues values = new NamedValues(NamedValues.Style.COLON).text("agent", status.agent());
        Map<String, String> reported = status.values();
        for (String line : status.text().lines().toList()) {
            String[] words = line.split(" ", 2);
            String value = words.length == 2 ? words[1] : "";
            if (line.startsWith(LibraryReport.PREFIX)) {
                // 'scoutfs tape status' shows these
                continue;
            }
            if (Rates.isOutdated(words[0], reported, nowSeconds)) {
                values.unsigned(words[0], 0);
            } else if (value.matches("\\d{1,18}")) {
                values.unsigned(words[0], Long.parseLong(value));
            } else {
                values.text(words[0], value);
            }
        }
        return values;
    }
}
