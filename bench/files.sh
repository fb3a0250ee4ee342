#!/usr/bin/env bash
# Shows whether a mount gets slower as its volume fills: makes, checks, lists (with stat) and removes empty files through FUSE, on loop
# devices and with default options, and prints the rate of each step and that of the last one over that of the first. Two threads work, in
# directories of 1,000 files. Needs root, losetup and cc.
#
#   bench/run files [FILES [STEP]]     default 10000000 in steps of 1000000; 1 GiB of disk and of memory for each million
#
# `scoutfs check` looks at a whole volume at rest, so it runs twice: after the first step and after the last. The volume is mounted anew after
# each. A daemon's first step includes the warming up of its JVM, so the last step is also compared with the median.
#
#   BENCH_NICE       niceness of the daemon's session, as in calls.sh
#
# BENCH_DIR, LOOP_DIRECT_IO and SCOUTFS are explained in private.sh.
set -euo pipefail

files=${1:-10000000}
step=${2:-1000000}
if [[ ! $files$step =~ ^[0-9]+$ ]] || ((step == 0 || step % 1000 || files % step || files < 2 * step)); then
    echo "usage: $0 [FILES [STEP]]; STEP is a multiple of 1000, and FILES two or more times STEP" >&2
    exit 2
fi
steps=$((files / step))

BENCH_CLASSPATH=unused # no workload in Java
source "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
enter_private 0 "$@"

mount_volume() {
    "$scoutfs" mount -o "quorum_slot_nr=0,metadev_path=$meta" --log "$work/daemon.log" "$data" "$work/scoutfs" > /dev/null
    daemon=$(cat /run/scoutfs/*/pid)
    if [[ -n ${BENCH_NICE:-} && -w /proc/$daemon/autogroup ]]; then
        echo "$BENCH_NICE" > "/proc/$daemon/autogroup"
    fi
}

# $1: what was done, $2: up to which file, $3: to how many; then the seconds by the clock and of processor time.
report() {
    echo "$*" >> "$work/results"
    awk '{printf "| %s | %d | %.0f | %.0f |\n", $1, $2, $3 / $4, $3 / $5}' <<< "$*"
}

# $1: make, list or remove; in the steps from $2 to $3.
run() {
    local i times
    for ((i = $2; i <= $3; i++)); do
        times=$("$work/files" "$1" "$work/scoutfs" $(((i - 1) * step / 1000)) $((step / 1000)) "$daemon")
        report "$1" $((i * step)) "$step" "$times"
    done
}

# $1: how many files the volume has.
check() {
    local TIMEFORMAT='%R %U %S'
    "$scoutfs" umount "$work/scoutfs" > /dev/null
    if ! { time "$scoutfs" check "$meta" "$data" > "$work/check.log" 2>&1; } 2> "$work/time"; then
        cat "$work/check.log" >&2
        exit 1
    fi
    report check "$1" "$1" "$(awk '{print $1, $2 + $3}' "$work/time")"
    mount_volume
}

# The rates of $1 by the seconds in column $2: the last over the first, and over the median.
ratios() {
    local rates
    rates=$(awk -v what="$1" -v column="$2" '$1 == what {print $3 / $column}' "$work/results")
    sort -g <<< "$rates" | awk -v first="${rates%%$'\n'*}" -v last="${rates##*$'\n'}" '
        {rate[NR] = $1}
        END {printf "%.2f / %.2f", last / first, 2 * last / (rate[int((NR + 1) / 2)] + rate[int(NR / 2) + 1])}'
}

export LC_NUMERIC=C
cc -O2 -Wall -pthread -o "$work/files" "$root/bench/files.c"
loop meta $((64 + files / 500000))G
loop data 64G
mkdir "$work/scoutfs"
"$scoutfs" mkfs -Q 0,127.0.0.1,42000 "$meta" "$data" > /dev/null
mount_volume

echo "| | Up to file | Files a second | Files a second of processor time |"
echo "|---|---:|---:|---:|"
run make 1 1
check "$step"
run make 2 "$steps"
check "$files"
run list 1 "$steps"
run remove 1 "$steps"
"$scoutfs" umount "$work/scoutfs" > /dev/null

echo
echo "| Last over first / over median | By the clock | By processor time |"
echo "|---|---:|---:|"
for what in make check list remove; do
    echo "| $what | $(ratios "$what" 4) | $(ratios "$what" 5) |"
done
