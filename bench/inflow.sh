#!/usr/bin/env bash
# Three hosts bring many times the data device into a volume at once, with rsync, 'tar -x' and cp, and then read it back and compare it. The
# script prints that inflow beside the rate of a peer, and their ratio, of which 0.7 is wanted. It fails at any error or difference. Needs root.
#
#   bench/run inflow [KIB...]      the size of the files, one run for each; default: 16384 64
#
#   BENCH_DEVICE_MIB   size of the data device, default 128
#   BENCH_TIMES        so many times the device goes in, default 20. The scratch space is three times that
#
# and the variables of private.sh. The store is a packed directory, and the watermarks are 85 and 75.
#
# The peer is one agent that archives and releases the same files with 'archive run --once', on a volume with room to spare. The files are there
# before its clock starts, so it has all processors. The other hosts have unmounted by then, or it would idle until their next commits. The inflow
# could have that rate only if writing cost nothing. Since writers and agent may share few processors, the script also prints how fast the same
# programs write with room to spare and no agent, and the rate of doing both in turn. The ratio does not use these two.
#
# The inflow does not count one filling of the device, since that much needs no agent. All JVMs are new, and no time includes their start.
set -euo pipefail

BENCH_CLASSPATH=unused # no workload in Java
# shellcheck source=bench/private.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
enter_private 0 "$@"

device_mib=${BENCH_DEVICE_MIB:-128}
total_mib=$((device_mib * ${BENCH_TIMES:-20}))
hosts=(0 1 2)
cd "$work"

now_ms() { echo $(($(date +%s%N) / 1000000)); }
quiet() { "$@" > step.log 2>&1 || { tail step.log >&2; exit 1; }; }
busy_ms() { awk '/^cpu / {print ($2 + $3 + $4 + $7 + $8 + $9) * 10}' /proc/stat; }

# Prints the name $1 and the rate of $2 MiB in $3 ms, in which the processors were busy for $4 ms.
rate() {
    awk -v name="$1" -v mib="$2" -v ms="$3" -v busy="$4" -v cpus="$(nproc)" \
        'BEGIN {printf "  %-44s %7.1f MiB/s %7.1f s, processors %3.0f %% busy\n", name, mib * 1000 / ms, ms / 1000, 100 * busy / ms / cpus}'
}

# Runs the function $1 for all hosts at once, with the number of the host as its argument. Sets ms and busy to the times that this took.
on_all() {
    local host job jobs=() start
    start=$(now_ms)
    busy=$(busy_ms)
    for host in "${hosts[@]}"; do
        "$1" "$host" &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do
        wait "$job" || { find . -maxdepth 1 -name 'agent*.log' -exec tail -v -n 20 {} + >&2; exit 1; }
    done
    ms=$(($(now_ms) - start))
    busy=$(($(busy_ms) - busy))
}

# Makes a tree below source for each host, of files with $1 KiB in directories of 1,000.
make_sources() {
    rm -rf source
    python3 - "$((total_mib * 1024 / $1))" "$1" << 'END'
import os, sys
for i in range(int(sys.argv[1])):
    directory = f"source/{i % 3}/{i // 3000}"
    os.makedirs(directory, exist_ok=True)
    with open(f"{directory}/{i}", "wb") as file:
        file.write(os.urandom(int(sys.argv[2]) * 1024))
END
    sync -f source
}

# Only the first host has a quorum slot, so that it can stay alone.
mount_host() {
    local slot=
    (($1)) || slot=,quorum_slot_nr=0
    "$scoutfs" mount -o "metadev_path=meta.img$slot" --log "$work/daemon.log" data.img "host$1" > /dev/null
}

unmount_if_other() { (($1 == 0)) || "$scoutfs" umount "host$1"; }

# Makes and mounts a volume whose data device has $1 MiB.
make_volume() {
    mkdir -p host{0,1,2} store
    truncate -s 64G meta.img
    truncate -s "$1M" data.img
    quiet "$scoutfs" mkfs -A -Q 0,127.0.0.1,42000 meta.img data.img
    on_all mount_host
    quiet "$scoutfs" archive store add -p host0 --packed store "$work/store"
}

remove_volume() {
    "$scoutfs" umount host0
    rm -r store meta.img data.img agent*.log
    sync -f .
}

# Starts an agent on host $1 with the options that follow, and returns when it works.
start_agent() {
    : > "agent$1.log"
    "$scoutfs" archive run -p "host$1" "${@:2}" >> "agent$1.log" 2>&1 &
    agents+=($!)
    until grep -qE '] (archiving|this agent archives)' "agent$1.log"; do
        kill -0 $! || { cat "agent$1.log" >&2; exit 1; }
        sleep 0.05
    done
}

write() {
    case $1 in
        0) rsync -a source/0 host0/ ;;
        1) tar -cC source 1 | tar -xC host1 ;;
        2) cp -r source/2 host2/ ;;
    esac
    sync "host$1"
}

# Each host reads what another one has written.
compare() { diff -r "source/$1" "host$((($1 + 1) % 3))/$1"; }

measure_peer() {
    local agents=() start write_ms write_busy
    make_volume $((4 * total_mib + 1024))
    on_all write
    write_ms=$ms
    write_busy=$busy
    on_all unmount_if_other
    quiet "$scoutfs" archive settings -p host0 --release-after 0 --min-copies 1
    start_agent 0 --once
    start=$(now_ms)
    busy=$(busy_ms)
    wait "${agents[0]}" || { tail agent0.log >&2; exit 1; }
    peer_ms=$(($(now_ms) - start))
    busy=$(($(busy_ms) - busy))
    quiet "$scoutfs" archive state --json host0
    if grep -vm 3 '"state":"offline"' step.log >&2; then
        echo "the peer has not released all files" >&2
        exit 1
    fi
    remove_volume
    rate "writers alone, with room to spare" "$total_mib" "$write_ms" "$write_busy"
    rate "peer: the agent alone archives and releases" "$total_mib" "$peer_ms" "$busy"
    rate "these two in turn" "$total_mib" $((write_ms + peer_ms)) $((write_busy + busy))
}

measure_inflow() {
    local agents=() host
    make_volume "$device_mib"
    quiet "$scoutfs" archive settings -p host0 --high-water 85 --low-water 75 --min-copies 1
    for host in "${hosts[@]}"; do start_agent "$host"; done
    on_all write
    rate "inflow" $((total_mib - device_mib)) "$ms" "$busy"
    printf '  %-44s %7.2f\n' "inflow / peer, wanted 0.7" "$((1000 * (total_mib - device_mib) * peer_ms / total_mib / ms))e-3"
    on_all compare
    rate "read back, all equal" "$total_mib" "$ms" "$busy"
    kill "${agents[@]}"
    wait "${agents[@]}" || true # they end with the code of the signal
    on_all unmount_if_other
    remove_volume
}

(($#)) || set -- 16384 64
for kib; do
    echo "$((total_mib * 1024 / kib)) files of $kib KiB, $total_mib MiB, into a data device of $device_mib MiB"
    make_sources "$kib"
    measure_peer
    measure_inflow
done
