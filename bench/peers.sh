#!/usr/bin/env bash
# Compares file systems on one machine: ext4, the C pass-through file system that libfuse brings as an example, GlusterFS with one
# brick, MooseFS with one chunk server, scoutfs, and scoutfs mounted with the option exclusive. Prints a Markdown table of ratios to ext4
# with their spread, and one of how far two mounts of this build differ. Needs root.
#
#   bench/run peers [--quick] [--only-local | --only-ours] [--rounds N] [--no-install] [--before SCOUTFS]
#
#   --quick        small trees and three short rounds, to see that it works: its figures do not repeat
#   --only-local   without GlusterFS and MooseFS
#   --only-ours    without the pass-through, too
#   --rounds N     medians are of so many, default 21; GlusterFS and MooseFS run in three
#   --before SCOUTFS  also two mounts of another build, by the path of its command, to show what has changed since
#   --no-install   do not install missing Debian packages; what needs them is left out
#
# All store on one disk: scoutfs on two loop devices, ext4 on a third, and the others in directories of that ext4. The pass-through
# caches as long as it can. A peer that cannot run is named, with the reason.
# BENCH_DIR, BENCH_CLASSPATH, LOOP_DIRECT_IO and SCOUTFS are explained in private.sh.
set -euo pipefail

source "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
source "$root/bench/others.sh"

rounds=21 files=2000 tree=1500 mib=256 seconds=0.25 limit=1200 install=1 clusters=1 passing=1 before=
arguments=("$@")
while (($#)); do
    case $1 in
        --quick) rounds=3 files=500 tree=500 mib=64 limit=240 ;;
        --only-local) clusters= ;;
        --only-ours) clusters= passing= ;;
        --rounds) rounds=${2:?--rounds wants a number} && shift ;;
        --no-install) install= ;;
        --before) before=$(realpath -- "${2:?--before wants the path of a scoutfs command}") && shift ;;
        -h | --help) sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "$0" && exit ;;
        *) echo "$0: unknown argument $1; see --help" >&2 && exit 2 ;;
    esac
    shift
done
if [[ -n $before ]]; then
    limit=$((2 * limit))
fi
if [[ ! $rounds =~ ^[1-9][0-9]*$ ]]; then
    echo "$0: --rounds wants a number from 1 on, not '$rounds'" >&2
    exit 2
fi
if ((rounds > 21)); then
    limit=$((limit * rounds / 21))
fi

# command or file:package
needed=(git:git gcc:gcc pkg-config:pkg-config /usr/share/doc/libfuse3-dev/examples/passthrough_ll.c:libfuse3-dev)
if [[ -n $clusters ]]; then
    needed+=(glusterd:glusterfs-server mfsmaster:moosefs-master mfschunkserver:moosefs-chunkserver mfsmount:moosefs-client)
fi

if [[ -z $work && -n $install && $EUID == 0 ]]; then
    install_missing "${needed[@]}"
fi
enter_private "$limit" "${arguments[@]}"
if [[ -n $clusters ]]; then
    for program in glusterfs mfsmount; do
        if type -P "$program" > /dev/null; then
            echo "version: $("$program" --version 2>&1 | sed -n 1p)"
        fi
    done
fi

contenders=("ext4=$work/ext4")
slow=()

passthrough() {
    local source=/usr/share/doc/libfuse3-dev/examples/passthrough_ll.c flags
    if [[ ! -e $source ]] || ! flags=$(pkg-config --cflags --libs fuse3 2> /dev/null); then
        left_out pass-through "needs libfuse3-dev and pkg-config"
        return
    fi
    # shellcheck disable=SC2086  # flags are words
    if ! gcc -O2 -w -o "$work/passthrough_ll" "$source" $flags 2> "$work/passthrough.log"; then
        left_out pass-through "gcc: $(head -n 1 "$work/passthrough.log")"
        return
    fi
    mkdir "$work/ext4/passthrough" "$work/passthrough"
    # it keeps a descriptor for each file that the kernel knows
    (
        ulimit -n "$(ulimit -H -n)"
        exec "$work/passthrough_ll" -f -o "source=$work/ext4/passthrough,cache=always,timeout=86400" "$work/passthrough"
    ) > "$work/passthrough.log" 2>&1 &
    if appears "$work/passthrough"; then
        contenders+=("passthrough=$work/passthrough")
    else
        left_out pass-through "$(tail -n 1 "$work/passthrough.log")"
    fi
}

glusterfs() {
    if ! type -P glusterd > /dev/null; then
        left_out GlusterFS "needs glusterfs-server"
        return
    fi
    mkdir "$work/ext4/brick" "$work/glusterfs"
    mount -t tmpfs tmpfs /var/lib/glusterd
    mount -t tmpfs tmpfs /var/log/glusterfs
    if {
        glusterd
        for ((try = 0; try < 100; try++)); do
            gluster --mode=script pool list && break
            sleep 0.1
        done
        gluster --mode=script volume create peers "$(hostname):$work/ext4/brick" force
        gluster --mode=script volume start peers
        mount -t glusterfs "$(hostname):/peers" "$work/glusterfs"
    } > "$work/glusterfs.log" 2>&1 && appears "$work/glusterfs"; then
        slow+=("glusterfs=$work/glusterfs")
    else
        left_out GlusterFS "$(grep -v '^$' "$work/glusterfs.log" | tail -n 1)"
    fi
}

# A volume of its own, named $1, made and mounted by the command $2 with the options $3 and the port $4.
another() {
    loop "$1_meta" 64G
    loop "$1_data" 64G
    local meta=$1_meta data=$1_data
    mkdir "$work/$1"
    "$2" mkfs -Q "0,127.0.0.1,$4" "${!meta}" "${!data}" > /dev/null
    "$2" mount -o "${3}quorum_slot_nr=0,metadev_path=${!meta}" --log "$work/$1.log" "${!data}" "$work/$1"
    losetup --detach "${!meta}" "${!data}"
    ours+=("$1=$work/$1")
}

mount_both
if [[ -n $passing ]]; then
    passthrough
fi
if [[ -n $clusters ]]; then
    glusterfs
    if moosefs "$work/moosefs"; then
        slow+=("moosefs=$work/moosefs")
    fi
fi
ours=("scoutfs=$work/scoutfs")
another scoutfs_again "$scoutfs" "" 42004
# As the pass-through is mounted: no other host could have it, only the user who mounted gets in, and the kernel checks no permissions.
another exclusive "$scoutfs" exclusive, 42001
if [[ -n $before ]]; then
    another scoutfs_before "$before" "" 42002
    another exclusive_before "$before" exclusive, 42003
fi
contenders+=("${ours[@]}")

# The daemon's JVM compiles what runs often, so it works for some seconds before anything counts.
phases=create,stat,rename,unlink,overwrite-4k,read-4k,unlink-4k
workload --files 15000 --rounds 1 --no-warm-up --phases "$phases" "${ours[@]/#/--dir=}" > "$work/warm-up"
workload --files "$files" --rounds "$rounds" --phases "$phases" --baseline ext4 "${contenders[@]/#/--dir=}" | tee "$work/rates"
if ((${#slow[@]})); then
    workload --files 500 --rounds 3 --phases "$phases" --dir "${contenders[0]}" "${slow[@]/#/--dir=}" | tee -a "$work/rates"
fi
names=("${slow[@]%%=*}")
"$root/bench/peers.py" --budget $((limit - 5 - SECONDS)) --rates "$work/rates" --rounds "$rounds" --files "$tree" --mib "$mib" --seconds "$seconds" \
    "${names[@]/#/--slow=}" "${contenders[@]}" "${slow[@]}"
