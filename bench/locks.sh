#!/usr/bin/env bash
# Shows what file_locks=cluster costs a host that works alone: two volumes on loop devices, one mounted with file_locks=local, take
# turns in short rounds. Prints medians, and how many notices about locks the second mount has sent to its leader. Needs root, losetup,
# cc and the library of SQLite.
#
#   bench/run locks [SECONDS [OPTIONS]]     for each of eight operations, default 10; more mount options for both
#
# BENCH_DIR, LOOP_DIRECT_IO and SCOUTFS are explained in private.sh.
set -euo pipefail

seconds=${1:-10}
if [[ ! $seconds =~ ^[1-9][0-9]*$ ]] || (($# > 2)); then
    echo "usage: $0 [SECONDS [OPTIONS]]" >&2
    exit 2
fi

BENCH_CLASSPATH=unused # no workload in Java
source "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
enter_private 0 "$@"

cc -O2 -Wall -o "$work/locks" "$root/bench/locks.c" -l:libsqlite3.so.0
port=42000
for scope in local cluster; do
    truncate -s 64G "$work/$scope".{meta,data}
    meta=$(losetup --find --show --direct-io="${LOOP_DIRECT_IO:-off}" "$work/$scope.meta")
    data=$(losetup --find --show --direct-io="${LOOP_DIRECT_IO:-off}" "$work/$scope.data")
    mkdir "$work/$scope"
    "$scoutfs" mkfs -Q "0,127.0.0.1,$((port++))" "$meta" "$data" > /dev/null
    "$scoutfs" mount -o "quorum_slot_nr=0,metadev_path=$meta,file_locks=$scope${2:+,$2}" --log "$work/daemon.log" "$data" "$work/$scope"
done
runtime=$(dirname "$(grep -lxF "$work/cluster" /run/scoutfs/*/mountpoint)")
"$work/locks" "$work/local" "$work/cluster" "$runtime/counters/file_lock_notices_sent" "$seconds"
