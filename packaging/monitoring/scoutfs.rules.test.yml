# promtool test rules scoutfs.rules.test.yml
# Each alert is seen to fire, and not to fire before its time or for what is harmless.
rule_files:
  - scoutfs.rules.yml
evaluation_interval: 5s

tests:
  - name: targets and mounts that do not answer
    interval: 15s
    input_series:
      - series: 'up{job="scoutfs", instance="a:1"}'
        values: 0x60
      - series: 'up{job="node", instance="b:1"}'
        values: 0x60
      - series: 'scoutfs_mount_up{mount="f.1.r.2", instance="a:1"}'
        values: 1x10 0x50
    alert_rule_test:
      - alertname: ScoutfsMetricsMissing
        eval_time: 4m
      - alertname: ScoutfsMetricsMissing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: scoutfs, instance: "a:1"}
            exp_annotations:
              summary: "a:1: 'scoutfs metrics' does not answer"
              description: "'systemctl status scoutfs-metrics' says why."
      - alertname: ScoutfsMountDown
        eval_time: 2m45s
      - alertname: ScoutfsMountDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, mount: f.1.r.2, instance: "a:1"}
            exp_annotations:
              summary: "f.1.r.2 on a:1: the daemon does not answer"
              description: "If it has died, unmount and mount again; if it lives, check the load of the host and its devices."

  - name: space runs out on both devices, seen from two hosts
    interval: 1m
    input_series:
      - series: 'scoutfs_metadata_size_bytes{fsid="1", instance="a:1"}'
        values: 1000x60
      - series: 'scoutfs_metadata_free_bytes{fsid="1", instance="a:1"}'
        values: 300x20 150x40
      - series: 'scoutfs_metadata_reserve_bytes{fsid="1", instance="a:1"}'
        values: 100x60
      - series: 'scoutfs_metadata_full{fsid="1", mount="m", instance="a:1"}'
        values: 0x40 1x20
      - series: 'scoutfs_metadata_full{fsid="1", mount="n", instance="b:1"}'
        values: 0x40 1x20
      - series: 'scoutfs_data_size_bytes{fsid="1", instance="a:1"}'
        values: 1000x60
      - series: 'scoutfs_data_free_bytes{fsid="1", instance="a:1"}'
        values: 100x20 40x40
    alert_rule_test:
      - alertname: ScoutfsMetadataLow
        eval_time: 25m
      - alertname: ScoutfsMetadataLow
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: less than 10 % of the metadata device is left above the reserve (5%)"
              description: "Delete files, or enlarge the metadata device and run 'scoutfs resize-devices'."
      - alertname: ScoutfsMetadataFull
        eval_time: 40m
      - alertname: ScoutfsMetadataFull
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: critical, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: whatever needs more metadata fails with ENOSPC"
              description: "Delete files, or enlarge the metadata device and run 'scoutfs resize-devices'."
      - alertname: ScoutfsDataLow
        eval_time: 25m
      - alertname: ScoutfsDataLow
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: less than 5 % of the data device is free (4%)"
              description: "Delete files, release archived ones, or enlarge the data device and run 'scoutfs resize-devices'."

  - name: a full data device is normal while an agent makes room
    interval: 1m
    input_series:
      - series: 'scoutfs_data_free_bytes{fsid="1", instance="a:1"}'
        values: 1x30
      - series: 'scoutfs_data_size_bytes{fsid="1", instance="a:1"}'
        values: 100x30
      - series: 'scoutfs_data_room_offered{fsid="1", instance="a:1"}'
        values: 1x20 0x10
      - series: 'scoutfs_data_no_room{fsid="1", instance="a:1"}'
        values: 0x20 1x10
    alert_rule_test:
      - alertname: ScoutfsDataLow
        eval_time: 20m
      - alertname: ScoutfsNoRoom
        eval_time: 20m
      - alertname: ScoutfsNoRoom
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: critical, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: programs need space, and the archive cannot make room"
              description: "Remove the cause, delete files, or enlarge the data device and run 'scoutfs resize-devices'."

  - name: a store that has missed a restore has one alert
    interval: 1m
    input_series:
      - series: 'scoutfs_archive_trouble{store="/tape", trouble="unadopted", instance="a:1"}'
        values: 1x20
      - series: 'scoutfs_archive_agent_up{store="/tape", instance="a:1"}'
        values: 0x20
      - series: 'scoutfs_archive_store_up{store="/tape", instance="a:1"}'
        values: 0x20
    alert_rule_test:
      - alertname: ScoutfsArchiveStopped
        eval_time: 20m
      - alertname: ScoutfsArchiveStoreDown
        eval_time: 20m
      - alertname: ScoutfsArchiveStoreUnadopted
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, store: /tape}
            exp_annotations:
              summary: "/tape: the store has missed a restore, and gets no copies"
              description: "Run 'scoutfs archive store accept -p MOUNT NAME', and restart the agents."

  - name: what an administrator has to know within 15 s, with looks every few seconds
    interval: 5s
    input_series:
      - series: 'scoutfs_data_full{fsid="1", mount="m", instance="a:1"}'
        values: 0x10 1x10
      - series: 'scoutfs_data_full{fsid="1", mount="n", instance="a:1"}'
        values: 0x30
      - series: 'scoutfs_quorum_slots{fsid="1", instance="a:1"}'
        values: 3x30
      - series: 'scoutfs_quorum_members{fsid="1", instance="a:1"}'
        values: 3x10 2x10
      - series: 'scoutfs_mount_trouble{trouble="file_locks", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10
      - series: 'scoutfs_mount_trouble{trouble="waits_refused", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10
      - series: 'scoutfs_volume_open_unaccepted{fsid="1", instance="a:1"}'
        values: 0x10 1x10
      - series: 'scoutfs_mount_trouble{trouble="file_locks_refused", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10
      - series: 'scoutfs_quorum_failed{fsid="1", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10
      - series: 'scoutfs_archive_agent_up{store="/tape", instance="a:1"}'
        values: 1x10 0x10
      - series: 'scoutfs_archive_agent_up{store="/other", instance="a:1"}'
        values: 0x30
      - series: 'scoutfs_archive_agent_up{store="/other", instance="b:1"}'
        values: 1x30
    alert_rule_test:
      - alertname: ScoutfsDataFull
        eval_time: 50s
      - alertname: ScoutfsDataFull
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: critical, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: the data device is full: programs cannot write"
              description: "Delete files, release archived ones, or enlarge the data device and run 'scoutfs resize-devices'."
      - alertname: ScoutfsMemberMissing
        eval_time: 50s
      - alertname: ScoutfsMemberMissing
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: not all quorum slots are mounted: a host has died or has unmounted (only 2)"
              description: "'scoutfs status --long' shows the slots. Check the missing host and mount the volume there again: with half of them missing everything waits."
      - alertname: ScoutfsFileLocksLocal
        eval_time: 50s
      - alertname: ScoutfsFileLocksLocal
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: warning, trouble: file_locks, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: file locks do not hold across hosts"
              description: "On the hosts that 'scoutfs status' names under 'locks', unmount and mount again with this program and without file_locks=local. Until then, do not let programs there share locked files with other hosts."
      - alertname: ScoutfsWaitsRefused
        eval_time: 50s
      - alertname: ScoutfsWaitsRefused
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: warning, trouble: waits_refused, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: programs got input/output errors in the last hour, because too many calls waited for the archive"
              description: "Repeat the work of these programs. Stage files with 'scoutfs archive stage' before many programs read them, and run 'scoutfs status --long MOUNT' to see why the archive is slow."
      - alertname: ScoutfsVolumeOpen
        eval_time: 50s
      - alertname: ScoutfsVolumeOpen
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: the volume is open: anybody who reaches its ports, also a local user, can destroy it"
              description: "Unmount it everywhere and run 'scoutfs secure on -F META'. If the kernel module has to mount it, see access.md and run 'scoutfs secure off -p MOUNT'."
      - alertname: ScoutfsFileLocksRefused
        eval_time: 50s
      - alertname: ScoutfsFileLocksRefused
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: warning, trouble: file_locks_refused, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: programs get no file locks"
              description: "Let a host with this program lead: unmount the leader, and give most quorum slots to such hosts. If programs on different hosts never lock the same files, mount with file_locks=local instead."
      - alertname: ScoutfsQuorumLeft
        eval_time: 50s
      - alertname: ScoutfsQuorumLeft
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1", mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: this mount takes no part in elections any more"
              description: "Unmount it and mount it again; until then one host less can die."
      - alertname: ScoutfsArchiveStopped
        eval_time: 55s
      - alertname: ScoutfsArchiveStopped
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: warning, store: /tape}
            exp_annotations:
              summary: "/tape: no agent archives into this store"
              description: "Start it: systemctl restart 'scoutfs@*'; its log says why it has ended."

  - name: a planned change of leaders takes a moment, the loss of one some seconds, a lost majority lasts
    interval: 15s
    input_series:
      - series: 'scoutfs_leader_connected{fsid="1", mountpoint="/mnt/a", instance="a:1"}'
        values: 1x10 0 1x10 0x20
    alert_rule_test:
      - alertname: ScoutfsNoLeader
        eval_time: 2m45s
      - alertname: ScoutfsNoLeader
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, fsid: "1", mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: no leader: changes, syncs and new mounts wait"
              description: "'scoutfs status --long' shows the members: more than half must be mounted, and reach each other and the devices."

  - name: a request that is answered is seen once, others come again and again from changing leaders
    interval: 15s
    input_series:
      - series: 'scoutfs_fence_requests_unanswered{fsid="1", instance="a:1"}'
        values: 0x10 1 0x20 1 1 0 0 0 0 1 1 0x20
      - series: 'scoutfs_fence_requests_unanswered{fsid="1", instance="b:1"}'
        values: 0x33 0 0 1 1 0 0 0x20
    alert_rule_test:
      - alertname: ScoutfsFencingUnanswered
        eval_time: 3m
      - alertname: ScoutfsFencingUnanswered
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: dead mounts are not fenced yet: all others wait until that is done"
              description: "Check the fence agent of the leader's host: journalctl -u scoutfs-fenced."

  - name: merges end on volume 1, hang on volume 2, and nothing is written on volume 3
    interval: 1m
    input_series:
      - series: 'scoutfs_log_merge_pending_sequence{fsid="1"}'
        values: 100x5 200x5 300x5 400x5 500x5 600x5 700x5 800x5 900x5 1000x5 1100x5 1200x5 1300x5 1400x5
      - series: 'scoutfs_log_merge_pending_sequence{fsid="2"}'
        values: 100x80
      - series: 'scoutfs_log_merge_pending_sequence{fsid="3"}'
        values: 100x80
      - series: 'scoutfs_commits_total{fsid="1"}'
        values: 0+5x80
      - series: 'scoutfs_commits_total{fsid="2"}'
        values: 0+5x80
      - series: 'scoutfs_commits_total{fsid="3"}'
        values: 7x80
    alert_rule_test:
      - alertname: ScoutfsLogMergeBehind
        eval_time: 45m
      - alertname: ScoutfsLogMergeBehind
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "2"}
            exp_annotations:
              summary: "Volume 2: no log was merged for an hour, although the volume is written to"
              description: "See the leader's log. If one mount is too slow to take part, raise log_merge_wait_timeout_ms."

  - name: the oldest change waits for seven hours, and a store is gone
    interval: 1m
    input_series:
      - series: 'scoutfs_archive_backlog_oldest_timestamp_seconds{fsid="1", store="/tape", instance="a:1"}'
        values: 0x480
      - series: 'scoutfs_archive_store_up{store="/tape", instance="a:1"}'
        values: 1x480
      - series: 'scoutfs_archive_store_up{store="/gone", instance="a:1"}'
        values: 0x480
    alert_rule_test:
      - alertname: ScoutfsArchiveBehind
        eval_time: 6h
      - alertname: ScoutfsArchiveBehind
        eval_time: 7h
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1", store: /tape}
            exp_annotations:
              summary: "/tape: changed files are not in the store, the first for more than 6 hours (7h 0m 0s)"
              description: "'scoutfs status --long' and the agent's log say which files it cannot read, or whether it is too slow."
      - alertname: ScoutfsArchiveStoreDown
        eval_time: 5m
      - alertname: ScoutfsArchiveStoreDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, store: /gone, instance: "a:1"}
            exp_annotations:
              summary: "/gone on a:1: the archive store cannot be reached"
              description: "Mount the store, or start its server; 'scoutfs status' shows the cause."

  - name: a store times out, and a volume does not name its stores
    interval: 1m
    input_series:
      - series: 'scoutfs_archive_store_up{store="/slow", instance="a:1"}'
        values: 0x20
      - series: 'scoutfs_archive_store_timed_out{store="/slow", instance="a:1"}'
        values: 1x20
      - series: 'scoutfs_volume_stores_unknown{fsid="1", instance="a:1"}'
        values: 1x20
    alert_rule_test:
      - alertname: ScoutfsArchiveStoreDown
        eval_time: 15m
      - alertname: ScoutfsArchiveTimeout
        eval_time: 1m
      - alertname: ScoutfsArchiveTimeout
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, store: /slow, instance: "a:1"}
            exp_annotations:
              summary: "/slow on a:1: examining the store has timed out"
              description: "A timeout does not mean that the store is gone: check the load of the host, the network and the store's server. 'scoutfs status --long MOUNT' waits longer."
      - alertname: ScoutfsArchiveUnexamined
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1", instance: "a:1"}
            exp_annotations:
              summary: "Volume 1 on a:1: the archive was not examined"
              description: "Run 'scoutfs status --long MOUNT' as root: it waits for the answer, or says what is in the way."

  - name: a new store is filled for twenty minutes
    interval: 1m
    input_series:
      - series: 'scoutfs_archive_lacks_released_files{fsid="1", store="/new", instance="a:1"}'
        values: 1x20 0x10
    alert_rule_test:
      - alertname: ScoutfsArchiveStoreFilling
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1", store: /new}
            exp_annotations:
              summary: "/new: some released files have no copy in this store yet"
              description: "Keep the other stores until this warning has ended, because the agent copies the files from them. 'scoutfs status --long MOUNT' shows what is left."
      - alertname: ScoutfsArchiveStoreFilling
        eval_time: 25m

  - name: at one mount waits begin and end, at another they only begin
    interval: 1m
    input_series:
      - series: 'scoutfs_offline_waiting{mountpoint="/a", instance="a:1"}'
        values: 3x60
      - series: 'scoutfs_offline_waits_total{mountpoint="/a", instance="a:1"}'
        values: 3+1x60
      - series: 'scoutfs_offline_waiting{mountpoint="/b", instance="a:1"}'
        values: 1+1x60
      - series: 'scoutfs_offline_waits_total{mountpoint="/b", instance="a:1"}'
        values: 11+1x60
    alert_rule_test:
      - alertname: ScoutfsOfflineWaits
        eval_time: 15m
      - alertname: ScoutfsOfflineWaits
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, mountpoint: /b, instance: "a:1"}
            exp_annotations:
              summary: "/b on a:1: operations wait for contents from the archive (41)"
              description: "Run 'scoutfs status --long MOUNT', and check that an archive agent runs on this host."

  - name: one store is verified in time, and another one is not
    interval: 10s
    input_series:
      - series: 'scoutfs_archive_trouble{store="/tape", trouble="unverified", instance="a:1"}'
        values: 0x3 1x6
      - series: 'scoutfs_archive_trouble{store="/disks", trouble="unverified", instance="a:1"}'
        values: 0x10
    alert_rule_test:
      - alertname: ScoutfsArchiveUnverified
        eval_time: 30s
      - alertname: ScoutfsArchiveUnverified
        eval_time: 1m30s
        exp_alerts:
          - exp_labels: {severity: warning, store: /tape}
            exp_annotations:
              summary: "/tape: verification is overdue"
              description: "The agents verify each day: see that one runs, read its log, or raise the budget with 'scoutfs archive settings'. 'scoutfs archive verify -p MOUNT --all' reads all copies at once."

  - name: the prune of one store has stopped, and then ends again
    interval: 10s
    input_series:
      - series: 'scoutfs_archive_trouble{store="/tape", trouble="unpruned", instance="a:1"}'
        values: 0x3 1x6 0x5
      - series: 'scoutfs_archive_trouble{store="/disks", trouble="unpruned", instance="a:1"}'
        values: 0x15
    alert_rule_test:
      - alertname: ScoutfsArchiveUnpruned
        eval_time: 30s
      - alertname: ScoutfsArchiveUnpruned
        eval_time: 1m30s
        exp_alerts:
          - exp_labels: {severity: warning, store: /tape}
            exp_annotations:
              summary: "/tape: prune is overdue"
              description: "The agents prune each week: see that one runs. 'scoutfs archive prune -p MOUNT' says what is in the way."
      - alertname: ScoutfsArchiveUnpruned
        eval_time: 2m20s

  - name: a scrub is clean, and another one is not
    interval: 1m
    input_series:
      - series: 'scoutfs_scrub_problems{fsid="1", subject="metadata", instance="a:1"}'
        values: 0x5 2x5
      - series: 'scoutfs_scrub_failed{fsid="1", subject="contents", instance="a:1"}'
        values: 0x5 1x5
      - series: 'scoutfs_scrub_problems{fsid="1", subject="contents", instance="a:1"}'
        values: 0x10
    alert_rule_test:
      - alertname: ScoutfsScrubFound
        eval_time: 4m
      - alertname: ScoutfsScrubFound
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, fsid: "1", subject: metadata}
            exp_annotations:
              summary: "Volume 1: a scrub has found problems with a volume (2 with metadata)"
              description: "Unmount everywhere and run 'scoutfs check META DATA', then 'scoutfs repair'; scrub again after that."
      - alertname: ScoutfsScrubFails
        eval_time: 4m
      - alertname: ScoutfsScrubFails
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1", subject: contents}
            exp_annotations:
              summary: "Volume 1: the scrub has failed or stopped (contents)"
              description: "Remove the cause, and run 'scoutfs scrub' on that host: it goes on where it was."

  - name: what a daemon reports by itself, until it takes it back
    interval: 4s
    input_series:
      - series: 'scoutfs_mount_trouble{trouble="data_device", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_mount_trouble{trouble="metadata_device", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_mount_trouble{trouble="commit", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_mount_trouble{trouble="leader_commit", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_mount_trouble{trouble="fencing", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_mount_trouble{trouble="input_output_error", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_mount_trouble{trouble="lost_changes", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_mount_trouble{trouble="restarted", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_mount_given_up{mount="f.1.r.2", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_mount_trouble{trouble="forced_down", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10 0x10
    alert_rule_test:
      - alertname: ScoutfsDataDeviceFails
        eval_time: 40s
      - alertname: ScoutfsDataDeviceFails
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, trouble: data_device, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: the data device has errors"
              description: "Check this device in the kernel log; attach or replace it. Programs get input/output errors, and what they have written stays in memory until the device works again."
      - alertname: ScoutfsDataDeviceFails
        eval_time: 1m40s
      - alertname: ScoutfsMetadataDeviceFails
        eval_time: 40s
      - alertname: ScoutfsMetadataDeviceFails
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, trouble: metadata_device, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: the metadata device has errors"
              description: "Check this device in the kernel log; attach or replace it."
      - alertname: ScoutfsMetadataDeviceFails
        eval_time: 1m40s
      - alertname: ScoutfsCommitsFail
        eval_time: 40s
      - alertname: ScoutfsCommitsFail
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, trouble: commit, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: changes are not written, and syncs wait"
              description: "Remove the cause that the message names; the mount tries again every two seconds, and nothing is lost while it lives."
      - alertname: ScoutfsCommitsFail
        eval_time: 1m40s
      - alertname: ScoutfsLeaderCommitsFail
        eval_time: 40s
      - alertname: ScoutfsLeaderCommitsFail
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, trouble: leader_commit, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: this mount leads and cannot write metadata, so all mounts wait"
              description: "Repair the metadata device; if only this host has the trouble, another one takes over."
      - alertname: ScoutfsLeaderCommitsFail
        eval_time: 1m40s
      - alertname: ScoutfsFencingFails
        eval_time: 40s
      - alertname: ScoutfsFencingFails
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, trouble: fencing, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: this host has failed to fence a mount in the last ten minutes"
              description: "'journalctl -u scoutfs-fenced' says what the fence script lacks, or whether the agent runs; the next leader asks again."
      - alertname: ScoutfsFencingFails
        eval_time: 1m40s
      - alertname: ScoutfsInputOutputErrors
        eval_time: 40s
      - alertname: ScoutfsInputOutputErrors
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, trouble: input_output_error, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: programs got input/output errors in the last ten minutes"
              description: "Remove the cause that the message names; 'scoutfs ino-path INODE -p DIR' shows the file, and the mount's log has earlier errors."
      - alertname: ScoutfsInputOutputErrors
        eval_time: 1m40s
      - alertname: ScoutfsLostChanges
        eval_time: 40s
      - alertname: ScoutfsLostChanges
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, trouble: lost_changes, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: changes are lost, and their program was not told"
              description: "Compare the file with a copy or write it again ('scoutfs ino-path INODE -p DIR' shows its name); keep the log. This is shown until the volume is mounted again."
      - alertname: ScoutfsLostChanges
        eval_time: 1m40s
      - alertname: ScoutfsDaemonRestarted
        eval_time: 40s
      - alertname: ScoutfsDaemonRestarted
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, trouble: restarted, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: the daemon has died in the last ten minutes, and a new one serves the mount"
              description: "Read the mount's log, and the kernel's for a lack of memory."
      - alertname: ScoutfsDaemonGivenUp
        eval_time: 40s
      - alertname: ScoutfsDaemonGivenUp
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, mount: f.1.r.2, instance: "a:1"}
            exp_annotations:
              summary: "f.1.r.2 on a:1: the daemon has died and gets no successor"
              description: "Run 'scoutfs umount DIR', mount again, and repeat the work of the programs that have failed. The mount's log, and the kernel's after a lack of memory, say why the daemon has died."
      - alertname: ScoutfsMountForcedDown
        eval_time: 40s
      - alertname: ScoutfsMountForcedDown
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, trouble: forced_down, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: every operation fails, since this mount has ended"
              description: "Unmount it and mount it again; what was not synced is lost."
      - alertname: ScoutfsMountForcedDown
        eval_time: 1m40s

  - name: what agents tell of an archive store
    interval: 4s
    input_series:
      - series: 'scoutfs_archive_trouble{trouble="store", store="/tape", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_archive_trouble{trouble="archiving", store="/tape", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_archive_trouble{trouble="staging", store="/tape", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_archive_trouble{trouble="exposed", store="/tape", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_archive_trouble{trouble="lost", store="/tape", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_archive_trouble{trouble="damaged", store="/tape", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_archive_trouble{trouble="releasing", store="/tape", instance="a:1"}'
        values: 0x10 1x10 0x10
      - series: 'scoutfs_archive_trouble{trouble="nearly_full", store="/tape", instance="a:1"}'
        values: 0x10 1x10 0x10
    alert_rule_test:
      - alertname: ScoutfsArchiveStoreLow
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, store: /tape}
            exp_annotations:
              summary: "/tape: the store will soon be full"
              description: "Enlarge it, or shorten keep-past. 'scoutfs archive report -p MOUNT' shows whose files it has."
      - alertname: ScoutfsArchiveStoreLow
        eval_time: 1m40s
      - alertname: ScoutfsArchiveStoreFails
        eval_time: 40s
      - alertname: ScoutfsArchiveStoreFails
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, store: /tape}
            exp_annotations:
              summary: "/tape: the agent cannot use this archive store"
              description: "Mount the store if it is not mounted; enlarge it or run 'scoutfs archive prune -p MOUNT --now' if it is full. The agent tries again by itself, and the warning ends about a minute after the repair."
      - alertname: ScoutfsArchiveStoreFails
        eval_time: 1m40s
      - alertname: ScoutfsArchiveStoreExposed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, store: /tape}
            exp_annotations:
              summary: "/tape: other users can read the archived files of all users"
              description: "Give the store's directory to root with mode 700, or set that in the options of its mount or export. Remove a bucket's anonymous access, and repeat 'scoutfs archive store add'."
      - alertname: ScoutfsArchiveStoreExposed
        eval_time: 1m40s
      - alertname: ScoutfsArchiveFilesFail
        eval_time: 40s
      - alertname: ScoutfsArchiveFilesFail
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, store: /tape}
            exp_annotations:
              summary: "/tape: files cannot be archived"
              description: "Remove the cause; the agent tries them again."
      - alertname: ScoutfsArchiveFilesFail
        eval_time: 1m40s
      - alertname: ScoutfsStagingFails
        eval_time: 40s
      - alertname: ScoutfsStagingFails
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, store: /tape}
            exp_annotations:
              summary: "/tape: programs wait for contents that cannot be staged"
              description: "Remove the cause; the agent tries again every five seconds."
      - alertname: ScoutfsStagingFails
        eval_time: 1m40s
      - alertname: ScoutfsArchiveLacksContents
        eval_time: 40s
      - alertname: ScoutfsArchiveLacksContents
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, store: /tape}
            exp_annotations:
              summary: "/tape: programs get errors, since the archive does not have released contents"
              description: "Put the objects back from a copy of the store, or take a lost store back with 'scoutfs archive store accept'. Then run 'scoutfs archive verify -p MOUNT --all'."
      - alertname: ScoutfsArchiveLacksContents
        eval_time: 1m40s
      - alertname: ScoutfsArchiveCopiesDamaged
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, store: /tape}
            exp_annotations:
              summary: "/tape: copies in the archive are damaged"
              description: "Run 'scoutfs archive verify -p MOUNT --all --repair'."
      - alertname: ScoutfsArchiveCopiesDamaged
        eval_time: 1m40s
      - alertname: ScoutfsReleasesRefused
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, store: /tape}
            exp_annotations:
              summary: "/tape: files that are due are not released"
              description: "Remove the cause that the agent's log names."
      - alertname: ScoutfsReleasesRefused
        eval_time: 1m40s

  - name: drives and cartridges
    interval: 1m
    input_series:
      - series: 'scoutfs_tape_cartridge_wanted{store="/a", barcode="A1L9"}'
        values: _x4 1x10
      - series: 'scoutfs_archive_trouble{store="/a", trouble="tape"}'
        values: 0x4 1x10
      - series: 'scoutfs_archive_trouble{store="/b", trouble="tape"}'
        values: 0x4 1x10
      - series: 'scoutfs_tape_agent_up{store="/a"}'
        values: 1x4 0x10
      - series: 'scoutfs_archive_agent_up{store="/a"}'
        values: 1x15
      - series: 'scoutfs_tape_agent_up{store="/b"}'
        values: 0x15
      - series: 'scoutfs_archive_agent_up{store="/b"}'
        values: 0x15
      - series: 'scoutfs_tape_failures{store="/a"}'
        values: 0x4 2x10
      - series: 'scoutfs_tape_alert{store="/a", device="D1", flag="3"}'
        values: _x4 1x10
      - series: 'scoutfs_tape_drive_needs_cleaning{store="/a", device="D1"}'
        values: 0x4 1x10
      - series: 'scoutfs_tape_drive_errors_total{store="/a", device="D1"}'
        values: 5x4 6x10
      - series: 'scoutfs_tape_cartridge_errors{store="/b"}'
        values: 5x4 6x10
      - series: 'scoutfs_tape_cartridge_errors{store="/c"}'
        values: 5x4 2x10
      - series: 'scoutfs_tape_cartridges_suspect{store="/a"}'
        values: 0x4 1x10
      - series: 'scoutfs_tape_cartridges_lost{store="/a"}'
        values: 0x4 1x10
      - series: 'scoutfs_tape_cartridges_free{store="/a"}'
        values: 1x4 0x10
    alert_rule_test:
      - alertname: ScoutfsCartridgeWanted
        eval_time: 3m
      - alertname: ScoutfsCartridgeWanted
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, store: /a, barcode: A1L9}
            exp_annotations:
              summary: "/a: files wait for a cartridge (A1L9)"
              description: "Put it into the library."
          - exp_labels: {severity: critical, store: /b}
            exp_annotations:
              summary: "/b: files wait for a cartridge (unreadable)"
              description: "Put it into the library."
      - alertname: ScoutfsTapeUnserved
        eval_time: 3m
      - alertname: ScoutfsTapeUnserved
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, store: /a}
            exp_annotations:
              summary: "/a: no agent reports on the tape drives"
              description: "Start the agent on their host."
      - alertname: ScoutfsTapeDeviceFails
        eval_time: 3m
      - alertname: ScoutfsTapeDeviceFails
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, store: /a}
            exp_annotations:
              summary: "/a: a tape drive or library fails"
              description: "See 'scoutfs tape status --store STORE'."
      - alertname: ScoutfsTapeAlert
        eval_time: 3m
      - alertname: ScoutfsTapeAlert
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, store: /a, device: D1, flag: "3"}
            exp_annotations:
              summary: "/a: a device reports TapeAlert (D1, flag 3)"
              description: "See its manual."
      - alertname: ScoutfsTapeCleaning
        eval_time: 3m
      - alertname: ScoutfsTapeCleaning
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, store: /a, device: D1}
            exp_annotations:
              summary: "/a: a drive needs cleaning (D1)"
              description: "Load a cleaning cartridge."
      - alertname: ScoutfsTapeErrors
        eval_time: 3m
      - alertname: ScoutfsTapeErrors
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, store: /a}
            exp_annotations:
              summary: "/a: tape had errors in the last hour"
              description: "'scoutfs tape status --store STORE' counts them for each drive and cartridge, and the agent's log has the causes."
          - exp_labels: {severity: warning, store: /b}
            exp_annotations:
              summary: "/b: tape had errors in the last hour"
              description: "'scoutfs tape status --store STORE' counts them for each drive and cartridge, and the agent's log has the causes."
      - alertname: ScoutfsCartridgeSuspect
        eval_time: 3m
      - alertname: ScoutfsCartridgeSuspect
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, store: /a}
            exp_annotations:
              summary: "/a: a cartridge is suspect or disabled"
              description: "Run 'scoutfs archive verify --store STORE --cartridge BARCODE'. If that finds damage, or has found it before, run 'scoutfs tape repack --store STORE --retire BARCODE'."
      - alertname: ScoutfsCartridgeLost
        eval_time: 3m
      - alertname: ScoutfsCartridgeLost
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, store: /a}
            exp_annotations:
              summary: "/a: a cartridge is lost"
              description: "Run 'scoutfs tape repack --store STORE BARCODE'."
      - alertname: ScoutfsCartridgesLow
        eval_time: 3m
      - alertname: ScoutfsCartridgesLow
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, store: /a}
            exp_annotations:
              summary: "/a: no empty cartridge is left"
              description: "Put a blank cartridge into the library if it has none, and run 'scoutfs tape label --store STORE --blank 1'."

  - name: one contradiction is enough
    interval: 15s
    input_series:
      - series: 'scoutfs_corruptions_total{kind="dirent_name_len", mountpoint="/mnt/a", instance="a:1"}'
        values: 0x10 1x10
    alert_rule_test:
      - alertname: ScoutfsCorruption
        eval_time: 2m
      - alertname: ScoutfsCorruption
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, kind: dirent_name_len, mountpoint: /mnt/a, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: damaged metadata (dirent_name_len)"
              description: "Keep the log, unmount everywhere, and run 'scoutfs check META DATA'."

  - name: requests that are slow for long, and others that wait for the archive
    interval: 1m
    input_series:
      - series: 'scoutfs_fuse_slow_requests_total{cause="lock", mountpoint="/mnt", fsid="1", instance="a:1"}'
        values: 0x9 0+2x50
      - series: 'scoutfs_fuse_slow_requests_total{cause="archive", mountpoint="/mnt", fsid="1", instance="a:1"}'
        values: 0+9x60
      - series: 'scoutfs_fuse_slow_requests_total{cause="commit", mountpoint="/mnt", fsid="1", instance="a:1"}'
        values: 0x9 20x50
    alert_rule_test:
      - alertname: ScoutfsSlowRequests
        eval_time: 25m
      - alertname: ScoutfsSlowRequests
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, cause: lock, mountpoint: /mnt, instance: "a:1"}
            exp_annotations:
              summary: "/mnt on a:1: for a quarter of an hour requests took longer than slow_operation_ms (cause: lock)"
              description: "See the mount's log: it names the programs, their files, and what they waited for."

  - name: programs wait for another host, for a slow sync, and for a device
    interval: 5s
    input_series:
      - series: 'scoutfs_stall_seconds{kind="operation", operation="mkdir", cause="lock", host="10.0.0.2", mountpoint="/a", instance="a:1"}'
        values: _ _ 5 10 stale
      - series: 'scoutfs_stall_seconds{kind="operation", operation="fsync", cause="commit", mountpoint="/b", instance="a:1"}'
        values: _ 5+5x12 stale
      - series: 'scoutfs_stall_seconds{kind="majority", mountpoint="/d", instance="a:1"}'
        values: _ 5 10 15 stale
      - series: 'scoutfs_stall_seconds{kind="device", cause="device", host="self", mountpoint="/c", instance="a:1"}'
        values: _ _ 5 10 stale
    alert_rule_test:
      - alertname: ScoutfsProgramsWait
        eval_time: 5s
      - alertname: ScoutfsProgramsWait
        eval_time: 15s
        exp_alerts:
          - exp_labels: {severity: critical, kind: operation, operation: mkdir, cause: lock, host: 10.0.0.2, mountpoint: /a, instance: "a:1"}
            exp_annotations:
              summary: "/a on a:1: programs wait (mkdir, cause lock, 10s, held up by 10.0.0.2)"
              description: "Check the devices and the network of the host that holds them up."
      - alertname: ScoutfsProgramsWait
        eval_time: 55s
      - alertname: ScoutfsProgramsWait
        eval_time: 60s
        exp_alerts:
          - exp_labels: {severity: critical, kind: operation, operation: fsync, cause: commit, mountpoint: /b, instance: "a:1"}
            exp_annotations:
              summary: "/b on a:1: programs wait (fsync, cause commit, 1m 0s)"
              description: "Check the devices and the network of the host that holds them up."
      - alertname: ScoutfsNoLeader
        eval_time: 15s
        exp_alerts:
          - exp_labels: {severity: critical, kind: majority, mountpoint: /d, instance: "a:1"}
            exp_annotations:
              summary: "/d on a:1: no leader: changes, syncs and new mounts wait"
              description: "'scoutfs status --long' shows the members: more than half must be mounted, and reach each other and the devices."
      - alertname: ScoutfsDeviceHangs
        eval_time: 10s
        exp_alerts:
          - exp_labels: {severity: critical, kind: device, cause: device, host: self, mountpoint: /c, instance: "a:1"}
            exp_annotations:
              summary: "/c on a:1: a device does not answer"
              description: "Check the kernel log, the path to the device, and the storage."
      - alertname: ScoutfsDeviceHangs
        eval_time: 25s

  - name: a host that is not heard makes no program wait
    interval: 5s
    input_series:
      - series: 'scoutfs_stall_seconds{instance="a:1", mountpoint="/mnt/a", kind="contact", host="10.0.0.3"}'
        values: '5+5x10'
    alert_rule_test:
      - alertname: ScoutfsProgramsWait
        eval_time: 30s
      - alertname: ScoutfsHostNotHeard
        eval_time: 30s
        exp_alerts:
          - exp_labels: {severity: warning, instance: "a:1", mountpoint: /mnt/a, kind: contact, host: 10.0.0.3}
            exp_annotations:
              summary: "/mnt/a on a:1: a host is not heard (10.0.0.3)"
              description: "Check that host, and allow TCP and UDP to it."

  - name: all hosts report the same faults of stores, which give one alert each
    interval: 15s
    input_series:
      - series: 'scoutfs_archive_host_fault{store="/cold", host="b", fault="clone", instance="a:1"}'
        values: 1x10
      - series: 'scoutfs_archive_host_fault{store="/cold", host="b", fault="clone", instance="b:1"}'
        values: 1x10
      - series: 'scoutfs_archive_host_fault{store="/far", host="b", fault="unreachable", instance="a:1"}'
        values: 1x10
      - series: 'scoutfs_volume_open_decisions{fsid="1", instance="a:1"}'
        values: 1x10
      - series: 'scoutfs_volume_rules_without_store{fsid="1", instance="a:1"}'
        values: 1x10
      - series: 'scoutfs_volume_stores_without_key_copy{fsid="1", instance="a:1"}'
        values: 1x10
      - series: 'scoutfs_volume_stores_less_protected{fsid="1", instance="a:1"}'
        values: 1x10
      - series: 'scoutfs_volume_stores_wanted{fsid="1", instance="a:1"}'
        values: 2x10
      - series: 'scoutfs_volume_stores_active{fsid="1", instance="a:1"}'
        values: 1x10
      - series: 'scoutfs_mount_trouble{fsid="1", mountpoint="/mnt/a", trouble="data_device_differs", instance="a:1"}'
        values: 1x10
    alert_rule_test:
      - alertname: ScoutfsArchiveStoreDisputed
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, store: /cold, host: b}
            exp_annotations:
              summary: "/cold on b: on a host, the store lacks what was last written to it on another, so nothing is released or deleted"
              description: "Mount the same store on all hosts, because one of them may see a clone. If the clone is gone, or the store went back in time, run 'scoutfs archive store accept -p MOUNT NAME' on a host that sees the store to keep."
      - alertname: ScoutfsArchiveHostCutOff
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, store: /far, host: b, fault: unreachable}
            exp_annotations:
              summary: "/far on b: a host cannot use the store fully (unreachable)"
              description: "On that host, mount the same store as on the others, writable, or correct its credentials. If the store is full, give it room. If it went back in time, see 'scoutfs archive store accept'."
      - alertname: ScoutfsArchiveUndecided
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: the archive waits for a decision"
              description: "Run 'scoutfs status', which says what to decide and how."
      - alertname: ScoutfsArchiveRuleWithoutStore
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: files have no store to go to"
              description: "Add a store with the name that their rule gives, or set the rules again."
      - alertname: ScoutfsArchiveKeyUnconfirmed
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: files are not released, because the key of a store has no second copy"
              description: "Copy the key to a place away from the hosts, and show it with 'scoutfs archive store set -p MOUNT NAME --key-copy FILE'."
      - alertname: ScoutfsArchiveProtectionLost
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: a bucket protects its versions less than before"
              description: "Check its versioning and the rights of the hosts' keys, and see intrusion.md. To accept the change, repeat 'scoutfs archive store add'."
      - alertname: ScoutfsArchiveFewerCopies
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, fsid: "1"}
            exp_annotations:
              summary: "Volume 1: files get fewer copies than wanted"
              description: "Add a store with 'scoutfs archive store add', or accept fewer copies with 'scoutfs archive settings -p MOUNT --min-copies N'."
      - alertname: ScoutfsDataDeviceDiffers
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, fsid: "1", mountpoint: /mnt/a, trouble: data_device_differs, instance: "a:1"}
            exp_annotations:
              summary: "/mnt/a on a:1: two hosts have different data devices"
              description: "Compare the LUNs of this host and the leader at your storage, and unmount the host with the clone at once. Do not trust the files that it has written or archived: see 'Clones and snapshots' in storage.md."
