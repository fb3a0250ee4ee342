package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.StoreFacts;
import org.scoutfs.app.facts.StoreHosts;
import org.scoutfs.app.facts.StoreTable;
import org.scoutfs.app.facts.Stores;
import org.scoutfs.app.facts.TapeProblems;
import org.scoutfs.app.facts.Unanswered;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.FormerOwners;
import org.scoutfs.archive.agent.Rates;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.tape.LibraryReport;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive status}. */
@Command(
        name = "status",
        description = {
            "Show what each store still lacks, what prune has condemned, how full the data device is, who waits for"
                    + " which files, and what is wrong.",
            "A terminal gets a summary. Pipes and files get lines of a name and a value, with the last report of each"
                    + " agent."
        },
        footer = {
            "",
            "All files are archived when NOT ARCHIVED is 'nothing'. It is 'not known' while the agent has changed"
                    + " files to check, and for a store that has a problem. The lines below the table say why.",
            "",
            "Names in the lines for scripts:",
            "  behind         changed files that the agent has not checked yet, at most 1000",
            "  to_try_again   files that settle, are being copied, or have failed",
            "  waiter_N       the programs of this host that have waited longest",
            "  request_N      the users with stage requests",
            "  problem_N      what is wrong with the store, its volume or a store that is missing",
            "  size_bytes, room_bytes, verified, reached_by, retirement",
            "                 as in the summary; a line is missing if that is not known",
            "  pruned         when a prune last got to its end; 0 for never",
            "  condemned_*    what it has found spare; after condemned_until, a prune begins to delete that",
            "  other *_bytes, archiving_* and staging_* rates, backlog_seconds",
            "                 figures of the whole volume; rates are those of the last minute",
            "  sent_* and received_* rates",
            "                 the traffic of one agent with the store",
            "An agent's counts begin when it starts.",
            "",
            "Example:",
            "  scoutfs archive status -p /mnt/volume"
        })
public final class StatusCommand extends ListingCommand {
    private static final int LIMIT = 1000;

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(names = "--summary", description = "Print the summary, also if the output is no terminal.")
    private boolean summary;

    @Option(names = "--lines", description = "Print the lines for scripts, also on a terminal.")
    private boolean lines;

    @Override
    protected void list(Output out) throws FsException, IOException {
        if (summary && (lines || isJson())) {
            throw mistake("--summary does not go with --lines or --json");
        }
        boolean forPeople = summary || (!lines && !isJson() && ProgressOption.isTerminal(ProgressOption.STDOUT));
        try (Host host = Host.system();
                ArchiveTarget.Opened opened = target.open(host, false)) {
            Volume volume = opened.volume();
            Stores.Poll poll = poll(volume, opened.stores());
            long now = host.clock().wallTime().seconds();
            List<Problem> problems = problems(poll, opened.stores(), now);
            List<ArchiveStore> stores = opened.stores().all();
            if (forPeople) {
                out.decoration(summary(volume, stores, poll, problems, now).text());
            } else {
                for (ArchiveStore store : stores) {
                    if (store != stores.getFirst()) {
                        out.decoration("\n");
                    }
                    show(volume, store, opened.stores(), poll, problems, out);
                }
            }
            opened.stores().requireAll();
        }
    }

    private Stores.Poll poll(Volume volume, StoreSet stores) throws FsException {
        try {
            return Stores.read(target.mountPath(), volume.fsid(), stores);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FsException(Errno.EINTR, "interrupted while the stores were examined", e);
        }
    }

    private List<Problem> problems(Stores.Poll poll, StoreSet stores, long nowSeconds) throws IOException {
        List<Problem> problems = poll.problems(List.of(), List.of(), nowSeconds);
        for (ArchiveStore store : stores.all()) {
            if (TapeStores.isTapeStore(store)) {
                problems = TapeProblems.withPresentLosses(problems, store);
            }
        }
        return problems.stream()
                .map(problem -> problem.forMount(target.mountPath()))
                .toList();
    }

    private static @Nullable ArchiveFigures figures(Stores.Poll poll) {
        return ArchiveFigures.of(poll.stores()).stream().findFirst().orElse(null);
    }

    private ArchiveSummary summary(
            Volume volume, List<ArchiveStore> stores, Stores.Poll poll, List<Problem> problems, long nowSeconds)
            throws FsException, IOException {
        List<String> notes = new ArrayList<>();
        for (ArchiveStore store : stores) {
            Map<String, String> reported = ArchiveProgress.reportOfArchiver(store, nowSeconds);
            Stream.concat(
                            remarks(volume, target.mountPath(), store).values().stream(),
                            Stream.of(AgentStatuses.CATALOG_PROGRESS, AgentStatuses.CATALOG_REMARK)
                                    .filter(reported::containsKey)
                                    .map(reported::get))
                    .forEach(text -> notes.add(ShownText.of(store.location() + ": " + text)));
        }
        return new ArchiveSummary(
                StoreTable.of(poll, nowSeconds),
                figures(poll),
                volume.space().usedPercent(),
                RecallStatus.of(volume),
                notes,
                problems);
    }

    /** Returns why this volume cannot archive into a store as usual, by the names of the lines for scripts. */
    private static Map<String, String> remarks(Volume volume, String mountPath, ArchiveStore store)
            throws FsException, IOException {
        if (Ownership.awaitsAdoption(volume, store)) {
            return Map.of("lent", Ownership.adoptionText(store));
        }
        if (!Ownership.isOwner(volume, store)) {
            return Map.of(
                    "lent",
                    FormerOwners.isFormerOwner(volume, store)
                            ? FormerOwners.text(mountPath, store)
                            : "this volume only stages from it");
        }
        String broken = History.whyBroken(volume, store);
        return broken == null ? Map.of() : Map.of("history", broken + "; the next agent begins a new one");
    }

    private void show(
            Volume volume, ArchiveStore store, StoreSet stores, Stores.Poll poll, List<Problem> problems, Output out)
            throws FsException, IOException {
        // The poll has the open stores first, in the order of the set.
        StoreFacts facts = poll.stores().get(stores.all().indexOf(store));
        NamedValues present = present(volume, target.mountPath(), store, stores.isRetiring(store));
        ArchiveFigures figures = figures(poll);
        if (figures != null) {
            figures.numbers().forEach(present::unsigned);
            if (!figures.obstacle().isEmpty()) {
                present.text("no_room", figures.obstacle());
            }
        }
        Unanswered failure = facts.progress().cause() == null ? facts.backlog().cause() : null;
        if (failure != null && !failure.reason().isEmpty()) {
            present.text("volume_problem", failure.reason());
        }
        KnownStore known = stores.settings().store(store.id());
        if (known != null) {
            present.text("name", known.name()).text("state", known.state().word());
        }
        StoreListCommand.addStranded(volume, stores.settings(), present);
        ArchiveProgress progress = facts.progress().orNull();
        if (progress != null && TapeStores.isTapeStore(store)) {
            addNumbered(
                    present,
                    "tape_problem_",
                    TapeProblems.withPresentLosses(TapeProblems.of(store.location(), progress), store),
                    false);
        }
        facts.numbers().forEach(present::unsigned);
        facts.hosts().flatMap(StoreHosts::reaching).ifKnown(hosts -> present.texts("reached_by", List.copyOf(hosts)));
        String retirement = facts.retirementText(stores.clock().wallTime().seconds());
        if (!retirement.isEmpty()) {
            present.text("retirement", retirement);
        }
        addNumbered(
                present,
                "problem_",
                problems.stream()
                        .filter(problem -> stores.all().stream()
                                .noneMatch(other ->
                                        other != store && other.location().equals(problem.where())))
                        .toList(),
                true);
        out.row(present);
        for (AgentStatuses.Status status : store.statuses().list()) {
            out.decoration("\n");
            out.row(agent(status, stores.clock().wallTime().seconds()));
        }
    }

    private static void addNumbered(NamedValues to, String prefix, List<Problem> problems, boolean saysWhere) {
        int number = 0;
        for (Problem problem : problems) {
            String text = problem.what() + "; " + problem.advice();
            to.text(prefix + ++number, saysWhere ? ShownText.of(problem.where() + ": " + text) : text);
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
                .unsigned("to_try_again", position.unarchivedFiles())
                .unsigned("data_used_percent", volume.space().usedPercent());
        RecallStatus.of(volume).addTo(values);
        remarks(volume, mountPath, store).forEach(values::text);
        SortedSet<Long> damaged = store.damage().inos();
        if (!damaged.isEmpty()) {
            VerifyReport.addDamage(values, store, damaged);
        }
        String exposure = store.exposure();
        return exposure.isEmpty() ? values : values.text("warning", ArchiveTrouble.exposed(exposure));
    }

    /** Parses the report of an agent: lines of a name, a blank and a value. */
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
