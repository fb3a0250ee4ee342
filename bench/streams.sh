#!/usr/bin/env bash
# Reads and writes a large file with fio, on loop devices in memory, and prints Markdown tables of ratios to ext4 and of processor time.
# Needs root, fio and cc; for the pass-through also libfuse3-dev and pkg-config.
#
#   bench/run streams [--mib N] [--rounds N] [--latency-us N] [--before SCOUTFS] [--rows LIST] [--columns LIST]
#
#   --mib N           size of the file, default 1024. Each column with a device takes that much memory, and 384 MiB more
#   --rounds N        medians are of so many, default 7
#   --latency-us N    each transfer of a device takes at least so many microseconds
#   --before SCOUTFS  also a mount of another build, by the path of its command
#   --rows LIST       some of: write,write-direct,append,append-direct,read,read-4,read-direct
#   --columns LIST    some of: passthrough,idle,relay,zero-copy,scoutfs
#
# idle is a FUSE server that does nothing, and relay one that hands each request to a device. zero-copy is that relay without the
# kernel's copy, from Linux 7.3 on. See streams.c.
#
#   BENCH_NICE        niceness of the daemons' sessions, as in calls.sh
#
# BENCH_DIR and SCOUTFS are explained in private.sh.
set -euo pipefail

BENCH_CLASSPATH=unused # no workload in Java
# shellcheck source=private.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"

refuse() {
    echo "$0: $1; see --help" >&2
    exit 2
}

mib=1024 rounds=7 latency=0 before='' columns=passthrough,idle,relay,zero-copy,scoutfs
rows=write,write-direct,append,append-direct,read,read-4,read-direct
all_rows=$rows all_columns=$columns arguments=("$@")
while (($#)); do
    case $1 in
        --mib) mib=${2:-} ;;
        --rounds) rounds=${2:-} ;;
        --latency-us) latency=${2:-} ;;
        --before) before=$(realpath -e -- "${2:-}") ;;
        --rows) rows=${2:-} ;;
        --columns) columns=${2:-} ;;
        -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "$0" && exit ;;
        *) refuse "unknown argument $1" ;;
    esac
    shift 2 || refuse "$1 needs a value"
done
[[ $mib =~ ^[1-9][0-9]*$ && $((mib % 4)) == 0 ]] || refuse "--mib needs a multiple of 4, not '$mib'"
[[ $rounds =~ ^[1-9][0-9]*$ ]] || refuse "--rounds needs a number from 1 on, not '$rounds'"
[[ $latency =~ ^(0|[1-9][0-9]*)$ ]] || refuse "--latency-us needs a number, not '$latency'"
[[ $rows, =~ ^((${all_rows//,/|}),)+$ ]] || refuse "--rows needs some of $all_rows, not '$rows'"
[[ $columns, =~ ^((${all_columns//,/|}),)+$ ]] || refuse "--columns needs some of $all_columns, not '$columns'"
for program in fio cc; do
    type -P "$program" > /dev/null || refuse "$program is not installed"
done

# Loop devices copy in threads of the kernel, which the /proc of the namespace does not show.
[[ -n $work ]] || exec 9< /proc
enter_private 0 "${arguments[@]}"

declare -A devices
contenders=()

wanted() {
    [[ ,$columns, == *,$1,* ]]
}

# A loop device named $1 of $2 MiB. Its memory is touched beforehand, so that no write pays for that, unless $3 is "sparse".
device() {
    local file=$work/memory/$1 direct=off held
    truncate -s "$2M" "$file"
    [[ ${3:-} == sparse ]] || dd if=/dev/zero of="$file" bs=1M count="$2" conv=notrunc status=none
    if ((latency)); then
        mkdir "$work/slow-$1"
        "$work/streams" device "$work/slow-$1" $(($2 << 20)) "$file" "$latency"
        file=$work/slow-$1/disk direct=on
    fi
    devices[$1]=$(losetup --find --show --direct-io=$direct "$file")
    # It goes with its last user, whatever ends this script.
    # shellcheck disable=SC2034
    exec {held}< "${devices[$1]}"
    losetup --detach "${devices[$1]}"
}

ext4() {
    device "$1" $((mib + mib / 16 + 128))
    mkdir "$work/$1"
    mkfs.ext4 -q -b 4096 -m 0 -N 1024 -E nodiscard,lazy_itable_init=0,lazy_journal_init=0 "${devices[$1]}"
    mount -t ext4 "${devices[$1]}" "$work/$1"
}

# Gives the FUSE mount $1 the readahead of a scoutfs mount.
read_ahead() {
    echo 4096 > "/sys/class/bdi/$(mountpoint -d "$1")/read_ahead_kb"
}

passthrough() {
    local source=/usr/share/doc/libfuse3-dev/examples/passthrough_ll.c flags
    if [[ ! -e $source ]] || ! read -r -a flags < <(pkg-config --cflags --libs fuse3); then
        echo "left out: pass-through: needs libfuse3-dev and pkg-config" >&2
        return
    fi
    cc -O2 -w -o "$work/passthrough_ll" "$source" "${flags[@]}"
    ext4 below
    mkdir "$work/passthrough"
    "$work/passthrough_ll" -o "source=$work/below,cache=always,timeout=86400" "$work/passthrough"
    read_ahead "$work/passthrough"
    contenders+=("passthrough=$work/passthrough:$work/below")
}

# The server of streams.c as column $1, once for each transport in $2; then its further arguments.
bare() {
    local transport place
    for transport in $2; do
        place=$work/$1-$transport
        mkdir "$place"
        if "$work/streams" "$transport" "$place" $((mib << 20)) "${@:3}"; then
            read_ahead "$place"
            contenders+=("$1/$transport=$place")
        fi
    done
}

# A volume named $1, made and mounted by the command $2, with the port $3.
volume() {
    device "$1-meta" 65536 sparse
    device "$1-data" $((mib + 384))
    local meta=${devices[$1-meta]} data=${devices[$1-data]}
    mkdir "$work/$1"
    "$2" mkfs -A -Q "0,127.0.0.1,$3" "$meta" "$data" > /dev/null 2>&1
    "$2" mount -o "quorum_slot_nr=0,metadev_path=$meta" --log "$work/daemon.log" "$data" "$work/$1" > /dev/null
    contenders+=("$1=$work/$1")
}

cc -O2 -Wall -pthread -o "$work/streams" "$root/bench/streams.c"
mkdir "$work/memory"
mount -t tmpfs -o size=100% tmpfs "$work/memory"
ext4 ext4
contenders+=("ext4=$work/ext4")
# First, since a mount by root lets the kernel offer io_uring.
if wanted scoutfs; then volume scoutfs "$scoutfs" 42000; fi
if [[ -n $before ]]; then volume before "$before" 42001; fi
if wanted passthrough; then passthrough; fi
if wanted idle; then bare idle 'device ring'; fi
if wanted relay || wanted zero-copy; then device relay "$mib"; fi
if wanted relay; then bare relay 'device ring' "${devices[relay]}"; fi
if wanted zero-copy; then bare zero-copy zero-copy "${devices[relay]}"; fi
if [[ -n ${BENCH_NICE:-} ]]; then
    for pid in $(pgrep -x 'java|passthrough_ll'); do
        [[ ! -w /proc/$pid/autogroup ]] || echo "$BENCH_NICE" > "/proc/$pid/autogroup"
    done
fi

"$root/bench/streams.py" --mib "$mib" --rounds "$rounds" --rows "$rows" --machine /proc/self/fd/9 "${contenders[@]}"
