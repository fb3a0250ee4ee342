package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.JournalDays;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.upkeep.Pauses;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountCalls;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.Accounts;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive journal}: shows what the agents and commands of all hosts have done. */
@Command(
        name = "journal",
        description = {
            "Show what was archived, released, recalled, undeleted, repaired and deleted, and each change of the"
                    + " policy.",
            "The journal has the events of all hosts, about ten seconds after they happen. It is in the stores, so only"
                    + " root reads it, and --store with a place reads it after the volume is lost."
        },
        footer = {
            "",
            "A line has the time, the kind, the host, the user who has caused the event, the store, the bytes, and the"
                    + " path from the root of the volume. The user is - if an agent has acted by itself.",
            "",
            "Examples:",
            "  scoutfs archive journal -p /mnt/volume --kind recall --since 7d",
            "  scoutfs archive journal /mnt/volume/projects --user alice --json",
            "  scoutfs archive journal -p /mnt/volume --follow"
        })
final class JournalCommand extends ListingCommand {
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long DAY_SECONDS = TimeUnit.DAYS.toSeconds(1);

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Parameters(
            paramLabel = "PATH",
            arity = "0..1",
            description = "Show only the events at and below this path, which need not exist any more.")
    private @Nullable String path;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Moment.Since.class,
            description = "Begin at this time, such as 2026-03-01, or 7d for a week ago. Default: the first event; with"
                    + " --follow, now.")
    private Moment.@Nullable At since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Moment.class,
            description = "End at this time. A date alone means the end of that day.")
    private Moment.@Nullable At until;

    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "Show only what this user has caused, and what was done with the user's files.")
    private @Nullable String user;

    @Option(
            names = "--kind",
            paramLabel = "KIND",
            split = ",",
            description = "Show only these kinds: archive, release, recall, undelete, repair, delete or policy.")
    private List<Event.Kind> kinds = List.of();

    @Option(names = "--follow", description = "Go on, and show new events as they come.")
    private boolean follows;

    private final Map<Long, String> names = new HashMap<>();
    private long problems;

    @Override
    protected void list(Output out) throws FsException, IOException {
        if (follows && until != null) {
            throw mistake("--follow has no end, so leave out --until");
        }
        if (MountCalls.geteuid() != 0 && target.stores().isEmpty()) {
            throw ArchiveTarget.noStore(target.mountPath());
        }
        long uid = user == null ? Event.NOBODY : ArchiveTarget.uid(commandLine(), user);
        ArchiveSettings settings = target.settings();
        String top = path == null
                ? ""
                : settings.stores().isEmpty()
                        ? NameText.of(NameText.path("/" + path).normalize())
                        : ArchiveTarget.inVolume(path, true);
        try (Host host = Host.system();
                StoreSet stores = target.stores().open(host, settings, false).requireAny(this::problem)) {
            long first = since != null
                    ? since.unixSeconds()
                    : follows ? host.clock().wallTime().seconds() : 0;
            long last = until == null ? Long.MAX_VALUE : until.unixSeconds();
            JournalDays.Visitor show = event -> {
                boolean matches = (kinds.isEmpty() || kinds.contains(event.kind()))
                        && (uid == Event.NOBODY || event.user() == uid || event.owner() == uid)
                        && (top.isEmpty() || event.isAtOrBelow(top));
                // The missing events may be of any kind.
                if (event.millis() / 1000 >= first
                        && event.millis() / 1000 <= last
                        && (matches || event.kind() == Event.Kind.GAP)) {
                    out.row(new EventRow(event, name(event.user())));
                }
            };
            List<ArchiveStore> answering = stores.answering();
            if (stores.missing().isEmpty() && !stores.whyAway(answering).isEmpty()) {
                problem("continuing without the store " + stores.whyAway(answering));
            }
            read(answering, first, last, show, out, host.clock());
        }
        if (problems > 0) {
            throw new FsException(Errno.EIO, "events may be missing, since a part of the journal could not be read");
        }
    }

    private void read(
            List<ArchiveStore> stores, long first, long last, JournalDays.Visitor show, Output out, HostClock clock)
            throws IOException {
        NavigableMap<String, Set<String>> seen = new TreeMap<>();
        boolean isFirst = true;
        for (long from = first; isFirst || follows; isFirst = false) {
            JournalDays journal = new JournalDays(stores, from, this::problem);
            for (String day : journal.days()) {
                if (last == Long.MAX_VALUE || day.compareTo(JournalDays.day(last)) <= 0) {
                    boolean _ = journal.read(day, !isFirst, seen.computeIfAbsent(day, _ -> new HashSet<>()), show);
                }
                // An object of yesterday may come late.
                seen.headMap(JournalDays.day(clock.wallTime().seconds() - DAY_SECONDS))
                        .clear();
            }
            out.end();
            follows &= !out().checkError();
            Pauses.sleep(clock, () -> false, follows ? POLL_NANOS : 0);
            from = Math.max(first, clock.wallTime().seconds() - DAY_SECONDS);
        }
    }

    private void problem(String text) {
        problems++;
        remark(text);
    }

    private String name(long uid) {
        return uid == Event.NOBODY ? "" : names.computeIfAbsent(uid, _ -> Accounts.USERS.name((int) uid));
    }

    private record EventRow(Event event, String user) implements Row {
        @Override
        public String text() {
            String file = event.path().isEmpty() && event.ino() > Volume.ROOT
                    ? "inode " + Long.toUnsignedString(event.ino())
                    : event.path();
            return ShownText.of("%s  %-8s  %s  %-8s  %-8s  %10s  %s"
                            .formatted(
                                    LocalTimes.text(event.millis() / 1000),
                                    event.kind().word(),
                                    event.host(),
                                    user.isEmpty() ? "-" : user,
                                    event.store().isEmpty() ? "-" : event.store(),
                                    event.bytes() == 0 ? "-" : Amounts.bytes(event.bytes()),
                                    file.isEmpty() || event.detail().isEmpty()
                                            ? file + event.detail()
                                            : file + "  (" + event.detail() + ")"))
                    + "\n";
        }

        @Override
        public void fields(FieldSink to) {
            to.signed("time", event.millis() / 1000);
            to.text("kind", event.kind().word());
            to.text("host", event.host());
            if (event.user() != Event.NOBODY) {
                to.text("user", user);
                to.unsigned("uid", event.user());
            }
            if (event.owner() != Event.NOBODY) {
                to.unsigned("owner_uid", event.owner());
            }
            if (event.ino() != 0 && event.kind() != Event.Kind.UNDELETE) {
                to.unsigned("ino", event.ino());
            }
            to.text("path", event.path());
            to.text("store", event.store());
            to.unsigned("bytes", event.bytes());
            to.text("detail", event.detail());
        }
    }
}
