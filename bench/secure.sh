#!/usr/bin/env bash
# Compares the rate of commits of a secure cluster with that of an open one, in turns. Each has two mounts on loop devices, and the one that does
# not lead works: a leader's own commits do not cross TCP. Needs root and losetup.
#
#   bench/secure.sh [--warm-up SECONDS] [--seconds SECONDS]     default 60 each
#
# BENCH_DIR, LOOP_DIRECT_IO and SCOUTFS are explained in private.sh. BENCH_DIR=/dev/shm takes the disk out, and shows the most that TLS can cost.
set -euo pipefail

BENCH_CLASSPATH=unused # no workload in Java
# shellcheck source=bench/private.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
enter_private 0 "$@"

# $1: a name, $2: a port; then options of mkfs.
cluster() {
    local name=$1 port=$2 meta data
    shift 2
    loop meta 64G
    loop data 64G
    # The next cluster needs their names.
    mv "$work/meta.img" "$work/$name-meta.img"
    mv "$work/data.img" "$work/$name-data.img"
    mkdir "$work/$name-leader" "$work/$name"
    "$scoutfs" mkfs "$@" -Q "0,127.0.0.1,$port" "$meta" "$data" > /dev/null
    "$scoutfs" mount -o "quorum_slot_nr=0,metadev_path=$meta" --log "$work/daemon.log" "$data" "$work/$name-leader"
    "$scoutfs" mount -o "metadev_path=$meta" --log "$work/daemon.log" "$data" "$work/$name"
}

cluster open 42000
cluster secure 42001 --secure
"$root/bench/commits.py" "$@" "$work/open" "$work/secure"
