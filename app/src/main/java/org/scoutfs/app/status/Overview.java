package org.scoutfs.app.status;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.ArchiveStatus;
import org.scoutfs.app.facts.NamedFiles;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.ProblemRow;
import org.scoutfs.app.facts.ScrubFacts;
import org.scoutfs.app.facts.VolumeArchive;
import org.scoutfs.common.mounts.LockReach;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Counted;
import org.scoutfs.quorum.LeaderFinder;

/**
 * How this host and its volumes are at one moment.
 *
 * @param host its name
 * @param problems the urgent ones first
 */
record Overview(String host, List<Volume> volumes, ArchiveStatus archives, List<Problem> problems) implements Row {
    /** How bad it is. */
    enum Level {
        FINE,
        WARNING,
        URGENT,
        /** Nothing is mounted here. */
        NOTHING
    }

    /** Of a device. The reserve is a part of what is free, but not for files. */
    record Space(long size, long free, long reserve) {
        /** Null if its volume's figures are not known. */
        static @Nullable Space of(Map<String, Long> figures, String device, long unit) {
            Long size = figures.get("total_" + device + "_blocks");
            long free = figures.getOrDefault("free_" + device + "_blocks", 0L);
            long reserve = figures.getOrDefault("reserved_" + device + "_blocks", 0L);
            return size == null ? null : new Space(size * unit, free * unit, reserve * unit);
        }

        long used() {
            return size - free;
        }

        /** Of 100. */
        double percent(long part) {
            return size == 0 ? 0 : 100.0 * part / size;
        }
    }

    /**
     * A volume that this host has mounted, or whose metadata device was named.
     *
     * @param local mounts of this host that answer
     * @param state null if no daemon could read the metadata device
     * @param mounts on all hosts
     * @param metadata null if the metadata device does not answer
     * @param data the same
     * @param scrubs of this host, the last ones
     * @param archive null if it has no store, or does not answer
     * @param listed what the volume knows of its archive; null if it has not answered
     * @param stores all stores of the volume; none unless details were asked for
     * @param localLocks a line for each mount of any host whose file locks are local; users' text
     */
    record Volume(
            String fsid,
            List<MountFacts> local,
            @Nullable VolumeState state,
            List<ClusterMount> mounts,
            @Nullable Space metadata,
            @Nullable Space data,
            List<ScrubFacts> scrubs,
            @Nullable ArchiveFigures archive,
            @Nullable VolumeArchive listed,
            List<StoreDetails> stores,
            List<SpaceWaiters> waiters,
            List<String> localLocks)
            implements Row {

        /** Address and port of who serves it; empty if nobody does, as far as this host knows. */
        String leader() {
            return local.stream()
                    .map(mount -> mount.get("server"))
                    .filter(server -> !server.isEmpty())
                    .findFirst()
                    .orElse("");
        }

        /** On this host; users' text. */
        List<String> mountPoints() {
            return local.stream().map(MountFacts::mountPoint).toList();
        }

        /** Whether a mount of this host has it for itself. */
        boolean isExclusive() {
            return local.stream().anyMatch(MountFacts::isExclusive);
        }

        boolean isSecure() {
            return local.stream().anyMatch(MountFacts::isSecure) || state != null && state.secure();
        }

        /** How far file locks hold, in words: a line for each mount of this host, or one if they agree. */
        List<String> fileLocks() {
            List<LockReach> all = local.stream().map(LockReach::of).toList();
            boolean agree = all.stream().map(LockReach::words).distinct().count() == 1;
            return all.stream()
                    .filter(reach -> !reach.words().isEmpty())
                    .map(reach -> (agree ? "" : reach.mountPoint() + ": ") + reach.words())
                    .distinct()
                    .toList();
        }

        @Override
        public void fields(FieldSink to) {
            to.text("fsid", fsid());
            to.text("leader", leader());
            to.flag("exclusive", isExclusive());
            to.flag("secure", isSecure());
            to.texts("mountpoints", mountPoints());
            if (metadata != null) {
                to.unsigned("metadata_size_bytes", metadata.size);
                to.unsigned("metadata_free_bytes", metadata.free);
                to.unsigned("metadata_reserve_bytes", metadata.reserve);
            }
            if (data != null) {
                to.unsigned("data_size_bytes", data.size);
                to.unsigned("data_free_bytes", data.free);
            }
            if (archive != null) {
                archive.numbers().forEach(to::unsigned);
                to.rows("waiting_for_space", waiters);
            }
            for (ScrubFacts scrub : scrubs) {
                to.unsigned(scrub.subject() + "_scrub_began", scrub.last().beganSeconds());
                to.unsigned(
                        scrub.subject() + "_scrub_problems",
                        scrub.last().problems().size());
            }
            to.rows("file_locks", local.stream().map(LockReach::of).toList());
            to.texts("local_file_locks", localLocks);
            to.rows("mounts", mounts);
            if (state != null) {
                LeaderFinder.Leader elected = state.leader();
                if (elected != null) {
                    to.unsigned("leader_slot", elected.slot());
                    to.unsigned("leader_term", elected.term());
                }
                to.unsigned("quorum_config_version", state.config().version());
                to.rows("slots", QuorumSlot.of(state));
            }
            NamedFiles named = listed == null ? null : listed.named();
            if (listed != null && named != null) {
                to.rows("stores", stores);
                to.texts("waiters", named.waiters());
                to.texts("requests", named.requests());
                to.unsigned(
                        "only_in_unused_stores",
                        listed.stranded() == null ? 0 : listed.stranded().count());
                to.texts("only_in_unused_stores_files", named.stranded());
            }
        }
    }

    /** For those who have not logged in. */
    Overview withoutFileNames() {
        return new Overview(
                host,
                volumes,
                archives,
                problems.stream().map(Problem::withoutFileNames).toList());
    }

    /** Returns the Unix time. */
    long seconds() {
        return archives.seconds();
    }

    Level level() {
        if (problems.stream().anyMatch(Problem::urgent)) {
            return Level.URGENT;
        }
        return !problems.isEmpty()
                ? Level.WARNING
                : volumes.stream().allMatch(volume -> volume.local.isEmpty()) ? Level.NOTHING : Level.FINE;
    }

    /** For a class in the page, and for programs. */
    String levelWord() {
        return level().name().toLowerCase(Locale.ROOT);
    }

    /** One sentence without an end. */
    String summary() {
        long urgent = problems.stream().filter(Problem::urgent).count();
        return switch (level()) {
            case FINE -> "All is well";
            case NOTHING -> (volumes.isEmpty() ? "No volume is" : "The volume is not") + " mounted on this host";
            case WARNING, URGENT ->
                Counted.of(problems.size(), "problem") + (urgent > 0 ? ", " + urgent + " urgent" : "");
        };
    }

    @Override
    public String text() {
        return new OverviewText(this, false).toString();
    }

    @Override
    public void fields(FieldSink to) {
        to.text("host", host);
        to.unsigned("time", seconds());
        to.text("state", levelWord());
        to.rows("problems", problems.stream().map(ProblemRow::new).toList());
        to.rows("volumes", volumes);
        to.rows("archives", archives.stores());
    }
}
