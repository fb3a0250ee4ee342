#!/usr/bin/env bash
# Stores files in a MinIO server on the same machine and recalls them, beside 'restic backup' and 'restic restore' of the same tree, and prints
# seconds, files per second and the processor time of all its processes. Needs root, FUSE, and micromamba to install the peers.
#
#   bench/run recall [FILES [STEP...]]      default: 100000 and the steps restic verify stage grep request fairness restic-volume
#                                          The step online reads the files without recalls, and so warms the caches for grep.
#
#   BENCH_KIB   size of each file, default 4
#   MINIO       the program of the server, default: the current minio
#
# and the variables of private.sh. Times include the start of each command. One mount serves all steps.
# The steps request and fairness run the command as other users, who must be able to read it.
set -euo pipefail

BENCH_CLASSPATH=unused
# shellcheck source=bench/private.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
# shellcheck source=bench/programs.sh
. "$root/bench/programs.sh"
use_current restic minio
enter_private 3600 "$@"

files=${1:-100000}
steps=" ${*:2} "
[[ $# -gt 1 ]] || steps=" restic verify stage grep request fairness restic-volume "
mnt=$work/mnt
store=(-p "$mnt" --store far)
export AWS_ACCESS_KEY_ID=bench AWS_SECRET_ACCESS_KEY=benchbench AWS_EC2_METADATA_DISABLED=true
export RESTIC_REPOSITORY=s3:http://127.0.0.1:9000/restic RESTIC_PASSWORD=bench RESTIC_CACHE_DIR=$work/restic-cache

wanted() { [[ $steps == *" $1 "* ]]; }
busy_ticks() { { cat /proc/[0-9]*/stat 2> /dev/null || true; } | sed 's/.*) //' | awk '{sum += $12 + $13 + $14 + $15} END {print sum}'; }
as_user() { setpriv --reuid "$1" --regid "$1" --clear-groups "${@:2}"; }
quiet() { "$@" > "$work/step.log" 2>&1 || { tail "$work/step.log" >&2; exit 1; }; }

# Runs a command on all files, and prints a line about it under the name $1.
measure() {
    local ticks start ms
    ticks=$(busy_ticks)
    start=$(date +%s%N)
    quiet "${@:2}"
    ms=$((($(date +%s%N) - start) / 1000000))
    printf '%-32s %7d ms %7d files/s %6d s of processors\n' "$1" "$ms" $((files * 1000 / ms)) $((($(busy_ticks) - ticks) / $(getconf CLK_TCK)))
}

release() { measure "archive release DIR" "$scoutfs" archive release "${store[@]}" "$mnt/files"; }
grep_all() { grep -rq "in no file" "$mnt/files" || (($? == 1)); }
read_one() {
    local start
    if (($("$scoutfs" stat -s offline_blocks "$mnt/other/$1/file") == 0)); then
        echo "other/$1/file is online already" >&2
        exit 1
    fi
    start=$(date +%s%N)
    as_user 2000 cat "$mnt/other/$1/file" > /dev/null
    echo -n " $((($(date +%s%N) - start) / 1000000))"
}

start_agent() {
    "$scoutfs" archive run -p "$mnt" --catalog-interval 1d > "$work/agent.log" 2>&1 &
    agent=$!
    until grep -q "this agent archives" "$work/agent.log"; do
        kill -0 "$agent"
        sleep 0.1
    done
    # the first request loads classes
    quiet "$scoutfs" archive release "${store[@]}" "$mnt/other"
    read_one 0 > /dev/null
}

stop_agent() {
    kill "$agent"
    wait "$agent"
}

chmod 755 "$work"
mkdir -p "$mnt" "$work/objects/bench" "$work/objects/restic"
MINIO_ROOT_USER=bench MINIO_ROOT_PASSWORD=benchbench MINIO_UPDATE=off MINIO_BROWSER=off \
    "${MINIO:-minio}" server --quiet --address 127.0.0.1:9000 "$work/objects" > "$work/s3.log" 2>&1 &
truncate -s 64G "$work/meta.img" "$work/data.img"
"$scoutfs" mkfs -Q 0,127.0.0.1,42000 "$work/meta.img" "$work/data.img" > /dev/null
"$scoutfs" mount -o "metadev_path=$work/meta.img,quorum_slot_nr=0" --log "$work/daemon.log" "$work/data.img" "$mnt" > /dev/null
python3 - "$files" "${BENCH_KIB:-4}" > "$work/files.tar" << 'EOF'
import io, os, sys, tarfile
with tarfile.open(fileobj=sys.stdout.buffer, mode="w|") as tar:
    names = [("files/%04d/%07d" % (i // 1000, i), 1000) for i in range(int(sys.argv[1]))]
    for name, uid in names + [("other/%d/file" % i, 2000) for i in range(3)]:
        file = tarfile.TarInfo(name)
        file.size, file.uid = int(sys.argv[2]) * 1024 if uid == 1000 else 4096, uid
        tar.addfile(file, io.BytesIO(os.urandom(file.size)))
EOF
"$scoutfs" copy - "$mnt/" < "$work/files.tar" > /dev/null
quiet "$scoutfs" archive store add -p "$mnt" far s3://bench/files --endpoint http://127.0.0.1:9000
quiet "$scoutfs" archive settings -p "$mnt" --min-copies 1
sync
measure "archive run --once" "$scoutfs" archive run -p "$mnt" --once

if wanted restic; then
    quiet restic init
    # Not of the mount: the kernel would have the names and pages of all files in the steps that follow.
    mkdir "$work/plain"
    tar -xf "$work/files.tar" -C "$work/plain" files
    sync -f "$work"
    measure "restic backup" restic backup "$work/plain/files"
    sync -f "$work"
    measure "restic restore, to local disk" restic restore latest --target "$work/restored"
    rm -rf "$work/restored" "$work/plain"
    sync -f "$work"
fi
if wanted verify; then
    measure "archive verify DIR" "$scoutfs" archive verify "${store[@]}" "$mnt/files"
fi
if wanted stage; then
    release
    measure "archive stage DIR" "$scoutfs" archive stage "${store[@]}" "$mnt/files"
fi
if wanted online; then
    measure "grep -r, nothing offline" grep_all
fi
if wanted grep; then
    release
    start_agent
    measure "grep -r" grep_all
    stop_agent
fi
if wanted request; then
    release
    start_agent
    measure "archive stage DIR, a user" as_user 1000 "$scoutfs" archive stage "$mnt/files"
    stop_agent
fi
if wanted fairness; then
    release
    start_agent
    idle=$(read_one 1)
    echo "one file, idle agent (ms):$idle"
    # the agent has read ahead
    quiet "$scoutfs" archive release "${store[@]}" "$mnt/other"
    quiet as_user 1000 "$scoutfs" archive stage --no-wait "$mnt/files"
    # until the agent is at work on the request
    until (($("$scoutfs" stat -s offline_blocks "$mnt/files/0000/0000000") == 0)); do sleep 0.1; done
    behind=$(read_one 2)
    echo "one file, behind the request (ms):$behind"
    { "$scoutfs" status --long "$mnt" || :; } | grep '^  requests ' || echo "the request had ended by then"
    stop_agent
fi
# last, since no agent is to archive these
if wanted restic && wanted restic-volume; then
    measure "restic restore, into the volume" restic restore latest --target "$mnt/restored"
fi
