# Alerts for Prometheus: name this file under rule_files. Each one says what to do; scoutfs-metrics(7) has more.
# Those with 'for: 4s' have to be seen twice. With looks every 4 s, as in docs/monitoring.md, they come within 15 s.
groups:
  - name: scoutfs
    rules:
      - alert: ScoutfsMetricsMissing
        expr: up{job="scoutfs"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: 'scoutfs metrics' does not answer"
          description: "'systemctl status scoutfs-metrics' says why."

      - alert: ScoutfsMountDown
        expr: scoutfs_mount_up == 0
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }} on {{ $labels.instance }}: the daemon does not answer"
          description: "If it has died, unmount and mount again; if it lives, check the load of the host and its devices."

      - alert: ScoutfsDaemonGivenUp
        expr: scoutfs_mount_given_up == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mount }} on {{ $labels.instance }}: the daemon has died and gets no successor"
          description: "Run 'scoutfs umount DIR', mount again, and repeat the work of the programs that have failed. The mount's log, and the kernel's after a lack of memory, say why the daemon has died."

      # What the daemon of a mount reports by itself; 'scoutfs status' has the reason. It takes each back once nothing has to be done any more.
      - alert: ScoutfsDataDeviceFails
        expr: scoutfs_mount_trouble{trouble="data_device"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: the data device has errors"
          description: "Check this device in the kernel log; attach or replace it. Programs get input/output errors, and what they have written stays in memory until the device works again."

      - alert: ScoutfsDataDeviceDiffers
        expr: scoutfs_mount_trouble{trouble="data_device_differs"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: two hosts have different data devices"
          description: "Compare the LUNs of this host and the leader at your storage, and unmount the host with the clone at once. Do not trust the files that it has written or archived: see 'Clones and snapshots' in storage.md."

      - alert: ScoutfsMetadataDeviceFails
        expr: scoutfs_mount_trouble{trouble="metadata_device"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: the metadata device has errors"
          description: "Check this device in the kernel log; attach or replace it."

      - alert: ScoutfsCommitsFail
        expr: scoutfs_mount_trouble{trouble="commit"} == 1
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: changes are not written, and syncs wait"
          description: "Remove the cause that the message names; the mount tries again every two seconds, and nothing is lost while it lives."

      - alert: ScoutfsLeaderCommitsFail
        expr: scoutfs_mount_trouble{trouble="leader_commit"} == 1
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: this mount leads and cannot write metadata, so all mounts wait"
          description: "Repair the metadata device; if only this host has the trouble, another one takes over."

      - alert: ScoutfsFencingFails
        expr: scoutfs_mount_trouble{trouble="fencing"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: this host has failed to fence a mount in the last ten minutes"
          description: "'journalctl -u scoutfs-fenced' says what the fence script lacks, or whether the agent runs; the next leader asks again."

      - alert: ScoutfsInputOutputErrors
        expr: scoutfs_mount_trouble{trouble="input_output_error"} == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: programs got input/output errors in the last ten minutes"
          description: "Remove the cause that the message names; 'scoutfs ino-path INODE -p DIR' shows the file, and the mount's log has earlier errors."

      - alert: ScoutfsDaemonRestarted
        expr: scoutfs_mount_trouble{trouble="restarted"} == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: the daemon has died in the last ten minutes, and a new one serves the mount"
          description: "Read the mount's log, and the kernel's for a lack of memory."

      - alert: ScoutfsWaitsRefused
        expr: scoutfs_mount_trouble{trouble="waits_refused"} == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: programs got input/output errors in the last hour, because too many calls waited for the archive"
          description: "Repeat the work of these programs. Stage files with 'scoutfs archive stage' before many programs read them, and run 'scoutfs status --long MOUNT' to see why the archive is slow."

      - alert: ScoutfsLostChanges
        expr: scoutfs_mount_trouble{trouble="lost_changes"} == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: changes are lost, and their program was not told"
          description: "Compare the file with a copy or write it again ('scoutfs ino-path INODE -p DIR' shows its name); keep the log. This is shown until the volume is mounted again."

      - alert: ScoutfsMountForcedDown
        expr: scoutfs_mount_trouble{trouble="forced_down"} == 1
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: every operation fails, since this mount has ended"
          description: "Unmount it and mount it again; what was not synced is lost."

      # Each mount adds to the reserve: one more mount can bring this about as well.
      - alert: ScoutfsMetadataLow
        expr: min by (fsid) ((scoutfs_metadata_free_bytes - scoutfs_metadata_reserve_bytes) / scoutfs_metadata_size_bytes) < 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }}: less than 10 % of the metadata device is left above the reserve ({{ $value | humanizePercentage }})"
          description: "Delete files, or enlarge the metadata device and run 'scoutfs resize-devices'."

      - alert: ScoutfsMetadataFull
        expr: max by (fsid) (scoutfs_metadata_full) == 1
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "Volume {{ $labels.fsid }}: whatever needs more metadata fails with ENOSPC"
          description: "Delete files, or enlarge the metadata device and run 'scoutfs resize-devices'."

      - alert: ScoutfsDataLow
        expr: min by (fsid) (scoutfs_data_free_bytes / scoutfs_data_size_bytes) < 0.05 unless max by (fsid) (scoutfs_data_room_offered) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }}: less than 5 % of the data device is free ({{ $value | humanizePercentage }})"
          description: "Delete files, release archived ones, or enlarge the data device and run 'scoutfs resize-devices'."

      - alert: ScoutfsDataFull
        expr: max by (fsid) (scoutfs_data_full) == 1
        labels:
          severity: critical
        annotations:
          summary: "Volume {{ $labels.fsid }}: the data device is full: programs cannot write"
          description: "Delete files, release archived ones, or enlarge the data device and run 'scoutfs resize-devices'."

      - alert: ScoutfsNoRoom
        expr: max by (fsid) (scoutfs_data_no_room) == 1
        labels:
          severity: critical
        annotations:
          summary: "Volume {{ $labels.fsid }}: programs need space, and the archive cannot make room"
          description: "Remove the cause, delete files, or enlarge the data device and run 'scoutfs resize-devices'."

      # Mounts that left in good order are missing as well: one host less can die.
      - alert: ScoutfsMemberMissing
        expr: min by (fsid) (scoutfs_quorum_members) < min by (fsid) (scoutfs_quorum_slots)
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }}: not all quorum slots are mounted: a host has died or has unmounted (only {{ $value }})"
          description: "'scoutfs status --long' shows the slots. Check the missing host and mount the volume there again: with half of them missing everything waits."

      - alert: ScoutfsVolumeOpen
        expr: max by (fsid) (scoutfs_volume_open_unaccepted) == 1
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }}: the volume is open: anybody who reaches its ports, also a local user, can destroy it"
          description: "Unmount it everywhere and run 'scoutfs secure on -F META'. If the kernel module has to mount it, see access.md and run 'scoutfs secure off -p MOUNT'."

      - alert: ScoutfsHostNotHeard
        expr: scoutfs_stall_seconds{kind="contact"}
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: a host is not heard ({{ $labels.host }})"
          description: "Check that host, and allow TCP and UDP to it."

      - alert: ScoutfsQuorumLeft
        expr: scoutfs_quorum_failed == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: this mount takes no part in elections any more"
          description: "Unmount it and mount it again; until then one host less can die."

      - alert: ScoutfsFileLocksRefused
        expr: scoutfs_mount_trouble{trouble="file_locks_refused"} == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: programs get no file locks"
          description: "Let a host with this program lead: unmount the leader, and give most quorum slots to such hosts. If programs on different hosts never lock the same files, mount with file_locks=local instead."

      - alert: ScoutfsFileLocksLocal
        expr: scoutfs_mount_trouble{trouble="file_locks"} == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: file locks do not hold across hosts"
          description: "On the hosts that 'scoutfs status' names under 'locks', unmount and mount again with this program and without file_locks=local. Until then, do not let programs there share locked files with other hosts."

      - alert: ScoutfsNoLeader
        expr: scoutfs_leader_connected == 0 or scoutfs_stall_seconds{kind="majority"}
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: no leader: changes, syncs and new mounts wait"
          description: "'scoutfs status --long' shows the members: more than half must be mounted, and reach each other and the devices."

      # A wait that no host holds up may be a sync of much data.
      - alert: ScoutfsProgramsWait
        expr: scoutfs_stall_seconds{kind=~"operation|mount", host!=""} or scoutfs_stall_seconds{kind="operation"} >= 60
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: programs wait ({{ if $labels.operation }}{{ $labels.operation }}, cause {{ $labels.cause }}, {{ end }}{{ $value | humanizeDuration }}{{ if $labels.host }}, held up by {{ $labels.host }}{{ end }})"
          description: "Check the devices and the network of the host that holds them up."

      - alert: ScoutfsDeviceHangs
        expr: scoutfs_stall_seconds{kind="device"}
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: a device does not answer"
          description: "Check the kernel log, the path to the device, and the storage."

      # A leader waits 30 s for an answer, then another one asks anew: so it is seen in pieces. An agent that works needs a few seconds.
      - alert: ScoutfsFencingUnanswered
        expr: sum_over_time((max by (fsid) (scoutfs_fence_requests_unanswered) > bool 0)[3m:15s]) >= 3
        labels:
          severity: critical
        annotations:
          summary: "Volume {{ $labels.fsid }}: dead mounts are not fenced yet: all others wait until that is done"
          description: "Check the fence agent of the leader's host: journalctl -u scoutfs-fenced."

      # Only while something is committed: on an idle volume finished logs may lie there for ever.
      - alert: ScoutfsLogMergeBehind
        expr: |
          max by (fsid) (scoutfs_log_merge_pending_sequence) > 0
          and max by (fsid) (changes(scoutfs_log_merge_pending_sequence[10m])) == 0
          and sum by (fsid) (increase(scoutfs_commits_total[10m])) > 0
        for: 50m
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }}: no log was merged for an hour, although the volume is written to"
          description: "See the leader's log. If one mount is too slow to take part, raise log_merge_wait_timeout_ms."

      - alert: ScoutfsArchiveBehind
        expr: time() - min by (fsid, store) (scoutfs_archive_backlog_oldest_timestamp_seconds) > 6 * 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: changed files are not in the store, the first for more than 6 hours ({{ $value | humanizeDuration }})"
          description: "'scoutfs status --long' and the agent's log say which files it cannot read, or whether it is too slow."

      # Of a store that several hosts look at, one that cannot is no sign.
      - alert: ScoutfsArchiveStopped
        expr: max by (store) (scoutfs_archive_agent_up) == 0 unless on (store) scoutfs_archive_trouble{trouble="unadopted"} == 1
        for: 4s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: no agent archives into this store"
          description: "Start it: systemctl restart 'scoutfs@*'; its log says why it has ended."

      - alert: ScoutfsArchiveStoreFilling
        expr: max by (fsid, store) (scoutfs_archive_lacks_released_files) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: some released files have no copy in this store yet"
          description: "Keep the other stores until this warning has ended, because the agent copies the files from them. 'scoutfs status --long MOUNT' shows what is left."
      - alert: ScoutfsArchiveTimeout
        expr: scoutfs_archive_store_timed_out == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }} on {{ $labels.instance }}: examining the store has timed out"
          description: "A timeout does not mean that the store is gone: check the load of the host, the network and the store's server. 'scoutfs status --long MOUNT' waits longer."
      - alert: ScoutfsArchiveUnexamined
        expr: scoutfs_volume_stores_unknown == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }} on {{ $labels.instance }}: the archive was not examined"
          description: "Run 'scoutfs status --long MOUNT' as root: it waits for the answer, or says what is in the way."
      - alert: ScoutfsArchiveStoreDown
        expr: scoutfs_archive_store_up == 0 unless min_over_time(scoutfs_archive_store_timed_out[2m]) == 1 unless on (store) scoutfs_archive_trouble{trouble="unadopted"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }} on {{ $labels.instance }}: the archive store cannot be reached"
          description: "Mount the store, or start its server; 'scoutfs status' shows the cause."

      # Every host that looks at the store says the same.
      - alert: ScoutfsArchiveStoreLow
        expr: max by (store) (scoutfs_archive_trouble{trouble="nearly_full"}) == 1
        for: 4s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: the store will soon be full"
          description: "Enlarge it, or shorten keep-past. 'scoutfs archive report -p MOUNT' shows whose files it has."

      - alert: ScoutfsArchiveStoreFails
        expr: max by (store) (scoutfs_archive_trouble{trouble="store"}) == 1
        for: 4s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: the agent cannot use this archive store"
          description: "Mount the store if it is not mounted; enlarge it or run 'scoutfs archive prune -p MOUNT --now' if it is full. The agent tries again by itself, and the warning ends about a minute after the repair."

      - alert: ScoutfsArchiveStoreDisputed
        expr: max by (store, host) (scoutfs_archive_host_fault{fault="clone"}) == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.store }} on {{ $labels.host }}: on a host, the store lacks what was last written to it on another, so nothing is released or deleted"
          description: "Mount the same store on all hosts, because one of them may see a clone. If the clone is gone, or the store went back in time, run 'scoutfs archive store accept -p MOUNT NAME' on a host that sees the store to keep."

      - alert: ScoutfsArchiveHostCutOff
        expr: max by (store, host, fault) (scoutfs_archive_host_fault{fault!="clone"}) == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }} on {{ $labels.host }}: a host cannot use the store fully ({{ $labels.fault }})"
          description: "On that host, mount the same store as on the others, writable, or correct its credentials. If the store is full, give it room. If it went back in time, see 'scoutfs archive store accept'."

      - alert: ScoutfsArchiveFewerCopies
        expr: max by (fsid) (scoutfs_volume_stores_wanted - scoutfs_volume_stores_active) > 0
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }}: files get fewer copies than wanted"
          description: "Add a store with 'scoutfs archive store add', or accept fewer copies with 'scoutfs archive settings -p MOUNT --min-copies N'."

      - alert: ScoutfsArchiveUndecided
        expr: max by (fsid) (scoutfs_volume_open_decisions) > 0
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }}: the archive waits for a decision"
          description: "Run 'scoutfs status', which says what to decide and how."

      - alert: ScoutfsArchiveKeyUnconfirmed
        expr: max by (fsid) (scoutfs_volume_stores_without_key_copy) > 0
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }}: files are not released, because the key of a store has no second copy"
          description: "Copy the key to a place away from the hosts, and show it with 'scoutfs archive store set -p MOUNT NAME --key-copy FILE'."

      - alert: ScoutfsArchiveProtectionLost
        expr: max by (fsid) (scoutfs_volume_stores_less_protected) > 0
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }}: a bucket protects its versions less than before"
          description: "Check its versioning and the rights of the hosts' keys, and see intrusion.md. To accept the change, repeat 'scoutfs archive store add'."

      - alert: ScoutfsArchiveStoreUnadopted
        expr: max by (store) (scoutfs_archive_trouble{trouble="unadopted"}) == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: the store has missed a restore, and gets no copies"
          description: "Run 'scoutfs archive store accept -p MOUNT NAME', and restart the agents."

      - alert: ScoutfsArchiveUnverified
        expr: max by (store) (scoutfs_archive_trouble{trouble="unverified"}) == 1
        for: 4s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: verification is overdue"
          description: "The agents verify each day: see that one runs, read its log, or raise the budget with 'scoutfs archive settings'. 'scoutfs archive verify -p MOUNT --all' reads all copies at once."

      - alert: ScoutfsArchiveUnpruned
        expr: max by (store) (scoutfs_archive_trouble{trouble="unpruned"}) == 1
        for: 4s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: prune is overdue"
          description: "The agents prune each week: see that one runs. 'scoutfs archive prune -p MOUNT' says what is in the way."

      - alert: ScoutfsArchiveFilesFail
        expr: max by (store) (scoutfs_archive_trouble{trouble="archiving"}) == 1
        for: 4s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: files cannot be archived"
          description: "Remove the cause; the agent tries them again."

      - alert: ScoutfsStagingFails
        expr: max by (store) (scoutfs_archive_trouble{trouble="staging"}) == 1
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.store }}: programs wait for contents that cannot be staged"
          description: "Remove the cause; the agent tries again every five seconds."

      - alert: ScoutfsArchiveLacksContents
        expr: max by (store) (scoutfs_archive_trouble{trouble="lost"}) == 1
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.store }}: programs get errors, since the archive does not have released contents"
          description: "Put the objects back from a copy of the store, or take a lost store back with 'scoutfs archive store accept'. Then run 'scoutfs archive verify -p MOUNT --all'."

      - alert: ScoutfsArchiveCopiesDamaged
        expr: max by (store) (scoutfs_archive_trouble{trouble="damaged"}) == 1
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.store }}: copies in the archive are damaged"
          description: "Run 'scoutfs archive verify -p MOUNT --all --repair'."

      - alert: ScoutfsReleasesRefused
        expr: max by (store) (scoutfs_archive_trouble{trouble="releasing"}) == 1
        for: 4s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: files that are due are not released"
          description: "Remove the cause that the agent's log names."

      - alert: ScoutfsArchiveRuleWithoutStore
        expr: max by (fsid) (scoutfs_volume_rules_without_store) > 0
        labels:
          severity: critical
        annotations:
          summary: "Volume {{ $labels.fsid }}: files have no store to go to"
          description: "Add a store with the name that their rule gives, or set the rules again."

      - alert: ScoutfsArchiveStoreExposed
        expr: max by (store) (scoutfs_archive_trouble{trouble="exposed"}) == 1
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.store }}: other users can read the archived files of all users"
          description: "Give the store's directory to root with mode 700, or set that in the options of its mount or export. Remove a bucket's anonymous access, and repeat 'scoutfs archive store add'."

      - alert: ScoutfsCartridgeWanted
        expr: max by (store, barcode) (scoutfs_tape_cartridge_wanted) or on (store) max by (store) (scoutfs_archive_trouble{trouble="tape"}) == 1
        for: 4s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.store }}: files wait for a cartridge ({{ or $labels.barcode `unreadable` }})"
          description: "Put it into the library."

      - alert: ScoutfsCartridgeLost
        expr: max by (store) (scoutfs_tape_cartridges_lost) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.store }}: a cartridge is lost"
          description: "Run 'scoutfs tape repack --store STORE BARCODE'."

      - alert: ScoutfsTapeUnserved
        expr: max by (store) (scoutfs_tape_agent_up) == 0 and on (store) max by (store) (scoutfs_archive_agent_up) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: no agent reports on the tape drives"
          description: "Start the agent on their host."

      - alert: ScoutfsTapeDeviceFails
        expr: max by (store) (scoutfs_tape_failures) > 0
        for: 4s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: a tape drive or library fails"
          description: "See 'scoutfs tape status --store STORE'."

      - alert: ScoutfsTapeAlert
        expr: max by (store, device, flag) (scoutfs_tape_alert) == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: a device reports TapeAlert ({{ $labels.device }}, flag {{ $labels.flag }})"
          description: "See its manual."

      - alert: ScoutfsTapeCleaning
        expr: max by (store, device) (scoutfs_tape_drive_needs_cleaning) == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: a drive needs cleaning ({{ $labels.device }})"
          description: "Load a cleaning cartridge."

      - alert: ScoutfsTapeErrors
        expr: max by (store) (increase(scoutfs_tape_drive_errors_total[1h])) > 0 or max by (store) (delta(scoutfs_tape_cartridge_errors[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: tape had errors in the last hour"
          description: "'scoutfs tape status --store STORE' counts them for each drive and cartridge, and the agent's log has the causes."

      - alert: ScoutfsCartridgeSuspect
        expr: max by (store) (scoutfs_tape_cartridges_suspect) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: a cartridge is suspect or disabled"
          description: "Run 'scoutfs archive verify --store STORE --cartridge BARCODE'. If that finds damage, or has found it before, run 'scoutfs tape repack --store STORE --retire BARCODE'."

      - alert: ScoutfsCartridgesLow
        expr: max by (store) (scoutfs_tape_cartridges_free) == 0
        for: 4s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.store }}: no empty cartridge is left"
          description: "Put a blank cartridge into the library if it has none, and run 'scoutfs tape label --store STORE --blank 1'."

      # The difference is the number of waits that have ended. Others may begin meanwhile.
      - alert: ScoutfsOfflineWaits
        expr: scoutfs_offline_waiting > 0 and changes((scoutfs_offline_waits_total - scoutfs_offline_waiting)[10m:1m]) == 0
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: operations wait for contents from the archive ({{ $value }})"
          description: "Run 'scoutfs status --long MOUNT', and check that an archive agent runs on this host."

      # Some are harmless: a sync of much data takes long.
      - alert: ScoutfsSlowRequests
        expr: sum by (instance, mountpoint, cause) (increase(scoutfs_fuse_slow_requests_total{cause!="archive"}[5m])) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: for a quarter of an hour requests took longer than slow_operation_ms (cause: {{ $labels.cause }})"
          description: "See the mount's log: it names the programs, their files, and what they waited for."

      - alert: ScoutfsScrubFound
        expr: max by (fsid, subject) (scoutfs_scrub_problems) > 0
        labels:
          severity: critical
        annotations:
          summary: "Volume {{ $labels.fsid }}: a scrub has found problems with a volume ({{ $value }} with {{ $labels.subject }})"
          description: "Unmount everywhere and run 'scoutfs check META DATA', then 'scoutfs repair'; scrub again after that."

      - alert: ScoutfsScrubFails
        expr: max by (fsid, subject) (scoutfs_scrub_failed) == 1
        labels:
          severity: warning
        annotations:
          summary: "Volume {{ $labels.fsid }}: the scrub has failed or stopped ({{ $labels.subject }})"
          description: "Remove the cause, and run 'scoutfs scrub' on that host: it goes on where it was."

      - alert: ScoutfsCorruption
        expr: scoutfs_corruptions_total > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }}: damaged metadata ({{ $labels.kind }})"
          description: "Keep the log, unmount everywhere, and run 'scoutfs check META DATA'."
