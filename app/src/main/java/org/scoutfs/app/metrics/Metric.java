package org.scoutfs.app.metrics;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.scoutfs.app.facts.StoreHosts;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.common.mounts.Stall;
import org.scoutfs.counter.Trouble;
import org.scoutfs.host.WaitCause;

/**
 * What is measured, in the order in which it is written. Names and units are those that Prometheus asks for;
 * scoutfs-metrics(7) has each.
 */
public enum Metric {
    MOUNT_UP(Type.GAUGE, "mount_up", "Whether the daemon of a mount answers."),
    MOUNT_GIVEN_UP(Type.GAUGE, "mount_given_up", "Whether the daemon of a mount has died and gets no successor."),
    MOUNT(Type.INFO, "mount", "What a mount is.", "rid, metadata_device, format_version, version"),
    MOUNT_AGE(Type.GAUGE, "mount_age_seconds", "Time since the volume was mounted."),

    TROUBLE(
            Type.GAUGE,
            "mount_trouble",
            "Whether something goes wrong in a mount that an administrator has to see to.",
            label("trouble", Trouble.values())),
    STALL(
            Type.GAUGE,
            "stall_seconds",
            "Age of the oldest wait of a kind, from five seconds on. The host holds it up; self is this one.",
            label("kind", Stall.Kind.values()) + ", operation, cause, host"),
    DEVICE_ERRORS(
            Type.COUNTER, "device_errors", "Transfers of a mount that a device has failed.", "device (data, metadata)"),
    PROGRAM_ERRORS(
            Type.COUNTER, "input_output_errors", "Operations of programs that ended with an input/output error."),

    FUSE_REQUESTS(Type.COUNTER, "fuse_requests", "Requests of the kernel.", "operation"),
    FUSE_DURATION(
            Type.HISTOGRAM,
            "fuse_request_duration_seconds",
            "Time from a request to its answer, of one request in 17. Waits for the archive are left out.",
            "operation"),
    FUSE_WAITING(Type.GAUGE, "fuse_requests_waiting", "Requests that wait for a lock, a device or the leader."),

    FUSE_WAITS(
            Type.COUNTER, "fuse_wait_seconds", "Time that requests have waited.", label("cause", WaitCause.values())),
    FUSE_SLOW(
            Type.COUNTER,
            "fuse_slow_requests",
            "Requests that took longer than the mount option slow_operation_ms.",
            "cause"),

    COMMITS(Type.COUNTER, "commits", "Transactions that were committed."),
    COMMIT_FAILURES(Type.COUNTER, "commit_failures", "Attempts to commit that failed and were repeated."),
    COMMIT_AGE(Type.GAUGE, "last_commit_age_seconds", "Time since the last commit."),

    LOCKS_HELD(Type.GAUGE, "locks_held", "Cluster locks that a mount has, used or idle."),
    LOCK_REQUESTS(Type.COUNTER, "lock_requests", "Cluster locks that a mount has asked for."),
    LOCK_WAITS(Type.COUNTER, "lock_waits", "Operations that had to wait for a cluster lock."),
    LOCK_REVOCATIONS(Type.COUNTER, "lock_revocations", "Cluster locks that a mount had to give up for others."),

    FILE_LOCKS(Type.GAUGE, "file_locks", "Ranges that programs have locked, unless the kernel keeps them."),
    FILE_LOCKS_REFUSED(Type.COUNTER, "file_locks_refused", "File locks that failed with ENOLCK."),
    FILE_LOCK_ENTRIES(Type.GAUGE, "file_lock_leader_entries", "What the leader uses of max_file_locks."),

    LEADER_REQUESTS(Type.GAUGE, "leader_requests_waiting", "Requests to the leader that wait for their answer."),
    SENT(Type.COUNTER, "network_sent_bytes", "Sent to other members of the cluster."),
    RECEIVED(Type.COUNTER, "network_received_bytes", "Received from other members of the cluster."),

    CACHE(Type.GAUGE, "cache_bytes", "Memory that a cache uses.", "cache (metadata, items, data)"),
    CACHE_LIMIT(Type.GAUGE, "cache_limit_bytes", "Memory that a cache may use.", "cache"),
    ITEMS_DIRTY(Type.GAUGE, "items_dirty_bytes", "Changed items that are not committed yet."),

    OFFLINE_WAITING(Type.GAUGE, "offline_waiting", "Operations that wait for contents to come back from the archive."),
    OFFLINE_WAITS(Type.COUNTER, "offline_waits", "Waits for contents to come back from the archive."),

    SPACE_WAITING(Type.GAUGE, "space_waiting", "Operations that wait for the archive to make room."),
    SPACE_WAITS(Type.COUNTER, "space_waits", "Waits for the archive to make room."),
    LEADER_CONNECTED(Type.GAUGE, "leader_connected", "Whether a mount is connected to a leader of its volume."),
    QUORUM_ROLE(
            Type.GAUGE,
            "quorum_role",
            "1 for the role that a mount has in elections now.",
            "role (follower, candidate, leader)"),
    QUORUM_TERM(Type.GAUGE, "quorum_term", "The term of the last election that a mount knows of."),
    QUORUM_FAILED(
            Type.GAUGE, "quorum_failed", "Whether a member takes no part in elections until it is mounted again."),
    ELECTIONS_WON(Type.COUNTER, "elections_won", "Elections that made a mount the leader."),
    FENCE_REQUESTS(Type.GAUGE, "fence_requests_unanswered", "Requests to fence a mount that nobody has answered."),

    HOSTS_REFUSED(
            Type.COUNTER,
            "refused_hosts",
            "Connections and messages of elections from hosts that lack the secret or are not in networks.",
            "what (connection, election)"),

    CORRUPTIONS(Type.COUNTER, "corruptions", "Contradictions that were found in metadata.", "kind"),

    LOG_MERGES_STARTED(Type.COUNTER, "log_merges_started", "Log merges that a mount has started as leader."),
    LOG_MERGES_COMPLETED(Type.COUNTER, "log_merges_completed", "Log merges that a mount has completed as leader."),

    METADATA_FULL(Type.GAUGE, "metadata_full", "Whether whatever needs more metadata fails with ENOSPC."),
    DATA_FULL(Type.GAUGE, "data_full", "Whether programs cannot write for want of data blocks."),
    METADATA_SIZE(Type.GAUGE, "metadata_size_bytes", "Size of the volume's metadata device."),
    METADATA_FREE(Type.GAUGE, "metadata_free_bytes", "Free metadata, with the reserve."),
    METADATA_RESERVE(
            Type.GAUGE, "metadata_reserve_bytes", "Free metadata that is kept for deletions and the file system."),
    DATA_SIZE(Type.GAUGE, "data_size_bytes", "Size of the volume's data device."),
    DATA_FREE(Type.GAUGE, "data_free_bytes", "Free space for contents of files."),
    DISK_ONLY(Type.GAUGE, "data_disk_only_bytes", "Contents on the data device that no archive store has."),
    ARCHIVED(Type.GAUGE, "data_archived_bytes", "Contents on the data device that a store has, too."),
    OFFLINE(Type.GAUGE, "data_offline_bytes", "Contents that only the stores have; missing until they are counted."),
    ARCHIVING(Type.GAUGE, "data_archiving_bytes_per_second", "What the fastest store has got, over the last minute."),
    STAGING(Type.GAUGE, "data_staging_bytes_per_second", "What the agents have staged, over the last minute."),
    BACKLOG_TIME(
            Type.GAUGE,
            "data_backlog_seconds",
            "Time until all stores have their backlog; missing while a store that has one gets too little for an"
                    + " estimate."),
    MAKES_ROOM(Type.GAUGE, "data_room_offered", "Whether an agent with watermarks runs, and has met no obstacle."),
    NO_ROOM(Type.GAUGE, "data_no_room", "Whether programs need space, and the archive cannot make room."),
    STORES_UNKNOWN(Type.GAUGE, "volume_stores_unknown", "Whether the volume has failed to say which stores it has."),
    STORES_ACTIVE(Type.GAUGE, "volume_stores_active", "Stores into which the volume archives."),
    STORES_WANTED(
            Type.GAUGE,
            "volume_stores_wanted",
            "Active stores that the setting min-copies asks for. Its default counts only after a store was lost or"
                    + " retired."),
    RULES_WITHOUT_STORE(Type.GAUGE, "volume_rules_without_store", "Rules whose files have no store to go to."),
    OPEN_DECISIONS(Type.GAUGE, "volume_open_decisions", "Things in the archive that wait for the administrator."),
    KEYS_UNCONFIRMED(
            Type.GAUGE, "volume_stores_without_key_copy", "Encrypted stores of whose keys no second copy was shown."),
    STORES_LESS_PROTECTED(
            Type.GAUGE,
            "volume_stores_less_protected",
            "Stores whose buckets protect their versions less than at an earlier test."),
    VOLUME_MOUNTS(Type.GAUGE, "volume_mounts", "Mounts of the volume on all hosts."),
    VOLUME_OPEN(Type.GAUGE, "volume_open_unaccepted", "1 if the volume is not secure, and nobody has accepted that."),
    QUORUM_SLOTS(Type.GAUGE, "quorum_slots", "Quorum slots that the volume has."),
    QUORUM_MEMBERS(Type.GAUGE, "quorum_members", "Quorum slots that are mounted."),
    MERGE_PENDING(Type.GAUGE, "log_merge_pending_trees", "Finished logs that are still to be merged."),
    MERGE_PENDING_SINCE(
            Type.GAUGE,
            "log_merge_pending_sequence",
            "Sequence number of the oldest log that is still to be merged, 0 if there is none."),

    SCRUB_BEGAN(
            Type.GAUGE,
            "scrub_began_timestamp_seconds",
            "When the last scrub of this host was begun that is complete, or has found something."),
    SCRUB_PROBLEMS(Type.GAUGE, "scrub_problems", "What that scrub has found."),
    SCRUB_FAILED(Type.GAUGE, "scrub_failed", "Whether the scrub of this host has failed or stopped."),

    ARCHIVE_UP(Type.GAUGE, "archive_store_up", "Whether an archive store can be looked at."),
    ARCHIVE_STORE(Type.INFO, "archive_store", "The name and state of a store that is in use.", "name, state"),
    ARCHIVE_SIZE(
            Type.GAUGE, "archive_store_size_bytes", "Size of the store's file system; missing for buckets and tape."),
    ARCHIVE_HOLDS(Type.GAUGE, "archive_store_holds_bytes", "What the store held at the last report."),
    ARCHIVE_ROOM(Type.GAUGE, "archive_store_room_bytes", "What is free for contents in that file system."),
    ARCHIVE_VERIFIED(
            Type.GAUGE,
            "archive_store_verified_timestamp_seconds",
            "When the last complete verification began; 0 for never, missing for tape."),
    ARCHIVE_HOSTS(
            Type.GAUGE,
            "archive_store_hosts",
            "Hosts whose agents reach the store; missing if no agent reports on it."),
    ARCHIVE_HOST_FAULT(
            Type.GAUGE,
            "archive_host_fault",
            "1 for each host that cannot use the store as it should.",
            "host, " + label("fault", StoreHosts.Fault.values())),
    ARCHIVE_TIMED_OUT(Type.GAUGE, "archive_store_timed_out", "Whether a question about the store has timed out."),
    ARCHIVE_AGENT(
            Type.GAUGE,
            "archive_agent_up",
            "Whether an agent archives, on any host, or the last one was to end; missing while the store times out."),
    ARCHIVE_TROUBLE(
            Type.GAUGE,
            "archive_trouble",
            "Whether something keeps agents of an archive store from their work.",
            label("trouble", ArchiveTrouble.values())),
    ARCHIVE_VERIFY_ACTIVE(Type.GAUGE, "archive_verify_timestamp_seconds", "When the last run of verification began."),
    ARCHIVE_VERIFY_COMPLETE(
            Type.GAUGE, "archive_verify_complete_timestamp_seconds", "When its last complete round began."),
    ARCHIVE_VERIFY_BYTES(Type.GAUGE, "archive_verify_round_bytes", "What its present round has read."),
    ARCHIVE_PRUNED(Type.GAUGE, "archive_prune_timestamp_seconds", "When a prune last got to its end; 0 for never."),
    ARCHIVE_CONDEMNED_STATES(Type.GAUGE, "archive_condemned_states", "States that the last prune has condemned."),
    ARCHIVE_CONDEMNED_BYTES(Type.GAUGE, "archive_condemned_bytes", "Size of what the last prune has condemned."),
    ARCHIVE_CONDEMNED_UNTIL(
            Type.GAUGE, "archive_condemned_until_timestamp_seconds", "From when a prune may delete the first of it."),
    ARCHIVE_FILES(
            Type.GAUGE,
            "archive_backlog_files",
            "Changed files that are not in the store yet. Counting ends at 100000."),
    ARCHIVE_BYTES(Type.GAUGE, "archive_backlog_bytes", "Size of the changed files that are not in the store yet."),
    ARCHIVE_LACKS_RELEASED(
            Type.GAUGE,
            "archive_lacks_released_files",
            "Whether released files have no copy in the store yet, as while a new store is filled."),
    ARCHIVE_OLDEST(
            Type.GAUGE,
            "archive_backlog_oldest_timestamp_seconds",
            "When the first of the files changed that are not in the store yet; missing if there is none."),

    TAPE_UP(
            Type.GAUGE,
            "tape_agent_up",
            "Whether an agent reports on the drives of a tape store. If not, the others are missing."),
    TAPE_FAILURES(Type.GAUGE, "tape_failures", "Failed drives, stuck cartridges, and a library that cannot work."),
    TAPE_LOADS(Type.COUNTER, "tape_loads", "Cartridges that were loaded in the store's library."),
    TAPE_CARTRIDGES(Type.GAUGE, "tape_cartridges", "Cartridges of the store."),
    TAPE_FREE(
            Type.GAUGE,
            "tape_cartridges_free",
            "Labelled cartridges that are empty; with a robot, those in the library."),
    TAPE_SUSPECT(
            Type.GAUGE,
            "tape_cartridges_suspect",
            "Cartridges on which a read has failed, whose record is damaged, or that are disabled."),
    TAPE_LOST(
            Type.GAUGE,
            "tape_cartridges_lost",
            "Cartridges that are lost and not repacked, or that a rebuild has not seen."),
    TAPE_CARTRIDGE_ERRORS(Type.GAUGE, "tape_cartridge_errors", "Errors of all cartridges since they were labelled."),
    TAPE_WANTED(
            Type.GAUGE, "tape_cartridge_wanted", "1 for each cartridge that is to be put into the library.", "barcode"),
    TAPE_BYTES(Type.GAUGE, "tape_written_bytes", "What is on the cartridges of the store."),
    TAPE_WAITING_FILES(Type.GAUGE, "tape_queued_files", "Files that wait for their batch, or are being written."),
    TAPE_WAITING_BYTES(
            Type.GAUGE, "tape_queued_bytes", "Size of the files that wait for their batch, or are being written."),
    TAPE_RECALLS(Type.GAUGE, "tape_queued_recalls", "Files that wait to be read from tape."),
    TAPE_DRIVE_FAILED(Type.GAUGE, "tape_drive_failed", "Whether a drive has failed.", "device"),
    TAPE_DRIVE_ERRORS(Type.COUNTER, "tape_drive_errors", "Errors of a drive.", "device"),
    TAPE_DRIVE_CLEANING(Type.GAUGE, "tape_drive_needs_cleaning", "Whether a drive asks for cleaning.", "device"),
    TAPE_ALERT(
            Type.GAUGE,
            "tape_alert",
            "1 for each TapeAlert flag of the last day that points at a fault.",
            "device, flag");

    /** What kind of number it is. */
    public enum Type {
        COUNTER("_total"),
        GAUGE(""),
        HISTOGRAM(""),
        /** Always 1; its labels are what it says. */
        INFO("_info");

        private final String suffix;

        Type(String suffix) {
            this.suffix = suffix;
        }
    }

    private final Type type;
    private final String family;
    private final String help;
    private final String labels;

    Metric(Type type, String family, String help) {
        this(type, family, help, "");
    }

    /** @param labels those that not all metrics of its {@link #subject} have, with their values if these are few */
    Metric(Type type, String family, String help, String labels) {
        this.type = type;
        this.family = "scoutfs_" + family;
        this.help = help;
        this.labels = labels;
    }

    private static String label(String name, Enum<?>... values) {
        return Arrays.stream(values)
                .map(value -> value.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(", ", name + " (", ")"));
    }

    public Type type() {
        return type;
    }

    /** As OpenMetrics names it: without the ending that its type gives to its samples. */
    String family() {
        return family;
    }

    /** As queries name it. */
    public String sampleName() {
        return family + type.suffix;
    }

    public String help() {
        return help;
    }

    public String labels() {
        return labels;
    }

    /** Labels that say which mount, volume, scrub or store the number is about. */
    public String subject() {
        if (this == MOUNT_UP || this == MOUNT_GIVEN_UP) {
            return "mount";
        }
        if (family.startsWith("scoutfs_archive")) {
            return compareTo(ARCHIVE_FILES) < 0 ? "store" : "fsid, store";
        }
        if (family.startsWith("scoutfs_tape")) {
            return "store";
        }
        if (family.startsWith("scoutfs_scrub")) {
            return "fsid, subject";
        }
        return compareTo(METADATA_SIZE) < 0 ? "fsid, mount, mountpoint" : "fsid";
    }
}
