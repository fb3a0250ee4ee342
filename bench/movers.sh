#!/usr/bin/env bash
# Agents on several hosts archive, release and stage a backlog, each behind a limited link of its own to a MinIO server. Then one agent does the
# same alone, with its share of the files, so that both take about as long. It prints the rates. Needs root, FUSE, micromamba to install MinIO, and tc with tbf.
#
#   bench/run movers [FILES [MIB]]      for each host; default: 64 files of 8 MiB
#
#   BENCH_HOSTS       default 3
#   BENCH_MEGABYTES   the limit of each link for a second, in each direction; default 10
#   MINIO             the program of the server, default: the current minio
#
# and the variables of private.sh. The time of archiving includes the start of the agents. A user asks for the releases and the staging, and
# must be able to read the command.
set -euo pipefail

BENCH_CLASSPATH=unused
# shellcheck source=bench/private.sh
. "$(dirname -- "${BASH_SOURCE[0]}")/private.sh"
# shellcheck source=bench/programs.sh
. "$root/bench/programs.sh"
use_current minio
enter_private 3600 "$@"

files=${1:-64}
mib=${2:-8}
hosts=${BENCH_HOSTS:-3}
server=10.55.0.1
export AWS_ACCESS_KEY_ID=bench AWS_SECRET_ACCESS_KEY=benchbench AWS_EC2_METADATA_DISABLED=true no_proxy=$server NO_PROXY=$server
chmod 755 "$work"
cd "$work"

now_ms() { echo $(($(date +%s%N) / 1000000)); }
quiet() { "$@" > step.log 2>&1 || { tail step.log agent*.log >&2; exit 1; }; }
as_user() { setpriv --reuid 1000 --regid 1000 --clear-groups "$@"; }

# Gives the agent of host $1 a network of its own, with one link to this one.
make_link() {
    local limit=(root tbf rate "$((${BENCH_MEGABYTES:-10} * 8))mbit" burst 256kb latency 100ms)
    ip netns add "host$1"
    ip link add "link$1" type veth peer name uplink netns "host$1"
    ip address add "10.55.$(($1 + 1)).1/24" dev "link$1"
    ip link set "link$1" up
    ip -n "host$1" address add "10.55.$(($1 + 1)).2/24" dev uplink
    ip -n "host$1" link set uplink up
    ip -n "host$1" route add default via "10.55.$(($1 + 1)).1"
    tc qdisc add dev "link$1" "${limit[@]}"
    tc -n "host$1" qdisc add dev uplink "${limit[@]}"
}

# Starts the agents, and returns when the bucket has all files.
archive() {
    local host
    for ((host = 0; host < count; host++)); do
        nsenter "--net=/run/netns/host$host" "$scoutfs" archive run -p "host$host" > "agent$host.log" 2>&1 &
        agents+=($!)
    done
    until (($(find "objects/bench/$count" -path '*/tables/objects/*' -name xl.meta 2> /dev/null | wc -l) >= count * files)); do
        kill -0 "${agents[@]}" || return
        sleep 0.25
    done
}

# Runs a command on all files, and prints a line about it under the name $1. The time is that for the files of one host.
measure() {
    local start ms
    start=$(now_ms)
    quiet "${@:2}"
    ms=$((($(now_ms) - start) / count))
    printf '%-28s %7d ms %5d MiB/s\n' "$1, $title" "$ms" $((files * mib * 1000 / ms))
}

# Measures with $1 hosts, under the title $2.
measure_hosts() {
    local count=$1 title=$2 agents=() host slot=,quorum_slot_nr=0
    truncate -s 64G meta.img data.img
    quiet "$scoutfs" mkfs -Q 0,127.0.0.1,42000 meta.img data.img
    for ((host = 0; host < count; host++)); do
        mkdir -p "host$host"
        quiet "$scoutfs" mount -o "metadev_path=meta.img$slot" --log "$work/daemon.log" data.img "host$host"
        slot=
    done
    mkdir plain
    head -c $((count * files * mib))M /dev/urandom | split --bytes "${mib}M" --numeric-suffixes --suffix-length 6 - plain/
    chown -R 1000:1000 plain
    cp -a plain host0/files
    quiet "$scoutfs" archive store add -p host0 bucket "s3://bench/$count?endpoint=http://$server:9000" --insecure-http
    quiet "$scoutfs" archive settings -p host0 --min-copies 1 --settle 0
    sync -f host0 .
    # The index of changes shows the files when all mounts have committed.
    sleep 11

    measure archive archive
    measure release as_user "$scoutfs" archive release host0/files
    measure stage as_user "$scoutfs" archive stage host0/files
    { "$scoutfs" status --long host0 || :; } | grep -oE 'receives .*' | paste -s -d ' ' >&2

    kill "${agents[@]}"
    wait "${agents[@]}" || true # they end with the code of the signal
    diff -r plain host0/files
    for ((host = count - 1; host >= 0; host--)); do
        "$scoutfs" umount "host$host"
    done
    rm -r plain meta.img data.img
}

ip address add "$server/32" dev lo
for ((number = 0; number < hosts; number++)); do
    make_link "$number"
done
mkdir -p objects/bench
MINIO_ROOT_USER=bench MINIO_ROOT_PASSWORD=benchbench MINIO_UPDATE=off MINIO_BROWSER=off \
    "${MINIO:-minio}" server --quiet --address "$server:9000" objects > s3.log 2>&1 &
measure_hosts "$hosts" "all hosts"
measure_hosts 1 "one host"
