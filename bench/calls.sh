#!/usr/bin/env bash
# Compares a scoutfs volume on two loop devices with ext4 on a third, all over the same disk, all with default options.
# Needs root, mkfs.ext4 and losetup. Arguments go to the workload; see --help. For example
#
#   bench/run calls --files 100000 --size-mib 2048 --rounds 5
#
#   BENCH_NICE       niceness of workload and daemon, such as -20 on a machine that others use too; default as the caller's
#   HALT_POLL_NS     how long an idle processor of a virtual machine polls before it halts, while this runs (Linux has 200000 by
#                    default); needs the haltpoll governor; default as the machine has it
#   EMBEDDED         if set, also a volume mounted in the benchmark's own process, on two files
#
# BENCH_DIR, BENCH_CLASSPATH, LOOP_DIRECT_IO and SCOUTFS are explained in private.sh.
set -euo pipefail

source "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"

halt_poll=/sys/module/haltpoll/parameters/guest_halt_poll_ns
if [[ -n ${HALT_POLL_NS:-} && -z $work ]]; then
    halt_poll_before=$(< "$halt_poll")
    restore() {
        echo "$halt_poll_before" > "$halt_poll"
    }
    echo "$HALT_POLL_NS" > "$halt_poll"
fi

enter_private 0 "$@"
mount_both

if [[ -n ${BENCH_NICE:-} ]]; then
    # a session is one group to the scheduler if autogroups are on, and the daemon has a session of its own
    for pid in $$ $(cat /run/scoutfs/*/pid); do
        renice -n "$BENCH_NICE" -p "$pid" > /dev/null
        for task in /proc/"$pid"/task/*; do
            renice -n "$BENCH_NICE" -p "${task##*/}" > /dev/null
        done
        if [[ -w /proc/$pid/autogroup ]]; then
            echo "$BENCH_NICE" > "/proc/$pid/autogroup"
        fi
    done
fi

embedded=()
if [[ -n ${EMBEDDED:-} ]]; then
    truncate -s 64G "$work/embedded-meta.img" "$work/embedded-data.img"
    "$scoutfs" mkfs -Q 0,127.0.0.1,42001 "$work/embedded-meta.img" "$work/embedded-data.img" > /dev/null
    embedded=(--embedded "$work/embedded-meta.img,$work/embedded-data.img")
fi

workload --dir "ext4=$work/ext4" --dir "scoutfs=$work/scoutfs" --baseline ext4 "${embedded[@]}" "$@"
