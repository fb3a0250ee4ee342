#!/usr/bin/env bash
# Stores files in a distant MinIO server, releases them and gets them back, beside 'rclone copy' of the same files with its defaults. It prints the
# time of each step, and the processor time of all processes. Needs root, FUSE, and micromamba to install the peers.
#
#   bench/run far [FILES [MIB]]      default: 200 files of 2 MiB
#
#   BENCH_ROUND_TRIP_MS   default 30
#   BENCH_MEGABYTES       the limit of each connection for a second, default 20
#   MINIO                 the program of the server, default: the current minio
#
# and the variables of private.sh. Times include the start of each command.
set -euo pipefail

BENCH_CLASSPATH=unused
# shellcheck source=bench/private.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
# shellcheck source=bench/programs.sh
. "$root/bench/programs.sh"
use_current rclone minio
enter_private 3600 "$@"

files=${1:-200}
mib=${2:-2}
mnt=$work/mnt
store=(-p "$mnt" --store far)
export AWS_ACCESS_KEY_ID=bench AWS_SECRET_ACCESS_KEY=benchbench AWS_EC2_METADATA_DISABLED=true
export RCLONE_CONFIG=/dev/null RCLONE_S3_PROVIDER=Minio RCLONE_S3_ENV_AUTH=true RCLONE_S3_ENDPOINT=http://127.0.0.1:9001
unset AWS_CA_BUNDLE

busy_ticks() { { cat /proc/[0-9]*/stat 2> /dev/null || true; } | sed 's/.*) //' | awk '{sum += $12 + $13 + $14 + $15} END {print sum}'; }
quiet() { "$@" > "$work/step.log" 2>&1 || { tail "$work/step.log" >&2; exit 1; }; }

# Runs a command on all files, and prints a line about it under the name $1.
measure() {
    local ticks start ms
    sync -f "$work"
    ticks=$(busy_ticks)
    start=$(date +%s%N)
    quiet "${@:2}"
    ms=$((($(date +%s%N) - start) / 1000000))
    printf '%-36s %7d ms %5d MiB/s %7d ms of processors\n' "$1" "$ms" $((files * mib * 1000 / ms)) $((($(busy_ticks) - ticks) * 1000 / $(getconf CLK_TCK)))
}

read_in_turn() { cat "$mnt"/files/* > /dev/null; }

mkdir -p "$mnt" "$work/plain" "$work/objects/bench" "$work/objects/rclone"
MINIO_ROOT_USER=bench MINIO_ROOT_PASSWORD=benchbench MINIO_UPDATE=off MINIO_BROWSER=off \
    "${MINIO:-minio}" server --quiet --address 127.0.0.1:9000 "$work/objects" > "$work/s3.log" 2>&1 &
"$root/bench/distant.py" 9001 9000 "${BENCH_ROUND_TRIP_MS:-30}" "${BENCH_MEGABYTES:-20}" &
truncate -s 64G "$work/meta.img" "$work/data.img"
"$scoutfs" mkfs -Q 0,127.0.0.1,42000 "$work/meta.img" "$work/data.img" > /dev/null
"$scoutfs" mount -o "metadev_path=$work/meta.img,quorum_slot_nr=0" --log "$work/daemon.log" "$work/data.img" "$mnt" > /dev/null
head -c $((files * mib))M /dev/urandom | split --bytes "${mib}M" --numeric-suffixes --suffix-length 6 - "$work/plain/"
mkdir "$mnt/files"
cp "$work"/plain/* "$mnt/files"
sync -f "$mnt"
quiet "$scoutfs" archive store add -p "$mnt" far s3://bench/files --endpoint http://127.0.0.1:9001
quiet "$scoutfs" archive settings -p "$mnt" --min-copies 1

measure "rclone copy, to the bucket" rclone copy "$work/plain" :s3:rclone
measure "rclone copy, from the bucket" rclone copy :s3:rclone "$work/fetched"
rm -r "$work/fetched"
# It hashes nothing and keeps no books, and so shows what the processors allow.
measure "a client that only transfers" rclone copy --transfers 32 --s3-upload-concurrency 32 --s3-chunk-size 16M --s3-upload-cutoff 16M \
    --s3-disable-checksum --ignore-checksum --s3-no-head --no-check-dest "$work/plain" :s3:rclone/again
measure "archive run --once" "$scoutfs" archive run -p "$mnt" --once
measure "archive verify DIR" "$scoutfs" archive verify "${store[@]}" "$mnt/files"
measure "archive release DIR" "$scoutfs" archive release "${store[@]}" "$mnt/files"
measure "archive stage DIR" "$scoutfs" archive stage "${store[@]}" "$mnt/files"
measure "archive release DIR, just staged" "$scoutfs" archive release "${store[@]}" "$mnt/files"

"$scoutfs" archive run -p "$mnt" > "$work/agent.log" 2>&1 &
agent=$!
until grep -q "this agent archives" "$work/agent.log"; do
    kill -0 "$agent"
    sleep 0.1
done
measure "a program reads them in turn" read_in_turn
kill "$agent"
wait "$agent"
diff -r "$work/plain" "$mnt/files"
