#!/usr/bin/env bash
# Compares the rate of commits of a secure cluster with that of an open one, in turns. Each has two mounts on sparse files, and the one that does
# not lead works: a leader's own commits do not cross TCP. Needs root.
#
#   bench/run secure [--warm-up SECONDS] [--seconds SECONDS]     default 60 each
#
# BENCH_DIR and SCOUTFS are explained in private.sh. BENCH_DIR=/dev/shm takes the disk out, and shows the most that TLS can cost.
set -euo pipefail

BENCH_CLASSPATH=unused # no workload in Java
# shellcheck source=bench/private.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
enter_private 0 "$@"

# $1: a name, $2: a port; then options of mkfs.
cluster() {
    local name=$1 port=$2 meta=$work/$1-meta.img data=$work/$1-data.img
    shift 2
    # Files, since a second mount of a block device would only show the first again.
    truncate -s 64G "$meta" "$data"
    mkdir "$work/$name-leader" "$work/$name"
    "$scoutfs" mkfs "$@" -Q "0,127.0.0.1,$port" "$meta" "$data" > /dev/null
    "$scoutfs" mount -o "quorum_slot_nr=0,metadev_path=$meta" --log "$work/daemon.log" "$data" "$work/$name-leader"
    "$scoutfs" mount -o "metadev_path=$meta" --log "$work/daemon.log" "$data" "$work/$name"
}

cluster open 42000 --open
cluster secure 42001
"$root/bench/commits.py" "$@" "$work/open" "$work/secure"
