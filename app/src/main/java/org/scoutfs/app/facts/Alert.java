package org.scoutfs.app.facts;

import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.scoutfs.archive.store.Timeouts;

/**
 * The alerts that Prometheus gives, and the words for them: {@code scoutfs status} has them from here, and so have the
 * rules in {@code packaging/monitoring}, docs/monitoring.md and scoutfs-metrics(7), which {@code GeneratedPagesTest}
 * renews. {@code DATA_LOW} is the alert {@code ScoutfsDataLow}. Programs suffer already from the urgent ones.
 *
 * <p>What stands in braces is what holds whenever the alert comes; {@code scoutfs status} has a number or a name there.
 */
public enum Alert {
    MOUNT_DOWN(
            Severity.CRITICAL,
            "the daemon does not answer",
            "if it has died, unmount and mount again; if it lives, check the load of the host and its devices",
            "Programs in the mount wait or get errors. 'scoutfs status' names the directory. The alert ends when the"
                    + " mount was taken away."),
    DAEMON_GIVEN_UP(
            Severity.CRITICAL,
            "the daemon has died and gets no successor",
            "run 'scoutfs umount DIR', mount again, and repeat the work of the programs that have failed. The mount's"
                    + " log, and the kernel's after a lack of memory, say why the daemon has died",
            "The crash has lost changes that were not synced, the daemon has died three times in a minute, or the"
                    + " cluster may have fenced it. 'scoutfs status' has the reason. The alert ends when the mount was"
                    + " taken away."),
    NO_LEADER(
            Severity.CRITICAL,
            "no leader: changes, syncs and new mounts wait",
            "'scoutfs status --long' shows the members: more than half must be mounted, and reach each other and the"
                    + " devices",
            "After the loss of a leader this takes some seconds. If it lasts, 'scoutfs status' says on every host what"
                    + " is in the way: members that are missing, or a dead leader that is not fenced yet."),
    PROGRAMS_WAIT(
            Severity.CRITICAL,
            "programs wait",
            "check the devices and the network of the host that holds them up",
            "An operation has waited five seconds for a lock, a commit, the leader or a device, and a host holds it"
                    + " up; or it has waited a minute. The labels name the operation, the cause and the host; 'scoutfs"
                    + " status' and the log say more. The cluster fences a broken host by itself."),
    DEVICE_HANGS(
            Severity.CRITICAL,
            "a device does not answer",
            "check the kernel log, the path to the device, and the storage",
            "No transfer has finished for five seconds. If the other hosts reach the devices, they fence this one. If"
                    + " none does, all wait and go on afterwards."),
    FENCING_UNANSWERED(
            Severity.CRITICAL,
            "{dead mounts are} not fenced yet: all others wait until that is done",
            "check the fence agent {of the leader's host}: journalctl -u scoutfs-fenced",
            "The others wait for what the dead mount had locked."),
    FENCING_FAILS(
            Severity.CRITICAL,
            "this host has failed to fence a mount in the last ten minutes",
            "'journalctl -u scoutfs-fenced' says what the fence script lacks, or whether the agent runs; the next"
                    + " leader asks again",
            "The alert ends when this host fences a mount, or ten minutes after the last failure."),
    DATA_DEVICE_FAILS(
            Severity.CRITICAL,
            "the data device has errors",
            "check this device in the kernel log; attach or replace it. Programs get input/output errors, and what"
                    + " they have written stays in memory until the device works again",
            "'scoutfs status' names the device and the error. The mount reads the places that failed again and again:"
                    + " the alert ends when all of them can be read and writes succeed."),
    METADATA_DEVICE_FAILS(
            Severity.CRITICAL,
            "the metadata device has errors",
            "check this device in the kernel log; attach or replace it",
            "If the errors last and the other hosts reach the device, they fence this one. The alert ends as the one"
                    + " before."),
    DATA_DEVICE_DIFFERS(
            Severity.CRITICAL,
            "two hosts have different data devices",
            "compare the LUNs of this host and the leader at your storage, and unmount the host with the clone at"
                    + " once. Do not trust the files that it has written or archived: see 'Clones and snapshots' in"
                    + " storage.md",
            "The clone may be on either host. 'scoutfs status' names the leader. The alert ends when the mount finds"
                    + " the same device as its leader."),
    COMMITS_FAIL(
            Severity.CRITICAL,
            "changes are not written, and syncs wait",
            "remove the cause that the message names; the mount tries again every two seconds, and nothing is lost"
                    + " while it lives",
            "'scoutfs status' has the message. Most often a device is in the way."),
    LEADER_COMMITS_FAIL(
            Severity.CRITICAL,
            "this mount leads and cannot write metadata, so all mounts wait",
            "repair the metadata device; if only this host has the trouble, another one takes over",
            ""),
    MOUNT_FORCED_DOWN(
            Severity.CRITICAL,
            "every operation fails, since this mount has ended",
            "unmount it and mount it again; what was not synced is lost",
            "The cluster has given the mount up, or a part of it has failed. 'scoutfs status' has the reason."),
    LOST_CHANGES(
            Severity.CRITICAL,
            "changes are lost, and their program was not told",
            "compare the file with a copy or write it again ('scoutfs ino-path INODE -p DIR' shows its name); keep the"
                    + " log. This is shown until the volume is mounted again",
            "Most often these are stores through a mapping while a device failed. 'scoutfs status' names the inode."),
    METADATA_FULL(
            Severity.CRITICAL,
            "whatever needs more metadata fails with ENOSPC",
            "delete files, or enlarge the metadata device and run 'scoutfs resize-devices'",
            "Deleting works."),
    DATA_FULL(
            Severity.CRITICAL,
            "the data device is full: programs cannot write",
            "delete files, release archived ones, or enlarge the data device and run 'scoutfs resize-devices'",
            ""),
    NO_ROOM(
            Severity.CRITICAL,
            "programs need space, and the archive cannot make room",
            "remove the cause, delete files, or enlarge the data device and run 'scoutfs resize-devices'",
            "'scoutfs status' has the cause on every host. Writers get ENOSPC after the time of the setting"
                    + " 'space-wait'."),
    STAGING_FAILS(
            Severity.CRITICAL,
            "programs wait for contents that cannot be staged",
            "remove the cause; the agent tries again every five seconds",
            "The store does not answer, the data device is full, or the agent lacks a permission. 'scoutfs status' has"
                    + " the reason."),
    ARCHIVE_LACKS_CONTENTS(
            Severity.CRITICAL,
            "programs get errors, since the archive does not have released contents",
            "put the objects back from a copy of the store, or take a lost store back with 'scoutfs archive store"
                    + " accept'. Then run 'scoutfs archive verify -p MOUNT --all'",
            "The alert ends when the files are read, verified or removed."),
    ARCHIVE_COPIES_DAMAGED(
            Severity.CRITICAL,
            "copies in the archive are damaged",
            "run 'scoutfs archive verify -p MOUNT --all --repair'",
            "'scoutfs status --long' names the files."),
    ARCHIVE_STORE_DISPUTED(
            Severity.CRITICAL,
            "on {a host}, the store lacks what was last written to it on {another}, so nothing is released or deleted",
            "mount the same store on all hosts, because one of them may see a clone. If the clone is gone, or the"
                    + " store went back in time, run 'scoutfs archive store accept -p MOUNT {NAME}' on a host that sees"
                    + " the store to keep",
            "No agent begins to archive meanwhile. The alert ends when an agent on that host sees the store, or with"
                    + " 'accept'. Stopping that agent does not end it."),
    ARCHIVE_RULE_WITHOUT_STORE(
            Severity.CRITICAL,
            "files have no store to go to",
            "{add a store with the name that their rule gives, or set the rules again}",
            "The stores of a rule are all lost, or the rules cannot be read. These files are neither archived nor"
                    + " released. 'scoutfs status' names the rule."),
    ARCHIVE_STORE_EXPOSED(
            Severity.CRITICAL,
            "other users can read the archived files of all users",
            "give the store's directory to root with mode 700, or set that in the options of its mount or export."
                    + " Remove a bucket's anonymous access, and repeat 'scoutfs archive store add'",
            "Agents set the mode themselves where they can; their log says why they cannot."),
    CARTRIDGE_WANTED(
            Severity.CRITICAL,
            "files wait for {a cartridge}",
            "put {it} into the library",
            "The label 'barcode' names it; a mail slot will do. Without that label the cartridge is there and cannot"
                    + " be loaded: see 'scoutfs tape status --store STORE'."),
    CARTRIDGE_LOST(
            Severity.CRITICAL,
            "a cartridge is {lost}",
            "{run 'scoutfs tape repack --store STORE BARCODE'}",
            "Its files lack a copy until a repack has recreated them all. One that a rebuild has not seen counts too."),
    RELEASES_REFUSED(
            Severity.WARNING,
            "files that are due are not released",
            "remove the cause that the agent's log names",
            "'scoutfs status --long' names the files."),
    SCRUB_FOUND(
            Severity.CRITICAL,
            "a scrub has found {problems} with {a volume}",
            "unmount everywhere and run 'scoutfs check META DATA', then 'scoutfs repair'; scrub again after that",
            "'scoutfs status' on the host that scrubs names the first problem, the scrub's output all of them."
                + " Contents of files come back with 'scoutfs archive release' and then 'scoutfs archive stage'. The"
                + " alert ends with the next scrub on that host that finds nothing."),
    CORRUPTION(
            Severity.CRITICAL,
            "damaged metadata",
            "keep the log, unmount everywhere, and run 'scoutfs check META DATA'",
            "A mount has found metadata that contradicts itself, or the leader damage that lets the volume only be"
                + " read. Programs that need it get errors. After the check, 'scoutfs repair META DATA' shows what can"
                + " be repaired. The alert ends when the volume is mounted again."),

    METADATA_LOW(
            Severity.WARNING,
            "{less than 10 %} of the metadata device is left above the reserve",
            "delete files, or enlarge the metadata device and run 'scoutfs resize-devices'",
            "Each further mount adds 1.12 GiB to the reserve."),
    DATA_LOW(
            Severity.WARNING,
            "{less than 5 %} of the data device is free",
            "delete files, release archived ones, or enlarge the data device and run 'scoutfs resize-devices'",
            "The alert does not come while an agent with watermarks runs, and has met no obstacle."),
    MEMBER_MISSING(
            Severity.WARNING,
            "{not all} quorum slots are mounted: a host has died or has unmounted",
            "'scoutfs status --long' shows the slots. Check the missing host and mount the volume there again: with"
                    + " half of them missing everything waits",
            "If the missing host led, another one leads since."),
    VOLUME_OPEN(
            Severity.WARNING,
            "the volume is open: anybody who reaches its ports, also a local user, can destroy it",
            "unmount it everywhere and run 'scoutfs secure on -F {META}'. If the kernel module has to mount it, see"
                    + " access.md and run 'scoutfs secure off -p MOUNT'",
            "The alert does not come for a volume that was made with 'scoutfs mkfs --open'."),
    HOST_NOT_HEARD(
            Severity.WARNING,
            "a host is not heard",
            "check that host, and allow TCP and UDP to it",
            "A mount does not answer its leader, or a member gets no heartbeats. No program waits for that yet, but"
                    + " the cluster may not survive another failure."),
    QUORUM_LEFT(
            Severity.WARNING,
            "this mount takes no part in elections any more",
            "unmount it and mount it again; until then one host less can die",
            "Programs can use the mount. Another mount has the same quorum slot, or its port failed: 'scoutfs status'"
                    + " on that host says which. Until it is mounted again it counts as missing."),
    FILE_LOCKS_LOCAL(
            Severity.WARNING,
            "file locks do not hold across hosts",
            "on the hosts that 'scoutfs status' names under 'locks', unmount and mount again with this program and"
                    + " without file_locks=local. Until then, do not let programs there share locked files with other"
                    + " hosts",
            "If only other mounts have local locks, the alert comes when a program on this one locks a file, and ends"
                    + " an hour after the last lock."),
    FILE_LOCKS_REFUSED(
            Severity.WARNING,
            "programs get no file locks",
            "let a host with this program lead: unmount the leader, and give most quorum slots to such hosts. If"
                    + " programs on different hosts never lock the same files, mount with file_locks=local instead",
            "The kernel module leads, so a lock would not hold against other hosts. Lock calls fail with ENOLCK."),
    DAEMON_RESTARTED(
            Severity.WARNING,
            "the daemon has died in the last ten minutes, and a new one serves the mount",
            "read the mount's log, and the kernel's for a lack of memory",
            "No change was lost, unless the mount has the option restart_with_silent_data_loss: then 'scoutfs status'"
                    + " says how many files have lost changes."),
    INPUT_OUTPUT_ERRORS(
            Severity.WARNING,
            "programs got input/output errors in the last ten minutes{}",
            "remove the cause that the message names; 'scoutfs ino-path INODE -p DIR' shows the file, and the mount's"
                    + " log has earlier errors",
            "'scoutfs status' has the last message."),
    SLOW_REQUESTS(
            Severity.WARNING,
            "for a quarter of an hour requests took longer than slow_operation_ms",
            "see the mount's log: it names the programs, their files, and what they waited for",
            "The label 'cause' says what most of them waited for. Waits for the archive do not count. Some are"
                    + " harmless: a sync of much data takes long."),
    LOG_MERGE_BEHIND(
            Severity.WARNING,
            "no log was merged for an hour, although the volume is written to",
            "see the leader's log. If one mount is too slow to take part, raise log_merge_wait_timeout_ms",
            "Logs pile up, and reads of metadata get slower."),
    SCRUB_FAILS(
            Severity.WARNING,
            "the scrub{} has failed or stopped",
            "remove the cause, and run 'scoutfs scrub' on that host: it goes on where it was",
            "'scoutfs status' on the host that scrubs has the reason. A failure ends with its next complete scrub. A"
                    + " host that has led for a day has stopped if its scrub is two days late or stands still."),
    OFFLINE_WAITS(
            Severity.WARNING,
            "{operations wait} for contents from the archive",
            "{}run 'scoutfs status --long MOUNT', and check that an archive agent runs on this host",
            "The alert comes when no program got any contents for half an hour."),
    WAITS_REFUSED(
            Severity.WARNING,
            "programs got input/output errors in the last hour, because too many calls waited for the archive",
            "repeat the work of these programs. Stage files with 'scoutfs archive stage' before many programs read"
                    + " them, and run 'scoutfs status --long MOUNT' to see why the archive is slow",
            "The mount's log names the limit. The alert ends an hour after the last such error."),
    ARCHIVE_STOPPED(
            Severity.WARNING,
            "no agent archives into this store",
            "start it: systemctl restart 'scoutfs@*'; its log says why it has ended",
            "Changed files exist only once, and readers of released files wait. The alert does not come after 'scoutfs"
                    + " archive run --once', which is to end."),
    ARCHIVE_BEHIND(
            Severity.WARNING,
            "{changed files are} not in the store, the first for {more than 6} hours",
            "'scoutfs status --long' and the agent's log say which files it cannot read, or whether it is too slow",
            "If no agent runs, start one."),
    ARCHIVE_STORE_FILLING(
            Severity.WARNING,
            "some released files have no copy in this store yet",
            "keep the other stores until this warning has ended, because the agent copies the files from them."
                    + " 'scoutfs status --long MOUNT' shows what is left",
            "This is normal while a new store is filled. If more than 1,000 files are left, a sample of them decides."),
    ARCHIVE_STORE_DOWN(
            Severity.WARNING,
            "the archive store cannot be reached{}",
            "mount the store, or start its server{; 'scoutfs status' shows the cause}",
            "The store or its volume is not mounted on this host, or answers with an error."),
    ARCHIVE_HOST_CUT_OFF(
            Severity.WARNING,
            "{a host} cannot use the store fully",
            "on that host, mount the same store as on the others, writable, or correct its credentials. If the store"
                    + " is full, give it room. If it went back in time, see 'scoutfs archive store accept'",
            "The host cannot open the store, is refused writes, or sees a replica. 'scoutfs status' has the reason on"
                + " every host. Other hosts take over its archiving, but its programs may wait for released files."),
    ARCHIVE_FEWER_COPIES(
            Severity.WARNING,
            "files get fewer copies than wanted",
            "add a store with 'scoutfs archive store add', or accept fewer copies with 'scoutfs archive settings -p"
                    + " MOUNT --min-copies N'",
            "The volume has fewer active stores than the setting min-copies. Its default counts only after a store was"
                    + " lost or retired."),
    ARCHIVE_UNDECIDED(
            Severity.WARNING,
            "the archive waits for a decision",
            "{run 'scoutfs status', which says what to decide and how}",
            "Releases are held up for lack of copies, a setting is not confirmed, or a retirement has stopped."),
    ARCHIVE_KEY_UNCONFIRMED(
            Severity.WARNING,
            "files are not released, because the key of a store has no second copy",
            "copy the key to a place away from the hosts, and show it with 'scoutfs archive store set -p MOUNT NAME"
                    + " --key-copy FILE'",
            "Nobody can read an encrypted store without its key. 'scoutfs status --long' names the store."),
    ARCHIVE_PROTECTION_LOST(
            Severity.WARNING,
            "a bucket protects its versions less than before",
            "check its versioning and the rights of the hosts' keys, and see intrusion.md. To accept the change,"
                    + " repeat 'scoutfs archive store add'",
            "Each verification tests whether the hosts can delete versions. 'scoutfs status --long' shows the result."),
    ARCHIVE_TIMEOUT(
            Severity.WARNING,
            "{examining the store} has timed out",
            Timeouts.ADVICE + ". 'scoutfs status --long MOUNT' waits longer",
            "'scoutfs status' says which question has no answer. The other alerts about this store may be missing"
                    + " meanwhile."),
    ARCHIVE_UNEXAMINED(
            Severity.WARNING,
            "the archive was not examined",
            "run 'scoutfs status --long MOUNT' as root: it waits for the answer, or says what is in the way",
            "The volume has not said which stores it has: it fails or is too slow, or the service does not run as"
                    + " root. The alerts about its stores may be missing meanwhile."),
    ARCHIVE_STORE_FAILS(
            Severity.WARNING,
            "the agent cannot use this archive store",
            "mount the store if it is not mounted; enlarge it or run 'scoutfs archive prune -p MOUNT --now' if it is"
                    + " full. The agent tries again by itself, and the warning ends about a minute after the repair",
            "'scoutfs status' has the reason."),
    ARCHIVE_STORE_LOW(
            Severity.WARNING,
            "the store will soon be full",
            "enlarge it, or shorten keep-past. 'scoutfs archive report -p MOUNT' shows whose files it has",
            "Less than a tenth of its file system is free, or its growth in the last month would fill it within 30"
                    + " days. A bucket does not tell its quota, so this alert cannot come for it."),
    ARCHIVE_STORE_UNADOPTED(
            Severity.WARNING,
            "the store has missed a restore, and gets no copies",
            "run 'scoutfs archive store accept -p MOUNT {NAME}', and restart the agents",
            "Files that need a copy in this store are not released."),
    ARCHIVE_FILES_FAIL(
            Severity.WARNING,
            "files cannot be archived",
            "remove the cause; the agent tries them again",
            "These files exist only once; the others are archived. 'scoutfs status' names one with its reason, the"
                    + " agent's log all of them."),
    ARCHIVE_UNVERIFIED(
            Severity.WARNING,
            "verification is overdue",
            "the agents verify each day: see that one runs, read its log, or raise the budget with 'scoutfs archive"
                    + " settings'. 'scoutfs archive verify -p MOUNT --all' reads all copies at once",
            "No verification is on record, no run has ended for a week, or copies are not read within the setting"
                    + " verify-max-age. Cartridges are read by 'scoutfs archive verify --cartridges'."),
    ARCHIVE_UNPRUNED(
            Severity.WARNING,
            "prune is overdue",
            "the agents prune each week: see that one runs. 'scoutfs archive prune -p MOUNT' says what is in the way",
            "No prune has got to its end for 15 days, so the store only grows. 'scoutfs status' has the reason."),
    TAPE_UNSERVED(
            Severity.WARNING,
            "no agent reports on the tape drives",
            "start the agent on their host",
            "Nothing is recalled, and the other alerts for tape cannot come. It also comes after 'scoutfs archive run"
                    + " --once'."),
    TAPE_DEVICE_FAILS(
            Severity.WARNING,
            "a tape drive or library fails",
            "see 'scoutfs tape status --store STORE'",
            "A drive has failed, none is in service, the changer does not answer, or a cartridge is stuck. The agent"
                    + " tries again by itself."),
    TAPE_ALERT(
            Severity.WARNING,
            "a device reports TapeAlert",
            "see its manual",
            "The labels name the device and the flag. The alert ends a day after the flag was last set."),
    TAPE_CLEANING(Severity.WARNING, "a drive needs cleaning", "load a cleaning cartridge", "Use the library's panel."),
    TAPE_ERRORS(
            Severity.WARNING,
            "tape had errors in the last hour",
            "'scoutfs tape status --store STORE' counts them for each drive and cartridge, and the agent's log has the"
                    + " causes",
            ""),
    CARTRIDGE_SUSPECT(
            Severity.WARNING,
            "a cartridge is {suspect or disabled}",
            "run 'scoutfs archive verify --store STORE --cartridge {BARCODE}'. If that finds damage, or has found it"
                    + " before, run 'scoutfs tape repack --store STORE --retire {BARCODE}'",
            "A read has failed, or its record is damaged. No file is released by a copy on it."),
    CARTRIDGES_LOW(
            Severity.WARNING,
            "no empty cartridge is left",
            "put a blank cartridge into the library if it has none, and run 'scoutfs tape label --store STORE --blank"
                    + " 1'",
            "With a robot, only those in the library count."),
    METRICS_MISSING(
            Severity.WARNING,
            "'scoutfs metrics' does not answer",
            "'systemctl status scoutfs-metrics' says why",
            "The mounts can be sound.");

    /** As the rules name it. */
    public enum Severity {
        CRITICAL,
        WARNING
    }

    private static final Pattern VALUE = Pattern.compile("\\{([^}]*)}");

    private final Severity severity;
    private final String wording;
    private final String advice;
    private final String details;

    /** @param details sentences that only the manual page has */
    Alert(Severity severity, String wording, String advice, String details) {
        this.severity = severity;
        this.wording = wording;
        this.advice = advice;
        this.details = details;
    }

    public String alertName() {
        return Arrays.stream(name().split("_"))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining("", "Scoutfs", ""));
    }

    public Severity severity() {
        return severity;
    }

    public String details() {
        return details;
    }

    /** Without numbers and names: what always holds. */
    public Problem problem() {
        return problem("", "");
    }

    /**
     * The problem that a mount, a volume or a store has.
     *
     * @param reason as its daemon or agent says it; may be empty
     * @param values what comes in place of the braces, in their order
     */
    Problem problem(String where, String reason, Object... values) {
        String text = wording + "\n" + advice;
        for (Object value : values) {
            text = VALUE.matcher(text).replaceFirst(Matcher.quoteReplacement(value.toString()));
        }
        String[] parts = VALUE.matcher(text).replaceAll("$1").split("\n");
        String what = reason.isEmpty() ? parts[0] : parts[0] + ": " + reason;
        return new Problem(alertName(), severity == Severity.CRITICAL, where, what, parts[1]);
    }
}
